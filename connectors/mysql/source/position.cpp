#include "connectors/mysql/source/position.hpp"

#include <algorithm>

#include "base/json/value.hpp"
#include "base/text/ascii.hpp"
#include "connect/sdk/format_version.hpp"
#include "connect/sdk/outcome.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"

namespace weir::connectors::mysql {
namespace {

using tree = base::json::value;

table_name name_in(const tree& json) {
    return {std::string(json["database"].string()), std::string(json["table"].string())};
}

std::vector<table_name> names_in(const tree& json) {
    std::vector<table_name> out;
    for (const auto& each : json.items())
        out.push_back(name_in(each));
    return out;
}

tree json_of(const std::vector<table_name>& names) {
    auto out = tree::array();
    for (const auto& each : names)
        out.push_back(tree::object({{"database", each.database}, {"table", each.table}}));
    return out;
}

constexpr std::int64_t position_version = 1;

template <class Number>
Number number_of(const tree& value) {
    return static_cast<Number>(value.integer().value_or(0));
}

std::vector<std::string> texts_of(const tree& list) {
    std::vector<std::string> out;
    for (const auto& each : list.items())
        out.emplace_back(each.string());
    return out;
}

tree json_of(const binlog_point& point) {
    return tree::object({{"gtids", point.gtids.text()},
                         {"file", point.file},
                         {"pos", point.offset},
                         {"file_time", point.file_time}});
}

// False if it is invalid.
bool read_point(const tree& json, std::optional<binlog_point>& into) {
    if (json.is_null()) return true;
    auto gtids = gtid_set::parse(json["gtids"].string());
    if (!gtids || !json["pos"].integer()) return false;
    into = {std::move(*gtids), std::string(json["file"].string()),
            number_of<std::uint64_t>(json["pos"]), number_of<std::uint32_t>(json["file_time"])};
    return true;
}

binlog_place place_in(const tree& json) {
    return {number_of<std::uint32_t>(json["file"]), number_of<std::uint64_t>(json["pos"])};
}

tree json_of(binlog_place place) {
    return tree::object({{"file", place.file}, {"pos", place.offset}});
}

filter_watch filter_in(const tree& json) {
    const auto logged = texts_of(json["logged"]);
    return {.filter = std::string(json["names"].string()),
            .server = std::string(json["server"].string()),
            .started = number_of<std::int64_t>(json["started"]),
            .from = place_in(json["from"]),
            .logged = {logged.begin(), logged.end()}};
}

tree json_of(const filter_watch& watch) {
    return tree::object({{"names", watch.filter},
                         {"server", watch.server},
                         {"started", watch.started},
                         {"from", json_of(watch.from)},
                         {"logged", tree::array_of(watch.logged)}});
}

bool read_handovers(const tree& list, std::vector<handover>& into) {
    for (const auto& each : list.items()) {
        auto gtids = gtid_set::parse(each["gtids"].string());
        if (!gtids) return false;
        into.push_back({number_of<std::uint32_t>(each["server_id"]), std::move(*gtids),
                        gtid_history(each["history"].string())});
    }
    return true;
}

tree json_of(const std::vector<handover>& handovers) {
    auto out = tree::array();
    for (const auto& each : handovers)
        out.push_back(tree::object({{"server_id", each.server_id},
                                    {"gtids", each.gtids.text()},
                                    {"history", each.history.text()}}));
    return out;
}

bool read_commit(const tree& json, std::optional<cluster_commit>& into) {
    if (json.is_null()) return true;
    auto before = gtid_set::parse(json["before"].string());
    if (!before) return false;
    into = {std::move(*before), number_of<std::uint32_t>(json["domain"]),
            number_of<std::int64_t>(json["time"])};
    return true;
}

tree json_of(const cluster_commit& commit) {
    return tree::object(
        {{"before", commit.before.text()}, {"domain", commit.domain}, {"time", commit.time_s}});
}

bool read_stream(const tree& json, position& into) {
    into = {.by_gtid = json["by_gtid"].is_true(),
            .server = std::string(json["server"].string()),
            .unlogged_server = std::string(json["unlogged_server"].string()),
            .awaits_logging = json["awaits_logging"].is_true(),
            .has_node_gtids = json["node_gtids"].is_true(),
            .was_replica = json["was_replica"].is_true(),
            .is_arriving = json["arriving"].is_true(),
            .history = gtid_history(json["history"].string()),
            .has_surveyed = json["surveyed"].is_true(),
            .has_snapshot_rows = json["snapshot_rows"].is_true(),
            .replaces_rows = json["replaces_rows"].is_true(),
            .origin = std::string(json["origin"].string()),
            .key_salt = std::string(json["key_salt"].string()),
            .last_table_id = number_of<std::uint32_t>(json["last_table"]),
            .stale_tables = names_in(json["stale_tables"]),
            .has_flushed_lazily = json["lazy_flush"].is_true(),
            .has_unsynced_binlog = json["unsynced_binlog"].is_true(),
            .filter = filter_in(json["filter"]),
            .doubt = std::string(json["doubt"].string()),
            .has_unchecked_rules = json["unchecked_rules"].is_true()};
    if (json["unlogged"].is_string()) into.unlogged = json["unlogged"].string();
    if (const auto& id = json["last_server_id"]; id.integer())
        into.last_server_id = number_of<std::uint32_t>(id);
    if (const auto& taken = json["takeover"]; taken.is_object())
        into.takeover = {number_of<std::uint64_t>(taken["event"]),
                         number_of<std::uint64_t>(taken["row"]), std::string(taken["id"].string())};
    return read_point(json["reached"], into.reached) && read_point(json["resume"], into.resume) &&
           read_point(json["taken_at"], into.taken_at) &&
           read_handovers(json["handovers"], into.handovers) &&
           read_commit(json["last_commit"], into.last_commit);
}

tree json_of(const table_definition& definition, std::span<const std::size_t> hidden_defaults) {
    auto columns = tree::array();
    for (std::size_t index = 0; index < definition.columns.size(); ++index) {
        const auto& each = definition.columns[index];
        auto column = tree::object(
            {{"name", each.name}, {"kind", std::string(1, static_cast<char>(each.kind))}});
        if (each.size != 0) column.set("size", each.size);
        if (each.scale != 0) column.set("scale", each.scale);
        if (each.is_unsigned) column.set("unsigned", true);
        if (each.is_nullable) column.set("nullable", true);
        if (each.is_padded) column.set("padded", true);
        if (!each.charset.empty()) column.set("charset", each.charset);
        if (!each.labels.empty()) column.set("labels", tree::array_of(each.labels));
        if (each.initial && std::ranges::count(hidden_defaults, index) == 0)
            column.set("default", *each.initial);
        columns.push_back(std::move(column));
    }
    return tree::object({{"columns", std::move(columns)}, {"key", tree::array_of(definition.key)}});
}

bool read_definition(const tree& json, table_definition& into) {
    for (const auto& each : json["columns"].items()) {
        if (each["kind"].string().size() != 1) return false;
        into.columns.push_back({std::string(each["name"].string()),
                                static_cast<column_kind>(each["kind"].string().front()),
                                number_of<std::uint32_t>(each["size"]),
                                number_of<std::uint8_t>(each["scale"]), each["unsigned"].is_true(),
                                each["nullable"].is_true(), std::string(each["charset"].string()),
                                texts_of(each["labels"])});
        into.columns.back().is_padded = each["padded"].is_true();
        if (each["default"].is_string()) into.columns.back().initial = each["default"].string();
    }
    for (const auto& each : json["key"].items())
        into.key.push_back(number_of<std::uint16_t>(each));
    return std::ranges::all_of(into.key, [&](auto index) { return index < into.columns.size(); });
}

tree json_of(const cascading_key& key) {
    return tree::object({{"name", key.name},
                         {"columns", tree::array_of(key.columns)},
                         {"database", key.parent.database},
                         {"table", key.parent.table},
                         {"parent_columns", tree::array_of(key.parent_columns)},
                         {"deletes", key.deletes},
                         {"sets_on_delete", key.sets_on_delete},
                         {"sets_on_update", key.sets_on_update}});
}

cascading_key key_in(const tree& json) {
    return {std::string(json["name"].string()),
            texts_of(json["columns"]),
            name_in(json),
            texts_of(json["parent_columns"]),
            json["deletes"].is_true(),
            json["sets_on_delete"].is_true(),
            json["sets_on_update"].is_true()};
}

tree json_of(const declared_types& types) {
    auto out = tree::object();
    for (const auto& [name, kind] : types)
        out.set(name, std::string(1, static_cast<char>(kind)));
    return out;
}

declared_types types_in(const tree& json) {
    declared_types out;
    for (const auto& [name, kind] : json.members()) {
        if (kind.string().size() == 1)
            out.emplace(name, static_cast<column_kind>(kind.string()[0]));
    }
    return out;
}

// A hidden key is not stored, so its read starts over after a restart.
tree reads_of(const table_state& table) {
    auto reads = tree::array();
    for (const auto& each : table.reads)
        reads.push_back(tree::object(
            {{"kind", std::string(1, static_cast<char>(each.kind))},
             {"where", each.condition},
             {"after",
              each.has_hidden_key || hides_key(table) ? tree::array() : tree::array_of(each.after)},
             {"truncates", each.truncates},
             {"was_paused", each.was_paused},
             {"added_at", each.added_at ? json_of(*each.added_at) : tree()}}));
    return reads;
}

void add_hidden_columns(const table_state& table, tree& into) {
    auto names = tree::array();
    auto truncated = tree::object();
    for (const auto& [name, shown] : table.rules.hidden_columns) {
        names.push_back(name);
        if (shown > 0) truncated.set(name, shown);
    }
    into.set("hidden_columns", std::move(names));
    into.set("truncated_columns", std::move(truncated));
    into.set("derived_columns", tree::array_of(table.rules.derived_columns));
    into.set("omitted_columns", tree::array_of(table.rules.omitted_columns));
}

void add_topic_flags(const topic_state& topic, tree& into) {
    if (topic.is_unfinished) into.set("unfinished", true);
    if (topic.lacks_key_changes) into.set("lacks_key_changes", true);
    if (topic.had_key) into.set("had_key", true);
    if (topic.has_unfit_key) into.set("unfit_key", true);
    if (topic.has_assumed_key) into.set("assumed_key", true);
    if (topic.was_truncated) into.set("truncated", true);
}

// A key becomes a part of a query.
bool is_literal(const std::string& text) {
    return std::ranges::all_of(text, [](char each) {
        return base::is_alphanumeric(each) || std::string_view("_ '.:+-").contains(each);
    });
}

bool read_reads(const tree& list, std::vector<pending_read>& into) {
    for (const auto& each : list.items()) {
        const auto kind = each["kind"].string();
        if (kind.size() != 1 || !std::string_view("dsrip").contains(kind)) return false;
        into.push_back({static_cast<read_kind>(kind.front()), std::string(each["where"].string()),
                        texts_of(each["after"]), each["truncates"].is_true()});
        into.back().was_paused = each["was_paused"].is_true();
        if (!read_point(each["added_at"], into.back().added_at)) return false;
        if (!std::ranges::all_of(into.back().after, is_literal)) return false;
    }
    return true;
}

std::optional<constrained_columns> constraints_in(const tree& json) {
    if (!json.is_object()) return std::nullopt;
    const auto keyed = texts_of(json["keyed"]);
    const auto checked = texts_of(json["checked"]);
    return constrained_columns{
        {keyed.begin(), keyed.end()}, {checked.begin(), checked.end()}, json["computed"].is_true()};
}

former_column_names former_names_in(const tree& json) {
    former_column_names out;
    for (const auto& [name, former] : json.members())
        out[name] = texts_of(former);
    return out;
}

tree json_of(const former_column_names& columns) {
    auto out = tree::object();
    for (const auto& [name, former] : columns)
        out.set(name, tree::array_of(former));
    return out;
}

rule_marks rules_in(const tree& json) {
    rule_marks out = {
        .column_aliases = former_names_in(json["column_aliases"]),
        .table_aliases = names_in(json["table_aliases"]),
        .own_names = {names_in(json["own_table_names"]), former_names_in(json["own_column_names"])},
        .clear_columns = texts_of(json["clear_columns"]),
        .derived_columns = texts_of(json["derived_columns"]),
        .omitted_columns = texts_of(json["omitted_columns"])};
    for (const auto& name : texts_of(json["hidden_columns"]))
        out.hidden_columns[name] = number_of<std::uint32_t>(json["truncated_columns"][name]);
    return out;
}

mask_marks masks_in(const tree& json) {
    mask_marks out = {.steps = texts_of(json["steps"]),
                      .renamed_columns = texts_of(json["renamed_columns"]),
                      .has_former_name = json["former_name"].is_true(),
                      .is_unread = json["unread"].is_true(),
                      .header = std::string(json["header"].string())};
    for (const auto& [name, each] : json["renamed_values"].members())
        out.renamed_values[name] = {std::string(each["origin"].string()),
                                    number_of<std::uint32_t>(each["characters"])};
    return out;
}

tree json_of(const mask_marks& masks) {
    auto values = tree::object();
    for (const auto& [name, each] : masks.renamed_values)
        values.set(name, tree::object({{"origin", each.origin}, {"characters", each.characters}}));
    return tree::object({{"steps", tree::array_of(masks.steps)},
                         {"renamed_columns", tree::array_of(masks.renamed_columns)},
                         {"former_name", masks.has_former_name},
                         {"unread", masks.is_unread},
                         {"header", masks.header},
                         {"renamed_values", std::move(values)}});
}

topic_state topic_in(const tree& json) {
    return {.has_records = json["records"].is_true(),
            .has_changes = json["changes"].is_true(),
            .was_truncated = json["truncated"].is_true(),
            .definition_count = number_of<std::uint32_t>(json["definitions"]),
            .key_values = {.has_zero = json["zero_key"].is_true(),
                           .has_zero_date = json["zero_date_key"].is_true(),
                           .has_epoch = json["epoch_key"].is_true()},
            .row_digest = std::string(json["row_digest"].string()),
            .key_digest = std::string(json["key_digest"].string()),
            .destinations = texts_of(json["destinations"]),
            .filter_steps = texts_of(json["filter_steps"]),
            .skipped = number_of<std::uint32_t>(json["skipped"]),
            .lacks_key_changes = json["lacks_key_changes"].is_true(),
            .filter_digest = std::string(json["filter_digest"].string()),
            .has_skipped_rows = json["skipped_rows"].is_true(),
            .had_key = json["had_key"].is_true(),
            .has_assumed_key = json["assumed_key"].is_true(),
            .has_unfit_key = json["unfit_key"].is_true(),
            .difference = std::string(json["difference"].string()),
            .has_extra_rows = json["extra_rows"].is_true(),
            .is_unfinished = json["unfinished"].is_true()};
}

bool read_table(const tree& partition, const tree& json, table_state& into) {
    into = {.name = name_in(partition),
            .is_present = json["present"].is_true(),
            .is_dropped = json["dropped"].is_true(),
            .may_repeat_drop = json["may_repeat_drop"].is_true(),
            .id = number_of<std::uint32_t>(json["id"]),
            .constraints = constraints_in(json["constraints"]),
            .ddl = {.is_altered = json["altered"].is_true(),
                    .is_created = json["created"].is_true(),
                    .is_unannounced = json["unannounced"].is_true(),
                    .is_key_modified = json["key_modified"].is_true(),
                    .may_be_renamed = json["may_be_renamed"].is_true(),
                    .may_be_unlogged = json["may_be_unlogged"].is_true(),
                    .added_columns = texts_of(json["added_columns"]),
                    .has_unknown_columns = json["unknown_columns"].is_true(),
                    .expected_columns = texts_of(json["expected_columns"]),
                    .types = types_in(json["declared_types"])},
            .last_number = number_of<std::int16_t>(json["last_number"]),
            .former_columns = texts_of(json["former_columns"]),
            .rules = rules_in(json),
            .masks = masks_in(json["masks"]),
            .keys_read_at = place_in(json["keys_read_at"]),
            .unread_keys = names_in(json["unread_keys"]),
            .invalid_dates = texts_of(json["invalid_dates"]),
            .virtual_columns = texts_of(json["virtual_columns"]),
            .shadow = {.safe_name = std::string(json["safe_shadow"].string()),
                       .columns = texts_of(json["shadow_columns"]),
                       .typed_name = std::string(json["typed_shadow"].string()),
                       .types = types_in(json["shadow_types"])},
            .topic = topic_in(json),
            .ignored_repair_end = place_in(json["ignored_repair"]),
            .engine = std::string(json["engine"].string())};
    for (const auto& [name, number] : json["numbers"].members())
        into.numbers[name] = number_of<std::int16_t>(number);
    for (const auto& each : json["foreign_keys"].items())
        into.foreign_keys.push_back(key_in(each));
    if (json["definition"].is_object() &&
        !read_definition(json["definition"], into.definition.emplace()))
        return false;
    return read_reads(json["reads"], into.reads);
}

}  // namespace

position after_reset(const position& before, bool replaces_rows) {
    return {.replaces_rows = replaces_rows || before.replaces_rows,
            .origin = before.origin,
            .key_salt = before.key_salt,
            .last_table_id = before.last_table_id,
            .has_unchecked_rules = before.has_unchecked_rules};
}

bool copy_findings(const position& from, position& into) {
    const auto before = offset_of(into);
    into.doubt = from.doubt;
    into.awaits_logging = from.awaits_logging;
    into.has_flushed_lazily |= from.has_flushed_lazily;
    into.has_unsynced_binlog |= from.has_unsynced_binlog;
    // `from` may have passed that gap, but `into` has not.
    if (!from.unlogged_server.empty()) into.unlogged_server = from.unlogged_server;
    return offset_of(into) != before;
}

std::string partition_of(const table_name& name) {
    return tree::object({{"source", "table"}, {"database", name.database}, {"table", name.table}})
        .dump();
}

std::string offset_of(const position& at) {
    auto out = tree::object({{"version", position_version},
                             {"by_gtid", at.by_gtid},
                             {"server", at.server},
                             {"surveyed", at.has_surveyed},
                             {"snapshot_rows", at.has_snapshot_rows},
                             {"origin", at.origin},
                             {"last_table", at.last_table_id}});
    if (at.reached) out.set("reached", json_of(*at.reached));
    if (at.resume) out.set("resume", json_of(*at.resume));
    if (at.taken_at) out.set("taken_at", json_of(*at.taken_at));
    if (at.unlogged) out.set("unlogged", *at.unlogged);
    if (!at.unlogged_server.empty()) out.set("unlogged_server", at.unlogged_server);
    if (at.awaits_logging) out.set("awaits_logging", true);
    if (at.has_node_gtids) out.set("node_gtids", true);
    if (at.last_commit) out.set("last_commit", json_of(*at.last_commit));
    if (auto history = at.history.text(); !history.empty()) out.set("history", std::move(history));
    if (at.is_arriving) out.set("arriving", true);
    if (at.was_replica) out.set("was_replica", true);
    if (!at.handovers.empty()) out.set("handovers", json_of(at.handovers));
    if (at.last_server_id) out.set("last_server_id", *at.last_server_id);
    if (at.takeover)
        out.set("takeover", tree::object({{"event", at.takeover->events},
                                          {"row", at.takeover->rows},
                                          {"id", at.takeover->id}}));
    if (!at.stale_tables.empty()) out.set("stale_tables", json_of(at.stale_tables));
    if (at.has_flushed_lazily) out.set("lazy_flush", true);
    if (at.has_unsynced_binlog) out.set("unsynced_binlog", true);
    if (!at.filter.filter.empty()) out.set("filter", json_of(at.filter));
    if (!at.doubt.empty()) out.set("doubt", at.doubt);
    if (at.has_unchecked_rules) out.set("unchecked_rules", true);
    if (at.replaces_rows) out.set("replaces_rows", true);
    if (!at.key_salt.empty()) out.set("key_salt", at.key_salt);
    return out.dump();
}

std::string offset_of(const table_state& table) {
    auto out = tree::object({{"version", position_version},
                             {"present", table.is_present},
                             {"dropped", table.is_dropped},
                             {"id", table.id},
                             {"altered", table.ddl.is_altered},
                             {"last_number", table.last_number},
                             {"former_columns", tree::array_of(table.former_columns)},
                             {"clear_columns", tree::array_of(table.rules.clear_columns)},
                             {"invalid_dates", tree::array_of(table.invalid_dates)},
                             {"virtual_columns", tree::array_of(table.virtual_columns)},
                             {"safe_shadow", table.shadow.safe_name},
                             {"created", table.ddl.is_created},
                             {"key_modified", table.ddl.is_key_modified},
                             {"may_be_renamed", table.ddl.may_be_renamed},
                             {"may_be_unlogged", table.ddl.may_be_unlogged},
                             {"added_columns", tree::array_of(table.ddl.added_columns)},
                             {"expected_columns", tree::array_of(table.ddl.expected_columns)},
                             {"declared_types", json_of(table.ddl.types)},
                             {"typed_shadow", table.shadow.typed_name},
                             {"shadow_types", json_of(table.shadow.types)},
                             {"shadow_columns", tree::array_of(table.shadow.columns)},
                             {"unknown_columns", table.ddl.has_unknown_columns},
                             {"records", table.topic.has_records},
                             {"zero_key", table.topic.key_values.has_zero},
                             {"zero_date_key", table.topic.key_values.has_zero_date},
                             {"epoch_key", table.topic.key_values.has_epoch},
                             {"engine", table.engine},
                             {"changes", table.topic.has_changes},
                             {"row_digest", table.topic.row_digest},
                             {"key_digest", table.topic.key_digest},
                             {"destinations", tree::array_of(table.topic.destinations)},
                             {"filter_steps", tree::array_of(table.topic.filter_steps)},
                             {"skipped", table.topic.skipped},
                             {"filter_digest", table.topic.filter_digest},
                             {"skipped_rows", table.topic.has_skipped_rows},
                             {"unread_keys", json_of(table.unread_keys)},
                             {"definitions", table.topic.definition_count},
                             {"difference", table.topic.difference},
                             {"extra_rows", table.topic.has_extra_rows}});
    if (table.definition) out.set("definition", json_of(*table.definition, table.hidden_defaults));
    if (table.masks != mask_marks()) out.set("masks", json_of(table.masks));
    if (table.may_repeat_drop) out.set("may_repeat_drop", true);
    if (table.ddl.is_unannounced) out.set("unannounced", true);
    add_topic_flags(table.topic, out);
    if (const auto& end = table.ignored_repair_end; end.file != 0)
        out.set("ignored_repair", json_of(end));
    if (const auto& end = table.keys_read_at; end.file != 0) out.set("keys_read_at", json_of(end));
    if (const auto& known = table.constraints)
        out.set("constraints", tree::object({{"keyed", tree::array_of(known->keyed)},
                                             {"checked", tree::array_of(known->checked)},
                                             {"computed", known->has_computed}}));
    add_hidden_columns(table, out);
    auto numbers = tree::object();
    for (const auto& [name, number] : table.numbers)
        numbers.set(name, number);
    out.set("numbers", std::move(numbers));
    out.set("column_aliases", json_of(table.rules.column_aliases));
    out.set("table_aliases", json_of(table.rules.table_aliases));
    out.set("own_column_names", json_of(table.rules.own_names.columns));
    out.set("own_table_names", json_of(table.rules.own_names.tables));
    auto keys = tree::array();
    for (const auto& each : table.foreign_keys)
        keys.push_back(json_of(each));
    out.set("foreign_keys", std::move(keys));
    out.set("reads", reads_of(table));
    return out.dump();
}

result<stored_positions> read_positions(std::span<const weir_position> positions) {
    stored_positions out;
    for (const auto& each : positions) {
        const auto partition = tree::parse(sdk::view(each.partition)).value_or(tree());
        const auto kind = partition["source"].string();
        if (kind == "signal-topic" || kind.starts_with("table-") || partition["weir"].is_string())
            continue;
        const auto json = tree::parse(sdk::view(each.offset)).value_or(tree());
        const auto version = json["version"].integer().value_or(0);
        if (version > position_version && (kind == "binlog" || kind == "table"))
            return fail(sdk::unknown_format("the stored position", version, position_version));
        const bool is_valid =
            version > 0 &&
            (kind == "binlog"
                 ? read_stream(json, out.stream)
                 : kind == "table" && read_table(partition, json, out.tables.emplace_back()));
        if (!is_valid)
            return fail("the stored position " + partition.dump() +
                        " is damaged, or belongs to another type of source; run `weir reset`");
    }
    return out;
}

}  // namespace weir::connectors::mysql
