#include "connectors/postgres/verify/definition_gaps.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "base/text/terminal.hpp"
#include "connectors/postgres/sink/cautions.hpp"

namespace weir::connectors::postgres::verify {
namespace {

using namespace std::string_view_literals;

// The statement is printed, and the output escapes the characters that could steer a terminal.
std::string printable_literal(std::string_view text) {
    if (base::printable(text) == text) return connection::literal(text);
    std::string doubled;
    for (const char each : text)
        doubled.append(each == '\\' ? 2 : 1, each);
    return "E" + connection::literal(base::printable(doubled));
}

std::string column_list(const std::vector<std::string>& names) {
    return "(" + base::join(names, ", ", connection::identifier) + ")";
}

// Postgres would round the time to the column's precision, and so could store a later one. Its
// CURRENT_TIMESTAMP is the start of the transaction, but MySQL's is that of the statement.
std::string current_time_sql(std::string_view type) {
    if (type.starts_with("timestamp(0)")) return "date_trunc('second', statement_timestamp())";
    if (type.starts_with("timestamp(3)"))
        return "date_trunc('milliseconds', statement_timestamp())";
    return "statement_timestamp()";
}

std::string without_modifier(std::string type) {
    const auto open = type.find('(');
    if (open != std::string::npos) type.erase(open, type.find(')') - open + 1);
    return type;
}

std::string_view without_cast(std::string_view sql, std::string_view type) {
    if (!sql.ends_with("::" + std::string(type))) return sql;
    sql.remove_suffix(type.size() + 2);
    return sql.starts_with('(') && sql.ends_with(')') ? sql.substr(1, sql.size() - 2) : sql;
}

// A cast to the column's own type changes nothing.
std::string_view bare_default(const copy_definition::column& column) {
    return without_cast(without_cast(column.default_sql, column.type),
                        without_modifier(column.type));
}

// Removes a cast that keeps each constant which Postgres shows with it.
std::string_view without_exact_cast(std::string_view sql, const std::string& base_type) {
    const std::string_view own = base_type == "character" ? "bpchar" : std::string_view(base_type);
    for (const std::string_view type : {own, "smallint"sv, "integer"sv, "bigint"sv, "numeric"sv,
                                        "text"sv, "character varying"sv, "\"bit\""sv}) {
        const auto bare = without_cast(sql, type);
        // A cast to an integer rounds a number that has no quotes.
        if (bare != sql && (bare.starts_with('\'') || !bare.contains('.'))) return bare;
    }
    return sql;
}

// Takes a default without its cast, such as 1.5 or 'a'. Nothing for an expression.
std::optional<std::string> constant_in(std::string_view sql) {
    const bool is_number = sql.find_first_not_of("0123456789.") == std::string_view::npos;
    if (is_number || sql == "true" || sql == "false") return std::string(sql);
    if (!sql.starts_with('\'')) return std::nullopt;
    std::string out;
    for (std::size_t at = 1; at < sql.size(); ++at) {
        if (sql.substr(at).starts_with("''"))
            ++at;
        else if (sql[at] == '\'')
            return at + 1 == sql.size() ? std::optional(out) : std::nullopt;
        out += sql[at];
    }
    return std::nullopt;
}

// The number in the parentheses of a text such as timestamp(3).
std::optional<int> precision_of(std::string_view text) {
    const auto open = text.find('(');
    if (open == text.npos) return std::nullopt;
    return base::parse_number<int>(text.substr(open + 1, text.find(')') - open - 1));
}

// Whether the default is the present time, with all digits that the source's type has.
bool is_current_time(const copy_definition::column& column, std::string_view source_type) {
    constexpr int digits_max = 6;
    auto sql = bare_default(column);
    if (source_type == "date" && (sql == "CURRENT_DATE" || sql == "(now())::date")) return true;
    int digits = digits_max;
    for (const auto& [call, kept] : {std::pair("date_trunc('second'::text, ", 0),
                                     std::pair("date_trunc('milliseconds'::text, ", 3)}) {
        if (!sql.starts_with(call)) continue;
        sql.remove_prefix(std::string_view(call).size());
        sql.remove_suffix(1);
        digits = kept;
    }
    constexpr std::string_view clocks[] = {"now()",
                                           "CURRENT_TIMESTAMP",
                                           "LOCALTIMESTAMP",
                                           "clock_timestamp()",
                                           "statement_timestamp()",
                                           "transaction_timestamp()"};
    if (const auto rounded = precision_of(sql); rounded && sql.ends_with(')')) {
        digits = std::min(digits, *rounded);
        sql = sql.substr(0, sql.find('('));
    }
    const int wanted = source_type == "date" ? 0 : precision_of(source_type).value_or(digits_max);
    return digits >= wanted && std::ranges::count(clocks, sql) > 0;
}

// Unlike the sink's parameters, a program's numbers are rounded to fit an integer column. A short
// decimal comes back unchanged from a double.
bool rounds_writes(const target_column& column, const std::string& type) {
    constexpr int double_digits = 15;
    const bool is_decimal = type.starts_with("numeric(");
    if (widens({column.cast_type, "numeric"}))
        return type == "real" || type == "double precision" ||
               (is_decimal && !type.ends_with(",0)"));
    if (is_decimal && column.cast_type == "double precision") {
        const auto digits = type.substr(type.find('(') + 1, type.find(',') - type.find('(') - 1);
        return base::parse_number<int>(digits).value_or(0) > double_digits;
    }
    return rounds(column, type);
}

// As in pg_constraint. MySQL does not tell RESTRICT from NO ACTION.
char action_letter(std::string_view action) {
    if (action == "CASCADE") return 'c';
    return action == "SET NULL" ? 'n' : 'a';
}

class gap_finder {
  public:
    using tree = base::json::value;
    using remedy = definition_gap::remedy;

