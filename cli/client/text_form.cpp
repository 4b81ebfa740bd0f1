#include "cli/client/text_form.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/json/scanner.hpp"
#include "base/log.hpp"
#include "base/text/ascii.hpp"
#include "base/text/terminal.hpp"
#include "base/text/utf8.hpp"
#include "base/time/time_text.hpp"

namespace weir::cli {
namespace {

// Deeper than that, lines are not indented further: a document of nothing but brackets would make
// a text of the square of its size.
constexpr std::size_t indentation_max = 32;

void break_line(std::string& out, std::size_t depth) {
    out += '\n';
    out.append(2 * std::min(depth, indentation_max), ' ');
}

}  // namespace

std::string escaped(std::string_view data) {
    return base::log_line_of(data, base::log_format::text);
}

std::string escaped_lines(std::string_view text) {
    std::string out;
    for (auto end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
        out += escaped(text.substr(0, end)) + '\n';
        text.remove_prefix(end + 1);
    }
    return out + escaped(text);
}

std::string terminal_json(std::string_view json) {
    std::string out;
    while (!json.empty()) {
        const auto found = base::front_sequence(json);
        const auto character = json.substr(0, found.size);
        json.remove_prefix(found.size);
        const auto code = base::code_point(character);
        if (found.valid && code != '\n' && base::steers_terminal(code)) {
            out += fmt::format("\\u{:04x}", code);
        } else {
            out += character;
        }
    }
    return out;
}

std::string json_string(std::string_view text) {
    return '"' + terminal_json(base::log_line_of(text, base::log_format::json)) + '"';
}

std::string json_member(std::string_view name, std::optional<std::string_view> data,
                        std::size_t bytes_max) {
    if (!data) return fmt::format("\"{}\":null", name);
    if (data->size() > bytes_max) {
        return fmt::format("{},\"{}_size\":{}",
                           json_member(name, base::first_characters(*data, bytes_max)), name,
                           data->size());
    }
    if (base::is_utf8(*data)) return fmt::format("\"{}\":{}", name, json_string(*data));
    return fmt::format("\"{}_hex\":\"{}\"", name, base::to_hex(*data));
}

std::string utc_text(std::int64_t milliseconds) {
    // Up to the year 9999; a record may claim any time.
    constexpr std::int64_t latest = 253'402'300'799'999;
    if (milliseconds < 0 || milliseconds > latest) return "-";
    std::string out;
    base::append_iso_timestamp(out, milliseconds);
    return out;
}

std::string indented_json(std::string_view text) {
    std::string out(text.starts_with(base::byte_order_mark) ? base::byte_order_mark : "");
    text.remove_prefix(out.size());
    if (!base::json::is_valid(text)) return {};
    std::size_t depth = 0;
    for (base::json::scanner in(text); !in.at_end();) {
        const char letter = in.peek();
        const bool opens = letter == '{' || letter == '[';
        const bool closes = letter == '}' || letter == ']';
        if (!opens && !closes && letter != ':' && letter != ',') {
            out += *in.value();
            continue;
        }
        in.take(letter);
        if (opens && in.take(letter == '{' ? '}' : ']')) {
            out += letter == '{' ? "{}" : "[]";
            continue;
        }
        if (closes) break_line(out, --depth);
        out += letter;
        if (letter == ':') out += ' ';
        if (opens) break_line(out, ++depth);
        if (letter == ',') break_line(out, depth);
    }
    return out;
}

}  // namespace weir::cli
