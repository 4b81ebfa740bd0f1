#include "connect/stores/position_json.hpp"

#include "connect/stores/bounded_json.hpp"

namespace weir::connect::stores {
namespace {

constexpr json_bounds bounds = {.bytes_max = position_bytes_max, .depth_max = position_depth_max};

}  // namespace

std::optional<std::string> compact_object(std::string_view text) {
    const auto parsed = parse_json(text, bounds);
    if (!parsed.is_object()) return std::nullopt;
    return parsed.dump();
}

std::string write_position_key(std::string_view component, std::string_view partition) {
    std::string out = "[";
    base::json::append_quoted(out, component);
    out += ',';
    out += partition;
    out += ']';
    return out;
}

std::optional<position_key> read_position_key(std::string_view key) {
    const auto parsed = parse_json(key, bounds);
    if (parsed.items().size() != 2) return std::nullopt;
    const auto& name = parsed.items()[0];
    const auto& partition = parsed.items()[1];
    if (!name.is_string() || !partition.is_object()) return std::nullopt;
    return position_key{.component = std::string(name.string()), .partition = partition.dump()};
}

}  // namespace weir::connect::stores
