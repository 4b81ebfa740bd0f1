#include "connect/worker/core/sql_stamp.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/crc32c.hpp"
#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"

namespace weir::connect::worker::core {
namespace {

bool is_word_byte(char byte) {
    return !base::c_whitespace.contains(byte) && !std::string_view("(),;=<>+-*/:|").contains(byte);
}

// The length of the comment or the white space that `text` begins with.
std::size_t gap_length(std::string_view text) {
    if (text.starts_with("--")) return std::min(text.find('\n'), text.size());
    if (text.starts_with("/*")) return std::min(text.find("*/", 2), text.size() - 2) + 2;
    return base::c_whitespace.contains(text.front()) ? 1 : 0;
}

std::string without_layout(std::string_view sql) {
    std::string out;
    bool has_gap = false;
    while (!sql.empty()) {
        if (const auto gap = gap_length(sql); gap > 0) {
            sql.remove_prefix(gap);
            has_gap = true;
            continue;
        }
        const char first = sql.front();
        if (std::exchange(has_gap, false) && is_word_byte(first) && !out.empty() &&
            is_word_byte(out.back()))
            out += ' ';
        const bool is_quoted = first == '\'' || first == '"';
        auto token = sql.substr(0, is_quoted ? std::min(sql.find(first, 1), sql.size()) + 1 : 1);
        // The end of a dollar quote or of an escape string is not known here.
        if (first == '$' || token.ends_with("\\'")) return out.append(sql);
        out += is_quoted ? std::string(token) : base::lower(token);
        sql.remove_prefix(token.size());
    }
    return out;
}

}  // namespace

std::string stamp_of_sql(std::string_view sql) {
    const auto text = without_layout(sql);
    return fmt::format("sql={:08x}", base::crc32c(base::as_bytes(text)));
}

bool may_be_volatile(std::string_view sql) {
    const auto text = without_layout(sql);
    constexpr std::string_view calls[] = {"now(",        "current_date", "current_time",
                                          "localtime",   "_timestamp()", "random(",
                                          "random_uuid("};
    return std::ranges::any_of(calls, [&](auto each) { return text.contains(each); });
}

std::string_view stamp_in(std::string_view metadata) {
    const auto word = metadata.substr(metadata.rfind(' ') + 1);
    return word.starts_with("sql=") ? word : std::string_view();
}

std::string_view inputs_in(std::string_view metadata) {
    for (const auto word : base::split(metadata, ' ')) {
        if (word.starts_with("inputs=")) return word;
    }
    return {};
}

std::string with_inputs(std::string_view metadata, std::string_view word) {
    std::vector<std::string_view> words;
    for (const auto each : base::split(metadata, ' ')) {
        if (!each.empty() && each != inputs_in(metadata)) words.push_back(each);
    }
    words.insert(words.end() - (stamp_in(metadata).empty() ? 0 : 1), word);
    return fmt::to_string(fmt::join(words, " "));
}

// The stamp of a former input stays for ever, so it counts only until an input has one.
sql_history history_of(std::span<const stamped_offset> offsets, std::string_view own_stamp) {
    const bool has_input_stamp = std::ranges::any_of(
        offsets, [](const auto& each) { return each.is_input && !each.stamp.empty(); });
    auto out = sql_history::unstarted;
    for (const auto& each : offsets) {
        if (each.offset <= 0) continue;
        const bool counts = each.is_input || !has_input_stamp || each.stamp == mixed_stamp;
        // A task that did not know the ids of its outputs has left out that part.
        const bool is_own =
            each.stamp == own_stamp || each.stamp == own_stamp.substr(0, own_stamp.find('/'));
        if (counts && !each.stamp.empty() && !is_own) return sql_history::edited;
        if (each.is_input) out = sql_history::same;
    }
    return out;
}

}  // namespace weir::connect::worker::core
