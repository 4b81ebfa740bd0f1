#include "cli/client/figures.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>

#include "base/text/ascii.hpp"
#include "connect/pipeline/topic_pattern.hpp"

namespace weir::cli {
namespace {

// A counter or gauge by what it is about, its samples added up.
using sums = std::map<std::string, double, std::less<>>;

constexpr std::string_view group_prefix = "connect-";

sums sums_of(const reading& from, std::string_view name, std::string_view label) {
    sums out;
    for (const auto& each : from.samples) {
        if (each.name == name && std::isfinite(each.value)) {
            out[std::string(each.label(label))] += each.value;
        }
    }
    return out;
}

// By connector. The name of the metric is weir_TYPE and the suffix.
sums capture_sums(const reading& from, std::string_view suffix) {
    sums out;
    for (const auto& each : from.samples) {
        if (each.name.ends_with(suffix) && std::isfinite(each.value))
            out[std::string(each.label("connector"))] += each.value;
    }
    return out;
}

std::optional<double> find(const sums& in, std::string_view key) {
    const auto found = in.find(key);
    if (found == in.end()) return std::nullopt;
    return found->second;
}

// Rates of counters between two readings.
class rates {
  public:
    rates(const reading& now, const reading* before) : now_(now), before_(before) {
        if (before != nullptr) seconds_ = now.seconds - before->seconds;
    }

    std::optional<double> of(std::string_view name, std::string_view label, std::string_view key) {
        if (seconds_ <= 0) return std::nullopt;
        const auto after = find(both(name, label).after, key);
        if (!after) return std::nullopt;
        const auto earlier = find(both(name, label).earlier, key).value_or(0);
        return (*after >= earlier ? *after - earlier : *after) / seconds_;
    }

  private:
    struct pair {
        sums after;
        sums earlier;
    };
    const pair& both(std::string_view name, std::string_view label) {
        auto [at, is_fresh] = known_.try_emplace(std::string(name));
        if (is_fresh) {
            at->second = {.after = sums_of(now_, name, label),
                          .earlier = sums_of(*before_, name, label)};
        }
        return at->second;
    }

