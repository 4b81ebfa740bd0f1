#include "cli/console/pipeline/handlers.hpp"

#include <algorithm>

#include "base/time/clock.hpp"
#include "cli/console/pipeline/component.hpp"
#include "cli/console/pipeline/graph.hpp"
#include "cli/console/pipeline/monitor.hpp"
#include "cli/console/pipeline/problems.hpp"
#include "connect/herder/member.hpp"

namespace weir::cli::console {
namespace {

// The pause grows with the work of a poll, so that an open page takes a fixed share of a core.
// tests/bench/console.py measures that share.
void set_poll_times(json& into, std::size_t component_count, const pipeline_graph& graph) {
    into.set("now_ms", base::wall_ms());
    into.set("poll_ms", std::clamp(component_count * 15 + graph.size(), 2000UZ, 30'000UZ));
}

void add_worker_problems(const backend& from, problem_list& into) {
    auto& shared = context_of(from);
    if (shared.node != nullptr) {
        into.add(problem_kind::node, from.trouble(rest::probe::cluster_ready));
        for (const auto& each : from.broker_problems())
            into.add(problem_kind::node, each);
    }
    for (const auto& each : shared.member.problems())
        into.add(problem_kind::group, each);
    for (const auto& each : from.registry_problems())
        into.add(problem_kind::registry, each);
}

json summarize(const component_reading& component, pipeline_monitor& monitor,
               problem_list& problems) {
    const auto status = problems.add(component, monitor.unplaced_since_ms(component.view.name));
    return component_summary(component, status);
}

}  // namespace

response get_pipeline(const backend& from, const request& asked) {
    auto& monitor = *context_of(from).monitor;
    const auto rights = rights_of(from, asked);
    problem_list problems;
    add_worker_problems(from, problems);
    if (!rights.problem().empty())
        problems.add(problem_kind::group,
                     "the graph has no topics; " + std::string(rights.problem()));
    const auto components = monitor.read_all(pipeline_monitor::depth::details);
    auto summaries = json::array();
    auto sums = empty_total;
    for (const auto& each : components) {
        summaries.push_back(summarize(each, monitor, problems));
        add_to_total(sums, each, point_of(each));
    }
    auto total = json::object();
    set_point(total, sums);
    pipeline_graph graph(components);
    graph.restrict_to(rights);
    graph.bundle();

    auto out = json::object();
    set_poll_times(out, components.size(), graph);
    out.set("problems", problems.to_json());
    out.set("components", std::move(summaries));
    graph.write(out);
    out.set("total", std::move(total));
    out.set("history", monitor.history_of({}));
    return json_response(out);
}

response get_pipeline_component(const backend& from, const request& asked) {
    auto& monitor = *context_of(from).monitor;
    const auto& name = asked.parameters[0];
    component_reading component;
    if (!monitor.read(name, pipeline_monitor::depth::details, component))
        return error_response(404, "Connector " + name + " not found");
    pipeline_graph graph({&component, 1});
    graph.restrict_to(rights_of(from, asked));

    problem_list problems;
    auto out = summarize(component, monitor, problems);
    set_poll_times(out, 1, graph);
    out.set("problems", problems.to_json());
    add_component_details(component, out);
    graph.write(out);
    out.set("history", monitor.history_of(name));
    return json_response(out);
}

}  // namespace weir::cli::console
