#include "connect/worker/metrics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/text/ascii.hpp"

namespace weir::connect::worker {
namespace {

using base::metric_labels;
using base::metric_type;
using families = std::map<std::string, base::metric_family>;

double ratio(double of, double to) {
    return to > 0 ? of / to : 0;
}

class task_page {
  public:
    task_page(families& into, metric_labels labels) : into_(into), labels_(std::move(labels)) {}

    void gauge(const std::string& name, const std::string& help, double value) {
        put(name, help, metric_type::gauge, value, {});
    }
    void total(const std::string& name, const std::string& help, const counter& from) {
        put(name, help, metric_type::counter, static_cast<double>(from.load()), {});
    }
    void labelled(const std::string& name, const std::string& help, metric_labels more) {
        put(name, help, metric_type::gauge, 1, std::move(more));
    }
    void labelled_gauge(const std::string& name, const std::string& help, metric_labels more,
                        double value) {
        put(name, help, metric_type::gauge, value, std::move(more));
    }

  private:
    void put(const std::string& name, const std::string& help, metric_type type, double value,
             metric_labels more) {
        auto& family = into_[name];
        family.name = name;
        family.help = help;
        family.type = type;
        auto labels = labels_;
        labels.insert(labels.end(), more.begin(), more.end());
        auto& sample = family.samples.emplace_back();
        sample.labels = std::move(labels);
        sample.value = value;
    }

