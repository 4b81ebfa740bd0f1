// The scripted part of a run: single changes to the group that the faults have left.
#include <algorithm>

#include "tests/sim/herder/group.hpp"

namespace weir::sim::herder {
namespace {

constexpr time_ms handover_ms_max = 2000;

// The last order of each component on each process, except those of `ignored`.
std::map<std::string, std::int64_t> last_orders(const group& workers, std::string_view ignored) {
    std::map<std::string, std::int64_t> sequences;
    for (const auto& each : workers.processes) {
        for (const auto& [name, placed] : each.deployments) {
            if (name != ignored) sequences[each.self.id + name] = placed.order.sequence;
        }
    }
    return sequences;
}

void change_one(group& workers, const change& request) {
    const auto before = last_orders(workers, request.name);
    workers.any().submit(request);
    workers.settle("after a request", handover_ms_max);
    workers.kafka.check(last_orders(workers, request.name) == before, request.name,
                        "its change has disturbed another component");
}

void check_level(group& workers, std::string_view name) {
    std::multiset<std::size_t> loads;
    for (const auto& each : workers.processes) {
        std::size_t load = 0;
        for (const auto& [component, placed] : each.deployments)
            load += name.empty() || name == component ? placed.order.tasks.size() : 0;
        loads.insert(load);
    }
    workers.kafka.check(*loads.rbegin() - *loads.begin() <= 1, name.empty() ? "all" : name,
                        "tasks are not balanced");
}

void join(group& workers) {
    const auto file = workers.files.plain_file();
    for (auto& each : workers.processes)
        each.load_file(file);
    workers.settle("after a reload", session_ms);
    workers.start("x", file);
    workers.settle("after a join", handover_ms_max);
    check_level(workers, {});
    for (const auto& name : workers.any().core.names())
        check_level(workers, name);
    workers.kafka.check(workers.any().core.status().cluster.files_agree, "files", "differ");
}

void restart_quickly(group& workers) {
    const auto& victim = workers.any();
    const auto id = victim.self.id;
    const auto file = workers.files.plain_file();
    workers.kill(victim);
    const auto before = last_orders(workers, {});
    workers.start(id, file);
    workers.settle("after a restart", handover_ms_max);
    workers.kafka.check(std::ranges::includes(last_orders(workers, {}), before), id,
                        "its restart has disturbed another member");
}

// The source is paused after its owner's death, so no successor takes its transactional id.
void kill_owner(group& workers) {
    const task_id source("rest-source", 0);
    change_one(workers, {.name = source.first, .connector = {.kind = "source"}});
    workers.kill(*workers.judge.holder_of(source));
    workers.any().submit(
        {.kind = change_kind::set_target, .name = source.first, .target = target_state::paused});
    workers.settle("after a death", session_ms);
    workers.kafka.check(!workers.kafka.open_transactions.contains(source), source.first,
                        "its transaction stays open");
}

void leave_without_leader(group& workers) {
    auto& stuck = *std::ranges::min_element(workers.processes, {},
                                            [](const process& each) { return each.self.id; });
    stuck.read_only_until = workers.kafka.now + session_ms;
    auto& joiner = workers.start("y", workers.files.plain_file());
    workers.settle("with a leader that cannot write", session_ms);
    joiner.core.leave();
    workers.settle("after a clean stop", handover_ms_max);
    workers.run_for(handover_ms_max);
    workers.kafka.check(workers.find("y") == nullptr, "y", "has not left");
}

void rest(group& workers) {
    auto& kafka = workers.kafka;
    const auto config_end = kafka.configs.end;
    workers.run_for(2 * session_ms + handover_ms_max);
    const auto status_end = kafka.statuses.end;
    workers.run_for(handover_ms_max);
    kafka.check(kafka.configs.end == config_end, "config topic", "grows without a change");
    kafka.statuses.compact(status_end);
    for (const auto& [offset, stored] : kafka.statuses.stored) {
        const auto key = *read_key(stored.key);
        kafka.check(offset < status_end || key.type == record_type::heartbeat, stored.key,
                    "is written without a change");
        const auto is_writer = [&](const auto& each) { return each.self.incarnation == key.scope; };
        const bool is_needed = key.type == record_type::topic
                                   ? workers.any().core.find(std::string(key.name)) != nullptr
                                   : std::ranges::any_of(workers.processes, is_writer);
        kafka.check(is_needed, stored.key, "is never deleted");
    }
}

}  // namespace

void run_calm(group& workers) {
    change_one(workers,
               {.kind = change_kind::put, .name = "rest0", .connector = workers.make_connector()});
    change_one(workers, {.kind = change_kind::remove, .name = "rest1"});
    if (workers.kafka.mode == group_mode::alone) return;
    join(workers);
    restart_quickly(workers);
    kill_owner(workers);
    leave_without_leader(workers);
    rest(workers);
}

}  // namespace weir::sim::herder
