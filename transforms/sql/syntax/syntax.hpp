// syntax: the supported subset of Postgres's parse tree, before names are resolved. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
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
    case_when,       // [value], when, then, ..., else: see has_value, has_else
    cast,            // an argument, into
    collate,         // an argument, with the collation "C"
    array,           // the items
    subscript,       // a value and an index
    slice,           // a value and two bounds; a bound that is not written is null
    field,           // a value; text: the field's name, or *
    named_argument,  // text: the parameter; its value
    scalar_select,   // select
    array_select,    // select
    exists,          // select
    // Clauses of a call. They follow its arguments, in this order.
    call_filter,    // a condition
    partition_key,  // a value
    sort_key,       // a value; is_descending, nulls_first
    // text: ROWS, RANGE, GROUPS or EXCLUDE; names: UNBOUNDED, CURRENT, PRECEDING or FOLLOWING for
    // the start and the end; their offsets, or null
    frame,
    // The stored tree_text() has these numbers, so further kinds come last.
    row,          // the items
    grouping_set  // text: EMPTY, ROLLUP, CUBE or SETS; the items
};

struct written_type {
    std::vector<std::string> names;  // without pg_catalog
    std::vector<int> modifiers;      // numeric(10, 2)
    bool is_array = false;
    int at = -1;
};

struct select_statement;

struct syntax_node {
    node_kind kind = node_kind::null;
    int at = -1;  // the byte of the statement where it begins
    std::string text;
    std::vector<std::string> names;
    std::vector<syntax_node> arguments;
    written_type into;
    std::shared_ptr<const select_statement> select;
    bool has_value = false;  // CASE value WHEN ...
    bool has_else = false;
    bool is_star = false;      // count(*)
    bool is_distinct = false;  // count(DISTINCT ...)
    bool is_try = false;       // TRY_CAST
    bool is_over = false;      // rank() OVER (...)
    bool is_within_group = false;
    bool is_descending = false;
    bool nulls_first = false;  // as written, or the default of the direction
};

syntax_node make_syntax(node_kind kind, int at, std::vector<syntax_node> arguments,
                        std::string text = {});
// Whether they are written the same, wherever they stand.
bool is_same(const syntax_node& left, const syntax_node& right);
// The same without their arguments.
bool is_same_head(const syntax_node& left, const syntax_node& right);
// row_number, rank and dense_rank.
bool is_ranking(std::string_view function);
// The functions that need OVER, including the rankings.
bool is_window_function(std::string_view function);
// now() and its relatives.
bool is_clock_function(std::string_view name);
// =, <>, <, <=, > and >=.
bool is_comparison(std::string_view sign);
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

inline constexpr std::size_t from_items_max = 64;

// An item of FROM: a function such as unnest(...), a select, a group of joins, or else a topic.
struct select_origin {
    std::string name;                        // of the topic
    std::string alias;                       // empty: none
    std::vector<std::string> columns;        // names that the alias gives
    std::vector<written_type> column_types;  // AS x(a integer, b text)
    std::optional<syntax_node> function;
    // A subquery, or a query of WITH, which all its references share.
    std::shared_ptr<const select_statement> select;
    // `select` sees the FROM items of the enclosing selects up to this level.
    int outer_level = 0;
    bool has_ordinality = false;
    // Joins in brackets, or after a comma if one of them is RIGHT or FULL or has USING.
    std::vector<select_origin> group = {};
    bool is_outer = false;      // LEFT or FULL JOIN
    bool is_preserved = false;  // RIGHT or FULL JOIN
    std::vector<std::string> using_columns = {};
    std::optional<syntax_node> on;
    int at = -1;
};

enum class set_operator : std::uint8_t { unite, intersect, except };
// UNION, INTERSECT or EXCEPT.
std::string_view keyword_of(set_operator of);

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
    bool is_distinct = false;  // DISTINCT without ON, or UNION without ALL
    std::vector<syntax_node> distinct_on = {};
    // The two sides of `combination`. If there are any, `outputs` and `from` are empty.
    std::vector<std::shared_ptr<const select_statement>> branches = {};
    set_operator combination = set_operator::unite;
    int at = 0;
    int level = 0;         // 1 for a statement, and one more for each select that it is written in
    std::size_t size = 0;  // about the number of its nodes, without those of inner selects
};

// The first topic in FROM, also within its selects; null if there is none.
const select_origin* topic_of(const select_statement& of);
// Whether the result has a column that is written AS `name`, also through a *.
bool selects(const select_statement& of, std::string_view name);

// A text that is equal for statements that differ only in their layout and comments.
std::string tree_text(const select_statement& of);

struct written_clause {
    std::string_view name;
    int at = -1;
};
// The first of GROUP BY, HAVING, ORDER BY, LIMIT, OFFSET and DISTINCT [ON] that the select has.
std::optional<written_clause> clause_over_rows(const select_statement& of);

}  // namespace weir::transforms::sql
