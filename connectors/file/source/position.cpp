#include "connectors/file/source/position.hpp"

#include <algorithm>
#include <array>

#include "base/json/value.hpp"
#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"

namespace weir::connectors::file {
namespace {

namespace json = base::json;

constexpr std::string_view stream_keys[] = {"stdout", "stderr"};
constexpr std::string_view skip_keys[] = {"stdout_skips", "stderr_skips"};

constexpr std::array<std::string_view, 5> encodings = {"plain", "gzip", "zstd", "xz", "bzip2"};

// Beyond this no file is: what is stored there is not a position of ours.
constexpr std::uint64_t offset_max = std::uint64_t{1} << 62;

std::string stored_text(const json::value& object) {
    return object.dump({.escapes = json::escape_style::numeric});
}

// A name that is not UTF-8 is stored in hexadecimal, as KEY_hex.
void set_name(json::value& object, const std::string& key, std::string_view name) {
    if (base::is_utf8(name)) return object.set(key, name);
    object.set(key + "_hex", base::to_hex(name));
}

std::optional<std::string> name_at(const json::value& object, const std::string& key) {
    if (object[key].is_string()) return std::string(object[key].string());
    const auto& digits = object[key + "_hex"];
    return digits.is_string() ? base::from_hex(digits.string()) : std::nullopt;
}

// Some stores keep numbers as floating point. So large ones are written as strings, and "5.0" is 5.
std::optional<std::uint64_t> number_at(const json::value& object, std::string_view key) {
    const auto& found = object[key];
    const auto digits = found.is_string() ? std::string(found.string()) : found.dump();
    std::string_view rest = digits;
    const auto number = base::take_number<std::uint64_t>(rest);
    return rest.empty() || rest == ".0" ? number : std::nullopt;
}

std::uint64_t number_or_zero(const json::value& from, std::string_view key) {
    return number_at(from, key).value_or(0);
}

// A length with its hash; without both of them nothing is compared.
void decode_hash(const json::value& from, std::string_view name, std::uint64_t limit,
                 std::uint32_t& length, std::uint64_t& hash) {
    const auto size = number_at(from, std::string(name) + "_length");
    const auto value = number_at(from, std::string(name) + "_hash");
    if (!size || !value || *size > limit) return;
    length = static_cast<std::uint32_t>(*size);
    hash = *value;
}

constexpr std::size_t marks_max = 12;

// "offset:hash offset:hash"
std::string text_of_marks(const std::vector<content_mark>& marks) {
    std::string out;
    for (const auto& each : marks) {
        if (!out.empty()) out += ' ';
        out += std::to_string(each.offset) + ':' + std::to_string(each.hash);
    }
    return out;
}

// What is not one is left out, and whatever comes after it.
std::vector<content_mark> marks_of(std::string_view text, std::uint64_t limit) {
    std::vector<content_mark> out;
    const auto take = [&](std::uint64_t& into, char end) {
        const auto number = base::take_number<std::uint64_t>(text);
        if (!number) return false;
        into = *number;
        if (text.empty()) return end == ' ';
        if (text[0] != end) return false;
        text.remove_prefix(1);
        return true;
    };
    content_mark next;
    while (out.size() < marks_max && take(next.offset, ':') && take(next.hash, ' ')) {
        if (next.offset >= limit || next.offset == 0) break;
        if (!out.empty() && next.offset <= out.back().offset) break;
        out.push_back(next);
    }
    return out;
}

}  // namespace

void add_mark(position& from) {
    if (from.tail_length != std::min<std::uint64_t>(tail_bytes, from.offset)) return;
    auto& marks = from.marks;
    if (from.offset == 0 || (!marks.empty() && marks.back().offset >= from.offset)) return;
    marks.push_back({from.offset, from.tail_hash});
    if (marks.size() <= marks_max) return;
    // The first one (the oldest) stays; of the others the one goes whose neighbours are closest
    // together compared with their distance from the end.
    std::size_t victim = 1;
    double least = 2;
    for (std::size_t at = 1; at + 1 < marks.size(); ++at) {
        const auto gap = static_cast<double>(marks[at + 1].offset - marks[at - 1].offset);
        const auto back = static_cast<double>(from.offset - marks[at - 1].offset);
        if (gap / back < least) {
            least = gap / back;
            victim = at;
        }
    }
    marks.erase(marks.begin() + static_cast<std::ptrdiff_t>(victim));
}

std::uint64_t version_of(std::string_view offset) {
    const auto from = json::value::parse(offset);
    return from ? number_at(*from, "version").value_or(position_version) : position_version;
}

std::string partition_of(const position& from) {
    auto out = json::value::object();
    set_name(out, "file", from.id);
    return stored_text(out);
}

std::string offset_of(const position& from) {
    auto out = json::value::object();
    set_name(out, "path", from.path);
    set_name(out, "log", from.log);
    if (!from.target.empty()) set_name(out, "target", from.target);
    out.set("position", from.offset);
    out.set("device", from.file.device);
    out.set("inode", std::to_string(from.file.inode));
    out.set("born_ns", std::to_string(static_cast<std::uint64_t>(from.file.born_ns)));
    out.set("head_length", from.head_length);
    out.set("head_hash", std::to_string(from.head_hash));
    out.set("tail_length", from.tail_length);
    out.set("tail_hash", std::to_string(from.tail_hash));
    out.set("encoding", encodings[static_cast<std::size_t>(from.as)]);
    out.set("size", from.size);
    out.set("modified_ns", std::to_string(static_cast<std::uint64_t>(from.modified_ns)));
    out.set("generation", from.generation);
    if (!from.marks.empty()) out.set("marks", text_of_marks(from.marks));
    if (from.inside) out.set("inside", true);
    for (std::size_t each = 0; each < 2; ++each) {
        if (from.given[each] > from.offset) out.set(stream_keys[each], from.given[each]);
        if (from.skips[each]) out.set(skip_keys[each], true);
    }
    if (from.gone) out.set("gone", true);
    if (from.copied) out.set("copied", true);
    if (from.rotated) out.set("rotated", true);
    return stored_text(out);
}

std::optional<position> decode_position(std::string_view partition, std::string_view offset) {
    const auto key = json::value::parse(partition);
    const auto from = json::value::parse(offset);
    if (!key || !from) return std::nullopt;
    const auto id = name_at(*key, "file");
    const auto path = name_at(*from, "path");
    const auto at = number_at(*from, "position");
    if (!id || !path || !at || *at > offset_max) return std::nullopt;
    position out;
    out.id = *id;
    out.path = *path;
    out.log = name_at(*from, "log").value_or(*path);
    out.target = name_at(*from, "target").value_or("");
    out.offset = *at;
    out.file.device = number_or_zero(*from, "device");
    out.file.inode = number_or_zero(*from, "inode");
    out.file.born_ns = static_cast<std::int64_t>(number_or_zero(*from, "born_ns"));
    decode_hash(*from, "head", std::min<std::uint64_t>(head_bytes, *at), out.head_length,
                out.head_hash);
    decode_hash(*from, "tail", std::min<std::uint64_t>(tail_bytes, *at), out.tail_length,
                out.tail_hash);
    const auto& stored = (*from)["encoding"];
    const auto name = stored.is_string() ? stored.string() : "plain";
    const auto* const known = std::ranges::find(encodings, name);
    if (known == encodings.end()) return std::nullopt;
    out.as = static_cast<encoding>(known - encodings.begin());
    out.size = number_or_zero(*from, "size");
    out.modified_ns = static_cast<std::int64_t>(number_or_zero(*from, "modified_ns"));
    out.generation = number_or_zero(*from, "generation");
    out.marks = marks_of((*from)["marks"].string(), *at);
    out.inside = (*from)["inside"].is_true();
    for (std::size_t each = 0; each < 2; ++each) {
        out.given[each] = number_or_zero(*from, stream_keys[each]);
        out.skips[each] = (*from)[skip_keys[each]].is_true();
    }
    out.gone = (*from)["gone"].is_true();
    out.copied = (*from)["copied"].is_true();
    out.rotated = (*from)["rotated"].is_true();
    return out;
}

std::string partition_of(const watch_mark& from) {
    auto out = json::value::object();
    set_name(out, "paths", from.pattern);
    return stored_text(out);
}

std::string offset_of(const watch_mark& from) {
    const auto since_ns = std::to_string(static_cast<std::uint64_t>(from.since_ns));
    return stored_text(json::value::object({{"since_ns", since_ns}}));
}

std::optional<watch_mark> decode_mark(std::string_view partition, std::string_view offset) {
    const auto key = json::value::parse(partition);
    const auto from = json::value::parse(offset);
    if (!key || !from) return std::nullopt;
    const auto pattern = name_at(*key, "paths");
    const auto since = number_at(*from, "since_ns");
    if (!pattern || !since) return std::nullopt;
    return watch_mark{*pattern, static_cast<std::int64_t>(*since)};
}

}  // namespace weir::connectors::file
