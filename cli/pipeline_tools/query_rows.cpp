#include "cli/pipeline_tools/query_rows.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "transforms/sql/characters.hpp"
#include "transforms/sql/function_table.hpp"
#include "transforms/sql/json_value.hpp"

namespace weir::cli::pipeline_tools {
namespace {

using namespace transforms::sql;

// So many rows say how wide columns are.
constexpr std::size_t first_rows = 1000;

std::expected<std::optional<std::string>, std::string> text_of(const datum& of, type is,
                                                               connect::data::arena& memory) {
    if (of.is_null) return std::nullopt;
    call_context in{.memory = memory};
    in.types = {&is, 1};
    datum text = of;
    const auto by = is.is_array       ? functions_named("(array to text)").front().run
                    : is == text_type ? nullptr
                                      : find_cast(is.id, type_id::text)->run;
    if (by != nullptr && !by(in, &of, text)) return std::unexpected(in.error);
    if (text.is_null) return std::nullopt;
    return std::string(text.text());
}

std::string csv_cell(const std::optional<std::string>& text) {
    if (!text) return {};
    const bool needs_quotes = text->empty() || text->find_first_of(",\"\r\n") != text->npos;
    if (!needs_quotes) return *text;
    std::string out = "\"";
    for (const char each : *text)
        out += each == '"' ? std::string("\"\"") : std::string(1, each);
    return out + '"';
}

// A line break would tear a row of a table.
std::string in_one_line(std::string text) {
    for (auto& each : text) {
        if (base::is_control(each)) each = ' ';
    }
    return text;
}

std::string padded(const std::string& text, std::size_t width, bool to_the_right) {
    const auto size = count_characters(text);
    const std::string blanks(width > size ? width - size : 0, ' ');
    return to_the_right ? blanks + text : text + blanks;
}

}  // namespace

std::expected<query_rows::cells, std::string> query_rows::cells_of(
    std::span<const datum> row, connect::data::arena& memory) const {
    cells out;
    for (std::size_t index = 0; index < columns_.size(); ++index) {
        const auto& column = columns_[index];
        if (column.is_all && !row[index].is_null && row[index].json->kind == WEIR_MAP) {
            const auto members = connect::data::items(*row[index].json);
            for (std::size_t at = 0; at < members.size(); at += 2) {
                const auto text = text_of_json(members[at + 1], memory);
                out.push_back({.name = std::string(connect::data::text(members[at])),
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
        out.push_back({.name = column.name, .text = std::move(*text), .is_number = is_number});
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
            pairs.insert(pairs.end(), members.begin(), members.end());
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
    if (format_ == rows_format::json) {
        auto text = json_of(row, memory);
        if (!text) return std::unexpected(text.error());
        out_ += *text;
        return {};
    }
    auto made = cells_of(row, memory);
    if (!made) return std::unexpected(made.error());
    if (has_begun_) {
        write(*made);
    } else {
        waiting_.push_back(std::move(*made));
        if (waiting_.size() >= first_rows) begin();
    }
    return {};
}

void query_rows::begin() {
    has_begun_ = true;
    const bool has_star = std::ranges::any_of(columns_, &query::column::is_all);
    for (const auto& row : waiting_) {
        for (const auto& each : row) {
            // Without * two columns may have one name, and their position tells them apart.
            auto found = has_star ? std::ranges::find(shown_, each.name, &shown_column::name)
                                  : shown_.begin() + (&each - row.data());
            if (found == shown_.end())
                found = shown_.insert(found, {.name = each.name, .width = each.name.size()});
            found->width = std::max(found->width, count_characters(each.text.value_or("")));
            found->is_number = found->is_number && (each.is_number || !each.text);
        }
    }
    if (shown_.empty()) {
        for (const auto& each : columns_)
            shown_.push_back({.name = each.name, .width = each.name.size()});
    }
    std::string line;
    std::string rule;
    for (const auto& each : shown_) {
        const bool is_first = &each == &shown_.front();
        if (format_ == rows_format::csv) {
            out_ += (is_first ? "" : ",") + csv_cell(each.name);
            continue;
        }
        line += (is_first ? " " : " | ") + padded(each.name, each.width, false);
        rule += (is_first ? "" : "+") + std::string(each.width + 2, '-');
    }
    out_ += format_ == rows_format::csv ? "\n" : line + '\n' + rule + '\n';
    for (const auto& row : waiting_)
        write(row);
    waiting_.clear();
}

void query_rows::write(const cells& row) {
    std::string line;
    for (std::size_t index = 0; index < shown_.size(); ++index) {
        const auto& column = shown_[index];
        // Most rows have the same columns in the same places.
        const auto found = index < row.size() && row[index].name == column.name
                               ? row.begin() + static_cast<std::ptrdiff_t>(index)
                               : std::ranges::find(row, column.name, &cell::name);
        const auto text = found == row.end() ? std::nullopt : found->text;
        if (format_ == rows_format::csv) {
            line += (index == 0 ? "" : ",") + csv_cell(text);
        } else {
            line += (index == 0 ? " " : " | ") +
                    padded(in_one_line(text.value_or("")), column.width, column.is_number);
        }
    }
    if (format_ == rows_format::csv) {
        out_ += line + "\n";
        return;
    }
    out_ += line.erase(line.find_last_not_of(' ') + 1) + '\n';
}

std::string query_rows::take(bool all) {
    if (all && !has_begun_ && format_ != rows_format::json) begin();
    return std::exchange(out_, {});
}

}  // namespace weir::cli::pipeline_tools
