// rows: reads the rows of a row event as cells. Pure.
#pragma once

#include <span>

#include "connectors/mysql/binlog/event.hpp"
#include "connectors/mysql/binlog/table_map.hpp"
#include "connectors/mysql/model/bytes.hpp"
#include "connectors/mysql/model/row_flaws.hpp"

namespace weir::connectors::mysql {

bool is_rows_event(event_type type);

struct rows_event {
    cdc::operation op = cdc::operation::create;
    std::uint64_t table_id = 0;
    bool ends_statement = false;
    bool may_omit_cascades = true;  // the server has not logged the changes of child rows
    bool has_all_columns = true;    // false unless binlog_row_image was FULL
    bool has_json_changes = false;
    bool is_compressed = false;
    std::uint64_t column_count = 0;
    std::string_view rows = {};
};
// Nothing if the event is damaged.
std::optional<rows_event> read_rows_event(const event& from);

// How to read a table's rows.
struct row_layout {
    std::vector<mapped_column> stored;
    table_definition definition = {};           // of the first columns of `stored`
    std::vector<const charset*> charsets = {};  // for each of these; null unless it is text
    std::vector<std::uint16_t> record_key = {};
    bool keeps_negative_zero = true;  // MariaDB stores it, but its queries return 0
};

class row_cursor {
  public:
    // The layout and the event's bytes must outlive the reading. False if they do not fit.
    [[nodiscard]] bool open(const rows_event& rows, const row_layout& layout);
    bool at_end() const { return from_.at_end(); }
    // Reads a row. The cells live until the next call. False if the row is damaged.
    [[nodiscard]] bool next();
    // Empty if the operation has no such image.
    std::span<const cdc::cell> before() const { return before_; }
    std::span<const cdc::cell> after() const { return after_; }
    // For an update. Different bytes of a character set may have the same text in Unicode.
    bool has_changed(std::size_t column) const;
    // Its lossy columns are those of after().
    const row_flaws& flaws() const { return flaws_; }

  private:
    void read_image(std::vector<cdc::cell>& into, bool may_have_changes);
    std::string_view read_value(std::size_t index, bool is_change);
    std::string_view read_string(std::size_t index);
    std::string_view read_json(std::size_t index, bool is_change);
    std::string_view read_labels(std::size_t index);
    std::string_view take_label(std::size_t index, std::size_t label);

    const row_layout* layout_ = nullptr;
    rows_event event_;
    byte_reader from_{{}};
    std::string inflated_;
    arena memory_;
    std::vector<cdc::cell> before_;
    std::vector<cdc::cell> after_;
    row_flaws flaws_;
    std::vector<std::string_view> documents_;  // by column: the binary JSON that was read last
    // By column: the bytes of a text before its conversion, in the last image and the one before.
    std::vector<std::string_view> stored_texts_;
    std::vector<std::string_view> former_texts_;
};

}  // namespace weir::connectors::mysql
