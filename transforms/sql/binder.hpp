// binder: resolves the names in an expression, infers types by Postgres's rules, and folds
// constants. Pure.
#pragma once

#include <optional>

#include "connect/data/arena.hpp"
#include "transforms/sql/expression.hpp"
#include "transforms/sql/problem.hpp"
#include "transforms/sql/scope.hpp"
#include "transforms/sql/syntax.hpp"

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
    result<expression> bind_column(const syntax_node& of);
    result<expression> bind_call(std::string_view name, const syntax_node& of);
    result<expression> bind_call_of(std::string_view name, int at, expressions arguments,
                                    bool is_operator);
    void use_guessed_integers(std::string_view name, expressions& arguments, bool is_operator);
    result<expression> finish_call(expression call);
    result<expression> bind_logic(const syntax_node& of);
    result<expression> bind_truth(const syntax_node& of);
    result<expression> bind_between(const syntax_node& of);
    result<expression> bind_in_list(const syntax_node& of);
    result<expression> bind_any_of(const syntax_node& of);
    result<expression> bind_equality(const syntax_node& of);
    result<expression> bind_same_type(const syntax_node& of);
    result<expression> bind_case(const syntax_node& of);
    result<expression> bind_cast(const syntax_node& of);
    result<expression> bind_member(expression of, const std::string& name, int at);
    result<expression> bind_subscript(const syntax_node& of);
    result<expressions> bind_all(std::span<const syntax_node> of);
    result<expression> with_common_type(expression_kind kind, int at, expressions of,
                                        std::string_view what);
    // As a constant, if all that it is made of is.
    expression folded(expression of);

    scope& names_;
    connect::data::arena& memory_;
    bool is_binding_ = false;  // bind() is on the stack
};

// The type that is written, with its modifiers checked.
result<type> type_of(const written_type& written);

}  // namespace weir::transforms::sql
