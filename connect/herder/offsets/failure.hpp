// failure: why a request for offsets failed.
#pragma once

#include <cstdint>
#include <expected>
#include <string>

namespace weir::connect::offsets {

enum class errc : std::uint8_t {
    invalid,      // the request is wrong, or the component cannot follow it
    foreign,      // the offsets belong to another group of workers
    unavailable,  // the cluster or the destination failed; the request may be repeated
};

struct failure {
    errc code = errc::invalid;
    std::string text;  // without secrets
};

template <class T>
using result = std::expected<T, failure>;

inline std::unexpected<failure> invalid(std::string text) {
    return std::unexpected(failure{errc::invalid, std::move(text)});
}

}  // namespace weir::connect::offsets
