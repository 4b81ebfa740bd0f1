// pattern_scope: which databases and tables a pattern may match, so that the source can test the
// user's grants on them. Pure.
#pragma once

#include <string>
#include <vector>

#include "connect/cdc/rules/name_pattern.hpp"
#include "connectors/mysql/model/table.hpp"

namespace weir::connectors::mysql {

// Whether a part of a pattern matches only one name.
bool is_literal_name(const std::string& part);

// The pattern's parts for the database and the table. In a database's part, * is any text.
table_name parts_of(const connect::cdc::table_filter::entry& entry);

// False only if the filter surely matches no table of the database.
bool may_match_database(const connect::cdc::table_filter& filter, const std::string& database);

// The database that Debezium's users mostly mean by an expression such as shop.*, which also
// matches longer names. Empty for other patterns.
std::string database_prefix(const connect::cdc::table_filter::entry& entry);

// Names that stand for all tables that the pattern may match: only a grant on all of those covers
// each name. No table or database has the name `unused`.
std::vector<table_name> sample_tables(const connect::cdc::table_filter::entry& entry,
                                      const std::string& unused);

}  // namespace weir::connectors::mysql
