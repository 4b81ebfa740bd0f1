#include "transforms/views/state/value_codec.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>

#include "base/endian.hpp"
#include "base/varint.hpp"
#include "connect/converters/json_reader.hpp"
#include "transforms/sql/functions/stored_value.hpp"
#include "transforms/sql/functions/text_variants.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/sql/values/json_value.hpp"
#include "transforms/sql/values/moment.hpp"

namespace weir::transforms::views {
namespace {

namespace data = connect::data;
using sql::datum;
using sql::type_id;

constexpr std::uint64_t highest_bit = std::uint64_t{1} << 63;

enum class value_layout : std::uint8_t { integer, real, decimal, interval, text, json, array };

value_layout layout_of(sql::type is) {
    if (is.is_array) return value_layout::array;
    switch (is.id) {
        case type_id::int4:
        case type_id::int8:
        case type_id::timestamptz:
            return value_layout::integer;
        case type_id::float4:
        case type_id::float8:
            return value_layout::real;
        case type_id::numeric:
            return value_layout::decimal;
        case type_id::interval:
            return value_layout::interval;
        case type_id::jsonb:
        case type_id::dynamic:
            return value_layout::json;
        default:
            return sql::is_text_like(is.id) ? value_layout::text : value_layout::integer;
    }
}

// The lowest `size` bytes, big-endian.
void append_word(std::uint64_t word, std::string& to, std::size_t size = 8) {
    std::byte bytes[8];
    base::store_be(bytes, word);
    to += base::as_text(std::span(bytes).last(size));
}

std::uint64_t word_from(std::string_view bytes) {
    return bytes.empty() ? 0 : base::load_be<std::uint64_t>(base::as_bytes(bytes).data());
}

double canonical_real(double value) {
    return value == 0 ? 0 : std::isnan(value) ? NAN : value;
}

// ---- the ordered form --------------------------------------------------------------------------

void invert_from(std::size_t begin, std::string& bytes) {
    for (auto& each : std::span(bytes).subspan(begin))
        each = static_cast<char>(~each);
}

void append_ordered_integer(std::int64_t value, std::string& to) {
    const auto bits = static_cast<std::uint64_t>(value);
    const std::size_t size = (std::bit_width(value < 0 ? ~bits : bits) + 7) / 8;
    to += static_cast<char>(value < 0 ? 0x7f - size : 0x80 + size);
    append_word(bits, to, size);
}

void append_ordered_text(std::string_view text, std::string& to) {
    std::size_t begin = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (static_cast<unsigned char>(text[at]) > 1) continue;
        to.append(text.substr(begin, at - begin)).append(text[at] == 0 ? "\1\1" : "\1\2");
        begin = at + 1;
    }
    to += text.substr(begin);
    to += '\0';
}

void append_ordered_decimal(datum value, data::arena& memory, std::string& to) {
    const int sign = sql::sign_of_decimal(value);
    const bool is_nan = sql::form_of(value) == sql::decimal_form::nan;
    to += static_cast<char>(is_nan ? 6 : 3 + (sql::is_finite(value) ? sign : 2 * sign));
    if (sign == 0 || !sql::is_finite(value)) return;
    const int scale = std::exchange(value.scale, 0);
    char buffer[20];
    auto digits =
        sql::is_short_decimal(value)
            ? std::string_view(buffer, std::to_chars(buffer, std::end(buffer), value.integer).ptr)
            : sql::text_of_decimal(value, memory);
    if (sign < 0) digits.remove_prefix(1);
    const auto begin = to.size();
    append_ordered_integer(std::ssize(digits) - scale, to);
    digits = digits.substr(0, digits.find_last_not_of('0') + 1);
    for (std::size_t at = 0; at < digits.size(); at += 2) {
        const int second = at + 1 < digits.size() ? digits[at + 1] - '0' : 0;
        to += static_cast<char>(1 + (digits[at] - '0') * 10 + second);
    }
    to += '\0';
    if (sign < 0) invert_from(begin, to);
}

void append_ordered_json(const sql::json& sorted, data::arena& memory, std::string& to) {
    to += static_cast<char>(2 + sql::json_rank(sorted));
    if (sorted.kind == WEIR_STRING) return append_ordered_text(data::text(sorted), to);
    if (sorted.kind == WEIR_BOOLEAN) return append_ordered_integer(sorted.of.integer, to);
    if (sql::is_json_number(sorted))
        return append_ordered_decimal(sql::json_number_value(sorted, memory), memory, to);
    if (!sql::is_json_container(sorted)) return;
    append_ordered_integer(sorted.count, to);
    for (const auto& each : data::items(sorted))
        append_ordered_json(each, memory, to);
}

// The first byte is neither 0 nor 255, which stand for null.
void append_ascending(const datum& value, const value_type& type, data::arena& memory,
                      std::string& to) {
    switch (layout_of(type.is)) {
        case value_layout::integer:
            return append_ordered_integer(value.integer, to);
        case value_layout::real: {
            const auto bits = std::bit_cast<std::uint64_t>(canonical_real(value.real));
            to += '\1';
            return append_word(bits >= highest_bit ? ~bits : bits | highest_bit, to);
        }
        case value_layout::decimal:
            return append_ordered_decimal(value, memory, to);
        case value_layout::interval: {
            const auto length = sql::interval_length(value);
            append_ordered_integer(static_cast<std::int64_t>(length / sql::day_us), to);
            return append_ordered_integer(static_cast<std::int64_t>(length % sql::day_us), to);
        }
        case value_layout::text:
            to += '\1';
            if (type.is.id == type_id::label) {
                const auto position = sql::position_in_labels(value.text(), type.labels);
                append_ordered_integer(static_cast<std::uint32_t>(position), to);
            } else if (type.is.id == type_id::character || type.is.id == type_id::citext) {
                return append_ordered_text(sql::variant_identity(value.text(), type.is.id), to);
            }
            return append_ordered_text(value.text(), to);
        case value_layout::json:
            // As in Postgres, an empty array at the top is below every scalar.
            if (value.json->kind == WEIR_ARRAY && value.json->count == 0) return to.push_back('\1');
            return append_ordered_json(sql::sorted_json(*value.json, memory), memory, to);
        case value_layout::array:
            to += '\1';
            for (const auto& each : value.array())
                append_ordered(each, {type.is.element(), type.labels}, {}, memory, to);
            return to.push_back('\0');
    }
}

// ---- the exact form ----------------------------------------------------------------------------

// The head of a JSON value or a numeric is its size or scale times this, plus its tag.
constexpr std::uint64_t head_tags = 8;
enum class json_tag : std::uint8_t { literal = 1, string, number, array, object, integer, real };
// The other tags of a numeric are 1 plus its decimal_form.
constexpr std::uint64_t short_decimal_tag = 6;

void append_exact_json(const sql::json& value, std::string& to) {
    const auto head = [&](json_tag tag, std::uint64_t size) {
        base::append_varint(size * head_tags + std::to_underlying(tag), to);
    };
    switch (value.kind) {
        case WEIR_NULL:
            return head(json_tag::literal, 0);
        case WEIR_BOOLEAN:
            return head(json_tag::literal, value.of.integer != 0 ? 2 : 1);
        case WEIR_INT64:
            head(json_tag::integer, 0);
            return append_number(value.of.integer, to);
        case WEIR_FLOAT64:
            head(json_tag::real, 0);
            return append_word(std::bit_cast<std::uint64_t>(value.of.real), to);
        case WEIR_ARRAY:
        case WEIR_MAP:
            head(value.kind == WEIR_MAP ? json_tag::object : json_tag::array, value.count);
            for (const auto& each : data::items(value))
                append_exact_json(each, to);
            return;
        default:
            head(value.kind == WEIR_STRING ? json_tag::string : json_tag::number, value.count);
            to += data::text(value);
    }
}

void append_exact_decimal(const datum& value, std::string& to) {
    const auto tag = sql::is_short_decimal(value) ? short_decimal_tag : value.form + 1U;
    if (!sql::is_finite(value)) return base::append_varint(tag, to);
    base::append_varint(static_cast<std::uint64_t>(value.scale) * head_tags + tag, to);
    if (tag != short_decimal_tag) append_number(value.high, to);
    if (sql::form_of(value) == sql::decimal_form::small) return append_number(value.integer, to);
    append_number(value.size, to);
    for (const auto each : sql::decimal_words(value))
        append_word(each, to);
}

// ---- canonical values --------------------------------------------------------------------------

sql::json canonical_json(sql::json sorted, data::arena& memory) {
    if (sql::is_json_number(sorted)) {
        const auto number = sql::trimmed_decimal(sql::json_number_value(sorted, memory), memory);
        if (!sql::is_finite(number)) return sorted;
        return data::make_text(WEIR_JSON, sql::text_of_decimal(number, memory));
    }
    if (!sql::is_json_container(sorted)) return sorted;
    const auto items = memory.take_array<sql::json>(data::items(sorted).size());
    for (std::size_t index = 0; index < items.size(); ++index)
        items[index] = canonical_json(sorted.of.items[index], memory);
    sorted.of.items = items.data();
    return sorted;
}

// Like justify_interval(), but what does not fit stays in the smaller field.
datum canonical_interval(const datum& value) {
    auto rest = sql::interval_length(value);
    const auto take = [&](std::int64_t unit_us) {
        const auto units = std::clamp<__int128>(rest / unit_us, INT32_MIN, INT32_MAX);
        rest -= units * unit_us;
        return static_cast<std::int32_t>(units);
    };
    const auto months = take(30 * sql::day_us);
    const auto days = take(sql::day_us);
    return sql::interval_datum(months, days, static_cast<std::int64_t>(rest));
}

}  // namespace

