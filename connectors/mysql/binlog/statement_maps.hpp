// statement_maps: the table maps of the current statement, and the signs that MySQL has logged the
// wrong rows for them (README.md). Pure.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "connectors/mysql/model/table.hpp"

namespace weir::connectors::mysql {

struct table_interest {
    table_name name;
    bool is_wanted = false;  // its events are kept
    bool is_captured = false;
    std::string obstacle = {};  // why its rows cannot be read, as missing_rows::reason
    // Replaces it if the transaction has DDL, which outdates the stored definition.
    std::string obstacle_after_ddl = {};
};

// The wanted tables for which a transaction may lack rows, or have rows that were undone.
struct doubtful_tables {
    std::set<table_name> damaged = {};
    std::set<table_name> suspected = {};  // a harmless statement can leave the same events
};

class statement_maps {
  public:
    void add(std::uint64_t table_id, std::shared_ptr<const table_interest> table);
    // For each row event. Returns null if the table has no map.
    std::shared_ptr<const table_interest> find_for_rows(std::uint64_t table_id,
                                                        bool ends_statement);
    // At the commit. Without a GTID, a statement may mix tables with and without transactions.
    doubtful_tables take_doubts(bool has_gtid);
    void clear();

  private:
    bool has_repeated_maps() const;
    void add_wanted(std::set<table_name>& into) const;

    std::map<std::uint64_t, std::shared_ptr<const table_interest>> tables_;
    std::vector<std::uint64_t> new_ids_;  // of the maps since the last row event
    std::set<table_name> unended_;        // their statement has no last row event
    std::set<table_name> repeated_;       // their statement has all its maps repeatedly
};

}  // namespace weir::connectors::mysql
