// The parts of row_statement.hpp that run for each row.
#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"
#include "connectors/postgres/sink/row_statement.hpp"
#include "connectors/postgres/sink/value_text.hpp"

namespace weir::connectors::postgres {
namespace {

void append_copy_field(std::string& out, std::string_view text) {
    while (true) {
        const auto plain = base::json::plain_size(text.data(), text.size());
        out.append(text.substr(0, plain));
        if (plain == text.size()) return;
        const auto special = std::string_view("\\\t\n\r").find(text[plain]);
        if (special == text.npos)
            out += text[plain];
        else
            out += {'\\', "\\tnr"[special]};
        text.remove_prefix(plain + 1);
    }
}

}  // namespace

void set_layout(std::string& out, const statement_row& row, std::span<const std::size_t> key) {
    out.clear();
    for (const auto& cell : row.values)
        out += static_cast<char>(cell.is_given() ? cell_state::text : cell.is);
    if (row.match.empty()) return;
    for (const auto column : key)
        out += static_cast<char>(row.match[column].is);
}

std::vector<std::string> parameters_of(const row_statement& statement,
                                       std::span<const statement_row> rows) {
    std::vector<std::string> out(statement.arrays.size() + 1, "{");
    for (const auto& row : rows) {
        base::append_number(out[0], static_cast<std::int64_t>(row.number));
        out[0] += ',';
        auto array = out.begin();
        for (const auto& each : statement.arrays) {
            const auto& cell = (row.*each.row)[each.column];
            ++array;
            if (cell.is == cell_state::text)
                append_element(*array, cell.text());
            else
                *array += "NULL";
            *array += ',';
        }
    }
    for (auto& each : out)
        each.back() = '}';
    return out;
}

std::string copy_lines(std::span<const statement_row> rows) {
    std::string out;
    for (const auto& row : rows) {
        for (const auto& cell : row.values) {
            if (!cell.is_given()) continue;
            append_copy_field(out, cell.text());
            out += cell.is == cell_state::null ? "\\N\t" : "\t";
        }
        out.back() = '\n';
    }
    return out;
}

}  // namespace weir::connectors::postgres