    gap_finder(const copy_definition& copy, const target_names& names)
        : copy_(copy), names_(names), alter_("ALTER TABLE " + copy.name.quoted() + " ") {}

    std::vector<definition_gap> run(const tree& source) {
        for (const auto& each : source["columns"].items())
            compare_column(each);
        list_extra_columns(source["columns"]);
        compare_order(source["columns"]);
        for (const auto& each : source["indexes"].items())
            compare_index(each);
        for (const auto& each : source["prefix_indexes"].items())
            note_prefix_index(each);
        for (const auto& each : source["foreign_keys"].items())
            compare_foreign_key(each);
        list_extra_constraints(source);
        for (const auto& each : source["remarks"].items())
            out_.push_back({remedy::optional, std::string(each.string())});
        return std::move(out_);
    }

  private:
    std::vector<std::string> columns_in(const tree& list) const {
        std::vector<std::string> out;
        for (const auto& each : list.items())
            out.push_back(names_.of_column(each.string()));
        return out;
    }

    void compare_column(const tree& source) {
        const auto name = names_.of_column(source["name"].string());
        const auto copy = std::ranges::find(copy_.columns, name, &copy_definition::column::name);
        if (copy == copy_.columns.end()) return;  // the comparison of rows has reported it
        const auto alter = alter_ + "ALTER " + connection::identifier(name);
        if (source["is_required"].is_true() && !copy->is_required)
            out_.push_back({remedy::optional, "column " + name + " is NOT NULL only in the source",
                            alter + " SET NOT NULL;"});
        if (!source["is_required"].is_true() && copy->is_required)
            out_.push_back({remedy::optional, "column " + name + " is NOT NULL only in the copy"});
        compare_type(source, *copy);
        if (source["next_value"].is_string())
            return add_counter(*copy, std::string(source["next_value"].string()));
        if (!copy->sequence.empty() && copy->default_sql.empty()) {
            const bool has_default =
                source["default"].is_string() || source["expression"].is_string();
            return out_.push_back({has_default ? remedy::required : remedy::optional,
                                   "column " + name + " counts only in the copy",
                                   alter + " DROP IDENTITY;"});
        }
        if (!source["expression"].is_string()) return compare_default(source, *copy);
        const auto wanted = "the source's " + std::string(source["expression"].string());
        if (!copy->has_default)
            out_.push_back({remedy::required,
                            "column " + name + " lacks " + wanted + "; write it for Postgres"});
        else if (!copy->default_sql.empty())
            out_.push_back(
                {remedy::optional, "column " + name + " has the default " + copy->default_sql +
                                       ", which cannot be compared with " + wanted + "; check it"});
    }

