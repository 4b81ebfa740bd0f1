// chunk_query: the statement that reads a back-fill's next chunk, and the cursor behind it. Pure.
//
// A cursor is the key of the last row; of a table without a key it is "", the file of the heap and
// the next page.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/source/snapshot/table_probe.hpp"

namespace weir::connectors::postgres {

// By which its rows are told apart: primary key, else the replica identity's index, else nothing.
std::vector<std::string> key_of(const table_facts& table);

struct chunk_query {
    std::string statement;
    std::vector<std::size_t> key;              // places of the key's columns; empty: by pages
    std::vector<std::string> cursor_by_pages;  // behind it, without a key
    bool is_last_by_pages = false;
    std::uint64_t rows_max = 0;  // fewer came: it was the last one
};

struct chunk_place {
    std::vector<std::string> after;  // empty: the beginning
    std::uint64_t rows = 0;          // at most so many
    std::string filter;              // empty: none
    std::string select;              // the user's own, to read from; empty: the table
    std::string file;                // pg_relation_filenode
    std::int32_t server_version = 0;
    // Of key_order; without it all is plain.
    std::vector<std::string> key_types = {};
    bool by_pages = false;  // though it has a key
};
// What chunks are read from.
probed_table source_of_chunks(const table_facts& table, const std::string& select);
chunk_query query_of_chunk(const table_facts& table, const chunk_place& place);

}  // namespace weir::connectors::postgres
