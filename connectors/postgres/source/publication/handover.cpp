#include "connectors/postgres/source/publication/handover.hpp"

#include <algorithm>

namespace weir::connectors::postgres {
namespace {

const published_table* find(const published_list& in, oid id) {
    const auto found = std::ranges::lower_bound(in.tables, id, {}, &published_table::id);
    return found != in.tables.end() && found->id == id ? &*found : nullptr;
}

// Of a position from before publications were stored, the former one has the slot's name by
// default.
database_result<std::optional<streamed_publication>> find_former(sql_session& on,
                                                                 const publication_facts& now,
                                                                 const position& stored) {
    const bool is_stored = stored.publication_id != 0;
    const auto key = is_stored ? std::to_string(stored.publication_id) : stored.slot;
    const auto got = on.query(std::string("SELECT oid, pubname FROM pg_publication WHERE ") +
                                  (is_stored ? "oid = $1::oid" : "pubname = $1"),
                              {key});
    if (!got) return std::unexpected(got.error());
    if (got->empty() || got->front().number<oid>("oid") == now.id) return std::nullopt;
    return streamed_publication{.id = got->front().number<oid>("oid"),
                                .name = got->front().string("pubname"),
                                .is_former = true,
                                .until = {},
                                .gap = {}};
}

}  // namespace

database_result<bool> may_be_newer(sql_session& on, const publication_facts& now,
                                   const std::string& slot) {
    const auto got = on.query(
        "SELECT age(p.xmin) < age(s.catalog_xmin) AS is_newer "
        "FROM pg_publication p, pg_replication_slots s "
        "WHERE p.oid = $1::oid AND s.slot_name = $2",
        {std::to_string(now.id), slot});
    if (!got) return std::unexpected(got.error());
    return !got->empty() && got->front().is_true("is_newer");
}

database_result<streamed_publication> choose_publication(sql_session& on,
                                                         const publication_facts& now,
                                                         const position& stored, bool is_missing) {
    streamed_publication out = {
        .id = now.id, .name = now.name, .is_former = false, .until = {}, .gap = {}};
    const bool is_known = stored.publication_id != 0;
    if (!is_missing && stored.publication_id == now.id) return out;
    if (!is_missing && !is_known) {
        const auto is_newer = may_be_newer(on, now, stored.slot);
        if (!is_newer) return std::unexpected(is_newer.error());
        if (!*is_newer) return out;
    }
    auto former = find_former(on, now, stored);
    if (!former) return std::unexpected(former.error());
    if (!*former) {
        if (!is_missing && !is_known) return out;
        if (stored.publication_id == now.id) {
            out.gap = "publication \"" + now.name +
                      "\" had another name for a while after the stored position " +
                      to_text(stored.at) + ": Postgres cannot send the changes of that time";
            return out;
        }
        out.gap = "publication \"" + now.name + "\" was created after the stored position " +
                  to_text(stored.at) +
                  ", and the previous publication no longer exists: changes made in " +
                  "between are missing";
        return out;
    }
    out = std::move(**former);
    const auto place = place_behind(on, now);
    if (!place) return std::unexpected(place.error());
    out.until = *place;
    return out;
}

database_result<std::optional<lsn>> place_behind(sql_session& on, const publication_facts& now) {
    // The place is read after the transactions.
    const auto is_over = on.query(
        "SELECT age(xmin) > age(pg_snapshot_xmin(pg_current_snapshot())::xid) AS is_over "
        "FROM pg_publication WHERE oid = $1::oid",
        {std::to_string(now.id)});
    if (!is_over) return std::unexpected(is_over.error());
    if (is_over->empty() || !is_over->front().is_true("is_over")) return std::nullopt;
    const auto place = on.query_row(
        "SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() "
        "ELSE pg_current_wal_lsn() END AS wal_now");
    if (!place) return std::unexpected(place.error());
    return place->log_position("wal_now");
}

database_result<std::set<std::string>> find_republished(sql_session& on, const std::string& former,
                                                        const std::string& now) {
    // Postgres 15 has added the row filter and the columns to this view.
    const auto got = on.query(
        "SELECT schemaname || '.' || tablename AS name FROM pg_publication_tables t "
        "WHERE pubname IN ($1, $2) GROUP BY 1 HAVING count(DISTINCT to_jsonb(t) - 'pubname') > 1",
        {former, now});
    if (!got) return std::unexpected(got.error());
    std::set<std::string> out;
    for (const auto& row : *got)
        out.insert(row.string("name"));
    return out;
}

database_result<void> hand_over(sql_session& on, const std::string& former, const std::string& now,
                                known_tables& tables) {
    const auto before = read_published(on, former);
    if (!before) return std::unexpected(before.error());
    const auto after = read_published(on, now);
    if (!after) return std::unexpected(after.error());
    const auto republished = find_republished(on, former, now);
    if (!republished) return std::unexpected(republished.error());
    for (auto& each : tables.tables) {
        const auto* was = find(*before, each.id);
        const auto* is = find(*after, each.id);
        if (was == nullptr || is == nullptr || was->published_since != each.since) continue;
        if (each.since == 0) continue;
        each.since = republished->contains(each.name) ? published_otherwise : is->published_since;
        each.shape.has_unpublished_rows = each.since == 0;
    }
    std::ranges::sort(tables.tables);
    return {};
}

}  // namespace weir::connectors::postgres