    // The rows may be equal so far. Postgres refuses a value that is too large, but rounds others.
    void compare_type(const tree& source, const copy_definition::column& copy) {
        std::string type(source["type"].string());
        const auto index = copy_.stored.index_of(copy.name);
        if (index && takes_for_utc(copy_.stored.columns[*index], type)) {
            if (!copy_.is_datetime_utc) return remove_zone(source, copy);
            type = type.substr(0, type.find(" without")) + " with time zone";
        }
        const auto plain = without_modifier(type);
        if (type.empty() || type == copy.type || plain == copy.type) return;
        const bool is_rounded = index && rounds_writes(copy_.stored.columns[*index], type);
        if (!is_rounded && widens({plain, copy.type})) return;
        const bool is_same_kind =
            plain == "text" ? copy.type.starts_with("character")
                            : plain == without_modifier(copy.type) || widens({copy.type, plain});
        const auto sql =
            alter_ + "ALTER " + connection::identifier(copy.name) + " TYPE " + type + ";";
        out_.push_back({is_rounded ? remedy::required : remedy::optional,
                        "column " + copy.name + " has the type " + copy.type +
                            (is_rounded ? ", which rounds the source's " : ", and in the source ") +
                            type,
                        is_rounded || is_same_kind ? sql : ""});
    }

    void remove_zone(const tree& source, const copy_definition::column& copy) {
        const auto column = connection::identifier(copy.name);
        auto sql = alter_ + "ALTER " + column + " TYPE " + std::string(source["type"].string()) +
                   " USING " + column + " AT TIME ZONE 'UTC';";
        // A constant would keep its zone. The next cutover sets it again.
        if (source["default"].is_string())
            sql += " " + alter_ + "ALTER " + column + " DROP DEFAULT;";
        out_.push_back({remedy::required,
                        "column " + copy.name +
                            " has a time zone, and has taken the source's DATETIME for UTC; "
                            "if that is right, set datetime_is_utc = true on the sink",
                        std::move(sql)});
    }

    std::string cast_type_of(const copy_definition::column& copy) const {
        const auto index = copy_.stored.index_of(copy.name);
        return index ? copy_.stored.columns[*index].cast_type : copy.type;
    }

    void compare_default(const tree& source, const copy_definition::column& copy) {
        const auto alter = alter_ + "ALTER " + connection::identifier(copy.name);
        const auto present = "column " + copy.name + " has the default " + copy.default_sql;
        const bool is_now = source["defaults_to_now"].is_true();
        if (!is_now && !source["default"].is_string()) {
            if (!copy.default_sql.empty())
                out_.push_back({remedy::optional, present + " only in the copy"});
            return;
        }
        const std::string text(source["default"].string());
        const auto type = source["type"].string();
        const auto value = is_now ? current_time_sql(type) : printable_literal(text);
        const auto sql = alter + " SET DEFAULT " + value + ";";
        if (!copy.has_default)
            out_.push_back(
                {remedy::automatic, "give column " + copy.name + " the default " + value, sql});
        if (copy.default_sql.empty()) return;
        const auto constant = constant_in(
            without_exact_cast(bare_default(copy), without_modifier(cast_type_of(copy))));
        const bool is_same =
            is_now ? is_current_time(copy, type)
                   : constant && (*constant == text ||
                                  copy_.is_same_value(cast_type_of(copy), {*constant, text}));
        if (!is_same)
            out_.push_back({remedy::required, present + ", and in the source " + value, sql});
    }

