#include "connect/files/table/value_converter.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>

#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"
#include "base/text/base64.hpp"
#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"
#include "base/time/calendar.hpp"
#include "base/time/postgres_time.hpp"
#include "connect/data/decimal.hpp"
#include "connect/files/table/column_batch.hpp"
#include "connect/files/value_text.hpp"

namespace weir::connect::files {
namespace {

using data::encoding;
using int128 = __int128;

constexpr std::int64_t day_us = base::day_ms * 1000;
constexpr std::int64_t first_day = base::days_of_date(1, 1, 1);
constexpr std::int64_t end_of_days = base::days_of_date(10'000, 1, 1);
// Debezium's infinite timestamps are close to the limits of 64 bits in every unit.
constexpr std::int64_t endless_count = 9'223'372'036'825'200'000;
// Postgres's numeric has at most 147,455 digits.
constexpr std::size_t numeric_bytes_max = 62'000;
constexpr std::string_view not_a_number = "is not a number";
constexpr std::string_view out_of_range = "is out of range";

constexpr auto powers_of_ten = [] {
    std::array<int128, precision_max + 1> out{1};
    for (std::size_t index = 1; index < out.size(); ++index)
        out[index] = out[index - 1] * 10;
    return out;
}();

bool is_one_of(encoding is, std::string_view letters) {
    return letters.contains(static_cast<char>(is));
}

std::optional<std::int64_t> count_of(const weir_value& value) {
    if (value.kind == WEIR_INT64) return value.of.integer;
    if (value.kind != WEIR_JSON) return std::nullopt;
    return base::parse_number<std::int64_t>(data::text(value));
}

struct scaled_number {
    int128 unscaled = 0;
    bool is_rounded = false;
    bool is_too_large = false;
};

// Rounds half away from zero. Nothing if the text is not a decimal number.
std::optional<scaled_number> scaled(std::string_view text, int scale) {
    const bool is_negative = text.starts_with('-');
    if (is_negative || text.starts_with('+')) text.remove_prefix(1);
    std::int64_t shift = scale;
    if (const auto at = std::min(text.find('e'), text.find('E')); at != text.npos) {
        const auto digits = text.substr(at + (text.substr(at + 1).starts_with('+') ? 2 : 1));
        const auto exponent = base::parse_number<std::int32_t>(digits);
        if (!exponent) return std::nullopt;
        shift += *exponent;
        text = text.substr(0, at);
    }
    const auto point = std::min(text.find('.'), text.size());
    if (text.empty() || text == ".") return std::nullopt;
    scaled_number out;
    // The number of digits that belong to the result and have not been read.
    auto left = static_cast<std::int64_t>(point) + shift;
    const auto add_digit = [&out](int digit) {
        out.is_too_large |= out.unscaled >= powers_of_ten[precision_max - 1];
        if (!out.is_too_large) out.unscaled = out.unscaled * 10 + digit;
    };
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (at == point) continue;
        if (!base::is_digit(text[at])) return std::nullopt;
        if (left > 0) add_digit(text[at] - '0');
        if (left <= 0 && text[at] != '0') out.is_rounded = true;
        if (left == 0 && text[at] >= '5') ++out.unscaled;
        --left;
    }
    for (; left > 0 && out.unscaled != 0 && !out.is_too_large; --left)
        add_digit(0);
    if (is_negative) out.unscaled = -out.unscaled;
    return out;
}

struct moment {
    int128 us = 0;
    int infinite_sign = 0;
    bool is_rounded = false;
};

moment moment_of_count(std::int64_t count, encoding is) {
    const auto limit = is == encoding::date ? INT32_MAX : endless_count;
    if (count >= limit || count <= -limit) return {.infinite_sign = count > 0 ? 1 : -1};
    if (is == encoding::timestamp_ns)
        return {.us = base::floor_divide(count, 1000), .is_rounded = count % 1000 != 0};
    const auto unit_us = is == encoding::date ? day_us : is == encoding::timestamp_ms ? 1000 : 1;
    return {.us = int128{count} * unit_us};
}

// For a date column, the time of day and the UTC offset are ignored.
std::optional<moment> moment_of_text(std::string_view text, const value_source& from,
                                     column_kind to) {
    const bool is_date = to == column_kind::date;
    if (const auto infinity = base::infinity_of(text))
        return moment{.infinite_sign = *infinity > 0 ? 1 : -1};
    // The parser would round, perhaps into the next day.
    std::string shortened;
    bool is_cut = false;
    if (const auto point = text.find_first_of(".,");
        point != text.npos && point + 7 < text.size()) {
        const auto end = std::min(text.find_first_not_of("0123456789", point + 1), text.size());
        is_cut = end > point + 7 && text.find_first_not_of('0', point + 7) < end;
        if (is_cut) text = shortened.append(text.substr(0, point + 7)).append(text.substr(end));
    }
    const auto read = base::parse_iso_moment(text);
    if (!read) return std::nullopt;
    const bool is_local = from.ignores_offset && to == column_kind::timestamp;
    const auto time_us = is_date ? 0 : read->local_us - (is_local ? 0 : read->offset_s * 1'000'000);
    return moment{.us = int128{read->days} * day_us + time_us, .is_rounded = is_cut && !is_date};
}

// Without the sign, the point, the exponent, and zeros at both ends.
std::string significant_digits(std::string_view number) {
    std::string out(number.substr(0, number.find_first_of("eE")));
    std::erase_if(out, [](char each) { return !base::is_digit(each); });
    out.erase(out.find_last_not_of('0') + 1);
    return out.erase(0, out.find_first_not_of('0'));
}

// Without a plus sign or leading zeros, as in a postal code.
bool is_plain_number(std::string_view text) {
    if (text.starts_with('-')) text.remove_prefix(1);
    return !text.starts_with('+') &&
           !(text.size() > 1 && text[0] == '0' && base::is_digit(text[1]));
}

template <class Real>
bool survives_as(std::string_view number) {
    std::array<char, 40> room{};
    const auto written =
        std::to_chars(room.data(), room.data() + room.size(),
                      base::parse_number<Real>(number).value_or(0), std::chars_format::scientific);
    return significant_digits({room.data(), written.ptr}) == significant_digits(number);
}

}  // namespace

bool value_converter::loses_digits(const weir_value& value, const value_source& from,
                                   const column& to) {
    why_ = "is too precise for that type; choose another in schema or numeric";
    if (is_number(to) && value.kind == WEIR_STRING && is_one_of(from.is, "s?") &&
        !is_plain_number(data::text(value)))
        return true;
    if (to.kind == column_kind::date)
        return is_one_of(from.is, "PQRz") ||
               (value.kind == WEIR_STRING && !is_one_of(from.is, "d") &&
                data::text(value).contains(':'));
    if (to.kind != column_kind::float32 && to.kind != column_kind::float64) return false;
    const bool is_double = to.kind == column_kind::float64;
    if (is_one_of(from.is, is_double ? "fg" : "f")) return false;
    const auto number = number_text(value, from).value_or("");
    return !(is_double ? survives_as<double>(number) : survives_as<float>(number));
}

value_fit value_converter::append(const weir_value& value, const value_source& from,
                                  const column& to, std::string& out) {
    // The unit of the number that encodes it depends on the source's settings.
    if (is_number(to) && is_one_of(from.is, "dpqrPQRv"))
        return fail("is a date, time or interval; convert it in SQL, as with extract()");
    switch (to.kind) {
        case column_kind::boolean:
            return append_boolean(value, out);
        case column_kind::int32:
            return append_integer<std::int32_t>(value, from, out);
        case column_kind::int64:
            return append_integer<std::int64_t>(value, from, out);
        case column_kind::float32:
            return append_real<float>(value, from, out);
        case column_kind::float64:
            return append_real<double>(value, from, out);
        case column_kind::decimal:
            return append_decimal(value, from, to, out);
        case column_kind::date:
        case column_kind::timestamp:
        case column_kind::timestamptz:
            return append_moment(value, from, to, out);
        case column_kind::binary:
            return append_binary(value, from, out);
        default:
            return append_string(value, from, to, out);
    }
}

value_fit value_converter::append_boolean(const weir_value& value, std::string& out) {
    const auto text = value.kind == WEIR_STRING ? data::text(value) : "";
    // The digits are Postgres's text of a bit(1).
    const bool is_true = text == "true" || text == "t" || text == "1";
    if (value.kind != WEIR_BOOLEAN && !is_true && text != "false" && text != "f" && text != "0")
        return fail("is not true or false");
    out += static_cast<char>(value.kind == WEIR_BOOLEAN ? value.of.integer != 0 : is_true);
    return value_fit::exact;
}

template <class Integer>
value_fit value_converter::append_integer(const weir_value& value, const value_source& from,
                                          std::string& out) {
    int128 number = 0;
    if (const auto count = count_of(value)) {
        number = *count;
    } else {
        const auto read = scaled(number_text(value, from).value_or(""), 0);
        if (!read || read->is_rounded) return fail("is not an integer");
        number = read->unscaled;
    }
    using limits = std::numeric_limits<Integer>;
    if (number < limits::min() || number > limits::max()) return fail(out_of_range);
    append_number(static_cast<Integer>(number), out);
    return value_fit::exact;
}

template <class Real>
value_fit value_converter::append_real(const weir_value& value, const value_source& from,
                                       std::string& out) {
    const auto text = number_text(value, from).value_or("");
    const auto number = base::parse_number<Real>(text);
    if (!number) return fail(scaled(text, 0) ? out_of_range : not_a_number);
    append_number(*number, out);
    return value_fit::exact;
}

value_fit value_converter::append_decimal(const weir_value& value, const value_source& from,
                                          const column& to, std::string& out) {
    std::optional<scaled_number> number;
    if (from.is == encoding::decimal && from.scale == to.scale && value.kind == WEIR_STRING) {
        const auto bytes = bytes_of(value, encoding::base64).value_or("");
        if (!bytes.empty() && bytes.size() <= sizeof(int128)) number = {unscaled_of(bytes)};
    }
    if (!number) {
        const auto text = number_text(value, from).value_or("");
        if (text == "NaN" || text == "Infinity" || text == "-Infinity") {
            why_ = "is NaN or infinite";
            return value_fit::absent;
        }
        number = scaled(text, to.scale);
    }
    if (!number) return fail(not_a_number);
    const auto unscaled = number->unscaled;
    const auto limit = powers_of_ten[static_cast<std::size_t>(to.precision)];
    if (number->is_too_large || unscaled >= limit || unscaled <= -limit) return fail(out_of_range);
    append_unscaled(unscaled, to.precision, out);
    why_ = "has more decimal places";
    return number->is_rounded ? value_fit::nearest : value_fit::exact;
}

value_fit value_converter::append_moment(const weir_value& value, const value_source& from,
                                         const column& to, std::string& out) {
    const bool is_date = to.kind == column_kind::date;
    std::optional<moment> read;
    if (value.kind == WEIR_STRING) {
        read = moment_of_text(data::text(value), from, to.kind);
    } else if (value.kind == WEIR_JSON && !is_one_of(from.is, "dPQR")) {
        return fail("is a number of an unknown unit; convert it in SQL, as with to_timestamp()");
    } else if (const auto count = count_of(value); count && is_one_of(from.is, "dPQR")) {
        read = moment_of_count(*count, from.is);
    }
    if (!read) return fail("is not a time in ISO 8601, such as 2026-01-31T10:00:00Z");
    auto us = read->us;
    why_ = "has nanoseconds";
    if (!is_date && (us > INT64_MAX || us < INT64_MIN)) read->infinite_sign = us > 0 ? 1 : -1;
    if (read->infinite_sign != 0) {
        us = read->infinite_sign > 0 ? end_of_days * day_us - 1 : first_day * day_us;
        why_ = "is infinite";
    }
    if (is_date) {
        const auto days = us / day_us - (us % day_us < 0 ? 1 : 0);
        if (days > INT32_MAX || days < INT32_MIN) return fail(out_of_range);
        append_number(static_cast<std::int32_t>(days), out);
    } else {
        append_number(static_cast<std::int64_t>(us), out);
    }
    return read->infinite_sign != 0 || read->is_rounded ? value_fit::nearest : value_fit::exact;
}

value_fit value_converter::append_string(const weir_value& value, const value_source& from,
                                         const column& to, std::string& out) {
    const bool is_json = to.kind == column_kind::json || from.is == encoding::json;
    std::optional<std::string_view> text;
    if (value.kind == WEIR_BYTES) {
        text = data::text(value);
        if (!base::is_utf8(*text)) {
            append_sized(base::to_valid_utf8(*text), out);
            why_ = "is not UTF-8";
            return value_fit::nearest;
        }
    } else if (is_json && from.is_array && value.kind == WEIR_STRING) {
        return fail("is an array with other bounds or types; declare it as an array or as text");
    } else if (is_json || value.kind == WEIR_ARRAY || !from.children.empty()) {
        json_.clear();
        if (append_decoded_json(value, from, false)) text = json_;
    } else {
        text = postgres_text(value, from);
    }
    if (!text) return fail("does not have the encoding of its type");
    append_sized(*text, out);
    return value_fit::exact;
}

// Like Postgres's to_jsonb(): decimals are numbers, and dates and bytes are text.
bool value_converter::append_decoded_json(const weir_value& value, const value_source& from,
                                          bool is_pair) {
    const auto part = [&](std::string_view name) -> const value_source& {
        const auto found = std::ranges::find(from.children, name, &value_source::name);
        return found == from.children.end() ? from : *found;
    };
    const bool is_object = value.kind == WEIR_MAP && !from.children.empty();
    if (is_object || value.kind == WEIR_ARRAY) {
        const auto items = data::items(value);
        json_ += is_object ? '{' : '[';
        for (std::size_t at = 0; at < items.size(); ++at) {
            if (at > 0) json_ += ',';
            auto name = is_object ? data::text(items[at]) : "element";
            if (is_object && from.is_map) name = "value";
            // A map whose keys are not strings is an array of pairs.
            if (!is_object && from.is_map && is_pair) name = at == 0 ? "key" : "value";
            if (is_object) (json_ += base::json::quoted(data::text(items[at++]))) += ':';
            if (!append_decoded_json(items[at], part(name), from.is_map && name == "element"))
                return false;
        }
        json_ += is_object ? '}' : ']';
        return true;
    }
    const bool is_document = from.is == encoding::json_text && value.kind == WEIR_STRING;
    if (data::is_null(value) || !(is_document || is_one_of(from.is, "nNmMdpqrPQRvyxBY"))) {
        append_json(json_, value);
        return true;
    }
    const auto text = postgres_text(value, from);
    if (!text) return false;
    const bool is_bare = is_document || (is_one_of(from.is, "nNmM") && scaled(*text, 0));
    json_ += is_bare ? std::string(*text) : base::json::quoted(*text);
    return true;
}

value_fit value_converter::append_binary(const weir_value& value, const value_source& from,
                                         std::string& out) {
    const auto bytes = bytes_of(value, from.is);
    if (!bytes) return fail("is not \\x and hexadecimal digits; decode it in SQL");
    append_sized(*bytes, out);
    return value_fit::exact;
}

std::optional<std::string_view> value_converter::bytes_of(const weir_value& value, encoding is) {
    if (value.kind == WEIR_BYTES) return data::text(value);
    if (value.kind != WEIR_STRING) return std::nullopt;
    const auto text = data::text(value);
    if (is_one_of(is, "yBY")) {
        using enum base::base64_alphabet;
        scratch_.resize(text.size() / 4 * 3 + 3);
        const auto size =
            base::read_base64(text, scratch_.data(), is == encoding::base64_url ? url : standard);
        return size ? std::optional(std::string_view(scratch_.data(), *size)) : std::nullopt;
    }
    const bool has_prefix = text.starts_with("\\x");
    auto bytes = base::from_hex(text.substr(has_prefix ? 2 : 0));
    if (!bytes || (!has_prefix && is != encoding::hex)) return std::nullopt;
    return scratch_ = std::move(*bytes);
}

std::optional<std::string_view> value_converter::number_text(const weir_value& value,
                                                             const value_source& from) {
    if (value.kind == WEIR_JSON) return data::text(value);
    if (value.kind == WEIR_INT64) return scratch_ = std::to_string(value.of.integer);
    const auto* encoded = from.is == encoding::decimal ? &value : nullptr;
    auto scale = from.scale;
    if (from.is == encoding::variable_decimal && value.kind == WEIR_MAP) {
        const auto* given = data::find_field(value, "scale");
        const auto count = given == nullptr ? std::nullopt : count_of(*given);
        if (!count || *count < INT16_MIN || *count > INT16_MAX) return std::nullopt;
        scale = static_cast<std::int16_t>(*count);
        encoded = data::find_field(value, "value");
    }
    if (encoded != nullptr) {
        const auto bytes = bytes_of(*encoded, encoding::base64).value_or("");
        if (bytes.empty() || bytes.size() > numeric_bytes_max) return std::nullopt;
        return scratch_ = data::plain_decimal_text(data::make_decimal(bytes, scale));
    }
    if (value.kind != WEIR_STRING) return std::nullopt;
    const auto text = data::text(value);
    if (text == "POSITIVE_INFINITY") return "Infinity";
    if (text == "NEGATIVE_INFINITY") return "-Infinity";
    return text == "NAN" ? "NaN" : text;
}

std::optional<std::string_view> value_converter::time_text(const weir_value& value, encoding is) {
    std::array<char, base::iso_size_max> room{};
    const auto written = [&](const char* end) -> std::string_view {
        return scratch_.assign(room.data(), static_cast<std::size_t>(end - room.data()));
    };
    if (value.kind == WEIR_STRING) {
        auto text = data::text(value);
        if (const auto length = base::parse_iso_interval(text))
            return written(base::write_interval(*length, room.data()));
        // The mode isostring ends every value with Z.
        if (text.ends_with('Z') && is_one_of(is, "dpqr")) text.remove_suffix(1);
        return text;
    }
    auto count = count_of(value);
    if (!count) return std::nullopt;
    if (is_one_of(is, "pqrv")) {
        if (is == encoding::time_ns) *count /= 1000;
        if (is == encoding::time_ms && __builtin_mul_overflow(*count, 1000, &*count)) return {};
        return written(base::write_interval({.us = *count}, room.data()));
    }
    const auto at = moment_of_count(*count, is);
    if (at.infinite_sign != 0) return at.infinite_sign > 0 ? "infinity" : "-infinity";
    if (is == encoding::date) return written(base::write_iso_date(*count, room.data()));
    if (at.us > endless_count || at.us < -endless_count / 2) return std::nullopt;
    return written(base::write_iso_timestamp(static_cast<std::int64_t>(at.us), -1, room.data()));
}

std::optional<std::string_view> value_converter::postgres_text(const weir_value& value,
                                                               const value_source& from) {
    if (value.kind == WEIR_STRING && (from.is == encoding::text || from.is_exact))
        return data::text(value);
    if (value.kind != WEIR_ARRAY) {
        if (is_one_of(from.is, "nNmM")) return number_text(value, from);
        if (is_one_of(from.is, "dpqrPQRv")) {
            const auto text = time_text(value, from.is);
            const bool lacks_zone = from.is_instant && value.kind != WEIR_STRING;
            return lacks_zone && text == scratch_ ? std::string_view(scratch_ += 'Z') : text;
        }
        if (is_one_of(from.is, "yxBY")) {
            const auto bytes = bytes_of(value, from.is);
            if (!bytes) return std::nullopt;
            return scratch_ = "\\x" + base::to_hex(*bytes);
        }
    }
    if (value.kind == WEIR_STRING || value.kind == WEIR_JSON) return data::text(value);
    scratch_.clear();
    append_json(scratch_, value);
    return scratch_;
}

}  // namespace weir::connect::files
