// program: an expression compiled to a list of steps over slots. Running it parses and looks up
// nothing; results are allocated in the batch's arena. Each thread needs its own program. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "transforms/sql/expression.hpp"

namespace weir::transforms::sql {

// What is the same for all records of a batch.
struct evaluation {
    connect::data::arena& memory;
    std::int64_t now_us = 0;
};

class program {
  public:
    // `of` may go; what its constants view may not.
    explicit program(const expression& of);
    program(program&&) = default;
    program& operator=(program&&) = default;

    // The result views the row, constants and the memory. The error is Postgres's text.
    std::expected<datum, std::string> run(std::span<const datum> row, const evaluation& in);

  private:
    enum class step_kind : std::uint8_t {
        load_constant,
        load_column,
        load_derived,
        copy,  // from slot `other`
        call,
        cast,
        negate,
        test_null,
        test_true,
        test_distinct,
        logic_and,  // of `into` and the next slot
        logic_or,
        make_array,
        call_for_items,  // any_of
        attempt,
        // From here on: to step `other`.
        jump,
        jump_if_false,
        jump_if_true,
        jump_if_not_true,
        jump_if_not_null,
        // Shortcuts that compare the JSON value in `into` with a constant, and jump if they could.
        compare_string,
        compare_digits
    };
    struct step {
        step_kind kind = step_kind::copy;
        bool is_strict = false;  // of load_column: an unchanged value is an error
        bool is_all = false;
        std::uint8_t orders = 0;  // of a shortcut: bits for less, equal and greater that give true
        std::uint32_t count = 0;  // of arguments: slots from `into` on
        std::uint32_t into = 0;
        std::uint32_t other = 0;  // constant, column, slot, step, or what a call keeps
        call_function run = nullptr;
        std::uint32_t types = 0;     // of the arguments; then of the result
        std::uint32_t constant = 0;  // of a shortcut or an attempt
    };

    void compile(const expression& of, std::uint32_t into);
    void compile_passed(const expression& of, std::uint32_t into);
    void compile_attempt(const expression& of, std::uint32_t into);
    void compile_call(const expression& of, std::uint32_t into);
    bool compile_shortcut(const expression& of, std::uint32_t into);
    void compile_choice(const expression& of, std::uint32_t into);
    void compile_in_list(const expression& of, std::uint32_t into);
    void compile_logic(const expression& of, std::uint32_t into);
    step& add(step_kind kind, std::uint32_t into);
    void call_step(const expression& of, std::uint32_t into, std::size_t count);
    void land(std::size_t jump);
    bool call(const step& of, call_context& in, datum* slots);
    bool call_for_items(const step& of, call_context& in, datum* slots);
    bool test_distinct(const step& of, call_context& in, datum* slots);
    void attempt(const step& of, call_context& in);
    bool try_shortcut(const step& of);
    bool is_taken(const step& jump);
    bool carry_out(const step& of, call_context& in, std::span<const datum> row);

    std::vector<step> steps_;
    std::vector<datum> constants_;
    std::vector<type> types_;
    std::vector<datum> slots_;
    std::vector<std::unique_ptr<call_memory>> kept_;
    std::vector<std::shared_ptr<derived_value>> derived_;
    std::vector<program> attempts_;
};

}  // namespace weir::transforms::sql