    const reading& now_;
    const reading* before_;
    double seconds_ = 0;
    std::map<std::string, pair, std::less<>> known_;
};

using by_name = std::map<std::string, connector_figures, std::less<>>;

// Metrics of tasks have the name of their connector as a label.
void each_of(const reading& now, std::string_view name,
             const std::function<void(const metric_sample&)>& use) {
    for (const auto& each : now.samples) {
        if (each.name == name) use(each);
    }
}

// "running" in metrics is RUNNING in Connect's words.
std::string state_of(const metric_sample& each) {
    return base::upper(each.label("status"));
}

void read_states(const reading& now, by_name& into) {
    each_of(now, "kafka_connect_connector_status", [&](const metric_sample& each) {
        auto& of = into[std::string(each.label("connector"))];
        if (each.value != 0) of.state = state_of(each);
    });
    each_of(now, "kafka_connect_connector_task_status", [&](const metric_sample& each) {
        if (each.value == 0) return;
        auto& of = into[std::string(each.label("connector"))];
        of.tasks += 1;
        if (state_of(each) == "FAILED") of.tasks_failed += 1;
    });
}

struct counter {
    std::string_view name;
    double connector_figures::* field;
};
constexpr counter counters[] = {
    {"kafka_connect_task_error_total_record_errors", &connector_figures::errors},
    {"kafka_connect_task_error_total_record_failures", &connector_figures::failures},
    {"kafka_connect_task_error_total_retries", &connector_figures::retries},
    {"kafka_connect_task_error_total_records_skipped", &connector_figures::skipped},
    {"kafka_connect_task_error_deadletterqueue_produce_requests", &connector_figures::dead_letters},
};

void read_counters(const reading& now, by_name& into) {
    for (const auto& counter : counters) {
        each_of(now, counter.name, [&](const metric_sample& each) {
            into[std::string(each.label("connector"))].*counter.field += each.value;
        });
    }
}

struct side {
    std::string_view kind;
    std::string_view in;
    std::string_view out;
    std::string_view batch_ms;
};
constexpr side sides[] = {
    {"source", "kafka_connect_source_task_source_record_poll_total",
     "kafka_connect_source_task_source_record_write_total",
     "kafka_connect_source_task_poll_batch_avg_time_ms"},
    {"sink", "kafka_connect_sink_task_sink_record_read_total",
     "kafka_connect_sink_task_sink_record_send_total",
     "kafka_connect_sink_task_put_batch_avg_time_ms"},
};

void read_sides(const reading& now, rates& between, by_name& into) {
    for (const auto& side : sides) {
        for (const auto name : {side.in, side.out, side.batch_ms}) {
            each_of(now, name, [&](const metric_sample& each) {
                auto& of = into[std::string(each.label("connector"))];
                // A transform has the metrics of both sides.
                of.kind = of.kind == "-" || of.kind == side.kind ? side.kind : "transform";
                if (name != side.batch_ms || !std::isfinite(each.value)) return;
                of.batch_ms = std::max(of.batch_ms.value_or(0), each.value);
            });
        }
    }
    for (auto& [name, of] : into) {
        for (const auto& side : sides) {
            if (of.kind != side.kind && of.kind != "transform") continue;
            of.records_in = between.of(side.in, "connector", name);
            of.records_out = between.of(side.out, "connector", name);
        }
    }
}

// The worker's own figures where it has some, as it may work with brokers elsewhere; else what the
// broker of the same page says of the group.
void read_lag(const reading& now, by_name& into) {
    each_of(now, "kafka_connect_sink_task_lag", [&](const metric_sample& each) {
        auto& of = into[std::string(each.label("connector"))];
        of.lag = of.lag.value_or(0) + each.value;
    });
    const auto groups = sums_of(now, "kafka_consumer_group_lag", "group");
    for (auto& [name, of] : into) {
        if (!of.lag) of.lag = find(groups, std::string(group_prefix) + name);
    }
}

void add(std::optional<double>& to, const std::optional<double>& what) {
    if (what) to = to.value_or(0) + *what;
}

connector_figures total_of(const std::vector<connector_figures>& all) {
    connector_figures out{.name = "total", .kind = "", .state = ""};
    for (const auto& each : all) {
        out.tasks += each.tasks;
        out.tasks_failed += each.tasks_failed;
        add(out.records_in, each.records_in);
        add(out.records_out, each.records_out);
        add(out.lag, each.lag);
        out.errors += each.errors;
        out.failures += each.failures;
        out.retries += each.retries;
        out.skipped += each.skipped;
        out.dead_letters += each.dead_letters;
    }
    return out;
}

std::vector<capture_figures> captures_of(const reading& now) {
    const auto of = [&](std::string_view name) { return sums_of(now, name, "connector"); };
    const auto behind = of("debezium_metrics_MilliSecondsBehindSource");
    const auto lag = capture_sums(now, "_slot_lag_bytes");
    const auto safe = capture_sums(now, "_slot_safe_wal_bytes");
    const auto rows = of("debezium_metrics_RowsScanned");
    const auto estimated = capture_sums(now, "_snapshot_rows_estimated");
    const auto running = of("debezium_metrics_SnapshotRunning");
    std::vector<capture_figures> out;
    for (const auto& [name, value] : behind) {
        capture_figures each{.name = name,
                             .behind_ms = value,
                             .slot_lag_bytes = find(lag, name),
                             .safe_wal_bytes = find(safe, name),
                             .snapshot_rows = find(rows, name),
                             .snapshot_rows_estimated = find(estimated, name),
                             .snapshot_running = find(running, name).value_or(0) > 0};
        // Below 0 is what is not known, or has no limit.
        for (auto* figure : {&each.behind_ms, &each.safe_wal_bytes, &each.snapshot_rows_estimated})
            if (*figure && **figure < 0) figure->reset();
        out.push_back(std::move(each));
    }
    return out;
}

// Adds the entry if there is none.
template <class Figures>
Figures& entry_named(std::vector<Figures>& all, std::string_view name) {
    const auto found = std::ranges::find(all, name, &Figures::name);
    return found != all.end() ? *found : all.emplace_back(std::string(name));
}

std::vector<state_figures> states_of(const reading& now) {
    std::vector<state_figures> out;
    for (const auto& each : now.samples) {
        constexpr std::string_view prefix = "weir_transform_";
        if (!each.name.starts_with(prefix) || !std::isfinite(each.value)) continue;
        const auto name = std::string_view(each.name).substr(prefix.size());
        auto& of = entry_named(out, each.label("connector"));
        if (name == "state_keys" || name == "state_bytes") {
            auto& part = entry_named(of.operators, each.label("operator"));
            (name == "state_keys" ? part.keys : part.bytes) += each.value;
        }
        if (name == "watermark_seconds") of.watermark_seconds = each.value;
        if (name == "watermark_holder" && each.value != 0)
            of.holder.assign(each.label("topic")).append("-").append(each.label("partition"));
        if (name == "late_records_total") of.late_records += each.value;
        if (name == "rebuilds_total") of.rebuilds += each.value;
    }
    return out;
}

bool is_internal(const topic_figures& topic) {
    return connect::pipeline::is_internal_topic(topic.name);
}

std::vector<topic_figures> topics_of(const reading& now, rates& between) {
    constexpr std::string_view log_end = "kafka_log_log_end_offset";
    std::map<std::string, topic_figures, std::less<>> topics;
    each_of(now, log_end, [&](const metric_sample& each) {
        auto& of = topics[std::string(each.label("topic"))];
        of.partitions += 1;
    });
    const auto sizes = sums_of(now, "kafka_log_log_size_bytes", "topic");
    std::vector<topic_figures> out;
    for (auto& [name, of] : topics) {
        of.name = name;
        of.records_in = between.of(log_end, "topic", name);
        of.bytes = find(sizes, name);
        out.push_back(std::move(of));
    }
    std::ranges::sort(out, [](const topic_figures& left, const topic_figures& right) {
        if (is_internal(left) != is_internal(right)) return is_internal(right);
        const auto rate = left.records_in.value_or(0);
        const auto other = right.records_in.value_or(0);
        return rate != other ? rate > other : left.name < right.name;
    });
    return out;
}

}  // namespace

// A name may itself contain dashes and colons.
bool is_about(std::string_view problem, const connector_figures& connector) {
    for (const std::string_view part : {connector.kind.c_str(), ".", connector.name.c_str(), "-"}) {
        if (!problem.starts_with(part)) return false;
        problem.remove_prefix(part.size());
    }
    const auto end = problem.find_first_not_of("0123456789");
    return end != 0 && end != problem.npos && problem[end] == ':';
}

figures figures_of(const reading& now, const reading* before) {
    rates between(now, before);
    by_name connectors;
    read_states(now, connectors);
    read_counters(now, connectors);
    read_sides(now, between, connectors);
    for (const auto& each : now.connectors)
        connectors[each.name] = each;
    read_lag(now, connectors);
    figures out;
    for (auto& [name, of] : connectors) {
        of.name = name;
        for (const auto& each : now.problems)
            of.has_problem = of.has_problem || is_about(each, of);
        out.connectors.push_back(std::move(of));
    }
    out.problems = now.problems;
    out.workers = now.workers;
    out.files_agree = now.files_agree;
    out.differing = now.differing;
    out.total = total_of(out.connectors);
    out.captures = captures_of(now);
    out.states = states_of(now);
    out.topics = topics_of(now, between);
    out.bytes_in = between.of("kafka_server_broker_topic_metrics_bytes_in_total", "", "");
    out.bytes_out = between.of("kafka_server_broker_topic_metrics_bytes_out_total", "", "");
    return out;
}

}  // namespace weir::cli
