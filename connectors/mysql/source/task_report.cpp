#include "connectors/mysql/source/task_report.hpp"

#include <algorithm>

#include "base/json/value.hpp"
#include "base/text/java_hash.hpp"
#include "connect/cdc/events/record_names.hpp"

namespace weir::connectors::mysql {
namespace {

using tree = base::json::value;

constexpr std::size_t problems_shown_max = 3;
constexpr std::size_t table_list_bytes_max = 1000;
constexpr int restarts_reported = 3;

// Debezium's metrics have these labels.
class debezium_metrics {
  public:
    debezium_metrics(const task_state& task, std::string_view context)
        : task_(task), context_(context) {}

    void gauge(const std::string& name, std::string_view help, auto value) const {
        task_.host.gauge(
            "debezium_metrics_" + name, help, static_cast<double>(value),
            {{"context", context_}, {"name", task_.settings.events.prefix}, {"plugin", "mysql"}});
    }
    void counter(const std::string& name, std::string_view help, std::uint64_t value) const {
        task_.host.counter(
            "debezium_metrics_" + name, help, static_cast<double>(value),
            {{"context", context_}, {"name", task_.settings.events.prefix}, {"plugin", "mysql"}});
    }

  private:
    const task_state& task_;
    std::string_view context_;
};

bool reads_rows(const pending_read& read) {
    return read.kind != read_kind::definition && read.kind != read_kind::paused;
}

// A table that was dropped since counts too, because its name was no mistake.
bool has_captured(const table_book& tables, const cdc::table_filter::entry& entry) {
    return std::ranges::any_of(tables.all(), [&](const auto& each) {
        return each.second.id != 0 && entry.matches(each.first.database, each.first.table);
    });
}

}  // namespace

void task_report::update_topics() {
    const auto& options = task_.settings.events;
    std::set<std::string> loading;
    std::set<std::string> incomplete;  // one of their tables is not read whole
    std::set<std::string> unfinished;
    std::map<std::string_view, table_name> owners;
    std::map<std::pair<std::string_view, std::string_view>, table_name> namesakes;
    topic_problem_.clear();
    for (const auto& [name, table] : task_.tables.all()) {
        if (!table.is_present) continue;
        auto& topic = topics_[name];
        if (topic.empty()) {
            topic = topic_of({.schema = name.database, .table = name.table}, options);
            // Without the server, which changes at a failover.
            due_topics_[topic] = base::java_hash("mysql " + name.text());
            const bool is_initial =
                !table.reads.empty() && table.reads.front().kind == read_kind::initial;
            if (options.format == cdc::event_format::exact && !is_initial && !table.definition &&
                !table.topic.was_truncated)
                untruncated_.push_back(topic);
        }
        const auto& owner = owners.try_emplace(topic, name).first->second;
        if ((owner.table != name.table && options.topic.contains("{table}")) ||
            (owner.database != name.database && options.topic.contains("{schema}")))
            topic_problem_ = "tables " + owner.text() + " and " + name.text() +
                             " share the topic " + topic +
                             ", so their rows mix; set topic.naming.strategy = "
                             "\"io.debezium.schema.SchemaUnicodeTopicNamingStrategy\"";
        const auto& namesake = namesakes.try_emplace({topic, name.table}, name).first->second;
        if (namesake != name && !options.topic.contains("{schema}") &&
            !task_.settings.accepts_differences)
            topic_problem_ =
                "tables " + namesake.text() + " and " + name.text() + " share the topic " + topic +
                ", so rows with equal keys replace each other in views and copies; add {database} "
                "to `topic`, and merge "
                "the tables with a ByLogicalTableRouter in `smt`, which keeps their keys apart";
        if (std::ranges::any_of(table.reads, reads_rows)) loading.insert(topic);
        if (std::ranges::none_of(table.reads, [](const auto& each) {
                return reads_rows(each) && each.condition.empty();
            }))
            incomplete.insert(topic);
        if (table.topic.is_unfinished) unfinished.insert(topic);
    }
    loading_.assign(loading.begin(), loading.end());
    std::vector<std::string> partial;
    std::ranges::set_intersection(loading, incomplete, std::back_inserter(partial));
    are_details_due_ |= partial != partial_ || !std::ranges::equal(unfinished, unfinished_);
    partial_ = std::move(partial);
    unfinished_.assign(unfinished.begin(), unfinished.end());
}

void task_report::note_truncates() {
    const auto written = task_.writer->truncates();
    if (written.empty()) return;
    cdc::topic_tables tables;
    for (const auto& [name, topic] : topics_) {
        if (const auto* table = task_.tables.find(name))
            tables[topic].push_back({name.text(), table->id});
    }
    std::ranges::move(describe_truncates(written, tables), std::back_inserter(truncates_));
}

std::string task_report::describe_topics(sdk::source_batch& into) {
    if (std::exchange(status_version_, task_.tables.status_version()) !=
        task_.tables.status_version())
        update_topics();
    into.set_loading(loading_);
    if (std::exchange(server_, task_.facts.fingerprint) != task_.facts.fingerprint)
        are_details_due_ = true;
    note_truncates();
    const bool gives_topics = !into.open && !due_topics_.empty();
    if (!std::exchange(are_details_due_, false) && !gives_topics && truncates_.empty()) return {};
    auto ids = tree::object();
    given_topics_.clear();
    for (const auto& [topic, id] :
         gives_topics ? std::exchange(due_topics_, {}) : decltype(due_topics_)()) {
        given_topics_.push_back(topic);
        ids.set(topic, id);
    }
    into.create_topics(given_topics_);
    // The host ignores the truncate of a topic that it does not know yet.
    const auto truncated =
        due_topics_.empty() ? std::exchange(truncates_, {}) : std::vector<tree>();
    return tree::object(
               {{"ids", std::move(ids)},
                {"server", server_},
                {"untruncated", tree::array_of(gives_topics ? std::exchange(untruncated_, {})
                                                            : std::vector<std::string>())},
                {"partial", tree::array_of(partial_)},
                {"unfinished", tree::array_of(unfinished_)},
                {"truncated", tree::array_of(truncated)}})
        .dump();
}

std::string task_report::read_problem(const table_state& table) const {
    if (table.reads.empty()) return {};
    const auto progress = history_.tables.find(table.name);
    if (progress != history_.tables.end() && !progress->second.error.empty())
        return progress->second.error;
    if (table.reads.front().restarts < restarts_reported) return {};
    return "table " + table.name.text() +
           " is incomplete, because its read keeps restarting. Correct the statements that the log "
           "names, or the truncates of a temporary table of that name";
}

void task_report::set_problem() {
    const auto& doubt = task_.stored.doubt;
    const std::tuple version(task_.tables.status_version(), history_.version,
                             task_.missing_tables.size(), doubt,
                             task_.facts.replica.fault + task_.cascade_problem +
                                 task_.grant_problem + task_.signal_problem + task_.filter_problem);
    if (std::exchange(problem_version_, version) == version)
        return task_.host.set_problem(problem_);
    problem_.clear();
    std::size_t count = 0;
    std::string differing;
    bool needs_reset = false;
    const auto add = [&](const std::string& text) {
        if (++count > problems_shown_max) return;
        if (!problem_.empty()) problem_ += problem_.ends_with(';') ? " " : "; ";
        problem_ += text;
    };
    if (!doubt.empty())
        add(doubt + (task_.settings.accepts_differences
                         ? ". The next start forgets this, because on_difference is \"accept\""
                         : ". To forget this, set on_difference = \"accept\" for one start"));
    if (!task_.facts.replica.fault.empty()) add(task_.facts.replica.fault);
    if (!task_.cascade_problem.empty() && !task_.settings.accepts_differences)
        add(task_.cascade_problem);
    if (!task_.filter_problem.empty() && !task_.settings.accepts_differences)
        add(task_.filter_problem);
    if (!task_.grant_problem.empty()) add(task_.grant_problem);
    if (!task_.signal_problem.empty()) add(task_.signal_problem);
    if (!topic_problem_.empty()) add(topic_problem_);
    for (const auto& [text, rule] : task_.rule_problems)
        add(text);
    for (const auto& [text, entry] : task_.missing_tables) {
        if (!has_captured(task_.tables, entry))
            add(text + "; correct or remove that entry of `" + std::string(entry.pattern.option()) +
                "`, unless such a table is yet to be created");
    }
    for (const auto& [name, text] : task_.key_problems)
        add(text);
    const bool is_exact = task_.settings.events.format == cdc::event_format::exact;
    for (const auto& [name, table] : task_.tables.all()) {
        if (const auto text = read_problem(table); !text.empty()) add(text);
        if (table.is_present && !table.uncut_problem.empty()) add(table.uncut_problem);
        if (!table.is_present || task_.settings.accepts_differences) continue;
        if (!table.lost_key_problem.empty()) add(table.lost_key_problem);
        if (!table.field_collision.empty()) add(table.field_collision);
        if (!table.key_rule_problem.empty())
            add(table.key_rule_problem + ". To forget this, set on_difference = \"accept\"");
        if (table.topic.has_skipped_rows)
            add("table " + name.text() +
                " had to be read again, but snapshot.filter may skip rows "
                "that belong in its topic. Remove the filter, or set on_difference = \"accept\"");
        if (table.topic.difference.empty()) continue;
        add("table " + name.text() + " " + table.topic.difference);
        if (differing.size() < table_list_bytes_max) differing += " " + name.text();
        needs_reset |= !is_exact && table.topic.has_extra_rows;
    }
    if (count > problems_shown_max)
        problem_ += "; and " + std::to_string(count - problems_shown_max) + " more in the log";
    const auto& source = task_.settings.component;
    if (!differing.empty())
        problem_ += ". To repair this, run " +
                    (needs_reset ? "`weir reset " + source + "`"
                                 : "`weir snapshot " + source + differing + "`") +
                    "; to forget it, set on_difference = \"accept\" for one start";
    task_.host.set_problem(problem_);
}

void task_report::publish_rows(const table_state& table, std::uint64_t rows) const {
    if (rows == 0 && std::ranges::none_of(table.reads, reads_rows)) return;
    const auto& source = task_.settings.events.prefix;
    const auto name = table.name.text();
    task_.host.gauge(
        "debezium_metrics_RowsScanned", "Rows read from the table.", static_cast<double>(rows),
        {{"context", "snapshot"}, {"name", source}, {"plugin", "mysql"}, {"table", name}});
    task_.host.gauge("weir_mysql_snapshot_rows_estimated",
                     "Number of rows in the table as estimated by the server.",
                     static_cast<double>(table.rows_estimate), {{"name", source}, {"table", name}});
}

void task_report::publish_reads() const {
    std::size_t total = 0;
    std::size_t left = 0;
    for (const auto& [name, table] : task_.tables.all()) {
        total += table.is_present ? 1 : 0;
        const auto read = history_.tables.find(name);
        const bool is_known = read != history_.tables.end();
        publish_rows(table, !is_known             ? 0
                            : table.reads.empty() ? read->second.ended_rows
                                                  : read->second.rows);
        left += std::ranges::any_of(table.reads, reads_rows) ? 1 : 0;
    }
    const debezium_metrics snapshot(task_, "snapshot");
    snapshot.gauge("SnapshotRunning", "1 if a snapshot is running.", left > 0);
    snapshot.gauge("SnapshotCompleted", "1 if the snapshot is complete.", left == 0);
    snapshot.gauge("TotalTableCount", "Tables in the snapshot.", total);
    snapshot.gauge("RemainingTableCount", "Tables that remain to be read.", left);
    snapshot.counter("TotalNumberOfEventsSeen", "Events produced since the task started.",
                     task_.counts.read_rows);
}

void task_report::publish_metrics(const stream_figures& stream) {
    const auto now = task_.now_us;
    if (stream.is_caught_up) current_us_ = now;
    if (std::exchange(was_connected_, stream.is_connected) == stream.is_connected &&
        now - published_us_ < 1'000'000)
        return;
    published_us_ = now;
    const auto& counts = task_.counts;
    const auto ms_since = [&](std::int64_t us) {
        return us > 0 ? std::max<std::int64_t>(now - us, 0) / 1000 : -1;
    };
    const debezium_metrics streaming(task_, "streaming");
    streaming.gauge("MilliSecondsBehindSource",
                    "Milliseconds since the last change was committed or the source was last "
                    "caught up. Grows while the server is unreachable; -1 before the first change.",
                    ms_since(std::max(counts.last_commit_us, current_us_)));
    streaming.gauge("MilliSecondsSinceLastEvent",
                    "Milliseconds since the last event; -1 before the first event.",
                    ms_since(counts.last_event_us));
    streaming.counter("TotalNumberOfEventsSeen", "Events produced since the task started.",
                      counts.changes);
    streaming.counter("NumberOfCommittedTransactions",
                      "Transactions streamed since the task started.", counts.transactions);
    streaming.counter("NumberOfErroneousEvents", "Rows that could not be converted to events.",
                      counts.erroneous);
    streaming.gauge("Connected", "1 if the replication stream is connected.", stream.is_connected);
    streaming.gauge("CurrentQueueSizeInBytes", "Bytes in the queue of received changes.",
                    stream.queued_bytes);
    streaming.gauge("MaxQueueSizeInBytes", "Capacity of the queue of received changes, in bytes.",
                    stream.queue_bytes_max);
    const sdk::host::labels own = {{"name", task_.settings.events.prefix}};
    task_.host.counter("weir_mysql_spilled_transactions_total",
                       "Transactions spilled to disk because of transaction.memory.",
                       static_cast<double>(stream.spilled_transactions), own);
    task_.host.counter("weir_mysql_spilled_bytes_total", "Bytes of transactions spilled to disk.",
                       static_cast<double>(stream.spilled_bytes), own);
    publish_reads();
}

}  // namespace weir::connectors::mysql
