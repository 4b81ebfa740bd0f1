#include "connectors/mysql/snapshot/row_query.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"
#include "connectors/mysql/server/charset_catalog.hpp"
#include "connectors/mysql/values/cell_text.hpp"

namespace weir::connectors::mysql {
namespace {

bool has_labels(const column_definition& column) {
    return column.kind == column_kind::enumeration || column.kind == column_kind::set;
}

bool is_text(const column_definition& column) {
    return column.kind == column_kind::text;
}

bool is_stored_as_bytes(const column_definition& column) {
    return column.kind == column_kind::uuid || column.kind == column_kind::inet4 ||
           column.kind == column_kind::inet6;
}

bool needs_shift_to_utc(const column_definition& column, session_zone zone) {
    return column.kind == column_kind::timestamp && zone != session_zone::utc;
}

std::string value_sql(const column_definition& column, session_zone zone) {
    const auto name = quoted_name(column.name);
    // A local time is ambiguous when the clock is set back, but the stored seconds are not.
    if (needs_shift_to_utc(column, zone))
        return "IF(UNIX_TIMESTAMP(" + name + ") > 0, TIMESTAMP '1970-01-01 00:00:00' + INTERVAL " +
               "UNIX_TIMESTAMP(" + name + ") SECOND, CAST(" + name + " AS DATETIME))";
    // The server rounds the text of a FLOAT, but not that of a computed double.
    if (column.kind == column_kind::float32 || column.kind == column_kind::float64)
        return name + " * 1e0";
    if (column.kind == column_kind::bit) return "CAST(" + name + " AS UNSIGNED)";
    return is_stored_as_bytes(column) ? "CAST(" + name + " AS BINARY)" : name;
}

// Each is empty, or a condition that ends with AND.
struct time_bounds {
    std::string lower;
    std::string upper;
};

// An index cannot serve the comparison in UTC, but it serves these. No zone is a day off UTC.
time_bounds loose_bounds(const column_definition& column, const std::string& utc_literal) {
    // The bounds must be valid values of the type.
    if (utc_literal < "'1970-01-04" || utc_literal > "'2038-01-15") return {};
    const auto name = quoted_name(column.name);
    return {name + " >= " + utc_literal + " - INTERVAL 1 DAY AND ",
            name + " <= " + utc_literal + " + INTERVAL 1 DAY AND "};
}

// The server compares such a SET as a signed number, but sorts it as an unsigned one.
bool has_sign_bit(const column_definition& column) {
    return column.kind == column_kind::set && column.labels.size() == 64;
}

// ZEROFILL pads a number.
std::string_view without_zeros(std::string_view number) {
    while (number.size() > 1 && number[0] == '0' && base::is_digit(number[1]))
        number.remove_prefix(1);
    return number;
}

std::string bytes_literal(std::string_view raw) {
    return "x'" + base::to_hex(raw) + "'";
}

std::string literal_of(const column_definition& column, std::string_view raw) {
    using enum column_kind;
    switch (column.kind) {
        case text:
            // The server's own bytes, since a conversion to UTF-8 and back may change them.
            return "_" + column.charset + " " + bytes_literal(raw);
        case binary:
        case point:
        case geometry:
        case vector:
            return bytes_literal(raw);
        case float32:
        case float64:
            return std::string(raw) + (raw.contains('e') ? "" : "e0");
        case integer:
        case year:
        case decimal:
        case bit:
        case enumeration:
        case set:
            return std::string(without_zeros(raw));
        default:
            return quoted_text(raw);
    }
}

}  // namespace

row_query::row_query(const table_name& name, described_table table,
                     std::vector<const charset*> charsets, session_zone zone)
    : table_(std::move(table)), charsets_(std::move(charsets)), zone_(zone), select_("SELECT ") {
    const auto& columns = table_.definition.columns;
    for (const auto& each : columns)
        select_ += (&each == columns.data() ? "" : ", ") + value_sql(each, zone_);
    choose_order();
    auto count = columns.size();
    for (std::size_t part = 0; part < table_.definition.key.size(); ++part) {
        const auto index = table_.definition.key[part];
        const auto& column = columns[index];
        const bool needs_own_value = has_labels(column) || is_stored_as_bytes(column) ||
                                     order_sql(part) != quoted_name(column.name);
        key_places_.push_back(needs_own_value ? count++ : index);
        // Labels are sorted by their numbers.
        if (needs_own_value)
            select_ +=
                ", " + (has_labels(column) ? "CAST(" + quoted_name(column.name) + " AS UNSIGNED)"
                                           : order_sql(part));
    }
    select_ += " FROM " + quoted_name(name);
}

// Under many collations, the server's own sort of texts disagrees with its comparisons, so a chunk
// could skip rows. The order of an index agrees with them, and so does that of bytes.
void row_query::choose_order() {
    const auto any_part = [&](auto has_property) {
        return std::ranges::any_of(table_.definition.key, [&](std::size_t index) {
            return has_property(table_.definition.columns[index]);
        });
    };
    for (const bool each : table_.is_descending)
        order_ += each ? '-' : '+';
    if (!any_part(is_text)) return;
    sorts_by_bytes_ = table_.ordered_index.empty() || any_part(has_sign_bit);
    if (sorts_by_bytes_)
        order_ += 'b';
    else
        index_hint_ = " FORCE INDEX (" + quoted_name(table_.ordered_index) + ")";
}

std::string row_query::order_sql(std::size_t part) const {
    const auto& column = table_.definition.columns[table_.definition.key[part]];
    auto out = quoted_name(column.name);
    // The server sorts only the beginning of a long value.
    if (!table_.prefixes[part].empty()) out = "LEFT(" + out + ", " + table_.prefixes[part] + ")";
    if (sorts_by_bytes_ && is_text(column)) return "CAST(" + out + " AS BINARY)";
    return has_sign_bit(column) ? "CAST(" + out + " AS UNSIGNED)" : out;
}

// With a row comparison, the server would scan the whole index.
std::string row_query::after_sql(const std::vector<std::string>& after) const {
    const auto& key = table_.definition.key;
    std::string out;
    std::string equal;
    for (std::size_t index = 0; index < key.size(); ++index) {
        const auto& column = table_.definition.columns[key[index]];
        const bool is_shifted = needs_shift_to_utc(column, zone_);
        const auto name = is_shifted ? value_sql(column, zone_) : order_sql(index);
        const auto bounds = is_shifted ? loose_bounds(column, after[index]) : time_bounds();
        out.append(index == 0 ? "" : " OR ")
            .append(equal)
            .append(table_.is_descending[index] ? bounds.upper : bounds.lower)
            .append(name)
            .append(table_.is_descending[index] ? " < " : " > ")
            .append(after[index]);
        equal.append(bounds.lower)
            .append(bounds.upper)
            .append(name)
            .append(" = ")
            .append(after[index])
            .append(" AND ");
    }
    return out;
}

std::string row_query::sql(const std::vector<std::string>& after, const std::string& condition,
                           std::uint64_t limit) const {
    const auto& key = table_.definition.key;
    auto out =
        select_ + (limit == 0 ? "" : index_hint_) + " WHERE (" +
        (!key.empty() && after.size() == key.size() + 1 && after.back() == order_ ? after_sql(after)
                                                                                  : "TRUE") +
        ")";
    // The line break ends a comment in the condition.
    if (!condition.empty()) out += " AND (" + condition + "\n)";
    if (limit == 0) return out;
    for (std::size_t index = 0; index < key.size(); ++index)
        out += (index == 0 ? " ORDER BY " : ", ") + order_sql(index) +
               (table_.is_descending[index] ? " DESC" : "");
    return out + " LIMIT " + std::to_string(limit);
}

std::optional<std::string_view> row_query::cell_text(std::size_t index, std::string_view raw,
                                                     arena& memory, row_flaws& flaws) const {
    using enum column_kind;
    const auto& column = table_.definition.columns[index];
    switch (column.kind) {
        case text:
        case enumeration:
        case set: {
            bool is_lossy = false;
            const auto converted = charsets_[index]->to_utf8(raw, memory, &is_lossy);
            if (is_lossy) flaws.lossy_columns.insert(index);
            return converted.data() == raw.data() ? memory.copy(raw) : converted;
        }
        case integer:
        case year:
        case decimal:
            return memory.copy(without_zeros(raw));
        case json:
            if (!base::is_utf8(raw)) flaws.lossy_columns.insert(index);
            // The server sends nothing for a text that exceeds max_allowed_packet.
            return raw.empty() ? std::nullopt : std::optional(memory.copy(raw));
        case float32:
        case float64: {
            const auto number = base::parse_number<double>(raw);
            return number ? std::optional(real_text(*number, column.kind, memory)) : std::nullopt;
        }
        case bit: {
            const auto number = base::parse_number<std::uint64_t>(raw);
            return number ? std::optional(bit_text(*number, column.size, memory)) : std::nullopt;
        }
        case date:
        case time:
        case datetime:
        case timestamp: {
            const auto value = parse_moment(raw, column.kind);
            return value ? std::optional(moment_text(*value, column.kind, memory)) : std::nullopt;
        }
        default:
            return bytes_text(raw, column.kind, memory);
    }
}

bool row_query::read_cells(std::span<const std::string_view> row, std::span<cdc::cell> into,
                           arena& memory, row_flaws& flaws) const {
    for (std::size_t index = 0; index < into.size(); ++index) {
        into[index] = {};
        if (row[index].data() == nullptr) continue;
        const auto text = cell_text(index, row[index], memory, flaws);
        if (!text) return false;
        into[index] = {cdc::cell::kind::text, *text};
    }
    return true;
}

bool row_query::is_ambiguous(std::span<const std::string_view> row,
                             std::span<const std::uint16_t> columns) const {
    return std::ranges::any_of(columns, [&](std::size_t index) {
        if (charsets_[index] == nullptr) return false;
        if (!row[index].empty()) return charsets_[index]->is_ambiguous(row[index]);
        // An invalid ENUM has the number 0, and the same text as an empty label.
        const auto& key = table_.definition.key;
        const auto part = static_cast<std::size_t>(std::ranges::find(key, index) - key.begin());
        const auto& column = table_.definition.columns[index];
        return column.kind == column_kind::enumeration &&
               std::ranges::count(column.labels, "") > 0 &&
               (part == key.size() || row[key_places_[part]] == "0");
    });
}

std::vector<std::string> row_query::key_of(std::span<const std::string_view> row) const {
    std::vector<std::string> out(key_places_.size());
    for (std::size_t index = 0; index < out.size(); ++index) {
        const auto raw = row[key_places_[index]];
        const auto& column = table_.definition.columns[table_.definition.key[index]];
        out[index] =
            sorts_by_bytes_ && is_text(column) ? bytes_literal(raw) : literal_of(column, raw);
    }
    out.push_back(order_);
    return out;
}

result<std::vector<const charset*>> charsets_of(const table_definition& table,
                                                charset_catalog& catalog, session& server) {
    std::vector<const charset*> out;
    for (const auto& each : table.columns) {
        const auto found = each.charset.empty() ? nullptr : catalog.by_name(server, each.charset);
        if (!found) return pass(found);
        out.push_back(*found);
    }
    return out;
}

}  // namespace weir::connectors::mysql
