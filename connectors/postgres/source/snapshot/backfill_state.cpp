// The back-fill's state as text, one word of a position. Pure.
#include <charconv>

#include "connectors/postgres/source/snapshot/backfill.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::size_t tables_max = 100'000;
constexpr std::size_t key_columns_max = 1600;  // Postgres's limit of columns

void add_text(std::string& to, std::string_view text) {
    to += std::to_string(text.size());
    to += ':';
    to += text;
}

// A number without leading zeros and the character behind it.
std::optional<std::size_t> take_number(std::string_view& from, char behind) {
    std::size_t out = 0;
    const auto read = std::from_chars(from.data(), from.data() + from.size(), out);
    const auto digits = static_cast<std::size_t>(read.ptr - from.data());
    if (read.ec != std::errc() || (digits > 1 && from[0] == '0')) return std::nullopt;
    if (digits == from.size() || from[digits] != behind) return std::nullopt;
    from.remove_prefix(digits + 1);
    return out;
}

std::optional<std::string> take_text(std::string_view& from) {
    const auto size = take_number(from, ':');
    if (!size || *size > from.size()) return std::nullopt;
    std::string out(from.substr(0, *size));
    from.remove_prefix(*size);
    return out;
}

std::optional<backfill_state::table> take_table(std::string_view& from) {
    auto schema = take_text(from);
    if (!schema) return std::nullopt;
    auto name = take_text(from);
    if (!name) return std::nullopt;
    const auto count = take_number(from, ';');
    if (!count || *count > key_columns_max) return std::nullopt;
    backfill_state::table out = {std::move(*schema), std::move(*name), {}};
    for (std::size_t index = 0; index < *count; ++index) {
        auto value = take_text(from);
        if (!value) return std::nullopt;
        out.after.push_back(std::move(*value));
    }
    if (from.starts_with('?')) {
        from.remove_prefix(1);
        out.condition = take_text(from).value_or("");
        if (out.condition.empty()) return std::nullopt;
    }
    return out;
}

}  // namespace

std::string backfill_state::to_text() const {
    std::string out;
    for (const auto& each : tables) {
        add_text(out, each.schema);
        add_text(out, each.name);
        const auto stored = std::span(each.after).first(each.hides_key ? 0 : each.after.size());
        out += std::to_string(stored.size()) + ';';
        for (const auto& value : stored)
            add_text(out, value);
        if (!each.condition.empty()) add_text(out += '?', each.condition);
    }
    return out;
}

std::string backfill_state::kinds() const {
    std::string out;
    for (const auto& each : tables)
        out += static_cast<char>(each.kind);
    if (out.find_first_not_of(static_cast<char>(backfill_kind::required)) == out.npos) out.clear();
    return out;
}

std::optional<backfill_state> backfill_state::from_text(std::string_view text,
                                                        std::string_view kinds) {
    backfill_state out;
    while (!text.empty()) {
        auto each = take_table(text);
        if (!each || out.tables.size() >= tables_max) return std::nullopt;
        const auto index = out.tables.size();
        if (index < kinds.size() && std::string_view("ibp").contains(kinds[index]))
            each->kind = static_cast<backfill_kind>(kinds[index]);
        out.tables.push_back(std::move(*each));
    }
    return out;
}

}  // namespace weir::connectors::postgres
