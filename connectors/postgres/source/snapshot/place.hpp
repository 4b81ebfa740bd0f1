// place: how far a snapshot has got, as the position keeps it, so that another one reads the rest
// (README.md, "When it is interrupted"). Pure data.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

namespace weir::connectors::postgres {

// Of a table's rows those were given that stand in pages before `before`, but for rows that were
// written by transactions which the snapshot did not see; while the table has the same file.
struct given_pages {
    std::int64_t before = 0;  // 0: none
    std::uint32_t file = 0;   // pg_relation_filenode()
    std::uint32_t since = 0;  // it did not see this transaction and later ones,
    std::string unseen;       // nor these: "745,747"

    bool operator==(const given_pages&) const = default;
};

// Tables are read in the order of schema and name: those before this one were given whole.
struct snapshot_place {
    std::string schema;
    std::string table;  // empty: nothing was given
    given_pages pages;

    bool is_behind(std::string_view other_schema, std::string_view other_table) const {
        return std::tie(other_schema, other_table) <
               std::tuple<std::string_view, std::string_view>(schema, table);
    }
    bool operator==(const snapshot_place&) const = default;
};

}  // namespace weir::connectors::postgres
