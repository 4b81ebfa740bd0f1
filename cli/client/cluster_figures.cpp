#include "cli/client/cluster_figures.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace weir::cli {

using page_value = base::json::value;

// The names are those of connect/worker/FORMAT.md.
void add_task_numbers(const page_value& figures, connector_figures& into) {
    const std::pair<const char*, double*> counts[] = {{"errors", &into.errors},
                                                      {"failures", &into.failures},
                                                      {"retries", &into.retries},
                                                      {"skipped", &into.skipped},
                                                      {"dead_letters", &into.dead_letters}};
    for (const auto& [name, sum] : counts)
        *sum += figures[name].real().value_or(0);
    const std::pair<const char*, std::optional<double>*> gauges[] = {
        {"in", &into.records_in}, {"out", &into.records_out}, {"lag", &into.lag}};
    for (const auto& [name, sum] : gauges) {
        if (const auto number = figures[name].real()) *sum = sum->value_or(0) + *number;
    }
    into.batch_ms = std::max(into.batch_ms, figures["batch_ms"].real());
}

void add_task_samples(const page_value& figures, const std::string& connector, reading& into) {
    for (const auto& each : figures["samples"].items()) {
        auto& sample = into.samples.emplace_back();
        sample.name = each["name"].string();
        sample.value = each["value"].real().value_or(0);
        sample.labels.emplace_back("connector", connector);
        for (const auto& [name, content] : each.members())
            sample.labels.emplace_back(name, content.string());
    }
}

namespace {

connector_figures read_connector(const page_value& status, reading& into) {
    connector_figures out;
    out.name = status["name"].string();
    out.kind = status["type"].string();
    out.state = status["connector"]["state"].string();
    std::erase_if(into.problems, [&](const std::string& line) { return is_about(line, out); });
    if (const auto trace = status["connector"]["trace"].string(); !trace.empty())
        into.problems.push_back(fmt::format("{}.{}: {}", out.kind, out.name, trace));
    for (const auto& each : status["tasks"].items()) {
        auto& task = out.placement.emplace_back();
        task.id = each["id"].integer().value_or(0);
        task.state = each["state"].string();
        task.worker = each["worker_id"].string();
        out.tasks += 1;
        if (task.state == "FAILED") out.tasks_failed += 1;
        if (const auto trace = each["trace"].string(); !trace.empty())
            into.problems.push_back(
                fmt::format("{}.{}-{}: {}", out.kind, out.name, task.id, trace));
        add_task_numbers(each["figures"], out);
        add_task_samples(each["figures"], out.name, into);
    }
    return out;
}

}  // namespace

void add_cluster(const page_value& page, reading& into) {
    if (page["group"].string().empty()) return;
    for (const auto& each : page["workers"].items()) {
        // A worker that returns with an empty data directory is another member at the same address.
        const auto has_address = [&](const worker_figures& other) {
            return other.name == each["worker_id"].string();
        };
        if (!each["live"].is_true() && std::ranges::any_of(into.workers, has_address)) continue;
        std::erase_if(into.workers,
                      [&](const auto& other) { return !other.is_live && has_address(other); });
        auto& worker = into.workers.emplace_back();
        worker.name = each["worker_id"].string();
        worker.checksum = each["checksum"].string();
        worker.tasks = each["tasks"].real().value_or(0);
        worker.is_live = each["live"].is_true();
    }
    into.files_agree = page["files_agree"].is_true();
    for (const auto& each : page["differing"].items())
        into.differing.emplace_back(each.string());
    std::erase_if(into.samples, [](const auto& each) { return !each.label("connector").empty(); });
    if (const auto problem = page["problem"].string(); !problem.empty())
        into.problems.push_back(fmt::format("this node's view may be out of date: {}", problem));
    for (const auto& each : page["connectors"].items())
        into.connectors.push_back(read_connector(each, into));
}

}  // namespace weir::cli