    void list_extra_columns(const tree& columns) {
        std::set<std::string> names;
        for (const auto& each : columns.items())
            names.insert(names_.of_column(each["name"].string()));
        for (const auto& each : copy_.columns) {
            if (!names.contains(each.name))
                out_.push_back({remedy::optional, "column " + each.name + " is only in the copy"});
        }
    }

    void compare_order(const tree& columns) {
        auto last = copy_.columns.begin();
        for (const auto& each : columns.items()) {
            const auto found =
                std::ranges::find(copy_.columns, names_.of_column(each["name"].string()),
                                  &copy_definition::column::name);
            if (found == copy_.columns.end()) continue;
            if (found < std::exchange(last, found)) {
                out_.push_back({remedy::optional,
                                "the columns have another order than in the source, which affects "
                                "SELECT * and an INSERT without column names"});
                return;
            }
        }
    }

    void add_counter(const copy_definition::column& copy, const std::string& next) {
        const auto column = connection::identifier(copy.name);
        // Never backwards: a program may already write to the copy, or tables share the sequence.
        const auto present =
            copy.sequence.empty()
                ? ""
                : ", (SELECT last_value::numeric + is_called::int FROM " + copy.sequence + ")";
        const auto set_value = [&](const std::string& sequence) {
            return "SELECT setval(" + sequence + ", greatest(" + next + ", max(" + column +
                   ")::numeric + 1" + present + ")::int8, false) FROM " + copy_.name.quoted() + ";";
        };
        const auto text = "make column " + copy.name + " count from " + next;
        if (!copy.sequence.empty()) {
            out_.push_back(
                {remedy::automatic, text, set_value(connection::literal(copy.sequence))});
            return;
        }
        const auto alter = alter_ + "ALTER " + column;
        std::string sql;
        if (copy.type == "smallint" || copy.type == "integer" || copy.type == "bigint") {
            if (copy.has_default) sql += alter + " DROP DEFAULT; ";
            if (!copy.is_required) sql += alter + " SET NOT NULL; ";
            sql += alter + " ADD GENERATED BY DEFAULT AS IDENTITY; ";
        } else {
            // Only an integer column can be an identity.
            const auto name = copy_.name.table + "_" + copy.name;
            const auto sequence = target_name{copy_.name.schema, name + "_seq"}.quoted();
            sql +=
                "CREATE SEQUENCE " + sequence + " OWNED BY " + copy_.name.quoted() + "." + column;
            sql += "; " + alter + " SET DEFAULT nextval(" + connection::literal(sequence) + "); ";
        }
        sql += set_value("pg_get_serial_sequence(" + connection::literal(copy_.name.quoted()) +
                         ", " + connection::literal(copy.name) + ")");
        out_.push_back({remedy::automatic, text, std::move(sql)});
    }

    void compare_index(const tree& source) {
        const auto columns = columns_in(source["columns"]);
        const bool is_primary = source["is_primary"].is_true();
        const bool is_unique = source["is_unique"].is_true();
        const auto serves = [&](const copy_definition::index& each) {
            if (is_unique)
                return each.is_unique && std::ranges::is_permutation(each.columns, columns);
            return std::ranges::mismatch(columns, each.columns).in1 == columns.end();
        };
        if (std::ranges::any_of(copy_.indexes, serves)) return;
        const bool has_primary =
            std::ranges::any_of(copy_.indexes, &copy_definition::index::is_primary);
        const bool adds_primary = is_primary && !has_primary;
        const auto descending = columns_in(source["descending"]);
        const auto parts = base::join(columns, ", ", [&](const std::string& each) {
            const bool descends = !adds_primary && std::ranges::count(descending, each) > 0;
            return connection::identifier(each) + (descends ? " DESC" : "");
        });
        const auto sql = adds_primary ? alter_ + "ADD PRIMARY KEY "
                                      : std::string("CREATE ") + (is_unique ? "UNIQUE " : "") +
                                            "INDEX ON " + copy_.name.quoted() + " ";
        const auto subject = is_primary ? "primary key"
                                        : (is_unique ? "unique index " : "index ") +
                                              std::string(source["name"].string());
        out_.push_back({is_primary ? remedy::required : remedy::optional,
                        "the copy lacks the " + subject, sql + "(" + parts + ");"});
    }

