// driver_options: what the program gives to the herder's driver.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "connect/configs/loader.hpp"
#include "connect/herder/core/model.hpp"
#include "connect/stores/absent_components.hpp"
#include "connect/worker/task/worker_options.hpp"

namespace weir::connect::herder {

// This node's broker in an embedded cluster. Any thread may call. Keys are such as "sink.out".
class broker_link {
  public:
    virtual ~broker_link() = default;

    virtual std::string incarnation() = 0;
    virtual core::broker_view view() = 0;
    // Publishes the file's components for nodes without a herder. Waits for the controller.
    virtual bool offer(std::vector<std::string> keys) = 0;
    virtual bool is_offered_by_others(const std::string& key) = 0;
    // 0 if the topic does not exist.
    virtual std::int32_t replica_count(const std::string& topic) = 0;
};

// The pipeline file, as read at the start or by a reload.
struct file_content {
    std::string path;  // as the user gave it
    stores::pipeline_files files;
    std::vector<pipeline::component> components;
    std::vector<std::string> secrets;
    std::shared_ptr<const configs::connector_loader> loader;
    std::int64_t modified_ms = 0;  // the wall time at which the latest of `files` was written
};

struct driver_options {
    // The driver sets is_clustered, confirm_owner, on_change and without_secrets. `worker_id` is
    // empty with the embedded broker.
    worker::worker_options worker;
    std::string group;  // of [kafka]
    worker::milliseconds session_timeout{10'000};
    broker_link* brokers = nullptr;  // set in an embedded cluster; outlives the driver
    std::int32_t node_id = 0;        // with `brokers`
    std::string address;             // `worker_id` in REST; may be empty
    std::string converters;          // see core::member_options
};

}  // namespace weir::connect::herder
