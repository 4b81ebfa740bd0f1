// task_state: what the parts of a task share. Only the task's thread uses it.
#pragma once

#include <atomic>

#include "connect/cdc/events/event_writer.hpp"
#include "connect/sdk/host.hpp"
#include "connectors/mysql/server/binlog_feed.hpp"
#include "connectors/mysql/server/charset_catalog.hpp"
#include "connectors/mysql/server/rival_watch.hpp"
#include "connectors/mysql/source/dialect.hpp"
#include "connectors/mysql/source/options.hpp"
#include "connectors/mysql/source/position.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"
#include "connectors/mysql/tables/table_book.hpp"

namespace weir::connectors::mysql {

struct task_counts {
    std::uint64_t changes = 0;
    std::uint64_t transactions = 0;
    std::uint64_t erroneous = 0;
    std::uint64_t read_rows = 0;
    std::int64_t last_commit_us = 0;
    std::int64_t last_event_us = 0;
};

struct task_state {
    sdk::host host;
    source_settings settings;
    position stored;
    table_book tables;

    std::unique_ptr<session> server = {};  // for the catalog; null while the source is closed
    server_facts facts = {};               // of the moment of connecting
    charset_catalog charsets = {};
    rival_watch rivals = {};  // outlasts a connection, so that a failover does not wait for it
    // Options that do not fit the tables.
    std::map<std::string, cdc::name_pattern> rule_problems = {};  // with the unused rule
    std::map<std::string, cdc::table_filter::entry> missing_tables =
        {};  // by the text of the finding
    std::map<table_name, std::string> key_problems = {};
    std::string cascade_problem = {};
    std::string signal_problem = {};
    std::string filter_problem = {};          // binlog_do_db may hide a database
    std::string grant_problem = {};           // the user may read no table of a pattern
    std::vector<std::string> grants = {};     // before `listed_tables` was read
    std::set<table_name> listed_tables = {};  // the captured ones, when connecting
    bool may_hide_tables = false;             // by the grants, or by a filter of the binlog

    event_origin origin = {};
    std::unique_ptr<cdc::event_writer> writer = {};
    bool has_moved = false;  // to another server or offset; see late_changes.hpp
    std::int64_t now_us = 0;
    std::size_t batch_bytes_max = 0;
    task_counts counts = {};
    std::atomic<bool> is_stopping = false;  // set by another thread

    // A further session on the server of `facts`.
    result<std::unique_ptr<session>> open_session() const {
        return open_same_server(settings.login, server->address(), facts.identity(),
                                binlog_feed::silence_max);
    }
    // Adds a lasting problem of the whole source. The log also has those beyond the first few.
    void note_doubt(const std::string& text) {
        constexpr std::size_t size_max = 2000;
        if (stored.doubt.contains(text)) return;
        host.warn(text);
        constexpr std::string_view more = "; the log has more";
        if (stored.doubt.size() < size_max)
            stored.doubt.append(stored.doubt.empty() ? "" : "; also, ").append(text);
        else if (!stored.doubt.ends_with(more))
            stored.doubt += more;
    }
    void note_unlogged_period() {
        note_doubt(
            "the topics may lack changes, because the server has not logged all of them for a "
            "while; `weir verify` shows whether they do");
    }
    bool hides_columns() const {
        return mysql::hides_columns(settings.events.columns, tables.all());
    }
    binlog_place statement_place() const { return {file_number(origin.file), origin.offset}; }
    cdc::change_place place() const { return {.at = lsn_of(statement_place()), .now_us = now_us}; }
    bool is_batch_full() const {
        return writer->bytes() >= batch_bytes_max ||
               (settings.batch_records_max != 0 &&
                writer->records().size() >= settings.batch_records_max);
    }
};

}  // namespace weir::connectors::mysql
