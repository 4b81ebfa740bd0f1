#include "connectors/postgres/source/snapshot/condition.hpp"

#include <algorithm>
#include <utility>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "connectors/postgres/database/connection.hpp"

namespace weir::connectors::postgres {
namespace {

class condition_writer {
  public:
    using token = std::expected<std::string, std::string>;

    condition_writer(std::string_view text, const relation& table, const column_test& is_hidden)
        : rest_(base::trim(text)), table_(table), is_hidden_(is_hidden) {}

    token write() {
        if (rest_.empty()) return std::unexpected("it is empty");
        if (rest_.size() > bytes_max)
            return std::unexpected("it is longer than " + std::to_string(bytes_max) + " bytes");
        if (rest_.contains('\0')) return std::unexpected("it contains a NUL character");
        std::string out = "(";
        for (; !rest_.empty() && depth_ >= 0; rest_ = base::trim(rest_)) {
            auto next = take_token();
            if (!next) return next;
            out.append(" ").append(*next);
        }
        if (depth_ != 0) return std::unexpected("its parentheses do not match");
        return out + " )";
    }

  private:
    static constexpr std::size_t bytes_max = 16384;
    // Postgres never takes these words for the name of a column or table.
    static constexpr std::string_view keywords =
        "and or not is in like ilike distinct from any all array case when then else";
    static constexpr std::string_view constants =
        "null true false end current_date current_timestamp localtimestamp";
    static constexpr std::string_view conditionals = "coalesce nullif greatest least";
    static constexpr std::string_view functions =
        "abs ceil floor mod round length lower upper left right substr starts_with now date "
        "date_part date_trunc";
    static constexpr std::string_view types =
        "bool boolean smallint int integer bigint int2 int4 int8 numeric real float4 float8 text "
        "varchar bytea uuid date time timestamp timestamptz interval json jsonb inet";
    // Longer ones come first.
    static constexpr std::string_view symbols =
        "->> -> :: <> != <= >= @> <@ && || = < > + - * / % ? , ( ) [ ]";

    static bool lists(std::string_view list, std::string_view word) {
        return std::ranges::count(base::split(list, ' '), word) > 0;
    }
    static bool is_in_word(char letter) {
        return base::is_alphanumeric(letter) || letter == '_' ||
               static_cast<unsigned char>(letter) >= 0x80;
    }
    bool next_is(char letter) const { return base::trim(rest_).starts_with(letter); }

    std::string take_while(bool (*fits)(char)) {
        std::string out(rest_.begin(), std::ranges::find_if_not(rest_, fits));
        rest_.remove_prefix(out.size());
        return out;
    }

    token take_token() {
        const char first = rest_.front();
        const bool follows_value = std::exchange(ends_value_, true);
        if (std::exchange(needs_type_, false))
            return type_named(base::lower(take_while(is_in_word)));
        if (base::is_digit(first)) return take_number();
        if (is_in_word(first)) return take_word(follows_value);
        if (first != '\'' && first != '"') return take_symbol();
        auto quoted = take_quoted(first);
        if (!quoted) return quoted;
        return first == '"' ? column_named(*quoted) : connection::literal(*quoted);
    }

    std::string take_number() {
        auto out = take_while(base::is_digit);
        if (!rest_.starts_with('.')) return out;
        rest_.remove_prefix(1);
        return out + "." + take_while(base::is_digit);
    }

    token take_quoted(char quote) {
        for (std::string out;; out += quote) {
            const auto end = rest_.find(quote, 1);
            if (end == rest_.npos) return std::unexpected("a quote is not closed");
            out += rest_.substr(1, end - 1);
            rest_.remove_prefix(end + 1);
            if (!rest_.starts_with(quote)) return out;
        }
    }

    token take_symbol() {
        if (rest_.starts_with("--") || rest_.starts_with("/*"))
            return std::unexpected("comments are not allowed");
        for (const auto each : base::split(symbols, ' ')) {
            if (!rest_.starts_with(each)) continue;
            rest_.remove_prefix(each.size());
            if (each == "(") ++depth_;
            if (each == ")") --depth_;
            needs_type_ = each == "::";
            ends_value_ = each == ")" || each == "]";
            return std::string(each);
        }
        return std::unexpected("\"" + std::string(1, rest_.front()) + "\" is not allowed");
    }

    token take_word(bool follows_value) {
        auto word = base::lower(take_while(is_in_word));
        if (lists(constants, word)) return word;
        // Anywhere else, BETWEEN would be the name of a column.
        if (lists(keywords, word) || (word == "between" && follows_value)) {
            ends_value_ = word == "not" && follows_value;
            return word;
        }
        if (lists("select table exists", word))
            return std::unexpected("subqueries are not allowed");
        if (word == "cast" && next_is('('))
            return std::unexpected("write value::type instead of CAST");
        if (next_is('\'')) return type_named(word);
        if (next_is('(') && lists(conditionals, word)) return word;
        if (next_is('(') && lists(functions, word)) return "pg_catalog." + word;
        return column_named(word);
    }

    static token type_named(const std::string& name) {
        if (lists(types, name)) return name;
        return std::unexpected("\"" + name + "\" is not among the types: " + std::string(types));
    }

    token column_named(const std::string& name) const {
        // In these places, Postgres would take the name for that of a function or type.
        if (next_is('(') || next_is('\'')) {
            return std::unexpected("\"" + name + "\" is not among the functions: " +
                                   std::string(conditionals) + " " + std::string(functions));
        }
        const auto found = std::ranges::find(table_.columns, name, &column::name);
        if (found == table_.columns.end())
            return std::unexpected("\"" + name + "\" is not a captured column");
        if (is_hidden_ && is_hidden_(table_, *found))
            return std::unexpected("a column rule hides the column \"" + name + "\"");
        return connection::identifier(name);
    }

    std::string_view rest_;
    const relation& table_;
    const column_test& is_hidden_;
    int depth_ = 0;
    bool needs_type_ = false;
    bool ends_value_ = false;  // of the last token, not counting NOT
};

}  // namespace

std::expected<std::string, std::string> sql_of_condition(std::string_view text,
                                                         const relation& table,
                                                         const column_test& is_hidden) {
    return condition_writer(text, table, is_hidden).write();
}

bool is_error_of_condition(std::string_view sqlstate) {
    const auto kind = sqlstate.substr(0, 2);
    // An administrator can grant a missing privilege.
    if (kind == "42") return sqlstate != "42501";
    return kind == "0A" || kind == "22" || kind == "23" || kind == "54";
}

}  // namespace weir::connectors::postgres
