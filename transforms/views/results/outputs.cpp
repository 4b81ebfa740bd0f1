#include "transforms/views/results/outputs.hpp"

#include "transforms/views/operators/row_errors.hpp"

namespace weir::transforms::views {
namespace {

std::string_view stored_key(const result_plan& output, const datum& key, std::string& buffer) {
    if (output.key_prefix.empty()) return key.text();
    return buffer.assign(output.key_prefix).append(key.text());
}

class encode_operator final : public row_operator {
  public:
    using row_operator::row_operator;

    void push(std::int64_t weight, std::size_t) override {
        auto& output = *node_.output;
        auto& columns = *output.projection;
        const auto context = evaluation();
        data::topic_record record{.timestamp_ms = -1};
        auto done = set_key(context, record);
        if (done) done = columns.set_details(in_.row, context, record);
        if (done && (weight > 0 || !output.removes_by_key))
            done = columns.set_value(in_.row, context, record);
        if (!done) return fail(done.error(), weight);
        in_.row[node_.encoded.key] = record.key ? sql::text_datum(*record.key) : sql::null_datum();
        in_.row[node_.encoded.value] = sql::text_datum(record.value.value_or(""));
        in_.row[node_.encoded.timestamp] = sql::integer_datum(record.timestamp_ms);
        emit(weight);
    }

  private:
    result<void> set_key(const sql::evaluation& context, data::topic_record& into) {
        auto& output = *node_.output;
        if (const auto* part = output.projection->key_part()) {
            const saved_slots saved(in_, part->columns);
            auto& value = in_.row[part->columns.front()];
            value = canonical_value(value, part->is, in_.memory);
            auto set = output.projection->set_target(in_.row, context, into);
            if (!set || into.key || output.kind == data::result_kind::stream) return set;
            return refuse(part->at, "_key is null");
        }
        if (output.record_key == no_slot) {
            key_.clear();
            in_.append_json_key(output.key_columns, key_, output.key_marks_json_null);
            into.key = in_.memory.copy(key_);
        } else if (const auto& key = in_.row[output.record_key]; !key.is_null) {
            into.key = key.text();
        }
        return {};
    }

    std::string key_;
};

class table_output final : public row_operator {
  public:
    table_output(const operator_setup& setup, result_table& to) : row_operator(setup), to_(to) {}

    void push(std::int64_t weight, std::size_t) override {
        const auto& row = in_.row;
        const auto& window = node_.input().window;
        const auto& [key, value, timestamp] = node_.encoded;
        to_.add(stored_key(*node_.output, row[key], key_),
                window ? std::optional(row[node_.output->window_order].integer) : std::nullopt,
                {.value = weight > 0 ? row[value].text() : "",
                 .timestamp_ms = row[timestamp].integer,
                 .window_end_us = window ? row[window->end].integer : 0,
                 .weight = static_cast<std::int32_t>(weight),
                 .statement = static_cast<std::int32_t>(node_.output->number)});
    }

  private:
    result_table& to_;
    std::string key_;
};

class stream_output final : public row_operator {
  public:
    stream_output(const operator_setup& setup, result_topics& to) : row_operator(setup), to_(to) {}

    void push(std::int64_t weight, std::size_t) override {
        if (in_.is_replaying && is_published()) return;
        const auto& [key, value, timestamp] = node_.encoded;
        data::topic_record record{.timestamp_ms = in_.row[timestamp].integer,
                                  .value = in_.row[value].text()};
        if (!in_.row[key].is_null) record.key = stored_key(*node_.output, in_.row[key], key_);
        for (; weight > 0 && !in_.store.has_failed(); --weight)
            to_.add_event(*node_.output, record);
    }

  private:
    bool is_published() const {
        const auto& rows = node_.input();
        if (!rows.is_in_order || !in_.is_reopened(rows)) return true;
        return in_.row[rows.window->end].integer <= in_.reopened_us;
    }

    result_topics& to_;
    std::string key_;
};

class row_output final : public row_operator {
  public:
    row_output(const operator_setup& setup, const query_output& to)
        : row_operator(setup), to_(to) {}

    // A row that has failed makes the aggregates over it wrong, so none is shown.
    void push(std::int64_t weight, std::size_t) override {
        if (!wants_rows_)
            wants_rows_ = in_.running->options.definition.is_tolerant || !row_errors(in_).first();
        cells_.clear();
        for (const auto each : node_.output->columns)
            cells_.push_back(in_.row[each]);
        for (; weight > 0 && *wants_rows_ && !in_.store.has_failed(); --weight)
            wants_rows_ = to_.on_row(cells_);
    }

  private:
    const query_output& to_;
    std::optional<bool> wants_rows_;
    std::vector<datum> cells_;
};

}  // namespace

operator_pointer make_encode(const operator_setup& setup) {
    return std::make_unique<encode_operator>(setup);
}

operator_pointer make_record_output(const operator_setup& setup, result_topics& to) {
    const auto& output = *setup.node.output;
    if (output.kind == data::result_kind::stream) return std::make_unique<stream_output>(setup, to);
    return std::make_unique<table_output>(setup, to.table(output.topic));
}

operator_pointer make_query_output(const operator_setup& setup, const query_output& to) {
    return std::make_unique<row_output>(setup, to);
}

}  // namespace weir::transforms::views
