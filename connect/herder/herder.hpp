// herder: reads and changes the connectors of all workers. This is all that the REST API calls.
//
// Any thread may call any function. Unless noted otherwise, a call may wait for the cluster, up to
// a deadline. A read sees every change that any worker has acknowledged; while the cluster is
// down, it answers from memory. No answer contains a secret.
#pragma once

#include <memory>
#include <optional>

#include "base/metrics.hpp"
#include "connect/herder/changes/plan.hpp"
#include "connect/herder/error.hpp"
#include "connect/herder/views.hpp"
#include "connect/pipeline/reader.hpp"

namespace weir::connect::herder {

enum class put_mode : std::uint8_t {
    create,   // the connector must not exist
    replace,  // or create
    patch,    // the connector must exist, and keeps the keys that are not named
};

struct put_request {
    std::string name;
    put_mode mode = put_mode::replace;
    text_pairs config;                      // **** keeps the stored value
    std::vector<std::string> removed_keys;  // of a patch
    target_state initial_state = target_state::running;
};

struct put_response {
    connector_view connector;
    bool was_created = false;
    std::vector<std::string> warnings;  // already logged
};

struct restart_request {
    std::optional<std::int32_t> task;  // none: all tasks
    bool only_failed = false;
};

// By the key that the user wrote.
struct validation {
    text_pairs errors;
    text_pairs warnings;
    text_pairs config;  // as given, with secrets masked
};

class herder {
  public:
    virtual ~herder() = default;

    // These never wait.
    virtual std::vector<std::string> problems() = 0;  // of this worker, one line each
    virtual std::vector<base::metric_family> metrics() = 0;
    virtual std::string cluster_id() = 0;  // empty until the cluster has answered
    virtual std::shared_ptr<const pipeline::reading_options> plugins() = 0;

    // Fails only while the stored connectors have never been read.
    virtual result<std::vector<connector_view>> connectors() = 0;
    virtual result<connector_view> connector(const std::string& name) = 0;
    virtual cluster_view cluster() = 0;
    // The file's components and the stored connectors as one pipeline file.
    virtual result<std::string> export_pipeline() = 0;

    // Includes the connector's own check, which may reach its server.
    virtual validation validate(const text_pairs& config) = 0;
    virtual result<put_response> put(const put_request& request) = 0;
    // Returns a warning, which is already logged, or an empty text.
    virtual result<std::string> remove(const std::string& name) = 0;
    virtual result<void> set_target(const std::string& name, target_state target) = 0;
    // Makes the definition in this worker's file the newest of the group.
    virtual result<void> promote(const std::string& name) = 0;
    // In the answer, the tasks that will restart are RESTARTING.
    virtual result<connector_view> restart(const std::string& name, restart_request request) = 0;

    // Offsets are Connect's JSON: {"offsets":[...]}. A change returns a message for the user.
    virtual result<std::string> offsets(const std::string& name) = 0;
    // Without a body, the offsets are reset.
    virtual result<std::string> alter_offsets(const std::string& name,
                                              const std::optional<std::string>& body) = 0;
    // Makes this group of workers the owner of the component's offsets and state.
    virtual result<void> take_over(const std::string& name) = 0;
    virtual result<std::vector<std::string>> topics(const std::string& name) = 0;
    virtual result<void> reset_topics(const std::string& name) = 0;

    // What put() would do, or remove() without `config`. Changes nothing.
    virtual result<changes::plan> plan(const std::string& name,
                                       const std::optional<text_pairs>& config) = 0;
    // Stops the component, deletes all that it has stored, and starts it. Returns what that does.
    virtual result<changes::plan> reset(const std::string& name, bool is_dry_run) = 0;

    // Starts the back-fill that `body` describes, unless it is empty. Returns the progress as JSON.
    virtual result<std::string> snapshot(const std::string& name, const std::string& body) = 0;
    // Sets the level on all workers that run now.
    virtual result<void> set_log_level(const std::string& logger, const std::string& level) = 0;
};

}  // namespace weir::connect::herder
