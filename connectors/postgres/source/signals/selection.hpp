// selection: finds the tables that a signal names, and their conditions. Pure.
#pragma once

#include "connectors/postgres/source/signals/signal.hpp"

namespace weir::connectors::postgres {

struct signal_selection {
    std::vector<const table_facts*> tables;  // in the signal's order, each once
    std::vector<std::string> conditions;     // for each table, not checked yet; empty: all rows
    std::vector<std::string> unmatched;      // data collections
    bool has_unused_filter = false;          // a table matches more than one
};

// A partitioned table stands for its captured partitions. The error is a sentence.
std::expected<signal_selection, std::string> select_tables(
    const parsed_signal& signal, const std::vector<const table_facts*>& captured);

}  // namespace weir::connectors::postgres
