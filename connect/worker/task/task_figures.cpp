// The part of task_metrics that summarises a task for `weir top` and the console. FORMAT.md
// describes the JSON.
#include <cmath>

#include "base/json/value.hpp"
#include "base/time/clock.hpp"
#include "connect/worker/task/task_metrics.hpp"

namespace weir::connect::worker {
namespace {

using json_value = base::json::value;

constexpr std::size_t shown_operators_max = 32;

constexpr const char* rows_metric = "debezium_metrics_RowsScanned";
// A capture of the type TYPE names these metrics weir_TYPE_..., and the others as Debezium does.
constexpr std::string_view rows_estimated_suffix = "_snapshot_rows_estimated";
constexpr std::string_view capture_metrics[] = {
    "debezium_metrics_MilliSecondsBehindSource",
    rows_metric,
    "debezium_metrics_SnapshotRunning",
    "_slot_lag_bytes",
    "_slot_safe_wal_bytes",
    rows_estimated_suffix,
};
// A sink of the type TYPE that commits snapshots of tables names these metrics weir_TYPE_...
constexpr std::string_view snapshot_totals[] = {
    "_sink_snapshots_added_total",   "_sink_conflicts_total",     "_sink_merges_total",
    "_sink_snapshots_expired_total", "_sink_removed_files_total",
};
// By table, in the order of `details.snapshots`.
constexpr std::string_view snapshot_gauges[] = {
    "_sink_loading",   "_sink_snapshot_timestamp_seconds", "_sink_data_files", "_sink_delete_files",
    "_sink_snapshots",
};

// Empty if the task has no such metric.
std::string metric_ending_in(const auto& samples, std::string_view suffix) {
    // The samples are sorted by name, so each step skips the other samples of a metric.
    for (auto at = samples.begin(); at != samples.end();
         at = samples.lower_bound({at->first.first + '\0', {}})) {
        if (at->first.first.ends_with(suffix)) return at->first.first;
    }
    return {};
}

json_value tenths(double number) {
    return json_value::of_real(std::round(number * 10) / 10);
}

void add_figure(json_value& samples, const char* name, json_value value,
                json_value labels = json_value::object()) {
    labels.set("name", name);
    labels.set("value", std::move(value));
    samples.push_back(std::move(labels));
}

void add_view_figures(json_value& samples, const task_metrics& of) {
    const auto view = of.view();
    if (!view) return;
    add_figure(samples, "weir_transform_late_records_total", of.late_records.load());
    add_figure(samples, "weir_transform_rebuilds_total", of.rebuilds.load());
    const auto count = std::min(view->operators.size(), shown_operators_max);
    for (const auto& each : std::span(view->operators).first(count)) {
        const auto labels = json_value::object({{"operator", each.name}});
        add_figure(samples, "weir_transform_state_bytes", each.bytes, labels);
        add_figure(samples, "weir_transform_state_keys", each.keys, labels);
    }
    if (view->watermark_us) {
        add_figure(samples, "weir_transform_watermark_seconds",
                   json_value::of_real(static_cast<double>(*view->watermark_us) / 1e6));
    }
    if (view->holder_topic.empty()) return;
    add_figure(samples, "weir_transform_watermark_holder", 1,
               json_value::object({{"topic", view->holder_topic},
                                   {"partition", std::to_string(view->holder_partition)}}));
}

json_value counted_figures(const task_metrics& of) {
    auto out = json_value::object();
    const std::pair<const char*, std::uint64_t> counts[] = {
        {"started_ms", of.started_ms},
        {"state_since_ms", of.state_since_ms},
        {"records_in", of.records_in},
        {"records_out", of.records_out},
        {"errors", of.errors.record_errors},
        {"failures", of.errors.record_failures},
        {"retries", of.errors.retries},
        {"skipped", of.errors.records_skipped},
        {"dead_letters", of.errors.dead_letter_requests}};
    for (const auto& [name, count] : counts) {
        if (count > 0) out.set(name, count);
    }
    const auto batches = static_cast<double>(std::max<std::uint64_t>(of.batches, 1));
    out.set("batch_ms", tenths(static_cast<double>(of.batch_us) / 1000 / batches));
    std::optional<std::int64_t> lag;
    for (const auto& each : of.lags())
        lag = lag.value_or(0) + each.lag;
    if (lag) out.set("lag", *lag);
    return out;
}

std::string_view table_label(const base::metric_labels& labels) {
    return labels.empty() ? std::string_view() : labels.back().second;
}

// Limits the size of the details.
struct detail_budget {
    bool admits(std::string_view name) {
        const auto bytes = name.size() + 32;
        if (bytes > bytes_left) {
            is_exceeded = true;
            return false;
        }
        bytes_left -= bytes;
        return true;
    }

