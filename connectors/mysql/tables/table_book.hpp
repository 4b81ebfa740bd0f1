// table_book: the states of all tables, and which of them have changed. Pure.
#pragma once

#include <set>
#include <span>

#include "connectors/mysql/tables/table_state.hpp"

namespace weir::connectors::mysql {

class table_book {
  public:
    explicit table_book(std::vector<table_state> stored);

    // Null unless the table is present.
    table_state* find(const table_name& name);
    // Also returns an absent table.
    table_state* find_known(const table_name& name);
    // The table that gh-ost, pt-online-schema-change or LHM will replace by this one, or null.
    table_state* find_shadowed(const table_name& name);
    // Adds an absent table if there is none.
    table_state& entry(const table_name& name);
    std::map<table_name, table_state>& all() { return tables_; }
    const std::map<table_name, table_state>& all() const { return tables_; }

    // The table must be stored again.
    void note_change(const table_state& table) { changed_.insert(table.name); }
    // Likewise, and its presence, reads or difference have changed.
    void note_status(const table_state& table);
    // Likewise, and a read that is under way must begin again.
    void interrupt(table_state& table);
    // Queues a read, unless a waiting one includes it.
    void add_read(table_state& table, pending_read read);
    // Queues a truncate event and a read. They follow an unfinished read of the whole table,
    // because frequent cascades would otherwise keep every read from ending.
    void add_reread(table_state& table);

    // The tables with reads.
    const std::set<table_name>& queue() const { return queue_; }
    // Grows with each note_status().
    std::uint64_t status_version() const { return status_version_; }
    // Whether a read of rows was queued since the last call.
    bool take_new_load() { return std::exchange(has_new_load_, false); }
    bool has_new_load() const { return has_new_load_; }
    bool has_changes() const { return !changed_.empty(); }
    std::set<table_name> take_changes() { return std::exchange(changed_, {}); }

  private:
    std::map<table_name, table_state> tables_;
    std::set<table_name> changed_;
    std::set<table_name> queue_;
    std::uint64_t status_version_ = 1;
    bool has_new_load_ = false;
};

}  // namespace weir::connectors::mysql
