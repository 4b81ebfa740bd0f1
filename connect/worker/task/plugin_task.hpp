// plugin_task: calls a connector's task through the plugin ABI and provides the host functions.
// Accepts function tables of any size. Belongs to the thread of its run.
#pragma once

#include <array>
#include <memory>
#include <span>
#include <string>

#include "connect/abi/plugin.h"
#include "connect/stores/position_store.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

struct call_end {
    weir_status status = WEIR_OK;
    std::string reason;

    bool is_ok() const { return status == WEIR_OK; }
};

// A call that did not go well, as the end of a run.
run_end end_of(const call_end& call);

// The functions of a table that may be of an older or a newer ABI: those it lacks are null.
weir_source source_table(const weir_connector& of);
weir_sink sink_table(const weir_connector& of);

// What a sink can ask about each record of one put(). Either list may be empty.
struct record_facts {
    std::span<const std::uint8_t> is_loading;
    std::span<const weir_text> input_topics;
};

// What a connector gets from us; must outlive its task.
class plugin_host {
  public:
    explicit plugin_host(const task_setup& setup);
    plugin_host(const plugin_host&) = delete;
    plugin_host& operator=(const plugin_host&) = delete;
    const weir_host* abi() const { return &host_; }
    void set_facts(record_facts facts) { facts_ = facts; }

  private:
    static void log(void* context, std::uint32_t level, weir_text line);
    static void metric(void* context, const weir_metric* sample);
    static void retrying(void* context, weir_text reason);
    static void set_problem(void* context, weir_text reason);
    static std::uint8_t is_loading(void* context, std::uint64_t index);
    static weir_text input_topic(void* context, std::uint64_t index);
    static std::uint64_t batch_bytes_max(void* context);
    static std::uint8_t loses_definitions(void* context, weir_text topic);
    static std::uint8_t hiding_of(void* context, weir_text topic, weir_text field);
    static std::uint8_t may_exclude(void* context, weir_text topic, weir_text field);
    static std::uint8_t has_view(void* context, weir_text topic);
    static std::uint8_t may_change(void* context, weir_text topic, weir_text field);

    using users_test = bool (*)(const pipeline::topic_users&);
    std::uint8_t has_users(weir_text topic, users_test is_wanted) const;

    record_facts facts_;
    std::string who_;
    std::shared_ptr<task_metrics> metrics_;
    std::shared_ptr<run_control> control_;
    std::shared_ptr<const task_memory> memory_;
    std::shared_ptr<const worker_options> options_;
    std::shared_ptr<const pipeline::component> component_;
    weir_host host_ = {};
};

// What the tasks of sources and of sinks share: the connector's functions (Table), how a task
// begins and how it ends.
template <class Table>
class plugin_task {
  public:
    plugin_task(const plugin_task&) = delete;
    plugin_task& operator=(const plugin_task&) = delete;
    // Nothing is called any more when this returns; not for a run that was given up.
    void destroy();

  protected:
    plugin_task(const task_setup& setup, const Table& table);
    ~plugin_task();
    // After the connector's create() for `task_`.
    call_end begun(weir_status status);

    const task_setup& setup_;
    std::unique_ptr<plugin_host> host_;
    Table table_;
    void* task_ = nullptr;
    std::unique_ptr<weir_error> error_;
};

class source_plugin : public plugin_task<weir_source> {
  public:
    explicit source_plugin(const task_setup& setup);

    call_end create(const stores::positions& positions, std::int64_t record_bytes_max);
    call_end poll(milliseconds timeout, weir_batch& batch);
    call_end committed(std::uint64_t batches);
    call_end snapshot(std::string_view request, std::string& progress);
};

class sink_plugin : public plugin_task<weir_sink> {
  public:
    explicit sink_plugin(const task_setup& setup);

    call_end create(weir_sink_wish& wish);
    call_end open(std::span<const weir_partition> partitions);
    call_end close(std::span<const weir_partition> partitions);
    // Also counts the batch in the task's metrics.
    call_end put(std::span<const weir_record> records, std::span<weir_result> results,
                 record_facts facts = {});
    call_end committable(std::span<weir_partition> partitions);
    call_end flush();
    call_end resume(std::span<weir_partition> partitions);
    call_end commit(const weir_cut& cut);
};

// The hooks of a component; each may block. `before` of updated.
call_end call_created(const task_setup& setup);
call_end call_updated(const task_setup& setup, const plugin::component_settings& before);
call_end call_deleted(const task_setup& setup, const plugin::component_settings& before);
// The source must have this hook.
call_end call_offsets(const task_setup& setup, const weir_offsets_request& request);
call_end call_set_offsets(const task_setup& setup, std::span<const weir_partition> partitions);
// `hook` is plan or reset.
call_end call_change_hook(const task_setup& setup, weir_plan_function hook,
                          const weir_change& change);

// A connector knows only the name that owns its state, but `weir reset` takes the current one.
std::string with_current_name(std::string advice, const pipeline::component& of);

// The result points into `positions`.
std::vector<weir_position> abi_positions(const stores::positions& positions);

}  // namespace weir::connect::worker
