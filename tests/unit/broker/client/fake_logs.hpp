// fake_logs: brokers that have records to read: logs of batches in memory, whose leader, start and
// damage a test decides.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "broker/protocol/batch_builder.hpp"
#include "broker/protocol/messages/fetch_response.hpp"
#include "broker/protocol/wire.hpp"

namespace weir::test {

class fake_logs {
  public:
    struct log {
        int leader = 0;
        int leader_epoch = 0;
        base::uuid topic_id = {};
        std::int64_t start = 0;
        std::int64_t end = 0;
        std::optional<std::int64_t> stable;  // less than the end while a transaction is open
        std::vector<base::bytes> batches;
        std::vector<broker::protocol::fetch_response::aborted_transaction> aborted;
        std::size_t bytes_max = SIZE_MAX;  // an answer is cut off there
    };
    log& at(const std::string& topic, int partition) { return logs_[{topic, partition}]; }
    void drop_topic(const std::string& topic) {
        std::erase_if(logs_, [&](const auto& each) { return each.first.first == topic; });
    }

    void append(const std::string& topic, int partition, const std::vector<std::string>& values,
                broker::protocol::batch_options how = {});
    // Ends a transaction of this producer, which began at `first`.
    void end(const std::string& topic, int partition, int producer, bool commits,
             std::int64_t first);

    // A whole request frame as `node` gets it; gives the answer's frame without its size.
    base::bytes handle(int node, base::bytes request);
    int fetches() const { return fetches_; }
    int lookups() const { return lookups_; }

  private:
    base::bytes metadata(broker::protocol::reader& in, std::int16_t version, std::int32_t id);
    base::bytes offsets(int node, broker::protocol::reader& in, std::int16_t version,
                        std::int32_t id);
    base::bytes fetch(int node, broker::protocol::reader& in, std::int16_t version,
                      std::int32_t id);
    void read(log& from, std::int64_t first,
              broker::protocol::fetch_response::partition_data& into);
    broker::error_code check(int node, const std::string& topic, int partition) const;

    std::map<std::pair<std::string, int>, log> logs_;
    std::vector<base::bytes> answered_;  // what answers point into while they are made
    int fetches_ = 0;
    int lookups_ = 0;
};

}  // namespace weir::test
