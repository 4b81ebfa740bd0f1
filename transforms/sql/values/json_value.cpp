#include "transforms/sql/values/json_value.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <numeric>

#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"
#include "connect/converters/json_reader.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/sql/values/moment.hpp"
#include "transforms/sql/values/number_reader.hpp"
#include "transforms/sql/values/reused.hpp"
#include "transforms/sql/values/size_limits.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

// One for a thread: its memory serves for the next document.
connect::converters::json_reader& thread_reader() {
    thread_local connect::converters::json_reader made;
    return made;
}

bool is_before(std::string_view left, std::string_view right) {
    return left.size() != right.size() ? left.size() < right.size() : left < right;
}

bool has_leading_zero(std::string_view digits) {
    return digits.size() > 1 && digits[0] == '0' && base::is_digit(digits[1]);
}

// Whether Postgres certainly prints the number as it is written.
bool is_plain_number(std::string_view text) {
    if (has_leading_zero(text) || text.starts_with("-0")) return false;
    return std::ranges::none_of(text, [](char each) { return each == 'e' || each == 'E'; });
}

void append_number(const json& of, std::string& to, json_blanks with) {
    char buffer[32];
    std::string_view text;
    if (of.kind == WEIR_INT64) {
        text = {buffer, std::to_chars(buffer, std::end(buffer), of.of.integer).ptr};
    } else if (of.kind != WEIR_FLOAT64) {
        text = data::text(of);
    } else if (std::isfinite(of.of.real)) {
        text = {buffer, std::to_chars(buffer, std::end(buffer), of.of.real).ptr};
    } else {
        to += std::isnan(of.of.real) ? R"("NaN")"
              : of.of.real > 0       ? R"("Infinity")"
                                     : R"("-Infinity")";
        return;
    }
    const bool trims = with == json_blanks::canonical;
    if (trims || (with == json_blanks::postgres && !is_plain_number(text))) {
        thread_local data::arena memory;
        memory.clear();
        if (datum exact; read_decimal(text, memory, exact))
            text = text_of_decimal(trims ? trimmed_decimal(exact, memory) : exact, memory);
    }
    if (text.starts_with('-')) {
        to += '-';
        text.remove_prefix(1);
    }
    while (has_leading_zero(text))
        text.remove_prefix(1);
    to += text;
}

// Unlike base::json::append_quoted, this makes no pass to validate UTF-8.
void append_string(std::string_view text, std::string& to, json_blanks with) {
    using base::json::escape_style;
    const auto style = with == json_blanks::none ? escape_style::jackson : escape_style::standard;
    to += '"';
    while (!text.empty()) {
        const auto plain = base::json::plain_size(text.data(), text.size());
        to += text.substr(0, plain);
        text.remove_prefix(plain);
        if (text.empty()) break;
        char escape[base::json::escape_size_max];
        to.append(escape, base::json::write_escape(text[0], escape, style));
        text.remove_prefix(1);
    }
    to += '"';
}

// Adds up the sizes of values until they exceed the limit. A value counts with its text or its
// memory, whichever is larger.
struct json_measure {
    // Without this, every string and number counts with the most that it could need.
    bool is_exact = false;
    std::size_t bytes = 0;
    bool is_too_deep = false;

    std::size_t text_size(const json& of) const {
        constexpr std::size_t exponent_digits_max = 2100;
        if (of.kind == WEIR_STRING && !is_exact) return of.count * base::json::escape_size_max;
        if (of.kind == WEIR_STRING) return escaped_size(data::text(of));
        if (!is_json_number(of)) return 0;
        if (!is_exact) return of.count + exponent_digits_max;
        if (of.kind != WEIR_JSON) return 0;
        const auto text = data::text(of);
        const auto mark = text.find_first_of("eE");
        std::int16_t exponent = 0;
        if (mark != text.npos) (void)read_number(text.substr(mark + 1), exponent);
        return text.size() + std::min<std::size_t>(std::abs(exponent), exponent_digits_max);
    }

    static std::size_t escaped_size(std::string_view text) {
        for (auto size = text.size();; text.remove_prefix(1)) {
            text.remove_prefix(base::json::plain_size(text.data(), text.size()));
            if (text.empty()) return size;
            char escape[base::json::escape_size_max];
            size += base::json::write_escape(text[0], escape, {}) - 1;
        }
    }

