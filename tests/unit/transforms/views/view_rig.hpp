// view_rig: drives a stateful transform over topics in memory, and reports what it does as lines:
// "KEY VALUE" with - for null, or a line that begins with bad, fatal, blocked, error or late.
#pragma once

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "connect/data/column_types.hpp"
#include "connect/data/memory_store.hpp"
#include "transforms/views/view_transform.hpp"

namespace weir::transforms::views {

namespace data = connect::data;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using lines = std::vector<std::string>;

inline constexpr std::int64_t second = 1'000'000;

// Topics whose names begin with t are compacted. Texts have ' in place of ".
class view_rig final : data::result_listener {
  public:
    explicit view_rig(const data::stream_definition& definition, int partitions = 1)
        : partition_count_(partitions) {
        restart(definition);
    }

    // Continues from what the last step has stored.
    void restart(data::stream_definition definition) {
        if (definition.to.empty()) definition.to = "out";
        auto made = make_transform(definition);
        if (!made) throw std::runtime_error(made.error().front().reason);
        made_ = std::move(*made);
        store = committed;
        has_failed_ = false;
        std::vector<data::partition_facts> facts;
        for (const auto& each : made_->routes()) {
            if (std::ranges::count(facts, each.from, &data::partition_facts::topic) > 0) continue;
            for (int partition = 0; partition < partition_count_; ++partition)
                facts.push_back(facts_of(each.from, partition));
        }
        transform().set_owner(owner);
        if (!passes(transform().open(*opened_store, *this))) return;
        if (const auto assigned = transform().assign(facts); passes(assigned))
            partitions = *assigned;
    }

    // An empty key or value is null.
    void add(const std::string& topic, std::string key, std::string value, int partition = 0) {
        std::ranges::replace(key, '\'', '"');
        std::ranges::replace(value, '\'', '"');
        const auto typed = types.find(topic);
        topics_[{topic, partition}].push_back(
            {std::move(key), std::move(value), ++clock_ms_,
             typed == types.end() ? "" : data::write_types_headers({typed->second}).back()});
    }
    // Compaction removes these records of partition 0.
    void compact(const std::string& topic, std::initializer_list<std::size_t> offsets) {
        for (const auto each : offsets)
            topics_[{topic, 0}][each].is_removed = true;
    }
    lines put(const std::string& topic, const std::string& key, const std::string& value) {
        add(topic, key, value);
        return step();
    }

    lines step() {
        for (bool goes_on = true; goes_on && !has_failed_;) {
            goes_on = transform().take_rewind();
            for (auto* each : partitions)
                goes_on = (each->topic.starts_with('t') && read(*each)) || goes_on;
            for (auto* each : partitions)
                goes_on = goes_on || read(*each);
            if (!goes_on && passes(transform().publish(now_us)))
                goes_on = transform().take_rewind();
        }
        if (const auto why = transform().status().blocked) note("blocked " + why->reason);
        if (!has_failed_ && !transform().status().is_undecided) committed = store;
        return take_lines();
    }
    lines take_lines() { return std::exchange(lines_, {}); }

    data::stateful_transform& transform() { return *made_->stateful(); }

    data::memory_store store;
    data::memory_store committed;
    data::state_store* opened_store = &store;  // a test may put a wrapper in between
    std::vector<data::input_partition*> partitions;
    std::int64_t now_us = 1'000'000 * second;
    std::int64_t first_offset = 0;
    std::map<std::string, std::int64_t> first_offsets;  // of single topics
    std::map<std::string, data::typed_columns> types;   // for the headers of the next records
    std::int64_t delete_retention_ms = -1;
    data::unwrapping unwrapping = data::unwrapping::if_header_says;
    std::string changed_topic;
    bool has_hidden_delete = false;
    data::state_owner owner;
    std::string rebuild_reason;
    std::int64_t value_bytes_max = INT64_MAX;  // a longer result is rejected
    int records_read = 0;
    int rebuilds = 0;
    std::function<void()> at_safe_point = [] {};

  private:
    struct stored_record {
        std::string key;
        std::string value;
        std::int64_t timestamp_ms;
        std::string types;
        bool is_removed = false;
    };

    data::partition_facts facts_of(const std::string& topic, int partition) {
        return {.topic = topic,
                .partition = partition,
                .first_offset = first_offsets.contains(topic) ? first_offsets[topic] : first_offset,
                .is_table = topic.starts_with('t'),
                .is_unwrapped = unwrapping,
                .end_offset = std::ssize(topics_[{topic, partition}]),
                .asked_at_ms = now_us / 1000,
                .delete_retention_ms = delete_retention_ms,
                .changed_topic = changed_topic,
                .has_hidden_delete = has_hidden_delete};
    }

    bool passes(const auto& outcome) {
        if (outcome) return true;
        has_failed_ = outcome.error().is_of_statement;
        note((has_failed_ ? "fatal " : "bad ") + outcome.error().problem.reason);
        return false;
    }

    bool read(data::input_partition& from) {
        const auto& records = topics_[{from.topic, from.partition}];
        const auto offset = from.next_offset;
        if (has_failed_ || offset >= std::ssize(records)) return false;
        const auto& [key, value, time_ms, types, is_removed] =
            records[static_cast<std::size_t>(offset)];
        if (is_removed) {
            transform().reach(from, offset + 1);
            return true;
        }
        const data::record_header header{data::types_header, types};
        data::topic_record record{from.topic, from.partition, offset, time_ms};
        if (!key.empty()) record.key = key;
        if (!value.empty()) record.value = value;
        if (!types.empty()) record.headers = {&header, 1};
        if (!passes(transform().inspect(from, record))) return true;
        if (!transform().may_take(from, offset)) return false;
        ++records_read;
        if (!passes(transform().take(from, record, now_us))) transform().reach(from, offset + 1);
        return true;
    }

    void note(std::string line) {
        std::ranges::replace(line, '"', '\'');
        lines_.push_back(std::move(line));
    }
    bool on_result(const data::topic_record& result) override {
        const auto value = result.value.value_or("-");
        const bool fits = std::ssize(value) <= value_bytes_max;
        note(fmt::format("{} {}", result.key.value_or("-"), fits ? value : "rejected"));
        return fits;
    }
    std::int64_t result_bytes_max(std::string_view) override { return value_bytes_max; }
    void on_row_error(const data::row_error& error) override {
        note(fmt::format("error {} {}", error.key, error.problem.reason));
    }
    void on_late(const data::topic_record&, std::int64_t grace_us) override {
        note(fmt::format("late {}", grace_us / second));
    }
    void on_rebuild(std::string_view reason) override {
        ++rebuilds;
        rebuild_reason = reason;
    }
    void on_safe_point() override { at_safe_point(); }

    int partition_count_;
    std::unique_ptr<data::stream_transform> made_;
    std::map<std::pair<std::string, int>, std::vector<stored_record>> topics_;
    std::int64_t clock_ms_ = 0;
    bool has_failed_ = false;
    lines lines_;
};

}  // namespace weir::transforms::views
