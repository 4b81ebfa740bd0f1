#include "broker/log/checkpoint_file.hpp"

#include <fmt/format.h>

#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"

namespace weir::broker::log {
namespace {

constexpr std::uint64_t file_max = 64 * 1024 * 1024;

// Takes the next line (without its end) from the front of `text`.
std::string_view take_line(std::string_view& text) {
    const auto end = text.find('\n');
    const auto line = text.substr(0, end);
    text = end == std::string_view::npos ? std::string_view{} : text.substr(end + 1);
    return line;
}

std::vector<std::string> fields_of(std::string_view line) {
    std::vector<std::string> fields;
    for (const auto each : base::split(line, ' ')) {
        if (!each.empty()) fields.emplace_back(each);
    }
    return fields;
}

}  // namespace

std::optional<std::int64_t> parse_number(std::string_view text) {
    return base::parse_number<std::int64_t>(text);
}

std::string format_checkpoint(const checkpoint_rows& rows) {
    std::string text = fmt::format("0\n{}\n", rows.size());
    for (const auto& row : rows)
        text += base::join(row, " ") + '\n';
    return text;
}

std::optional<checkpoint_rows> parse_checkpoint(std::string_view text, std::size_t columns) {
    if (take_line(text) != "0") return std::nullopt;
    const auto count = parse_number(take_line(text));
    if (!count || *count < 0) return std::nullopt;
    checkpoint_rows rows;
    while (!text.empty()) {
        auto fields = fields_of(take_line(text));
        if (fields.size() != columns) return std::nullopt;
        rows.push_back(std::move(fields));
    }
    if (rows.size() != static_cast<std::size_t>(*count)) return std::nullopt;
    return rows;
}

std::optional<checkpoint_rows> read_checkpoint(io::disk& disk, const std::string& path,
                                               std::size_t columns) {
    const auto content = io::read_file(disk, path, file_max);
    if (!content) return std::nullopt;
    return parse_checkpoint(base::as_text(*content), columns);
}

}  // namespace weir::broker::log
