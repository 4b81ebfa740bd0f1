#include "cli/console/cluster/handlers.hpp"

#include <fmt/format.h>

#include <array>
#include <mutex>

#include "base/time/clock.hpp"
#include "broker/server/node.hpp"
#include "cli/console/admin.hpp"
#include "cli/console/cluster/queries.hpp"
#include "cli/console/cluster/reports.hpp"
#include "connect/herder/member.hpp"

namespace weir::cli::console::cluster {

// Takes one survey at a time and keeps the last ones, so that open pages share the work.
class survey_cache {
  public:
    std::shared_ptr<const survey> get(const context& shared, subject about,
                                      const std::string& name) {
        const auto asked_ms = base::steady_ms();
        const std::lock_guard lock(mutex_);
        for (const auto& [kept, taken_ms] : entries_) {
            const bool is_fresh = kept && asked_ms - taken_ms < age_ms_max;
            if (is_fresh && kept->about == about && kept->name == name) return kept;
        }
        auto made = std::make_shared<survey>();
        made->about = about;
        made->name = name;
        if (base::steady_ms() - asked_ms > survey_time_max.count()) {
            made->failure = "earlier requests have waited too long for it";
            return made;
        }
        take(shared, *made);
        entries_[next_++ % entries_.size()] = {made, base::steady_ms()};
        return made;
    }

  private:
    static constexpr std::int64_t age_ms_max = 1000;
    static constexpr std::chrono::milliseconds call_time_max{2000};
    static constexpr std::chrono::milliseconds survey_time_max{6000};

    struct entry {
        std::shared_ptr<const survey> kept;
        std::int64_t taken_ms = 0;
    };

    void take(const context& shared, survey& into) {
        if (!client_) {
            auto connected = connect_admin(shared, call_time_max);
            if (!connected) {
                into.failure = connected.error();
                return;
            }
            client_ = std::move(*connected);
        }
        client_->start_round(survey_time_max);
        take_survey(*client_, into);
        // A secured node that runs alone describes its private listener to the worker.
        if (shared.node && !shared.node->is_clustered() && !shared.cluster.settings.empty()) {
            for (auto& each : into.nodes)
                each.address = shared.member.options.worker.tools_bootstrap;
        }
        // The next client resolves the bootstrap addresses again.
        if (!into.failure.empty()) client_.reset();
    }

    std::mutex mutex_;
    std::unique_ptr<admin_client> client_;
    std::array<entry, 4> entries_;
    std::size_t next_ = 0;
};

namespace {

// A hidden topic or group gets the same answer as a missing one.
response not_found(subject about, std::string_view name) {
    return error_response(404, fmt::format("{} {} does not exist, or you may not describe it",
                                           about == subject::topic ? "Topic" : "Group", name));
}

response answer_with(const backend& from, const request& asked, subject about, report& report_of) {
    const auto rights = rights_of(from, asked);
    const auto name = asked.parameters.empty() ? std::string() : asked.parameters.front();
    const bool is_hidden = (about == subject::topic && !rights.may_describe(name)) ||
                           (about == subject::group && !rights.may_describe_group(name));
    if (is_hidden && !rights.problem().empty()) return error_response(503, rights.problem());
    if (is_hidden) return not_found(about, name);
    const auto& shared = context_of(from);
    const auto state = shared.surveys->get(shared, about, name);
    if (!state->failure.empty())
        return error_response(503, "Cannot reach the Kafka cluster: " + state->failure);
    auto body = report_of(*state, rights);
    if (body.is_null() && !state->problems.empty()) return error_response(503, state->problems[0]);
    if (body.is_null()) return not_found(about, name);
    auto problems = json::array_of(state->problems);
    if (!rights.problem().empty()) problems.push_back(rights.problem());
    if (about == subject::topic && !rights.may_describe_configs(name))
        problems.push_back("To see the settings, you need the right DescribeConfigs on the topic.");
    body.set("problems", std::move(problems));
    return json_response(body);
}

}  // namespace

std::shared_ptr<survey_cache> make_survey_cache() {
    return std::make_shared<survey_cache>();
}

response get_topics(const backend& from, const request& asked) {
    return answer_with(from, asked, subject::topics, topics_report);
}

response get_topic(const backend& from, const request& asked) {
    return answer_with(from, asked, subject::topic, topic_report);
}

response get_groups(const backend& from, const request& asked) {
    return answer_with(from, asked, subject::groups, groups_report);
}

response get_group(const backend& from, const request& asked) {
    return answer_with(from, asked, subject::group, group_report);
}

response get_nodes(const backend& from, const request& asked) {
    return answer_with(from, asked, subject::nodes, nodes_report);
}

}  // namespace weir::cli::console::cluster
