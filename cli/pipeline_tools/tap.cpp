// weir tap: prints the records of topics as they arrive.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <limits>

#include "cli/pipeline_tools/command.hpp"
#include "cli/pipeline_tools/last_records.hpp"
#include "cli/pipeline_tools/record_form.hpp"
#include "cli/pipeline_tools/text_filter.hpp"
#include "cli/pipeline_tools/text_form.hpp"
#include "cli/pipeline_tools/topic_reader.hpp"
#include "cli/tools/console/stop_signals.hpp"
#include "cli/tools/output.hpp"
#include "connect/data/column_types.hpp"

namespace weir::cli {
namespace {

using namespace pipeline_tools;
using connect::kafka::message;
using tools::output;
using clock = std::chrono::steady_clock;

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
};

std::optional<int> parse_tap(const arguments& given, tap_options& into) {
    CLI::App command("Prints the records of topics as they arrive. Press Ctrl-C to stop.",
                     "weir tap");
    command.add_option("topics", into.topics, "Topic names, in which * and ? are wildcards")
        ->type_name("TOPIC...")
        ->required();
    add_broker_options(command, into.broker);
    auto* beginning =
        command.add_flag("--from-beginning", into.from_beginning, "Start at the oldest record");
    auto* from = command.add_option("--from", into.from, "Start at this offset in each partition")
                     ->type_name("OFFSET")
                     ->default_str("the end")
                     ->check(CLI::NonNegativeNumber);
    auto* last =
        command.add_option("--last", into.last, "Start with the last N records of each partition")
            ->type_name("N")
            ->default_str("0")
            ->check(CLI::NonNegativeNumber);
    beginning->excludes(from)->excludes(last);
    from->excludes(last);
    command.add_option("--count", into.count, "Exit after N records")
        ->type_name("N")
        ->default_str("no limit")
        ->check(CLI::NonNegativeNumber);
    command.add_flag("--to-end", into.to_end, "Exit at the current end of the topics");
    command
        .add_option("--filter", into.filter,
                    "Print only records whose key or value matches this RE2 regular expression")
        ->type_name("REGEX")
        ->default_str("all records");
    command.add_option("--partition", into.partition, "Read only this partition")
        ->type_name("N")
        ->default_str("all")
        ->check(CLI::NonNegativeNumber);
    command.add_flag("--key", into.key_only, "Print the key without the value");
    command.add_flag("--headers", into.headers, "Also print the headers");
    command.add_option("--format", into.format, "Output format")
        ->type_name("line|json|pretty")
        ->default_str("line")
        ->check(CLI::IsMember({"line", "json", "pretty"}));
    command.add_flag("--json", into.json, "Same as --format json");
    command.add_flag("--rate", into.rate,
                     "Print records and bytes per second instead of the records");
    command.add_flag("--uncommitted", into.uncommitted,
                     "Include records of open and aborted transactions");
    return parse(command, given);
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

shown_as form_of(const tap_options& options) {
    shown_as how{.headers = options.headers, .escapes = ::isatty(STDOUT_FILENO) == 1};
    if (options.format == "pretty") how.format = record_format::pretty;
    if (options.format == "json" || options.json) how.format = record_format::json;
    return how;
}

std::optional<std::string_view> text_of(const std::optional<base::bytes_view>& bytes) {
    if (!bytes) return std::nullopt;
    return base::as_text(*bytes);
}

// Prints what is read: records, or once a second how many there were.
class tap {
  public:
    tap(const tap_options& options, std::optional<text_filter> filter)
        : options_(options), how_(form_of(options)), filter_(std::move(filter)) {}

    int run(topic_reader& reader);

  private:
    void show(const message& record);
    bool is_wanted(const message& record) const;
    void show_rate();
    std::size_t room() const;

    const tap_options& options_;
    shown_as how_;
    std::optional<text_filter> filter_;
    output to_{STDOUT_FILENO};
    std::int64_t shown_ = 0;
    std::int64_t shown_before_ = 0;
    std::size_t bytes_ = 0;
    clock::time_point since_ = clock::now();
};

bool tap::is_wanted(const message& record) const {
    if (!filter_) return true;
    const bool in_key = record.key && filter_->matches(base::as_text(*record.key));
    return in_key || (record.value && filter_->matches(base::as_text(*record.value)));
}

void tap::show(const message& record) {
    if (options_.count && shown_ >= *options_.count) return;
    if (!is_wanted(record)) return;
    ++shown_;
    bytes_ += (record.key ? record.key->size() : 0) + (record.value ? record.value->size() : 0);
    if (options_.rate) return;
    shown_record shown{.topic = record.topic,
                       .partition = record.partition,
                       .offset = record.offset,
                       .timestamp_ms = record.timestamp_ms,
                       .key = text_of(record.key),
                       .value = options_.key_only ? std::nullopt : text_of(record.value)};
    const bool wants_headers = options_.headers || how_.format == record_format::json;
    for (const auto& each :
         wants_headers ? record.headers() : std::vector<connect::kafka::header>()) {
        if (each.key == connect::data::types_header) continue;
        shown.headers.push_back({.key = each.key, .value = text_of(each.value)});
    }
    if (options_.key_only && how_.format == record_format::line) {
        to_.put(value_form(shown.key, how_.escapes) + '\n');
        return;
    }
    to_.put(pipeline_tools::form_of(shown, how_));
}

void tap::show_rate() {
    const auto now = clock::now();
    const auto seconds = std::chrono::duration<double>(now - since_).count();
    if (seconds < 1 && !tools::console::stop_requested()) return;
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

int tap::run(topic_reader& reader) {
    constexpr std::chrono::milliseconds interval(tools::console::stop_interval_ms);
    while (!tools::console::stop_requested() && (!options_.count || shown_ < *options_.count)) {
        const auto came =
            reader.poll(interval, room(), [this](const auto& record) { show(record); });
        if (!came) {
            to_.flush();
            return fail("tap", came.error());
        }
        if (options_.rate) show_rate();
        // Whoever read this has enough.
        if (!to_.flush()) return exit_ok;
        if (reader.at_end()) break;
    }
    return exit_ok;
}

}  // namespace

int run_tap(const arguments& given) {
    tap_options options;
    if (const auto ended = parse_tap(given, options)) return *ended;
    std::optional<text_filter> filter;
    if (!options.filter.empty()) {
        auto compiled = text_filter::compile(options.filter);
        if (!compiled) {
            fmt::print(stderr, "weir tap: {}\n", compiled.error());
            return exit_usage;
        }
        filter = std::move(*compiled);
    }
    auto cluster = cluster_of(options.broker);
    if (!cluster) return exit_usage;
    std::signal(SIGPIPE, SIG_IGN);
    tools::console::watch_stop_signals();
    const auto plan = plan_of(options, std::move(*cluster));
    auto reader = topic_reader::open(plan);
    if (!reader) return fail("tap", reader.error());
    if (options.last) {
        const auto found = keep_last_records(plan, *options.last, (*reader)->parts());
        if (!found) return fail("tap", found.error());
    }
    return tap(options, std::move(filter)).run(**reader);
}

}  // namespace weir::cli
