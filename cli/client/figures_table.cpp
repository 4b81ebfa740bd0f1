// Formats the figures of `weir top` as tables. Pure.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/text/lists.hpp"
#include "base/text/utf8.hpp"
#include "cli/client/figures.hpp"
#include "cli/client/text_form.hpp"

namespace weir::cli {
namespace {

// 0, 12.3, 4567, 12.3k, 4.5M: at most six letters.
std::string number_form(double value) {
    if (!std::isfinite(value)) return "-";
    if (value == std::floor(value) && std::abs(value) < 10'000) return fmt::format("{:.0f}", value);
    if (std::abs(value) < 1000) return fmt::format("{:.1f}", value);
    constexpr std::string_view units = "kMGTP";
    std::size_t unit = 0;
    for (value /= 1000; std::abs(value) >= 1000 && unit + 1 < units.size(); value /= 1000)
        ++unit;
    return fmt::format("{:.1f}{}", value, units[unit]);
}

std::string number_form(const std::optional<double>& value) {
    return value ? number_form(*value) : "-";
}

constexpr std::string_view red = "\x1b[31m";
constexpr std::string_view yellow = "\x1b[33m";
constexpr std::string_view inverse = "\x1b[7m";
constexpr std::size_t name_width_min = 16;

// At most `width` bytes, without splitting a character.
std::string_view head_of(std::string_view text, std::size_t width) {
    return text.size() <= width ? text : base::first_characters(text, width);
}

std::string screen_line(std::string_view text, const table_options& how, std::string_view color) {
    text = head_of(text, how.columns);
    if (!how.colors || color.empty()) return fmt::format("{}\n", text);
    return fmt::format("{}{}\x1b[0m\n", color, text);
}

// A table whose first row has the titles and whose first column has the names.
struct grid {
    struct row {
        std::vector<std::string> cells;
        std::string_view color;
    };
    std::vector<row> rows;
    std::size_t text_columns = 1;               // aligned left; the others hold numbers
    std::vector<std::size_t> optional_columns;  // dropped in this order when space is short
};

// A width of 0 means that the column is dropped.
std::vector<std::size_t> widths_of(const grid& of, std::size_t columns) {
    std::vector<std::size_t> widths(of.rows.front().cells.size());
    for (const auto& row : of.rows) {
        for (std::size_t index = 0; index < widths.size(); ++index) {
            // Room for any number, so that columns do not move between updates.
            widths[index] = std::max({widths[index], row.cells[index].size(), std::size_t{6}});
        }
    }
    std::size_t others = 0;
    for (std::size_t index = 1; index < widths.size(); ++index)
        others += widths[index] + 1;
    for (const auto index : of.optional_columns) {
        if (widths[0] + others > columns) others -= std::exchange(widths[index], 0) + 1;
    }
    widths[0] = std::min(widths[0], std::max(columns - std::min(columns, others), name_width_min));
    return widths;
}

std::string grid_text(const grid& of, const table_options& how) {
    if (of.rows.size() == 1) return {};
    const auto widths = widths_of(of, how.columns);
    std::string out;
    for (const auto& row : of.rows) {
        const auto& name = row.cells[0];
        auto line = name.size() > widths[0] ? fmt::format("{}~", head_of(name, widths[0] - 1))
                                            : fmt::format("{:<{}}", name, widths[0]);
        for (std::size_t index = 1; index < widths.size(); ++index) {
            if (widths[index] == 0) continue;
            line += index < of.text_columns
                        ? fmt::format(" {:<{}}", row.cells[index], widths[index])
                        : fmt::format(" {:>{}}", row.cells[index], widths[index]);
        }
        out += screen_line(line, how, row.color);
    }
    return out;
}

// Connect keeps a connector RUNNING when its tasks fail; the table shows the worst task instead.
std::string shown_state(const connector_figures& of) {
    if (of.state != "RUNNING") return escaped(of.state);
    if (of.tasks_failed > 0) return "FAILED";
    if (of.has_problem) return "RETRYING";
    const bool waits = std::ranges::count(of.placement, "UNASSIGNED", &task_placement::state) > 0;
    return waits ? "UNASSIGNED" : "RUNNING";
}

std::string_view color_of(const connector_figures& of) {
    if (of.state == "FAILED" || of.tasks_failed > 0) return red;
    return of.has_problem || of.errors > 0 || of.dead_letters > 0 ? yellow : "";
}

std::vector<std::string> cells_of(const connector_figures& of) {
    const auto tasks = of.tasks_failed > 0
                           ? fmt::format("{:.0f} ({:.0f}!)", of.tasks, of.tasks_failed)
                           : fmt::format("{:.0f}", of.tasks);
    return {escaped(of.name),
            escaped(of.kind),
            shown_state(of),
            tasks,
            number_form(of.records_in),
            number_form(of.records_out),
            number_form(of.batch_ms),
            number_form(of.lag),
            number_form(std::max(of.errors, of.failures)),
            number_form(of.dead_letters),
            number_form(of.retries)};
}

// "2,1,-": for each task, the number of its worker in workers_text().
std::string placement_form(const connector_figures& of, const figures& what) {
    constexpr std::size_t width_max = 11;
    const auto out = base::join(of.placement, ",", [&](const task_placement& task) {
        const auto at = std::ranges::find_if(what.workers, [&](const worker_figures& each) {
            return each.is_live && each.name == task.worker;
        });
        return at == what.workers.end() ? "-" : std::to_string(at - what.workers.begin() + 1);
    });
    return out.size() <= width_max ? out : out.substr(0, out.rfind(',', width_max - 1)) + "~";
}

std::string workers_text(const figures& what, const table_options& how) {
    grid table{.text_columns = 3};
    table.rows.push_back({{"WORKER", "STATE", "FILE", "TASKS"}, inverse});
    for (const auto& each : what.workers) {
        table.rows.push_back(
            {{fmt::format("{} {}", table.rows.size(), escaped(each.name)),
              each.is_live ? "UP" : "DOWN", escaped(each.checksum), number_form(each.tasks)},
             each.is_live ? "" : red});
    }
    auto out = grid_text(table, how);
    if (what.files_agree) return out;
    const auto names = escaped(base::join(what.differing, ", "));
    return out + screen_line("The workers' files differ in: " + names, how, yellow);
}

grid connectors_grid(const figures& what) {
    constexpr std::size_t type = 1;
    constexpr std::size_t tasks = 3;
    constexpr std::size_t batch = 6;
    constexpr std::size_t retries = 10;
    grid out{.text_columns = 3, .optional_columns = {batch, tasks, type}};
    out.rows.push_back({{"CONNECTOR", "TYPE", "STATE", "TASKS", "IN/s", "OUT/s", "BATCH ms", "LAG",
                         "ERRORS", "DLQ", "RETRIES"},
                        inverse});
    for (const auto& each : what.connectors)
        out.rows.push_back({cells_of(each), color_of(each)});
    if (what.connectors.size() > 1) out.rows.push_back({cells_of(what.total), {}});
    if (what.workers.empty()) return out;
    auto row = out.rows.begin();
    row->cells.emplace_back("WORKER");
    for (const auto& each : what.connectors)
        (++row)->cells.push_back(placement_form(each, what));
    if (what.connectors.size() > 1) out.rows.back().cells.emplace_back("-");
    out.optional_columns.push_back(retries);
    return out;
}

// Wraps each problem at spaces and indents its continuation lines.
std::string problems_text(const figures& what, const table_options& how) {
    if (what.problems.empty()) return {};
    auto out = screen_line("PROBLEMS", how, inverse);
    for (const auto& each : what.problems) {
        const auto text = escaped(each);
        std::string_view indent;
        for (std::string_view rest = text; !rest.empty(); indent = "  ") {
            auto part = head_of(rest, std::max(how.columns, name_width_min) - indent.size());
            if (part.size() < rest.size()) part = part.substr(0, part.rfind(' '));
            out += screen_line(fmt::format("{}{}", indent, part), how, {});
            rest.remove_prefix(part.size());
            if (rest.starts_with(' ')) rest.remove_prefix(1);
        }
    }
    return out;
}

// "45 % of 1.5M rows" while it runs.
std::string snapshot_form(const capture_figures& of) {
    if (!of.snapshot_running) return of.snapshot_rows ? "done" : "-";
    if (!of.snapshot_rows_estimated || *of.snapshot_rows_estimated < 1)
        return number_form(of.snapshot_rows) + " rows";
    const auto part = std::min(1.0, of.snapshot_rows.value_or(0) / *of.snapshot_rows_estimated);
    return fmt::format("{:.0f} % of {} rows", part * 100, number_form(of.snapshot_rows_estimated));
}

grid captures_grid(const figures& what) {
    grid out;
    out.rows.push_back({{"CAPTURE", "BEHIND ms", "SLOT LAG", "SAFE WAL", "SNAPSHOT"}, inverse});
    for (const auto& each : what.captures) {
        out.rows.push_back({.cells = {escaped(each.name), number_form(each.behind_ms),
                                      number_form(each.slot_lag_bytes),
                                      number_form(each.safe_wal_bytes), snapshot_form(each)}});
    }
    return out;
}

grid states_grid(const figures& what) {
    grid out;
    out.rows.push_back({{"STATE", "KEYS", "BYTES"}, inverse});
    for (const auto& each : what.states) {
        for (const auto& part : each.operators) {
            out.rows.push_back({.cells = {escaped(each.name + ": " + part.name),
                                          number_form(part.keys), number_form(part.bytes)}});
        }
    }
    return out;
}

grid watermarks_grid(const figures& what) {
    constexpr double seconds_max = 253'402'300'799;  // the end of the year 9999
    grid out{.text_columns = 3};
    out.rows.push_back({{"WINDOWS", "WATERMARK", "HELD BY", "LATE"}, inverse});
    for (const auto& each : what.states) {
        if (!each.watermark_seconds && each.holder.empty() && each.late_records == 0) continue;
        const auto seconds = std::clamp(each.watermark_seconds.value_or(-1), -1.0, seconds_max);
        out.rows.push_back(
            {{escaped(each.name), utc_text(std::llround(seconds * 1000)),
              each.holder.empty() ? "-" : escaped(each.holder), number_form(each.late_records)},
             each.late_records > 0 ? yellow : ""});
    }
    return out;
}

std::string topics_text(const figures& what, const table_options& how) {
    grid table;
    table.rows.push_back({{"TOPIC", "PARTITIONS", "IN/s", "BYTES"}, inverse});
    const auto shown = std::min(what.topics.size(), how.topics_max);
    for (std::size_t index = 0; index < shown; ++index) {
        const auto& each = what.topics[index];
        table.rows.push_back({.cells = {escaped(each.name), number_form(each.partitions),
                                        number_form(each.records_in), number_form(each.bytes)}});
    }
    const auto hidden = what.topics.size() - shown;
    return grid_text(table, how) + (hidden > 0 ? fmt::format("and {} more\n", hidden) : "");
}

}  // namespace

std::string table_of(const figures& what, const table_options& how) {
    std::string out;
    for (const auto& part :
         {grid_text(connectors_grid(what), how), problems_text(what, how), workers_text(what, how),
          grid_text(captures_grid(what), how), grid_text(watermarks_grid(what), how),
          grid_text(states_grid(what), how), topics_text(what, how)}) {
        if (!out.empty() && !part.empty()) out += '\n';
        out += part;
    }
    if (what.bytes_in || what.bytes_out) {
        out += fmt::format("\nbroker: {} B/s in, {} B/s out\n", number_form(what.bytes_in),
                           number_form(what.bytes_out));
    }
    return out.empty() ? "no connectors and no topics\n" : out;
}

}  // namespace weir::cli
