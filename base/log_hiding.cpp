#include "base/log_hiding.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"

namespace weir::base {
namespace {

// ":password@" of a URL keeps its shape.
std::string_view mask_of(std::string_view text) {
    return text.starts_with(':') && text.ends_with('@') ? ":****@" : "****";
}

// A word or a number as texts are full of.
bool is_short_word(std::string_view text) {
    constexpr std::size_t longest = 7;
    return text.size() <= longest &&
           (std::ranges::all_of(text, is_letter) || std::ranges::all_of(text, is_digit));
}

bool stands_alone(std::string_view text, std::size_t at, std::size_t size) {
    const auto joins = [](char each) { return is_alphanumeric(each) || each == '_'; };
    const bool joined_before = at > 0 && joins(text[at - 1]);
    const bool joined_behind = at + size < text.size() && joins(text[at + size]);
    return !joined_before && !joined_behind;
}

}  // namespace

std::string without_texts(std::string text, const std::vector<std::string>& hidden) {
    for (const auto& each : hidden) {
        if (each.empty()) continue;
        const bool alone = is_short_word(each);
        const auto mask = mask_of(each);
        for (auto at = text.find(each); at != std::string::npos;) {
            const bool hides = !alone || stands_alone(text, at, each.size());
            if (hides) text.replace(at, each.size(), mask);
            at = text.find(each, at + (hides ? mask.size() : 1));
        }
    }
    return text;
}

}  // namespace weir::base
