// partition_reader: records of partitions that somebody else chooses. A group_consumer reads
// through one if the built-in client is chosen.
#pragma once

#include <memory>
#include <vector>

#include "base/memory_loan.hpp"
#include "connect/kafka/consumer.hpp"
#include "connect/kafka/message_batch.hpp"

namespace weir::connect::kafka {

class partition_reader {
  public:
    virtual ~partition_reader() = default;
    partition_reader(const partition_reader&) = delete;
    partition_reader& operator=(const partition_reader&) = delete;

    // These partitions in addition; below 0 an offset is where auto.offset.reset says.
    virtual void add(const std::vector<assignment>& partitions) = 0;
    // Nothing of these is given any more.
    virtual void remove(const std::vector<assignment>& partitions) = 0;
    virtual void set_paused(const std::vector<assignment>& partitions, bool paused) = 0;
    // Fetches about this much ahead at most. A larger response is read when `borrow` grants it.
    virtual void limit_memory(std::size_t bytes, const base::borrow_function& borrow) = 0;
    // Adds records to `into`, at most `count_max`; waits for the first one at most `wait`, or until
    // there is something to read from the descriptor `wake`. Returns how many.
    virtual std::size_t poll(milliseconds wait, int wake, std::size_t count_max,
                             message_batch& into) = 0;
    // The end of a partition as of the last answer of its leader; nothing before the first one.
    virtual std::optional<std::int64_t> end_offset(const std::string& topic,
                                                   std::int32_t partition) const = 0;
    // The first offset that no fetched batch has had, since the partition was added.
    virtual std::optional<std::int64_t> first_gap(const std::string& topic,
                                                  std::int32_t partition) const = 0;
    // Asks the leader for the end of a partition that is not being read. After a timeout, which is
    // `retriable`, the next call continues the same query.
    virtual client_result<std::int64_t> find_end(const std::string& topic, std::int32_t partition,
                                                 milliseconds timeout) = 0;

  protected:
    partition_reader() = default;
};

}  // namespace weir::connect::kafka
