#include "connectors/iceberg/core/commit_protocol.hpp"

#include <algorithm>

namespace weir::connectors::iceberg {
namespace {

json requirement(const char* type, const char* name, json value) {
    return json::object({{"type", type}, {name, std::move(value)}});
}

json action(const char* type, const char* name, json value) {
    return json::object({{"action", type}, {name, std::move(value)}});
}

commit_request fenced_request(table_name name, const table_metadata& table) {
    commit_request out{std::move(name)};
    out.requirements.push_back(requirement("assert-table-uuid", "uuid", table.uuid));
    auto head = requirement("assert-ref-snapshot-id", "ref", "main");
    head.set("snapshot-id", table.current == no_snapshot ? json() : json(table.current));
    out.requirements.push_back(std::move(head));
    return out;
}

int highest_id(const std::vector<column>& columns) {
    int out = 0;
    for (const auto& each : columns)
        out = std::max({out, each.id, highest_id(each.children)});
    return out;
}

// Files may have a field that was added and dropped between two commits. A catalog would give its
// ID to another column, unless some schema has had it.
bool needs_placeholder(const table_metadata& table, const table_format& wanted) {
    return wanted.last_column_id >
           std::max(table.format.last_column_id, highest_id(wanted.schema.columns));
}

json add_schema(const table_schema& schema, int last_column_id) {
    auto out = action("add-schema", "schema", schema_json(schema));
    out.set("last-column-id", last_column_id);
    return out;
}

void add_format(const table_metadata& table, const table_format& wanted, commit_request& into) {
    const auto& known = table.format;
    // Also without a change: a snapshot names its schema, and manifests name their spec.
    into.requirements.push_back(
        requirement("assert-current-schema-id", "current-schema-id", known.schema.id));
    if (wanted.version > known.version)
        into.updates.push_back(action("upgrade-format-version", "format-version", wanted.version));
    const bool adds_schema = wanted.schema.id > table.last_schema_id;
    if (adds_schema || needs_placeholder(table, wanted))
        into.requirements.push_back(requirement("assert-last-assigned-field-id",
                                                "last-assigned-field-id", known.last_column_id));
    if (needs_placeholder(table, wanted)) {
        auto placeholder = wanted.schema;
        placeholder.id = table.last_schema_id + 1;
        placeholder.columns.push_back(
            {.name = "weir_dropped_" + std::to_string(wanted.last_column_id),
             .id = wanted.last_column_id});
        into.updates.push_back(add_schema(placeholder, wanted.last_column_id));
    }
    if (adds_schema) into.updates.push_back(add_schema(wanted.schema, wanted.last_column_id));
    if (wanted.schema.id != known.schema.id)
        into.updates.push_back(
            action("set-current-schema", "schema-id", adds_schema ? -1 : wanted.schema.id));
    if (wanted.spec_id == known.spec_id && wanted.specs.size() == known.specs.size()) return;
    into.requirements.push_back(
        requirement("assert-default-spec-id", "default-spec-id", known.spec_id));
    into.requirements.push_back(requirement("assert-last-assigned-partition-id",
                                            "last-assigned-partition-id", known.last_partition_id));
    for (const auto& [id, spec] : wanted.specs) {
        if (!known.specs.contains(id))
            into.updates.push_back(action("add-spec", "spec", spec_json(spec)));
    }
    const bool is_last_added =
        !known.specs.contains(wanted.spec_id) && wanted.specs.rbegin()->first == wanted.spec_id;
    into.updates.push_back(
        action("set-default-spec", "spec-id", is_last_added ? -1 : wanted.spec_id));
}

bool has_format(const table_metadata& table, const table_format& format) {
    const auto& found = table.format;
    const auto has_spec = [&](const auto& each) {
        const auto same = format.specs.find(each.first);
        return same != format.specs.end() && same->second.fields == each.second.fields;
    };
    return found.version == format.version && found.schema.is_same(format.schema) &&
           found.last_column_id == format.last_column_id && found.spec_id == format.spec_id &&
           std::ranges::all_of(found.specs, has_spec);
}

}  // namespace

int schema_id_in(const table_metadata& table, const table_format& format) {
    const auto& schema = format.schema;
    if (schema.is_same(table.format.schema)) return table.format.schema.id;
    const auto same =
        std::ranges::find_if(table.schemas, [&](const auto& each) { return each.is_same(schema); });
    if (same != table.schemas.end()) return same->id;
    return table.last_schema_id + (needs_placeholder(table, format) ? 2 : 1);
}

commit_request plan_commit(table_name name, const table_metadata& table,
                           const table_update& update) {
    auto out = fenced_request(std::move(name), table);
    add_format(table, update.format, out);
    if (update.added != nullptr) {
        out.updates.push_back(action("add-snapshot", "snapshot",
                                     snapshot_json(*update.added, update.format.version)));
        // The branch keeps its rules of retention.
        auto head = action("set-snapshot-ref", "ref-name", "main");
        for (const auto& [key, value] : table.main_ref.members())
            head.set(key, value);
        head.set("type", "branch");
        head.set("snapshot-id", update.added->id);
        out.updates.push_back(std::move(head));
    }
    // A user may have removed the problem meanwhile, to accept it.
    auto changed = update.properties;
    if (property_of(changed, problem_property) == property_of(table.properties, problem_property))
        changed.erase(problem_property);
    out.updates.push_back(action("set-properties", "updates", properties_json(changed)));
    if (table.properties.contains(problem_property) &&
        !update.properties.contains(problem_property))
        out.updates.push_back(
            action("remove-properties", "removals", json::array_of(std::array{problem_property})));
    return out;
}

commit_request plan_expiry(table_name name, const table_metadata& table,
                           const std::vector<std::int64_t>& expired) {
    auto out = fenced_request(std::move(name), table);
    out.updates.push_back(action("remove-snapshots", "snapshot-ids", json::array_of(expired)));
    return out;
}

result<table_change> change_since(const table_belief& known, const table_metadata& found) {
    if (found.uuid != known.table.uuid || found.location != known.table.location)
        return restart_for("it was replaced by another table, or has moved");
    for (const auto& [id, each] : found.snapshots) {
        const auto run = property_of(each.summary, run_property);
        if (!run.empty() && run != known.run && known.table.find(id) == nullptr)
            return restart_for("another run of sink " + property_of(each.summary, sink_property) +
                               " has committed to it");
    }
    auto change = found.last_sequence == known.table.last_sequence ? table_change::none
                                                                   : table_change::renumbered;
    auto at = found.current;
    for (const auto* each : found.ancestors()) {
        if (at == known.head || known.table.find(at) != nullptr) break;
        if (each->summary.contains(run_property))
            return restart_for("it has an earlier attempt of a commit");
        change =
            std::max(change, is_replace(*each) ? table_change::replaced : table_change::altered);
        at = each->parent;
    }
    if (at != known.head)
        return restart_for("it was rolled back, or others have expired the sink's last snapshot");
    if (!has_format(found, known.format))
        return restart_for("another program has changed its columns, partitions or format");
    const auto sink = property_of(found.properties, sink_property);
    const auto expected = property_of(known.table.properties, sink_property);
    if (!expected.empty() && sink != expected)
        return restart_for("its property weir.sink has changed");
    return change;
}

}  // namespace weir::connectors::iceberg
