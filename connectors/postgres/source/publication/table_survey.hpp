// table_survey: the tables that a source captures, and the publication that brings their changes,
// which is made and altered as far as it is ours. Blocking queries on the session given.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include "connect/sdk/host.hpp"
#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/source/open_failure.hpp"
#include "connectors/postgres/source/options.hpp"
#include "connectors/postgres/source/publication/column_memory.hpp"
#include "connectors/postgres/source/publication/findings.hpp"
#include "connectors/postgres/source/publication/known_tables.hpp"

namespace weir::connectors::postgres {

struct surveyed_tables {
    std::vector<table_facts> tables;  // of read_tables()
    bool via_root = false;            // rows of partitions have the root's name
    publication_facts publication;
    known_tables listed;      // when, by which filter, what was added; its tables are empty
    std::uint64_t state = 0;  // of state_of()
    definition_stamp stamp;
    std::vector<finding> findings;
    server_facts server;
    std::string user;
    // Empty unless a column has a type that the stream has not read yet; then it holds all types.
    type_map newer_types;
};

// Reads all that judge() needs, and changes nothing on the server.
database_result<server_survey> read_survey(const source_settings& settings, sql_session& on,
                                           column_memory& columns);

// What a source remembers from earlier surveys.
struct survey_history {
    const known_tables* known = nullptr;  // null: none are stored
    column_memory* columns = nullptr;
    bool has_position = false;
    bool is_forecast = false;  // the publication is neither created nor altered
};

// The tables of now, after those that came since were published. Fails with a retriable error while
// a finding makes the source wait.
std::expected<surveyed_tables, open_failure> survey_tables(const sdk::host& host,
                                                           const source_settings& settings,
                                                           sql_session& on,
                                                           const survey_history& history);

// The same tables as they are by now: a slot may have been waited for. Those that came meanwhile
// are for the next survey.
database_result<void> read_again(const source_settings& settings, sql_session& on,
                                 column_memory& columns, surveyed_tables& tables);

// Another number whenever a table that may be captured came, went, was altered, or is published
// in another way.
std::uint64_t state_of(const source_settings& settings, const published_list& listed);

}  // namespace weir::connectors::postgres
