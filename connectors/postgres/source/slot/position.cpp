#include "connectors/postgres/source/slot/position.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/json/value.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"

namespace weir::connectors::postgres {
namespace {

namespace json = base::json;

std::unexpected<std::string> wrong(std::string_view key) {
    return std::unexpected("the stored position has no valid \"" + std::string(key) +
                           "\"; correct it, or start over with a snapshot by `weir reset`");
}

// These return nothing for a member that is missing or of another kind.
std::optional<std::string> text_in(const json::value& member) {
    if (!member.is_string()) return std::nullopt;
    return std::string(member.string());
}

// People edit positions, so digits in quotes are a number too.
std::optional<std::int64_t> number_in(const json::value& member) {
    return member.is_string() ? base::parse_number<std::int64_t>(member.string())
                              : member.integer();
}

std::optional<std::vector<std::string>> texts_in(const json::value& member) {
    if (!member.is_array()) return std::nullopt;
    std::vector<std::string> out;
    for (const auto& each : member.items()) {
        if (!each.is_string()) return std::nullopt;
        out.emplace_back(each.string());
    }
    return out;
}

std::optional<json::value> parse_object(std::string_view text) {
    auto parsed = json::value::parse(text);
    if (!parsed || !parsed->is_object()) return std::nullopt;
    return std::move(*parsed);
}

std::string stored_text(const json::value& offset) {
    return offset.dump({.escapes = json::escape_style::numeric});
}

// An absent number is 0; one that does not fit is nothing.
std::optional<std::uint32_t> small(const json::value& from, std::string_view key) {
    const auto given = number_in(from[key]).value_or(0);
    if (given < 0 || given > std::numeric_limits<std::uint32_t>::max()) return std::nullopt;
    return static_cast<std::uint32_t>(given);
}

bool take_place(const json::value& from, snapshot_place& into) {
    into.schema = from["snapshot_schema"].string();
    into.table = from["snapshot_table"].string();
    const auto file = small(from, "snapshot_file");
    const auto since = small(from, "snapshot_txid");
    into.pages.before = number_in(from["snapshot_page"]).value_or(0);
    if (!file || !since || into.pages.before < 0) return false;
    into.pages.file = *file;
    into.pages.since = *since;
    into.pages.unseen = from["snapshot_unseen"].string();
    // It becomes a part of a statement.
    return into.pages.unseen.find_first_not_of("0123456789,") == std::string::npos;
}

void put_place(json::value& into, const snapshot_place& from) {
    if (from.table.empty()) return;
    into.set("snapshot_schema", from.schema);
    into.set("snapshot_table", from.table);
    if (from.pages.before == 0) return;
    into.set("snapshot_page", from.pages.before);
    into.set("snapshot_file", from.pages.file);
    into.set("snapshot_txid", from.pages.since);
    if (!from.pages.unseen.empty()) into.set("snapshot_unseen", from.pages.unseen);
}

// What a later release wrote may mean something else: nothing is taken from it.
std::expected<void, std::string> check_version(const json::value& from) {
    const auto version = number_in(from["version"]).value_or(1);
    if (version >= 1 && version <= offset_version) return {};
    return std::unexpected("the stored position has format version " + std::to_string(version) +
                           "; this release of Weir reads versions up to " +
                           std::to_string(offset_version) +
                           ": run the release that wrote it, or a newer one");
}

std::expected<position, std::string> log_from(const json::value& from) {
    position out;
    const auto at = lsn_from(from["lsn"].string());
    if (!at) return wrong("lsn");
    out.at = *at;
    const auto transaction = small(from, "txid");
    if (!transaction) return wrong("txid");
    out.transaction = *transaction;
    out.committed_us = number_in(from["ts_usec"]).value_or(0);
    const auto system = base::parse_number<std::uint64_t>(text_in(from["system_id"]).value_or("0"));
    if (!system) return wrong("system_id");
    out.system_id = *system;
    const auto timeline = small(from, "timeline");
    if (!timeline) return wrong("timeline");
    out.timeline = *timeline;
    out.slot = from["slot"].string();
    if (const auto begin = text_in(from["slot_lsn"])) {
        const auto parsed = lsn_from(*begin);
        if (!parsed) return wrong("slot_lsn");
        out.slot_begin = *parsed;
    }
    const auto snapshot = snapshot_state_from(text_in(from["snapshot"]).value_or("none"));
    if (!snapshot) return wrong("snapshot");
    out.snapshot = *snapshot;
    if (!take_place(from, out.snapshot_at)) return wrong("snapshot_page");
    out.backfill = from["backfill"].string();
    out.backfill_kinds = from["backfill_kinds"].string();
    out.signals = from["signals"].string();
    const auto records = number_in(from["records"]).value_or(first_records);
    if (records < first_records || records > newest_records) return wrong("records");
    out.records = static_cast<std::uint32_t>(records);
    const auto publication = small(from, "publication_oid");
    if (!publication) return wrong("publication_oid");
    out.publication_id = *publication;
    out.publication = from["publication"].string();
    const auto database = small(from, "database_oid");
    if (!database) return wrong("database_oid");
    out.database = *database;
    out.distinct_keys = number_in(from["distinct_keys"]) == 1;
    out.has_debezium_defaults = number_in(from["debezium_defaults"]) == 1;
    out.delivered = {.transaction = small(from, "delivered_txid").value_or(0),
                     .last = lsn_from(from["delivered_lsn"].string()).value_or(lsn()),
                     .count_at_last = small(from, "delivered_count").value_or(0),
                     .offset = std::string(from["delivered_offset"].string())};
    return out;
}

using number_list = std::vector<std::uint32_t>;

// Exactly `count` numbers, separated by colons: "16385:745".
std::optional<number_list> numbers_from(std::string_view text, std::size_t count) {
    number_list out;
    for (const auto each : base::split(text, ':')) {
        const auto number = base::parse_number<std::uint32_t>(each);
        if (!number) return std::nullopt;
        out.push_back(*number);
    }
    if (out.size() != count) return std::nullopt;
    return out;
}

std::string numbers_text(const number_list& numbers) {
    return base::join(numbers, ":", [](std::uint32_t each) { return std::to_string(each); });
}

std::string shape_text(const table_shape& shape) {
    const auto flags = (shape.has_identity ? 1U : 0U) | (shape.had_key_collision ? 2U : 0U) |
                       (shape.had_other_name ? 4U : 0U) | (shape.is_exact ? 8U : 0U) |
                       (shape.has_unpublished_rows ? 16U : 0U) |
                       (shape.has_full_identity ? 32U : 0U);
    number_list numbers = {shape.file,  shape.last_column, shape.columns,
                           shape.toast, shape.label_count, shape.labels,
                           flags,       shape.key,         shape.names};
    const bool is_restricted = shape.filter != 0 || shape.column_list != 0;
    if (shape.rules != 0 || is_restricted)
        numbers.insert(numbers.end(), {shape.rules, shape.key_rules});
    if (is_restricted) numbers.insert(numbers.end(), {shape.filter, shape.column_list});
    return numbers_text(numbers);
}

// Reads an optional list with these members of each table's shape, in the tables' stored order.
bool take_shape_members(const json::value& list,
                        const std::vector<std::uint32_t table_shape::*>& members,
                        known_tables& into) {
    const auto texts = texts_in(list);
    if (!texts) return true;
    if (texts->size() != into.tables.size()) return false;
    for (std::size_t index = 0; index < texts->size(); ++index) {
        const auto parts = numbers_from((*texts)[index], members.size());
        if (!parts) return false;
        for (std::size_t part = 0; part < members.size(); ++part)
            into.tables[index].shape.*members[part] = (*parts)[part];
    }
    return true;
}

// The tables are still in their stored order.
bool take_shapes(const json::value& from, known_tables& into) {
    if (const auto text = text_in(from["publication_shape"])) {
        const auto parts = numbers_from(*text, 4);
        if (!parts || parts->front() == 0) return false;
        into.publication = {(*parts)[0], (*parts)[1], (*parts)[2], (*parts)[3]};
    }
    const auto shapes = texts_in(from["shapes"]);
    if (!shapes) return true;
    if (shapes->size() != into.tables.size()) return false;
    for (std::size_t index = 0; index < shapes->size(); ++index) {
        std::optional<number_list> parsed;
        // The last three pairs of numbers are optional.
        for (const auto* padding : {"", ":0:0", ":0:0:0:0", ":0:0:0:0:0:0"}) {
            if (!parsed) parsed = numbers_from((*shapes)[index] + padding, 13);
        }
        if (!parsed) return false;
        const auto& parts = *parsed;
        into.tables[index].shape = {.file = parts[0],
                                    .last_column = parts[1],
                                    .columns = parts[2],
                                    .toast = parts[3],
                                    .label_count = parts[4],
                                    .labels = parts[5],
                                    .key = parts[7],
                                    .names = parts[8],
                                    .has_identity = (parts[6] & 1U) != 0,
                                    .has_full_identity = (parts[6] & 32U) != 0,
                                    .had_key_collision = (parts[6] & 2U) != 0,
                                    .had_other_name = (parts[6] & 4U) != 0,
                                    .is_exact = (parts[6] & 8U) != 0,
                                    .rules = parts[9],
                                    .key_rules = parts[10],
                                    .filter = parts[11],
                                    .column_list = parts[12],
                                    .has_unpublished_rows = (parts[6] & 16U) != 0};
    }
    return true;
}

std::expected<ruled_columns, std::string> columns_from(const json::value& from) {
    if (!from["columns"].is_array()) return wrong("columns");
    ruled_columns out;
    out.key_secret = from["key_secret"].string();
    for (const auto& each : from["columns"].items()) {
        const auto texts = texts_in(each);
        if (!texts || texts->size() < 3) return wrong("columns");
        for (std::size_t index = 3; index < texts->size(); ++index) {
            const auto parts = numbers_from((*texts)[index], 2);
            if (!parts || !std::in_range<std::int16_t>(parts->back())) return wrong("columns");
            const column_id id = {parts->front(), static_cast<std::int16_t>(parts->back())};
            out.names[id].push_back({(*texts)[0], (*texts)[1], (*texts)[2]});
        }
    }
    for (auto& [id, names] : out.names)
        std::ranges::sort(names);
    return out;
}

std::expected<known_tables, std::string> tables_from(const json::value& from) {
    auto names = texts_in(from["tables"]);
    if (!names) return wrong("tables");
    const auto numbers =
        texts_in(from["ids"]).value_or(std::vector<std::string>(names->size(), "0:0"));
    if (numbers.size() != names->size()) return wrong("ids");
    known_tables out;
    for (std::size_t index = 0; index < names->size(); ++index) {
        const auto parts = numbers_from(numbers[index], 2);
        if (!parts) return wrong("ids");
        out.tables.push_back(
            {.name = std::move((*names)[index]), .id = parts->front(), .since = parts->back()});
    }
    if (!take_shapes(from, out)) return wrong("shapes");
    if (!take_shape_members(from["key_indexes"], {&table_shape::key_origin, &table_shape::key_file},
                            out))
        return wrong("key_indexes");
    if (!take_shape_members(from["attributes"], {&table_shape::attributes}, out))
        return wrong("attributes");
    std::ranges::sort(out.tables);
    const auto listed_at = small(from, "listed_at");
    if (!listed_at) return wrong("listed_at");
    out.listed_at = *listed_at;
    const auto rules = small(from, "rules");
    if (!rules) return wrong("rules");
    out.rules = *rules;
    out.filter = from["filter"].string();
    if (!from["hidings"].is_null()) out.hidings = texts_in(from["hidings"]);
    out.namings = texts_in(from["topics"]).value_or(std::vector<std::string>());
    for (const auto& each : texts_in(from["added"]).value_or(std::vector<std::string>())) {
        const auto id = base::parse_number<std::uint64_t>(each);
        if (!id) return wrong("added");
        out.added.push_back(static_cast<oid>(*id));
    }
    return out;
}

std::expected<slot_claim, std::string> claim_from(const json::value& from) {
    auto slot = text_in(from["slot"]);
    if (!slot) return wrong("slot");
    const auto system = base::parse_number<std::uint64_t>(from["system_id"].string());
    if (!system) return wrong("system_id");
    const auto stored = lsn_from(from["stored_lsn"].string());
    if (!stored) return wrong("stored_lsn");
    return slot_claim{.slot = std::move(*slot), .system_id = *system, .stored = *stored};
}

std::optional<table_layout> layout_from(const json::value& from) {
    const auto numbers = numbers_from(from["state"].string(), 4);
    auto key = texts_in(from["key"]);
    if (!numbers || !key || !from["columns"].is_object()) return std::nullopt;
    const auto& parts = *numbers;
    if (parts[1] > INT16_MAX || parts[3] > std::to_underlying(owed_repair::truncate_and_back_fill))
        return std::nullopt;
    table_layout out = {.id = parts[0],
                        .key = std::move(*key),
                        .last_number = static_cast<std::int16_t>(parts[1]),
                        .types = std::string(from["types"].string()),
                        .checksum = std::string(from["checksum"].string()),
                        .count = parts[2],
                        .owed = static_cast<owed_repair>(parts[3]),
                        .schema = std::string(from["schema"].string())};
    out.redefined = from["redefined"].string();
    for (const auto& each : from["former_names"].items())
        out.former_names.emplace_back(each.string());
    for (const auto& each : from["links"].items())
        out.links.push_back(static_cast<std::uint32_t>(each.integer().value_or(0)));
    for (const auto& each : from["parents"].items())
        out.parents.push_back(static_cast<oid>(each.integer().value_or(0)));
    for (const auto& [name, content] : from["columns"].members()) {
        const auto number = number_in(content).value_or(-1);
        if (number < 0 || number > out.last_number) return std::nullopt;
        out.columns.push_back({name, static_cast<std::int16_t>(number)});
    }
    return out;
}

// What cannot be read is adopted again.
record_forms forms_from(const json::value& from) {
    constexpr std::size_t fixed_parts = 4;
    record_forms out;
    if (!from.is_object()) return out;
    for (const auto& [name, content] : from.members()) {
        const auto text = content.string();
        const auto count = static_cast<std::size_t>(std::ranges::count(text, ':')) + 1;
        const auto parts = numbers_from(text, count);
        if (!parts || count < fixed_parts) continue;
        out[name] = {.options = (*parts)[0],
                     .key = (*parts)[1],
                     .skipped = (*parts)[2],
                     .is_exact = (*parts)[3] != 0,
                     .hidden = {parts->begin() + fixed_parts, parts->end()}};
    }
    return out;
}

json::value json_of(const record_forms& forms) {
    auto out = json::value::object();
    for (const auto& [name, each] : forms) {
        number_list numbers = {each.options, each.key, each.skipped, each.is_exact ? 1U : 0U};
        numbers.insert(numbers.end(), each.hidden.begin(), each.hidden.end());
        out.set(name, numbers_text(numbers));
    }
    return out;
}

std::map<std::string, bool> flags_from(const json::value& from) {
    std::map<std::string, bool> out;
    if (!from.is_object()) return out;
    for (const auto& [name, flag] : from.members())
        out[name] = flag.is_true();
    return out;
}

json::value json_of(const std::map<std::string, bool>& flags) {
    auto out = json::value::object();
    for (const auto& [name, flag] : flags)
        out.set(name, flag);
    return out;
}

std::expected<earlier_events, std::string> earlier_from(const json::value& from) {
    const auto next = small(from, "snapshot");
    if (!next || *next > std::to_underlying(earlier_events::snapshot::replaces))
        return wrong("snapshot");
    earlier_events out = {.next = static_cast<earlier_events::snapshot>(*next),
                          .flaw = std::string(from["flaw"].string()),
                          .forms = forms_from(from["records"])};
    out.reports_unrepaired = from["reports_unrepaired"].is_true();
    out.has_own_defaults = from["own_defaults"].is_true();
    out.unrepaired = flags_from(from["unrepaired"]);
    out.unfinished = flags_from(from["unfinished"]);
    return out;
}

}  // namespace

std::string layout_partition(const std::string& table) {
    return stored_text(json::value::object({{"source", "postgres-definition"}, {"table", table}}));
}

std::string offset_of(const table_layout& layout) {
    auto columns = json::value::object();
    for (const auto& each : layout.columns)
        columns.set(each.name, each.number);
    auto out = json::value::object();
    out.set("version", offset_version);
    out.set("state", numbers_text({layout.id, static_cast<std::uint32_t>(layout.last_number),
                                   layout.count, std::to_underlying(layout.owed)}));
    out.set("columns", std::move(columns));
    out.set("key", json::value::array_of(layout.key));
    out.set("types", layout.types);
    out.set("checksum", layout.checksum);
    if (!layout.schema.empty()) out.set("schema", layout.schema);
    if (!layout.parents.empty()) out.set("parents", json::value::array_of(layout.parents));
    if (!layout.redefined.empty()) out.set("redefined", layout.redefined);
    if (!layout.former_names.empty())
        out.set("former_names", json::value::array_of(layout.former_names));
    if (!layout.links.empty()) out.set("links", json::value::array_of(layout.links));
    return stored_text(out);
}

std::string offset_of(const position& from) {
    auto out = json::value::object();
    out.set("version", offset_version);
    out.set("lsn", to_text(from.at));
    if (from.transaction != 0) out.set("txid", from.transaction);
    if (from.committed_us != 0) out.set("ts_usec", from.committed_us);
    if (from.system_id != 0) out.set("system_id", std::to_string(from.system_id));
    if (from.database != 0) out.set("database_oid", from.database);
    if (from.timeline != 0) out.set("timeline", from.timeline);
    if (!from.slot.empty()) out.set("slot", from.slot);
    if (from.slot_begin.is_set()) out.set("slot_lsn", to_text(from.slot_begin));
    out.set("snapshot", to_text(from.snapshot));
    put_place(out, from.snapshot_at);
    if (!from.backfill.empty()) out.set("backfill", from.backfill);
    if (!from.backfill_kinds.empty()) out.set("backfill_kinds", from.backfill_kinds);
    if (!from.signals.empty()) out.set("signals", from.signals);
    out.set("records", from.records);
    if (from.publication_id != 0) {
        out.set("publication", from.publication);
        out.set("publication_oid", from.publication_id);
    }
    if (from.distinct_keys) out.set("distinct_keys", 1);
    if (from.has_debezium_defaults) out.set("debezium_defaults", 1);
    if (from.delivered.transaction != 0) {
        out.set("delivered_txid", from.delivered.transaction);
        out.set("delivered_lsn", to_text(from.delivered.last));
        out.set("delivered_count", from.delivered.count_at_last);
        out.set("delivered_offset", from.delivered.offset);
    }
    return stored_text(out);
}

std::string offset_of(const known_tables& tables) {
    auto names = json::value::array();
    auto ids = json::value::array();
    auto added = json::value::array();
    auto shapes = json::value::array();
    auto key_indexes = json::value::array();
    auto attributes = json::value::array();
    for (const auto& each : tables.tables) {
        names.push_back(each.name);
        ids.push_back(numbers_text({each.id, each.since}));
        shapes.push_back(shape_text(each.shape));
        key_indexes.push_back(numbers_text({each.shape.key_origin, each.shape.key_file}));
        attributes.push_back(std::to_string(each.shape.attributes));
    }
    for (const auto each : tables.added)
        added.push_back(std::to_string(each));
    auto out = json::value::object();
    out.set("version", offset_version);
    out.set("tables", std::move(names));
    out.set("ids", std::move(ids));
    out.set("listed_at", tables.listed_at);
    out.set("filter", tables.filter);
    if (!tables.namings.empty()) out.set("topics", json::value::array_of(tables.namings));
    if (tables.hidings) out.set("hidings", json::value::array_of(*tables.hidings));
    if (tables.rules != 0) out.set("rules", tables.rules);
    if (!tables.added.empty()) out.set("added", std::move(added));
    const auto has_shape = [](const known_table& each) { return each.shape != table_shape(); };
    if (std::ranges::any_of(tables.tables, has_shape)) out.set("shapes", std::move(shapes));
    const auto has_key = [](const known_table& each) { return each.shape.key_origin != 0; };
    if (std::ranges::any_of(tables.tables, has_key)) out.set("key_indexes", std::move(key_indexes));
    const auto has_composite = [](const known_table& each) { return each.shape.attributes != 0; };
    if (std::ranges::any_of(tables.tables, has_composite))
        out.set("attributes", std::move(attributes));
    if (const auto& shape = tables.publication; shape.id != 0)
        out.set("publication_shape",
                numbers_text({shape.id, shape.written_by, shape.operations, shape.others}));
    return stored_text(out);
}

std::string offset_of(const ruled_columns& columns) {
    // Grouped by name, because all partitions of a table share one.
    std::map<column_name, std::vector<std::string>> ids;
    for (const auto& [id, names] : columns.names) {
        for (const auto& name : names)
            ids[name].push_back(numbers_text({id.table, static_cast<std::uint32_t>(id.number)}));
    }
    auto groups = json::value::array();
    for (const auto& [name, of_name] : ids) {
        auto group = json::value::array();
        for (const auto* part : {&name.schema, &name.table, &name.column})
            group.push_back(*part);
        for (const auto& each : of_name)
            group.push_back(each);
        groups.push_back(std::move(group));
    }
    auto out = json::value::object();
    out.set("version", offset_version);
    out.set("columns", std::move(groups));
    if (!columns.key_secret.empty()) out.set("key_secret", columns.key_secret);
    return stored_text(out);
}

std::string offset_of(const slot_claim& claim) {
    auto out = json::value::object();
    out.set("version", offset_version);
    out.set("slot", claim.slot);
    out.set("system_id", std::to_string(claim.system_id));
    out.set("stored_lsn", to_text(claim.stored));
    return stored_text(out);
}

std::string offset_of(const earlier_events& events) {
    if (events == earlier_events()) return {};
    auto out = json::value::object({{"version", offset_version},
                                    {"snapshot", std::int64_t{std::to_underlying(events.next)}},
                                    {"flaw", events.flaw}});
    if (!events.forms.empty()) out.set("records", json_of(events.forms));
    if (events.reports_unrepaired) out.set("reports_unrepaired", true);
    if (events.has_own_defaults) out.set("own_defaults", true);
    if (!events.unrepaired.empty()) out.set("unrepaired", json_of(events.unrepaired));
    if (!events.unfinished.empty()) out.set("unfinished", json_of(events.unfinished));
    return stored_text(out);
}

std::expected<stored_position, std::string> take_positions(std::span<const weir_position> from) {
    stored_position out;
    for (const auto& each : from) {
        const auto taken = take_position(sdk::view(each.partition), sdk::view(each.offset), out);
        if (!taken) return std::unexpected(taken.error());
    }
    return out;
}

std::expected<bool, std::string> take_position(std::string_view partition, std::string_view offset,
                                               stored_position& into) {
    const auto which = parse_object(partition);
    if (!which) return false;
    const bool is_claim = (*which)["source"].string() == "postgres-slot";
    const bool is_columns = (*which)["source"].string() == "postgres-columns";
    const bool is_layout = (*which)["source"].string() == "postgres-definition";
    const bool is_earlier = (*which)["source"].string() == "postgres-earlier";
    const bool is_log = (*which)["source"].string() == "postgres";
    if (!is_claim && !is_columns && !is_layout && !is_earlier && !is_log) return false;
    const auto given = parse_object(offset);
    if (given) {
        if (auto known = check_version(*given); !known) return std::unexpected(known.error());
    }
    if (is_earlier) {
        auto earlier = given ? earlier_from(*given) : wrong("snapshot");
        if (!earlier) return std::unexpected(std::move(earlier.error()));
        into.earlier = std::move(*earlier);
        return true;
    }
    if (is_layout) {
        auto layout = given ? layout_from(*given) : std::nullopt;
        if (!layout) return wrong("postgres-definition");
        into.layouts[std::string((*which)["table"].string())] = std::move(*layout);
        return true;
    }
    if (is_columns) {
        auto columns = given ? columns_from(*given) : wrong("columns");
        if (!columns) return std::unexpected(std::move(columns.error()));
        into.columns = std::move(*columns);
        return true;
    }
    if (is_claim) {
        auto claim = given ? claim_from(*given) : wrong("slot");
        if (!claim) return std::unexpected(std::move(claim.error()));
        into.claim = std::move(*claim);
        return true;
    }
    if ((*which)["part"].string() == "tables") {
        auto tables = given ? tables_from(*given) : wrong("tables");
        if (!tables) return std::unexpected(std::move(tables.error()));
        into.tables = std::move(*tables);
        return true;
    }
    if (!given) return wrong("lsn");
    auto log = log_from(*given);
    if (!log) return std::unexpected(std::move(log.error()));
    into.log = std::move(*log);
    return true;
}

}  // namespace weir::connectors::postgres
