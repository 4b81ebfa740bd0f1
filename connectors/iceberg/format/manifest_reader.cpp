// The part of manifest.hpp that reads, also the files of other writers and of format version 1.
#include <algorithm>

#include "base/text/ascii.hpp"
#include "connectors/iceberg/format/avro_file.hpp"
#include "connectors/iceberg/format/manifest.hpp"

namespace weir::connectors::iceberg {
namespace {

namespace data = connect::data;

// These return null or nothing if the record lacks the field, or it has another type.
weir_value part_of(const weir_value& record, std::string_view name) {
    const auto* found = data::find_field(record, name);
    return found == nullptr ? data::make_null() : *found;
}

std::optional<std::int64_t> number_of(const weir_value& value) {
    const bool is_integer =
        value.kind == WEIR_INT32 || value.kind == WEIR_INT64 || value.kind == WEIR_BOOLEAN;
    return is_integer ? std::optional(value.of.integer) : std::nullopt;
}

std::optional<std::string> bytes_of(const weir_value& value) {
    if (value.kind != WEIR_STRING && value.kind != WEIR_BYTES) return std::nullopt;
    return std::string(data::text(value));
}

std::optional<std::int64_t> number_in(const weir_value& record, std::string_view name) {
    return number_of(part_of(record, name));
}

std::optional<std::string> bytes_in(const weir_value& record, std::string_view name) {
    return bytes_of(part_of(record, name));
}

std::span<const weir_value> array_in(const weir_value& record, std::string_view name) {
    const auto array = part_of(record, name);
    return array.kind == WEIR_ARRAY ? data::items(array) : std::span<const weir_value>();
}

template <class Value>
by_field<Value> map_in(const weir_value& record, std::string_view name,
                       std::optional<Value> (*read)(const weir_value&)) {
    by_field<Value> out;
    for (const auto& each : array_in(record, name)) {
        const auto key = number_in(each, "key");
        auto value = read(part_of(each, "value"));
        if (key && value) out.emplace_back(static_cast<int>(*key), std::move(*value));
    }
    return out;
}

// The fields are in the order of the spec.
bool read_partition(const weir_value& record, const std::vector<column>& types,
                    partition_values& into) {
    if (record.kind != WEIR_STRUCT || record.count != types.size()) return false;
    for (const auto& each : data::items(record)) {
        const auto& type = types[into.size()];
        auto& value = into.emplace_back();
        auto bytes = bytes_of(each);
        if (type.kind >= column_kind::string) {
            if (bytes) value = std::move(*bytes);
        } else if (type.kind == column_kind::decimal) {
            if (bytes && !bytes->empty() && bytes->size() <= sizeof(__int128))
                value = unscaled_of(*bytes);
        } else if (const auto number = number_of(each)) {
            value = __int128{*number};
        }
        if (value.index() == 0 && !data::is_null(each)) return false;
    }
    return true;
}

std::string bound_path(const by_field<std::string>& bounds) {
    const auto found =
        std::ranges::find(bounds, deleted_path_id, &std::pair<int, std::string>::first);
    return found == bounds.end() ? "" : found->second;
}

content_file read_file(const weir_value& from, int spec_id) {
    content_file out{.content = static_cast<file_content>(
                         std::clamp<std::int64_t>(number_in(from, "content").value_or(0), 0, 2)),
                     .path = bytes_in(from, "file_path").value_or(""),
                     .format = base::upper(bytes_in(from, "file_format").value_or("")),
                     .spec_id = spec_id,
                     .rows = number_in(from, "record_count").value_or(-1),
                     .bytes = number_in(from, "file_size_in_bytes").value_or(-1),
                     .column_sizes = map_in(from, "column_sizes", number_of),
                     .value_counts = map_in(from, "value_counts", number_of),
                     .null_counts = map_in(from, "null_value_counts", number_of),
                     .nan_counts = map_in(from, "nan_value_counts", number_of),
                     .lower_bounds = map_in(from, "lower_bounds", bytes_of),
                     .upper_bounds = map_in(from, "upper_bounds", bytes_of),
                     .sort_order_id = number_in(from, "sort_order_id"),
                     .data_path = bytes_in(from, "referenced_data_file").value_or(""),
                     .content_offset = number_in(from, "content_offset"),
                     .content_bytes = number_in(from, "content_size_in_bytes")};
    for (const auto& each : array_in(from, "split_offsets"))
        out.split_offsets.push_back(number_of(each).value_or(0));
    if (out.data_path.empty() && bound_path(out.lower_bounds) == bound_path(out.upper_bounds))
        out.data_path = bound_path(out.lower_bounds);
    return out;
}

manifest read_list_entry(const weir_value& from) {
    manifest out{.path = bytes_in(from, "manifest_path").value_or(""),
                 .bytes = number_in(from, "manifest_length").value_or(0),
                 .spec_id = static_cast<int>(number_in(from, "partition_spec_id").value_or(0)),
                 .has_deletes = number_in(from, "content") == 1,
                 .sequence = number_in(from, "sequence_number").value_or(0),
                 .sequence_min = number_in(from, "min_sequence_number").value_or(0),
                 .snapshot_id = number_in(from, "added_snapshot_id").value_or(no_snapshot),
                 .first_row_id = number_in(from, "first_row_id")};
    if (part_of(from, "partitions").kind == WEIR_ARRAY) out.partitions.emplace();
    for (const auto& each : array_in(from, "partitions")) {
        const auto has_nan = number_in(each, "contains_nan");
        out.partitions->push_back({number_in(each, "contains_null") != 0,
                                   has_nan ? std::optional(*has_nan != 0) : std::nullopt,
                                   bytes_in(each, "lower_bound"), bytes_in(each, "upper_bound")});
    }
    return out;
}

}  // namespace

void manifest::inherit_row_ids() {
    if (!first_row_id || has_deletes) return;
    auto next = static_cast<std::uint64_t>(*first_row_id);
    for (auto& each : entries) {
        if (!each.is_live() || each.first_row_id) continue;
        each.first_row_id = static_cast<std::int64_t>(next);
        next += static_cast<std::uint64_t>(each.file->rows);
    }
}

result<std::vector<manifest>> read_manifest_list(std::string_view file) {
    std::vector<manifest> out;
    const auto read = read_avro_file(file, [&](const weir_value& record) -> result<> {
        if (out.emplace_back(read_list_entry(record)).path.empty())
            return refuse("it is not a manifest list");
        return {};
    });
    if (!read) return std::unexpected(read.error());
    return out;
}

result<> read_manifest(std::string_view file, const table_format* format, manifest& into) {
    const auto types =
        format != nullptr ? format->partition_types(into.spec_id) : std::vector<column>();
    if (!types) return std::unexpected(types.error());
    auto read = read_avro_file(file, [&](const weir_value& record) -> result<> {
        const auto described = part_of(record, "data_file");
        auto made = read_file(described, into.spec_id);
        const auto status = number_in(record, "status").value_or(-1);
        if (status < 0 || status > 2 || made.path.empty() || made.bytes < 0 || made.rows < 0)
            return refuse("it is not a manifest");
        if (made.rows > UINT32_MAX) return refuse(made.path + " has more than 4 billion rows");
        if (format != nullptr &&
            !read_partition(part_of(described, "partition"), *types, made.partition))
            return refuse("the partition of " + made.path + " does not fit its spec");
        ++into.file_counts[static_cast<std::size_t>(status)];
        into.row_counts[static_cast<std::size_t>(status)] += made.rows;
        into.entries.push_back({static_cast<entry_status>(status),
                                std::make_shared<const content_file>(std::move(made)),
                                number_in(record, "snapshot_id").value_or(into.snapshot_id),
                                number_in(record, "sequence_number").value_or(into.sequence),
                                number_in(record, "file_sequence_number").value_or(into.sequence),
                                number_in(described, "first_row_id")});
        return {};
    });
    into.inherit_row_ids();
    return read;
}

}  // namespace weir::connectors::iceberg
