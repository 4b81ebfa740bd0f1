// orphan_fencer: takes the transactional ids of tasks whose worker has died and that no other
// worker starts. Their open transactions would otherwise block readers until they time out.
#pragma once

#include <mutex>
#include <thread>
#include <vector>

#include "connect/worker/deployment.hpp"
#include "connect/worker/task/task_setup.hpp"
#include "connect/worker/task/worker_options.hpp"

namespace weir::connect::worker {

class orphan_fencer {
  public:
    explicit orphan_fencer(std::shared_ptr<const worker_options> options);
    ~orphan_fencer();
    orphan_fencer(const orphan_fencer&) = delete;
    orphan_fencer& operator=(const orphan_fencer&) = delete;

    // Returns at once; any thread may call it.
    void add(const component_id& id, std::string group, std::int32_t task);

  private:
    void run();

    const task_setup common_;  // without a component
    std::mutex mutex_;         // of all that follows
    std::vector<task_setup> waiting_;
    bool is_running_ = false;
    std::jthread thread_;  // ends when nothing waits
};

}  // namespace weir::connect::worker
