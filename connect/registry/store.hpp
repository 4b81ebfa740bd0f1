// store: the embedded registry's state, which follows its topic. Any thread may call.
//
// Every node serves reads and writes. A request first reads the topic to its end, so it sees all
// writes that any node has acknowledged. If the topic is deleted, the store writes its records
// back, because a reused id would decode old records with the wrong schema.
#pragma once

#include <condition_variable>
#include <mutex>
#include <shared_mutex>
#include <thread>

#include "connect/registry/core/requests.hpp"
#include "connect/registry/topic_copy.hpp"

namespace weir::connect::registry {

struct store_status {
    std::size_t schemas = 0;
    std::size_t subjects = 0;
    std::vector<std::string> problems = {};
};

class store {
  public:
    // Sets `on_update` and the transactional id of `log`. Does not block.
    store(stores::log_options log, std::string_view default_level);
    ~store();

    // Calls `use` with the current state. With `tries_memory`, it first calls `use` with the state
    // in memory, and is done if that returns true.
    using reader = std::function<bool(const core::state&)>;
    core::result<void> read(const reader& use, bool tries_memory = false);
    // Returns after the records of the reply are committed.
    core::result<core::reply> write(core::handler& decide, const core::request& call,
                                    std::chrono::seconds timeout);

    // Does not block.
    store_status status() const;
    // Makes current and later calls fail soon.
    void close();

  private:
    stores::log_options with_callback(stores::log_options log);
    void on_update(stores::log_update update);
    core::result<void> catch_up(stores::deadline until);
    core::result<void> transact(const stores::compacted_log::decision& decide,
                                stores::deadline until);
    void watch();

    std::shared_mutex copy_mutex_;
    topic_copy copy_;

    mutable std::mutex mutex_;
    std::condition_variable closed_;
    bool is_closed_ = false;
    store_status status_;
    std::string write_failure_;
    stores::deadline write_failure_expiry_;

    stores::compacted_log log_;  // its thread uses the members above
    std::thread watcher_;
};

}  // namespace weir::connect::registry
