#include "cli/verbs/column_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "base/time/clock.hpp"
#include "cli/client/loading.hpp"
#include "cli/client/registry_setup.hpp"
#include "cli/client/topic_sample.hpp"
#include "cli/verbs/local_run.hpp"
#include "connect/pipeline/view_check.hpp"
#include "transforms/views/view_transform.hpp"

namespace weir::cli {
namespace {

using connect::data::topic_record;

constexpr std::int64_t sampled_records = 500;  // of each partition
constexpr std::chrono::milliseconds local_patience{1000};

// Tries the SQL of one transform on a sample, which is newest first. Only a topic's newest schema
// has to fit: older rows may be done with.
class sample_trial {
  public:
    sample_trial(const connect::pipeline::component& of, const std::vector<topic_record>& sample,
                 connect::pipeline::reading& into)
        : of_(of), sample_(sample), into_(into) {}

    void run_stateless(connect::data::stream_transform& transform) {
        std::set<std::string_view> topics;
        connect::data::arena memory;
        transform.start_batch();
        for (const auto& each : sample_) {
            std::vector<topic_record> results;
            const auto done = transform.apply(each, base::wall_ms() * 1000, memory, results);
            const bool is_newest = topics.insert(each.topic).second;
            if (!done && (is_newest ? done.error().is_of_statement : done.error().is_of_registry))
                return give_up(done.error());
            if (!done) failures_.push_back(done.error().problem);
            memory.clear();
        }
        report_findings(transform);
    }

    // The sample is only a part of each table, so the rows that result from it are not judged.
    void run_stateful(verbs::local_run& run,
                      std::span<const connect::data::partition_facts> facts) {
        auto fits = run.assign(facts);
        if (fits) fits = run.inspect(sample_);
        if (!fits) return give_up(fits.error());
        if (const auto planned = run.publish(base::wall_us()); !planned)
            return report(planned.error().problem, into_.errors);
        for (auto each : sample_) {
            auto& from = **std::ranges::find(run.partitions(), each.topic,
                                             &connect::data::input_partition::topic);
            each.partition = from.partition;
            each.offset = from.next_offset;
            const auto done = run.take(from, each, base::wall_us());
            if (!done && done.error().is_of_statement) return;
            if (!done) failures_.push_back(done.error().problem);
        }
        report_findings(run.transform());
    }

  private:
    void report(connect::data::stream_problem what,
                std::vector<weir::config::problem>& list) const {
        what.reason = weir::config::without_secrets(std::move(what.reason), into_.secrets);
        list.push_back(of_.sql_problem(what));
    }

    void give_up(connect::data::stream_error error) const {
        if (error.is_of_registry) error.problem.reason.insert(0, "the columns were not checked: ");
        report(error.problem, error.is_of_registry ? into_.warnings : into_.errors);
    }

    void report_findings(connect::data::stream_transform& transform) const {
        for (const auto& each : transform.missing_columns())
            report(each, into_.errors);
        for (const auto& each : transform.missing_members())
            report(each, into_.warnings);
        for (const auto& each : transform.take_warnings())
            report(each, into_.warnings);
        if (failures_.empty()) return;
        const auto& first = failures_.front();
        report({first.at, fmt::format("{} of the last {} records fail: {}", failures_.size(),
                                      sample_.size(), first.reason)},
               into_.warnings);
    }

    const connect::pipeline::component& of_;
    const std::vector<topic_record>& sample_;
    connect::pipeline::reading& into_;
    std::vector<connect::data::stream_problem> failures_;
};

void try_on_sample(const connect::pipeline::component& of, const std::vector<topic_record>& sample,
                   std::span<const connect::data::partition_facts> facts,
                   connect::pipeline::reading& into) {
    const auto registries = registries_of(into.result);
    const auto find = [&](const connect::pipeline::converter_config& converter) {
        return registries->find({converter.registry_urls, converter.registry_login});
    };
    auto definition = of.stream;
    definition.registries = {find(of.key_converter), find(of.value_converter)};
    auto transform = transforms::views::make_transform(definition);
    if (!transform) return;
    sample_trial trial(of, sample, into);
    if (!of.is_stateful) return trial.run_stateless(**transform);
    verbs::local_run run(std::move(*transform));
    trial.run_stateful(run, facts);
}

// The latest records of the plan's topic. For stateful SQL, it also sets `facts.is_table`.
text_result<std::vector<topic_record>> sample_input(const connect::pipeline::component& of,
                                                    const read_plan& plan,
                                                    connect::data::partition_facts& facts,
                                                    connect::data::arena& memory) {
    if (of.is_stateful && !facts.is_table) {
        const auto reader = topic_reader::open(plan);
        if (!reader) return std::unexpected(reader.error());
        const auto is_compacted = (*reader)->is_compacted(facts.topic);
        if (!is_compacted) return std::unexpected(is_compacted.error());
        facts.is_table = *is_compacted;
    }
    return sample_topics(plan, memory);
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
    read_plan plan{.cluster = {bootstrap_of(pipeline), pipeline.client_settings},
                   .number = sampled_records};
    if (!connect) plan.patience = local_patience;
    const auto is_running = [&] {
        std::error_code error;
        return std::filesystem::exists(pipeline.data_dir, error) && topic_reader::open(plan);
    };
    std::optional<bool> can_read;
    std::vector<std::string> notes;
    for (const auto& each : pipeline.components) {
        if (each.routes.empty()) continue;
        if (!can_read) can_read = pipeline.broker ? is_running() : connect;
        connect::data::arena memory;
        std::vector<topic_record> all;
        std::vector<connect::data::partition_facts> facts;
        for (const auto& topic : each.from) {
            facts.push_back({.topic = topic, .is_table = is_table_topic(pipeline, topic)});
            plan.topics = {topic};
            const std::string obstacle =
                pipeline.broker ? "the pipeline is not running" : "add --connect";
            const auto sample = *can_read ? sample_input(each, plan, facts.back(), memory)
                                          : std::unexpected(obstacle);
            if (sample && !sample->empty()) {
                all.insert(all.end(), sample->begin(), sample->end());
                drop_doubts(each, topic, of.warnings);
                continue;
            }
            notes.push_back(fmt::format("transform.{}: the columns of {} were not checked: {}",
                                        each.name, topic,
                                        sample ? "it has no records" : sample.error()));
        }
        try_on_sample(each, all, facts, of);
    }
    return notes;
}

}  // namespace weir::cli
