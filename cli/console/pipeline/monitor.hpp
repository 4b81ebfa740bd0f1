// monitor: reads the components from the herder's memory, and records their history on a separate
// thread. It never waits for the cluster. Thread safe.
#pragma once

#include <condition_variable>
#include <mutex>

#include "broker/io/blocking.hpp"
#include "cli/console/pipeline/history.hpp"
#include "connect/herder/declarations.hpp"

namespace weir::cli::console {

class pipeline_monitor {
  public:
    enum class depth : std::uint8_t { totals, details };

    explicit pipeline_monitor(connect::herder::member& member);
    ~pipeline_monitor();

    // False if the component does not exist.
    bool read(const std::string& name, depth wanted, component_reading& into) const;
    // Sorted by name.
    std::vector<component_reading> read_all(depth wanted) const;

    // See flow_history.
    json history_of(const std::string& name);
    std::int64_t unplaced_since_ms(const std::string& name);

  private:
    void run();

    connect::herder::member& member_;
    std::mutex mutex_;  // of all that follows
    std::condition_variable closed_;
    bool is_closed_ = false;
    flow_history history_;
    broker::io::blocking_thread thread_{"weir-history"};  // last, so that it is joined first
};

}  // namespace weir::cli::console
