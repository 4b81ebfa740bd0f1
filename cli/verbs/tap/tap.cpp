// weir tap: prints the records of topics as they arrive.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <limits>

#include "base/text/regex.hpp"
#include "cli/client/avro_text.hpp"
#include "cli/client/job_mode.hpp"
#include "cli/client/last_records.hpp"
#include "cli/client/text_form.hpp"
#include "cli/client/topic_reader.hpp"
#include "cli/output.hpp"
#include "cli/stop_signals.hpp"
#include "cli/verbs/tap/record_form.hpp"
#include "cli/verbs/verbs.hpp"
#include "connect/data/column_types.hpp"
#include "connect/kafka/record_views.hpp"

namespace weir::cli::verbs {
namespace {

using connect::kafka::message;
using connect::kafka::optional_text;
using std::chrono::steady_clock;

struct tap_options {
    broker_choice broker;
    std::vector<std::string> topics;
    bool from_beginning = false;
    std::optional<std::int64_t> from;
    std::optional<std::int64_t> last;
    std::optional<std::int64_t> count;
    std::optional<std::int32_t> partition;
    std::string filter;
    std::string format = "line";
    bool json = false;
    bool key_only = false;
    bool headers = false;
    bool rate = false;
    bool to_end = false;
    bool uncommitted = false;
    // Only for jobs.
    bool samples = job_setting("request")["follow"].is_true();
    bool is_one_record = !job_setting("request")["offset"].is_null();
};

std::optional<int> parse_tap(const arguments& given, tap_options& into) {
    const verb_title title{"weir tap",
                           "Prints the records of topics as they arrive. Press Ctrl-C to stop."};
    const std::initializer_list<verb_option> table = {
        {"topics", &into.topics, "Topic names, in which * and ? are wildcards", "TOPIC..."},
        bootstrap_option(into.broker),
        file_option(into.broker),
        config_option(into.broker),
        registry_option(into.broker),
        {"--from-beginning", &into.from_beginning, "Start at the oldest record"},
        {"--from",
         &into.from,
         "Start at this offset in each partition",
         "OFFSET",
         "the end",
         {"--from-beginning"}},
        {"--last",
         &into.last,
         "Start with the last N records of each partition",
         "N",
         "0",
         {"--from-beginning", "--from"}},
        {"--count", &into.count, "Exit after N records", "N", "no limit"},
        {"--to-end", &into.to_end, "Exit at the current end of the topics"},
        {"--filter", &into.filter,
         "Print only records whose key or value matches this RE2 regular expression", "REGEX",
         "all records"},
        {"--partition", &into.partition, "Read only this partition", "N", "all"},
        {"--key", &into.key_only, "Print the key without the value"},
        {"--headers", &into.headers, "Also print the headers"},
        {"--format", &into.format, "Output format", "line|json|pretty", "line"},
        {"--json", &into.json, "Same as --format json"},
        {"--rate", &into.rate, "Print records and bytes per second instead of the records"},
        {"--uncommitted", &into.uncommitted, "Include records of open and aborted transactions"},
    };
    return parse_options(given, title, table);
}

read_plan plan_of(const tap_options& options, cluster_access cluster) {
    read_plan plan{.cluster = std::move(cluster),
                   .topics = options.topics,
                   .partition = options.partition,
                   .to_end = options.to_end,
                   .uncommitted = options.uncommitted};
    if (options.from_beginning || options.last) plan.start = start_at::beginning;
    if (options.from) {
        plan.start = start_at::offset;
        plan.number = *options.from;
    }
    return plan;
}

shown_as shown_as_of(const tap_options& options) {
    shown_as how{.headers = options.headers, .escapes = ::isatty(STDOUT_FILENO) == 1};
    if (options.format == "pretty") how.format = record_format::pretty;
    if (options.format == "json" || options.json) how.format = record_format::json;
    if (is_job() && !options.is_one_record) how.bytes_max = job_data_bytes_max;
    return how;
}

// Prints what is read: records, or once a second how many there were.
class tap {
  public:
    tap(const tap_options& options, std::optional<base::regex> filter,
        const cluster_access& cluster)
        : options_(options),
          how_(shown_as_of(options)),
          filter_(std::move(filter)),
          avro_(options.broker, cluster) {}

    int run(topic_reader& reader);

  private:
    void show(const message& stored);
    bool is_wanted(const message& record) const;
    void show_rate();
    void start_sample(topic_reader& reader);
    std::size_t room() const;

