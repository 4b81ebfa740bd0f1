#include "connectors/file/source/container_line.hpp"

#include <algorithm>

#include "base/json/escape.hpp"
#include "connectors/file/source/log_time.hpp"

namespace weir::connectors::file {
namespace {

constexpr std::string_view json_blanks = " \t";
constexpr std::string_view time_name = R"("time")";
constexpr std::string_view line_break = R"(\n)";

bool take(std::string_view& from, std::string_view wanted) {
    if (!from.starts_with(wanted)) return false;
    from.remove_prefix(wanted.size());
    return true;
}

void skip_blanks(std::string_view& from) {
    from.remove_prefix(std::min(from.find_first_not_of(json_blanks), from.size()));
}

// A member's name up to its value, with the blanks that JSON allows: Docker writes none, whoever
// writes its lines anew does.
bool take_name(std::string_view& from, std::string_view name) {
    skip_blanks(from);
    if (!take(from, name)) return false;
    skip_blanks(from);
    if (!take(from, ":")) return false;
    skip_blanks(from);
    return true;
}

std::optional<std::uint8_t> take_stream(std::string_view& from) {
    if (take(from, "out")) return std::uint8_t{0};
    if (take(from, "err")) return std::uint8_t{1};
    return std::nullopt;
}

// Where the string ends, and whether its last character is an escaped line break.
std::size_t end_of_text(std::string_view text, bool& has_break) {
    has_break = false;
    for (std::size_t at = 0;;) {
        at += base::json::plain_size(text.data() + at, text.size() - at);
        if (at >= text.size() || (text[at] != '"' && text[at] != '\\')) return text.npos;
        if (text[at] == '"') return at;
        has_break = text.substr(at).starts_with(R"(\n")");
        at = std::min(at + 2, text.size());
    }
}

// The value of "time", the last member; attributes may stand before it, if the daemon is asked for
// them.
std::optional<std::string_view> last_time(std::string_view members) {
    skip_blanks(members);
    if (members.starts_with(R"("attrs")")) {
        members.remove_prefix(std::min(members.rfind(time_name), members.size()));
    }
    if (!take_name(members, time_name) || !take(members, "\"")) return std::nullopt;
    const auto end = members.find('"');
    if (end == members.npos) return std::nullopt;
    auto rest = members.substr(end + 1);
    skip_blanks(rest);
    if (rest != "}") return std::nullopt;
    return members.substr(0, end);
}

std::optional<container_line> read_docker(std::string_view line) {
    container_line out;
    auto rest = line;
    if (!take(rest, "{") || !take_name(rest, R"("log")") || !take(rest, "\"")) return std::nullopt;
    bool has_break = false;
    const auto end = end_of_text(rest, has_break);
    if (end == rest.npos) return std::nullopt;
    out.before = line.substr(0, line.size() - rest.size());
    out.behind = rest.substr(end);
    out.text = rest.substr(0, end - (has_break ? line_break.size() : 0));
    out.partial = !has_break;
    rest.remove_prefix(end + 1);
    skip_blanks(rest);
    if (!take(rest, ",") || !take_name(rest, R"("stream")") || !take(rest, R"("std)")) {
        return std::nullopt;
    }
    const auto stream = take_stream(rest);
    if (!stream || !take(rest, "\"")) return std::nullopt;
    out.stream = *stream;
    skip_blanks(rest);
    if (!take(rest, ",")) return std::nullopt;
    const auto time = last_time(rest);
    if (!time || !rfc3339_ms(*time)) return std::nullopt;
    out.time = *time;
    return out;
}

std::optional<container_line> read_cri(std::string_view line) {
    container_line out;
    const auto space = line.substr(0, 40).find(' ');
    if (space == line.npos || !rfc3339_ms(line.substr(0, space))) return std::nullopt;
    out.time = line.substr(0, space);
    auto rest = line.substr(space);
    const auto stream = take(rest, " std") ? take_stream(rest) : std::nullopt;
    if (!stream) return std::nullopt;
    out.stream = *stream;
    // Behind the first tag there may be others, with colons between.
    const bool partial = take(rest, " P");
    if (!partial && !take(rest, " F")) return std::nullopt;
    out.partial = partial;
    if (!rest.empty() && rest[0] == ':') rest = rest.substr(std::min(rest.find(' '), rest.size()));
    if (!take(rest, " ") && !rest.empty()) return std::nullopt;
    out.text = rest;
    out.before = line.substr(0, line.size() - rest.size());
    out.behind = line.substr(line.size());
    return out;
}

}  // namespace

std::optional<container_line> read_container_line(container_form form, std::string_view line) {
    if (form == container_form::docker) return read_docker(line);
    return form == container_form::cri ? read_cri(line) : std::nullopt;
}

container_form form_of(std::string_view line) {
    if (read_docker(line)) return container_form::docker;
    return read_cri(line) ? container_form::cri : container_form::none;
}

}  // namespace weir::connectors::file
