// result_table: the published rows of one topic, and the changes that wait for the next cut. Pure.
//
// Invariant: for each key, publish() writes the new row, a tombstone for a published row, or
// nothing.
#pragma once

#include "transforms/views/operators/run_context.hpp"
#include "transforms/views/state/key_index.hpp"

namespace weir::transforms::views {

// The net change of one key, with the last row that was added.
struct result_change {
    std::string_view value = {};  // empty: that row was removed again
    std::int64_t timestamp_ms = -1;
    std::int64_t window_end_us = 0;
    std::int32_t weight = 0;
    std::int32_t statement = 0;
};

// What is known of the records in an output topic.
struct output_history {
    std::vector<std::int64_t> ends;  // of each partition: the records below it are accounted for
    bool has_published = false;
    bool has_foreign_results = false;    // from before its first step
    bool counts_deleted_events = false;  // those results include a deleted topic
    bool is_adopted = false;             // an earlier release has written it, and stored no ends
    bool is_former = false;  // `to` was changed; its rows are kept in case that is undone
    bool is_shared = false;  // not stored
};

class result_table {
  public:
    result_table(run_context& in, std::string topic, std::uint16_t space);

    // `window_us` orders the rows of a windowed result.
    void add(std::string_view key, std::optional<std::int64_t> window_us, result_change change);
    bool is_full() const { return bytes() * 4 > in_.cache_bytes_max * 3; }
    // Moves the waiting changes into the store.
    void save();
    result<void> publish(data::result_listener& to);
    // The next step writes the rejected rows again if the topic's size limit has grown, or if bad
    // records are no longer tolerated.
    void retry_rejected(data::result_listener& to, bool is_tolerant);
    // For a rebuild: each published row waits for its tombstone, unless it is added again.
    void retract_all(data::result_listener& progress);
    void drop_waiting();
    void erase();
    // The next step writes these rows again, or their tombstones. The filter gets a record's key.
    void publish_again(const std::function<bool(std::string_view)>& is_affected, bool is_absent);
    bool has_published_rows() const;
    // Nothing if no row without a window has that key.
    std::optional<std::string_view> published_value(std::string_view key);

    const std::string topic;
    const std::uint16_t space;  // it also owns the next one
    std::int64_t topic_id = 0;
    output_history history;

  private:
    std::size_t bytes() const { return index_.bytes() + changes_.size() * sizeof(result_change); }
    void clear();
    void encode(const result_change& change);
    void put(std::string_view key, const result_change& change);
    result_change read(std::string_view bytes);
    void keep_rejected(std::string_view key, result_change row, std::int64_t bytes_max);
    bool is_closed(std::string_view key, const result_change& row, std::int64_t by_us) const;
    result<void> publish_key(std::string_view key, result_change change, data::result_listener& to);
    void forget_closed();

    run_context& in_;
    const std::string published_;
    const std::string waiting_;
    const std::string rejected_;
    key_index index_;
    std::vector<result_change> changes_;
    std::string key_;
    std::string bytes_;
};

}  // namespace weir::transforms::views
