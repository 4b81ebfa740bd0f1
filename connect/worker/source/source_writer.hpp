// source_writer: writes the records of a source together with its positions. Belongs
// to the thread of its run.
//
// exactly_once: all of them in one transaction of the id connect-cluster-NAME-TASK. Positions are
// written just before the commit, so that the topic of positions is held up for a moment only.
// at_least_once: an idempotent producer; positions of what is acknowledged. In a group of workers
// the positions go in transactions of the same id, so that a former owner cannot overwrite them.
//
// Invariant: a position becomes readable not before the records it stands for.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <utility>

#include "base/time/clock.hpp"
#include "connect/converters/strict_json.hpp"
#include "connect/stores/position_json.hpp"
#include "connect/worker/core/offset_tracker.hpp"
#include "connect/worker/cuts/cut_writer.hpp"
#include "connect/worker/topics/topic_writer.hpp"

namespace weir::connect::worker {

class source_writer {
  public:
    // `out` and `cuts` outlive it.
    source_writer(const task_setup& setup, topic_writer& out, cut_writer& cuts)
        : setup_(setup), out_(out), cuts_(cuts) {}
    source_writer(const source_writer&) = delete;
    source_writer& operator=(const source_writer&) = delete;

    // Makes the producer and the topic of positions; with transactions, fences those that ran this
    // task before, so that positions can be read now.
    write_result open();
    // Before the first batch: stores start_offsets if they apply, and adds them to `stored`, with
    // start_marker.
    write_result store_start(stores::positions& stored);

    // Sends one batch. What it views may go when this returns.
    struct batch {
        std::span<const kafka::record> records;
        std::uint64_t bytes = 0;
        std::vector<core::position> positions;
        bool open = false;
    };
    write_result send(batch what);
    // Whether something is there to be committed, and can be.
    bool is_committable() const {
        return (tracker_.has_content() || cuts_.is_due()) && !tracker_.is_open();
    }
    // In the middle of a unit.
    bool is_open() const { return tracker_.is_open(); }
    // Records or positions.
    bool has_content() const { return tracker_.has_content(); }
    bool has_records() const { return records_ > 0; }
    std::uint64_t records() const { return records_; }
    // At least once: positions are under way, and commit() is to be asked soon.
    bool is_waiting() const { return positions_waiting_ > 0 || durable_batches_ > 0; }
    std::uint64_t bytes() const { return bytes_; }
    std::int64_t age_ms() const {
        return tracker_.has_content() ? base::steady_ms() - since_ms_ : 0;
    }

    // Commits what can be. Gives how many batches are durable now, 0 for none since the last time.
    // Exactly once: waits for it. At least once: sends positions of what is acknowledged, and gives
    // what has become durable meanwhile.
    std::expected<std::uint64_t, run_end> commit();
    // At least once: only the latter.
    std::expected<std::uint64_t, run_end> take_durable();
    // At least once: waits until everything that was sent is durable, and its positions.
    std::expected<std::uint64_t, run_end> commit_all(milliseconds timeout);

    // Warns if positions expire, as they do when a broker has recreated their deleted topic. Asks
    // the cluster at most once a minute.
    void check_retention();

  private:
    write_result send_positions(const core::progress& of, std::uint64_t tag);
    // Of the record that has the partition's position; nothing when it is no JSON object.
    std::optional<std::string> position_key(const std::string& partition);
    std::optional<std::string> position_value(const std::string& offset);
    std::expected<std::uint64_t, run_end> commit_transaction();
    write_result store_positions(const core::progress& done);
    void on_delivered(const kafka::delivery& what);
    bool is_exactly_once() const {
        return setup_.component->delivery == pipeline::delivery_mode::exactly_once;
    }

    const task_setup& setup_;
    topic_writer& out_;
    cut_writer& cuts_;
    std::unique_ptr<topic_writer> positions_out_;  // only with at_least_once in a group
    core::offset_tracker tracker_;
    // A source has few partitions, most have one: its key is made once.
    std::optional<std::pair<std::string, std::string>> last_position_key_;
    converters::strict_json position_reader_{stores::position_depth_max};
    std::uint64_t records_ = 0;  // not committed
    std::uint64_t bytes_ = 0;
    std::int64_t since_ms_ = 0;  // the first of them
    // At least once: positions on their way, the batches they stand for, what is durable.
    std::uint64_t positions_waiting_ = 0;
    std::uint64_t positions_batches_ = 0;
    std::uint64_t durable_batches_ = 0;
    std::int64_t check_at_ms_ = 0;
};

}  // namespace weir::connect::worker
