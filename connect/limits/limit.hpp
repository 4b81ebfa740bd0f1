// limit: a limit of the operating system, and whether a demand fits below it. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace weir::connect::limits {

// A thread takes address space for its stack, but hardly any memory.
enum class resource : std::uint8_t { threads, descriptors, address_space, memory };

struct limit {
    resource kind = resource::threads;
    std::string_view name;    // "RLIMIT_NOFILE"
    std::string_view remedy;  // how to raise it
    std::int64_t most = 0;
    std::int64_t used = 0;
};

struct demand {
    std::int64_t threads = 0;
    std::int64_t descriptors = 0;
    std::int64_t memory_bytes = 0;
};

// A part of each limit is reserved for the broker and the REST API.
enum class priority : std::uint8_t {
    essential,  // needs no reserve
    running,    // for a task that was admitted: leaves half of the reserve
    first,      // the first task of a component: leaves the reserve
    extra,      // the component can work without it: leaves as much again for other components
};

// How much of a limit must stay free.
std::int64_t reserve_of(const limit& bound, priority rank);

// The first limit that has no room for `wanted`, or null.
const limit* find_exceeded(std::span<const limit> all, const demand& wanted, priority rank);

// Names the limit and says what to do. It has no current figures, so it is the same at each retry.
std::string shortage_text(const limit& bound);
// Whether `reason` contains such a text.
bool has_shortage_text(std::string_view reason);

}  // namespace weir::connect::limits