    bool add(std::span<const json> values, std::size_t depth) {
        constexpr std::size_t punctuation = 4;  // quotes, a comma and a blank
        for (const auto& each : values) {
            bytes += std::max(text_size(each) + punctuation, sizeof(json));
            if (bytes > text_bytes_max) return false;
            if (!is_json_container(each)) continue;
            is_too_deep = depth >= connect::converters::json_depth_max;
            if (is_too_deep || !add(data::items(each), depth + 1)) return false;
        }
        return true;
    }
};

int order_of_values(const json& left, const json& right, data::arena& memory);

int order_of_json_items(std::span<const json> left, std::span<const json> right,
                        data::arena& memory) {
    if (left.size() != right.size()) return left.size() < right.size() ? -1 : 1;
    for (std::size_t index = 0; index < left.size(); ++index) {
        if (const int found = order_of_values(left[index], right[index], memory); found != 0)
            return found;
    }
    return 0;
}

int order_of_values(const json& left, const json& right, data::arena& memory) {
    const int ranks = json_rank(left) - json_rank(right);
    if (ranks != 0) return ranks < 0 ? -1 : 1;
    switch (left.kind) {
        case WEIR_NULL:
            return 0;
        case WEIR_STRING: {
            const int found = data::text(left).compare(data::text(right));
            return std::clamp(found, -1, 1);
        }
        case WEIR_BOOLEAN:
            return static_cast<int>(left.of.integer) - static_cast<int>(right.of.integer);
        case WEIR_ARRAY:
        case WEIR_MAP:
            return order_of_json_items(data::items(left), data::items(right), memory);
        default:
            return order_of_decimals(json_number_value(left, memory),
                                     json_number_value(right, memory));
    }
}

}  // namespace

datum json_number_value(const json& of, data::arena& memory) {
    datum out;
    if (of.kind == WEIR_INT64) return decimal_of(of.of.integer);
    if (of.kind == WEIR_FLOAT64) return decimal_of_real(of.of.real, 17, memory);
    const auto text = data::text(of);
    if (read_decimal(text, memory, out)) return out;
    // The exponent is out of range.
    if (text.find('-', 1) != text.npos) return decimal_of(0);
    return decimal_of_real(text.starts_with('-') ? -HUGE_VAL : HUGE_VAL, 17, memory);
}

int json_rank(const json& of) {
    switch (of.kind) {
        case WEIR_NULL:
            return 0;
        case WEIR_STRING:
            return 1;
        case WEIR_BOOLEAN:
            return 3;
        case WEIR_ARRAY:
            return 4;
        case WEIR_MAP:
            return 5;
        default:
            return 2;
    }
}

std::expected<json, std::string> parse_json(std::string_view text, data::arena& memory) {
    if (text.find_first_not_of(base::whitespace) == text.npos)
        return std::unexpected("it is empty");
    auto read = thread_reader().read(text, memory, connect::converters::json_numbers::raw);
    if (read) return sorted_json(*read, memory);
    // The reason follows a general sentence.
    auto& why = read.error();
    if (const auto colon = why.find(": "); colon != why.npos) why.erase(0, colon + 2);
    return read;
}

const json* read_json(call_context& in, std::string_view text) {
    if (const auto read = parse_json(text, in.memory)) return stored_json(*read, in.memory).json;
    (void)in.fail("invalid input syntax for type json");
    return nullptr;
}

json sorted_json(const json& of, data::arena& memory) {
    if (of.kind != WEIR_MAP && of.kind != WEIR_ARRAY) return of;
    const auto items = data::items(of);
    const auto kept = memory.take_array<json>(items.size());
    for (std::size_t index = 0; index < items.size(); ++index)
        kept[index] = sorted_json(items[index], memory);
    if (of.kind == WEIR_ARRAY) return data::make_array(kept);
    struct pair {
        json name;
        json value;
    };
    static_assert(sizeof(pair) == 2 * sizeof(json));
    auto* pairs = reinterpret_cast<pair*>(kept.data());
    std::sort(pairs, pairs + of.count, [](const pair& left, const pair& right) {
        return is_before(data::text(left.name), data::text(right.name));
    });
    return data::make_map(kept);
}

