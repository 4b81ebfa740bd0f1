// removal: decides what happens to the slot and the publication of a source that is removed.
#pragma once

#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/source/options.hpp"
#include "connectors/postgres/source/slot/position.hpp"

namespace weir::connectors::postgres {

struct removal_verdict {
    std::optional<slot_facts> slot;  // none: there is no such slot
    std::string keeps_slot;          // why; empty: it is dropped
    bool has_publication = false;    // that Weir may have made
    std::string keeps_publication;   // why; empty: it is dropped
};

// Changes nothing. `stored` is null if the positions are unknown, or the source still runs.
database_result<removal_verdict> judge_removal(sql_session& on, const source_settings& settings,
                                               const stored_position* stored);

std::string drop_publication_statement(const source_settings& settings);

}  // namespace weir::connectors::postgres
