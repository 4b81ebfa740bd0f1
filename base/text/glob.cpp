#include "base/text/glob.hpp"

#include <cstddef>
#include <optional>

namespace weir::base {
namespace {

// Tests the set that opens at pattern[at] and moves `at` past it. Nothing if it is not closed.
std::optional<bool> set_contains(std::string_view pattern, std::size_t& at, char letter) {
    std::size_t next = at + 1;
    const bool negated = next < pattern.size() && (pattern[next] == '!' || pattern[next] == '^');
    if (negated) ++next;
    const auto first = next;
    const auto value = static_cast<unsigned char>(letter);
    bool found = false;
    while (next < pattern.size() && (next == first || pattern[next] != ']')) {
        const auto low = static_cast<unsigned char>(pattern[next++]);
        auto high = low;
        if (next + 1 < pattern.size() && pattern[next] == '-' && pattern[next + 1] != ']') {
            high = static_cast<unsigned char>(pattern[next + 1]);
            next += 2;
        }
        found = found || (value >= low && value <= high);
    }
    if (next == pattern.size()) return std::nullopt;
    at = next + 1;
    return found != negated;
}

// Tests the element at pattern[at] and moves `at` past it.
bool element_matches(std::string_view pattern, std::size_t& at, char letter, glob_syntax syntax) {
    if (pattern[at] == '?') {
        ++at;
        return true;
    }
    if (syntax == glob_syntax::shell && pattern[at] == '[') {
        if (const auto found = set_contains(pattern, at, letter)) return *found;
    }
    if (syntax == glob_syntax::shell && pattern[at] == '\\' && at + 1 < pattern.size()) ++at;
    return pattern[at++] == letter;
}

}  // namespace

bool is_glob(std::string_view pattern, glob_syntax syntax) {
    return pattern.find_first_of(syntax == glob_syntax::shell ? "*?[\\" : "*?") != pattern.npos;
}

// After a mismatch, only the last * needs to be retried.
bool glob_matches(std::string_view pattern, std::string_view name, glob_syntax syntax) {
    std::size_t at = 0;
    std::size_t in_name = 0;
    std::size_t star = pattern.npos;
    std::size_t star_in_name = 0;
    while (in_name < name.size()) {
        if (at < pattern.size() && pattern[at] == '*') {
            star = at++;
            star_in_name = in_name;
        } else if (at < pattern.size() && element_matches(pattern, at, name[in_name], syntax)) {
            ++in_name;
        } else if (star != pattern.npos) {
            at = star + 1;
            in_name = ++star_in_name;
        } else {
            return false;
        }
    }
    return pattern.find_first_not_of('*', at) == pattern.npos;
}

}  // namespace weir::base
