// own_topic_watch: asks the cluster every second about the topics that hold this worker's state.
// Any client may delete or change them, also while the worker is down. Thread safe.
#pragma once

#include <condition_variable>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>

#include "connect/stores/own_topic_ledger.hpp"

namespace weir::connect::stores {

class own_topic_watch {
  public:
    struct options {
        kafka::client_options client;
        std::string tools_bootstrap;  // for the commands that problems suggest
        std::filesystem::path directory;
        // The topics in use, without their facts; nothing while they are not known. The watch's
        // thread calls it.
        std::function<std::optional<std::vector<own_topic>>()> list;
    };

    explicit own_topic_watch(options given);
    // Waits for a request that is under way, which ends within a second.
    ~own_topic_watch();

    std::vector<std::string> problems() const;

  private:
    void run();
    // False if the watch is closed.
    bool pause();
    void publish(std::vector<std::string> problems);

    const options options_;
    mutable std::mutex mutex_;
    std::condition_variable closed_;
    bool is_closed_ = false;
    std::vector<std::string> problems_;
    std::thread thread_;
};

}  // namespace weir::connect::stores
