// record_table: turns records in the form WEIR_FORM_ROWS into the rows of files with typed columns.
// It remembers the columns that each topic has had, so that its files agree. Keys are bytes. Pure.
//
// docs/LAKE.md has the rules.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "connect/data/toast_placeholder.hpp"
#include "connect/files/table/key_watch.hpp"
#include "connect/files/table/shredder.hpp"
#include "connect/files/table/table_options.hpp"

namespace weir::connect::files {

class record_table {
  public:
    // A layout with what is needed to write it. Valid as long as the table.
    struct file_columns;
    using columns_pointer = std::shared_ptr<file_columns>;

    explicit record_table(table_options options);
    ~record_table();

    void start_batch() { ++batch_; }
    // Whether the record is no row at all, such as the tombstone after a delete event. Call it for
    // each record, in order.
    bool skips(const weir_record& record);
    // Whether the record may lack columns that later ones have, and no complete row has come yet.
    bool is_premature(const weir_record& record);
    // Whether such a record is good, so that it can be appended later.
    bool accepts(const weir_record& record);
    // The columns for a new file: those of the topic, widened to fit this record.
    columns_pointer columns_for(const weir_record& record);
    static const table_layout& layout_of(const file_columns& columns);
    static column_batch empty_batch(const file_columns& columns);

    enum class verdict : std::uint8_t { added, bad, needs_columns };
    // Appends a row unless the verdict is another than `added`.
    verdict append(const weir_record& record, file_columns& columns, column_batch& into);
    // Of the last bad record.
    const std::string& reason() const { return reason_; }

    std::uint64_t unfit_count() const { return unfit_count_; }
    // Warns of the members in `schema` that no record has had so far.
    void note_missing_members();
    // Each warning is returned once.
    std::vector<std::string> take_warnings() { return std::exchange(warnings_, {}); }

  private:
    struct record_shape;
    struct row_plan;
    struct topic_state {
        columns_pointer columns;
        const weir_schema* latest_schema = nullptr;
        bool has_complete_row = false;
        key_watch keys;
        std::uint64_t asked_in_batch = 0;
        struct delete_event {
            std::int64_t offset = 0;
            std::string key;
        };
        std::map<std::int32_t, delete_event> last_deletes;                         // by partition
        std::map<std::string, std::pair<data::encoding, std::int16_t>> key_types;  // with the scale
    };

    topic_state& state_of(const weir_record& record);
    table_layout wanted_layout(const record_shape& shape, const table_layout* known);
    record_shape shape_of(const weir_record& record);
    row_plan& plan_for(const record_shape& shape, file_columns& columns);
    void plan_columns(const record_shape& shape, const file_columns& columns, row_plan& plan);
    bool append_row(const weir_record& record, const weir_value& row, row_plan& plan,
                    column_batch& into);
    bool accepts_unfit(const weir_record& record, const column& to, value_fit fit);
    weir_value without_placeholders(const weir_value& row);
    bool hides_unchanged(const table_layout& layout);
    bool hides_delete(const weir_record& record, const record_shape& shape,
                      const table_layout& layout);
    void warn_of_text_columns(const table_layout& part, const table_layout& merged);
    void warn_of_names(const table_layout& layout);
    void warn_of_record(const weir_record& record, const row_plan& plan);
    void compare_with_key(const weir_record& record, const weir_value& row, const row_plan& plan);
    void hide_changed_keys(const weir_record& record);
    void warn_of_hidden_key(const std::string& name);
    void warn(const std::string& subject, std::string text);

    table_options options_;
    columns_pointer fixed_columns_;  // of `schema`
    std::map<std::string, topic_state> topics_;
    std::pair<const std::string, topic_state>* last_topic_ = nullptr;
    const weir_schema* placeholder_schema_ = nullptr;
    data::toast_placeholder placeholder_;  // of that schema
    shredder shredder_;
    data::arena memory_;  // of one record
    std::vector<weir_value> unchanged_;
    std::vector<std::pair<std::size_t, std::size_t>> row_begins_;  // in each leaf
    std::string reason_;
    std::uint64_t batch_ = 1;
    std::uint64_t unfit_count_ = 0;
    std::set<std::string> warned_;
    std::vector<std::string> warnings_;
};

}  // namespace weir::connect::files
