// weir dlq list.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <map>

#include "base/text/utf8.hpp"
#include "cli/client/command.hpp"
#include "cli/client/job_mode.hpp"
#include "cli/client/stored_connectors.hpp"
#include "cli/client/text_form.hpp"
#include "cli/client/topic_reader.hpp"
#include "cli/output.hpp"
#include "cli/stop_signals.hpp"
#include "cli/verbs/dlq/dlq.hpp"
#include "cli/verbs/dlq/replayed_letters.hpp"

namespace weir::cli::verbs {
namespace {

using connect::kafka::message;

// What dead letters are counted by.
struct reason {
    std::string topic;
    std::string connector;
    std::string stage;
    std::string exception;
    auto operator<=>(const reason&) const = default;
};
struct count {
    std::int64_t records = 0;
    std::int64_t replayed = 0;  // counted only in a job
    std::int64_t earliest_ms = -1;
    std::int64_t latest_ms = -1;
    std::string message;  // the beginning of the newest one
};
using counts = std::map<reason, count>;

void count_letter(counts& into, const message& record, replayed_letters& replayed) {
    const auto letter = letter_of(record);
    auto& of = into[{.topic = std::string(record.topic),
                     .connector = std::string(letter.field("connector.name")),
                     .stage = std::string(letter.field("stage")),
                     .exception = std::string(letter.exception())}];
    ++of.records;
    if (is_job() && replayed.has(record)) ++of.replayed;
    if (of.records == 1 || record.timestamp_ms < of.earliest_ms) {
        of.earliest_ms = record.timestamp_ms;
    }
    if (record.timestamp_ms >= of.latest_ms) {
        constexpr std::size_t bytes_max = 300;
        of.message = letter.field("exception.message");
        if (of.message.size() > bytes_max)
            of.message = std::string(base::first_characters(of.message, bytes_max)) + "...";
    }
    of.latest_ms = std::max(of.latest_ms, record.timestamp_ms);
}

std::string or_dash(const std::string& text) {
    return text.empty() ? "-" : escaped(text);
}

void print_table(const counts& all, const topic_reader::ranges& parts, output& to) {
    std::map<std::string, std::int64_t> totals;
    for (const auto& [place, part] : parts)
        totals[place.first] += 0;
    for (const auto& [why, of] : all)
        totals[why.topic] += of.records;
    to.print("{:<28} {:>8} {:<20} {:<18} {:<28} {:<24} {}\n", "TOPIC", "RECORDS", "CONNECTOR",
             "STAGE", "EXCEPTION", "FIRST", "LAST");
    for (const auto& [topic, records] : totals) {
        if (records == 0) to.print("{:<28} {:>8}\n", escaped(topic), 0);
    }
    for (const auto& [why, of] : all) {
        to.print("{:<28} {:>8} {:<20} {:<18} {:<28} {:<24} {}\n", escaped(why.topic), of.records,
                 or_dash(why.connector), or_dash(why.stage), or_dash(why.exception),
                 utc_text(of.earliest_ms), utc_text(of.latest_ms));
    }
}

void print_counts_json(const counts& all, const topic_reader::ranges& parts, bool knows_replays,
                       output& to) {
    std::map<std::string, std::int64_t> replayed;
    std::map<std::string, std::string> topics;
    std::map<std::string, std::int64_t> totals;
    for (const auto& [place, part] : parts)
        topics[place.first];
    for (const auto& [why, of] : all) {
        auto& text = topics[why.topic];
        if (!text.empty()) text += ',';
        totals[why.topic] += of.records;
        replayed[why.topic] += of.replayed;
        text += fmt::format(
            R"({{"connector":{},"stage":{},"exception":{},"records":{},"first":{},"last":{})",
            json_string(why.connector), json_string(why.stage), json_string(why.exception),
            of.records, json_string(utc_text(of.earliest_ms)), json_string(utc_text(of.latest_ms)));
        if (is_job()) text += ',' + json_member("message", of.message);
        text += '}';
    }
    to.put("{\"topics\":[");
    bool first = true;
    for (const auto& [topic, reasons] : topics) {
        to.print(R"({}{{"topic":{},"records":{},"reasons":[{}])", first ? "" : ",",
                 json_string(topic), totals[topic], reasons);
        if (is_job())
            to.print(R"(,"replayed":{})", knows_replays ? std::to_string(replayed[topic]) : "null");
        to.put("}");
        first = false;
    }
    to.put("]}\n");
}

// Kafka Connect's users choose all kinds of names for these topics.
std::vector<std::string> configured_topics(const std::string& file, const cluster_access& cluster) {
    pipeline_loader loader(file);
    auto read = loader.load(false);
    if (has_config_topic(read.result)) {
        const auto added = add_stored_connectors(loader, cluster, read);
        if (!added) fail("dlq list", added.error());
    }
    std::vector<std::string> out;
    out.reserve(read.result.components.size());
    for (const auto& each : read.result.components)
        out.push_back(each.errors.dead_letter_topic);
    return out;
}

}  // namespace

int dlq_list(const arguments& given) {
    broker_choice broker;
    std::vector<std::string> topics;
    bool json = false;
    const verb_title title{
        "weir dlq list",
        "Counts the records of dead letter topics by connector, stage and exception."};
    const std::initializer_list<verb_option> table = {
        bootstrap_option(broker),
        file_option(broker),
        config_option(broker),
        {"--topic", &topics, "Topics to read, in which * and ? are wildcards", "TOPIC...",
         "*.dlq, and those of --file"},
        {"--json", &json, "Print the result as JSON"},
    };
    if (const auto ended = parse_options(given, title, table)) return *ended;
    auto cluster = cluster_of(broker);
    if (!cluster) return exit_usage;
    std::vector<std::string> configured;
    if (topics.empty() && !broker.file.empty())
        configured = configured_topics(broker.file, *cluster);
    for (const auto& each : job_setting("dead_letter_topics").items())
        configured.emplace_back(each.string());
    replayed_letters replayed(*cluster);
    if (topics.empty()) topics.emplace_back("*.dlq");
    auto reader = topic_reader::open({.cluster = std::move(*cluster),
                                      .topics = std::move(topics),
                                      .start = start_at::beginning,
                                      .to_end = true,
                                      .optional_topics = std::move(configured)});
    if (!reader) return fail("dlq list", reader.error());
    counts all;
    std::size_t records = 0;
    do {
        constexpr std::chrono::milliseconds interval(stop_interval_ms);
        const auto came = (*reader)->poll(
            interval, 10'000, [&](const message& record) { count_letter(all, record, replayed); });
        if (!came) return fail("dlq list", came.error());
        records += *came;
        report_job_progress(records, (*reader)->done());
        if (stop_requested()) return exit_failed;
    } while (!(*reader)->at_end());
    output to(STDOUT_FILENO);
    if (json) {
        print_counts_json(all, (*reader)->parts(), !replayed.has_failed(), to);
    } else if ((*reader)->parts().empty()) {
        to.put("no dead letter topics\n");
    } else {
        print_table(all, (*reader)->parts(), to);
    }
    return exit_ok;
}

}  // namespace weir::cli::verbs
