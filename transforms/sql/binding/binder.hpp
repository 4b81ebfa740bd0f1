// binder: resolves the names in an expression, infers types by Postgres's rules, and folds
// constants. Pure.
#pragma once

#include <optional>

#include "connect/data/arena.hpp"
#include "transforms/sql/expression.hpp"
#include "transforms/sql/scope.hpp"
#include "transforms/sql/syntax/problem.hpp"
#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::sql {

class binder {
  public:
    // Constants live in `memory`, as long as the expressions and their programs.
    binder(scope& names, connect::data::arena& memory) : names_(names), memory_(memory) {}
    virtual ~binder() = default;

    result<expression> bind(const syntax_node& of);
    // As a condition, or as a column of that type.
    result<expression> bind_as(const syntax_node& of, type wanted, std::string_view what);
    // Gives it that type; an error where no cast does it in that context.
    result<expression> coerce(expression of, type to, cast_context context);
    // A written cast. With `is_input`, a text that is too long for the type fails instead of being
    // cut.
    result<expression> convert(expression of, const written_type& into, bool is_input = false);
    // The arguments of a call of the function `name`, with named ones and defaults in their places.
    result<std::vector<expression>> bind_arguments(std::string_view name, const syntax_node& call);
    // `name` is as in the function table.
    result<expression> bind_call_of(std::string_view name, int at,
                                    std::vector<expression> arguments, bool is_operator = false);
    // The member of a JSON value, which is a dynamic value.
    result<expression> bind_member(expression of, const std::string& name, int at);
    expression text_constant(std::string_view text, int at);

  protected:
    // What stands for a whole expression, as the result of an aggregate; nothing: it is looked
    // into.
    virtual std::optional<result<expression>> replaced(const syntax_node& of);

  private:
    using expressions = std::vector<expression>;
    static std::vector<type> types_of(std::span<const expression> of);
    // The same, with `dynamic` for every type that could change with the types of the columns.
    static std::vector<type> open_types_of(std::span<const expression> of);

    result<expression> bind_node(const syntax_node& of);
    result<expression> bind_constant(const syntax_node& of);
    result<expression> bind_column(const syntax_node& of, bool prefers_row = false);
    result<expression> bind_call(std::string_view name, const syntax_node& of);
    result<expression> bind_to_jsonb(const syntax_node& of);
    result<void> decide_by_literal(std::string_view name, expressions& arguments);
    void use_guessed_integers(std::string_view name, expressions& arguments, bool is_operator);
    result<expression> finish_call(expression call);
    result<expression> bind_logic(const syntax_node& of);
    result<expression> bind_truth(const syntax_node& of);
    result<expression> bind_comparison(std::string_view sign, const syntax_node& left,
                                       const syntax_node& right, int at);
    result<expression> bind_between(const syntax_node& of);
    result<expression> bind_in_list(const syntax_node& of);
    result<expression> bind_any_of(const syntax_node& of);
    result<expression> bind_equality(const syntax_node& of);
    result<expression> bind_same_type(const syntax_node& of);
    result<expression> bind_case(const syntax_node& of);
    result<expression> bind_cast(const syntax_node& of);
    result<expression> bind_try_cast(expression of, const written_type& into, bool is_test);
    result<expression> bind_input_test(const syntax_node& of);
    result<expression> bind_collate(const syntax_node& of);
    result<expression> bind_field(const syntax_node& of);
    result<expression> bind_subscript(const syntax_node& of);
    result<expressions> bind_all(std::span<const syntax_node> of);
    result<expression> with_common_type(expression_kind kind, int at, expressions of,
                                        std::string_view what);
    expression negation(expression of, int at);
    // As a constant, if all that it is made of is.
    expression folded(expression of);

    scope& names_;
    connect::data::arena& memory_;
    bool is_binding_ = false;  // bind() is on the stack
};

// Whether an object whose `members` are known can have that one.
bool may_have_member(const expression& of, std::string_view name);
// The known members, for a suggestion.
std::vector<std::string_view> member_names(const expression& of);

// The type that is written, with its modifiers checked.
result<type> type_of(const written_type& written);

}  // namespace weir::transforms::sql
