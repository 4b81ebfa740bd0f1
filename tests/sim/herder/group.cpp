#include "tests/sim/herder/group.hpp"

#include <fmt/format.h>

namespace weir::sim::herder {

process& group::start(const std::string& id, const pipeline_file& file) {
    const member_options options{.mode = kafka.mode,
                                 .id = id,
                                 .incarnation = fmt::format("{}-{}", id, ++serial),
                                 .address = id + ":8083",
                                 .session_timeout_ms = session_ms};
    kafka.trace(options.incarnation, "starts");
    std::erase_if(kafka.broker_contacts,
                  [&](const auto& each) { return each.first.starts_with(id + '-'); });
    auto& started = processes.emplace_back(kafka, judge, options);
    started.load_file(file);
    return started;
}

void group::kill(const process& victim) {
    kafka.trace(victim.self.incarnation, "is killed");
    processes.remove_if([&](const process& each) { return &each == &victim; });
    files.tick();
}

process* group::find(const std::string& id) {
    for (auto& each : processes) {
        if (each.self.id == id) return &each;
    }
    return nullptr;
}

process& group::any() {
    return *std::next(processes.begin(), kafka.below(processes.size()));
}

definition group::make_connector() {
    const auto tasks = kafka.one_in(2) ? 1 : 1 + kafka.below(6);
    return {.kind = tasks == 1 ? "source" : "sink",
            .tasks = tasks,
            .config = {{"serial", std::to_string(++serial)}}};
}

void group::run_for(time_ms duration_ms) {
    for (const auto until = kafka.now + duration_ms; kafka.now < until;) {
        kafka.tick();
        for (auto& each : processes)
            each.tick();
        processes.remove_if([](const process& each) { return each.core.has_left(); });
        files.tick();
        if (!processes.empty()) judge.check_stopped(any());
    }
}

void group::settle(std::string_view after, time_ms time_ms_max) {
    kafka.trace("settling", after);
    for (const auto until = kafka.now + time_ms_max;;) {
        run_for(5 * tick_ms);
        const auto unfinished = judge.unfinished();
        if (unfinished.empty()) return;
        kafka.check(kafka.now < until, after, unfinished);
    }
}

}  // namespace weir::sim::herder
