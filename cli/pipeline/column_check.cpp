#include "cli/pipeline/column_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "base/time/clock.hpp"
#include "cli/pipeline/loading.hpp"
#include "cli/pipeline_tools/topic_sample.hpp"
#include "transforms/streams/sql_transform.hpp"

namespace weir::cli {
namespace {

using connect::data::topic_record;

constexpr std::int64_t sampled_records = 500;  // of each partition
constexpr std::chrono::milliseconds local_patience{1000};

// `sample` is newest first. Only a topic's newest schema has to fit: older rows may be done with.
void try_on_sample(const connect::pipeline::component& of, const std::vector<topic_record>& sample,
                   connect::pipeline::reading& into) {
    const auto transform = transforms::streams::make_sql_transform(of.stream);
    if (!transform) return;
    const auto report = [&](connect::data::stream_problem what, auto& list) {
        what.reason = weir::config::without_secrets(std::move(what.reason), into.secrets);
        list.push_back(of.sql_problem(what));
    };
    std::set<std::string_view> topics;
    std::vector<connect::data::stream_problem> failures;
    connect::data::arena memory;
    for (const auto& each : sample) {
        std::vector<topic_record> results;
        const auto done = (*transform)->apply(each, base::wall_ms() * 1000, memory, results);
        const bool is_newest = topics.insert(each.topic).second;
        if (!done && is_newest && done.error().is_of_statement)
            return report(done.error().problem, into.errors);
        if (!done) failures.push_back(done.error().problem);
        memory.clear();
    }
    for (const auto& each : (*transform)->missing_columns())
        report(each, into.errors);
    for (const auto& each : (*transform)->missing_members())
        report(each, into.warnings);
    for (const auto& each : (*transform)->take_warnings())
        report(each, into.warnings);
    if (failures.empty()) return;
    report({failures.front().at, fmt::format("{} of the last {} records fail: {}", failures.size(),
                                             sample.size(), failures.front().reason)},
           into.warnings);
}

// The records answer what the file alone left open.
void drop_doubts(const connect::pipeline::component& of, const std::string& topic,
                 std::vector<weir::config::problem>& warnings) {
    for (const auto& route : of.routes) {
        if (route.from != topic || route.needs_types.reason.empty()) continue;
        std::erase_if(warnings, [&](const auto& each) {
            return each.place == of.sql_problem(route.needs_types).place;
        });
    }
}

}  // namespace

std::vector<std::string> check_columns(connect::pipeline::reading& of, bool connect) {
    const auto& pipeline = of.result;
    pipeline_tools::read_plan plan{.cluster = {bootstrap_of(pipeline), pipeline.client_settings},
                                   .number = sampled_records};
    if (!connect) plan.patience = local_patience;
    const auto is_running = [&] {
        std::error_code error;
        return std::filesystem::exists(pipeline.data_dir, error) &&
               pipeline_tools::topic_reader::open(plan);
    };
    std::optional<bool> can_read;
    std::vector<std::string> notes;
    for (const auto& each : pipeline.components) {
        if (each.routes.empty()) continue;
        if (!can_read) can_read = pipeline.broker ? is_running() : connect;
        connect::data::arena memory;
        std::vector<topic_record> all;
        for (const auto& topic : each.from) {
            plan.topics = {topic};
            const std::string obstacle =
                pipeline.broker ? "the pipeline is not running" : "add --connect";
            const auto sample = *can_read ? sample_topics(plan, memory) : std::unexpected(obstacle);
            if (sample && !sample->empty()) {
                all.insert(all.end(), sample->begin(), sample->end());
                drop_doubts(each, topic, of.warnings);
                continue;
            }
            notes.push_back(fmt::format("transform.{}: the columns of {} were not checked: {}",
                                        each.name, topic,
                                        sample ? "it has no records" : sample.error()));
        }
        try_on_sample(each, all, of);
    }
    return notes;
}

}  // namespace weir::cli
