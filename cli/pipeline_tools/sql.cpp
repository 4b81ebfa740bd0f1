// weir sql: queries the records of a topic.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <fstream>
#include <iterator>
#include <sstream>

#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "base/time/clock.hpp"
#include "cli/pipeline_tools/command.hpp"
#include "cli/pipeline_tools/csv_spool.hpp"
#include "cli/pipeline_tools/query_rows.hpp"
#include "cli/pipeline_tools/text_form.hpp"
#include "cli/pipeline_tools/topic_sample.hpp"
#include "cli/pipeline_tools/verbs.hpp"
#include "cli/tools/console/stop_signals.hpp"
#include "cli/tools/output.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/kafka/record_views.hpp"
#include "transforms/sql/characters.hpp"
#include "transforms/sql/parser.hpp"

namespace weir::cli::pipeline_tools {
namespace {

using connect::data::stream_input;
using connect::kafka::message;
using std::chrono::steady_clock;
using transforms::sql::byte_of_character;
using transforms::sql::count_characters;
using transforms::sql::query;

struct sql_options {
    broker_choice broker;
    std::string text;
    std::string format = "table";
    std::string input = "auto";
    bool csv = false;
    bool json = false;
    bool keeps_formulas = false;
    bool follow = false;
    bool skip_errors = false;
    bool quiet = false;
};

std::optional<int> parse_sql(const arguments& given, sql_options& into) {
    const verb_title title{
        "weir sql",
        "Queries a topic in PostgreSQL's dialect of SQL. For example: weir sql 'SELECT status, "
        "count(*) FROM \"shop.orders\" GROUP BY status'"};
    const std::initializer_list<verb_option> table = {
        {"query", &into.text, "The query, or - to read it from standard input", "QUERY"},
        bootstrap_option(into.broker),
        file_option(into.broker),
        {"--input", &into.input, "What the values of the topic are; auto decides for each record",
         "auto|debezium|json|text", "auto"},
        {"--format", &into.format, "Output format, where json is one object per line",
         "table|csv|json", "table"},
        {"--csv", &into.csv, "Same as --format csv"},
        {"--json", &into.json, "Same as --format json"},
        {"--no-escape-formulas", &into.keeps_formulas,
         "In CSV, do not put an apostrophe before a text that a spreadsheet would evaluate"},
        {"--follow,-f", &into.follow,
         "Wait for new records, starting at the end unless the query sets a lower "
         "bound on _timestamp"},
        {"--skip-errors", &into.skip_errors, "Skip records for which the query fails"},
        {"--quiet,-q", &into.quiet, "Do not print progress to standard error"},
    };
    return parse_options(given, title, table);
}

// The line of the query with a mark under the place.
std::string shown_problem(const std::string& text, const transforms::sql::problem& what) {
    if (what.at < 0) return what.text;
    const auto at = std::min(static_cast<std::size_t>(what.at), text.size());
    const auto before = text.rfind('\n', at == 0 ? 0 : at - 1);
    const auto begin = before == text.npos || at == 0 ? 0 : before + 1;
    const auto end = std::min(text.find('\n', at), text.size());
    constexpr std::size_t context_max = 100;
    const auto front = text.substr(begin, at - begin);
    const auto back = text.substr(at, end - at);
    const auto count = count_characters(front);
    const auto first = byte_of_character(front, count - std::min(count, context_max));
    const auto last = byte_of_character(back, context_max);
    const auto line = 1 + std::ranges::count(text.substr(0, at), '\n');
    auto shown = fmt::format("LINE {}: {}{}", line, first > 0 ? "..." : "", front.substr(first));
    const auto column = count_characters(shown);
    shown += back.substr(0, last) + (last < back.size() ? "..." : "");
    std::ranges::replace_if(shown, base::is_whitespace, ' ');
    return fmt::format("{}\n{}\n{}^", what.text, shown, std::string(column, ' '));
}

rows_style style_of(const sql_options& options, const query& asked) {
    rows_style out{.escapes_formulas = !options.keeps_formulas};
    if (options.csv || options.format == "csv") out.format = rows_format::csv;
    if (options.json || options.format == "json") out.format = rows_format::json;
    out.defers_heading = out.format == rows_format::csv && !options.follow &&
                         std::ranges::any_of(asked.columns(), &query::column::is_all);
    return out;
}

// Reads, asks, prints.
class sql_run {
  public:
    sql_run(const sql_options& options, query& asked)
        : options_(options),
          query_(asked),
          style_(style_of(options, asked)),
          rows_(asked.columns(), style_) {}

