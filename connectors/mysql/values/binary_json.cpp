#include "connectors/mysql/values/binary_json.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <vector>

#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"
#include "base/text/base64.hpp"
#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"
#include "connectors/mysql/values/packed.hpp"

namespace weir::connectors::mysql {
namespace {

enum json_type : std::uint8_t {
    small_object,
    large_object,
    small_array,
    large_array,
    literal,
    int16,
    uint16,
    int32,
    uint32,
    int64,
    uint64,
    real,
    string,
    opaque = 15
};

// The server allows 100 levels.
constexpr int json_depth_max = 128;

// A value in its binary form. A change replaces the bytes of a container by its children.
struct json_node {
    std::uint8_t type = literal;
    std::string_view bytes = {};
    std::string key = {};
    bool is_expanded = false;
    std::vector<json_node> children = {};

    bool is_object() const { return type <= large_object; }
    bool is_container() const { return type <= large_array; }
};

// The server reads an empty value as null.
json_node root_of(std::string_view document) {
    if (document.empty()) return {.bytes = {"\0", 1}};
    return {.type = static_cast<std::uint8_t>(document.front()), .bytes = document.substr(1)};
}

// A container has its count and size, the entries of its keys and values, and then their data.
template <class Visit>
bool for_each_child(const json_node& parent, Visit visit) {
    const std::size_t width = parent.type % 2 == 0 ? 2 : 4;
    byte_reader entries(parent.bytes);
    const auto count = entries.little(width);
    const auto all = parent.bytes.substr(0, entries.little(width));
    byte_reader keys(entries.take(parent.is_object() ? count * (width + 2) : 0));
    const auto from = [&](std::uint64_t offset) {
        return all.substr(std::min(offset, all.size()));
    };
    for (std::uint64_t index = 0; index < count && !entries.has_failed(); ++index) {
        byte_reader key_data(parent.is_object() ? from(keys.little(width)) : "");
        const auto key = key_data.take(parent.is_object() ? keys.little(2) : 0);
        const auto type = entries.byte();
        const auto entry = entries.take(width);
        const bool is_inline = type >= literal && type <= (width == 4 ? uint32 : uint16);
        const json_node child = {type, is_inline ? entry : from(byte_reader(entry).little(width))};
        if (key_data.has_failed() || entries.has_failed() || !visit(key, child)) return false;
    }
    return !entries.has_failed();
}

std::string_view take_sized(byte_reader& from) {
    std::uint64_t size = 0;
    for (unsigned shift = 0; shift < 35; shift += 7) {
        const auto next = from.byte();
        size |= std::uint64_t{next & 0x7fU} << shift;
        if (next < 0x80) break;
    }
    return from.take(size);
}

// The shortest digits, with an exponent only for very large and small numbers, and always so that
// the text is read as a double again.
void append_double(std::string& out, double value) {
    char room[64];
    const std::string_view text(
        room, std::to_chars(room, std::end(room), value, std::chars_format::scientific).ptr);
    const auto mantissa = text.substr(0, text.find('e'));
    const auto rest = text.substr(std::min(mantissa.size() + 1, text.size()));
    const auto exponent =
        base::parse_number<int>(rest.substr(rest.starts_with('+') ? 1 : 0)).value_or(0);
    if (exponent < -15 ||
        (exponent >= 15 && std::ranges::count_if(mantissa, base::is_digit) <= exponent + 1)) {
        out.append(mantissa).append("e").append(std::to_string(exponent));
        return;
    }
    const std::string_view fixed(
        room, std::to_chars(room, std::end(room), value, std::chars_format::fixed).ptr);
    out.append(fixed).append(fixed.contains('.') ? "" : ".0");
}

void append_moment(std::string& out, const moment& value, bool has_day, bool has_clock) {
    const auto add = [&](std::string_view before, std::uint32_t number, std::size_t width) {
        base::append_number(out.append(before), number, width);
    };
    out += '"';
    if (has_day) {
        add("", value.year, 4);
        add("-", value.month, 2);
        add("-", value.day, 2);
    }
    if (has_clock) {
        add(has_day ? " " : value.is_negative ? "-" : "", value.hour, 2);
        add(":", value.minute, 2);
        add(":", value.second, 2);
        add(".", value.microsecond, 6);
    }
    out += '"';
}

void append_string(std::string& out, std::string_view text, bool& is_lossy) {
    is_lossy |= !base::is_utf8(text);
    base::json::append_quoted(out, text);
}

// A value of an SQL type, with the number of that type.
bool append_opaque(std::string& out, std::uint8_t type, std::string_view data, bool& is_lossy) {
    enum : std::uint8_t {
        timestamp = 7,
        date = 10,
        time = 11,
        datetime = 12,
        decimal = 246,
        var_string = 253
    };
    byte_reader from(data);
    if (type == decimal) {
        arena memory;
        const auto precision = from.byte();
        const auto scale = from.byte();
        out += read_decimal(from, precision, scale, memory);
    } else if (type == timestamp || (type >= date && type <= datetime)) {
        const auto value = unpack_moment(static_cast<std::int64_t>(from.little(8)), type != time);
        append_moment(out, value, type != time, type != date);
    } else if (type == var_string) {
        append_string(out, data, is_lossy);
    } else {
        constexpr std::size_t line_bytes = 57;
        auto text = "base64:type" + std::to_string(type) + ":";
        for (std::size_t at = 0; at < data.size(); at += line_bytes)
            text.append(at > 0 ? "\n" : "").append(base::to_base64(data.substr(at, line_bytes)));
        base::json::append_quoted(out, text);
    }
    return !from.has_failed();
}

bool append_scalar(std::string& out, const json_node& node, bool& is_lossy) {
    byte_reader from(node.bytes);
    if (node.type == literal) {
        const auto which = from.byte();
        if (which > 2) return false;
        out += which == 0 ? "null" : which == 1 ? "true" : "false";
    } else if (node.type <= uint64) {
        const auto size = std::size_t{2} << (node.type - int16) / 2;
        const auto bits = from.little(size) << (64 - 8 * size);
        out += (node.type - int16) % 2 == 0
                   ? std::to_string(static_cast<std::int64_t>(bits) >> (64 - 8 * size))
                   : std::to_string(bits >> (64 - 8 * size));
    } else if (node.type == real) {
        append_double(out, std::bit_cast<double>(from.little(8)));
    } else if (node.type == string) {
        append_string(out, take_sized(from), is_lossy);
    } else {
        const auto type = from.byte();
        if (node.type != opaque || !append_opaque(out, type, take_sized(from), is_lossy))
            return false;
    }
    return !from.has_failed();
}

// `size_max` stops a damaged document whose entries share their data.
bool append_node(std::string& out, const json_node& node, int depth, std::size_t size_max,
                 bool& is_lossy) {
    if (depth > json_depth_max || out.size() > size_max) return false;
    if (!node.is_container()) return append_scalar(out, node, is_lossy);
    out += node.is_object() ? '{' : '[';
    std::string_view separator;
    const auto append_child = [&](std::string_view key, const json_node& child) {
        out += separator;
        separator = ", ";
        if (node.is_object()) {
            append_string(out, key, is_lossy);
            out += ": ";
        }
        return append_node(out, child, depth + 1, size_max, is_lossy);
    };
    const bool is_valid =
        node.is_expanded ? std::ranges::all_of(
                               node.children,
                               [&](const json_node& each) { return append_child(each.key, each); })
                         : for_each_child(node, append_child);
    out += node.is_object() ? '}' : ']';
    return is_valid;
}

bool expand(json_node& node) {
    if (node.is_expanded) return true;
    std::size_t key_bytes = 0;
    node.is_expanded = node.is_container() &&
                       for_each_child(node, [&](std::string_view key, const json_node& child) {
                           node.children.emplace_back(child).key = key;
                           return (key_bytes += key.size()) <= node.bytes.size();
                       });
    return node.is_expanded;
}

struct path_step {
    std::size_t index = 0;  // where the child is, or would be inserted
    bool exists = false;
    std::string key = {};
};

// Removes [3], [last-1], .name or ."a name" from the path.
std::optional<path_step> take_step(std::string_view& path, const json_node& parent) {
    const auto& all = parent.children;
    if (!path.starts_with(parent.is_object() ? '.' : '[')) return std::nullopt;
    path.remove_prefix(1);
    if (!parent.is_object()) {
        const bool counts_back = path.starts_with("last");
        path.remove_prefix(path.starts_with("last-") ? 5 : counts_back ? 4 : 0);
        const auto number = base::take_number<std::uint32_t>(path).value_or(0);
        if (!path.starts_with(']')) return std::nullopt;
        path.remove_prefix(1);
        if (number >= all.size()) return path_step{counts_back ? 0 : all.size()};
        return path_step{counts_back ? all.size() - 1 - number : number, true};
    }
    path_step out;
    if (path.starts_with('"')) {
        std::size_t end = 1;
        while (end < path.size() && path[end] != '"')
            end += path[end] == '\\' ? 2 : 1;
        if (end >= path.size() || !base::json::append_unescaped(out.key, path.substr(1, end - 1)))
            return std::nullopt;
        path.remove_prefix(end + 1);
    } else {
        out.key = path.substr(0, path.find_first_of(".["));
        path.remove_prefix(out.key.size());
    }
    // Keys are sorted by size, then by their bytes.
    const auto at = std::ranges::partition_point(all, [&](const json_node& each) {
        return each.key.size() != out.key.size() ? each.key.size() < out.key.size()
                                                 : each.key < out.key;
    });
    out.index = static_cast<std::size_t>(at - all.begin());
    out.exists = at != all.end() && at->key == out.key;
    return out;
}

bool apply_change(json_node& root, byte_reader& changes) {
    enum : std::uint8_t { replace, insert, remove };
    const auto operation = changes.byte();
    auto path = changes.packed_text();
    auto value = operation == remove ? json_node() : root_of(changes.packed_text());
    if (changes.has_failed() || operation > remove || !path.starts_with('$')) return false;
    path.remove_prefix(1);
    auto* node = &root;
    for (int depth = 0; !path.empty(); ++depth) {
        const auto step =
            depth < json_depth_max && expand(*node) ? take_step(path, *node) : std::nullopt;
        if (!step) return false;
        const auto at = node->children.begin() + static_cast<std::ptrdiff_t>(step->index);
        if (path.empty() && operation == insert) {
            if (node->is_object() && step->exists) return false;
            node->children.insert(at, std::move(value))->key = step->key;
            return true;
        }
        if (!step->exists) return false;
        if (path.empty() && operation == remove) {
            node->children.erase(at);
            return true;
        }
        node = &*at;
    }
    value.key = std::move(node->key);
    *node = std::move(value);
    return operation == replace;
}

}  // namespace

std::optional<std::string> json_text(std::string_view document, std::string_view changes,
                                     bool& is_lossy) {
    auto root = root_of(document);
    for (byte_reader from(changes); !from.at_end();) {
        if (!apply_change(root, from)) return std::nullopt;
    }
    std::string out;
    const auto size_max = 16 * (document.size() + changes.size()) + 64;
    if (!append_node(out, root, 0, size_max, is_lossy)) return std::nullopt;
    return out;
}

}  // namespace weir::connectors::mysql
