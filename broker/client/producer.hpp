// producer: the driver of client_core: carries out its effects over sockets, on the thread of the
// caller and only while one of these functions runs. Belongs to one thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "broker/client/core/client_types.hpp"

namespace weir::broker::client {

class producer {
  public:
    using report_function = std::function<void(const report&)>;
    producer(client_settings settings, report_function on_report);
    ~producer();
    producer(const producer&) = delete;
    producer& operator=(const producer&) = delete;

    // Takes a record into the queue; time stands still until settle(). full and
    // waits_for_topic: poll() and try again.
    append_result append(const outgoing& what, std::optional<failure>& why);
    // Sends what is due, reads what has come; never waits. After each run of append().
    void settle();

    // Waits for a report (or room, or a topic that a record waits for) as long as `timeout`.
    void poll(time_us timeout);
    bool flush(time_us timeout);
    outcome<void> init_transactions(time_us timeout);
    outcome<void> begin_transaction();
    outcome<void> add_offsets(group_offsets offsets);
    outcome<void> commit_transaction(time_us timeout);
    outcome<void> abort_transaction(time_us timeout);
    const std::optional<failure>& fatal() const;
    // Records or answers are under way: poll() soon.
    bool is_busy() const;
    // Lowers the setting buffer_bytes, or restores it.
    void limit_memory(std::size_t bytes);
    // Frees the buffers that are kept for later batches.
    void release_memory();

    outcome<topic_answer> topic(const std::string& name, time_us timeout);
    outcome<topic_answer> cluster(time_us timeout);
    outcome<void> create_topic(topic_wish what, time_us timeout);
    // The configuration of a topic; its batches are kept below max.message.bytes from then on.
    outcome<topic_answer> configs(const std::string& topic, time_us timeout);

  private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace weir::broker::client