json json_object(std::span<const json> pairs, data::arena& memory) {
    const auto name = [&](std::size_t pair) { return data::text(pairs[pair * 2]); };
    const auto places = memory.take_array<std::size_t>(pairs.size() / 2);
    std::iota(places.begin(), places.end(), std::size_t{0});
    std::ranges::sort(places, [&](std::size_t left, std::size_t right) {
        return name(left) == name(right) ? left > right : is_before(name(left), name(right));
    });
    const auto kept = memory.take_array<json>(pairs.size());
    std::size_t size = 0;
    for (const auto each : places) {
        if (size > 0 && data::text(kept[size - 2]) == name(each)) continue;
        kept[size++] = pairs[each * 2];
        kept[size++] = pairs[each * 2 + 1];
    }
    return data::make_map(kept.first(size));
}

datum stored_json(const json& of, data::arena& memory) {
    return json_datum(memory.take_array<json>(1)[0] = of);
}

bool check_json_size(call_context& in, std::span<const json> parts, std::size_t depth) {
    if (json_measure().add(parts, depth)) return true;
    json_measure exact{.is_exact = true};
    if (exact.add(parts, depth)) return true;
    return in.fail(exact.is_too_deep ? "jsonb is nested more than 1000 levels deep"
                                     : "jsonb exceeds the maximum size of 256 MiB");
}

void append_json(const json& of, std::string& to, json_blanks with) {
    switch (of.kind) {
        case WEIR_NULL:
            to += "null";
            return;
        case WEIR_BOOLEAN:
            to += of.of.integer != 0 ? "true" : "false";
            return;
        case WEIR_STRING:
            return append_string(data::text(of), to, with);
        case WEIR_ARRAY:
        case WEIR_MAP: {
            const bool is_map = of.kind == WEIR_MAP;
            to += is_map ? '{' : '[';
            const auto items = data::items(of);
            for (std::size_t index = 0; index < items.size(); ++index) {
                if (index > 0) to += is_map && index % 2 == 1 ? ':' : ',';
                if (index > 0 && with == json_blanks::postgres) to += ' ';
                append_json(items[index], to, with);
            }
            to += is_map ? '}' : ']';
            return;
        }
        default:
            return append_number(of, to, with);
    }
}

// A scalar that is the whole is an array of one to jsonb.
int order_of_json(const json& left, const json& right, data::arena& memory) {
    const auto is_scalar = [](const json& of) {
        return of.kind != WEIR_MAP && of.kind != WEIR_ARRAY;
    };
    if (is_scalar(left) == is_scalar(right)) return order_of_values(left, right, memory);
    const auto& other = is_scalar(left) ? right : left;
    const int sign = is_scalar(left) ? 1 : -1;
    return other.kind == WEIR_ARRAY && other.count == 0 ? sign : -sign;
}

std::optional<std::string_view> text_of_json(const json& of, data::arena& memory) {
    if (of.kind == WEIR_NULL) return std::nullopt;
    if (of.kind == WEIR_STRING) return data::text(of);
    if (of.kind == WEIR_JSON && is_plain_number(data::text(of))) return data::text(of);
    reused<std::string> out;
    append_json(of, out);
    return memory.copy(out);
}

bool give_json_text(call_context& in, const json& of, datum& result) {
    if (is_json_container(of) && !check_json_size(in, {&of, 1})) return false;
    const auto text = text_of_json(of, in.memory);
    result = text ? text_datum(*text) : null_datum();
    return true;
}

std::string_view json_type_name(const json& of) {
    constexpr std::string_view by_rank[] = {"null",    "string", "number",
                                            "boolean", "array",  "object"};
    return by_rank[json_rank(of)];
}

std::optional<std::int32_t> json_index(std::string_view text) {
    std::int32_t out = 0;
    text.remove_prefix(std::min(text.find_first_not_of(base::c_whitespace), text.size()));
    if (read_number(text, out) != number_error::none) return std::nullopt;
    return out;
}

const json* json_member(const json& of, std::string_view name) {
    return of.kind == WEIR_MAP ? data::find_field(of, name) : nullptr;
}

// A scalar that is the whole is an array of one.
const json* json_item(const json& of, std::int64_t index) {
    if (of.kind == WEIR_MAP) return nullptr;
    if (of.kind != WEIR_ARRAY) return index == 0 || index == -1 ? &of : nullptr;
    if (index < 0) index += of.count;
    const bool is_there = index >= 0 && index < std::int64_t{of.count};
    return is_there ? &of.of.items[index] : nullptr;
}

}  // namespace weir::transforms::sql
