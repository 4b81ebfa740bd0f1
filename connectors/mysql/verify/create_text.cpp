#include "connectors/mysql/verify/create_text.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "connectors/mysql/values/relation_of.hpp"

namespace weir::connectors::mysql::verify {
namespace {

// Printable ASCII and the padding of BINARY, without the "?" that may stand for another byte.
bool is_plain_string(const token_reader::token& token) {
    return token.is == token_reader::kind::string && !token.text.empty() &&
           std::ranges::all_of(token.text, [](char each) {
               return each == '\0' || (each >= ' ' && each <= '~' && each != '?');
           });
}

// The server shows bytes, characters beyond U+FFFF and long FLOATs in a form that may lose some.
bool has_certain_default(const column_definition& column) {
    if (!column.initial) return false;
    const std::string_view text = *column.initial;
    if (column.kind == column_kind::binary) return text.empty();
    if (text.contains('\0')) return false;  // Postgres cannot store it.
    if (column.kind != column_kind::float32) return !text.contains('?');
    constexpr std::size_t shown_digits = 6;
    const auto digits = base::trim(text.substr(0, text.find('e')), "-0.");
    return digits.size() - (digits.contains('.') ? 1 : 0) < shown_digits;
}

// MySQL has the default of a TEXT or JSON column only as an expression, such as (_utf8mb4'{}').
std::optional<std::string> enclosed_constant(token_reader tokens, const column_definition& column) {
    const bool takes_text =
        (column.kind == column_kind::text && column.size == 0 && !column.is_padded) ||
        column.kind == column_kind::json;
    if (!takes_text || !tokens.accept("(") || !tokens.accept("_utf8mb4 _utf8mb3 _latin1 _ascii"))
        return std::nullopt;
    auto constant = tokens.take();
    const bool is_plain =
        constant.is == token_reader::kind::string &&
        (constant.text.empty() || is_plain_string(constant)) &&
        constant.text.find_first_of(std::string_view("\\'\0", 3)) == std::string::npos;
    return is_plain && tokens.is(")") ? std::optional(std::move(constant.text)) : std::nullopt;
}

// CURRENT_TIMESTAMP, or MySQL's (now()) if it has the column's precision.
bool is_current_time(token_reader tokens, const column_definition& column) {
    if (tokens.is("current_timestamp")) return true;
    if (!tokens.accept("(") || !tokens.accept("now") || !tokens.accept("(")) return false;
    if (!tokens.accept(std::to_string(column.scale)) && column.scale > 0) return false;
    return tokens.accept(")") && tokens.is(")");
}

class create_reader {
  public:
    using tree = base::json::value;

    create_reader(token_reader tokens, const table_definition& table)
        : tokens_(std::move(tokens)), table_(table) {}

    tree run() {
        while (!tokens_.at_end() && tokens_.depth() == 0)
            tokens_.take();
        while (!tokens_.at_end() && tokens_.depth() > 0) {
            read_item();
            while (!is_at_item_end())
                tokens_.take();
            tokens_.take();
        }
        // If no index begins with the counter, MyISAM and Aria count for each key prefix.
        if (counter_ && is_counter_first_)
            columns_[*counter_].set("next_value", read_next_value());
        else if (counter_)
            columns_[*counter_].set("expression", "counter for each group of its key");
        return tree::object({{"columns", tree::array_of(columns_)},
                             {"indexes", tree::array_of(indexes_)},
                             {"prefix_indexes", tree::array_of(prefix_indexes_)},
                             {"foreign_keys", tree::array_of(foreign_keys_)},
                             {"remarks", tree::array_of(remarks_)}});
    }

  private:
    bool is_at_item_end() const {
        return tokens_.at_end() || (tokens_.depth() == 1 && tokens_.is(", )"));
    }
    bool is_at_name() const { return tokens_.peek().is == token_reader::kind::quoted_name; }

    void read_item() {
        if (is_at_name()) return read_column();
        if (tokens_.accept("constraint")) return read_constraint();
        if (tokens_.is("primary unique key")) return read_index();
        const auto kind = base::upper(tokens_.take().text);
        if (tokens_.accept("key"))
            remarks_.push_back("the source has the " + kind + " index " + tokens_.take().text);
    }

    // The server omits the option while the counter is 1.
    std::string read_next_value() {
        if (!tokens_.find("auto_increment")) return "1";
        tokens_.skip("auto_increment =");
        return std::to_string(base::parse_number<std::uint64_t>(tokens_.take().text).value_or(1));
    }

    void read_default(const column_definition& column, tree& into) {
        if (tokens_.is("null")) return;
        if (is_current_time(tokens_, column)) {
            // MariaDB also accepts it for text and numbers, which have its own notation.
            const bool is_local =
                column.kind == column_kind::datetime || column.kind == column_kind::date;
            if (!is_local && column.kind != column_kind::timestamp)
                return into.set("expression", "default");
            if (is_local)
                remarks_.push_back("the default of column " + column.name +
                                   " depends on the session's time zone; set Postgres's TimeZone "
                                   "to the time_zone of your application's MySQL sessions");
            return into.set("defaults_to_now", true);
        }
        if (column.kind == column_kind::binary && is_plain_string(tokens_.peek()))
            into.set("default", "\\x" + base::to_hex(tokens_.peek().text));
        else if (has_certain_default(column) && !tokens_.is("("))
            into.set("default", *column.initial);
        else if (const auto constant = enclosed_constant(tokens_, column))
            into.set("default", *constant);
        else
            into.set("expression", "default");
    }

