#include "connectors/iceberg/core/metadata_update.hpp"

#include <algorithm>

#include "base/text/numbers.hpp"

namespace weir::connectors::iceberg {
namespace {

// The member of a requirement, and that of the metadata which must equal it.
constexpr std::pair<std::string_view, std::string_view> asserted_members[] = {
    {"uuid", "table-uuid"},
    {"current-schema-id", "current-schema-id"},
    {"last-assigned-field-id", "last-column-id"},
    {"default-spec-id", "default-spec-id"},
    {"last-assigned-partition-id", "last-partition-id"}};

bool holds(const json& requirement, const json& table) {
    if (requirement["ref"].is_string())
        return requirement["snapshot-id"].integer().value_or(no_snapshot) ==
               table["current-snapshot-id"].integer().value_or(no_snapshot);
    return std::ranges::all_of(asserted_members, [&](const auto& each) {
        const auto* wanted = requirement.find(each.first);
        return wanted == nullptr || wanted->dump() == table[each.second].dump();
    });
}

// Keeps the items for which `is_kept(item, index)`, and appends one unless it is null.
void edit_list(json& table, std::string_view name, const auto& is_kept, json added = {}) {
    auto out = json::array();
    for (std::size_t index = 0; const auto& each : table[name].items()) {
        if (is_kept(each, index++)) out.push_back(each);
    }
    if (!added.is_null()) out.push_back(std::move(added));
    table.set(name, std::move(out));
}

void append_to(json& table, std::string_view name, json added) {
    edit_list(table, name, [](const json&, std::size_t) { return true; }, std::move(added));
}

json without(const json& object, const auto& is_removed) {
    auto out = json::object();
    for (const auto& [name, content] : object.members()) {
        if (!is_removed(name)) out.set(name, content);
    }
    return out;
}

void raise(json& table, std::string_view name, std::int64_t at_least) {
    table.set(name, std::max(table[name].integer().value_or(0), at_least));
}

// -1 stands for the item that was added last.
json chosen_id(const json& update, const json& list, std::string_view name) {
    return int_of(update[name]) == -1 && !list.items().empty() ? list.items().back()[name]
                                                               : update[name];
}

result<> add_snapshot(const json& added, json& table) {
    if (added["sequence-number"].integer() <= table["last-sequence-number"].integer())
        return refuse("the sequence number is taken");
    append_to(table, "snapshots", added);
    table.set("last-sequence-number", added["sequence-number"]);
    raise(table, "last-updated-ms", added["timestamp-ms"].integer().value_or(0));
    if (const auto first = added["first-row-id"].integer())
        raise(table, "next-row-id", *first + added["added-rows"].integer().value_or(0));
    return {};
}

// Points the branch main at the snapshot that the same request has just added.
void set_main(const json& update, json& table) {
    auto refs = table["refs"].is_object() ? table["refs"] : json::object();
    refs.set("main", without(update, [](const auto& name) {
                 return name == "action" || name == "ref-name";
             }));
    table.set("refs", std::move(refs));
    table.set("current-snapshot-id", update["snapshot-id"]);
    append_to(table, "snapshot-log",
              json::object({{"timestamp-ms", table["snapshots"].items().back()["timestamp-ms"]},
                            {"snapshot-id", update["snapshot-id"]}}));
}

result<> remove_snapshots(const json& update, json& table) {
    std::set<std::optional<std::int64_t>> ids;
    for (const auto& each : update["snapshot-ids"].items())
        ids.insert(each.integer());
    const auto is_kept = [&](const json& each, std::size_t) {
        return !ids.contains(each["snapshot-id"].integer());
    };
    for (const auto& [name, ref] : table["refs"].members()) {
        if (!is_kept(ref, 0)) return refuse("a tag or branch has one of the snapshots");
    }
    // Time travel into a gap of the log would find an outdated snapshot, so the log has none.
    std::size_t begin = 0;
    for (std::size_t index = 0; const auto& each : table["snapshot-log"].items()) {
        if (++index; !is_kept(each, 0)) begin = index;
    }
    edit_list(table, "snapshot-log",
              [begin](const json&, std::size_t index) { return index >= begin; });
    for (const auto* each : {"snapshots", "statistics", "partition-statistics"}) {
        if (table[each].is_array()) edit_list(table, each, is_kept);
    }
    return {};
}

result<> apply_update(const json& update, json& table) {
    const auto action = update["action"].string();
    if (action == "add-snapshot") return add_snapshot(update["snapshot"], table);
    if (action == "remove-snapshots") return remove_snapshots(update, table);
    if (action == "set-snapshot-ref") {
        set_main(update, table);
    } else if (action == "upgrade-format-version") {
        table.set("format-version", update["format-version"]);
        raise(table, "next-row-id", 0);
    } else if (action == "add-schema") {
        append_to(table, "schemas", update["schema"]);
        raise(table, "last-column-id", int_of(update["last-column-id"]));
    } else if (action == "set-current-schema") {
        table.set("current-schema-id", chosen_id(update, table["schemas"], "schema-id"));
    } else if (action == "add-spec") {
        append_to(table, "partition-specs", update["spec"]);
        for (const auto& each : update["spec"]["fields"].items())
            raise(table, "last-partition-id", int_of(each["field-id"]));
    } else if (action == "set-default-spec") {
        table.set("default-spec-id", chosen_id(update, table["partition-specs"], "spec-id"));
    } else {
        auto properties = read_properties(table["properties"]);
        for (const auto& [name, text] : update["updates"].members())
            properties[name] = text.string();
        for (const auto& each : update["removals"].items())
            properties.erase(std::string(each.string()));
        table.set("properties", properties_json(properties));
    }
    return {};
}

}  // namespace

json first_metadata(const table_creation& wanted, const table_identity& identity,
                    std::int64_t now_ms) {
    const auto& format = wanted.format;
    const auto only = [](json item) { return json::array_of(std::array{std::move(item)}); };
    auto out = json::object(
        {{"format-version", format.version},
         {"table-uuid", identity.uuid},
         {"location", identity.location},
         {"last-sequence-number", 0},
         {"last-updated-ms", now_ms},
         {"last-column-id", format.last_column_id},
         {"current-schema-id", format.schema.id},
         {"schemas", only(schema_json(format.schema))},
         {"default-spec-id", format.spec_id},
         {"partition-specs", only(spec_json(format.spec()))},
         {"last-partition-id", format.last_partition_id},
         {"default-sort-order-id", 0},
         {"sort-orders", only(json::object({{"order-id", 0}, {"fields", json::array()}}))},
         {"properties", properties_json(wanted.properties)},
         {"current-snapshot-id", format.version < 3 ? json(no_snapshot) : json()},
         {"refs", json::object()},
         {"snapshots", json::array()},
         {"snapshot-log", json::array()},
         {"metadata-log", json::array()}});
    if (format.version >= 3) out.set("next-row-id", 0);
    return out;
}

result<json> updated_metadata(metadata_file previous, const commit_request& request,
                              std::int64_t now_ms) {
    auto& table = previous.content;
    for (const auto& each : request.requirements.items()) {
        if (!holds(each, table))
            return refuse("the requirement " + std::string(each["type"].string()) +
                          " does not hold");
    }
    const auto kept_max = base::parse_number<std::size_t>(
                              table["properties"]["write.metadata.previous-versions-max"].string())
                              .value_or(100);
    const auto count = table["metadata-log"].items().size();
    edit_list(
        table, "metadata-log",
        [&](const json&, std::size_t index) { return count - index < kept_max; },
        json::object(
            {{"timestamp-ms", table["last-updated-ms"]}, {"metadata-file", previous.path}}));
    raise(table, "last-updated-ms", now_ms);
    for (const auto& each : request.updates.items()) {
        if (auto done = apply_update(each, table); !done) return std::unexpected(done.error());
    }
    return std::move(table);
}

}  // namespace weir::connectors::iceberg
