#include "connectors/iceberg/format/partitioning.hpp"

#include <algorithm>
#include <bit>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "base/time/calendar.hpp"
#include "connect/files/table/column_batch.hpp"

namespace weir::connectors::iceberg {
namespace {

using kind = column_kind;

// By transform.
constexpr std::string_view transform_names[] = {"identity", "year",   "month",    "day",
                                                "hour",     "bucket", "truncate", "void"};
constexpr std::int64_t hour_us = 3'600'000'000;

transform transform_named(std::string_view name) {
    return static_cast<transform>(std::ranges::find(transform_names, name) -
                                  std::begin(transform_names));
}

bool has_width(transform applies) {
    return applies == transform::bucket || applies == transform::truncate;
}

// MurmurHash3 for x86 with 32 bits and the seed 0.
std::uint32_t murmur3(std::string_view bytes) {
    const auto mixed = [](std::uint32_t word) {
        return std::rotl(word * 0xcc9e2d51, 15) * 0x1b873593;
    };
    const auto size = static_cast<std::uint32_t>(bytes.size());
    std::uint32_t hash = 0;
    for (; bytes.size() >= 4; bytes.remove_prefix(4))
        hash =
            std::rotl(hash ^ mixed(number_at<std::uint32_t>(bytes.begin())), 13) * 5 + 0xe6546b64;
    std::uint32_t tail = 0;
    for (auto index = bytes.size(); index-- > 0;)
        tail = tail << 8 | static_cast<unsigned char>(bytes[index]);
    hash ^= mixed(tail) ^ size;
    hash = (hash ^ hash >> 16) * 0x85ebca6b;
    hash = (hash ^ hash >> 13) * 0xc2b2ae35;
    return hash ^ hash >> 16;
}

// "bucket(16, id)" also as Flink and Apache's sink write it, "bucket(id, 16)", and "days(at)".
std::expected<partition_field, std::string> parse_field(std::string_view text) {
    partition_field out;
    auto column_name = text;
    if (!text.starts_with('"') && text.ends_with(')') && text.contains('(')) {
        auto name = base::lower(base::trim(text.substr(0, text.find('('))));
        if (name.ends_with('s')) name.pop_back();
        out.applies = transform_named(name);
        auto arguments =
            split_list(text.substr(text.find('(') + 1, text.size() - text.find('(') - 2));
        if (out.applies >= transform::none || arguments.size() != (has_width(out.applies) ? 2 : 1))
            return std::unexpected("cannot read \"" + std::string(text) +
                                   "\"; write COLUMN, year(COLUMN), month(COLUMN), day(COLUMN), "
                                   "hour(COLUMN), bucket(N, COLUMN) or truncate(N, COLUMN)");
        if (!base::parse_number<int>(arguments.front())) std::ranges::reverse(arguments);
        column_name = arguments.back();
        if (has_width(out.applies))
            out.width = base::parse_number<int>(arguments.front()).value_or(0);
        if (has_width(out.applies) && out.width < 1)
            return std::unexpected("\"" + std::string(text) + "\" needs a number above 0");
    }
    out.name = take_name(column_name);
    if (out.name.empty() || !column_name.empty() || (!text.contains('"') && out.name.contains('(')))
        return std::unexpected("cannot read \"" + std::string(text) +
                               "\"; put an unusual column name in double quotes");
    return out;
}

}  // namespace

std::expected<std::vector<partition_field>, std::string> parse_partition_by(std::string_view text) {
    std::vector<partition_field> out;
    if (base::trim(text).empty()) return out;
    for (const auto each : split_list(text)) {
        auto field = parse_field(each);
        if (!field) return std::unexpected(field.error());
        const auto is_time = [](const partition_field& of) {
            return of.applies >= transform::year && of.applies <= transform::hour;
        };
        for (const auto& earlier : out) {
            if (earlier == *field ||
                (earlier.name == field->name && is_time(earlier) && is_time(*field)))
                return std::unexpected("partitions twice by the column \"" + field->name +
                                       "\"; keep the finer one");
        }
        out.push_back(std::move(*field));
    }
    return out;
}

std::string transform_text(const partition_field& field) {
    if (field.applies == transform::unknown) return "unknown";
    const std::string name(transform_names[static_cast<std::size_t>(field.applies)]);
    return has_width(field.applies) ? name + "[" + std::to_string(field.width) + "]" : name;
}

std::string partition_name(const partition_field& field, const std::string& column_name) {
    if (field.applies == transform::identity) return column_name;
    if (!has_width(field.applies)) return column_name + "_" + transform_text(field);
    return column_name + (field.applies == transform::bucket ? "_bucket_" : "_trunc_") +
           std::to_string(field.width);
}

json spec_json(const partition_spec& spec) {
    auto fields = json::array();
    for (const auto& each : spec.fields) {
        fields.push_back(json::object({{"name", each.name},
                                       {"transform", transform_text(each)},
                                       {"source-id", each.source_id},
                                       {"field-id", each.id}}));
    }
    return json::object({{"spec-id", spec.id}, {"fields", std::move(fields)}});
}

partition_spec read_spec(const json& from) {
    partition_spec out{.id = int_of(from["spec-id"])};
    for (const auto& each : from["fields"].items()) {
        auto text = each["transform"].string();
        const auto bracket = std::min(text.find('['), text.size());
        auto& field = out.fields.emplace_back(transform_named(text.substr(0, bracket)), 0,
                                              int_of(each["source-id"]), int_of(each["field-id"]),
                                              std::string(each["name"].string()));
        text.remove_prefix(std::min(bracket + 1, text.size()));
        field.width = base::take_number<int>(text).value_or(0);
        if (has_width(field.applies) && field.width < 1) field.applies = transform::unknown;
    }
    return out;
}

bool can_partition(const partition_field& field, const column& source) {
    if (field.applies == transform::unknown || !source.children.empty()) return false;
    if (field.applies == transform::none) return true;
    if (source.kind == kind::float32 || source.kind == kind::float64) return false;
    const bool is_timestamp = source.kind == kind::timestamp || source.kind == kind::timestamptz;
    switch (field.applies) {
        case transform::identity:
            return true;
        case transform::bucket:
            return source.kind != kind::boolean;
        case transform::truncate:
            return is_number(source) || source.kind >= kind::string;
        default:
            return is_timestamp || (source.kind == kind::date && field.applies != transform::hour);
    }
}

column partition_type(const partition_field& field, const column& source) {
    if (field.applies == transform::day) return {.kind = kind::date};
    const bool is_count = field.applies >= transform::year && field.applies <= transform::bucket;
    return is_count ? column{.kind = kind::int32} : source;
}

scalar partition_value(const partition_field& field, const column& source, std::string_view cell) {
    if (field.applies == transform::none) return {};
    const auto width = static_cast<std::size_t>(field.width);
    if (field.applies == transform::truncate && source.kind >= kind::string)
        return std::string(shortened(source, cell, width));
    auto value = scalar_of(source, cell);
    if (field.applies == transform::identity) return value;
    if (field.applies == transform::bucket) {
        // An int is hashed as a long, so that a promotion keeps its bucket.
        const auto bytes = single_value(
            source.kind == kind::decimal ? source : column{.kind = kind::int64}, value);
        return __int128{(murmur3(bytes) & INT32_MAX) % width};
    }
    const auto number = std::get<__int128>(value);
    if (field.applies == transform::truncate) {
        const auto rounded = number - (number % field.width + field.width) % field.width;
        if (source.kind == kind::decimal) return rounded;
        // Near its minimum, an integer wraps around, as in Java.
        return __int128{source.kind == kind::int32 ? static_cast<std::int32_t>(rounded)
                                                   : static_cast<std::int64_t>(rounded)};
    }
    const auto count = static_cast<std::int64_t>(number);
    if (field.applies == transform::hour)
        return __int128{static_cast<std::int32_t>(base::floor_divide(count, hour_us))};
    const auto days = source.kind == kind::date ? count : base::floor_divide(count, 24 * hour_us);
    if (field.applies == transform::day) return __int128{days};
    const auto date = base::date_of_days(days);
    return __int128{field.applies == transform::year ? date.year - 1970
                                                     : (date.year - 1970) * 12 + date.month - 1};
}

}  // namespace weir::connectors::iceberg
