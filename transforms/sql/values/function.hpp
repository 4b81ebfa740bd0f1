// function: what an expression can call: functions, operators (functions whose name is the sign)
// and casts, as rows of tables. The files in functions/ have them; function_table.hpp finds them.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "connect/data/arena.hpp"
#include "transforms/sql/values/datum.hpp"
#include "transforms/sql/values/type.hpp"

namespace weir::transforms::sql {

// What a function keeps from call to call at one place of one program, as a compiled pattern.
struct call_memory {
    virtual ~call_memory() = default;
};

// Of one call. What a result views lives in `memory`, as long as the batch.
struct call_context {
    connect::data::arena& memory;
    std::int64_t now_us = 0;           // of the record's transaction; microseconds since 1970
    std::span<const type> types = {};  // of the arguments
    type result = {};
    std::unique_ptr<call_memory>* kept = nullptr;
    std::string error = {};

    // return context.fail("division by zero");
    bool fail(std::string why) {
        error = std::move(why);
        return false;
    }
};

// False: context.error says why, as Postgres does.
using call_function = bool (*)(call_context& context, const datum* arguments, datum& result);

inline constexpr std::size_t arguments_max = 7;

struct function {
    std::string_view name;
    std::array<type, arguments_max> arguments = {};
    std::uint8_t count = 0;
    type result = {};  // `any`: what the arguments of that type have
    call_function run = nullptr;
    // A null argument gives null without a call.
    bool is_strict = true;
    // The last argument may come any number of times.
    bool is_variadic = false;
    // The result is the same for the same arguments.
    bool is_immutable = true;
    // Each `any` argument keeps its own type, as in concat('a', 1).
    bool mixes_types = false;
    // The function only looks into its first argument, a jsonb, whose members need not be sorted.
    bool accepts_unsorted = false;
    // Validates the second argument at bind time. Arguments that are not constant are null.
    call_function check = nullptr;
    // The names of all arguments, for calls such as f(days => 1). A call may leave out an argument
    // that has a default, which is read like a quoted literal: "text,years=0,months=0".
    // A default has at least one character, so "delimiter=,,quote=\"" has a comma for one.
    std::string_view parameters = {};
    // For a function that returns an object with fixed members: their names as text[], so that the
    // binder can refuse a misspelt one. It is called like `check`; a null result allows any name.
    call_function members = nullptr;
};

enum class cast_context : std::uint8_t {
    implicit,    // wherever it is needed
    assignment,  // not within expressions
    written      // CAST(... AS ...), ::
};

// Without a function: the datum is the same. Text has casts to and from all types.
struct cast {
    type_id from = type_id::unknown;
    type_id to = type_id::unknown;
    cast_context context = cast_context::written;
    call_function run = nullptr;
};

// A row of a table: {"upper", text -> text}.
constexpr function make_function(std::string_view name, std::initializer_list<type> arguments,
                                 type result, call_function run) {
    function out;
    out.name = name;
    for (const auto& each : arguments)
        out.arguments[out.count++] = each;
    out.result = result;
    out.run = run;
    return out;
}

}  // namespace weir::transforms::sql
