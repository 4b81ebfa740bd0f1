#include "connectors/postgres/sink/table_clearing.hpp"

#include <utility>

#include "base/text/lists.hpp"
#include "connect/data/reload_headers.hpp"

namespace weir::connectors::postgres {

database_result<void> table_clearing::begin_load(table_feed& feed) {
    auto& table = *feed.table;
    auto& noted = *feed.noted;
    if (!std::exchange(noted.may_begin_load, false) || !noted.is_copy || !table.writer) return {};
    const auto& stored = table.writer->table();
    if (!options_.deletes || options_.inserts == insert_mode::update || tables_.is_shared(feed) ||
        !stored.is_table || !stored.missing_grants.empty() || !stored.uses_schema)
        return {};
    const auto is_empty = tables_.has_no_rows(table);
    if (!is_empty) return std::unexpected(is_empty.error());
    if (*is_empty) return {};
    const auto others = database_.has_notes()
                            ? read_other_writers(database_.session(), options_, noted.stored)
                            : writer_times();
    if (!others) return std::unexpected(others.error());
    if (!others->empty()) return {};
    if (options_.mirrors()) {
        host_.warn("table " + table.name.text() + " has rows before its first load; deleting them");
        tables_.notes().start_anew(noted);
        table.has_deleted = true;
        return table.writer->delete_all();
    }
    if (!stored.unique_indexes.empty()) return tables_.notes().note_filled(noted);
    return obstacle("table " + table.name.text() +
                    " has rows before its first load and no key, so the load would duplicate them; "
                    "run: DELETE FROM " +
                    stored.reference + "; or to keep them, set delete.enabled = false");
}

database_result<void> table_clearing::truncate(table_feed& feed, const weir_record& record) {
    auto& table = *feed.table;
    auto& noted = *feed.noted;
    const bool is_reload =
        connect::data::begins_snapshot(connect::data::row_form(record.value).event());
    if (is_reload) tables_.notes().set(noted, &table_note::follows_truncate);
    if (options_.truncates && !noted.note.has_several_writers) tables_.notes().mend(noted);
    if (!table.writer) {
        if (noted.note.is_written) tables_.notes().start_anew(noted);
        return {};
    }
    if (options_.truncates && noted.note.has_several_writers && noted.note.is_written) {
        tables_.notes().set(noted, &table_note::has_skipped_reload);
        return {};
    }
    // Before the first back-fill, as under a table's new name, the rows are not from this topic.
    const bool begins_copy = noted.may_begin_load && noted.is_copy && options_.deletes;
    if (is_reload && begins_copy && feed.outline && !feed.outline->key.empty())
        return begin_load(feed);
    const auto shard = options_.truncates ? tables_.shard_of(feed) : "";
    if (!shard) return std::unexpected(shard.error());
    // A new snapshot brings the rows again, so the sink can continue where it must not delete.
    if (!options_.truncates ||
        ((tables_.is_shared(feed) || !shard->empty()) && noted.is_copy && is_reload)) {
        if (noted.is_copy && noted.note.is_written)
            tables_.notes().set(noted, is_reload ? &table_note::has_skipped_reload
                                                 : &table_note::has_skipped_truncate);
        return {};
    }
    if (tables_.is_shared(feed))
        return obstacle(
            "a truncate in topic " + feed.stored.topic +
            " would also delete the rows that other topics wrote to table " + table.name.text() +
            "; set truncate.enabled = false, or if the sink no longer reads those topics, run "
            "`weir reset " +
            options_.name + "` or delete them from " + options_.state_schema + ".tables");
    if (!shard->empty())
        return obstacle(
            "a truncate in topic " + feed.stored.topic +
            " would also delete the rows that the sink " + *shard + " wrote to table " +
            table.name.text() +
            "; set truncate.enabled = false, or if that sink is gone, run: DELETE FROM " +
            state_table(options_, "sinks") + " WHERE sink = " + connection::literal(*shard) + ";");
    const auto obstacles = table.writer->table().obstacles({.has_events = true}, options_);
    if (!obstacles.empty()) return obstacle(base::join(obstacles, " "));
    if (auto checked = tables_.refuse_loop(feed, record); !checked) return checked;
    // The definition that follows may take the name from a parent, which must keep its rows.
    feed.awaits_truncate = true;
    const bool is_deferred = is_reload && !feed.outline && table.writer->table().is_partitioned &&
                             tables_.is_parent(table.name);
    return is_deferred ? database_result<void>() : tables_.finish_truncate(feed);
}

}  // namespace weir::connectors::postgres
