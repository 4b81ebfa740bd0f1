// statement_plan: one statement of a transform, bound to one schema. It decides which records a
// row, a change or a tombstone yields; README.md has the rules. Pure.
#pragma once

#include "connect/data/stream_transform.hpp"
#include "transforms/streams/avro_columns.hpp"
#include "transforms/streams/event_format.hpp"
#include "transforms/streams/key_headers.hpp"
#include "transforms/streams/target_check.hpp"

namespace weir::transforms::streams {

struct plan_input {
    const sql::decoded_record& record;
    sql::value_decoder& decoder;
    sql::evaluation in;
    std::vector<topic_record>& out;
};

class statement_plan {
  public:
    static result<std::unique_ptr<statement_plan>> bind(sql::select_statement syntax,
                                                        sql::topic_shape shape,
                                                        const data::stream_definition& options);

    // Results for the statement's own topic have an empty one.
    // `keys` is that of the statement, because a tombstone has another plan than its row.
    result<void> apply(const plan_input& input, key_headers& keys);
    sql::record_row& row() const { return source_->row(); }
    bool is_log() const { return is_log_; }
    // Whether it can remove a row from its output only by the key of its input.
    bool needs_input_key() const {
        return !is_log_ && !events_ && projection_.key_part() == nullptr;
    }
    // Replaces the results from `first` on by tombstones of their rows.
    result<void> turn_into_tombstones(const plan_input& input, std::size_t first);
    // Why its rows cannot be written as Avro. Tombstones and truncates still can.
    const std::optional<sql::problem>& avro_misfit() const { return avro_misfit_; }
    // See marked_key.hpp.
    std::string_view key_types() const { return key_types_of(projection_); }

  private:
    // Where an old row was written.
    struct former_row {
        topic_record record;
        bool is_certain = false;
        json columns = data::make_null();  // for events
    };

    statement_plan(std::unique_ptr<sql::row_source> source, projection columns)
        : source_(std::move(source)),
          projection_(std::move(columns)),
          targets_check_(projection_, source_->row()) {}
    result<data::typed_columns> bind_avro();
    void declare_types(data::typed_columns columns);
    void inherit(const plan_input& input);
    void add_types(const plan_input& input, topic_record& into) const;
    void add_key_headers(const plan_input& input, topic_record& into) const;
    void warn_of_clock();
    result<void> write_change(const plan_input& input);
    result<void> write_rows(const plan_input& input);
    result<void> write_event(const plan_input& input, row_cells row, topic_record& into);
    result<void> write_logged_event(const plan_input& input);
    result<void> find_former_rows(const plan_input& input, const json* object,
                                  sql::row_trust trust);
    void retract(const plan_input& input, std::size_t first);
    json columns_of(const plan_input& input, const json* object);

    std::unique_ptr<sql::row_source> source_;
    projection projection_;
    target_check targets_check_;
    std::optional<event_format> events_;
    std::optional<sql::problem> avro_misfit_;
    bool is_log_ = false;          // it reads _op or _before: each change is a row
    std::optional<int> clock_at_;  // of now() in WHERE, until the warning about it
    bool reads_clock_ = false;     // so an old row may have passed WHERE, although it fails now
    bool target_reads_clock_ = false;
    bool copies_value_ = false;
    // The types header of a row, by its role; empty: none.
    std::string result_types_;
    std::string insert_types_;
    std::string upsert_types_;
    std::string removal_types_;
    // Of the record at hand.
    topic_record inherited_;
    const key_headers* key_headers_ = nullptr;
    const json* key_row_ = nullptr;
    bool target_is_unknown_ = false;
    std::vector<former_row> former_;
    std::vector<std::pair<std::string_view, std::optional<std::string_view>>> targets_;
};

}  // namespace weir::transforms::streams
