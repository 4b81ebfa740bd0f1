#include "connectors/postgres/source/slot/position.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <utility>

#include "connectors/postgres/source/slot/json.hpp"

namespace weir::connectors::postgres {
namespace {

std::unexpected<std::string> wrong(std::string_view key) {
    return std::unexpected(
        "the stored position has no valid \"" + std::string(key) +
        "\"; correct it, or delete the position and drop the slot to start over with a snapshot");
}

std::optional<std::uint64_t> unsigned_from(std::string_view digits) {
    std::uint64_t out = 0;
    const auto* const begin = digits.data();
    const auto* const end = begin + digits.size();
    const auto read = std::from_chars(begin, end, out);
    if (read.ec != std::errc() || read.ptr != end) return std::nullopt;
    return out;
}

// An absent number is 0; one that does not fit is nothing.
std::optional<std::uint32_t> small(const json_object& from, std::string_view key) {
    const auto given = from.number(key).value_or(0);
    if (given < 0 || given > std::numeric_limits<std::uint32_t>::max()) return std::nullopt;
    return static_cast<std::uint32_t>(given);
}

bool take_place(const json_object& from, snapshot_place& into) {
    into.schema = from.text("snapshot_schema").value_or("");
    into.table = from.text("snapshot_table").value_or("");
    const auto file = small(from, "snapshot_file");
    const auto since = small(from, "snapshot_txid");
    into.pages.before = from.number("snapshot_page").value_or(0);
    if (!file || !since || into.pages.before < 0) return false;
    into.pages.file = *file;
    into.pages.since = *since;
    into.pages.unseen = from.text("snapshot_unseen").value_or("");
    // It becomes a part of a statement.
    return into.pages.unseen.find_first_not_of("0123456789,") == std::string::npos;
}

void put_place(json_writer& into, const snapshot_place& from) {
    if (from.table.empty()) return;
    into.put("snapshot_schema", from.schema);
    into.put("snapshot_table", from.table);
    if (from.pages.before == 0) return;
    into.put("snapshot_page", from.pages.before);
    into.put("snapshot_file", std::int64_t{from.pages.file});
    into.put("snapshot_txid", std::int64_t{from.pages.since});
    if (!from.pages.unseen.empty()) into.put("snapshot_unseen", from.pages.unseen);
}

// What a later release wrote may mean something else: nothing is taken from it.
std::expected<void, std::string> check_version(const json_object& from) {
    const auto version = from.number("version").value_or(1);
    if (version >= 1 && version <= offset_version) return {};
    return std::unexpected("the stored position has format version " + std::to_string(version) +
                           "; this release of Weir reads versions up to " +
                           std::to_string(offset_version) +
                           ": run the release that wrote it, or a newer one");
}

std::expected<position, std::string> log_from(const json_object& from) {
    position out;
    const auto at = lsn_from(from.text("lsn").value_or(""));
    if (!at) return wrong("lsn");
    out.at = *at;
    const auto transaction = small(from, "txid");
    if (!transaction) return wrong("txid");
    out.transaction = *transaction;
    out.committed_us = from.number("ts_usec").value_or(0);
    const auto system = unsigned_from(from.text("system_id").value_or("0"));
    if (!system) return wrong("system_id");
    out.system_id = *system;
    const auto timeline = small(from, "timeline");
    if (!timeline) return wrong("timeline");
    out.timeline = *timeline;
    out.slot = from.text("slot").value_or("");
    if (const auto begin = from.text("slot_lsn")) {
        const auto parsed = lsn_from(*begin);
        if (!parsed) return wrong("slot_lsn");
        out.slot_begin = *parsed;
    }
    const auto snapshot = snapshot_state_from(from.text("snapshot").value_or("none"));
    if (!snapshot) return wrong("snapshot");
    out.snapshot = *snapshot;
    if (!take_place(from, out.snapshot_at)) return wrong("snapshot_page");
    out.backfill = from.text("backfill").value_or("");
    const auto records = from.number("records").value_or(first_records);
    if (records < first_records || records > newest_records) return wrong("records");
    out.records = static_cast<std::uint32_t>(records);
    const auto publication = small(from, "publication_oid");
    if (!publication) return wrong("publication_oid");
    out.publication_id = *publication;
    out.publication = from.text("publication").value_or("");
    return out;
}

// "16385:745": the OID, and since when it is published.
std::optional<known_table> table_from(std::string name, std::string_view numbers) {
    const auto colon = numbers.find(':');
    if (colon == numbers.npos) return std::nullopt;
    const auto id = unsigned_from(numbers.substr(0, colon));
    const auto since = unsigned_from(numbers.substr(colon + 1));
    constexpr auto max = std::numeric_limits<std::uint32_t>::max();
    if (!id || !since || *id > max || *since > max) return std::nullopt;
    return known_table{.name = std::move(name),
                       .id = static_cast<oid>(*id),
                       .since = static_cast<std::uint32_t>(*since)};
}

std::expected<known_tables, std::string> tables_from(const json_object& from) {
    auto names = from.list("tables");
    if (!names) return wrong("tables");
    const auto numbers = from.list("ids").value_or(std::vector<std::string>(names->size(), "0:0"));
    if (numbers.size() != names->size()) return wrong("ids");
    known_tables out;
    for (std::size_t index = 0; index < names->size(); ++index) {
        auto each = table_from(std::move((*names)[index]), numbers[index]);
        if (!each) return wrong("ids");
        out.tables.push_back(std::move(*each));
    }
    std::ranges::sort(out.tables);
    const auto listed_at = small(from, "listed_at");
    if (!listed_at) return wrong("listed_at");
    out.listed_at = *listed_at;
    out.filter = from.text("filter").value_or("");
    for (const auto& each : from.list("added").value_or(std::vector<std::string>())) {
        const auto id = unsigned_from(each);
        if (!id) return wrong("added");
        out.added.push_back(static_cast<oid>(*id));
    }
    return out;
}

std::expected<slot_claim, std::string> claim_from(const json_object& from) {
    auto slot = from.text("slot");
    if (!slot) return wrong("slot");
    const auto system = unsigned_from(from.text("system_id").value_or(""));
    if (!system) return wrong("system_id");
    const auto stored = lsn_from(from.text("stored_lsn").value_or(""));
    if (!stored) return wrong("stored_lsn");
    return slot_claim{.slot = std::move(*slot), .system_id = *system, .stored = *stored};
}

}  // namespace

std::string offset_of(const position& from) {
    json_writer out;
    out.put("version", offset_version);
    out.put("lsn", to_text(from.at));
    if (from.transaction != 0) out.put("txid", std::int64_t{from.transaction});
    if (from.committed_us != 0) out.put("ts_usec", from.committed_us);
    if (from.system_id != 0) out.put("system_id", std::to_string(from.system_id));
    if (from.timeline != 0) out.put("timeline", std::int64_t{from.timeline});
    if (!from.slot.empty()) out.put("slot", from.slot);
    if (from.slot_begin.is_set()) out.put("slot_lsn", to_text(from.slot_begin));
    out.put("snapshot", to_text(from.snapshot));
    put_place(out, from.snapshot_at);
    if (!from.backfill.empty()) out.put("backfill", from.backfill);
    out.put("records", std::int64_t{from.records});
    if (from.publication_id != 0) {
        out.put("publication", from.publication);
        out.put("publication_oid", std::int64_t{from.publication_id});
    }
    return out.take();
}

std::string offset_of(const known_tables& tables) {
    std::vector<std::string> names;
    std::vector<std::string> ids;
    std::vector<std::string> added;
    names.reserve(tables.tables.size());
    ids.reserve(tables.tables.size());
    added.reserve(tables.added.size());
    for (const auto& each : tables.tables) {
        names.push_back(each.name);
        ids.push_back(std::to_string(each.id) + ":" + std::to_string(each.since));
    }
    for (const auto each : tables.added)
        added.push_back(std::to_string(each));
    json_writer out;
    out.put("version", offset_version);
    out.put("tables", names);
    out.put("ids", ids);
    out.put("listed_at", std::int64_t{tables.listed_at});
    out.put("filter", tables.filter);
    if (!added.empty()) out.put("added", added);
    return out.take();
}

std::string offset_of(const slot_claim& claim) {
    json_writer out;
    out.put("version", offset_version);
    out.put("slot", claim.slot);
    out.put("system_id", std::to_string(claim.system_id));
    out.put("stored_lsn", to_text(claim.stored));
    return out.take();
}

std::expected<bool, std::string> take_position(std::string_view partition, std::string_view offset,
                                               stored_position& into) {
    const auto which = json_object::parse(partition);
    if (!which) return false;
    const bool is_claim = which->text("source") == "postgres-slot";
    if (!is_claim && which->text("source") != "postgres") return false;
    const auto given = json_object::parse(offset);
    if (given) {
        if (auto known = check_version(*given); !known) return std::unexpected(known.error());
    }
    if (is_claim) {
        auto claim = given ? claim_from(*given) : wrong("slot");
        if (!claim) return std::unexpected(std::move(claim.error()));
        into.claim = std::move(*claim);
        return true;
    }
    if (which->text("part") == "tables") {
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
