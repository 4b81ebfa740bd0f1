#include "connect/cdc/events/table_notices.hpp"

#include <algorithm>

#include "connect/cdc/events/record_names.hpp"

namespace weir::connect::cdc {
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

// "A and B" if the fields of these two columns have the same name; otherwise empty.
std::string find_namesakes(const relation& table, const event_options& options) {
    std::map<std::string, std::string_view> columns;  // by field
    for (const auto& each : table.columns) {
        if (!options.columns.captures(table, each)) continue;
        const auto [found, is_first] =
            columns.try_emplace(field_name_of(each.name, options), each.name);
        if (!is_first) return std::string(found->second) + " and " + each.name;
    }
    return {};
}

}  // namespace

// Who leaves {table} out wants one topic for all.
std::optional<std::string> topic_owners::add(const relation& of, const event_options& by) {
    if (by.topic.find("{table}") == std::string::npos) return std::nullopt;
    const auto name = name_of(of);
    const auto topic = topic_of(of, by);
    auto key = topic;
    std::ranges::replace(key, '.', '_');
    const auto& first = tables_.try_emplace(key, owner{name, topic}).first->second;
    if (first.table == name) return std::nullopt;
    if (first.topic != topic)
        return "the topics of tables " + first.table + " and " + name +
               " differ only in a dot and an underscore, so the broker refuses the second; capture "
               "one of them with a separate source that has a different `topic`";
    return "tables " + first.table + " and " + name + " share the topic " + topic +
           ": consumers cannot distinguish their rows by key. To separate them, set "
           "topic.naming.strategy = \"io.debezium.schema.SchemaUnicodeTopicNamingStrategy\", or "
           "capture one of them with a separate source that has a different `topic`";
}

void table_notices::begins(const table_schema& table) {
    if (auto shared = topics_.add(table.of(), options_)) texts_.push_back(std::move(*shared));
    look_at_key(table);
    look_at_rules(table);
    if (const auto names = check_avro_names(table.of(), options_); !names.text.empty())
        count(names.text, names.text);
}

name_notice check_avro_names(const relation& table, const event_options& options) {
    if (!options.avro_values && !options.avro_keys) return {};
    if (const auto both = find_namesakes(table, options); !both.empty())
        return {name_of(table) + ": the columns " + both +
                    " have the same name in Avro; set field.name.adjustment.mode = "
                    "\"avro_unicode\"",
                true};
    std::string renamed;
    for (const auto& each : table.columns) {
        const auto field = field_name_of(each.name, options);
        if (options.columns.captures(table, each) && field != each.name)
            renamed.append(", ").append(each.name).append(" to ").append(field);
    }
    if (renamed.empty()) return {};
    return {name_of(table) + ": columns are renamed for Avro: " + renamed.substr(2) +
            ". Use the adjusted names in smt steps, sinks and SQL"};
}

std::string find_field_collision(const relation& table, const event_options& options) {
    // check_avro_names() reports the collisions in Avro.
    const bool has_avro = options.avro_values || options.avro_keys;
    if (const auto both = has_avro ? "" : find_namesakes(table, options); !both.empty())
        return "table " + name_of(table) + " has the columns " + both +
               ", whose fields have the same name; set field.name.adjustment.mode = "
               "\"avro_unicode\"";
    if (options.format != event_format::flat) return {};
    for (const auto* name : {"__deleted", "__op", "__table", "__lsn", "__source_ts_ms"}) {
        const auto found = std::ranges::find(table.columns, name, &column::name);
        if (found == table.columns.end() || !options.columns.captures(table, *found)) continue;
        return "table " + name_of(table) + " has the column " + name +
               ", which format = \"flat\" also writes; exclude it, or choose another format";
    }
    return {};
}

void table_notices::look_at_rules(const table_schema& table) {
    const auto& of = table.of();
    for (const auto& each : table.rows().columns) {
        if (each.change == nullptr || can_truncate(each.with)) continue;
        texts_.push_back(name_of(of) + ", column " + of.columns[each.index].name +
                         ": only text can be truncated, so its values are complete; mask, hash or "
                         "exclude the column instead");
    }
    if (options_.key_hash) return;
    for (const auto& each : table.key()) {
        const auto& column = of.columns[each.index];
        const bool merges = each.change != nullptr && can_truncate(each.with) &&
                            each.change->is != column_change::kind::hash;
        const bool reveals = each.change == nullptr && (options_.columns.excludes(of, column) ||
                                                        options_.columns.change_of(of, column));
        if (!merges && !reveals) continue;
        texts_.push_back(name_of(of) + ", key column " + column.name +
                         (merges ? ": it is masked or truncated, so different rows can have the "
                                   "same record key"
                                 : ": it is hidden, but its value is in the record key") +
                         (options_.has_plain_keys ? ". Remove columns.plain_keys" : "") +
                         ". Set columns.distinct_keys = true to put a salted hash in the key; this "
                         "changes the table's keys");
    }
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
                     " of the record key, so that part of the key is " +
                     (options_.avro_keys ? "null, zero or empty" : "null") +
                     " in delete events, and "
                     "an update that changes it leaves the row under its old key as well. To "
                     "include it, run ALTER TABLE " +
                     name + " REPLICA IDENTITY " + (is_primary ? "DEFAULT" : "FULL"));
}

void table_notices::count(const std::string& subject, std::string text) {
    const auto count = ++counts_[subject];
    if (!is_power_of_ten(count)) return;
    if (count > 1) text += " (" + std::to_string(count) + " times so far)";
    texts_.push_back(std::move(text));
}

void table_notices::lost(const table_schema& of, const lost_cell& what, std::string_view instead) {
    const auto subject = name_of(of.of()) + ", column " + of.of().columns[what.column].name;
    count(subject, subject + ": " + what.why + "; " + std::string(instead));
}

void table_notices::skipped_truncate(const relation& table) {
    const auto subject = "table " + name_of(table) + " was truncated";
    count(subject, subject + ", but its topic keeps the old rows and gets no event. Use DELETE " +
                       (options_.format == event_format::flat
                            ? "instead: format = \"flat\" has no truncate events"
                            : "instead, or set skipped.operations = \"none\" for truncate events"));
}

void table_notices::invalid_text(const relation& table, std::size_t column) {
    const auto subject =
        name_of(table) + ", column " + table.columns[column].name + ": a value is not valid UTF-8";
    count(subject, subject +
                       ", which the database's encoding SQL_ASCII allows; its event has U+FFFD for "
                       "the invalid bytes. UPDATE the row with UTF-8 text to correct the topic");
}

}  // namespace weir::connect::cdc
