// cascades: the foreign keys that change captured tables without row events. Pure.
#pragma once

#include <map>
#include <set>
#include <span>

#include "connectors/mysql/binlog/statement.hpp"

namespace weir::connectors::mysql {

class cascade_graph {
  public:
    struct effect {
        table_name table;
        std::string constraint;
    };

    void set_keys(const table_name& child, std::vector<cascading_key> keys);
    // Grows when any keys change.
    std::uint64_t version() const { return version_; }
    // The user may not read the table's keys, so only the stream shows them.
    void set_unreadable(const table_name& child, bool is_unreadable) {
        if (is_unreadable)
            unreadable_.insert(child);
        else
            unreadable_.erase(child);
    }
    const std::set<table_name>& unreadable() const { return unreadable_; }
    bool is_parent(const table_name& table) const { return children_.contains(table); }
    const std::set<table_name>& children_of(const table_name& parent) const;
    const std::map<table_name, std::vector<cascading_key>>& keys() const { return keys_; }

    // These return the tables that may have changed, also through further keys.
    std::vector<effect> after_delete(const table_name& parent) const;
    // Null: any column may have changed.
    std::vector<effect> after_update(const table_name& parent,
                                     const std::vector<std::string>* columns) const;
    // The columns whose update has effects.
    std::vector<std::string> referenced_columns(const table_name& parent) const;
    // The columns of its cascading keys.
    std::vector<std::string> referencing_columns(const table_name& child) const;

  private:
    struct walk;
    void follow(const table_name& parent, bool is_delete, const std::vector<std::string>* columns,
                walk& into) const;

    std::map<table_name, std::vector<cascading_key>> keys_;  // by child
    std::map<table_name, std::set<table_name>> children_;
    std::set<table_name> unreadable_;
    std::uint64_t version_ = 0;
};

}  // namespace weir::connectors::mysql
