// snapshot_calls: passes requests of the REST route /snapshot to the thread of a source's run, and
// the answers back. Thread safe.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "connect/abi/plugin.h"

namespace weir::connect::worker {

class source_plugin;

struct snapshot_answer {
    weir_status status = WEIR_RETRY;  // as weir_source.snapshot; WEIR_RETRY: not answered yet
    std::string text = "the source is starting or busy";  // the progress, or the reason
};

// Dropping a call withdraws it, unless the source has already accepted it.
class snapshot_call {
  public:
    explicit snapshot_call(std::string request) : request_(std::move(request)) {}
    snapshot_answer answer() const;
    // On the run's thread. Returns whether the answer is final.
    bool serve(source_plugin& source);

  private:
    std::string request_;
    std::string accepted_;  // the progress, until the request is durable
    mutable std::mutex mutex_;
    snapshot_answer answer_;
};

class snapshot_calls {
  public:
    void add(const std::shared_ptr<snapshot_call>& call);
    // On the run's thread, between two polls.
    void serve(source_plugin& source);

  private:
    std::mutex mutex_;
    std::vector<std::weak_ptr<snapshot_call>> waiting_;
    std::atomic<bool> has_waiting_{false};
};

}  // namespace weir::connect::worker
