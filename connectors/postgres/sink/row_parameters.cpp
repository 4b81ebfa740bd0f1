// The parts of row_statement.hpp that run for each row.
#include <algorithm>
#include <charconv>

#include "base/json/escape.hpp"
#include "connectors/postgres/sink/row_statement.hpp"
#include "connectors/postgres/sink/value_text.hpp"

namespace weir::connectors::postgres {
namespace {

// Writes at most twice the size of the text, and returns the end.
char* write_copy_field(std::string_view text, char* out) {
    while (true) {
        const auto plain = base::json::copy_plain(text.data(), text.size(), out);
        out += plain;
        if (plain == text.size()) return out;
        const char letter = text[plain];
        const char escape = letter == '\t'   ? 't'
                            : letter == '\n' ? 'n'
                            : letter == '\r' ? 'r'
                                             : letter;
        if (escape != letter || letter == '\\') *out++ = '\\';
        *out++ = escape;
        text.remove_prefix(plain + 1);
    }
}

// `write` writes the element of a row; all together have at most `size_max` bytes.
std::string array_of(std::span<const statement_row> rows, std::size_t size_max, const auto& write) {
    std::string out;
    out.resize_and_overwrite(size_max + rows.size() + 1, [&](char* const begin, std::size_t) {
        char* next = begin;
        *next++ = '{';
        for (const auto& row : rows) {
            next = write(row, next);
            *next++ = ',';
        }
        next[-1] = '}';
        return next - begin;
    });
    return out;
}

}  // namespace

void set_layout(std::string& out, const statement_row& row, std::span<const std::size_t> key) {
    out.resize(row.values.size() + (row.match.empty() ? 0 : key.size()));
    auto next = out.begin();
    for (const auto& cell : row.values)
        *next++ = static_cast<char>(cell.is_given() ? cell_state::text : cell.is);
    for (const auto column : row.match.empty() ? key.first(0) : key)
        *next++ = static_cast<char>(row.match[column].is);
}

std::vector<std::string> parameters_of(const row_statement& statement,
                                       std::span<const statement_row> rows) {
    constexpr std::size_t digits_max = 20;
    std::vector<std::string> out;
    out.reserve(statement.arrays.size() + 1);
    const auto write_number = [](const statement_row& row, char* to) {
        return std::to_chars(to, to + digits_max, row.number).ptr;
    };
    out.push_back(statement.is_numbered ? array_of(rows, rows.size() * digits_max, write_number)
                                        : "{}");
    for (const auto& each : statement.arrays) {
        std::size_t size_max = 0;
        for (const auto& row : rows)
            size_max += 2 * std::size_t{(row.*each.row)[each.column].size} + 4;
        out.push_back(array_of(rows, size_max, [&](const statement_row& row, char* to) {
            const auto& cell = (row.*each.row)[each.column];
            return cell.is == cell_state::text ? write_element(cell.text(), to)
                                               : std::copy_n("NULL", 4, to);
        }));
    }
    return out;
}

std::string copy_lines(std::span<const statement_row> rows) {
    std::size_t size_max = 0;
    for (const auto& row : rows) {
        for (const auto& cell : row.values)
            size_max += 2 * std::size_t{cell.size} + 3;
    }
    std::string out;
    out.resize_and_overwrite(size_max, [&](char* const begin, std::size_t) {
        char* next = begin;
        for (const auto& row : rows) {
            for (const auto& cell : row.values) {
                if (!cell.is_given()) continue;
                next = cell.is == cell_state::null ? std::copy_n("\\N", 2, next)
                                                   : write_copy_field(cell.text(), next);
                *next++ = '\t';
            }
            next[-1] = '\n';
        }
        return next - begin;
    });
    return out;
}

}  // namespace weir::connectors::postgres