void append_ordered(const datum& value, const value_type& type, sort_order order,
                    data::arena& memory, std::string& to) {
    if (value.is_null) return to.push_back(order.nulls_first ? '\0' : '\xff');
    const auto begin = to.size();
    append_ascending(value, type, memory, to);
    if (order.is_descending) invert_from(begin, to);
}

void append_ordered_time(std::int64_t time_us, std::string& to) {
    append_word(static_cast<std::uint64_t>(time_us) ^ highest_bit, to);
}

void append_number(std::int64_t number, std::string& to) {
    base::append_varint(base::to_zigzag(number), to);
}

void append_bytes(std::string_view bytes, std::string& to) {
    base::append_varint(bytes.size(), to);
    to += bytes;
}

void append_value(const datum& value, const value_type& type, std::string& to) {
    if (value.is_null) return to.push_back('\0');
    switch (layout_of(type.is)) {
        case value_layout::integer:
            if (const auto head = base::to_zigzag(value.integer) + 2; head >= 2)
                return base::append_varint(head, to);
            to += '\1';
            return append_number(value.integer, to);
        case value_layout::real:
            to += '\1';
            return append_word(
                std::bit_cast<std::uint64_t>(std::isnan(value.real) ? NAN : value.real), to);
        case value_layout::decimal:
            return append_exact_decimal(value, to);
        case value_layout::interval:
            to += '\1';
            append_number(value.months, to);
            append_number(value.days, to);
            return append_number(value.integer, to);
        case value_layout::text:
            base::append_varint(std::uint64_t{value.size} + 1, to);
            to += value.text();
            return;
        case value_layout::json:
            return append_exact_json(*value.json, to);
        case value_layout::array:
            base::append_varint(std::uint64_t{value.size} + 1, to);
            for (const auto& each : value.array())
                append_value(each, {type.is.element()}, to);
    }
}

