#include "connectors/mysql/server/column_type.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "connectors/mysql/binlog/tokens.hpp"
#include "connectors/mysql/values/cell_text.hpp"

namespace weir::connectors::mysql {
namespace {

struct named_type {
    std::string_view names;
    column_kind kind;
    std::uint32_t size = 0;
};

constexpr named_type named_types[] = {
    {"tinyint", column_kind::integer, 1},
    {"smallint", column_kind::integer, 2},
    {"mediumint", column_kind::integer, 3},
    {"int", column_kind::integer, 4},
    {"bigint", column_kind::integer, 8},
    {"year", column_kind::year},
    {"decimal", column_kind::decimal},
    {"float", column_kind::float32},
    {"double", column_kind::float64},
    {"bit", column_kind::bit},
    {"char varchar tinytext text mediumtext longtext", column_kind::text},
    {"binary varbinary tinyblob blob mediumblob longblob", column_kind::binary},
    {"enum", column_kind::enumeration},
    {"set", column_kind::set},
    {"json", column_kind::json},
    {"date", column_kind::date},
    {"time", column_kind::time},
    {"datetime", column_kind::datetime},
    {"timestamp", column_kind::timestamp},
    {"point", column_kind::point},
    {"geometry linestring polygon multipoint multilinestring multipolygon geometrycollection "
     "geomcollection",
     column_kind::geometry},
    {"vector", column_kind::vector},
    {"uuid", column_kind::uuid},
    {"inet4", column_kind::inet4},
    {"inet6", column_kind::inet6}};

bool has_clock(column_kind kind) {
    return kind == column_kind::time || kind == column_kind::datetime ||
           kind == column_kind::timestamp;
}

// Nothing for NULL and for an expression.
std::optional<std::string> constant_of(std::string_view sql) {
    if (sql.starts_with("b'")) return std::string(sql);
    if (!sql.starts_with('\''))
        return base::parse_number<double>(sql) ? std::optional(std::string(sql)) : std::nullopt;
    token_reader tokens(sql, 0, "");
    auto text = tokens.take().text;
    return tokens.at_end() ? std::optional(std::move(text)) : std::nullopt;
}

}  // namespace

std::optional<column_definition> parse_column_type(std::string_view sql) {
    token_reader tokens(sql, 0, "");
    const auto* type =
        std::ranges::find_if(named_types, [&](const auto& each) { return tokens.is(each.names); });
    // MariaDB marks the old formats of times with a comment.
    if (type == std::end(named_types) || (has_clock(type->kind) && sql.contains("/*")))
        return std::nullopt;
    // A query gives only two digits of such a year.
    if (sql.starts_with("year(2)")) return std::nullopt;
    const bool is_padded = tokens.is("char");
    const bool is_fixed_binary = tokens.is("binary");
    tokens.take();
    std::vector<std::string> arguments;
    while (tokens.accept("( ,")) {
        // MySQL shows a binary label that is not UTF-8 as x'ff'. Other such labels have a "?".
        const bool is_hexadecimal = tokens.accept("x");
        auto text = tokens.take().text;
        arguments.push_back(is_hexadecimal ? "?" : std::move(text));
    }
    tokens.accept(")");
    const auto number = [&](std::size_t index) {
        return index < arguments.size()
                   ? base::parse_number<std::uint32_t>(arguments[index]).value_or(0)
                   : 0;
    };
    using enum column_kind;
    column_definition out = {
        .name = {}, .kind = type->kind, .size = type->size, .is_padded = is_padded};
    if (out.kind == integer) out.is_unsigned = tokens.is("unsigned");
    if (out.kind == decimal || out.kind == bit || out.kind == text || is_fixed_binary)
        out.size = number(0);
    if (out.kind == decimal || has_clock(out.kind))
        out.scale = static_cast<std::uint8_t>(number(out.kind == decimal ? 1 : 0));
    if (out.kind == enumeration || out.kind == set) out.labels = std::move(arguments);
    return out;
}

std::optional<std::string> parse_default(const column_definition& column, std::string_view text,
                                         default_form form) {
    const bool is_instant =
        column.kind == column_kind::datetime || column.kind == column_kind::timestamp;
    if (is_instant && base::lower(text).starts_with("current_timestamp"))
        return std::string(now_default);
    if (form == default_form::expression) return std::nullopt;
    // The server converts a number such as 1e3 before it stores it as text.
    const bool is_string = column.kind == column_kind::text || column.kind == column_kind::binary;
    if (form == default_form::sql && is_string && !text.contains('\'') &&
        text.find_first_of("eE") != text.npos)
        return std::nullopt;
    auto value = form == default_form::sql ? constant_of(text) : std::string(text);
    if (!value) return std::nullopt;
    if (column.kind == column_kind::bit) {
        const std::string digits(base::trim(*value, "b'"));
        return std::string(column.size - std::min<std::size_t>(column.size, digits.size()), '0') +
               digits;
    }
    if (!has_clock(column.kind) && column.kind != column_kind::date) return value;
    arena memory;
    const auto read = parse_moment(*value, column.kind);
    return read ? std::optional(std::string(moment_text(*read, column.kind, memory)))
                : std::nullopt;
}

}  // namespace weir::connectors::mysql