    families& into_;
    metric_labels labels_;
};

// A connector counts on the worker of its first task, so that the sum over a group is right.
double connector_count(const std::vector<metered_component>& all) {
    return static_cast<double>(std::ranges::count_if(
        all, [](const auto& each) { return each.tasks.empty() || each.tasks.front().task == 0; }));
}

void add_connector(task_page& page, const metered_component& of) {
    const std::string prefix = "kafka_connect_connector_connector_";
    page.labelled(prefix + "class", "1 for the connector's type option.",
                  {{"connector_class", of.type}});
    page.labelled(prefix + "version", "1 for the connector's version.",
                  {{"connector_version", of.version}});
    page.labelled(prefix + "type", "1 for the kind of component: source, transform or sink.",
                  {{"connector_type", std::string(table_of(of.kind))}});
    // Kafka Connect destroys the tasks of a stopped connector.
    for (const std::string state :
         {"running", "paused", "failed", "restarting", "unassigned", "destroyed"}) {
        const auto count =
            std::ranges::count(of.tasks, state == "destroyed" ? "stopped" : state,
                               [](const auto& task) { return base::lower(task.status); });
        page.gauge("kafka_connect_worker_connector_" + state + "_task_count",
                   "Tasks of the connector in this state.", static_cast<double>(count));
    }
}

// A worker runs all tasks of its pipeline.
void add_assignment(task_page& page, const std::vector<metered_component>& all) {
    std::size_t tasks = 0;
    for (const auto& component : all)
        tasks += component.tasks.size();
    page.gauge("kafka_connect_coordinator_assigned_connectors",
               "Connectors assigned to this worker.", connector_count(all));
    page.gauge("kafka_connect_coordinator_assigned_tasks", "Tasks assigned to this worker.",
               static_cast<double>(tasks));
}

void add_source(task_page& page, const task_metrics& of) {
    const std::string prefix = "kafka_connect_source_task_";
    page.total(prefix + "source_record_poll_total", "Records polled from the source.",
               of.records_in);
    page.total(prefix + "source_record_write_total", "Records written to topics.", of.records_out);
    page.gauge(prefix + "source_record_active_count", "Records written and not yet committed.",
               static_cast<double>(of.records_active.load()));
    const auto batches = static_cast<double>(of.batches.load());
    page.gauge(prefix + "poll_batch_avg_time_ms",
               "Average duration of a poll that returned records, in milliseconds.",
               ratio(static_cast<double>(of.batch_us.load()) / 1000, batches));
    page.gauge(prefix + "poll_batch_max_time_ms",
               "Longest duration of a poll that returned records, in milliseconds.",
               static_cast<double>(of.batch_us_max.load()) / 1000);
}

void add_sink(task_page& page, const task_metrics& of) {
    const std::string prefix = "kafka_connect_sink_task_";
    page.total(prefix + "sink_record_read_total", "Records read from topics.", of.records_in);
    page.total(prefix + "sink_record_send_total", "Records accepted by the sink.", of.records_out);
    const auto batches = static_cast<double>(of.batches.load());
    page.gauge(prefix + "put_batch_avg_time_ms",
               "Average time the sink takes for a batch, in milliseconds.",
               ratio(static_cast<double>(of.batch_us.load()) / 1000, batches));
    page.gauge(prefix + "put_batch_max_time_ms",
               "Longest time the sink took for a batch, in milliseconds.",
               static_cast<double>(of.batch_us_max.load()) / 1000);
    page.total(prefix + "offset_commit_completion_total", "Successful offset commits.", of.commits);
    page.gauge(prefix + "partition_count", "Partitions that the task reads.",
               static_cast<double>(of.partitions.load()));
    page.total("weir_task_lost_offsets_total",
               "Offsets that were deleted from the input before the task read them.",
               of.offsets_lost);
    for (const auto& each : of.lags()) {
        page.labelled_gauge(
            prefix + "lag", "Records between the committed offset and the end of the partition.",
            {{"topic", each.topic}, {"partition", fmt::format("{}", each.partition)}},
            static_cast<double>(each.lag));
    }
}

void add_view(task_page& page, const task_metrics& of) {
    const auto view = of.view();
    if (!view) return;
    const std::string prefix = "weir_transform_";
    page.total(prefix + "late_records_total", "Records that arrived after their window had closed.",
               of.late_records);
    page.total(prefix + "rebuilds_total", "Times that the result was computed again.", of.rebuilds);
    for (const auto& each : view->operators) {
        const metric_labels labels = {{"operator", each.name}};
        page.labelled_gauge(prefix + "state_bytes", "Size of an operator's keys and values.",
                            labels, static_cast<double>(each.bytes));
        page.labelled_gauge(prefix + "state_keys", "Number of an operator's keys.", labels,
                            static_cast<double>(each.keys));
    }
    if (view->watermark_us) {
        page.gauge(prefix + "watermark_seconds",
                   "Event time up to which windows are closed, in seconds since 1970.",
                   static_cast<double>(*view->watermark_us) / 1e6);
    }
    if (view->holder_topic.empty()) return;
    page.labelled(
        prefix + "watermark_holder", "1 for the partition that holds the watermark back.",
        {{"topic", view->holder_topic}, {"partition", fmt::format("{}", view->holder_partition)}});
}

void add_task(task_page& page, const task_metrics& of) {
    const std::string prefix = "kafka_connect_connector_task_";
    const auto running = static_cast<double>(of.running_us.load());
    const auto paused = static_cast<double>(of.paused_us.load());
    page.gauge(prefix + "running_ratio", "Fraction of time that the task was not paused.",
               running > 0 ? 1 - ratio(paused, running) : (paused > 0 ? 0 : 1));
    page.gauge(
        prefix + "batch_size_avg", "Average number of records in a batch.",
        ratio(static_cast<double>(of.records_in.load()), static_cast<double>(of.batches.load())));
    page.gauge(prefix + "batch_size_max", "Largest number of records in a batch.",
               static_cast<double>(of.batch_size_max.load()));
    const auto commits = static_cast<double>(of.commits.load());
    const auto failures = static_cast<double>(of.commit_failures.load());
    page.gauge(prefix + "offset_commit_success_percentage", "Fraction of commits that succeeded.",
               commits + failures > 0 ? commits / (commits + failures) : 1);
    page.gauge(prefix + "offset_commit_avg_time_ms",
               "Average duration of a commit, in milliseconds.",
               ratio(static_cast<double>(of.commit_us.load()) / 1000, commits));
}

void add_errors(task_page& page, const errors::error_counts& of) {
    const std::string prefix = "kafka_connect_task_error_";
    page.total(prefix + "total_record_failures",
               "Failed attempts, including those that were retried.", of.record_failures);
    page.total(prefix + "total_record_errors", "Records that could not be processed.",
               of.record_errors);
    page.total(prefix + "total_records_skipped", "Records skipped because of errors.",
               of.records_skipped);
    page.total(prefix + "total_retries", "Retried operations.", of.retries);
    page.total(prefix + "deadletterqueue_produce_requests",
               "Records sent to the dead letter topic.", of.dead_letter_requests);
    page.total(prefix + "deadletterqueue_produce_failures",
               "Records that could not be written to the dead letter topic.",
               of.dead_letter_failures);
    page.gauge(prefix + "last_error_timestamp",
               "Time of the last error, in milliseconds since 1970.",
               static_cast<double>(of.last_error_ms.load()));
}

// How often connectors were started.
void add_worker(task_page& page, const std::vector<metered_component>& all) {
    const std::string prefix = "kafka_connect_worker_";
    counter tasks{0};
    counter startups{0};
    counter failures{0};
    for (const auto& component : all) {
        for (const auto& task : component.tasks) {
            add(tasks);
            add(startups, task.metrics->startups.load());
            add(failures, task.metrics->startup_failures.load());
        }
    }
    page.gauge(prefix + "connector_count", "Number of connectors in this worker.",
               connector_count(all));
    page.gauge(prefix + "task_count", "Number of tasks in this worker.",
               static_cast<double>(tasks.load()));
    for (const std::string what : {"connector", "task"}) {
        page.total(prefix + what + "_startup_success_total", "Starts that succeeded.", startups);
        page.total(prefix + what + "_startup_failure_total", "Starts that failed.", failures);
    }
}

void add_memory(task_page& page, const memory_usage& memory) {
    page.gauge("weir_memory_budget_bytes", "Memory for the buffers of all tasks.",
               static_cast<double>(memory.limit_bytes));
    page.gauge("weir_memory_budget_used_bytes", "Part of the budget given to tasks with a backlog.",
               static_cast<double>(memory.used_bytes));
    page.gauge("weir_memory_budget_waiting_fetches", "Fetch responses that wait for memory.",
               static_cast<double>(memory.waiting_count));
}

}  // namespace

std::vector<base::metric_family> metric_families(const std::vector<metered_component>& all,
                                                 const memory_usage& memory) {
    families into;
    task_page worker(into, {});
    for (const auto& component : all) {
        task_page page(into, {{"connector", component.name}});
        page.labelled("kafka_connect_connector_status", "1 for the connector's current state.",
                      {{"status", base::lower(component.status)}});
        add_connector(page, component);
        for (const auto& task : component.tasks) {
            const metric_labels labels = {{"connector", component.name},
                                          {"task", fmt::format("{}", task.task)}};
            task_page each(into, labels);
            each.labelled("kafka_connect_connector_task_status", "1 for the task's current state.",
                          {{"status", base::lower(task.status)}});
            // A transform reads like a sink and writes like a source.
            if (component.kind != pipeline::component_kind::sink) add_source(each, *task.metrics);
            if (component.kind != pipeline::component_kind::source) add_sink(each, *task.metrics);
            add_view(each, *task.metrics);
            add_task(each, *task.metrics);
            each.gauge("weir_task_problem", "1 while the task is retrying or has failed.",
                       task.has_problem ? 1 : 0);
            add_errors(each, task.metrics->errors);
            task.metrics->add_samples(labels, into);
        }
    }
    add_worker(worker, all);
    add_memory(worker, memory);
    add_assignment(worker, all);
    std::vector<base::metric_family> out;
    for (auto& [name, family] : into)
        out.push_back(std::move(family));
    return out;
}

}  // namespace weir::connect::worker