    std::size_t bytes_left = 0;
    bool is_exceeded = false;
};

// Idle topics come last, so that they are left out first.
json_value flow_rows(const topic_flows& flows, detail_budget& budget) {
    auto out = json_value::array();
    for (const bool wants_idle : {false, true}) {
        for (const auto& [topic, flow] : flows) {
            const bool is_idle = flow.per_second == 0 && flow.lag <= 0;
            if (is_idle != wants_idle || !budget.admits(topic)) continue;
            out.push_back(topic);
            out.push_back(flow.records);
            out.push_back(tenths(flow.per_second));
            out.push_back(flow.lag);
        }
    }
    return out;
}

json_value snapshot_rows(const auto& samples, detail_budget& budget) {
    auto out = json_value::array();
    const auto first = metric_ending_in(samples, snapshot_gauges[0]);
    if (first.empty()) return out;
    const auto prefix = first.substr(0, first.size() - snapshot_gauges[0].size());
    for (auto at = samples.lower_bound({first, {}});
         at != samples.end() && at->first.first == first; ++at) {
        const auto& labels = at->first.second;
        if (!budget.admits(table_label(labels))) break;
        out.push_back(table_label(labels));
        for (const auto suffix : snapshot_gauges) {
            const auto found = samples.find({prefix + std::string(suffix), labels});
            out.push_back(tenths(found == samples.end() ? -1 : found->second.value));
        }
    }
    return out;
}

void add_sums(json_value& into, const auto& samples, std::span<const std::string_view> suffixes) {
    for (const auto suffix : suffixes) {
        const auto name = metric_ending_in(samples, suffix);
        std::optional<double> sum;
        for (auto at = samples.lower_bound({name, {}});
             at != samples.end() && at->first.first == name; ++at)
            sum = sum.value_or(0) + at->second.value;
        if (sum) add_figure(into, name.c_str(), tenths(*sum));
    }
}

}  // namespace

json_value task_metrics::details(std::size_t bytes_max) const {
    auto read = inputs.flows();
    for (const auto& each : lags()) {
        auto& lag = read[each.topic].lag;
        lag = std::max<std::int64_t>(lag, 0) + each.lag;
    }
    // A task has inputs or tables, but not both.
    detail_budget budget{.bytes_left = bytes_max / 2};
    auto out = json_value::object();
    out.set("writes", flow_rows(outputs.flows(), budget));
    budget.bytes_left += bytes_max / 2;
    out.set("reads", flow_rows(read, budget));
    auto tables = json_value::array();
    const std::lock_guard lock(mutex_);
    const auto rows_estimated_metric = metric_ending_in(samples_, rows_estimated_suffix);
    // Both metrics are sorted by their last label, the table.
    auto estimate = samples_.lower_bound({rows_estimated_metric, {}});
    for (auto at = samples_.lower_bound({rows_metric, {}});
         at != samples_.end() && at->first.first == rows_metric; ++at) {
        const auto table = table_label(at->first.second);
        const bool has_estimate = estimate != samples_.end() &&
                                  estimate->first.first == rows_estimated_metric &&
                                  table_label(estimate->first.second) == table;
        const double estimated = has_estimate ? estimate++->second.value : -1;
        if (!budget.admits(table)) break;
        tables.push_back(table);
        tables.push_back(tenths(at->second.value));
        tables.push_back(tenths(estimated));
    }
    out.set("tables", std::move(tables));
    if (auto rows = snapshot_rows(samples_, budget); !rows.items().empty())
        out.set("snapshots", std::move(rows));
    out.set("partial", budget.is_exceeded);
    return out;
}

std::string task_metrics::figures(std::size_t detail_bytes_max) {
    const auto now_ms = base::steady_ms();
    inputs.measure_rates(now_ms);
    outputs.measure_rates(now_ms);
    auto out = counted_figures(*this);
    if (detail_bytes_max > 0) out.set("details", details(detail_bytes_max));
    auto samples = json_value::array();
    add_view_figures(samples, *this);
    const std::lock_guard lock(mutex_);
    if (const auto rate = rate_dead_letters_.measure(errors.dead_letter_requests, now_ms); rate > 0)
        out.set("dead_letter_rate", tenths(rate));
    out.set("in", tenths(rate_in_.measure(records_in, now_ms)));
    out.set("out", tenths(rate_out_.measure(records_out, now_ms)));
    add_sums(samples, samples_, capture_metrics);
    add_sums(samples, samples_, snapshot_totals);
    if (!samples.items().empty()) out.set("samples", std::move(samples));
    return out.dump();
}

}  // namespace weir::connect::worker
