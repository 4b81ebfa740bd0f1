#include "connect/worker/core/history_format.hpp"

#include "base/compress/whole_gzip.hpp"
#include "base/ensure.hpp"
#include "base/json/value.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"

namespace weir::connect::worker::core {
namespace {

using base::json::value;

constexpr int gzip_level = 1;
constexpr std::size_t text_bytes_max = std::size_t{64} << 20;

std::optional<placed_cut> read_cut_line(std::string_view line) {
    const auto offset = base::take_number<std::int64_t>(line);
    auto content = read_cut(line);
    if (!offset || *offset < 0 || *offset == INT64_MAX || !content) return std::nullopt;
    return placed_cut{*offset, std::move(*content)};
}

}  // namespace

void append_cut_line(std::string& lines, const placed_cut& added) {
    lines.append(std::to_string(added.offset)).append(" ").append(write_cut(added.content));
    lines += '\n';
}

std::string pack_lines(std::string_view lines) {
    std::string out;
    ensure(base::gzip(lines, gzip_level, out));
    return out;
}

std::string pack_head(const history_head& head) {
    std::vector<value> ids;
    ids.reserve(head.topic_ids.size());
    for (const auto& [topic, id] : head.topic_ids)
        ids.push_back(value::array_of(std::vector<value>{topic, id}));
    auto text = value::object({{"version", 1},
                               {"ids", value::array_of(ids)},
                               {"reloading", value::array_of(head.reloading)},
                               {"partitions", json_of(head.partitions)},
                               {"hides_truncates", head.hides_truncates}})
                    .dump();
    append_cut_line(text.append("\n"), head.last);
    return pack_lines(text);
}

std::optional<history_head> unpack_head(std::string_view packed) {
    std::string text;
    if (!base::gunzip(packed, text_bytes_max, text) || !text.contains('\n')) return std::nullopt;
    const auto end = text.find('\n');
    const auto facts = value::parse(std::string_view(text).substr(0, end));
    auto last = read_cut_line(std::string_view(text).substr(end + 1));
    if (!facts || (*facts)["version"].integer() != 1 || !last) return std::nullopt;
    history_head out{.last = std::move(*last),
                     .partitions = partitions_in((*facts)["partitions"]),
                     .hides_truncates = (*facts)["hides_truncates"].is_true()};
    for (const auto& each : (*facts)["ids"].items()) {
        if (each.items().size() != 2) return std::nullopt;
        out.topic_ids.emplace(each.items()[0].string(),
                              static_cast<std::uint32_t>(each.items()[1].integer().value_or(0)));
    }
    for (const auto& each : (*facts)["reloading"].items())
        add_topic(out.reloading, each.string());
    return out;
}

std::optional<std::vector<placed_cut>> unpack_cuts(std::string_view header) {
    std::string text;
    if (!header.empty() && !base::gunzip(header, text_bytes_max, text)) return std::nullopt;
    std::vector<placed_cut> out;
    for (const auto line : base::split(text, '\n')) {
        if (line.empty()) continue;
        auto each = read_cut_line(line);
        if (!each) return std::nullopt;
        out.push_back(std::move(*each));
    }
    return out;
}

}  // namespace weir::connect::worker::core
