// weir dlq show: prints dead letters with their origin and error.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"
#include "cli/client/avro_text.hpp"
#include "cli/client/job_mode.hpp"
#include "cli/client/last_records.hpp"
#include "cli/client/text_form.hpp"
#include "cli/client/topic_reader.hpp"
#include "cli/output.hpp"
#include "cli/stop_signals.hpp"
#include "cli/verbs/dlq/dlq.hpp"
#include "cli/verbs/dlq/replayed_letters.hpp"
#include "connect/kafka/record_views.hpp"

namespace weir::cli::verbs {
namespace {

using connect::kafka::message;

struct show_options {
    broker_choice broker;
    std::string topic;
    std::optional<std::int32_t> partition;
    std::optional<std::int64_t> from;
    std::optional<std::int64_t> last;
    std::int64_t count = -1;
    std::vector<std::string> filters;
    bool trace = false;
    bool json = false;
};

std::string bytes_form(const std::optional<base::bytes_view>& bytes) {
    if (!bytes) return "null";
    const auto data = base::as_text(*bytes);
    return base::is_utf8(data) ? escaped(data) : "0x" + base::to_hex(data);
}

void show(const message& record, const dead_letter& letter, const show_options& how, output& to) {
    to.print("{}-{}@{}  {}\n", escaped(record.topic), record.partition, record.offset,
             utc_text(record.timestamp_ms));
    if (letter.empty()) {
        to.put("  no error headers\n");
    } else {
        to.print("  from   {}\n", escaped(letter.origin()));
        to.print("  by     {}, task {}, stage {}\n", escaped(letter.field("connector.name")),
                 escaped(letter.field("task.id")), escaped(letter.field("stage")));
        to.print("  error  {}: {}\n", escaped(letter.field("exception.class.name")),
                 escaped(letter.field("exception.message")));
        const auto trace = letter.field("exception.stacktrace");
        if (how.trace && !trace.empty()) to.print("  trace  {}\n", escaped(trace));
    }
    to.print("  key    {}\n  value  {}\n", bytes_form(record.key), bytes_form(record.value));
    for (const auto& each : record.headers()) {
        if (is_error_header(each.key)) continue;
        to.print("  header {}: {}\n", escaped(each.key), bytes_form(each.value));
    }
}

std::string json_bytes(std::string_view name, const std::optional<base::bytes_view>& bytes) {
    return json_member(name, connect::kafka::optional_text(bytes),
                       is_job() ? job_data_bytes_max : std::string_view::npos);
}

void show_json(const message& record, const dead_letter& letter, std::string_view further_members,
               output& to) {
    to.print(R"({{"topic":{},"partition":{},"offset":{},"timestamp":{},"errors":{{)",
             json_string(record.topic), record.partition, record.offset, record.timestamp_ms);
    bool first = true;
    for (const auto& [name, value] : letter.fields) {
        to.print("{}{}:{}", first ? "" : ",", json_string(name), json_string(value));
        first = false;
    }
    to.print("}},{},{},\"headers\":[", json_bytes("key", record.key),
             json_bytes("value", record.value));
    first = true;
    for (const auto& each : record.headers()) {
        if (is_error_header(each.key)) continue;
        to.print("{}{{{},{}}}", first ? "" : ",", json_member("key", each.key),
                 json_bytes("value", each.value));
        first = false;
    }
    to.print("]{}}}\n", further_members);
}

std::optional<int> parse_show(const arguments& given, show_options& how) {
    const verb_title title{
        "weir dlq show",
        "Prints each dead letter of a topic with its origin, error, key and value."};
    const std::initializer_list<verb_option> table = {
        {"topic", &how.topic, "The dead letter topic", "TOPIC"},
        bootstrap_option(how.broker),
        file_option(how.broker),
        config_option(how.broker),
        registry_option(how.broker),
        {"--count", &how.count, "Exit after N records", "N", "no limit"},
        {"--partition", &how.partition, "Read only this partition", "N", "all"},
        {"--from", &how.from, "Start at this offset", "OFFSET", "the oldest"},
        {"--last", &how.last, "Read only the last N records of each partition", "N", "all"},
        {"--filter", &how.filters,
         "Select records by an error header, as in connector.name=hook. * and ? are "
         "wildcards. If repeated, all filters must match",
         "FIELD=VALUE", "all records"},
        {"--trace", &how.trace, "Also print the stack trace"},
        {"--json", &how.json, "Print one JSON object per record"},
    };
    return parse_options(given, title, table);
}

}  // namespace

int dlq_show(const arguments& given) {
    show_options how;
    if (const auto ended = parse_show(given, how)) return *ended;
    std::vector<letter_filter> filters;
    for (const auto& each : how.filters) {
        const auto parsed = parse_filter(each);
        if (!parsed) {
            fmt::print(stderr, "--filter: '{}' is not FIELD=VALUE\n", each);
            return exit_usage;
        }
        filters.push_back(*parsed);
    }
    auto cluster = cluster_of(how.broker);
    if (!cluster) return exit_usage;
    avro_text avro(how.broker, *cluster);
    replayed_letters replayed(*cluster);
    read_plan plan{.cluster = std::move(*cluster),
                   .topics = {how.topic},
                   .partition = how.partition,
                   .start = how.from ? start_at::offset : start_at::beginning,
                   .number = how.from.value_or(0),
                   .to_end = true};
    // The console also lists configured topics, which the first dead letter creates.
    if (is_job() && !how.partition && plan.cluster.rights.may_read(how.topic))
        plan.topics.swap(plan.optional_topics);
    auto reader = topic_reader::open(plan);
    if (!reader) return fail("dlq show", reader.error());
    if (is_job() && (*reader)->parts().empty())
        fmt::print(stderr, "this topic does not exist; the first dead letter creates it\n");
    if (how.last) {
        const auto found = keep_last_records(plan, *how.last, (*reader)->parts());
        if (!found) return fail("dlq show", found.error());
    }
    output to(STDOUT_FILENO);
    std::int64_t shown = 0;
    const auto has_enough = [&] { return how.count >= 0 && shown >= how.count; };
    while (!(*reader)->at_end() && !has_enough() && !stop_requested()) {
        constexpr std::chrono::milliseconds interval(stop_interval_ms);
        avro.start_batch();
        const auto came = (*reader)->poll(interval, 10'000, [&](const message& record) {
            const auto letter = letter_of(record);
            if (has_enough() || !matches(filters, letter)) return;
            ++shown;
            const auto plain = avro.decode(record);
            auto members = avro.typed_members(record, job_data_bytes_max);
            if (is_job()) {
                const auto* truth = replayed.has(record) ? "true" : "false";
                members.append(R"(,"replayed":)").append(replayed.has_failed() ? "null" : truth);
            }
            how.json ? show_json(plain, letter, members, to) : show(plain, letter, how, to);
        });
        if (!to.flush()) return exit_ok;
        if (!came) return fail("dlq show", came.error());
    }
    return exit_ok;
}

}  // namespace weir::cli::verbs