    const tap_options& options_;
    shown_as how_;
    std::optional<base::regex> filter_;
    avro_text avro_;
    output to_{STDOUT_FILENO};
    std::int64_t shown_ = 0;
    std::int64_t shown_before_ = 0;
    std::int64_t skipped_ = 0;
    std::size_t bytes_ = 0;
    steady_clock::time_point since_ = steady_clock::now();
};

bool tap::is_wanted(const message& record) const {
    if (record.key && base::as_text(*record.key).starts_with(connect::data::definition_key_prefix))
        return false;
    if (!filter_) return true;
    const bool in_key = record.key && filter_->matches_part(base::as_text(*record.key));
    return in_key || (record.value && filter_->matches_part(base::as_text(*record.value)));
}

void tap::show(const message& stored) {
    if (options_.count && shown_ >= *options_.count) return;
    const auto record = options_.rate && !filter_ ? stored : avro_.decode(stored);
    if (!is_wanted(record)) return;
    ++shown_;
    bytes_ += (stored.key ? stored.key->size() : 0) + (stored.value ? stored.value->size() : 0);
    if (options_.rate) return;
    shown_record shown{.topic = record.topic,
                       .partition = record.partition,
                       .offset = record.offset,
                       .timestamp_ms = record.timestamp_ms,
                       .key = optional_text(record.key),
                       .value = options_.key_only ? std::nullopt : optional_text(record.value)};
    const bool wants_headers = options_.headers || how_.format == record_format::json;
    for (const auto& each :
         wants_headers ? record.headers() : std::vector<connect::kafka::header>()) {
        if (each.key == connect::data::types_header) continue;
        if (each.key == connect::data::order_header) continue;
        shown.headers.push_back({.key = each.key, .value = optional_text(each.value)});
    }
    if (options_.key_only && how_.format == record_format::line) {
        to_.put(value_form(shown.key, how_.escapes) + '\n');
        return;
    }
    shown.further_members = avro_.typed_members(stored, how_.bytes_max);
    to_.put(form_of(shown, how_));
}

void tap::show_rate() {
    const auto now = steady_clock::now();
    const auto seconds = std::chrono::duration<double>(now - since_).count();
    if (seconds < 1 && !stop_requested()) return;
    const auto records = static_cast<double>(shown_ - shown_before_) / seconds;
    const auto bytes = static_cast<double>(bytes_) / seconds;
    if (how_.format == record_format::json) {
        to_.print(R"({{"records":{},"records_per_second":{:.1f},"bytes_per_second":{:.0f}}})"
                  "\n",
                  shown_, records, bytes);
    } else {
        to_.print("{:>12} records {:>12.1f} records/s {:>12.3f} MB/s\n", shown_, records,
                  bytes / 1e6);
    }
    shown_before_ = shown_;
    bytes_ = 0;
    since_ = now;
}

std::size_t tap::room() const {
    constexpr std::int64_t batch = 10'000;
    if (!options_.count || filter_) return batch;
    return static_cast<std::size_t>(std::min(batch, *options_.count - shown_));
}

// A sample costs the same at any rate of the topic.
void tap::start_sample(topic_reader& reader) {
    const auto skipped = reader.skip_to_newest(std::chrono::seconds(1), 100);
    skipped_ += skipped.value_or(0);
    report_to_job("skipped", skipped_);
    report_to_job("waiting", skipped ? base::json::value() : skipped.error());
}

int tap::run(topic_reader& reader) {
    constexpr std::chrono::milliseconds interval(stop_interval_ms);
    while (!stop_requested() && (!options_.count || shown_ < *options_.count)) {
        avro_.start_batch();
        const auto came =
            reader.poll(interval, room(), [this](const auto& record) { show(record); });
        if (!came) {
            to_.flush();
            return fail("tap", came.error());
        }
        if (options_.rate) show_rate();
        // Whoever read this has enough.
        if (!to_.flush()) return exit_ok;
        if (!reader.at_end()) continue;
        report_job_progress(static_cast<std::size_t>(shown_), 1);
        if (!options_.samples) break;
        start_sample(reader);
    }
    return exit_ok;
}

}  // namespace

int run_tap(const arguments& given) {
    tap_options options;
    if (const auto ended = parse_tap(given, options)) return *ended;
    std::optional<base::regex> filter;
    if (!options.filter.empty()) {
        auto compiled = base::regex::compile(options.filter);
        if (!compiled) {
            fmt::print(stderr, "weir tap: '{}' is not a valid regular expression: {}\n",
                       options.filter, compiled.error().message);
            return exit_usage;
        }
        filter = std::move(*compiled);
    }
    auto cluster = cluster_of(options.broker);
    if (!cluster) return exit_usage;
    std::signal(SIGPIPE, SIG_IGN);
    watch_stop_signals();
    const auto plan = plan_of(options, std::move(*cluster));
    auto reader = topic_reader::open(plan);
    if (!reader) return fail("tap", reader.error());
    if (options.last) {
        const auto found = keep_last_records(plan, *options.last, (*reader)->parts());
        if (!found) return fail("tap", found.error());
    }
    for (auto& [place, part] : (*reader)->parts()) {
        if (options.is_one_record && part.end > plan.number) part.end = plan.number + 1;
    }
    return tap(options, std::move(filter), plan.cluster).run(**reader);
}

}  // namespace weir::cli::verbs
