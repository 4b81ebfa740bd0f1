// herder_cores: cores that share two lists of records, with workers that obey at once.
#pragma once

#include <gmock/gmock.h>

#include <list>

#include "connect/herder/core/herder_core.hpp"

namespace weir::connect::herder::core {

using testing::HasSubstr;
using texts = std::vector<std::string>;
using enum change_kind;

inline definition in_file(const std::string& name, const std::string& kind = "source") {
    return {.name = name, .kind = kind, .file = "/etc/p.toml", .checksum = kind};
}

inline change creation(const std::string& name, std::int32_t tasks = 1) {
    return {.name = name, .connector = {.kind = "sink", .tasks = tasks, .config = {{"k", "v"}}}};
}

inline change pausing(const std::string& name) {
    return {.kind = set_target, .name = name, .target = target_state::paused};
}

struct test_member : herder_core {
    using herder_core::herder_core;

    std::size_t configs_read = 0;
    std::size_t statuses_read = 0;
    run_order last_order;
    std::string warnings;
    text_pairs log_levels;
    std::vector<call> calls;
    std::vector<call> answers;
};

class herder_cores : public testing::Test {
  protected:
    test_member& start(const std::string& id, std::vector<definition> file = {}) {
        return start_as({.mode = mode, .id = id, .incarnation = id}, std::move(file));
    }

    test_member& start_as(const member_options& options, std::vector<definition> file = {}) {
        brokers.live.push_back(options.incarnation);
        members.emplace_back(options).set_file(std::move(file), modified_ms);
        run();
        return members.back();
    }

    void kill_last() {
        members.pop_back();
        brokers.live.pop_back();
        run();
    }

    decision ask(const change& request) {
        auto decided = members.front().decide(request);
        if (decided) configs.insert(configs.end(), decided->writes.begin(), decided->writes.end());
        run();
        return decided;
    }

    std::optional<errc> refusal_of(const change& request) {
        const auto decided = ask(request);
        return decided ? std::nullopt : std::optional(decided.error().code);
    }

    void run(int rounds = 12) {
        for (; rounds > 0; --rounds) {
            now += 200;
            for (auto& each : members)
                step(each);
        }
    }

    void step(test_member& member) {
        if (mode == group_mode::brokers) member.set_brokers(brokers);
        for (auto& next = member.configs_read; next < configs.size(); ++next)
            member.apply_config(configs[next], static_cast<std::int64_t>(next));
        member.config_loaded();
        while (member.statuses_read < statuses.size())
            member.apply_status(statuses[member.statuses_read++]);
        const auto wanted = member.step(now);
        for (const auto& order : wanted.orders) {
            std::vector<task_report> tasks(order.tasks.size());
            for (std::size_t index = 0; index < tasks.size(); ++index)
                tasks[index] = {.task = order.tasks[index], .state = task_state::running};
            member.observe(order.name, order.sequence, tasks);
            member.last_order = order;
        }
        const auto add = [](auto& to, const auto& more) {
            to.insert(to.end(), more.begin(), more.end());
        };
        for (const auto& each : wanted.warnings)
            member.warnings += each;
        add(member.log_levels, wanted.log_levels);
        add(member.calls, wanted.calls);
        add(member.answers, wanted.answers);
        add(statuses, wanted.status);
        if (wanted.needs_write) add(configs, member.plan());
    }

    group_mode mode = group_mode::brokers;
    broker_view brokers{.has_session = true};
    std::list<test_member> members;
    records configs;
    records statuses;
    time_ms now = 0;
    std::int64_t modified_ms = 0;  // of the file of the next member
};

}  // namespace weir::connect::herder::core
