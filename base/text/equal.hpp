// equal: compares texts that are usually short, such as the names of fields, without a call. Pure.
#pragma once

#include <cstdint>
#include <cstring>
#include <string_view>

namespace weir::base {

[[gnu::always_inline]] inline bool equal_names(std::string_view left, std::string_view right) {
    const auto size = left.size();
    if (size != right.size()) return false;
    const auto have_equal_ends = [&]<class Word>(Word) {
        const auto last = size - sizeof(Word);
        return std::memcmp(left.data(), right.data(), sizeof(Word)) == 0 &&
               std::memcmp(left.data() + last, right.data() + last, sizeof(Word)) == 0;
    };
    if (size > 16) return left == right;
    if (size >= 8) return have_equal_ends(std::uint64_t{});
    if (size >= 4) return have_equal_ends(std::uint32_t{});
    if (size >= 2) return have_equal_ends(std::uint16_t{});
    return size == 0 || left[0] == right[0];
}

}  // namespace weir::base
