#include "connectors/postgres/sink/cautions.hpp"

#include <algorithm>
#include <limits>

#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "connect/cdc/types/oids.hpp"

namespace weir::connectors::postgres {
namespace {

std::string_view element_of(std::string_view type) {
    return type.substr(0, type.find('['));
}

// These types round or cut a value instead of rejecting it.
bool may_round(const target_column& column) {
    using enum type_family;
    const auto family = column.family;
    return family == date || family == time || family == timestamp ||
           element_of(column.cast_type) == "real" ||
           element_of(column.cast_type) == "double precision" ||
           ((family == decimal || family == interval) && column.modifier >= 0);
}

// The scale of "numeric(10,2)" or the precision of "time(3)"; the highest value if there is none.
int digits_of(std::string_view type) {
    const auto end = type.find(')');
    if (end == type.npos) return std::numeric_limits<int>::max();
    if (type.starts_with("numeric") && !type.contains(',')) return 0;
    const auto begin = type.find_last_of("(,", end) + 1;
    return base::parse_number<int>(type.substr(begin, end - begin)).value_or(0);
}

bool lacks_digits(const target_column& column, const outline_column& source) {
    return may_round(column) && source.digits && *source.digits > digits_of(column.base_type);
}

// A timestamp in milliseconds has 0 to 3 digits in the source, and one in microseconds more.
bool has_fewer_digits(const target_column& column, const outline_column& source) {
    const bool is_coarser = column.family == type_family::decimal ||
                            (column.family == type_family::timestamp && source.digits > 3 &&
                             digits_of(column.base_type) <= 3);
    return is_coarser && lacks_digits(column, source);
}

std::string caution_of(const target_column& column, const outline_column& source, bool is_exact) {
    if (column.is_generated) return "is generated, so the source's values are not written";
    const auto& type = is_exact ? column.base_type : column.cast_type;
    if (has_fewer_digits(column, source))
        return "has the type " + column.base_type + ", which has fewer digits than the source's";
    if (!may_round(column) || source.base_type().ends_with(type)) return {};
    if (column.family == type_family::decimal && source.base_type().starts_with("numeric") &&
        digits_of(source.base_type()) <= digits_of(column.base_type))
        return {};
    // Six digits are the default.
    if (auto bare = type; bare.contains("(6)") && column.family != type_family::decimal &&
                          bare.erase(bare.find("(6)"), 3) == source.base_type())
        return {};
    return "has the type " + column.base_type + ", which may round the source's " +
           source.base_type();
}

bool is_text(std::string_view type) {
    return type == "text" || type.starts_with("character") || type == "bpchar" ||
           type.ends_with("citext");
}

// Whether the column changes the values of `now`, which has a text type.
bool alters_text(const target_column& column, const outline_column& earlier,
                 const outline_column& now) {
    const auto stored = element_of(column.cast_type);
    if (column.is_array && !now.base_type().ends_with("[]")) return true;
    if (stored == "bpchar") return now.base_type() != column.base_type;
    if (is_text(stored) || column.family == type_family::json) return false;
    if (column.family != type_family::other) return true;
    // An enum keeps or rejects a value. A type such as uuid may be the user's choice for text.
    return earlier.enum_name.empty() && !is_text(element_of(earlier.base_type()));
}

// A column of numbers accepts the digits of a bit string, and without `exact` the count of a time.
bool takes_for_number(const target_column& column, std::string_view type, bool is_exact) {
    if (column.family != type_family::number && column.family != type_family::decimal) return false;
    const bool is_time = type == "date" || type.starts_with("time") || type.starts_with("interval");
    return type.starts_with("bit") || (is_time && !is_exact);
}

// A bytea column accepts any value, as the bytes of its text. Callers judge text themselves.
bool takes_for_bytes(const target_column& column, std::string_view type) {
    type = element_of(type);
    return column.family == type_family::bytea && type != "bytea" && !is_text(type);
}

bool is_hashed_by_parent(const table_outline& outline, const std::string& column) {
    return outline.parents && std::ranges::any_of(*outline.parents, [&](const auto& each) {
               if (!each.partitioning.starts_with("HASH (")) return false;
               auto key = each.partitioning.substr(4);
               std::ranges::replace_if(
                   key, [](char letter) { return std::string_view("(),\"").contains(letter); },
                   ' ');
               return key.contains(" " + column + " ");
           });
}

// Without a cast, the statement discards the column's values. If these cannot be null, the table
// must be empty.
std::string retype_advice(const target_table& table, const target_column& column,
                          const std::string& type, bool has_cast) {
    return std::string(column.is_required && !has_cast
                           ? "if this sink can write all its rows again, empty the table; "
                           : "") +
           "run: ALTER TABLE " + table.name.quoted() + " ALTER COLUMN " + column.quoted + " TYPE " +
           type +
           (has_cast ? "; "
                     : " USING NULL; this empties the column, so reset any other sink that writes "
                       "it too; ");
}

// "numeric(6,2)" has 4 digits before the point and 2 after it. A length counts as `whole`.
struct sized_type {
    std::string name;
    int whole = 0;
    int fraction = 0;
};

sized_type sized(std::string_view type) {
    if (type == "smallint") return {"numeric", 5};
    if (type == "integer") return {"numeric", 10};
    if (type == "bigint") return {"numeric", 19};
    if (type == "date") return {"timestamp without time zone"};
    const auto open = type.find('(');
    const auto close = type.find(')', open);
    if (close == type.npos) return {std::string(type)};
    const auto parts = base::split(type.substr(open + 1, close - open - 1), ',');
    const auto number = [&](std::size_t at) {
        return at < parts.size() ? base::parse_number<int>(parts[at]).value_or(0) : 0;
    };
    return {std::string(type.substr(0, open)).append(type.substr(close + 1)), number(0) - number(1),
            number(1)};
}

}  // namespace

bool widens(std::pair<std::string_view, std::string_view> types) {
    constexpr std::string_view numbers[] = {"smallint", "integer", "bigint", "numeric"};
    const auto [from, to] = types;
    if (from.ends_with("[]") && to.ends_with("[]"))
        return widens({from.substr(0, from.size() - 2), to.substr(0, to.size() - 2)});
    const auto* wide = std::ranges::find(numbers, to);
    return (wide != std::end(numbers) && std::ranges::find(numbers, from) < wide) ||
           ((from == "real" || from == "smallint" || from == "integer") &&
            to == "double precision") ||
           to == "text";
}

bool holds_values(const outline_column& before, const outline_column& now) {
    if (before.has_type_of(now)) return true;
    const auto from = sized(before.type);
    // Postgres writes the text of most types in its own way, and pads bits on the right.
    if (now.type == "text") return from.name == "numeric" || from.name == "character varying";
    if (from.name == "bit") return false;
    if (widens({before.type, now.type})) return true;
    // The size of an integer type says what it needs, and not what it can hold.
    if (!now.type.contains('(')) return now.type == from.name;
    const bool is_unlimited = before.type == from.name;
    if (is_unlimited) return false;
    const auto to = sized(now.type);
    // The text of a number may also have a sign, a zero before the point, and the point.
    if (from.name == "numeric" && to.name == "character varying")
        return to.whole >=
               1 + std::max(from.whole, 1) + (from.fraction > 0 ? 1 + from.fraction : 0);
    return to.name == from.name && to.whole >= from.whole && to.fraction >= from.fraction;
}

bool takes_for_utc(const target_column& column, std::string_view type) {
    return column.cast_type == "timestamp with time zone" && type.starts_with("timestamp") &&
           type.ends_with("without time zone");
}

bool rounds(const target_column& column, std::string_view type) {
    type = element_of(type);
    const auto stored = element_of(column.cast_type);
    if (stored == "name") return is_text(type);
    if (column.family == type_family::jsonb) return type == "json";
    if (!may_round(column)) return false;
    const bool loses_zone = column.cast_type.contains("without") && type.contains("with time zone");
    if (column.family == type_family::time && (loses_zone || type.starts_with("timestamp")))
        return true;
    if (column.family == type_family::date) return type.starts_with("timestamp");
    const bool is_decimal = type.starts_with("numeric");
    const bool is_long = is_decimal || type == "bigint";
    if (stored == "real") return is_long || type == "integer" || type == "double precision";
    if (stored == "double precision") return is_long;
    const bool has_fraction = is_decimal || type == "real" || type == "double precision" ||
                              type.starts_with("time") || type.starts_with("interval");
    // Times end at microseconds.
    const auto finest =
        column.family == type_family::decimal ? digits_of(type) : std::min(digits_of(type), 6);
    const auto decimal = column.family == type_family::decimal
                             ? connect::cdc::numeric_digits_of(column.modifier)
                             : std::nullopt;
    return has_fraction && finest > (decimal ? decimal->scale : digits_of(column.base_type));
}

std::vector<std::string> cautions_of(const target_table* table, const table_outline* source,
                                     const sink_options& options) {
    std::vector<std::string> out;
    const auto is_of_key = [&](const std::string& name) {
        return source->is_exact && std::ranges::count(source->key, name) > 0;
    };
    const bool has_other_key =
        source != nullptr && options.inserts != insert_mode::insert &&
        (options.keys == key_mode::none || (options.keys == key_mode::record_value &&
                                            !std::ranges::all_of(options.key_fields, is_of_key)));
    if (has_other_key)
        out.emplace_back(
            "if primary.key.mode selects another key than the source's, deletes and key changes "
            "need REPLICA IDENTITY FULL in the source");
    for (const auto& each : source != nullptr ? source->columns : std::vector<outline_column>()) {
        if (may_name_large_object(each.type))
            out.push_back(
                "column " + each.name +
                " may refer to large objects, which are not copied; copy them with pg_dump");
        if (!each.enum_name.empty() && is_hashed_by_parent(*source, each.name))
            out.push_back(
                "column " + each.name +
                " is an enum in the key of a hash partitioning, so the target assigns its "
                "rows to other partitions; set publish.via.partition.root = true in the source");
        if (each.base_type() == "xml" || each.base_type() == "xml[]")
            out.push_back("column " + each.name +
                          " is xml, which Postgres sends without its XML declaration and first "
                          "newline; `weir verify` lists the rows that lose them");
    }
    if (table == nullptr) return out;
    const auto name = "table " + table->name.text();
    if (table->is_unlogged)
        out.push_back(name +
                      " is UNLOGGED: a crash empties it, and the sink does not fill it again");
    if (source == nullptr) return out;
    if (!options.skips_triggers && !table->triggers.empty())
        out.push_back(
            name + " has the trigger " + base::join(table->triggers, ", ") +
            "; if the source has it too, it runs twice unless you set triggers = \"skip\"");
    if (options.skips_triggers && !table->replica_triggers.empty())
        out.push_back(name + " has the ENABLE REPLICA trigger " +
                      base::join(table->replica_triggers, ", ") +
                      ", which runs because of triggers = \"skip\"; disable it if it changes rows");
    for (const auto& each : table->always_triggers) {
        auto text = name + " has the ENABLE ALWAYS trigger ";
        text +=
            each + ", which runs even with triggers = \"skip\"; if the source has it too, run: ";
        out.push_back(text + "ALTER TABLE " + table->name.quoted() + " ENABLE TRIGGER " +
                      connection::identifier(each) + ";");
    }
    for (const auto& each : source->columns) {
        const auto index = table->index_of(each.name);
        const auto text = index ? caution_of(table->columns[*index], each, source->is_exact) : "";
        if (!text.empty())
            out.push_back(("column " + each.name + " of ").append(name).append(" ").append(text));
    }
    return out;
}

std::vector<std::string> conversions_of(const table_outline& records, const target_table& table) {
    std::vector<std::string> out;
    for (const auto& each : records.columns) {
        const auto index = table.index_of(each.name);
        if (!index) continue;
        const auto& column = table.columns[*index];
        const bool is_number =
            column.family == type_family::number || column.family == type_family::decimal;
        const bool has_digits =
            column.family == type_family::decimal && each.digits && !lacks_digits(column, each);
        const bool parses = is_number || column.family == type_family::bytea;
        if ((rounds(column, each.type) && !has_digits) || (parses && each.type == "text"))
            out.push_back("column " + each.name + " of table " + table.name.text() +
                          " has the type " + column.declared_type +
                          ", which may round or alter the records' " + each.type);
    }
    return out;
}

std::vector<std::string> excluded_keys_of(const table_outline& source, const sink_options& options,
                                          std::string_view topic) {
    std::vector<std::string> out;
    if (options.excluded.empty() || !options.included.empty()) return out;
    for (const auto& each : as_configured(source, options, topic).key) {
        if (!options.writes(topic, each))
            out.push_back("column " + each + " of topic " + std::string(topic) +
                          " is written despite field.exclude.list, because it is part of the key; "
                          "to hide it, use columns.hash in the source");
    }
    return out;
}

std::string exposure_of(const outline_change& change, const sink_options& options,
                        std::string_view topic) {
    if (options.excluded.empty()) return {};
    for (const auto& hidden : change.before.columns) {
        if (options.writes(topic, hidden.name)) continue;
        const bool uses_record_key =
            options.key_fields.empty() &&
            (options.keys == key_mode::automatic || options.keys == key_mode::record_key);
        if (uses_record_key && std::ranges::count(change.now.key, hidden.name) >
                                   std::ranges::count(change.before.key, hidden.name))
            return "the excluded column " + hidden.name + " has become part of the key of topic " +
                   std::string(topic) +
                   ", and key columns are always written; undo that edit, delete the topic, and "
                   "reset its writer and this sink; or remove the column from field.exclude.list";
        for (const auto& each : change.now.columns) {
            const bool has_numbers =
                change.before.id == change.now.id && hidden.number != 0 && each.number != 0;
            const bool may_be_same = has_numbers ? each.number == hidden.number
                                                 : change.now.find(hidden.name) == nullptr &&
                                                       change.before.find(each.name) == nullptr;
            if (may_be_same && options.writes(topic, each.name))
                return "column " + each.name + " of topic " + std::string(topic) +
                       " may be the excluded column " + hidden.name +
                       " under a new name; in field.exclude.list, add the new name or remove the "
                       "old one";
        }
    }
    return {};
}

std::vector<std::string> encoded_bytes_of(const table_outline& records, const target_table& table) {
    std::vector<std::string> out;
    for (const auto& each : records.columns) {
        const auto index = table.index_of(each.name);
        if (records.is_exact || !index || element_of(each.type) != "text" ||
            table.columns[*index].family != type_family::bytea)
            continue;
        out.push_back(
            "column " + each.name + " of table " + table.name.text() +
            " is bytea, but its values arrive as text, which may be hex or base64; make "
            "the column text, or set binary.handling.mode = bytes in the source and write "
            "the topic again; ");
    }
    return out;
}

bool has_several_notations(const outline_column& records, const target_column& column) {
    const auto& type = records.type;
    if (type == "real" || type == "double precision")
        return column.cast_type != type && column.cast_type != "real";
    // Of the times with a zone, only Avro's instants have digits. Confluent's sink stores them in
    // UTC.
    if (records.digits && type.contains("with time") && column.family == type_family::timestamp)
        return false;
    // Debezium's sink converts these in its local time zone, and cuts off an interval's fraction.
    if (column.family == type_family::timestamp &&
        (type == "date" || type.starts_with("timestamp")))
        return type.contains("with time") != column.cast_type.contains("with time");
    if (column.family == type_family::interval) return type == "interval";
    if (!is_text(column.cast_type) || column.is_array) return false;
    return type.ends_with("[]") || type.starts_with("time") || type == "date" ||
           type == "interval" || type == "bytea";
}

std::vector<std::string> zoned_columns_of(const outline_change& change, const target_table& table) {
    std::vector<std::string> out;
    for (const auto& each : change.now.columns) {
        const auto index = table.index_of(each.name);
        const auto* earlier = change.before.find(each.name);
        // Debezium's JDBC sink writes such times as UTC too, so they are no problem at a takeover.
        const bool is_new_type =
            earlier != nullptr ? !earlier->has_type_of(each) : change.now.is_exact;
        if (is_new_type && index && takes_for_utc(table.columns[*index], each.base_type()))
            out.push_back(each.name);
    }
    return out;
}

std::vector<std::string> mismatches_of(const outline_change& change, const target_table& table) {
    std::vector<std::string> out;
    const bool is_exact = change.now.is_exact;
    for (const auto& each : change.now.columns) {
        const auto index = table.index_of(each.name);
        if (!index || change.before.find(each.name) != nullptr) continue;
        const auto& column = table.columns[*index];
        const auto& type = each.base_type();
        if (column.base_type == type) continue;
        const bool is_number =
            column.family == type_family::number || column.family == type_family::decimal;
        // Without `exact`, a string may be a decimal, and encoded_bytes_of() reports bytes.
        const bool parses_text =
            is_text(type) && (is_exact ? is_number || column.family == type_family::bytea
                                       : column.family == type_family::number);
        const bool is_misread = parses_text || takes_for_number(column, type, is_exact) ||
                                takes_for_bytes(column, type) ||
                                (type == "bytea" && is_text(column.cast_type));
        // Without `exact`, a type shows no digits. check_values() finds the values that are
        // rounded.
        const bool has_digits = column.family != type_family::number &&
                                column.family != type_family::date && type != "real" &&
                                type != "double precision";
        const bool is_rounded =
            !is_exact && has_digits ? has_fewer_digits(column, each) : rounds(column, type);
        if (is_misread || is_rounded)
            out.push_back("column " + each.name + " of table " + table.name.text() +
                          " has the type " + column.declared_type +
                          ", which rounds or alters the source's values; " +
                          retype_advice(table, column, type, !is_misread));
    }
    return out;
}

std::vector<std::string> undone_roundings_of(const outline_change& change,
                                             const target_table& table, bool is_captured) {
    auto now = change.now;
    // Fewer digits than before may still be too many.
    std::erase_if(now.columns, [&](const outline_column& each) {
        const auto index = table.index_of(each.name);
        return index && lacks_digits(table.columns[*index], each);
    });
    return roundings_of({now, change.before}, table, is_captured);
}

std::vector<std::string> roundings_of(const outline_change& change, const target_table& table,
                                      bool is_captured) {
    std::vector<std::string> out;
    // Only `exact` has lengths and precisions, so the types of two formats are not comparable.
    if (change.before.is_exact != change.now.is_exact) return {};
    for (const auto& each : change.now.columns) {
        const auto* earlier = change.before.find(each.name);
        const auto index = table.index_of(each.name);
        if (earlier == nullptr || !index) continue;
        const auto& column = table.columns[*index];
        const bool is_finer =
            earlier->digits && each.digits > earlier->digits && lacks_digits(column, each);
        if (earlier->has_type_of(each) && !is_finer) continue;
        const auto& base_type = each.base_type();
        const auto type = element_of(base_type);
        const auto stored = element_of(column.cast_type);
        const bool parses_text = is_text(type) && alters_text(column, *earlier, each);
        const bool is_encoded = type != "bytea" && column.family == type_family::bytea;
        // A string that has become a union or a record.
        const bool is_nested = !is_captured && !change.now.is_view && earlier->type == "text" &&
                               each.type == "jsonb" && column.cast_type == "text";
        const bool is_hexadecimal = type == "bytea" && is_text(stored);
        const bool is_misread = takes_for_number(column, type, change.now.is_exact);
        // The reset that follows writes the values again.
        const bool lacks_cast =
            is_nested || is_hexadecimal || is_misread || (is_encoded && each.type != "text") ||
            (column.family == type_family::time && type.starts_with("timestamp"));
        const bool is_altered =
            parses_text || is_encoded || is_nested || is_hexadecimal || is_misread;
        if (!is_altered && !rounds(column, each.base_type())) continue;
        out.push_back("column " + each.name + " of table " + table.name.text() + " has the type " +
                      column.declared_type + ", which rounds or alters its new values; " +
                      retype_advice(table, column, base_type, !lacks_cast));
        // Without a truncate event, the reset would also write the records of the former type.
        if (lacks_cast && change.now.is_view)
            out.back() += "delete the view's topic; reset the view, ";
        else if (lacks_cast && is_captured && !change.now.is_exact)
            out.back() +=
                "delete the table's topic, which loses the deleted rows and the history that the "
                "copy may keep; run `weir snapshot` for the table, ";
    }
    return out;
}

}  // namespace weir::connectors::postgres
