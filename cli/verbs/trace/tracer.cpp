#include "cli/verbs/trace/tracer.hpp"

#include <fmt/format.h>

#include "base/text/glob.hpp"
#include "cli/verbs/trace/steps.hpp"
#include "connect/pipeline/reader.hpp"
#include "connect/worker/topics/topic_patterns.hpp"

namespace weir::cli::trace {
namespace {

// Each transform adds four levels to the JSON, and its readers accept 64.
constexpr int chain_max = 12;

class tracer {
  public:
    tracer(trace_context& context, const std::vector<stage>& plan)
        : context_(context), plan_(plan) {}

    // The records of a topic are followed together, so that each search reads its topic once.
    void follow(record_batch records, int depth) {
        while (!records.empty()) {
            const std::string topic(records.front()->stored.topic);
            record_batch of_topic;
            record_batch rest;
            for (auto* each : records)
                (each->stored.topic == topic ? of_topic : rest).push_back(each);
            records.swap(rest);
            for (const auto& each : plan_) {
                if (each.is_defined && connect::worker::is_subscribed(topic, each.component))
                    add_steps(each, of_topic, depth);
            }
        }
    }

    bool is_cut() const { return is_cut_ || context_.left.is_spent(); }

  private:
    void add_steps(const stage& reader, const record_batch& records, int depth) {
        if (depth >= chain_max || context_.left.is_spent()) {
            is_cut_ = true;
            return;
        }
        for (auto* each : records) {
            each->steps.emplace_back().reader = &reader;
            context_.left.spend(0);
        }
        check_progress(context_, reader, records);
        const bool is_sink = reader.component.kind == component_kind::sink;
        (is_sink ? follow_sink : follow_sql)(context_, reader, records);
        find_dead_letters(context_, reader, records);
        record_batch written;
        for (const auto* each : records) {
            for (const auto& result : each->steps.back().records)
                written.push_back(result.get());
        }
        follow(std::move(written), depth + 1);
    }

    trace_context& context_;
    const std::vector<stage>& plan_;
    bool is_cut_ = false;
};

bool may_write(const connect::pipeline::component& writer, std::string_view topic) {
    if (writer.kind == component_kind::source)
        return base::glob_matches(connect::pipeline::written_by(writer), topic);
    return std::ranges::count(writer.routes, topic, &connect::data::stream_route::to) > 0;
}

}  // namespace

trace_result follow_key(const trace_request& request, const std::vector<stage>& plan,
                        topic_source& source) {
    trace_context context{request, source};
    auto out = find_changes(context);
    record_batch changes;
    for (const auto& each : out.changes)
        changes.push_back(each.get());
    tracer walk(context, plan);
    walk.follow(std::move(changes), 0);
    if (walk.is_cut()) {
        out.notes.emplace_back(
            "The trace has reached its size limit, so steps are missing. Ask for fewer changes, or "
            "start at a later topic.");
    } else if (out.found > 0 && out.changes.front()->steps.empty()) {
        out.notes.emplace_back("No component reads this topic.");
    }
    for (const auto& each : plan) {
        const auto& name = each.component.name;
        const auto trouble = each.trouble();
        if (!each.is_defined && each.component.kind != component_kind::source) {
            out.notes.push_back(
                fmt::format("{} is left out: its configuration cannot be loaded here.", name));
        } else if (!trouble.empty() && may_write(each.component, request.topic)) {
            out.notes.push_back(
                fmt::format("Later changes may not have arrived, because {} {}", name, trouble));
        }
    }
    return out;
}

}  // namespace weir::cli::trace
