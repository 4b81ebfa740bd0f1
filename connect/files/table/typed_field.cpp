#include "connect/files/table/typed_field.hpp"

#include "base/text/numbers.hpp"
#include "connect/data/schema.hpp"
#include "connect/data/schema_parameter.hpp"

namespace weir::connect::files {
namespace {

using data::encoding;

// Deeper values are JSON text, so that levels fit in a byte.
constexpr int nesting_max = 32;

constexpr std::pair<column_kind, std::string_view> letters_of_kinds[] = {
    {column_kind::boolean, "b"},   {column_kind::int32, "hi"},      {column_kind::int64, "l"},
    {column_kind::float32, "f"},   {column_kind::float64, "gD"},    {column_kind::date, "d"},
    {column_kind::json, "J"},      {column_kind::timestamp, "PQR"}, {column_kind::timestamptz, "z"},
    {column_kind::binary, "yxBY"}, {column_kind::decimal, "nNmM"},
};

std::string_view doubt_of(data::caveat differs) {
    switch (differs) {
        case data::caveat::interval_length:
            return "is an interval of which the record has only the length, with 30.4375 days for "
                   "a month; set interval.handling.mode = \"string\" on the source";
        case data::caveat::rounded:
            return "is rounded to about 15 digits by the source's decimal.handling.mode";
        case data::caveat::milliseconds:
            return "is cut to milliseconds by the source's time.precision.mode";
        case data::caveat::other_type:
            return "is written as the source encodes it; for Postgres's text, set format = "
                   "\"exact\" on the source";
        default:
            return {};
    }
}

class row_describer {
  public:
    row_describer(const column& numeric, bool is_exact) : numeric_(numeric), is_exact_(is_exact) {}

    typed_field describe(std::string_view name, const weir_schema& of, int depth) {
        auto type = data::column_type_of(of);
        auto details = data::details_of(of);
        // One value with several dimensions must not change the type of its column.
        if (details.size() > 2 && details.front() == '[' && of.type != WEIR_ARRAY) {
            auto scale = std::string_view(details).substr(2);
            type = {.is = static_cast<encoding>(details[1]),
                    .scale = base::take_number<std::int16_t>(scale).value_or(0),
                    .is_array = true};
            details.erase(0, details.find('/') + 1);
        }
        if (depth > 1 && data::view(of.name) == data::timestamp_name)
            type.differs = data::caveat::instant;
        const bool is_nested = type.is == encoding::untyped && !type.is_array;
        auto out = is_nested ? nested(of, depth) : flat(name, type, details);
        out.is.name = out.source.name = name;
        out.source.is_exact = is_exact_;
        if (!is_exact_) out.source.doubt = doubt_of(type.differs);
        if (is_nested && out.is.children.empty())
            out.source.doubt =
                "has no known type, as when a step has changed it, so a date or decimal is written "
                "as JSON encodes it; SQL keeps the types";
        return out;
    }

    std::vector<std::string> unlimited_numerics;

  private:
    typed_field flat(std::string_view name, const data::column_type& type,
                     std::string_view digits) {
        column is;
        for (const auto& [kind, letters] : letters_of_kinds) {
            if (letters.contains(static_cast<char>(type.is))) is.kind = kind;
        }
        if (is.kind == column_kind::timestamp && type.differs == data::caveat::instant)
            is.kind = column_kind::timestamptz;
        if (is.kind == column_kind::decimal) is = decimal(name, type, digits);
        return {type.is_array ? list_of(std::move(is)) : std::move(is),
                {.is = type.is,
                 .scale = type.scale,
                 .is_array = type.is_array,
                 .is_instant = type.differs == data::caveat::instant}};
    }

    column decimal(std::string_view name, const data::column_type& type, std::string_view digits) {
        // The exact format has its currency sign.
        if (type.differs == data::caveat::money && is_exact_) return {};
        const auto precision = base::take_number<std::int16_t>(digits);
        const auto scale = base::parse_number<std::int16_t>(digits.substr(digits.empty() ? 0 : 1));
        auto out = decimal_column(precision_max + 1, 0);
        if (precision && scale && *precision > 0) {
            out = decimal_column(*precision, *scale);
        } else if (type.is == encoding::decimal) {
            out = decimal_column(precision_max, std::max<int>(type.scale, 0));
        }
        if (out.precision <= precision_max) return out;
        unlimited_numerics.emplace_back(name);
        return numeric_;
    }

    typed_field nested(const weir_schema& of, int depth) {
        typed_field out;
        if (depth == nesting_max) return out;
        const auto add = [&](column_kind kind, std::string_view name, const weir_schema& child) {
            auto field = describe(name, child, depth + 1);
            out.is.kind = kind;
            out.is.children.push_back(std::move(field.is));
            out.source.children.push_back(std::move(field.source));
        };
        if (of.type == WEIR_ARRAY && of.item != nullptr)
            add(column_kind::list, "element", *of.item);
        if (of.type == WEIR_MAP && of.key != nullptr && of.item != nullptr) {
            out.source.is_map = true;
            add(column_kind::map, "key", *of.key);
            add(column_kind::map, "value", *of.item);
            if (auto& key = out.is.children.front(); !key.children.empty()) key = {.name = "key"};
        }
        for (const auto& each : std::span(of.fields, of.field_count))
            add(column_kind::record, data::view(each.name), *each.schema);
        return out;
    }

    const column& numeric_;
    bool is_exact_;
};

}  // namespace

typed_row describe_row(const weir_schema& row, const column& numeric) {
    row_describer describer(numeric, data::parameter_of(row, data::exact_hint).has_value());
    auto fields = describer.describe("", row, 0);
    return {std::move(fields), std::move(describer.unlimited_numerics)};
}

}  // namespace weir::connect::files
