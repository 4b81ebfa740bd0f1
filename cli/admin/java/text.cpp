#include "cli/admin/java/text.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"
#include "broker/protocol/json_writer.hpp"

namespace weir::cli::java {
namespace {

template <std::signed_integral Int>
std::optional<Int> parse_signed(std::string_view text) {
    if (text.starts_with('+')) {
        text.remove_prefix(1);
        if (text.starts_with('-')) return std::nullopt;
    }
    return base::parse_number<Int>(text);
}

}  // namespace

std::vector<std::string> split(std::string_view text, std::string_view separator) {
    std::vector<std::string> pieces;
    std::size_t from = 0;
    for (auto at = text.find(separator); at != std::string_view::npos;
         at = text.find(separator, from)) {
        pieces.emplace_back(text.substr(from, at - from));
        from = at + separator.size();
    }
    if (from == 0) return {std::string(text)};
    pieces.emplace_back(text.substr(from));
    while (!pieces.empty() && pieces.back().empty())
        pieces.pop_back();
    return pieces;
}

std::vector<std::uint16_t> utf16_units(std::string_view text) {
    const auto valid = base::to_valid_utf8(text);
    std::vector<std::uint16_t> units;
    units.reserve(valid.size());
    for (std::string_view rest = valid; !rest.empty();) {
        const auto character = rest.substr(0, base::front_sequence(rest).size);
        base::for_each_utf16_unit(base::code_point(character), [&](std::uint32_t unit) {
            units.push_back(static_cast<std::uint16_t>(unit));
        });
        rest.remove_prefix(character.size());
    }
    return units;
}

std::optional<std::int64_t> parse_long(std::string_view text) {
    return parse_signed<std::int64_t>(text);
}

std::optional<std::int32_t> parse_int(std::string_view text) {
    return parse_signed<std::int32_t>(text);
}

std::string double_text(double value) {
    return broker::protocol::to_java_text(value);
}

tool_error number_format(std::string_view text) {
    return {.exception = "java.lang.NumberFormatException",
            .message = fmt::format("For input string: \"{}\"", text)};
}

std::string file_text(std::string_view path) {
    std::string out;
    for (const char letter : path) {
        if (letter == '/' && out.ends_with('/')) continue;
        out += letter;
    }
    if (out.size() > 1 && out.ends_with('/')) out.pop_back();
    return out;
}

std::string absolute_path(std::string_view path) {
    auto text = file_text(path);
    if (text.starts_with('/')) return text;
    std::error_code ignored;
    return file_text(std::filesystem::current_path(ignored).string() + "/" + text);
}

}  // namespace weir::cli::java