    void note_prefix_index(const tree& source) {
        const auto parts = base::join(source["columns"].items(), ", ", [&](const tree& each) {
            const auto column = connection::identifier(names_.of_column(each.string()));
            const auto length = source["lengths"][each.string()].integer();
            return length ? "substr(" + column + ", 1, " + std::to_string(*length) + ")" : column;
        });
        out_.push_back({remedy::optional, std::string("the source's ") +
                                              (source["is_unique"].is_true() ? "unique " : "") +
                                              "index " + std::string(source["name"].string()) +
                                              " covers only a prefix; in Postgres, create it on (" +
                                              parts + ")"});
    }

    bool is_same_key(const tree& source, const copy_definition::foreign_key& copy) const {
        const auto parent = names_.of_table(
            {std::string(source["schema"].string()), std::string(source["table"].string())});
        auto actions = copy.actions;
        std::ranges::replace(actions, 'r', 'a');
        const std::string wanted = {action_letter(source["on_delete"].string()),
                                    action_letter(source["on_update"].string())};
        return copy.columns == columns_in(source["columns"]) && actions == wanted &&
               (!parent ||
                (*parent == copy.parent && copy.referenced == columns_in(source["referenced"])));
    }

    // They would reject or change rows that the source accepts, as after a rehearsal and a
    // migration.
    void list_extra_constraints(const tree& source) {
        const auto add = [&](const std::string& subject) {
            out_.push_back(
                {remedy::optional,
                 "the copy has the " + subject +
                     "; unless the source has an equivalent, drop it after you remove the sink"});
        };
        for (const auto& index : copy_.indexes) {
            const auto is_same = [&](const tree& each) {
                return each["is_unique"].is_true() &&
                       std::ranges::is_permutation(index.columns, columns_in(each["columns"]));
            };
            if (index.is_unique && std::ranges::none_of(source["indexes"].items(), is_same))
                add("unique index " + index.name);
        }
        for (const auto& key : copy_.foreign_keys) {
            const auto is_same = [&](const tree& each) { return is_same_key(each, key); };
            if (std::ranges::none_of(source["foreign_keys"].items(), is_same))
                add("foreign key " + key.name);
        }
        for (const auto& name : copy_.checks)
            add("CHECK constraint " + name);
    }

    void compare_foreign_key(const tree& source) {
        const auto columns = columns_in(source["columns"]);
        if (std::ranges::any_of(copy_.foreign_keys,
                                [&](const auto& each) { return is_same_key(source, each); }))
            return;
        const auto text = [&](const char* name) { return std::string(source[name].string()); };
        const auto lack = "the copy lacks the foreign key " + text("name");
        const target_name parent = {text("schema"), text("table")};
        const auto copied = names_.of_table(parent);
        if (!copied) {
            out_.push_back({remedy::optional, lack + ", and " + parent.text() + " is not copied"});
            return;
        }
        out_.push_back({remedy::optional, lack,
                        alter_ + "ADD FOREIGN KEY " + column_list(columns) + " REFERENCES " +
                            copied->quoted() + " " + column_list(columns_in(source["referenced"])) +
                            " ON DELETE " + text("on_delete") + " ON UPDATE " + text("on_update") +
                            ";",
                        true});
    }

    const copy_definition& copy_;
    const target_names& names_;
    std::string alter_;
    std::vector<definition_gap> out_;
};

}  // namespace

std::vector<definition_gap> find_gaps(const base::json::value& source, const copy_definition& copy,
                                      const target_names& names) {
    return gap_finder(copy, names).run(source);
}

}  // namespace weir::connectors::postgres::verify
