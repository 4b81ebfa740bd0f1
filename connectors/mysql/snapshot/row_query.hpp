// row_query: the SQL that reads a table in the order of its key, and the conversion of its rows to
// the cells that the binlog gives for them. Pure.
#pragma once

#include <span>

#include "connectors/mysql/model/row_flaws.hpp"
#include "connectors/mysql/server/catalog.hpp"
#include "connectors/mysql/values/charset.hpp"

namespace weir::connectors::mysql {

// For a row that row_query::read_cells() refuses.
inline constexpr auto unreadable_value_text =
    "the server has sent a value that does not fit its column's type. If the table has large JSON "
    "values, raise the server's max_allowed_packet above the length of their text";

// The cells and keys have each TIMESTAMP in UTC in either case.
enum class session_zone : std::uint8_t { utc, other };

class row_query {
  public:
    // `charsets` has one for each column; null unless it is text.
    row_query(const table_name& name, described_table table, std::vector<const charset*> charsets,
              session_zone zone = session_zone::utc);

    const table_definition& definition() const { return table_.definition; }

    // The rows after the key `after`, or all if it is empty. `condition` is SQL, and may be empty.
    // A `limit` of 0 reads all rows, in any order.
    std::string sql(const std::vector<std::string>& after, const std::string& condition,
                    std::uint64_t limit) const;
    // Takes a row of that query. False if a value has an unexpected form.
    [[nodiscard]] bool read_cells(std::span<const std::string_view> row, std::span<cdc::cell> into,
                                  arena& memory, row_flaws& flaws) const;
    // Whether another row may have the same cells in these columns.
    bool is_ambiguous(std::span<const std::string_view> row,
                      std::span<const std::uint16_t> columns) const;
    // The row's key as SQL literals, and then its order. In another order, a read starts over.
    std::vector<std::string> key_of(std::span<const std::string_view> row) const;

  private:
    std::optional<std::string_view> cell_text(std::size_t index, std::string_view text,
                                              arena& memory, row_flaws& flaws) const;
    void choose_order();
    std::string order_sql(std::size_t part) const;
    std::string after_sql(const std::vector<std::string>& after) const;

    described_table table_;
    std::vector<const charset*> charsets_;
    session_zone zone_;
    std::string select_;
    std::string index_hint_;
    bool sorts_by_bytes_ = false;
    std::string order_;  // + or - for each column of the key, and b with sorts_by_bytes_
    std::vector<std::size_t> key_places_;  // in a row of the query
};

class charset_catalog;
// The `charsets` of a table. Blocks.
result<std::vector<const charset*>> charsets_of(const table_definition& table,
                                                charset_catalog& catalog, session& server);

}  // namespace weir::connectors::mysql
