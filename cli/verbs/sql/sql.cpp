// weir sql: queries the records of topics.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <fstream>
#include <iterator>
#include <sstream>

#include "base/text/glob.hpp"
#include "base/time/clock.hpp"
#include "cli/client/job_mode.hpp"
#include "cli/client/registry_search.hpp"
#include "cli/client/topic_sample.hpp"
#include "cli/stop_signals.hpp"
#include "cli/verbs/sql/operator_query.hpp"
#include "cli/verbs/sql/partitioned_tables.hpp"
#include "cli/verbs/verbs.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/kafka/record_views.hpp"
#include "transforms/sql/syntax/parser.hpp"
#include "transforms/views/view_transform.hpp"

namespace weir::cli::verbs {
namespace {

using connect::data::stream_input;
using connect::kafka::message;
using transforms::sql::query;

struct sql_options {
    broker_choice broker;
    std::string text;
    std::string as_of;
    std::string format = "table";
    std::string input = "auto";
    bool csv = false;
    bool json = false;
    bool keeps_formulas = false;
    bool follow = false;
    bool explains = false;
    bool skip_errors = false;
    bool quiet = false;
};

std::optional<int> parse_sql(const arguments& given, sql_options& into) {
    const verb_title title{
        "weir sql",
        "Queries topics in PostgreSQL's dialect of SQL. For example: weir sql 'SELECT status, "
        "count(*) FROM \"shop.orders\" GROUP BY status'"};
    const std::initializer_list<verb_option> table = {
        {"query", &into.text, "The query, or - to read it from standard input", "QUERY"},
        bootstrap_option(into.broker),
        file_option(into.broker),
        config_option(into.broker),
        registry_option(into.broker),
        {"--input", &into.input, "What the values of the topic are; auto decides for each record",
         "auto|debezium|json|text|avro", "auto"},
        {"--format", &into.format, "Output format, where json is one object per line",
         "table|csv|json", "table"},
        {"--csv", &into.csv, "Same as --format csv"},
        {"--json", &into.json, "Same as --format json"},
        {"--no-escape-formulas", &into.keeps_formulas,
         "In CSV, do not put an apostrophe before a text that a spreadsheet would evaluate"},
        {"--follow,-f", &into.follow,
         "Wait for new records, starting at the end unless the query sets a lower "
         "bound on _timestamp"},
        {"--as-of", &into.as_of,
         "Read captured tables and views as their rows at that time, such as now, "
         "2026-03-01T10:00:00Z or '2 hours ago'",
         "TIME", "the ends of the topics"},
        {"--explain", &into.explains,
         "Run the query as a view, and print its operators with their keys and sizes"},
        {"--skip-errors", &into.skip_errors, "Skip records for which the query fails"},
        {"--quiet,-q", &into.quiet, "Do not print progress to standard error"},
    };
    if (const auto ended = parse_options(given, title, table)) return ended;
    // An unset variable of the shell must not turn the rows into changes.
    const auto is_as_of = [](std::string_view each) {
        return each == "--as-of" || each == "--as-of=";
    };
    if (into.as_of.empty() && std::ranges::any_of(given, is_as_of))
        return refuse_query({}, {.at = -1, .text = "--as-of needs a time, such as now"});
    return std::nullopt;
}

printer_options printing_of(const sql_options& options) {
    printer_options out{.style = {.escapes_formulas = !options.keeps_formulas},
                        .follows = options.follow,
                        .skips_errors = options.skip_errors,
                        .is_quiet = options.quiet};
    if (is_job()) out.style.format = rows_format::cells;
    if (options.csv || options.format == "csv") out.style.format = rows_format::csv;
    if (options.json || options.format == "json") out.style.format = rows_format::json;
    return out;
}

// Passes each record to the query, and prints its rows.
int scan(query& asked, topic_reader& reader, query_printer& printer, bool follows) {
    constexpr std::chrono::milliseconds interval(stop_interval_ms);
    constexpr std::size_t batch = 10'000;
    connect::data::arena memory;
    bool wants_more = true;
    const query::row_function give = [&](auto row) { return printer.add(row); };
    const auto take = [&](const message& record) {
        if (!wants_more || printer.has_failed()) return;
        const auto from = connect::kafka::topic_record_of(record, memory);
        const auto taken = asked.take(from, memory, give);
        wants_more = taken.value_or(true);
        if (!taken && asked.failed_at_registry()) return printer.fail_with(taken.error());
        if (!taken) printer.reject(from, taken.error());
        memory.clear();
    };
    printer.set_columns(asked.columns());
    while (wants_more && !printer.has_failed() && !stop_requested()) {
        asked.start_batch();
        const auto came = reader.poll(interval, batch, take);
        if (!came) {
            printer.fail_with(came.error());
            break;
        }
        // The reader of the output has closed it.
        if (!printer.flush()) return exit_ok;
        printer.show_progress(*came, reader.done());
        if (reader.at_end()) break;
    }
    // Groups over a part of the topic would look like a result.
    if (stop_requested() && !follows) printer.fail_with("interrupted");
    if (printer.has_failed()) return printer.finish();
    if (const auto done = asked.finish(memory, give); !done) printer.fail_with(done.error());
    const auto& row = asked.row();
    for (const auto& problems : {row.warnings(), row.missing(), row.missing_members()}) {
        for (const auto& each : problems)
            printer.warn(each.text);
    }
    return printer.finish();
}

std::expected<void, std::string> begin_at(topic_reader& reader, std::int64_t from_us) {
    constexpr std::chrono::milliseconds patience(5000);
    std::vector<connect::kafka::assignment> places;
    for (const auto& [place, part] : reader.parts())
        places.push_back(
            {.topic = place.first, .partition = place.second, .offset = from_us / 1000});
    const auto found = connect::kafka::offsets_at_times(reader.client(), places, patience);
    if (!found) return std::unexpected(found.error().text);
    for (const auto& each : *found) {
        auto& part = reader.parts().at({each.topic, each.partition});
        part.begin = each.offset < 0 ? part.end : std::max(part.begin, each.offset);
    }
    return {};
}

struct topic_content {
    transforms::sql::schema_pointer schema = {};
    bool has_changes = false;  // of a captured table or a view
};

// What the topic's newest row shows. Several topics have nothing in common.
text_result<topic_content> latest_content(read_plan plan, stream_input input,
                                          const connect::data::record_registries& registries) {
    if (base::is_glob(plan.topics.front())) return topic_content();
    plan.number = schema_sample_records;
    connect::data::arena memory;
    const auto sample = sample_topics(std::move(plan), memory);
    if (!sample) return std::unexpected(sample.error());
    transforms::sql::value_decoder decoder;
    decoder.set_input(input, registries);
    decoder.start_batch();
    for (const auto& each : *sample) {
        const auto& record = decoder.decode(each, memory);
        if (record.is_of_registry) return std::unexpected(std::string(record.error));
        if (record.row == nullptr || record.may_be_avro) continue;
        const bool is_captured = record.has_types_header && !record.schema->is_of_transform();
        return topic_content{record.schema,
                             !record.change.empty() || record.is_of_view || is_captured};
    }
    return topic_content();
}

bool asks_for_changes(const query& asked) {
    const auto& row = asked.row();
    return row.reads_old_row() || row.uses("_op") || row.uses("_offset");
}

std::string query_text(const std::string& given) {
    if (given != "-") return given;
    std::ostringstream out;
    out << std::ifstream("/dev/stdin").rdbuf();
    return out.str();
}

int run_with_operators(const sql_options& options, const std::string& text,
                       query_printer& printer) {
    if (options.follow) {
        return refuse_query(
            text, {.at = -1,
                   .text = "--follow cannot be used with joins, unions, ranks or windows; "
                           "a [transform] keeps such a result current"});
    }
    operator_options how{.explains = options.explains};
    if (!options.as_of.empty()) {
        const auto time = parse_wanted_time(options.as_of, base::wall_us());
        if (!time) return refuse_query(text, {.at = -1, .text = time.error()});
        how.as_of = *time;
    }
    const auto input = connect::data::stream_input_named(options.input).value_or(stream_input{});
    return run_operator_query(
        {.sql = text, .input = input, .is_tolerant = options.skip_errors, .accepts_gaps = true},
        options.broker, printer, how);
}

}  // namespace

int run_sql(const arguments& given) {
    sql_options options;
    if (const auto ended = parse_sql(given, options)) return *ended;
    const auto text = query_text(options.text);
    const auto refuse = [&](const transforms::sql::problem& what) {
        return refuse_query(text, what);
    };
    const auto parsed = transforms::sql::parse(text);
    if (!parsed) return refuse(parsed.error());
    if (parsed->size() != 1) return refuse({.at = -1, .text = "one query at a time"});
    const auto now_us = base::wall_us();
    const auto& statement = parsed->front();
    const auto input = connect::data::stream_input_named(options.input).value_or(stream_input{});
    if (options.follow && options.explains)
        return refuse({.at = -1, .text = "--follow cannot be used with --explain"});
    if (options.follow && !options.as_of.empty())
        return refuse({.at = -1, .text = "--follow cannot be used with --as-of"});
    std::signal(SIGPIPE, SIG_IGN);
    query_printer printer(printing_of(options));
    if (options.explains || !options.as_of.empty() || transforms::views::needs_operators(statement))
        return run_with_operators(options, text, printer);
    auto asked = query::prepare(statement, now_us, {.input = input});
    if (!asked && !asked.error().depends_on_columns) return refuse(asked.error());
    auto cluster = cluster_of(options.broker);
    if (!cluster) return exit_usage;
    read_plan plan{.cluster = std::move(*cluster),
                   .topics = {topic_of(statement)->name},
                   .to_end = !options.follow};
    const auto registries = find_registries(options.broker, plan.cluster);
    const auto content = latest_content(plan, input, registries);
    if (!options.follow && (!content || !content->schema)) {
        const auto partitions = find_partitions(plan.cluster, plan.topics, {});
        if (partitions && !partitions->empty()) return run_with_operators(options, text, printer);
    }
    if (!content) return fail("sql", content.error());
    asked =
        query::prepare(statement, now_us, {.schema = content->schema, .input = input}, registries);
    if (!asked) return refuse(asked.error());
    if (options.follow && (*asked)->waits_for_end())
        return refuse({.at = -1, .text = "--follow cannot be used with aggregates or ORDER BY"});
    if (content->has_changes && !options.follow && !asks_for_changes(**asked)) {
        printer.notice(fmt::format(
            "this query reads each change in {} as a row; for the table's rows, use {}",
            plan.topics.front(), is_job() ? "\"now\" in the field As of" : "--as-of now"));
    }
    watch_stop_signals();
    const auto from = (*asked)->from_us();
    plan.start = options.follow && !from ? start_at::end : start_at::beginning;
    auto reader = topic_reader::open(std::move(plan));
    if (!reader) return fail("sql", reader.error());
    if (from) {
        if (auto begun = begin_at(**reader, *from); !begun) return fail("sql", begun.error());
    }
    return scan(**asked, **reader, printer, options.follow);
}

}  // namespace weir::cli::verbs
