// view_run: a stateful transform on its store: takes records, moves the watermark and publishes.
// connect/data/stateful_transform.hpp describes the calls. Pure.
#pragma once

#include "transforms/views/foreign_rows.hpp"
#include "transforms/views/results/avro_listener.hpp"
#include "transforms/views/view_builder.hpp"

namespace weir::transforms::views {

using outcome = data::stateful_transform::outcome;

// An error that ends the run.
std::unexpected<data::stream_error> fatal(const sql::problem& why);

class view_run {
  public:
    view_run(const view_definition& definition, data::state_store& store,
             data::result_listener& listener);

    void start_batch() { decoder_.start_batch(); }
    outcome inspect(partition_state& from, const data::topic_record& record);
    bool may_take(const partition_state& from, std::int64_t offset) const;
    outcome take(partition_state& from, const data::topic_record& record, std::int64_t now_us);
    outcome save();
    std::expected<bool, data::stream_error> publish(std::int64_t now_us);
    void end_input() { has_ended_ = true; }
    data::transform_status status() const;
    outcome check_state() const;
    std::expected<data::change_forecast, data::stream_error> forecast(
        std::span<const data::topic_record> samples,
        const std::map<std::uint16_t, data::state_usage>& usage);

    view_state state;
    view_builder builder;
    foreign_rows foreign;

  private:
    input_record decode(const partition_state& from, const data::topic_record& record);
    std::expected<bool, data::stream_error> learn(std::size_t index, const input_record& record);
    outcome take_change(const partition_state& from, const input_record& record);
    outcome take_event(partition_state& from, const input_record& record, std::int64_t now_us);
    outcome mark_found(partition_state& from, const input_record& record);
    outcome prepare_flow();
    const view_input* awaited_input() const;
    std::string problem() const;
    void report_late(const data::topic_record& record);
    void move_watermark(std::int64_t time_us);
    void move_watermark_at_cut(std::int64_t now_us);
    std::expected<bool, data::stream_error> publish_results(std::int64_t now_us);

    const view_definition& definition_;
    const data::stream_definition& options_;
    data::result_listener& listener_;
    sql::value_decoder decoder_;
    std::optional<avro_listener> avro_;
    const partition_state* slowest_ = nullptr;  // also if it is idle; null: not known
    const partition_state* holder_ = nullptr;
    std::optional<data::stream_problem> blocked_;
    bool has_ended_ = false;
    bool has_published_ = false;  // in this run
    bool has_displaced_ = false;
    bool has_skipped_ = false;  // a bad record that was read again
};

}  // namespace weir::transforms::views
