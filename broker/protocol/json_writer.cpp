#include "broker/protocol/json_writer.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cmath>
#include <concepts>

#include "base/json/escape.hpp"
#include "base/text/base64.hpp"

namespace weir::broker::protocol {
namespace {

// Double.toString: plain from 10^-3 up to 10^7, else with an exponent; always a fraction.
template <std::floating_point Float>
std::string java_text_of(Float value) {
    if (std::isnan(value)) return "NaN";
    if (std::isinf(value)) return value > 0 ? "Infinity" : "-Infinity";
    const auto size = std::fabs(value);
    const bool plain = value == 0 || (size >= Float(1e-3) && size < Float(1e7));
    char buffer[64];
    const auto format = plain ? std::chars_format::fixed : std::chars_format::scientific;
    const auto end = std::to_chars(buffer, buffer + sizeof buffer, value, format).ptr;
    std::string text(buffer, end);
    const auto exponent = plain ? text.size() : text.find('e');
    std::string mantissa = text.substr(0, exponent);
    if (mantissa.find('.') == std::string::npos) mantissa += ".0";
    if (plain) return mantissa;
    return fmt::format("{}E{}", mantissa, std::stoi(text.substr(exponent + 1)));
}

}  // namespace

std::string to_java_text(double value) {
    return java_text_of(value);
}

std::string to_java_text(float value) {
    return java_text_of(value);
}

void json_writer::separate() {
    if (!first_) text_ += ',';
    first_ = false;
}

void json_writer::open(char bracket) {
    separate();
    text_ += bracket;
    first_ = true;
}

void json_writer::close(char bracket) {
    text_ += bracket;
    first_ = false;
}

void json_writer::key(std::string_view name) {
    put_text(name);
    text_ += ':';
    first_ = true;
}

void json_writer::put_text(std::string_view value) {
    separate();
    base::json::append_quoted(text_, value, base::json::escape_style::jackson);
}

void json_writer::put_number(std::int64_t value) {
    put_raw(fmt::format_int(value).c_str());
}

void json_writer::put_number(double value) {
    // JSON has no such numbers: Jackson writes them as text.
    if (!std::isfinite(value)) return put_text(to_java_text(value));
    put_raw(to_java_text(value));
}

void json_writer::put_base64(base::bytes_view value) {
    put_text(base::to_base64(base::as_text(value)));
}

void json_writer::put_raw(std::string_view json) {
    separate();
    text_ += json;
}

}  // namespace weir::broker::protocol
