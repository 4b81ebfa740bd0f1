// handover: from which publication a stream goes on when the configured one is not that of the
// position. A publication knows no change from before it was made: Postgres 17 ends such a stream,
// 18 leaves the changes out. So the former one is streamed up to a place behind which the new one
// has everything; where there is none, it is a gap.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/model/known_table.hpp"
#include "connectors/postgres/source/slot/position.hpp"

namespace weir::connectors::postgres {

struct streamed_publication {
    std::uint32_t id = 0;
    std::string name;
    bool is_former = false;
    // Of a former one: up to here. None: a transaction is open that began before the new one was
    // made; ask again.
    std::optional<lsn> until;
    std::string gap;  // why changes are missing; empty: none are
};
// `is_missing`: the server said that it does not know `now` at the position.
database_result<streamed_publication> choose_publication(sql_session& on,
                                                         const publication_facts& now,
                                                         const position& stored, bool is_missing);

// Whether the slot's place may lie before `now` was made (or altered: nothing tells them apart).
database_result<bool> may_be_newer(sql_session& on, const publication_facts& now,
                                   const std::string& slot);

// Where all transactions that began before `now` was made are over; none: one is not.
database_result<std::optional<lsn>> place_behind(sql_session& on, const publication_facts& now);

// A known_table::since that no publication has, so that the table is read again.
inline constexpr std::uint32_t published_otherwise = 2;
// The tables that have another row filter or column list in the new publication.
database_result<std::set<std::string>> find_republished(sql_session& on, const std::string& former,
                                                        const std::string& now);

// What was published by the former publication up to now, and is by `now`, was so all the time.
database_result<void> hand_over(sql_session& on, const std::string& former, const std::string& now,
                                known_tables& tables);

}  // namespace weir::connectors::postgres
