// options: the settings of a source of type mysql, under Weir's and Debezium's names. Pure.
#pragma once

#include <chrono>

#include "connect/cdc/options/option_reader.hpp"
#include "connect/cdc/requests/signal_settings.hpp"
#include "connectors/mysql/model/table.hpp"
#include "connectors/mysql/server/dsn.hpp"

namespace weir::connectors::mysql {

enum class snapshot_mode : std::uint8_t { initial, always, never, initial_only, when_needed };

struct snapshot_settings {
    snapshot_mode mode = snapshot_mode::initial;
    std::uint64_t chunk_rows = 0;
    bool repairs = true;                                       // snapshot.repair
    cdc::table_filter only;                                    // snapshot.include.collection.list
    std::vector<std::pair<std::string, std::string>> filters;  // "database.table" and SQL

    bool reads(const table_name& name) const {
        return mode != snapshot_mode::never && only.selects(name.database, name.table);
    }
    // Empty: all rows.
    std::string filter_of(const table_name& name) const;
    std::string filter_digest(const table_name& name) const;
};

struct source_settings {
    std::string component;
    std::string data_dir;
    connection_settings login;
    std::uint32_t server_id = 0;  // 0: a random one
    cdc::table_filter tables;
    cdc::event_options events;
    bool distinct_keys = true;
    bool keys_have_schema = false;      // in their bytes, so another schema gives other keys
    bool has_key_steps = false;         // they may give a key to a table without one
    bool has_numeric_keys = false;      // a decimal in a key is a JSON number
    std::string key_form;               // the converter and the steps that shape the keys
    std::string row_form;               // the steps that hide values or drop records
    bool has_precise_unsigned = false;  // bigint.unsigned.handling.mode
    snapshot_settings snapshot;
    cdc::signal_settings signals;
    cdc::gap_action on_gap = cdc::gap_action::refuse;
    bool is_unordered = false;  // see sdk::unordered_setting
    bool rereads_cascades = false;
    bool reports_locked_writes = true;
    bool accepts_differences = false;
    std::chrono::milliseconds heartbeat{0};  // between records; 0: none
    std::uint64_t transaction_memory_bytes = 0;
    std::size_t batch_records_max = 0;  // 0: by bytes alone

    bool captures(const table_name& name) const;
    // Whether an exclusion matches the table, or the original of an online schema change's table.
    bool excludes_rows_of(const table_name& name) const;
    bool has_column_rules() const { return !events.columns.empty(); }
};

std::span<const sdk::option> option_table();

source_settings read_settings(const sdk::settings& from, const cdc::settings_problem& problem);

}  // namespace weir::connectors::mysql
