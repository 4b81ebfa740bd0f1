// fetch_core: reads partitions as a state machine (../README.md has it in words): partitions,
// answers of brokers and the time come in; frames to send, links to open and parts with records
// come out. Pure.
#pragma once

#include <algorithm>

#include "broker/client/core/cluster_core.hpp"
#include "broker/client/core/fetch_types.hpp"

namespace weir::broker::client {

class fetch_core final : public cluster_core {
  public:
    fetch_core(client_settings settings, fetch_settings how)
        : cluster_core(std::move(settings)), how_(how), buffer_bytes_(how.buffer_bytes) {}

    const fetch_settings& how() const { return how_; }
    // Lowers the setting buffer_bytes for later requests, or restores it.
    void limit_memory(std::size_t bytes) { buffer_bytes_ = std::min(bytes, how_.buffer_bytes); }
    // One more partition, from this offset on; below 0: where the settings say.
    void add(std::string topic, std::int32_t index, std::int64_t next);
    // One less. What waits of it is of no use, and neither are answers that only it waits for.
    void forget(const partition_ref& what, time_us now, effects& out);
    // Reads again from this offset on, after a while: what came could not be read.
    void read_again(const partition_ref& what, std::int64_t next, time_us now);
    // Null when it is not read.
    partition_ref find(std::string_view topic, std::int32_t index) const;
    const std::vector<partition_ref>& partitions() const { return partitions_; }

    // What came since the last call, in order.
    std::vector<fetched_part> take_parts() { return std::exchange(parts_, {}); }

    void pump(time_us now, effects& out) override;

  private:
    void on_answer(link& from, request_under_way& of, protocol::reader& in, time_us now,
                   effects& out) override;
    void on_closed(link_id id, const std::deque<request_under_way>& lost, time_us now,
                   effects& out) override;
    void name_topics(protocol::metadata_request& into) const override;
    void take_topic(const topic_metadata& from, time_us now) override;
    bool knows_leaders() const override;

    // One request at a time on each link.
    void pump_leader(std::int32_t leader, std::size_t share, time_us now, effects& out);
    void ask_offsets(link& to, std::span<read_partition* const> of, time_us now, effects& out);
    void ask_records(link& to, std::span<read_partition*> of, std::size_t share, time_us now,
                     effects& out);
    void on_offsets(link& from, const request_under_way& of, protocol::reader& in, time_us now);
    void on_records(link& from, const request_under_way& of, protocol::reader& in, time_us now);
    // The partition that an answer is about; null when the request was not for it.
    partition_ref answered(const link& from, std::string_view topic, std::int32_t index) const;
    void take(const partition_ref& of, protocol::fetch_response::partition_data& data, time_us now);
    void failed(const partition_ref& of, error_code error, time_us now);
    void tell(const partition_ref& of, failure why);

    const fetch_settings how_;
    std::size_t buffer_bytes_;
    std::vector<partition_ref> partitions_;  // by topic and index
    std::vector<fetched_part> parts_;
    std::uint64_t turn_ = 0;
};

}  // namespace weir::broker::client
