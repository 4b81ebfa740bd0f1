#include "connect/converters/json_writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "base/json/escape.hpp"
#include "base/text/base64.hpp"
#include "connect/data/decimal.hpp"
#include "connect/data/number_text.hpp"
#include "connect/data/schema.hpp"

namespace weir::connect::converters {
namespace {

using data::value;

// As many schemas as a converter has texts for; beyond it all are looked at again.
constexpr std::size_t structs_max = 1000;
constexpr std::size_t text_kept_max = 4096;
constexpr std::size_t short_text_max = 16;

// The scale that a schema of decimals demands.
std::expected<std::int64_t, std::string> scale_of(const data::schema& of) {
    for (std::size_t index = 0; index < of.parameter_count; ++index) {
        if (data::view(of.parameters[index].key) != "scale") continue;
        const auto scale =
            data::parse_integer(data::view(of.parameters[index].value), -2147483648, 2147483647);
        if (!scale) return std::unexpected("Invalid scale parameter found in Decimal schema: ");
        return *scale;
    }
    return std::unexpected("Invalid Decimal schema: scale parameter not found.");
}

bool has_string_keys(const data::schema* with, const value& of) {
    if (with != nullptr && with->key != nullptr) return with->key->type == WEIR_STRING;
    const auto pairs = data::items(of);
    for (std::size_t index = 0; index < pairs.size(); index += 2) {
        if (pairs[index].kind != WEIR_STRING) return false;
    }
    return true;
}

// Another producer may use the name for other fields.
bool is_variable_decimal(const value& of) {
    const auto fields = data::items(of);
    return data::view(of.schema->name) == "io.debezium.data.VariableScaleDecimal" &&
           fields.size() == 2 && fields[0].kind == WEIR_INT32 &&
           std::abs(fields[0].of.integer) <= INT16_MAX && fields[1].kind == WEIR_BYTES &&
           fields[1].count > 0;
}

// Copies the first and the last Word of the text. Returns false if either needs an escape.
template <class Word>
bool copy_ends(std::string_view text, char* out) {
    std::array<Word, 16 / sizeof(Word)> words;
    std::memcpy(words.data(), text.begin(), sizeof(Word));
    std::memcpy(out, words.data(), sizeof(Word));
    Word last = 0;
    std::memcpy(&last, text.data() + text.size() - sizeof(Word), sizeof(Word));
    std::memcpy(out + text.size() - sizeof(Word), &last, sizeof(Word));
    std::fill(words.begin() + 1, words.end(), last);
    return base::json::plain_size(reinterpret_cast<const char*>(words.data()), 16) == 16;
}

// Returns false if the text needs an escape.
[[gnu::always_inline]] inline bool copy_short_text(std::string_view text, char* out) {
    if (text.size() >= 8) return copy_ends<std::uint64_t>(text, out);
    if (text.size() >= 4) return copy_ends<std::uint32_t>(text, out);
    return base::json::copy_plain(text.data(), text.size(), out) == text.size();
}

// The same numbers, and views of the same memory. Both have the same size.
bool are_identical(std::span<const value> left, std::span<const value> right) {
    const auto bytes = std::as_bytes(left);
    return std::memcmp(bytes.data(), std::as_bytes(right).data(), bytes.size()) == 0;
}

}  // namespace

void json_writer::grow(std::size_t size) {
    const auto capacity = std::max({capacity_ * 2, size_ + size, std::size_t{1024}});
    auto larger = std::make_unique_for_overwrite<char[]>(capacity);
    if (size_ != 0) std::memcpy(larger.get(), buffer_.get(), size_);
    buffer_ = std::move(larger);
    capacity_ = capacity;
}

void json_writer::write_string(std::string_view text) {
    // Room for the quotes and for the text as it is; an escape makes room for itself.
    char* out = room(text.size() + 2);
    *out++ = '"';
    while (true) {
        const auto plain = base::json::copy_plain(text.data(), text.size(), out);
        out += plain;
        if (plain == text.size()) break;
        size_ = static_cast<std::size_t>(out - buffer_.get());
        out = room(base::json::escape_size_max + text.size() - plain);
        out += base::json::write_escape(text[plain], out, base::json::escape_style::jackson);
        text.remove_prefix(plain + 1);
    }
    *out++ = '"';
    size_ = static_cast<std::size_t>(out - buffer_.get());
}

void json_writer::write_bytes(std::string_view bytes) {
    const auto size = base::base64_size(bytes.size());
    auto* const out = room(size + 2);
    out[0] = '"';
    base::write_base64(bytes, out + 1);
    out[size + 1] = '"';
    size_ += size + 2;
}

// What JSON has no number for is a string, as Jackson writes it.
void json_writer::write_real(std::string_view text, bool finite) {
    if (finite) return append(text);
    append("\"");
    append(text);
    append("\"");
}

bool json_writer::uses_default(const data::schema& with) const {
    const bool has_default = with.initial != nullptr && with.initial->kind != WEIR_NULL;
    return has_default && rules_.replace_null_with_default.value_or(with.optional == 0);
}

bool json_writer::write_null(const data::schema* with) {
    if (with == nullptr) {
        append("null");
        return true;
    }
    if (uses_default(*with)) return put(with, *with->initial);
    if (with->optional == 0)
        return fail(
            "Conversion error: null value for field that is required and has no default value");
    append("null");
    return true;
}

bool json_writer::write_decimal(const data::schema* with, const value& of) {
    if (rules_.numeric_decimals) {
        const auto text = data::decimal_text(of);
        if (!text) return fail("A decimal has too many digits.");
        append(*text);
        return true;
    }
    if (with != nullptr) {
        const auto scale = scale_of(*with);
        if (!scale) return fail(scale.error());
        if (*scale != of.scale)
            return fail(
                "Decimal value has mismatching scale for given Decimal schema. Schema has scale " +
                std::to_string(*scale) + ", value has scale " + std::to_string(of.scale) + ".");
    }
    write_bytes(data::text(of));
    return true;
}

bool json_writer::write_array(const data::schema* with, const value& of) {
    const auto* const item = with == nullptr ? nullptr : with->item;
    char before = '[';
    for (const auto& each : data::items(of)) {
        *room(1) = before;
        ++size_;
        before = ',';
        if (!put(item, each)) return false;
    }
    append(before == '[' ? "[]" : "]");
    return true;
}

bool json_writer::write_map(const data::schema* with, const value& of) {
    const auto* const key = with == nullptr ? nullptr : with->key;
    const auto* const item = with == nullptr ? nullptr : with->item;
    const bool object = has_string_keys(with, of);
    const auto pairs = data::items(of);
    append(object ? "{" : "[");
    for (std::size_t index = 0; index < pairs.size(); index += 2) {
        if (index != 0) append(",");
        if (!object) append("[");
        if (object && pairs[index].kind == WEIR_STRING) {
            write_string(data::text(pairs[index]));
        } else if (object) {
            append("\"null\"");
        } else if (!put(key, pairs[index])) {
            return false;
        }
        append(object ? ":" : ",");
        if (!put(item, pairs[index + 1])) return false;
        if (!object) append("]");
    }
    append(object ? "}" : "]");
    return true;
}

json_writer::known_struct& json_writer::known(const data::schema& of) {
    const auto hash = reinterpret_cast<std::uintptr_t>(&of) * 0x9e3779b97f4a7c15ULL;
    auto& recent = recent_[(hash >> 56U) % recent_.size()];
    if (recent.first == &of) return *recent.second;
    auto& out = structs_[&of];
    recent = {&of, &out};
    for (auto index = out.fields.size(); index < of.field_count; ++index) {
        json_writer writer;
        writer.append(index == 0 ? "{" : ",");
        writer.write_string(data::view(of.fields[index].name));
        writer.append(":");
        auto& added = out.fields.emplace_back();
        added.name_size = writer.view().size();
        writer.view().copy(added.name.data(), block_bytes);
        if (added.name_size > block_bytes) added.long_name = writer.view();
        const auto* const schema = of.fields[index].schema;
        added.writes_null = schema == nullptr || (schema->optional != 0 && !uses_default(*schema));
        out.short_bytes_max += added.name_size + block_bytes;
    }
    return out;
}

// Writes at most block_bytes, and returns the end. Returns null for any other value.
[[gnu::always_inline]] inline char* json_writer::write_short(const value& item, known_field& field,
                                                             char* out) {
    if (item.kind == WEIR_STRING) {
        if (item.count > short_text_max || !copy_short_text(data::text(item), out + 1))
            return nullptr;
        out[0] = out[item.count + 1] = '"';
        return out + item.count + 2;
    }
    if (item.kind == WEIR_NULL) return field.writes_null ? std::copy_n("null", 4, out) : nullptr;
    if (item.kind != WEIR_INT64 && item.kind != WEIR_INT32 && item.kind != WEIR_INT16)
        return nullptr;
    if (field.integer != item.of.integer) {
        field.integer = item.of.integer;
        const fmt::format_int digits(field.integer);
        field.digit_count = digits.size();
        std::memcpy(field.digits.data(), digits.data(), digits.size());
    }
    std::memcpy(out, field.digits.data(), block_bytes);
    return out + field.digit_count;
}

bool json_writer::write_known(const value& of, known_struct& as) {
    const bool came_before = batch_ != 0 && as.batch == batch_ && as.last == of.of.items;
    if (came_before && !as.text.empty()) {
        append(as.text);
        repeated_ = &of;
        return true;
    }
    as.last = of.of.items;
    if (as.batch != batch_) as.tail.clear();
    as.batch = batch_;
    as.text.clear();
    const auto begin = size_;
    if (!write_fields(of, as)) return false;
    if (came_before && size_ - begin <= text_kept_max) as.text = view().substr(begin);
    return true;
}

bool json_writer::write_fields(const value& of, known_struct& as) {
    const auto fields = data::items(of);
    const bool has_tail = !as.tail.empty() && are_identical(fields.last(as.tail.size()), as.tail);
    const auto count = fields.size() - (has_tail ? as.tail.size() : 0);
    std::span<const value> tail;
    std::size_t tail_begin = 0;
    repeated_ = nullptr;
    char* out = room(as.short_bytes_max);
    auto* field = as.fields.data();
    for (const auto& each : fields.first(count)) {
        auto& known = *field++;
        std::memcpy(out, known.name.data(), block_bytes);
        if (known.name_size > block_bytes) known.long_name.copy(out, known.name_size);
        out += known.name_size;
        if (auto* const end = write_short(each, known, out)) {
            out = end;
            continue;
        }
        const auto index = static_cast<std::size_t>(&each - fields.data());
        const auto begin = size_ = static_cast<std::size_t>(out - buffer_.get());
        if (!put(of.schema->fields[index].schema, each)) return false;
        out = room(as.short_bytes_max);
        if (repeated_ != &each) continue;
        tail = fields.subspan(index);
        tail_begin = begin - known.name_size;
    }
    size_ = static_cast<std::size_t>(out - buffer_.get());
    if (has_tail) {
        append(as.tail_text);
    } else if (!tail.empty() && size_ - tail_begin <= text_kept_max) {
        as.tail.assign(tail.begin(), tail.end());
        as.tail_text = view().substr(tail_begin);
    }
    append(of.count == 0 ? "{}" : "}");
    return true;
}

bool json_writer::write_struct(const value& of) {
    if (of.schema == nullptr || of.schema->field_count != of.count)
        return fail("Mismatching schema.");
    if (rules_.numeric_variable_decimals && is_variable_decimal(of)) {
        const auto scale = static_cast<std::int16_t>(of.of.items[0].of.integer);
        return write_decimal(nullptr, data::make_decimal(data::text(of.of.items[1]), scale));
    }
    if (rules_.keeps_names) return write_known(of, known(*of.schema));
    char before = '{';
    for (std::size_t index = 0; index < of.count; ++index) {
        *room(1) = before;
        ++size_;
        before = ',';
        const auto& field = of.schema->fields[index];
        write_string(data::view(field.name));
        *room(1) = ':';
        ++size_;
        if (!put(field.schema, of.of.items[index])) return false;
    }
    append(before == '{' ? "{}" : "}");
    return true;
}

bool json_writer::put(const data::schema* with, const value& of) {
    switch (of.kind) {
        case WEIR_NULL:
            return write_null(with);
        case WEIR_BOOLEAN:
            append(of.of.integer != 0 ? "true" : "false");
            return true;
        case WEIR_FLOAT32:
            write_real(data::number_text::of_float(static_cast<float>(of.of.real)),
                       std::isfinite(of.of.real));
            return true;
        case WEIR_FLOAT64:
            write_real(data::number_text::of_double(of.of.real), std::isfinite(of.of.real));
            return true;
        case WEIR_STRING:
            write_string(data::text(of));
            return true;
        case WEIR_BYTES:
            write_bytes(data::text(of));
            return true;
        case WEIR_JSON:
            append(data::text(of));
            return true;
        case WEIR_DECIMAL:
            return write_decimal(with, of);
        case WEIR_ARRAY:
            return write_array(with, of);
        case WEIR_MAP:
            return write_map(with, of);
        case WEIR_STRUCT:
            return write_struct(of);
        default: {
            auto* const out = room(24);
            size_ +=
                static_cast<std::size_t>(std::to_chars(out, out + 24, of.of.integer).ptr - out);
            return true;
        }
    }
}

std::expected<void, std::string> json_writer::write(const data::schema* with, const value& of) {
    if (structs_.size() >= structs_max) {
        structs_.clear();
        recent_ = {};
    }
    if (put(with, of)) return {};
    return std::unexpected(std::move(error_));
}

bool json_writer::fail(std::string_view why) {
    error_ = why;
    return false;
}

}  // namespace weir::connect::converters
