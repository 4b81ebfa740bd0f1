#include "connect/files/value_text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <span>

#include "base/json/escape.hpp"
#include "base/json/scanner.hpp"
#include "base/text/base64.hpp"
#include "base/time/time_text.hpp"
#include "connect/data/decimal.hpp"

namespace weir::connect::files {
namespace {

// Deeper values are cut: a schema may name itself.
constexpr int depth_max = 64;
// Turning a decimal into digits takes quadratic time; longer ones are written in base64.
constexpr std::size_t decimal_bytes_max = 512;

std::string_view text_of(const weir_value& from) {
    return {from.of.data, from.count};
}

void append_number(std::string& out, auto number) {
    std::array<char, 40> digits{};
    const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), number);
    out.append(digits.data(), end.ptr);
}

// What is neither text nor has parts.
void append_scalar(std::string& out, const weir_value& from) {
    switch (from.kind) {
        case WEIR_BOOLEAN:
            out += from.of.integer != 0 ? "true" : "false";
            break;
        case WEIR_FLOAT32:
            append_number(out, static_cast<float>(from.of.real));
            break;
        case WEIR_FLOAT64:
            append_number(out, from.of.real);
            break;
        case WEIR_BYTES:
            out += base::to_base64(text_of(from));
            break;
        case WEIR_DECIMAL:
            if (from.count > decimal_bytes_max)
                out += base::to_base64(text_of(from));
            else
                out += connect::data::plain_decimal_text(from);
            break;
        case WEIR_DATE:
            base::append_iso_date(out,
                                  std::clamp<std::int64_t>(from.of.integer, INT32_MIN, INT32_MAX));
            break;
        case WEIR_TIME:
            base::append_iso_time(out, from.of.integer);
            break;
        case WEIR_TIMESTAMP:
            base::append_iso_timestamp(out, from.of.integer);
            break;
        default:
            append_number(out, from.of.integer);
    }
}

bool is_quoted(const weir_value& from) {
    const bool real = from.kind == WEIR_FLOAT32 || from.kind == WEIR_FLOAT64;
    if (real) return !std::isfinite(from.of.real);
    return from.kind == WEIR_BYTES || from.kind == WEIR_DATE || from.kind == WEIR_TIME ||
           from.kind == WEIR_TIMESTAMP ||
           (from.kind == WEIR_DECIMAL && from.count > decimal_bytes_max);
}

void append_json_at(std::string& out, const weir_value& from, int depth);

// A struct's or map's pairs.
void append_object(std::string& out, const weir_value& from, int depth) {
    out += '{';
    for (std::size_t index = 0; index < from.count; ++index) {
        if (index > 0) out += ',';
        if (from.kind == WEIR_STRUCT) {
            const auto& name = from.schema->fields[index].name;
            base::json::append_quoted(out, {name.data, name.size});
            out += ':';
            append_json_at(out, from.of.items[index], depth + 1);
            continue;
        }
        std::string key;
        append_text(key, from.of.items[2 * index]);
        base::json::append_quoted(out, key);
        out += ':';
        append_json_at(out, from.of.items[2 * index + 1], depth + 1);
    }
    out += '}';
}

void append_json_at(std::string& out, const weir_value& from, int depth) {
    const bool is_nothing = from.kind == WEIR_NULL || depth > depth_max ||
                            (from.kind == WEIR_STRUCT && from.schema == nullptr);
    if (is_nothing) {
        out += "null";
        return;
    }
    switch (from.kind) {
        case WEIR_JSON:
            out += text_of(from);
            return;
        case WEIR_STRING:
            base::json::append_quoted(out, text_of(from));
            return;
        case WEIR_STRUCT:
        case WEIR_MAP:
            append_object(out, from, depth);
            return;
        case WEIR_ARRAY:
            out += '[';
            for (std::uint32_t index = 0; index < from.count; ++index) {
                if (index > 0) out += ',';
                append_json_at(out, from.of.items[index], depth + 1);
            }
            out += ']';
            return;
        default:
            break;
    }
    const bool quoted = is_quoted(from);
    if (quoted) out += '"';
    append_scalar(out, from);
    if (quoted) out += '"';
}

}  // namespace

bool read_json_object(std::string_view text, std::vector<json_field>& out) {
    out.clear();
    base::json::scanner from(text);
    const bool is_object = from.members([&](std::string_view name) {
        auto& field = out.emplace_back();
        base::json::append_unescaped(field.name, name);
        field.value = from.value().value_or("");
        return !field.value.empty();
    });
    return is_object && from.at_end();
}

void append_json_text(std::string& out, std::string_view value) {
    if (value.size() >= 2 && value.front() == '"' && value.back() == '"') {
        base::json::append_unescaped(out, value.substr(1, value.size() - 2));
    } else if (value != "null") {
        out += value;
    }
}

void append_json(std::string& out, const weir_value& from) {
    append_json_at(out, from, 0);
}

void append_text(std::string& out, const weir_value& from) {
    switch (from.kind) {
        case WEIR_NULL:
            return;
        case WEIR_STRING:
            out += text_of(from);
            return;
        case WEIR_JSON:
            append_json_text(out, text_of(from));
            return;
        case WEIR_ARRAY:
        case WEIR_MAP:
        case WEIR_STRUCT:
            append_json(out, from);
            return;
        default:
            append_scalar(out, from);
    }
}

}  // namespace weir::connect::files
