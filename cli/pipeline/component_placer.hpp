// component_placer: runs a pipeline's components on the node that the cluster assigns them to. Its
// thread starts and stops them as nodes come and go.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "broker/io/blocking.hpp"
#include "broker/server/node.hpp"

namespace weir::cli {

class component_placer {
  public:
    // All are called with a component's key, never during change().
    struct actions {
        std::function<void(const std::string&)> start;
        std::function<void(const std::string&)> request_stop;
        std::function<void(const std::string&)> await_stop;
    };

    // By key: what to do when a component that has left this node's file is in no other either.
    using cleanups = std::map<std::string, std::function<void()>>;

    component_placer(broker::node& node, std::vector<std::string> keys, actions act,
                     cleanups pending);
    // Leaves the running components to the caller.
    ~component_placer();

    // Runs `edit` with the keys of the components that run here, and offers `keys` from then on.
    // `edit` returns the cleanups that have to wait.
    void change(std::vector<std::string> keys,
                const std::function<cleanups(std::set<std::string>&)>& edit);

  private:
    void run();
    void place();
    void clean_up();

    broker::node& node_;
    actions act_;
    std::mutex mutex_;  // of all that follows
    std::condition_variable changed_;
    std::vector<std::string> keys_;
    std::set<std::string> running_;
    cleanups pending_;
    std::map<std::string, std::chrono::steady_clock::time_point> unoffered_since_;
    bool is_offered_ = false;
    bool is_stopping_ = false;
    broker::io::blocking_thread thread_{"placer"};
};

}  // namespace weir::cli
