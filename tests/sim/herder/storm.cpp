// The random part of a run: faults of processes and of the cluster, during concurrent requests.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "tests/sim/herder/group.hpp"

namespace weir::sim::herder {
namespace {

constexpr time_ms storm_ms = 90'000;
constexpr time_ms fault_ms_max = 2 * session_ms;
constexpr std::array request_names = {"rest0", "rest1", "rest/2", "both", "file0", "file1"};

void send_request(group& workers) {
    using enum change_kind;
    constexpr std::array kinds = {create, put, put, remove, set_target, set_target, restart};
    auto& kafka = workers.kafka;
    auto& asked = workers.any();
    change request{.kind = kinds[kafka.below(kinds.size())],
                   .name = request_names[kafka.below(request_names.size())],
                   .connector = workers.make_connector(),
                   .target = static_cast<target_state>(kafka.below(4) % 3),
                   .only_failed = kafka.one_in(3)};
    if (request.kind == restart && kafka.one_in(2)) request.task = kafka.below(3);
    const auto* stored = asked.core.find(request.name);
    if (request.kind == put && stored != nullptr && stored->file.empty() && kafka.one_in(2)) {
        auto& config = request.connector.config;
        config.insert(config.begin(), stored->config.begin(), stored->config.end());
        request.expected_revision = stored->revision;
    }
    asked.submit(std::move(request));
}

void disturb_process(group& workers) {
    auto& kafka = workers.kafka;
    auto& victim = workers.any();
    const auto until = kafka.now + kafka.below(fault_ms_max);
    const auto begin = [&](time_ms& fault_until, std::string_view fault) {
        kafka.trace(victim.self.incarnation, fmt::format("{} until {}", fault, until));
        fault_until = until;
    };
    switch (kafka.below(7)) {
        case 0:
            return workers.kill(victim);
        case 1:
            return victim.core.leave();
        case 2:
            return begin(victim.frozen_until, "is frozen");
        case 3:
            return begin(victim.cut_off_until, "is cut off");
        case 4:
            return begin(victim.lags_until, "lags");
        case 5:
            return begin(victim.read_only_until, "cannot commit");
        default:
            return victim.reread_configs();
    }
}

void disturb_cluster(group& workers) {
    auto& kafka = workers.kafka;
    if (kafka.one_in(12)) {
        kafka.down_until = kafka.now + kafka.below(fault_ms_max);
        kafka.trace("cluster", fmt::format("is down until {}", kafka.down_until));
    } else if (kafka.one_in(12)) {
        kafka.trace("cluster", "loses the status topic");
        kafka.statuses = {};
        for (auto& each : workers.processes)
            each.reread_statuses();
    } else if (kafka.one_in(4) && kafka.mode != group_mode::alone) {
        kafka.configs.append({.key = "unknown", .value = "{"});
        const auto& incarnation = workers.any().self.incarnation;
        kafka.statuses.append({.key = "report/" + incarnation + "/file1", .value = "{"});
    } else {
        kafka.configs.compact(
            std::ranges::min_element(workers.processes, {}, &process::config_offset)
                ->config_offset);
        kafka.statuses.compact(
            std::ranges::min_element(workers.processes, {}, &process::status_offset)
                ->status_offset);
    }
}

// Starts a stopped machine, sometimes without its data directory.
void start_machine(group& workers, std::string& id) {
    auto& kafka = workers.kafka;
    if (kafka.mode == group_mode::heartbeats && kafka.one_in(5)) {
        const auto successor = id + 'e';
        workers.files.rename_machine(id, successor);
        id = successor;
    }
    workers.start(id, workers.files.file_of(id));
}

// Ends all faults, and leaves one process on each machine.
void recover(group& workers, const std::vector<std::string>& ids) {
    auto& kafka = workers.kafka;
    kafka.is_calm = true;
    kafka.down_until = 0;
    for (auto& each : workers.processes) {
        for (auto* until :
             {&each.frozen_until, &each.cut_off_until, &each.lags_until, &each.read_only_until})
            *until = std::min(*until, kafka.now);
    }
    workers.processes.remove_if([&](process& each) { return workers.find(each.self.id) != &each; });
    // Late records arrive, and processes that are leaving end.
    workers.run_for(session_ms);
    for (const auto& id : ids) {
        if (!workers.find(id)) workers.start(id, workers.files.file_of(id));
    }
    workers.settle("after the faults", 3 * session_ms);
}

}  // namespace

void run_storm(group& workers) {
    auto& kafka = workers.kafka;
    kafka.mode = kafka.one_in(3) ? group_mode::brokers : group_mode::heartbeats;
    if (kafka.one_in(12)) kafka.mode = group_mode::alone;
    const auto machines = kafka.mode == group_mode::alone ? 1 : 2 + kafka.below(4);
    std::vector<std::string> ids;
    ids.reserve(machines);
    for (std::int32_t machine = 0; machine < machines; ++machine)
        ids.push_back(fmt::format("w{}", machine));
    const auto ticks_per_copy = 10 + kafka.below(300);
    const auto ticks_per_fault = 20 + kafka.below(150);
    const auto ticks_per_request = 8 + kafka.below(40);
    while (kafka.now < storm_ms) {
        auto& id = ids[kafka.below(ids.size())];
        // A copied data directory gives two processes the same id.
        const bool is_copy = kafka.mode == group_mode::heartbeats && kafka.one_in(2000);
        if (!workers.find(id)) {
            if (kafka.one_in(30)) start_machine(workers, id);
        } else if (is_copy && !workers.files.is_editing(id)) {
            workers.start(id, workers.files.file_of(id));
        }
        if (kafka.one_in(ticks_per_copy)) workers.files.copy_to(id);
        if (!workers.processes.empty()) {
            if (kafka.one_in(40)) workers.files.edit(workers.any());
            if (kafka.one_in(ticks_per_request)) send_request(workers);
            if (kafka.one_in(100)) disturb_cluster(workers);
            if (kafka.one_in(ticks_per_fault)) disturb_process(workers);
        }
        workers.run_for(tick_ms);
    }
    recover(workers, ids);
}

}  // namespace weir::sim::herder
