// What goes into and comes out of fetch_core. Plain values. Pure.
#pragma once

#include "base/uuid.hpp"
#include "broker/client/core/client_types.hpp"
#include "broker/protocol/messages/fetch_response.hpp"

namespace weir::broker::client {

// Where to begin in a partition when there is no offset: these are ListOffsets' numbers.
inline constexpr std::int64_t at_beginning = -2;
inline constexpr std::int64_t at_end = -1;

struct fetch_settings {
    bool committed_only = true;           // isolation.level
    std::int64_t begin = at_beginning;    // without an offset
    std::size_t answer_bytes = 4U << 20;  // of all partitions, and of one
    std::size_t partition_bytes = 4U << 20;
    std::size_t buffer_bytes = 32U << 20;  // of all that came and was not given yet
    std::int32_t bytes_min = 1;            // less is waited for
    time_us wait_max = 500 * us_per_ms;
};

enum class partition_request : std::uint8_t { none, offsets, records };

// A partition that is read.
struct read_partition {
    std::string topic;
    std::int32_t index = 0;
    std::int64_t next = at_beginning;  // to be asked for; below 0: to be looked up first
    std::int32_t leader = -1;
    std::int32_t leader_epoch = -1;
    base::uuid topic_id = {};                 // zero until metadata has it
    std::optional<time_us> stale_since = {};  // when metadata first had an earlier epoch
    partition_request asked = partition_request::none;
    link_id link = 0;  // where
    bool paused = false;
    bool is_fetched = true;         // false: `next` is only looked up
    bool forgotten = false;         // what waits of it is of no use
    std::size_t waiting_bytes = 0;  // came, and were not given yet
    std::uint64_t turn = 0;         // when it last had records: then it is the turn of others
    time_us retry_at = 0;
    std::uint32_t failures = 0;             // since the last answer that was one
    std::uint32_t damages = 0;              // how often what came could not be read
    std::optional<std::int64_t> end;        // the high watermark
    std::optional<std::int64_t> at_end;     // where it was last seen to end
    std::optional<std::int64_t> first_gap;  // all offsets from the first fetch up to it were there
};
using partition_ref = std::shared_ptr<read_partition>;
using aborted_transaction = protocol::fetch_response::aborted_transaction;

// What an answer has of a partition. `records` is a view into the answer's frame.
struct fetched_part {
    partition_ref of;
    base::bytes_view records;  // batches that are whole
    std::int64_t first = 0;    // records below it were not asked for
    std::vector<aborted_transaction> aborted;
    // There is nothing behind the records: the offset that the next one will have.
    std::optional<std::int64_t> end;
    std::optional<failure> error;
};

// A record; its views are of the answer, or of what was inflated.
struct fetched_record {
    std::int64_t offset = 0;
    std::int64_t timestamp_ms = -1;
    bool is_log_append_time = false;
    std::optional<base::bytes_view> key;
    std::optional<base::bytes_view> value;
    base::bytes_view headers;
    std::int32_t header_count = 0;
};

}  // namespace weir::broker::client