void value_reader::mark_damaged() {
    is_damaged_ = true;
    rest_ = {};
}

std::uint64_t value_reader::varint() {
    const auto out = base::take_varint(rest_);
    if (!out) mark_damaged();
    return out.value_or(0);
}

std::size_t value_reader::checked_count(std::uint64_t count) {
    if (count <= rest_.size()) return count;
    mark_damaged();
    return 0;
}

std::string_view value_reader::take(std::uint64_t size) {
    size = checked_count(size);
    const auto out = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return out;
}

std::int64_t value_reader::number() {
    return base::from_zigzag(varint());
}

std::size_t value_reader::count() {
    return checked_count(static_cast<std::uint64_t>(number()));
}

std::string_view value_reader::bytes() {
    return take(varint());
}

std::int64_t value_reader::ordered_time() {
    const auto word = take(8);
    return word.empty() ? 0 : static_cast<std::int64_t>(word_from(word) ^ highest_bit);
}

datum value_reader::decimal(std::uint64_t head, data::arena& memory) {
    const auto tag = head % head_tags;
    if (tag == 0 || tag > short_decimal_tag || head / head_tags > INT16_MAX) mark_damaged();
    auto out = sql::decimal_of(tag == short_decimal_tag ? number() : 0);
    out.scale = static_cast<std::int16_t>(head / head_tags);
    if (tag == short_decimal_tag) return out;
    out.form = static_cast<std::uint8_t>(tag - 1);
    if (!sql::is_finite(out)) return out;
    out.high = number();
    if (sql::form_of(out) == sql::decimal_form::small) {
        out.integer = number();
        return out;
    }
    const auto words = memory.take_array<std::uint64_t>(count());
    for (auto& each : words)
        each = word_from(take(8));
    if (words.empty() || words.back() == 0) mark_damaged();
    out.data = reinterpret_cast<const char*>(words.data());
    out.size = static_cast<std::uint32_t>(words.size());
    return out;
}

