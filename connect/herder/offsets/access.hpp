// access: the clients, the deadline and the errors of one request. Belongs to the caller's thread.
#pragma once

#include "connect/herder/offsets/offsets.hpp"
#include "connect/kafka/producer.hpp"
#include "connect/worker/task/plugin_task.hpp"

namespace weir::connect::offsets {

class access {
  public:
    explicit access(const target& of);

    // As for the component's first task.
    const worker::task_setup& setup() const { return setup_; }
    const pipeline::component& component() const { return *setup_.component; }
    kafka::client_options client() const;
    kafka::milliseconds time_left() const;
    // Waits before another attempt. False if there is no time for one.
    bool back_off() const;

    // With an id, the producer has fenced its predecessor and ended that one's transaction.
    kafka::client_result<std::unique_ptr<kafka::producer>> make_producer(
        const std::string& transactional_id, kafka::producer::delivery_function on_failure) const;

  private:
    worker::task_setup setup_;
    std::chrono::steady_clock::time_point deadline_;
};

// "Cannot ACTION: reason"
std::unexpected<failure> cluster_failure(std::string_view action, const kafka::client_error& error);
std::unexpected<failure> connector_failure(const access& to, const worker::call_end& call);

}  // namespace weir::connect::offsets
