// native_consumer: librdkafka as the member of a group_consumer. It also fetches the records,
// unless a partition_reader does.
#pragma once

#include <exception>

#include "connect/kafka/group_member.hpp"
#include "connect/kafka/handle.hpp"
#include "connect/kafka/message_batch.hpp"
#include "connect/kafka/reset_log.hpp"

struct rd_kafka_queue_s;

namespace weir::connect::kafka {

class native_consumer final : public group_member {
  public:
    struct fetching {
        bool is_on = false;
        bool starts_at_end = false;  // if the group has no offset
        // Reading continues at the beginning of this partition.
        std::function<void(const assignment&)> on_reset;
        // Without fetching: a descriptor that is raised when serve() has work; -1 for none.
        int wake = -1;
    };
    static client_result<std::unique_ptr<native_consumer>> create(client_options options,
                                                                  events handlers, fetching how);
    ~native_consumer() override;

    client_result<void> subscribe(const std::vector<std::string>& topics) override;
    void serve() override;
    milliseconds patience() const override { return milliseconds::max(); }
    client_result<std::vector<assignment>> committed(const std::vector<assignment>& partitions,
                                                     milliseconds timeout) override;
    client_result<void> commit(const std::vector<group_offset>& next, milliseconds timeout,
                               const std::function<bool()>& gives_up) override;
    client_result<std::vector<assignment>> find_offsets(std::vector<assignment> partitions,
                                                        milliseconds timeout) override;
    std::string id() const override;
    std::int32_t generation() const override;
    void close() override;

    // The rest is for fetching; see group_consumer. take_first() serves the group too.
    client_result<void> assign(const std::vector<assignment>& partitions);
    client_result<void> unassign(const std::vector<assignment>& partitions);
    std::vector<assignment> assigned() const;
    void set_paused(const std::vector<assignment>& partitions, bool paused);
    std::optional<std::int64_t> end_offset(const std::string& topic, std::int32_t partition) const;
    bool take_first(milliseconds wait, message_batch& into);
    // Waits at most `wait` for `count` messages. Returns how many of them were records.
    std::size_t take_more(milliseconds wait, std::size_t count, message_batch& into);
    void report_resets();

  private:
    native_consumer(events handlers, fetching how);
    void on_rebalance(rd_kafka_s* client, bool assigns,
                      rd_kafka_topic_partition_list_s* list) noexcept;
    void rebalance(rd_kafka_s* client, bool assigns, rd_kafka_topic_partition_list_s* list);
    bool place(rd_kafka_topic_partition_list_s* list) const;
    bool is_record(const rd_kafka_message_s& message) const;
    void report_refusal() const;
    void rethrow();

    events events_;
    fetching fetching_;
    rd_kafka_queue_s* queue_ = nullptr;
    std::vector<rd_kafka_message_s*> batch_;  // of take_more()
    reset_log resets_;
    bool is_closing_ = false;
    std::exception_ptr thrown_;  // by a rebalance
    // Is destroyed first, because it calls into the other members until then.
    std::unique_ptr<handle> client_;
};

}  // namespace weir::connect::kafka
