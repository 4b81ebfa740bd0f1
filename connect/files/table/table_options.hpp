// table_options: how a sink chooses its columns. Pure.
#pragma once

#include <functional>

#include "connect/files/table/table_layout.hpp"
#include "connect/sdk/settings.hpp"

namespace weir::connect::files {

struct table_options {
    std::optional<table_layout> schema;  // nothing: the types of the records
    std::vector<record_field> fields;    // not empty: the row is the column `value`
    column numeric;
    bool rejects_unfit = false;
    bool writes_tombstones = true;
    bool separates_topics = true;  // false: the files of all topics have the same columns
    std::vector<std::string> directory_columns = {};  // that readers take from the path
    // Whether the pipeline may change this member of the current record's row. May be empty.
    std::function<bool(std::string_view member)> may_change = {};
};

// Each has an option and what is wrong with it.
using option_findings = std::vector<std::pair<std::string, std::string>>;

// Reads the options `schema`, `numeric` and `unfit`.
void read_column_options(const sdk::settings& from, table_options& into, option_findings& errors,
                         option_findings& warnings);

}  // namespace weir::connect::files
