#include "cli/verbs/sql/query_rows.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/csv.hpp"
#include "base/text/utf8.hpp"
#include "cli/client/text_form.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/json_value.hpp"

namespace weir::cli::verbs {
namespace {

using namespace transforms::sql;

// The widths of a table's columns are taken from this many rows.
constexpr std::size_t first_rows = 1000;
constexpr std::size_t shown_columns_max = 16'384;

std::expected<std::optional<std::string>, std::string> text_of(const datum& of, type is,
                                                               connect::data::arena& memory) {
    if (of.is_null) return std::nullopt;
    call_context in{.memory = memory};
    in.types = {&is, 1};
    datum text = of;
    const auto by = is.is_array       ? functions_named("(array to text)").front().run
                    : is == text_type ? nullptr
                                      : find_output(is.id)->run;
    if (by != nullptr && !by(in, &of, text)) return std::unexpected(in.error);
    if (text.is_null) return std::nullopt;
    return std::string(text.text());
}

bool is_merged(const result_column& column, const json& name) {
    return std::ranges::count(column.merged_members, connect::data::text(name)) > 0;
}

// A line break would tear a row of a table.
std::string in_one_line(std::string text) {
    std::ranges::replace_if(text, base::is_whitespace, ' ');
    return escaped(text);
}

std::string padded(const std::string& text, std::size_t width, bool to_the_right) {
    const auto size = count_characters(text);
    const std::string blanks(width > size ? width - size : 0, ' ');
    return to_the_right ? blanks + text : text + blanks;
}

std::string cells_line(std::span<const std::optional<std::string>> row) {
    constexpr std::size_t cell_bytes_max = 4096;
    std::string out = "[";
    for (const auto& text : row) {
        if (out.size() > 1) out += ',';
        if (text && text->size() > cell_bytes_max) {
            out += fmt::format(R"({{"text":{},"size":{}}})",
                               json_string(base::first_characters(*text, cell_bytes_max)),
                               text->size());
        } else {
            out += text ? json_string(*text) : "null";
        }
    }
    return out + "]\n";
}

}  // namespace

std::expected<std::vector<query_rows::cell>, std::string> query_rows::cells_of(
    std::span<const datum> row, connect::data::arena& memory) const {
    std::vector<cell> out;
    for (std::size_t index = 0; index < columns_.size(); ++index) {
        const auto& column = columns_[index];
        if (column.is_all && !row[index].is_null && row[index].json->kind == WEIR_MAP) {
            const auto members = connect::data::items(*row[index].json);
            for (std::size_t at = 0; at < members.size(); at += 2) {
                if (is_merged(column, members[at])) continue;
                const auto text = text_of_json(members[at + 1], memory);
                out.push_back({.column = index,
                               .name = std::string(connect::data::text(members[at])),
                               .text = text ? std::optional<std::string>(*text) : std::nullopt,
                               .is_number = is_json_number(members[at + 1])});
            }
            continue;
        }
        if (column.is_all && row[index].is_null) continue;
        auto text = text_of(row[index], column.is, memory);
        if (!text) return std::unexpected(text.error());
        const bool is_value = column.is.id == type_id::dynamic && !row[index].is_null;
        const bool is_number = is_value ? is_json_number(*row[index].json)
                                        : category_of(column.is) == type_category::number;
        out.push_back({.column = index,
                       .name = column.name,
                       .text = std::move(*text),
                       .is_number = is_number});
    }
    return out;
}

std::expected<std::string, std::string> query_rows::json_of(std::span<const datum> row,
                                                            connect::data::arena& memory) const {
    std::vector<json> pairs;
    for (std::size_t index = 0; index < columns_.size(); ++index) {
        const auto& column = columns_[index];
        json value;
        call_context in{.memory = memory};
        if (!to_json(in, column.is, row[index], value)) return std::unexpected(in.error);
        if (column.is_all && value.kind == WEIR_MAP) {
            const auto members = connect::data::items(value);
            for (std::size_t at = 0; at < members.size(); at += 2) {
                if (!is_merged(column, members[at]))
                    pairs.insert(pairs.end(), {members[at], members[at + 1]});
            }
        } else if (!column.is_all || value.kind != WEIR_NULL) {
            pairs.insert(pairs.end(), {connect::data::make_string(column.name), value});
        }
    }
    std::string out;
    append_json(connect::data::make_map(pairs), out, json_blanks::none);
    return out + '\n';
}

std::expected<void, std::string> query_rows::add(std::span<const datum> row,
                                                 connect::data::arena& memory) {
    ++count_;
    if (style_.format == rows_format::json) {
        auto text = json_of(row, memory);
        if (!text) return std::unexpected(text.error());
        out_ += *text;
        return {};
    }
    auto made = cells_of(row, memory);
    if (!made) return std::unexpected(made.error());
    const auto known = shown_.size();
    auto placed = place(std::move(*made));
    if (shown_.size() > shown_columns_max) {
        return std::unexpected(
            fmt::format("* has more than {} different members; use --json", shown_columns_max));
    }
    if (style_.format == rows_format::cells) {
        out_ += cells_line(placed);
        return {};
    }
    if (!has_begun_) {
        waiting_.push_back(std::move(placed));
        if (waiting_.size() >= first_rows) begin();
        return {};
    }
    if (shown_.size() > known && !style_.defers_heading) {
        if (style_.format == rows_format::csv) {
            return std::unexpected(
                fmt::format("a record has the member \"{}\", but the heading is already printed; "
                            "list the columns, or use --json",
                            shown_[known].name));
        }
        out_ += '\n' + heading();
    }
    out_ += line_of(placed);
    return {};
}

query_rows::placed_row query_rows::place(std::vector<cell> cells) {
    const bool is_table = style_.format == rows_format::table;
    const auto known = shown_.size();
    placed_row out(known);
    for (auto& each : cells) {
        const auto [found, is_first] = places_.try_emplace({each.column, each.name}, shown_.size());
        if (is_first) {
            auto name = is_table ? in_one_line(each.name) : each.name;
            shown_.push_back({.name = name, .width = count_characters(name)});
            out.emplace_back();
        }
        if (!each.text) continue;
        auto& text = out[found->second];
        text = is_table ? in_one_line(std::move(*each.text)) : std::move(*each.text);
        if (has_begun_ && found->second < known) continue;
        auto& column = shown_[found->second];
        column.width = std::max(column.width, count_characters(*text));
        column.is_number = column.is_number && each.is_number;
    }
    return out;
}

void query_rows::begin() {
    has_begun_ = true;
    if (shown_.empty()) {
        std::vector<cell> names;
        names.reserve(columns_.size());
        for (const auto& each : columns_)
            names.push_back({.column = names.size(), .name = each.name});
        place(std::move(names));
    }
    if (!style_.defers_heading && style_.format != rows_format::cells) out_ += heading();
    for (const auto& row : waiting_)
        out_ += line_of(row);
    waiting_.clear();
}

base::json::value query_rows::columns_json() const {
    auto out = base::json::value::array();
    for (const auto& each : shown_)
        out.push_back(
            base::json::value::object({{"name", each.name}, {"is_number", each.is_number}}));
    return out;
}

std::string query_rows::heading() const {
    placed_row names;
    std::string rule;
    for (const auto& each : shown_) {
        names.emplace_back(each.name);
        rule += (rule.empty() ? "" : "+") + std::string(each.width + 2, '-');
    }
    return line_of(names, true) + (style_.format == rows_format::csv ? "" : rule + '\n');
}

std::string query_rows::line_of(const placed_row& row, bool is_heading) const {
    const std::optional<std::string> missing;
    std::string line;
    for (std::size_t index = 0; index < shown_.size(); ++index) {
        const auto& text = index < row.size() ? row[index] : missing;
        if (style_.format == rows_format::csv) {
            if (index > 0) line += ',';
            if (text)
                base::append_csv_cell(line, *text, {.escapes_formulas = style_.escapes_formulas});
        } else {
            const auto& column = shown_[index];
            line += (index == 0 ? " " : " | ") +
                    padded(text.value_or(""), column.width, column.is_number && !is_heading);
        }
    }
    if (style_.format == rows_format::table && !is_heading)
        line.erase(line.find_last_not_of(' ') + 1);
    return line + '\n';
}

std::string query_rows::take(bool all) {
    if (all && !has_begun_ && style_.format != rows_format::json) begin();
    return std::exchange(out_, {});
}

}  // namespace weir::cli::verbs