    void read_column() {
        const auto name = tokens_.take().text;
        const auto column = std::ranges::find(table_.columns, name, &column_definition::name);
        if (column == table_.columns.end()) return;
        auto out = tree::object({{"name", name},
                                 {"type", exact_type_name(*column)},
                                 {"is_required", !column->is_nullable}});
        while (!is_at_item_end()) {
            // Parentheses hold a size, labels or an expression.
            if (tokens_.depth() > 1) {
                tokens_.take();
                continue;
            }
            if (tokens_.accept("check")) {
                remarks_.push_back("the source has a CHECK constraint on column " + name);
            } else if (tokens_.accept("default")) {
                read_default(*column, out);
            } else if (tokens_.accept("auto_increment")) {
                counter_ = columns_.size();
            } else if (tokens_.accept("generated")) {
                out.set("expression", "generation expression");
            } else if (tokens_.accept("update")) {
                remarks_.push_back("the source sets column " + name +
                                   " at each update; Postgres needs a trigger for that");
            } else {
                tokens_.take();
            }
        }
        // Without a default, an ENUM that is NOT NULL gets its first label.
        const bool has_implicit_default = column->kind == column_kind::enumeration &&
                                          !column->is_nullable && !column->labels.empty() &&
                                          out["default"].is_null() && out["expression"].is_null();
        if (has_implicit_default && column->labels.front().contains('?'))
            out.set("expression", "default");
        else if (has_implicit_default)
            out.set("default", column->labels.front());
        if (!column->labels.empty())
            remarks_.push_back("column " + name + " is an ENUM or SET only in the source");
        columns_.push_back(std::move(out));
    }

    struct index_parts {
        std::vector<std::string> descending;
        tree lengths = tree::object();  // of prefixes, by column
    };

    // Nothing if the list has an expression or a period.
    std::optional<tree> read_columns(index_parts* parts = nullptr) {
        auto out = tree::array();
        if (!tokens_.accept("(")) return std::nullopt;
        do {
            if (!is_at_name()) return std::nullopt;
            const auto name = tokens_.take().text;
            if (tokens_.is("without")) return std::nullopt;
            out.push_back(name);
            if (parts != nullptr && tokens_.accept("("))
                parts->lengths.set(
                    name, base::parse_number<std::int64_t>(tokens_.take().text).value_or(0));
            while (!tokens_.at_end() && (tokens_.depth() > 2 || !tokens_.is(", )"))) {
                if (parts != nullptr && tokens_.is("desc")) parts->descending.push_back(name);
                tokens_.take();
            }
        } while (tokens_.accept(","));
        tokens_.accept(")");
        return out;
    }

    void read_index() {
        const bool is_primary = tokens_.accept("primary");
        const bool is_unique = is_primary || tokens_.accept("unique");
        tokens_.accept("key");
        const auto name = is_at_name() ? tokens_.take().text : "PRIMARY";
        index_parts parts;
        if (auto first = tokens_; counter_ && first.accept("(") &&
                                  first.peek().text == columns_[*counter_]["name"].string())
            is_counter_first_ = true;
        auto columns = read_columns(&parts);
        if (!columns) {
            remarks_.push_back(std::string("the source has the ") + (is_unique ? "unique " : "") +
                               "index " + name + " on an expression or a period");
            return;
        }
        auto index = tree::object({{"name", name},
                                   {"is_primary", is_primary},
                                   {"is_unique", is_unique},
                                   {"descending", tree::array_of(parts.descending)},
                                   {"columns", std::move(*columns)}});
        // An index on the whole column would allow more rows, and fail on long values.
        const bool has_prefix = !parts.lengths.members().empty();
        if (!has_prefix || is_primary) indexes_.push_back(index);
        if (!has_prefix) return;
        index.set("lengths", std::move(parts.lengths));
        prefix_indexes_.push_back(std::move(index));
    }

    void read_constraint() {
        const auto name = tokens_.take().text;
        if (!tokens_.accept("foreign")) {
            remarks_.push_back("the source has the CHECK constraint " + name);
            return;
        }
        tokens_.accept("key");
        auto out =
            tree::object({{"name", name}, {"on_delete", "NO ACTION"}, {"on_update", "NO ACTION"}});
        out.set("columns", read_columns().value_or(tree::array()));
        tokens_.accept("references");
        const auto parent = tokens_.take_table().value_or(table_name());
        out.set("schema", parent.database);
        out.set("table", parent.table);
        out.set("referenced", read_columns().value_or(tree::array()));
        while (tokens_.accept("on")) {
            const auto* const event = tokens_.is("delete") ? "on_delete" : "on_update";
            tokens_.take();
            std::string action;
            while (tokens_.is("cascade set null default restrict no action"))
                action += (action.empty() ? "" : " ") + base::upper(tokens_.take().text);
            // InnoDB refuses the parent's change instead.
            if (action != "SET DEFAULT") out.set(event, action);
        }
        foreign_keys_.push_back(std::move(out));
    }

    token_reader tokens_;
    const table_definition& table_;
    std::vector<tree> columns_;
    std::vector<tree> indexes_;
    std::vector<tree> prefix_indexes_;
    std::vector<tree> foreign_keys_;
    std::vector<std::string> remarks_;
    std::optional<std::size_t> counter_;  // the AUTO_INCREMENT column, in columns_
    bool is_counter_first_ = false;       // in an index
};

}  // namespace

base::json::value read_create_text(token_reader tokens, const table_definition& table) {
    return create_reader(std::move(tokens), table).run();
}

}  // namespace weir::connectors::mysql::verify
