// stream_reader: fetches the streams of a stateful transform through the consumer of its cut_input,
// and holds their records until core::stream_order chooses them. Belongs to the thread of its run.
//
// When the queues are full, a partition that has more than its share is not fetched.
#pragma once

#include <list>

#include "connect/worker/core/step_schedule.hpp"
#include "connect/worker/core/stream_order.hpp"
#include "connect/worker/cuts/cut_input.hpp"
#include "connect/worker/view/event_chunk.hpp"
#include "connect/worker/view/record_feed.hpp"

namespace weir::connect::worker {

class stream_reader final : public side_input {
  public:
    stream_reader(cut_input& input, record_feed& feed) : input_(input), feed_(feed) {}

    // Discards what was fetched, and reads these partitions from their next offsets.
    read_result start(std::span<data::input_partition* const> partitions);
    // Stops and resumes fetches, by the size of the queues.
    read_result limit_fetches();
    // Passes transaction markers, and chooses what take() takes.
    void describe(core::input_state& state, std::int64_t now_ms);
    read_result take();

    std::size_t on_messages(const core::partition_name& partition,
                            const kafka::message_batch& messages, std::size_t begin,
                            std::size_t end) override;
    void on_end(const core::partition_name& partition, std::int64_t end) override;

  private:
    enum class fetch_mode : std::uint8_t { active, paused, unassigned };
    struct queue {
        data::input_partition* input = nullptr;
        std::list<event_chunk> chunks;
        std::size_t bytes = 0;
        std::int64_t fetched = 0;  // the next offset to fetch
        std::int64_t unfetched = 1;
        fetch_mode mode = fetch_mode::unassigned;
    };
    queue* find(const core::partition_name& partition);
    read_result set_mode(queue& of, fetch_mode mode);

    cut_input& input_;
    record_feed& feed_;
    std::vector<queue> queues_;
    std::vector<core::stream_progress> progress_;  // of each queue
    std::size_t bytes_ = 0;
    std::size_t chosen_ = 0;
    std::size_t taken_ = 0;  // the queue of the last take()
};

}  // namespace weir::connect::worker
