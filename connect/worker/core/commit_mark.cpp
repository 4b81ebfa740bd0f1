#include "connect/worker/core/commit_mark.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"

namespace weir::connect::worker::core {
namespace {

constexpr std::string_view with_origin = "weir:3";
constexpr std::string_view without_origin = "weir";

std::string_view first_word(std::string_view text) {
    return text.substr(0, text.find(' '));
}

}  // namespace

std::string write_mark(const commit_mark& mark) {
    std::string out(mark.has_origin ? with_origin : without_origin);
    if (mark.delivered_from > 0) out += fmt::format(" from={}", mark.delivered_from);
    if (mark.rejected_below > 0) out += fmt::format(" rejected={}", mark.rejected_below);
    if (!mark.fields.empty()) out += " fields=" + mark.fields;
    return out;
}

commit_mark read_mark(std::string_view metadata, std::int64_t offset) {
    commit_mark out{.has_origin = has_origin_mark(metadata)};
    if (!is_mark(metadata)) return {.delivered_from = offset};
    for (const auto word : base::split(metadata, ' ')) {
        const auto value = word.substr(word.find('=') + 1);
        const auto number = base::parse_number<std::int64_t>(value).value_or(offset);
        if (word.starts_with("from=")) out.delivered_from = number;
        if (word.starts_with("rejected=")) out.rejected_below = number;
        if (word.starts_with("fields=")) out.fields = value;
    }
    return out;
}

bool is_mark(std::string_view metadata) {
    return has_origin_mark(metadata) || first_word(metadata) == without_origin;
}

bool has_origin_mark(std::string_view metadata) {
    return first_word(metadata) == with_origin;
}

bool has_word(std::string_view metadata, std::string_view word) {
    return std::ranges::count(base::split(metadata, ' '), word) > 0;
}

}  // namespace weir::connect::worker::core
