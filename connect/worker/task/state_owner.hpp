// state_owner: keeps a component from using the positions, the consumer group or the transactional
// ids of another group of workers. With the embedded broker there is no other group.
#pragma once

#include <expected>

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

// The keys of the component's state in stores::owner_store.
std::vector<std::string> owner_keys(const std::shared_ptr<const pipeline::component>& component);

// Makes this group the owner if there is none. Call it before anything that could disturb another
// owner. The error cannot heal if there is one. Blocks.
std::expected<void, run_end> claim_state(const task_setup& setup);
// What claim_state() would return. Changes nothing.
std::expected<void, run_end> check_claim(const task_setup& setup);
// Whether another group owns the state; empty if the cluster does not answer. Blocks.
std::optional<bool> is_foreign_state(const task_setup& setup);
// The group that the source's positions must name; empty if they need not be checked.
std::string group_of_positions(const task_setup& setup);

}  // namespace weir::connect::worker