sql::json value_reader::json(std::uint64_t head, std::size_t depth, data::arena& memory) {
    const auto size = head / head_tags;
    switch (const auto tag = static_cast<json_tag>(head % head_tags)) {
        case json_tag::literal:
            return size == 0 ? data::make_null() : data::make_integer(WEIR_BOOLEAN, size == 2);
        case json_tag::string:
            return data::make_string(take(size));
        case json_tag::number:
            return data::make_text(WEIR_JSON, take(size));
        case json_tag::integer:
            return data::make_integer(WEIR_INT64, number());
        case json_tag::real:
            return data::make_real(WEIR_FLOAT64, std::bit_cast<double>(word_from(take(8))));
        case json_tag::array:
        case json_tag::object: {
            // Whole rows add levels around the deepest value that a record can have.
            if (depth > 2 * connect::converters::json_depth_max) break;
            const bool is_map = tag == json_tag::object;
            const auto items = memory.take_array<sql::json>(checked_count(size * (is_map ? 2 : 1)));
            for (std::size_t index = 0; index < items.size() && !is_damaged_; ++index) {
                items[index] = json(varint(), depth + 1, memory);
                if (is_map && index % 2 == 0 && items[index].kind != WEIR_STRING) mark_damaged();
            }
            return is_map ? data::make_map(items) : data::make_array(items);
        }
    }
    mark_damaged();
    return data::make_null();
}

datum value_reader::value(const value_type& type, data::arena& memory) {
    constexpr std::size_t uuid_bytes = 16;
    constexpr std::size_t address_bytes = 34;
    const auto head = varint();
    if (head == 0) return {};
    const auto id = type.is.id;
    auto out = sql::integer_datum(0);
    switch (layout_of(type.is)) {
        case value_layout::integer:
            out.integer = head == 1 ? number() : base::from_zigzag(head - 2);
            break;
        case value_layout::real:
            out.real = std::bit_cast<double>(word_from(take(8)));
            break;
        case value_layout::decimal:
            out = decimal(head, memory);
            break;
        case value_layout::interval:
            out.months = static_cast<std::int32_t>(number());
            out.days = static_cast<std::int32_t>(number());
            out.integer = number();
            break;
        case value_layout::text:
            out = sql::text_datum(take(head - 1));
            if (id == type_id::label) out.labels = type.labels;
            if (id == type_id::uuid && out.size != uuid_bytes) mark_damaged();
            if ((id == type_id::inet || id == type_id::cidr) && out.size != address_bytes)
                mark_damaged();
            break;
        case value_layout::json:
            out.json = &(memory.take_array<sql::json>(1)[0] = json(head, 0, memory));
            break;
        case value_layout::array: {
            const auto items = memory.take_array<datum>(checked_count(head - 1));
            for (auto& each : items)
                each = value({type.is.element(), type.labels}, memory);
            out = sql::array_datum(items);
        }
    }
    return is_damaged_ ? datum() : out;
}

datum canonical_value(const datum& value, sql::type is, data::arena& memory) {
    if (value.is_null) return value;
    switch (layout_of(is)) {
        case value_layout::real:
            return sql::real_datum(canonical_real(value.real));
        case value_layout::decimal:
            return sql::trimmed_decimal(value, memory);
        case value_layout::interval:
            return canonical_interval(value);
        case value_layout::json:
            if (value.json->kind == WEIR_STRING) return value;
            return sql::stored_json(canonical_json(sql::sorted_json(*value.json, memory), memory),
                                    memory);
        case value_layout::array: {
            const auto items = memory.take_array<datum>(value.size);
            for (std::size_t index = 0; index < items.size(); ++index)
                items[index] = canonical_value(value.items[index], is.element(), memory);
            return sql::array_datum(items);
        }
        default:
            if (is.id != type_id::character && is.id != type_id::citext) return value;
            return sql::text_datum(memory.copy(sql::variant_identity(value.text(), is.id)));
    }
}

}  // namespace weir::transforms::views
