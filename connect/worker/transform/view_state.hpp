// view_state: opens the store of a stateful transform, describes it, and releases it.
#pragma once

#include "connect/data/stateful_transform.hpp"
#include "connect/worker/state/state_topic.hpp"
#include "connect/worker/topics/topic_writer.hpp"

namespace weir::connect::worker {

data::state_owner owner_of(const task_setup& setup);
// "`weir reset NAME`"
std::string reset_command(const task_setup& setup);
// The outputs of a transform that another component writes too, as of now.
std::vector<std::string> shared_outputs_of(const task_setup& setup);

// `writer` is open, so earlier writers have been fenced.
std::expected<std::unique_ptr<state::durable_store>, run_end> restore_state(
    const task_setup& setup, topic_writer& writer, kafka::consumer& cluster,
    state::record_function send, std::function<bool()> is_stopping);

// Marks the state as reset, and commits the transaction of `writer`, which has fenced the view. For
// stateless SQL the state also stops listing outputs with rows. False: the state topic is unusable,
// and nothing was committed.
std::expected<bool, run_end> commit_reset_mark(const task_setup& setup, kafka::consumer& cluster,
                                               topic_writer& writer);

// If a new state finds that its output exists, looks for the state that has written it.
void find_former_name(const task_setup& setup, data::stateful_transform& transform,
                      kafka::consumer& cluster, const std::vector<kafka::topic_info>& topics);

view_gauges gauges_of(const data::stateful_transform& transform, const data::state_store& store);
run_end store_failure_end(const task_setup& setup, const state::store_failure& failure,
                          const view_gauges& gauges);

// For a group that no transform uses any more: deletes its cut and this node's copy of its state.
void release_state(const task_setup& setup, const std::string& group);
void delete_local_state(const task_setup& setup, const std::string& group);

}  // namespace weir::connect::worker
