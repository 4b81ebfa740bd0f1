// row_reader: reads the rows of one input. A row keeps the columns and types it arrived with, its
// layout, and is converted to those of the plan when it is used. So a change of types rewrites no
// stored row, and a value that does not convert is an error only while its row exists. Pure.
#pragma once

#include <map>

#include "transforms/views/input/shape_tracker.hpp"

namespace weir::transforms::views {

struct row_layout {
    std::int64_t number = 0;
    data::typed_columns columns;
    // For the current plan.
    std::vector<value_type> types = {};
    std::vector<std::size_t> places = {};  // of the wanted columns; beyond the end if it lacks one
    std::vector<std::optional<int>> scales = {};  // to which a wanted column must be rounded
    bool is_as_wanted = false;
};

// A cell whose value is not known has the form of an unchanged one, with the reason.
struct laid_out_row {
    const row_layout* layout = nullptr;
    std::span<datum> cells = {};
};

class row_reader {
  public:
    explicit row_reader(const shape_tracker& tracker);
    ~row_reader();
    void write(std::string& to) const;
    void read(value_reader& from);

    // Whether the rows so far were read without a column that their records may have had.
    bool lacks_any(std::span<const input_column> columns) const;
    void forget_rows();
    // Without a plan, it reads all typed columns. `use` outlives the next call.
    void prepare(const input_use* use, data::stream_input input);

    result<laid_out_row> decode(const input_record& record, data::arena& memory);
    // Valid until the next decode() or forget_errors().
    std::span<const datum> convert(const laid_out_row& row, data::arena& memory);
    void forget_errors() {
        if (!errors_.empty()) errors_.clear();
    }
    // Null if there is none.
    const row_layout* layout(std::int64_t number) const;
    datum unknown_cell(std::string reason);
    // False: `in` has the error.
    static bool convert_value(sql::call_context& in, datum& value, sql::type from,
                              const value_type& to);

    // Whether write() has something new since the last call.
    bool take_changed() { return std::exchange(has_changed_, false); }
    void add_warnings(std::vector<sql::problem>& to) const;
    std::vector<sql::problem> missing_columns() const;
    std::vector<sql::problem> missing_members() const;

  private:
    struct schema_reader {
        sql::record_row row;
        const row_layout* layout = nullptr;
        std::vector<std::uint32_t> key_cells = {};  // which the key fills if the value lacks them
    };

    schema_reader& reader_for(const sql::schema_pointer& schema);
    name_list names_to_read(const sql::schema_pointer& schema);
    void map_layout(row_layout& of) const;
    datum absent_cell(const input_column& wanted, data::arena& memory);
    datum converted_cell(const laid_out_row& row, std::size_t index, data::arena& memory);

    const shape_tracker& tracker_;
    std::deque<row_layout> layouts_;
    name_list kept_;     // are read of every record
    name_list dropped_;  // typed columns that were not read of some record
    bool has_untyped_ = false;
    bool has_changed_ = false;

    const input_use* use_ = nullptr;
    data::stream_input input_ = data::stream_input::automatic;
    std::map<sql::schema_pointer, schema_reader> readers_;
    schema_reader* last_ = nullptr;
    std::deque<sql::unchanged_value> errors_;
    name_list absent_;  // wanted columns that a row has lacked
};

}  // namespace weir::transforms::views
