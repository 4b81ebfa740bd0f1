// findings: what is wrong with a server's settings, grants and tables, each with its remedy.
#pragma once

#include "connectors/mysql/server/catalog.hpp"
#include "connectors/mysql/server/server_facts.hpp"
#include "connectors/mysql/source/options.hpp"

namespace weir::connectors::mysql {

enum class severity : std::uint8_t {
    warning,
    stops_new_source,  // a running source notices in the stream if it does harm
    stops_source,
};

struct finding {
    severity is = severity::warning;
    std::string text;
    std::string_view option = "dsn";
    std::optional<cdc::name_pattern> unused_rule = {};  // it may still match a former name
    bool loses_changes = false;                // the binlog lacks those that are made meanwhile
    bool hides_tables = false;                 // the catalog or binlog may lack captured tables
    std::optional<table_name> unfit_key = {};  // the text is this table's key_problem()
    // It names a table or a database that does not exist.
    std::optional<cdc::table_filter::entry> misspelled = {};
};

// These are pure.
bool matches_any(const cdc::table_filter::entry& entry, std::span<const catalog_table> tables);
// Why a copy by the record key may lack rows; empty if that key is unique.
std::string key_problem(const table_name& name, const described_table& table,
                        const source_settings& settings);
std::vector<finding> setting_findings(const server_facts& facts, const source_settings& settings,
                                      std::span<const catalog_table> captured);

// These block.
// `account` is the user as GRANT names it.
std::string grant_advice(std::string_view privilege, const std::string& account);
result<std::string> read_account(session& server);
// Empty if the signal table exists, or none is set.
std::string find_signal_problem(session& server, const source_settings& settings);
// The patterns that match nothing. With `reads_columns`, also grants, columns, keys and cascades.
result<std::vector<finding>> table_findings(session& server, const server_facts& facts,
                                            const source_settings& settings,
                                            std::span<const catalog_table> captured,
                                            bool reads_columns);
// The patterns that match nothing, or whose tables the catalog may hide.
result<std::vector<finding>> pattern_findings(session& server, const source_settings& settings);
result<std::vector<catalog_table>> list_captured(session& server, const source_settings& settings);

}  // namespace weir::connectors::mysql
