#include "connectors/iceberg/format/metadata.hpp"

#include <algorithm>

#include "base/text/lists.hpp"

namespace weir::connectors::iceberg {
namespace {

std::string without_slash(std::string_view path) {
    return std::string(path.substr(0, path.find_last_not_of('/') + 1));
}

snapshot read_snapshot(const json& from) {
    return {.id = from["snapshot-id"].integer().value_or(no_snapshot),
            .parent = from["parent-snapshot-id"].integer().value_or(no_snapshot),
            .sequence = from["sequence-number"].integer().value_or(0),
            .timestamp_ms = from["timestamp-ms"].integer().value_or(0),
            .manifest_list = std::string(from["manifest-list"].string()),
            .summary = read_properties(from["summary"]),
            .schema_id = int_of(from["schema-id"], -1)};
}

result<> read_format(const json& from, table_metadata& into) {
    auto& format = into.format;
    format.version = int_of(from["format-version"]);
    if (format.version != 2 && format.version != 3)
        return refuse("it has format version " + std::to_string(format.version) +
                      ", but Weir writes versions 2 and 3; set its property format-version");
    result<table_schema> current = refuse("its metadata lacks the current schema");
    for (const auto& each : from["schemas"].items()) {
        auto schema = read_schema(each);
        into.last_schema_id = std::max(into.last_schema_id, int_of(each["schema-id"]));
        if (schema) into.schemas.push_back(*schema);
        if (int_of(each["schema-id"]) == int_of(from["current-schema-id"]))
            current = std::move(schema);
    }
    if (!current) return std::unexpected(current.error());
    format.schema = std::move(*current);
    for (const auto& each : from["partition-specs"].items())
        format.specs[int_of(each["spec-id"])] = read_spec(each);
    format.spec_id = int_of(from["default-spec-id"]);
    format.last_column_id = int_of(from["last-column-id"]);
    format.last_partition_id = int_of(from["last-partition-id"], format.last_partition_id);
    if (!format.specs.contains(format.spec_id))
        return refuse("its metadata lacks the default partition spec");
    return {};
}

}  // namespace

std::string property_of(const property_map& properties, std::string_view key) {
    const auto found = properties.find(key);
    return found == properties.end() ? "" : found->second;
}

property_map read_properties(const json& object) {
    property_map out;
    for (const auto& [name, content] : object.members())
        out.emplace(name, content.string());
    return out;
}

json properties_json(const property_map& properties) {
    auto out = json::object();
    for (const auto& [name, text] : properties)
        out.set(name, text);
    return out;
}

std::string table_name::text() const {
    return base::join(space, ".") + "." + table;
}

result<std::vector<column>> table_format::partition_types(int of_spec) const {
    const auto found = specs.find(of_spec);
    if (found == specs.end())
        return refuse("its metadata lacks partition spec " + std::to_string(of_spec));
    std::vector<column> out;
    for (const auto& each : found->second.fields) {
        const auto source = schema.position_of(each.source_id);
        if (!source || !can_partition(each, schema.columns[*source]))
            return refuse("Weir cannot compute its partition field " + each.name + ", which is " +
                          transform_text(each) + " of a nested, dropped or unsuitable column");
        out.push_back(partition_type(each, schema.columns[*source]));
    }
    return out;
}

const snapshot* table_metadata::find(std::int64_t id) const {
    const auto found = snapshots.find(id);
    return found == snapshots.end() ? nullptr : &found->second;
}

std::vector<const snapshot*> table_metadata::ancestors() const {
    std::vector<const snapshot*> out;
    for (const auto* each = find(current); each != nullptr && out.size() < snapshots.size();
         each = find(each->parent))
        out.push_back(each);
    return out;
}

std::string table_metadata::data_directory() const {
    const auto path = property_of(properties, "write.data.path");
    return path.empty() ? location + "/data/" : without_slash(path) + '/';
}

std::string table_metadata::metadata_directory() const {
    const auto path = property_of(properties, "write.metadata.path");
    return path.empty() ? location + "/metadata/" : without_slash(path) + '/';
}

result<table_metadata> read_metadata(const json& from) {
    table_metadata out{.uuid = std::string(from["table-uuid"].string()),
                       .location = without_slash(from["location"].string()),
                       .properties = read_properties(from["properties"]),
                       .current = from["current-snapshot-id"].integer().value_or(no_snapshot),
                       .last_sequence = from["last-sequence-number"].integer().value_or(0),
                       .last_updated_ms = from["last-updated-ms"].integer().value_or(0),
                       .next_row_id = from["next-row-id"].integer().value_or(0)};
    if (auto read = read_format(from, out); !read) return std::unexpected(read.error());
    if (out.uuid.empty() || out.location.empty())
        return refuse("its metadata lacks the UUID or the location");
    if (out.properties.contains("encryption.key-id"))
        return refuse("it is encrypted, which Weir does not support");
    for (const auto& each : from["snapshots"].items()) {
        auto read = read_snapshot(each);
        out.snapshots.emplace(read.id, std::move(read));
    }
    for (const auto& [name, ref] : from["refs"].members()) {
        if (name == "main") out.main_ref = ref;
        if (name != "main")
            out.other_refs.insert(ref["snapshot-id"].integer().value_or(no_snapshot));
    }
    if (out.current != no_snapshot && out.find(out.current) == nullptr)
        return refuse("its metadata lacks the current snapshot");
    return out;
}

json snapshot_json(const snapshot& from, int format_version) {
    auto out = json::object({{"snapshot-id", from.id},
                             {"sequence-number", from.sequence},
                             {"timestamp-ms", from.timestamp_ms},
                             {"manifest-list", from.manifest_list},
                             {"summary", properties_json(from.summary)},
                             {"schema-id", from.schema_id}});
    if (from.parent != no_snapshot) out.set("parent-snapshot-id", from.parent);
    if (format_version < 3) return out;
    out.set("first-row-id", from.first_row_id);
    out.set("added-rows", from.added_rows);
    return out;
}

}  // namespace weir::connectors::iceberg