    int run(topic_reader& reader);

  private:
    void take(const message& record);
    bool give(std::span<const transforms::sql::datum> row);
    void print(std::string_view text);
    void print_rows(bool all);
    void print_last_rows();
    void show_progress(const topic_reader& reader);
    int finish();

    const sql_options& options_;
    query& query_;
    rows_style style_;
    query_rows rows_;
    csv_spool spool_;
    bool is_terminal_ = ::isatty(STDOUT_FILENO) == 1;
    tools::output to_{STDOUT_FILENO};
    connect::data::arena memory_;
    std::optional<std::string> failure_;
    std::int64_t records_ = 0;
    std::int64_t skipped_ = 0;
    bool wants_more_ = true;
    bool has_progress_ = false;
    steady_clock::time_point began_ = steady_clock::now();
    steady_clock::time_point shown_at_ = began_;
};

bool sql_run::give(std::span<const transforms::sql::datum> row) {
    if (auto added = rows_.add(row, memory_); !added) failure_ = added.error();
    return !failure_;
}

void sql_run::take(const message& record) {
    if (!wants_more_ || failure_) return;
    ++records_;
    const auto from = connect::kafka::topic_record_of(record, memory_);
    const auto taken = query_.take(from, memory_, [this](auto row) { return give(row); });
    memory_.clear();
    if (taken) {
        wants_more_ = *taken;
    } else if (options_.skip_errors) {
        ++skipped_;
    } else {
        failure_ = fmt::format("{}-{}@{}: {} (--skip-errors skips such records)", record.topic,
                               record.partition, record.offset, taken.error());
    }
}

void sql_run::print(std::string_view text) {
    if (!is_terminal_) return to_.put(text);
    to_.put(escaped_lines(style_.format == rows_format::json ? terminal_json(text) : text));
}

void sql_run::print_rows(bool all) {
    const auto rows = rows_.take(all);
    if (!style_.defers_heading) return print(rows);
    if (auto kept = spool_.add(rows); !kept && !failure_) failure_ = kept.error();
}

void sql_run::print_last_rows() {
    print_rows(true);
    if (!style_.defers_heading) return;
    print(rows_.heading());
    const auto done = spool_.replay(rows_.column_count(), [this](auto row) { print(row); });
    if (!done && !failure_) failure_ = done.error();
}

void sql_run::show_progress(const topic_reader& reader) {
    const auto now = steady_clock::now();
    if (options_.quiet || options_.follow || now - shown_at_ < std::chrono::seconds(1)) return;
    if (::isatty(STDERR_FILENO) != 1) return;
    shown_at_ = now;
    has_progress_ = true;
    const auto seconds = std::chrono::duration<double>(now - began_).count();
    fmt::print(stderr, "\r{:3.0f} %  {} records, {:.0f}/s \x1b[K", reader.done() * 100, records_,
               static_cast<double>(records_) / seconds);
}

int sql_run::finish() {
    if (has_progress_) fmt::print(stderr, "\r\x1b[K");
    if (!failure_) {
        const auto done = query_.finish(memory_, [this](auto row) { return give(row); });
        if (!done && !failure_) failure_ = done.error();
    }
    if (!failure_ || rows_.count() > 0) print_last_rows();
    if (style_.format == rows_format::table && !failure_)
        to_.put(fmt::format("({} row{})\n", rows_.count(), rows_.count() == 1 ? "" : "s"));
    to_.flush();
    if (!failure_ && records_ > 0) {
        const auto& row = query_.row();
        for (const auto& problems : {row.warnings(), row.missing(), row.missing_members()})
            for (const auto& each : problems)
                fmt::print(stderr, "weir sql: {}\n", escaped(each.text));
    }
    if (skipped_ > 0) fmt::print(stderr, "weir sql: {} records were skipped\n", skipped_);
    return failure_ ? fail("sql", *failure_) : exit_ok;
}

int sql_run::run(topic_reader& reader) {
    constexpr std::chrono::milliseconds interval(tools::console::stop_interval_ms);
    constexpr std::size_t batch = 10'000;
    while (wants_more_ && !failure_ && !tools::console::stop_requested()) {
        const auto came =
            reader.poll(interval, batch, [this](const auto& record) { take(record); });
        if (!came) {
            failure_ = came.error();
            break;
        }
        print_rows(options_.follow && rows_.count() > 0);
        // Whoever read this has enough.
        if (!to_.flush()) return exit_ok;
        if (reader.at_end()) break;
        show_progress(reader);
    }
    // Groups over a part of the topic would look like a result.
    if (tools::console::stop_requested() && !options_.follow && !failure_) failure_ = "interrupted";
    return finish();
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

// The column types that the topic's newest row declares. Several topics have none in common.
text_result<transforms::sql::schema_pointer> latest_schema(read_plan plan, stream_input input) {
    if (base::is_glob(plan.topics.front())) return nullptr;
    plan.number = 16;
    connect::data::arena memory;
    const auto sample = sample_topics(std::move(plan), memory);
    if (!sample) return std::unexpected(sample.error());
    transforms::sql::value_decoder decoder;
    decoder.set_input(input);
    for (const auto& each : *sample) {
        if (const auto& record = decoder.decode(each, memory); record.row != nullptr)
            return record.schema;
    }
    return nullptr;
}

std::string query_text(const std::string& given) {
    if (given != "-") return given;
    std::ostringstream out;
    out << std::ifstream("/dev/stdin").rdbuf();
    return out.str();
}

}  // namespace

int run_sql(const arguments& given) {
    sql_options options;
    if (const auto ended = parse_sql(given, options)) return *ended;
    const auto text = query_text(options.text);
    const auto refuse = [&](const transforms::sql::problem& what) {
        fmt::print(stderr, "weir sql: {}\n", escaped_lines(shown_problem(text, what)));
        return exit_usage;
    };
    const auto parsed = transforms::sql::parse(text);
    if (!parsed) return refuse(parsed.error());
    if (parsed->size() != 1) return refuse({.at = -1, .text = "one query at a time"});
    const auto now_us = base::wall_us();
    const auto& statement = parsed->front();
    const auto input = connect::data::stream_input_named(options.input).value_or(stream_input{});
    auto asked = query::prepare(statement, now_us, {.input = input});
    if (!asked && !asked.error().depends_on_columns) return refuse(asked.error());
    auto cluster = cluster_of(options.broker);
    if (!cluster) return exit_usage;
    read_plan plan{.cluster = std::move(*cluster),
                   .topics = {topic_of(statement)->name},
                   .to_end = !options.follow};
    const auto schema = latest_schema(plan, input);
    if (!schema) return fail("sql", schema.error());
    if (*schema) asked = query::prepare(statement, now_us, {.schema = *schema, .input = input});
    if (!asked) return refuse(asked.error());
    if (options.follow && (*asked)->waits_for_end())
        return refuse({.at = -1, .text = "--follow cannot be used with aggregates or ORDER BY"});
    std::signal(SIGPIPE, SIG_IGN);
    tools::console::watch_stop_signals();
    const auto from = (*asked)->from_us();
    plan.start = options.follow && !from ? start_at::end : start_at::beginning;
    auto reader = topic_reader::open(std::move(plan));
    if (!reader) return fail("sql", reader.error());
    if (from) {
        if (auto begun = begin_at(**reader, *from); !begun) return fail("sql", begun.error());
    }
    return sql_run(options, **asked).run(**reader);
}

}  // namespace weir::cli::pipeline_tools
