// Java's properties syntax, as server.properties has it.
#include <algorithm>
#include <charconv>
#include <cstdint>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"
#include "config/settings.hpp"

namespace weir::config {
namespace {

constexpr std::string_view property_blanks = " \t\f";

bool is_continued(std::string_view line) {
    std::size_t backslashes = 0;
    while (backslashes < line.size() && line[line.size() - 1 - backslashes] == '\\')
        ++backslashes;
    return backslashes % 2 == 1;
}

std::string unescaped(std::string_view text) {
    std::string out;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] != '\\' || at + 1 == text.size()) {
            out += text[at];
            continue;
        }
        const char letter = text[++at];
        if (letter == 'u' && at + 4 < text.size()) {
            std::uint32_t point = 0;
            const auto* digits = text.data() + at + 1;
            const auto [end, error] = std::from_chars(digits, digits + 4, point, 16);
            if (error == std::errc{} && end == digits + 4) {
                base::append_utf8(out, point);
                at += 4;
                continue;
            }
        }
        out += letter == 'n' ? '\n' : letter == 't' ? '\t' : letter == 'r' ? '\r' : letter;
    }
    return out;
}

// The key ends at the first '=', ':' or blank that is not escaped.
std::size_t end_of_key(std::string_view line) {
    for (std::size_t at = 0; at < line.size(); ++at) {
        if (line[at] == '\\') {
            ++at;
        } else if (line[at] == '=' || line[at] == ':' ||
                   property_blanks.find(line[at]) != std::string_view::npos) {
            return at;
        }
    }
    return line.size();
}

void take_entry(std::string_view line, const std::string& place, settings& into) {
    const auto key_end = end_of_key(line);
    auto value = line.substr(key_end);
    // Kafka also ignores blanks after a value.
    value = base::trim(value, property_blanks);
    if (value.starts_with('=') || value.starts_with(':'))
        value = base::trim(value.substr(1), property_blanks);
    into.values[unescaped(line.substr(0, key_end))] = {.value = unescaped(value), .place = place};
}

}  // namespace

void read_properties(std::string_view text, const std::string& file, settings& into) {
    if (text.starts_with(base::byte_order_mark)) text.remove_prefix(base::byte_order_mark.size());
    if (text.find('\0') != std::string_view::npos) {
        into.errors.push_back(
            {.place = file,
             .key = "syntax",
             .reason = "the file is not UTF-8 text (it may be UTF-16); save it as UTF-8"});
        return;
    }
    std::size_t number = 0;
    std::string logical;
    std::size_t begun_at = 0;
    while (!text.empty()) {
        // Lines end with \n, \r\n or \r alone.
        const auto end = std::min(text.find_first_of("\r\n"), text.size());
        auto line = text.substr(0, end);
        text.remove_prefix(end);
        text.remove_prefix(text.starts_with("\r\n") ? 2 : std::min<std::size_t>(1, text.size()));
        ++number;
        line.remove_prefix(std::min(line.find_first_not_of(property_blanks), line.size()));
        if (logical.empty()) {
            if (line.empty() || line[0] == '#' || line[0] == '!') continue;
            begun_at = number;
        }
        const bool more = is_continued(line) && !text.empty();
        logical += more ? line.substr(0, line.size() - 1) : line;
        if (more) continue;
        if (!logical.empty()) take_entry(logical, file + ":" + std::to_string(begun_at), into);
        logical.clear();
    }
}

}  // namespace weir::config
