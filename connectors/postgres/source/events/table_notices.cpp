#include "connectors/postgres/source/events/table_notices.hpp"

#include <algorithm>

#include "connectors/postgres/source/events/record_names.hpp"

namespace weir::connectors::postgres {
namespace {

// So that "a.b".c and a."b.c" are not the same.
std::string quoted(const std::string& name) {
    return name.find('.') == name.npos ? name : '"' + name + '"';
}
std::string name_of(const relation& of) {
    return quoted(of.schema) + '.' + quoted(of.table);
}

bool is_power_of_ten(std::uint64_t number) {
    while (number % 10 == 0)
        number /= 10;
    return number == 1;
}

}  // namespace

// Who leaves {table} out wants one topic for all.
std::optional<std::string> topic_owners::add(const relation& of, const event_options& by) {
    if (by.topic.find("{table}") == std::string::npos) return std::nullopt;
    const auto name = name_of(of);
    const auto [found, is_first] = tables_.try_emplace(topic_of(of, by), name);
    if (is_first || found->second == name) return std::nullopt;
    return "tables " + found->second + " and " + name + " share the topic " + found->first +
           ": consumers cannot distinguish their rows by key. To separate them, set "
           "topic.naming.strategy = \"io.debezium.schema.SchemaUnicodeTopicNamingStrategy\", or "
           "capture one of them with a separate source that has a different `topic`";
}

void table_notices::begins(const table_schema& table) {
    if (auto shared = topics_.add(table.of(), options_)) texts_.push_back(std::move(*shared));
    look_at_key(table);
}

void table_notices::look_at_key(const table_schema& table) {
    const auto& of = table.of();
    const bool has_deletes = of.identity != replica_identity::nothing &&
                             std::ranges::any_of(of.columns, &column::in_identity);
    std::string unknown;
    bool is_primary = of.identity == replica_identity::index;
    for (const auto& each : table.key()) {
        const auto& column = of.columns[each.index];
        is_primary = is_primary && column.in_key;
        if (!each.in_identity) unknown += (unknown.empty() ? "" : ", ") + column.name;
    }
    if (!has_deletes || unknown.empty()) return;
    const auto name = name_of(of);
    texts_.push_back("table " + name + ": its REPLICA IDENTITY does not include " + unknown +
                     " of the record key, so that part of the key is null in delete events. To "
                     "include it, run ALTER TABLE " +
                     name + " REPLICA IDENTITY " + (is_primary ? "DEFAULT" : "FULL"));
}

void table_notices::lost(const table_schema& of, const lost_cell& what, std::string_view instead) {
    const auto name = name_of(of.of());
    const auto count = ++lost_[{name, what.column}];
    if (!is_power_of_ten(count)) return;
    auto text = name + ", column " + of.of().columns[what.column].name + ": " + what.why + "; " +
                std::string(instead);
    if (count > 1) text += " (" + std::to_string(count) + " times so far)";
    texts_.push_back(std::move(text));
}

}  // namespace weir::connectors::postgres
