#include "connect/cdc/requests/condition.hpp"

#include <algorithm>
#include <utility>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"

namespace weir::connect::cdc {
namespace {

// The meaning of a letter after a backslash in MySQL.
std::string unescaped(char letter) {
    // LIKE needs the backslash of these.
    if (letter == '%' || letter == '_') return {'\\', letter};
    constexpr std::string_view letters = "0bnrtZ";
    constexpr char controls[] = {'\0', '\b', '\n', '\r', '\t', '\x1a'};
    const auto index = letters.find(letter);
    return {index == letters.npos ? letter : controls[index]};
}

class condition_writer {
  public:
    using token = std::expected<std::string, std::string>;

    condition_writer(std::string_view text, const condition_syntax& syntax, const relation& table,
                     const column_test& is_hidden)
        : rest_(base::trim(text)), syntax_(syntax), table_(table), is_hidden_(is_hidden) {}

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
    static constexpr std::string_view constants =
        "null true false end current_date current_timestamp localtimestamp";
    static constexpr std::string_view conditionals = "coalesce nullif greatest least";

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
        if (first != '\'' && first != syntax_.name_quote) return take_symbol();
        auto quoted = take_quoted(first);
        if (!quoted) return quoted;
        return first == syntax_.name_quote ? column_named(*quoted) : syntax_.literal(*quoted);
    }

    std::string take_number() {
        auto out = take_while(base::is_digit);
        if (!rest_.starts_with('.')) return out;
        rest_.remove_prefix(1);
        return out + "." + take_while(base::is_digit);
    }

    token take_quoted(char quote) {
        const bool has_escapes = syntax_.has_backslash_escapes && quote != syntax_.name_quote;
        std::string out;
        for (std::size_t at = 1; at < rest_.size(); ++at) {
            const char letter = rest_[at];
            if (letter == '\\' && has_escapes && at + 1 < rest_.size()) {
                out += unescaped(rest_[++at]);
            } else if (letter != quote || rest_.substr(++at).starts_with(quote)) {
                out += letter;
            } else {
                rest_.remove_prefix(at);
                return out;
            }
        }
        return std::unexpected("a quote is not closed");
    }

    token take_symbol() {
        if (rest_.starts_with("--") || rest_.starts_with("/*"))
            return std::unexpected("comments are not allowed");
        for (const auto each : base::split(syntax_.symbols, ' ')) {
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
        if (lists(syntax_.keywords, word) || (word == "between" && follows_value)) {
            ends_value_ = word == "not" && follows_value;
            return word;
        }
        if (lists("select table exists", word))
            return std::unexpected("subqueries are not allowed");
        if (word == "cast" && next_is('('))
            return std::unexpected("write value::type instead of CAST");
        if (word == "interval" && !syntax_.interval_units.empty()) return take_interval();
        if (next_is('\'')) return type_named(word);
        if (next_is('(') && lists(conditionals, word)) return word;
        if (next_is('(') && lists(syntax_.functions, word)) {
            // With a blank before the parenthesis, MySQL takes NOW for a stored function.
            rest_ = base::trim(rest_);
            const auto parenthesis = take_symbol().value_or("");
            return std::string(syntax_.function_prefix) + word + parenthesis;
        }
        return column_named(word);
    }

    token take_interval() {
        rest_ = base::trim(rest_);
        const auto count = take_while(base::is_digit);
        rest_ = base::trim(rest_);
        const auto unit = base::lower(take_while(is_in_word));
        if (!count.empty() && lists(syntax_.interval_units, unit))
            return "interval " + count + " " + unit;
        return std::unexpected("INTERVAL needs a whole number and one of these units: " +
                               std::string(syntax_.interval_units));
    }

    token type_named(const std::string& name) const {
        if (lists(syntax_.types, name)) return name;
        return std::unexpected("\"" + name +
                               "\" is not among the types: " + std::string(syntax_.types));
    }

    token column_named(const std::string& name) const {
        // In these places, the server would take the name for that of a function or type.
        if (next_is('(') || next_is('\'')) {
            return std::unexpected("\"" + name +
                                   "\" is not among the functions: " + std::string(conditionals) +
                                   " " + std::string(syntax_.functions));
        }
        const auto found = std::ranges::find_if(table_.columns, [&](const column& each) {
            return syntax_.ignores_case ? base::equals_ignoring_case(each.name, name)
                                        : each.name == name;
        });
        if (found == table_.columns.end())
            return std::unexpected("\"" + name + "\" is not a captured column");
        if (is_hidden_ && is_hidden_(table_, *found))
            return std::unexpected("a column rule hides the column \"" + name + "\"");
        return syntax_.identifier(found->name);
    }

    std::string_view rest_;
    const condition_syntax& syntax_;
    const relation& table_;
    const column_test& is_hidden_;
    int depth_ = 0;
    bool needs_type_ = false;
    bool ends_value_ = false;  // of the last token, not counting NOT
};

}  // namespace

std::expected<std::string, std::string> write_condition(std::string_view text,
                                                        const condition_syntax& syntax,
                                                        const relation& table,
                                                        const column_test& is_hidden) {
    return condition_writer(text, syntax, table, is_hidden).write();
}

}  // namespace weir::connect::cdc
