#include "connectors/iceberg/records/column_watch.hpp"

#include <algorithm>

#include "connect/cdc/field_list.hpp"
#include "connect/data/row_form.hpp"
#include "connect/files/table/record_values.hpp"

namespace weir::connectors::iceberg {

void watch_columns(run_context& context, table& target, const std::vector<column>& before,
                   const wanted_table& wanted, const weir_record& record) {
    auto& ledger = target.ledger;
    if (!ledger.origins.empty()) return;
    const data::row_form value(record.value);
    const auto omitted = omitted_columns(value.row().schema);
    std::string lost;
    std::string gained;
    std::string returned;
    for (const auto& each : target.columns()) {
        const auto has_name = [&](const wanted_column& other) {
            return other.is.name == each.name;
        };
        const auto quoted = base::json::quoted(each.name);
        if (std::ranges::any_of(wanted.columns, has_name) ||
            std::ranges::count(omitted, each.name) > 0) {
            if (std::ranges::count(before, each.name, &column::name) == 0) gained = quoted;
            if (ledger.absent_fields.erase(each.id) > 0) returned = quoted;
        } else if (origin_named(each.name) == column_origin::member &&
                   ledger.absent_fields.insert(each.id).second) {
            lost = quoted;
            context.waits.host().warn(
                "table " + target.name().text() + ": the records no longer have the column " +
                lost + ", so it is null in the rows that they write; drop it if it is not needed");
        }
    }
    if (target.is_empty()) return;
    if (!value.is_event()) {
        if (!gained.empty())
            context.waits.host().warn("table " + target.name().text() + ": the new column " +
                                      gained +
                                      " is null in the rows that the view does not write again; if "
                                      "it has a default in the source, run weir snapshot");
        return;
    }
    const std::string remedy =
        "; run weir snapshot, and capture with format = \"exact\" to follow such changes";
    if (!returned.empty()) {
        target.note_problem("its older rows have values of an earlier column " + returned + remedy,
                            record.timestamp_ms);
    } else if (!gained.empty() && !lost.empty()) {
        target.note_problem("if the column " + lost + " was renamed to " + gained +
                                ", older rows lack its values" + remedy,
                            record.timestamp_ms);
    } else if (!gained.empty()) {
        context.waits.host().warn("table " + target.name().text() + ": the new column " + gained +
                                  " is null in older rows, also if it has a default in the source" +
                                  remedy);
    }
}

void watch_lost_columns(const run_context& context, table& target,
                        const std::vector<column>& before, const wanted_table& wanted,
                        const weir_record& record) {
    auto& ledger = target.ledger;
    const auto& columns = target.columns();
    const bool is_definition = wanted.by == wanted_by::definition;
    std::map<int, std::string> now;
    for (const auto& each : wanted.columns) {
        const auto found = std::ranges::find(columns, each.is.name, &column::name);
        if (found != columns.end()) now[found->id] = found->name;
    }
    const auto is_wanted = [&](int id, const std::string& name) {
        const auto origin = ledger.origins.find(id);
        return std::ranges::any_of(wanted.columns, [&](const wanted_column& each) {
            return is_definition && origin != ledger.origins.end() ? each.origin == origin->second
                                                                   : each.is.name == name;
        });
    };
    std::string lost;
    bool has_lost_key = false;  // then a snapshot would not replace the older rows
    for (const auto& [id, name] : std::exchange(ledger.written, now)) {
        const auto former = std::ranges::find(before, id, &column::id);
        const bool is_untouched = former != before.end() && former->name == name;
        const bool is_kept = now.contains(id) && (is_definition || now.at(id) == name);
        if (!is_wanted(id, name)) {
            // Later records may have it again.
            if (!is_definition) ledger.written.try_emplace(id, name);
        } else if (!is_untouched && !is_kept) {
            lost = name;
            has_lost_key |=
                std::ranges::count(wanted.key, name) > 0 || ledger.key_sources.contains(name);
        }
    }
    if (lost.empty() || target.is_empty()) return;
    const bool snapshot_repairs = data::row_form(record.value).is_event() && !has_lost_key;
    target.note_problem(
        "another program has dropped or renamed its column " + base::json::quoted(lost) +
            ", so older rows lack those values; run " +
            (snapshot_repairs ? "weir snapshot" : "`weir reset " + context.options.name + "`"),
        snapshot_repairs ? record.timestamp_ms : 0);
}

void watch_new_key(table& target, const std::vector<column>& before, const wanted_table& wanted,
                   const weir_record& record) {
    const data::row_form value(record.value);
    if (wanted.by == wanted_by::definition || target.is_empty() ||
        (value.is_of_view() && !value.is_unwrapped()))
        return;
    for (const auto& each : wanted.key) {
        if (std::ranges::count(before, each, &column::name) > 0) continue;
        target.note_problem("its older rows lack the new key column " + base::json::quoted(each) +
                            ", so no change replaces them; for a captured table, run `weir reset` "
                            "for its source, and set format = \"exact\" to follow such changes");
    }
}

result<> check_key_columns(const run_context& context, const table& target,
                           const std::vector<std::string>& key) {
    for (const auto& [id, name] : target.ledger.written) {
        const auto found = std::ranges::find(target.columns(), id, &column::id);
        if (std::ranges::count(key, name) == 0 || target.is_empty() ||
            (found != target.columns().end() && found->name == name))
            continue;
        return refuse("another program has dropped or renamed its key column " +
                      base::json::quoted(name) + "; undo that, or run `weir reset " +
                      context.options.name + "`");
    }
    return {};
}

void warn_of_shorter_key(run_context& context, const table& target,
                         const std::vector<std::string>& key) {
    for (const auto& [name, encoding] : target.ledger.key_sources) {
        if (std::ranges::count(key, name) > 0 || target.is_empty()) continue;
        context.warn_once("shorter key " + target.name().text(),
                          "table " + target.name().text() + ": a record's key lacks the column " +
                              base::json::quoted(name) +
                              " of earlier keys, so it replaces or deletes all rows that match its "
                              "other columns; set primary.key.fields to require that column");
    }
}

result<> check_numeric(const run_context& context, table& target, const wanted_table& wanted) {
    auto& ledger = target.ledger;
    const auto found = std::ranges::find_if(wanted.columns, &wanted_column::uses_numeric_option);
    if (found == wanted.columns.end() || !ledger.owns_rows) return {};
    const auto type = type_name(context.options.columns.numeric);
    if (ledger.numeric.empty()) ledger.numeric = type;
    if (ledger.numeric == type) return {};
    return refuse("numeric was " + ledger.numeric + " when the column " +
                  base::json::quoted(found->is.name) + " was written; undo that edit, or run " +
                  "`weir reset " + context.options.name + "` to load the table again");
}

result<> check_exclusions(run_context& context, const wanted_table& wanted,
                          const std::string& topic, bool is_first_row) {
    const auto& entries = context.options.excluded;
    if (entries.empty()) return {};
    connect::cdc::exclusion_check row{topic, {}, {}, is_first_row};
    for (const auto& each : wanted.left_out)
        row.columns.push_back(each.is.name);
    for (const auto& each : wanted.columns) {
        const auto& name = row.written.emplace_back(row.columns.emplace_back(each.is.name));
        if (context.options.excludes(topic, name)) {
            context.warn_once("excluded key " + name,
                              std::string("field.exclude.list has ")
                                  .append(name)
                                  .append(", but it is in the key of topic ")
                                  .append(topic)
                                  .append(", so it is written"));
            continue;
        }
        // As in TABLE.COLUMN, or with a pattern or the table's name in place of the topic.
        const auto is_misplaced = [&](const std::string& entry) {
            const auto end = entry.size() - name.size() - 1;
            if (!entry.ends_with('.' + name) && !entry.ends_with(':' + name)) return false;
            const auto place = entry.substr(0, end);
            return topic.ends_with('.' + place) || connect::cdc::resembles_topic(place, topic);
        };
        if (const auto found = std::ranges::find_if(entries, is_misplaced); found != entries.end())
            return refuse(std::string("field.exclude.list has ")
                              .append(*found)
                              .append(", which does not apply; write ")
                              .append(topic)
                              .append(":")
                              .append(name));
    }
    const auto reason = connect::cdc::find_misspelt_exclusion(entries, row);
    return reason.empty() ? result<>() : refuse(reason);
}

result<> watch_unwritten(const run_context& context, table& target, const wanted_table& wanted,
                         const weir_record& record) {
    auto& unwritten = target.ledger.unwritten;
    for (const auto& each : wanted.columns) {
        const auto& name = each.is.name;
        const auto found = std::ranges::find_if(unwritten, [&](const auto& known) {
            return known.first == name || (!each.origin.empty() && known.second == each.origin);
        });
        if (found == unwritten.end()) continue;
        if (found->first != name &&
            context.options.excludes(data::view(record.topic), found->first))
            return refuse(
                "the excluded column " + base::json::quoted(found->first) + " was renamed to " +
                base::json::quoted(name) +
                "; hide its new name too, or remove the former one from field.exclude.list");
        unwritten.erase(found);
        if (target.ledger.is_copy && !target.is_empty())
            target.note_problem("its older rows lack the values of column " +
                                    base::json::quoted(name) +
                                    ", which the options had left out; run weir snapshot",
                                record.timestamp_ms);
    }
    for (const auto& each : wanted.left_out) {
        if (auto& origin = unwritten[each.is.name]; !each.origin.empty()) origin = each.origin;
    }
    return {};
}

}  // namespace weir::connectors::iceberg
