// scope: what the names in an expression mean. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "transforms/sql/expression.hpp"
#include "transforms/sql/syntax/problem.hpp"

namespace weir::transforms::sql {

// The name under which scope::note_call() sees a written cast of a text to a number.
inline constexpr std::string_view cast_to_number = "(cast to number)";

class binder;
struct syntax_node;

struct found_column {
    std::uint32_t index = 0;  // of the row that a program is given
    struct type type;
    // What is left of the name, a.b.c: members within a JSON value.
    std::size_t names_used = 1;
    std::optional<expression> value = {};  // replaces `index` and `type`
    bool is_outer = false;                 // it belongs to a select around this subquery
};

class scope {
  public:
    virtual ~scope() = default;
    // The error says what there is instead.
    virtual result<found_column> find(std::span<const std::string> names, int at) = 0;
    // The same where a whole row is expected, as in to_jsonb(users).
    virtual result<found_column> find_row(std::span<const std::string> names, int at) {
        return find(names, at);
    }
    virtual result<expression> bind_subquery(const syntax_node&, int at) {
        return refuse(at, "a subquery is not supported");
    }
    // IN, ANY or ALL with a subquery that reads a topic; otherwise nothing. `with` binds the left
    // side.
    virtual std::optional<result<expression>> bind_topic_comparison(const syntax_node&, binder&) {
        return std::nullopt;
    }
    // Whether FROM has a column of this name. A member of untyped records does not count.
    virtual bool declares(std::string_view) const { return false; }
    // Sees the arguments of each function, operator and sort before they are converted.
    virtual void note_call(std::string_view, std::span<const expression>) {}
    // Whether it is a column whose text is a bit string.
    virtual bool is_bit_string(const expression&) const { return false; }
    // Sees each quoted literal once it has its type.
    virtual void complete_constant(expression&) {}

    // How many names so far, also in subqueries, meant a column of this select or of one around it.
    struct {
        std::size_t own = 0;
        std::size_t outer = 0;
    } names_found;
};

}  // namespace weir::transforms::sql
