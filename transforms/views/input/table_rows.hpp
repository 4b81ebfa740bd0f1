// table_rows: the current rows of an input that is a table, by their key. They supply the old row
// of a change and unchanged TOAST values, and a rebuild starts from them. Pure.
#pragma once

#include "transforms/views/dataflow.hpp"
#include "transforms/views/input/row_reader.hpp"

namespace weir::transforms::views {

class table_rows {
  public:
    struct setup {
        run_context& in;
        row_reader& reader;
        const shape_tracker& tracker;
        std::size_t input;
        std::uint16_t space;
    };
    explicit table_rows(const setup& with);

    // `flow` is null while a rebuild is due. The error makes the record a bad one.
    result<void> upsert(const input_record& record, dataflow* flow);
    void remove(const input_record& record, dataflow* flow);
    void remove_all(dataflow* flow);
    // Both leave the stored rows as they are. `progress` may be null.
    void add_all_to(dataflow& flow, data::result_listener* progress);
    void take_all_from(dataflow& flow);

    // To find rows whose records are no longer in the topic.
    void mark_found(const input_record& record);
    std::int64_t remove_unmarked(dataflow* flow);
    bool has_unmarked() const;
    void erase_marks();

  private:
    // Sets `key_`, and returns a copy of its row.
    std::optional<std::string_view> find(const input_record& record);
    laid_out_row read(std::string_view bytes);
    std::optional<input_cells> cells_of(std::optional<std::string_view> bytes);
    void fill_unchanged(const laid_out_row& row, std::size_t index, const laid_out_row& before);

    run_context& in_;
    row_reader& reader_;
    const shape_tracker& tracker_;
    std::size_t input_;
    std::string prefix_;
    std::string key_;
    std::string bytes_;
};

}  // namespace weir::transforms::views
