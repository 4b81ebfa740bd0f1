#include "connect/limits/limit.hpp"

#include <algorithm>

namespace weir::connect::limits {
namespace {

constexpr std::int64_t mebibyte = 1 << 20;
// The usual value of `ulimit -s`.
constexpr std::int64_t stack_bytes = 8 * mebibyte;
constexpr std::string_view shortage_opening = "this node is short of ";

std::int64_t whole_reserve(const limit& bound) {
    switch (bound.kind) {
        case resource::threads:
            return std::clamp<std::int64_t>(bound.most / 6, 8, 128);
        case resource::descriptors:
            return std::clamp<std::int64_t>(bound.most / 6, 32, 1024);
        case resource::address_space:
            return std::clamp(bound.most / 6, 64 * mebibyte, 1024 * mebibyte);
        case resource::memory:
            return std::clamp(bound.most / 16, 4 * mebibyte, 256 * mebibyte);
    }
    return 0;
}

std::int64_t amount_of(const demand& wanted, resource kind) {
    if (kind == resource::threads) return wanted.threads;
    if (kind == resource::descriptors) return wanted.descriptors;
    return wanted.memory_bytes + (kind == resource::memory ? 0 : wanted.threads * stack_bytes);
}

}  // namespace

std::int64_t reserve_of(const limit& bound, priority rank) {
    if (rank == priority::essential) return 0;
    const auto whole = whole_reserve(bound);
    if (rank == priority::running) return whole / 2;
    return rank == priority::first ? whole : 2 * whole;
}

const limit* find_exceeded(std::span<const limit> all, const demand& wanted, priority rank) {
    for (const auto& each : all) {
        const auto amount = amount_of(wanted, each.kind);
        if (amount > 0 && each.used + amount + reserve_of(each, rank) > each.most) return &each;
    }
    return nullptr;
}

std::string shortage_text(const limit& bound) {
    std::string what = "memory";
    auto most = std::to_string(bound.most);
    if (bound.kind == resource::threads) {
        what = "threads";
    } else if (bound.kind == resource::descriptors) {
        what = "file descriptors";
    } else {
        most = std::to_string(bound.most / mebibyte) + " MiB";
    }
    return std::string(shortage_opening) + what + ": " + std::string(bound.name) + " allows " +
           most + ", of which some are reserved for the broker and the REST API; raise " +
           std::string(bound.remedy) + ", lower tasks.max, or run fewer connectors here";
}

bool has_shortage_text(std::string_view reason) {
    return reason.contains(shortage_opening);
}

}  // namespace weir::connect::limits
