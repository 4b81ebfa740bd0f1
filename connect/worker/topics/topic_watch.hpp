// topic_watch: lists the cluster's topics for all tasks of a worker. If each task with a pattern
// did so, time and memory would grow with tasks times topics. Thread safe.
//
// The watch has a client and refreshes its list only while tasks ask for it.
#pragma once

#include <thread>

#include "connect/kafka/consumer.hpp"
#include "connect/stores/shared_call.hpp"
#include "connect/worker/task/worker_options.hpp"

namespace weir::connect::worker {

// For a client that reads no records and serves all tasks.
kafka::client_options query_client_options(const worker_options& worker, std::string client_id);
// Creates `client` if it is null.
kafka::client_result<std::vector<kafka::topic_info>> list_all_topics(
    std::unique_ptr<kafka::consumer>& client, const kafka::client_options& options);

struct topic_listing {
    std::vector<kafka::topic_info> topics;
    std::string cluster_id;
    std::optional<kafka::client_error> error;  // if set, the other members are empty
};

class topic_watch {
  public:
    // The pointer stays the same while the names and partition counts do.
    using listing = std::shared_ptr<const topic_listing>;

    explicit topic_watch(const worker_options& options);
    ~topic_watch();

    // Asks the cluster now. Null if `gives_up` ended the wait.
    listing list(const std::function<bool()>& gives_up);
    // Does not block. Null before the first answer.
    listing latest();

  private:
    void run();
    bool refresh(const std::function<bool()>& gives_up);
    topic_listing query();

    kafka::client_options client_options_;
    stores::shared_call calls_;
    std::unique_ptr<kafka::consumer> client_;  // used only within a shared call
    std::mutex mutex_;
    std::condition_variable ended_;
    listing latest_;
    bool is_wanted_ = false;  // since the last refresh by the thread
    bool is_ending_ = false;
    std::thread thread_;
};

}  // namespace weir::connect::worker
