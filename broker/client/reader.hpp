// reader: the driver of fetch_core: records of partitions that its owner names, by the thread of
// the caller and only while one of these functions runs. What a broker has next is asked for
// before the records that came are given, so that it works while the owner does.
#pragma once

#include <functional>
#include <memory>

#include "base/memory_loan.hpp"
#include "broker/client/core/fetched_records.hpp"

namespace weir::broker::client {

class reader {
  public:
    struct events {
        // A partition ends at this offset: all before it were given.
        std::function<void(const read_partition&, std::int64_t end)> on_end;
        // It goes on trying.
        std::function<void(const read_partition&, const failure&)> on_failure;
    };
    using visitor = std::function<void(const read_partition&, const fetched_record&)>;

    reader(client_settings settings, fetch_settings how, events on);
    ~reader();
    reader(const reader&) = delete;
    reader& operator=(const reader&) = delete;

    // One more partition, from this offset on; below 0: where the settings say.
    void add(std::string topic, std::int32_t index, std::int64_t next);
    // One less: nothing of it is given any more.
    void forget(std::string_view topic, std::int32_t index);
    // Nothing of a partition that rests is given, or asked for; what came stays.
    void set_paused(std::string_view topic, std::int32_t index, bool paused);
    // Lowers the setting buffer_bytes, or restores it. A response that is larger, as it may be if
    // one batch is, stays in its socket until `borrow` has granted its memory.
    void limit_memory(std::size_t bytes, const base::borrow_function& borrow);
    // The high watermark as of the last answer of the leader; nothing before the first one.
    std::optional<std::int64_t> end_of(std::string_view topic, std::int32_t index) const;
    // See read_partition::first_gap.
    std::optional<std::int64_t> first_gap(std::string_view topic, std::int32_t index) const;
    struct position {
        std::string topic;
        std::int32_t index = 0;
        std::int64_t offset = at_end;  // or at_beginning
    };
    // Asks the leaders for offsets of partitions that are not being read. After a timeout, the next
    // call continues the same query. An unknown topic is an error.
    outcome<std::vector<std::int64_t>> find_offsets(std::span<const position> wanted,
                                                    time_us timeout);

    // Visits the records that are here, at most `count_max`, and returns how many. Waits for the
    // first one at most `timeout`, or until there is something to read from the descriptor `wake`.
    // The records are views of what goes into `memory`; while something is in there, no error of a
    // broker is told, and nothing behind it is given.
    std::size_t poll(time_us timeout, int wake, std::size_t count_max, const visitor& visit,
                     kept_memory& memory);

  private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace weir::broker::client
