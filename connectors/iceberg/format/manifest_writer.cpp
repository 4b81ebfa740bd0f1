// The part of manifest.hpp that writes. Each schema stands beside the code that encodes it.
#include <algorithm>

#include "base/text/avro_name.hpp"
#include "connectors/iceberg/format/avro_file.hpp"
#include "connectors/iceberg/format/manifest.hpp"

namespace weir::connectors::iceberg {
namespace {

// The order of a list's counts.
constexpr entry_status counted[] = {entry_status::added, entry_status::existing,
                                    entry_status::deleted};

json field(int id, std::string_view name, json type) {
    return json::object({{"name", name}, {"type", std::move(type)}, {"field-id", id}});
}

json optional_field(int id, std::string_view name, json type) {
    auto out = field(id, name, json::array_of(std::array{json("null"), std::move(type)}));
    out.set("default", {});
    return out;
}

json record_type(std::string_view name, const std::vector<json>& fields) {
    return json::object({{"type", "record"}, {"name", name}, {"fields", json::array_of(fields)}});
}

json list_type(int element_id, json element) {
    return json::object(
        {{"type", "array"}, {"items", std::move(element)}, {"element-id", element_id}});
}

json map_field(int id, std::string_view name, int key_id, const char* value_type) {
    const auto entry =
        record_type("k" + std::to_string(key_id) + "_v" + std::to_string(key_id + 1),
                    {field(key_id, "key", "int"), field(key_id + 1, "value", value_type)});
    return optional_field(
        id, name, json::object({{"type", "array"}, {"items", entry}, {"logicalType", "map"}}));
}

// Avro's decimal has the fewest bytes that hold its precision.
std::size_t avro_decimal_bytes(int precision) {
    constexpr int digits[] = {2, 4, 6, 9, 11, 14, 16, 18};
    if (precision > 18) return decimal_bytes(precision);
    return 1 + static_cast<std::size_t>(std::ranges::lower_bound(digits, precision) -
                                        std::begin(digits));
}

json avro_type(const column& type, int id) {
    switch (type.kind) {
        case column_kind::decimal:
            return json::object({{"type", "fixed"},
                                 {"name", "decimal_" + std::to_string(id)},
                                 {"size", avro_decimal_bytes(type.precision)},
                                 {"logicalType", "decimal"},
                                 {"precision", type.precision},
                                 {"scale", type.scale}});
        case column_kind::date:
            return json::object({{"type", "int"}, {"logicalType", "date"}});
        case column_kind::timestamp:
        case column_kind::timestamptz:
            return json::object({{"type", "long"},
                                 {"logicalType", "timestamp-micros"},
                                 {"adjust-to-utc", type.kind == column_kind::timestamptz}});
        case column_kind::binary:
            return "bytes";
        default:
            return iceberg_type(type);
    }
}

// An optional value begins with the branch of its union.
bool append_presence(bool is_present, std::string& out) {
    append_long(is_present ? 1 : 0, out);
    return is_present;
}

void append_optional(const std::optional<std::int64_t>& number, std::string& out) {
    if (append_presence(number.has_value(), out)) append_long(*number, out);
}

void append_optional(const std::optional<std::string>& bytes, std::string& out) {
    if (append_presence(bytes.has_value(), out)) append_bytes(*bytes, out);
}

void append_item(std::int64_t number, std::string& out) {
    append_long(number, out);
}

void append_item(const std::pair<int, std::int64_t>& entry, std::string& out) {
    append_long(entry.first, out);
    append_long(entry.second, out);
}

void append_item(const std::pair<int, std::string>& entry, std::string& out) {
    append_long(entry.first, out);
    append_bytes(entry.second, out);
}

void append_item(const partition_summary& summary, std::string& out) {
    out += static_cast<char>(summary.has_null);
    if (append_presence(summary.has_nan.has_value(), out))
        out += static_cast<char>(*summary.has_nan);
    append_optional(summary.lower, out);
    append_optional(summary.upper, out);
}

void append_array(const auto& items, std::string& out) {
    if (!items.empty()) append_long(std::ssize(items), out);
    for (const auto& each : items)
        append_item(each, out);
    append_long(0, out);
}

void append_unless_empty(const auto& items, std::string& out) {
    if (append_presence(!items.empty(), out)) append_array(items, out);
}

void append_partition_value(const column& type, const scalar& value, std::string& out) {
    if (!append_presence(value.index() > 0, out)) return;
    if (const auto* text = std::get_if<std::string>(&value)) return append_bytes(*text, out);
    const auto number = std::get<__int128>(value);
    if (type.kind == column_kind::boolean) return out.push_back(static_cast<char>(number));
    if (type.kind != column_kind::decimal)
        return append_long(fixed_bytes(type) == 4 ? static_cast<std::int32_t>(number)
                                                  : static_cast<std::int64_t>(number),
                           out);
    for (auto index = avro_decimal_bytes(type.precision); index-- > 0;)
        out += static_cast<char>(number >> (8 * index));
}

json entry_schema(const partition_spec& spec, const std::vector<column>& types, int version) {
    std::vector<json> partition;
    for (std::size_t index = 0; index < types.size(); ++index) {
        const auto& each = spec.fields[index];
        // Readers find a field by its ID, so its name only has to be valid and unique.
        auto name = base::adjusted_name(each.name, base::name_adjustment::avro);
        if (name != each.name) name += "_" + std::to_string(each.id);
        partition.push_back(optional_field(each.id, name, avro_type(types[index], each.id)));
    }
    std::vector<json> file = {field(134, "content", "int"),
                              field(100, "file_path", "string"),
                              field(101, "file_format", "string"),
                              field(102, "partition", record_type("r102", partition)),
                              field(103, "record_count", "long"),
                              field(104, "file_size_in_bytes", "long"),
                              map_field(108, "column_sizes", 117, "long"),
                              map_field(109, "value_counts", 119, "long"),
                              map_field(110, "null_value_counts", 121, "long"),
                              map_field(137, "nan_value_counts", 138, "long"),
                              map_field(125, "lower_bounds", 126, "bytes"),
                              map_field(128, "upper_bounds", 129, "bytes"),
                              optional_field(131, "key_metadata", "bytes"),
                              optional_field(132, "split_offsets", list_type(133, "long")),
                              optional_field(135, "equality_ids", list_type(136, "int")),
                              optional_field(140, "sort_order_id", "int"),
                              optional_field(143, "referenced_data_file", "string")};
    if (version >= 3) {
        file.insert(file.end(), {optional_field(142, "first_row_id", "long"),
                                 optional_field(144, "content_offset", "long"),
                                 optional_field(145, "content_size_in_bytes", "long")});
    }
    return record_type("manifest_entry",
                       {field(0, "status", "int"), optional_field(1, "snapshot_id", "long"),
                        optional_field(3, "sequence_number", "long"),
                        optional_field(4, "file_sequence_number", "long"),
                        field(2, "data_file", record_type("r2", file))});
}

void append_entry(const manifest_entry& entry, const std::vector<column>& types, int version,
                  std::string& out) {
    const auto& file = *entry.file;
    append_long(std::to_underlying(entry.status), out);
    append_optional(entry.snapshot_id, out);
    for (const auto each : {entry.sequence, entry.file_sequence}) {
        if (append_presence(entry.status != entry_status::added, out)) append_long(each, out);
    }
    append_long(std::to_underlying(file.content), out);
    append_bytes(file.path, out);
    append_bytes(file.format, out);
    for (std::size_t index = 0; index < types.size(); ++index)
        append_partition_value(types[index], file.partition[index], out);
    append_long(file.rows, out);
    append_long(file.bytes, out);
    for (const auto* each :
         {&file.column_sizes, &file.value_counts, &file.null_counts, &file.nan_counts})
        append_unless_empty(*each, out);
    append_unless_empty(file.lower_bounds, out);
    append_unless_empty(file.upper_bounds, out);
    append_presence(false, out);
    append_unless_empty(file.split_offsets, out);
    append_presence(false, out);
    append_optional(file.sort_order_id, out);
    if (append_presence(!file.data_path.empty(), out)) append_bytes(file.data_path, out);
    if (version < 3) return;
    for (const auto& each : {entry.first_row_id, file.content_offset, file.content_bytes})
        append_optional(each, out);
}

partition_summary summary_of(const manifest& of, std::size_t index, const column& type) {
    partition_summary out;
    const scalar* lower = nullptr;
    const scalar* upper = nullptr;
    for (const auto& each : of.entries) {
        const auto& value = each.file->partition[index];
        out.has_null |= value.index() == 0;
        if (value.index() == 0) continue;
        if (lower == nullptr || value < *lower) lower = &value;
        if (upper == nullptr || value > *upper) upper = &value;
    }
    if (lower != nullptr) out.lower = single_value(type, *lower);
    if (upper != nullptr) out.upper = single_value(type, *upper);
    return out;
}

json list_schema(int version) {
    const auto summary = record_type(
        "r508",
        {field(509, "contains_null", "boolean"), optional_field(518, "contains_nan", "boolean"),
         optional_field(510, "lower_bound", "bytes"), optional_field(511, "upper_bound", "bytes")});
    std::vector<json> fields = {field(500, "manifest_path", "string"),
                                field(501, "manifest_length", "long"),
                                field(502, "partition_spec_id", "int"),
                                field(517, "content", "int"),
                                field(515, "sequence_number", "long"),
                                field(516, "min_sequence_number", "long"),
                                field(503, "added_snapshot_id", "long"),
                                field(504, "added_files_count", "int"),
                                field(505, "existing_files_count", "int"),
                                field(506, "deleted_files_count", "int"),
                                field(512, "added_rows_count", "long"),
                                field(513, "existing_rows_count", "long"),
                                field(514, "deleted_rows_count", "long"),
                                optional_field(507, "partitions", list_type(508, summary)),
                                optional_field(519, "key_metadata", "bytes")};
    if (version >= 3) fields.push_back(optional_field(520, "first_row_id", "long"));
    return record_type("manifest_file", fields);
}

}  // namespace

result<std::string> write_manifest(manifest& written, const table_format& format) {
    const auto types = format.partition_types(written.spec_id);
    if (!types) return std::unexpected(types.error());
    std::string records;
    written.sequence_min = written.sequence;
    for (const auto& each : written.entries) {
        append_entry(each, *types, format.version, records);
        ++written.file_counts[std::to_underlying(each.status)];
        written.row_counts[std::to_underlying(each.status)] += each.file->rows;
        if (each.is_live()) written.sequence_min = std::min(written.sequence_min, each.sequence);
    }
    auto& summaries = written.partitions.emplace();
    for (std::size_t index = 0; index < types->size(); ++index)
        summaries.push_back(summary_of(written, index, (*types)[index]));
    const auto& spec = format.specs.at(written.spec_id);
    auto file = write_avro_file(entry_schema(spec, *types, format.version),
                                {{"schema", schema_json(format.schema).dump()},
                                 {"schema-id", std::to_string(format.schema.id)},
                                 {"partition-spec", spec_json(spec)["fields"].dump()},
                                 {"partition-spec-id", std::to_string(spec.id)},
                                 {"format-version", std::to_string(format.version)},
                                 {"content", written.has_deletes ? "deletes" : "data"}},
                                written.entries.size(), records);
    written.bytes = std::ssize(file);
    return file;
}

std::string write_manifest_list(const manifest_list& manifests, const snapshot& of,
                                int format_version) {
    std::string records;
    for (const auto& each : manifests) {
        append_bytes(each->path, records);
        for (const auto number :
             {each->bytes, std::int64_t{each->spec_id}, std::int64_t{each->has_deletes},
              each->sequence, each->sequence_min, each->snapshot_id})
            append_long(number, records);
        for (const auto* counts : {&each->file_counts, &each->row_counts}) {
            for (const auto status : counted)
                append_long((*counts)[std::to_underlying(status)], records);
        }
        if (append_presence(each->partitions.has_value(), records))
            append_array(*each->partitions, records);
        append_presence(false, records);
        if (format_version >= 3) append_optional(each->first_row_id, records);
    }
    property_map header = {
        {"snapshot-id", std::to_string(of.id)},
        {"parent-snapshot-id", of.parent == no_snapshot ? "null" : std::to_string(of.parent)},
        {"sequence-number", std::to_string(of.sequence)},
        {"format-version", std::to_string(format_version)}};
    if (format_version >= 3) header["first-row-id"] = std::to_string(of.first_row_id);
    return write_avro_file(list_schema(format_version), std::move(header), manifests.size(),
                           records);
}

}  // namespace weir::connectors::iceberg
