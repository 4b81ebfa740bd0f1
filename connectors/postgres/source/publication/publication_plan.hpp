// publication_plan: what has to change in a publication so that it brings the captured tables, as
// far as it is ours to change (README.md, "A publication has an owner"). Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/model/known_table.hpp"
#include "connectors/postgres/source/options.hpp"

namespace weir::connectors::postgres {

struct publication_plan {
    std::vector<std::string> statements;  // in order
    std::vector<oid> added;               // members that Weir has added, once the statements ran
};

struct publication_situation {
    const std::vector<table_facts>& captured;  // of read_tables(), as mark_published() left them
    const std::optional<publication_facts>& found;
    const published_list& listed;
    const std::vector<oid>& added;  // members that Weir added before
    std::span<const known_table> known = {};
};
publication_plan plan_publication(const publication_settings& settings,
                                  const publication_situation& now);

bool has_identity(const table_facts& table);
// Whether Postgres rejects UPDATE and DELETE on the table once it is in this publication.
bool breaks_updates(const table_facts& table, const std::optional<publication_facts>& publication);

// What a DBA runs to publish the captured tables for which that is safe; empty: nothing.
std::string statement_for_owner(const publication_settings& settings,
                                const std::vector<table_facts>& captured,
                                const std::optional<publication_facts>& found);

// Takes into `tables` since when they are published.
void mark_published(const published_list& listed, std::vector<table_facts>& tables);

// Whether rows of partitions have the root's name, once the plan is carried out: a publication that
// is not ours says so itself.
bool publishes_via_root(const publication_settings& settings,
                        const std::optional<publication_facts>& found);

// The slots of other consumers that may use the publication.
std::vector<std::string> other_slots(const publication_settings& settings,
                                     const publication_facts& found);

// Whether its options are ours to set.
bool is_ours(const publication_settings& settings, const publication_facts& found);

}  // namespace weir::connectors::postgres
