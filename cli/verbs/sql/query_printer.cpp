#include "cli/verbs/sql/query_printer.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "cli/client/command.hpp"
#include "cli/client/job_mode.hpp"
#include "cli/client/text_form.hpp"
#include "transforms/sql/values/characters.hpp"

namespace weir::cli::verbs {
namespace {

using transforms::sql::byte_of_character;
using transforms::sql::count_characters;
using transforms::sql::result_column;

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

}  // namespace

int refuse_query(const std::string& text, const transforms::sql::problem& what) {
    if (what.at >= 0)
        report_to_job("position",
                      count_characters(text.substr(0, static_cast<std::size_t>(what.at))));
    fail("sql", is_job() ? what.text : shown_problem(text, what));
    return exit_usage;
}

void query_printer::set_columns(std::span<const result_column> columns) {
    auto& style = options_.style;
    style.defers_heading = style.format == rows_format::csv && !options_.follows &&
                           std::ranges::any_of(columns, &result_column::is_all);
    rows_ = query_rows({columns.begin(), columns.end()}, style);
}

bool query_printer::add(std::span<const transforms::sql::datum> row) {
    if (auto added = rows_.add(row, memory_); !added) fail_with(added.error());
    memory_.clear();
    return !failure_;
}

void query_printer::reject(const connect::data::topic_record& record, std::string_view reason) {
    if (options_.skips_errors) {
        ++skipped_;
        return;
    }
    fail_with(fmt::format("{}-{}@{}: {} (--skip-errors skips such records)", record.topic,
                          record.partition, record.offset, reason));
}

void query_printer::fail_with(std::string reason) {
    if (!failure_) failure_ = std::move(reason);
}

void query_printer::print(std::string_view text) {
    if (!is_terminal_) return to_.put(text);
    if (!text.empty()) clear_progress();
    to_.put(escaped_lines(options_.style.format == rows_format::json ? terminal_json(text) : text));
}

void query_printer::print_rows(bool all) {
    const auto rows = rows_.take(all);
    if (options_.style.format == rows_format::cells && (all || !rows.empty()))
        report_to_job("columns", rows_.columns_json());
    if (!options_.style.defers_heading) return print(rows);
    if (auto kept = spool_.add(rows); !kept) fail_with(kept.error());
}

void query_printer::print_last_rows() {
    print_rows(true);
    if (!options_.style.defers_heading) return;
    print(rows_.heading());
    const auto done = spool_.replay(rows_.column_count(), [this](auto row) { print(row); });
    if (!done) fail_with(done.error());
}

bool query_printer::flush() {
    print_rows(options_.follows && rows_.count() > 0);
    return to_.flush();
}

void query_printer::show_progress(std::size_t records, double done) {
    records_ += records;
    report_job_progress(records_, done);
    const auto now = clock::now();
    if (options_.is_quiet || options_.follows || now - shown_at_ < std::chrono::seconds(1)) return;
    if (::isatty(STDERR_FILENO) != 1) return;
    shown_at_ = now;
    has_progress_ = true;
    const auto seconds = std::chrono::duration<double>(now - began_).count();
    fmt::print(stderr, "\r{:3.0f} %  {} records, {:.0f}/s \x1b[K", done * 100, records_,
               static_cast<double>(records_) / seconds);
}

void query_printer::clear_progress() {
    if (std::exchange(has_progress_, false)) fmt::print(stderr, "\r\x1b[K");
}

int query_printer::finish() {
    clear_progress();
    if (!failure_ || rows_.count() > 0) print_last_rows();
    if (options_.style.format == rows_format::table && !failure_)
        to_.put(fmt::format("({} row{})\n", rows_.count(), rows_.count() == 1 ? "" : "s"));
    to_.flush();
    if (!failure_ && !notices_.empty()) {
        report_to_job("notices", base::json::value::array_of(notices_));
        for (const auto& each : is_job() ? std::vector<std::string>() : notices_)
            fmt::print(stderr, "weir sql: {}\n", escaped(each));
    }
    if (!failure_ && records_ > 0) {
        for (const auto& each : warnings_)
            fmt::print(stderr, "weir sql: {}\n", escaped(each));
    }
    if (skipped_ > 0) fmt::print(stderr, "weir sql: {} records were skipped\n", skipped_);
    return failure_ ? fail("sql", *failure_) : exit_ok;
}

}  // namespace weir::cli::verbs
