// syntax: the supported subset of Postgres's parse tree, before names are resolved. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace weir::transforms::sql {

enum class node_kind : std::uint8_t {
    null,
    boolean,      // text: true, false
    integer,      // text: digits, within 32 bits
    number,       // text: as it is written
    string,       // text
    column,       // names: a, b.c; the last may be "*"
    call,         // names, arguments
    operation,    // text: the sign; one or two arguments
    any_of,       // text: the sign; a value and an array: = ANY (...)
    all_of,       // the same for ALL
    in_list,      // text: = or <>; a value and the items
    between,      // text: BETWEEN, NOT BETWEEN, with SYMMETRIC behind; three arguments
    is_distinct,  // two arguments
    null_if,      // two arguments
    logic_and,
    logic_or,
    logic_not,
    is_null,
    is_true,  // text: TRUE, FALSE, UNKNOWN
    negated,  // IS NOT ..., of the argument, which is one of the is_...
    coalesce,
    greatest,
    least,
    case_when,  // [value], when, then, ..., else: see has_value, has_else
    cast,       // an argument, into
    array,      // the items
    subscript,  // a value and an index
    slice,      // a value and two bounds; a bound that is not written is null
    field       // a value; text: the field's name, or *
};

struct written_type {
    std::vector<std::string> names;  // without pg_catalog
    std::vector<int> modifiers;      // numeric(10, 2)
    bool is_array = false;
    int at = -1;
};

struct syntax_node {
    node_kind kind = node_kind::null;
    int at = -1;  // the byte of the statement where it begins
    std::string text;
    std::vector<std::string> names;
    std::vector<syntax_node> arguments;
    written_type into;
    bool has_value = false;  // CASE value WHEN ...
    bool has_else = false;
    bool is_star = false;      // count(*)
    bool is_distinct = false;  // count(DISTINCT ...)
};

// Whether they are written the same, wherever they stand.
bool is_same(const syntax_node& left, const syntax_node& right);
// As Postgres calls a column that has no other name.
std::string name_of(const syntax_node& of);

struct select_output {
    syntax_node value;
    std::string name;     // empty: none is written
    bool is_all = false;  // after row_source::bind(): stands for all members of a JSON object
    bool is_from_star = false;
};

std::string output_name(const select_output& of);

struct select_order {
    syntax_node by;
    bool is_descending = false;
    std::optional<bool> nulls_first;
};

// FROM: a topic, or a function of what stands before it, such as unnest(...).
struct select_origin {
    std::string name;                  // of the topic
    std::string alias;                 // empty: none
    std::vector<std::string> columns;  // names that the alias gives
    std::optional<syntax_node> function;
    bool has_ordinality = false;
    bool is_outer = false;  // LEFT JOIN ... ON true
    int at = -1;
};

struct select_statement {
    std::string into;  // INSERT INTO topic; empty: a plain SELECT
    std::vector<select_output> outputs;
    std::vector<select_origin> from;
    std::optional<syntax_node> where;
    std::vector<syntax_node> group_by;
    std::optional<syntax_node> having;
    std::vector<select_order> order_by;
    std::optional<syntax_node> limit;
    std::optional<syntax_node> offset;
    bool is_distinct = false;
    int at = 0;
};

}  // namespace weir::transforms::sql
