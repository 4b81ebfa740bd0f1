#include "connectors/mysql/binlog/tokens.hpp"

#include <algorithm>
#include <utility>

#include "base/text/ascii.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::uint64_t ansi_quotes_mode = 1U << 2U;
constexpr std::uint64_t mssql_mode = 1U << 10U;
constexpr std::string_view no_break_space = "\xc2\xa0";

bool is_word_letter(char letter) {
    return base::is_alphanumeric(letter) || letter == '_' || letter == '$' ||
           static_cast<unsigned char>(letter) >= 0x80;
}

// A space or a control character must follow the dashes. Those of Latin-1 are U+0080 to U+00A0.
bool begins_dash_comment(std::string_view text) {
    if (!text.starts_with("--")) return false;
    const auto byte = [&](std::size_t at) {
        return at < text.size() ? static_cast<unsigned char>(text[at]) : 0;
    };
    return byte(2) <= ' ' || byte(2) == 0x7f || (byte(2) == 0xc2 && byte(3) <= 0xa0);
}

char unescaped(char letter) {
    constexpr std::pair<char, char> escapes[] = {{'0', '\0'}, {'n', '\n'}, {'r', '\r'},
                                                 {'t', '\t'}, {'b', '\b'}, {'Z', '\x1a'}};
    const auto* found = std::ranges::find(escapes, letter, &std::pair<char, char>::first);
    return found == std::end(escapes) ? letter : found->second;
}

}  // namespace

token_reader::token_reader(std::string_view text, std::uint64_t sql_mode, std::string_view database,
                           dialect syntax)
    : rest_(text), sql_mode_(sql_mode), database_(database), syntax_(syntax), next_(read()) {}

void token_reader::choose_escapes() {
    const auto is_well_formed = [](token_reader tokens) {
        while (!tokens.at_end() && !tokens.is("\\"))
            tokens.take();
        return tokens.at_end() && !tokens.has_open_quote();
    };
    if (!rest_.contains('\\') || is_well_formed(*this)) return;
    auto other = *this;
    other.sql_mode_ ^= no_backslash_escapes_mode;
    if (is_well_formed(other)) sql_mode_ = other.sql_mode_;
}

void token_reader::skip_comments() {
    const auto skip_past = [&](std::string_view end, std::size_t from) {
        const auto at = rest_.find(end, from);
        rest_.remove_prefix(at == rest_.npos ? rest_.size() : at + end.size());
    };
    while (!rest_.empty()) {
        if (static_cast<unsigned char>(rest_.front()) <= ' ') {
            rest_.remove_prefix(1);
        } else if (syntax_.is_converted && rest_.starts_with(no_break_space)) {
            rest_.remove_prefix(no_break_space.size());
        } else if (rest_.starts_with("/*!") || (syntax_.is_mariadb && rest_.starts_with("/*M!"))) {
            // The server logs those that it has not executed as plain comments.
            skip_past("!", 2);
            while (!rest_.empty() && base::is_digit(rest_.front()))
                rest_.remove_prefix(1);
            is_in_comment_ = true;
        } else if (is_in_comment_ && rest_.starts_with("*/")) {
            rest_.remove_prefix(2);
            is_in_comment_ = false;
        } else if (rest_.starts_with("/*")) {
            skip_past("*/", 2);
        } else if (begins_dash_comment(rest_) || rest_.front() == '#') {
            skip_past("\n", 1);
        } else {
            return;
        }
    }
}

token_reader::token token_reader::read_quoted(char quote) {
    const bool is_name =
        quote == '`' || quote == ']' || (quote == '"' && (sql_mode_ & ansi_quotes_mode) != 0);
    const bool has_escapes = !is_name && (sql_mode_ & no_backslash_escapes_mode) == 0;
    token out = {is_name ? kind::quoted_name : kind::string};
    std::size_t at = 1;
    for (; at < rest_.size(); ++at) {
        const bool has_next = at + 1 < rest_.size();
        if (rest_[at] == '\\' && has_escapes && has_next)
            out.text += unescaped(rest_[++at]);
        else if (rest_[at] != quote)
            out.text += rest_[at];
        else if (has_next && rest_[at + 1] == quote)
            out.text += rest_[++at];
        else
            break;
    }
    has_open_quote_ = at >= rest_.size();
    rest_.remove_prefix(std::min(at + 1, rest_.size()));
    return out;
}

token_reader::token token_reader::read() {
    skip_comments();
    if (rest_.empty()) return {};
    if (std::string_view("`'\"").contains(rest_.front())) return read_quoted(rest_.front());
    if (rest_.front() == '[' && (sql_mode_ & mssql_mode) != 0) return read_quoted(']');
    auto size =
        static_cast<std::size_t>(std::ranges::find_if_not(rest_, is_word_letter) - rest_.begin());
    if (syntax_.is_converted) size = std::min(size, rest_.substr(0, size).find(no_break_space));
    token out = {size > 0 ? kind::word : kind::symbol,
                 std::string(rest_.substr(0, std::max<std::size_t>(size, 1)))};
    rest_.remove_prefix(out.text.size());
    return out;
}

token_reader::token token_reader::take() {
    if (next_.is == kind::symbol) depth_ += next_.text == "(" ? 1 : next_.text == ")" ? -1 : 0;
    return std::exchange(next_, read());
}

bool token_reader::is(std::string_view words) const {
    if (next_.is != kind::word && next_.is != kind::symbol) return false;
    while (!words.empty()) {
        const auto word = words.substr(0, words.find(' '));
        if (base::equals_ignoring_case(word, next_.text)) return true;
        words.remove_prefix(std::min(word.size() + 1, words.size()));
    }
    return false;
}

bool token_reader::accept(std::string_view words) {
    if (!is(words)) return false;
    take();
    return true;
}

void token_reader::skip(std::string_view words) {
    while (is(words))
        take();
}

void token_reader::skip_number() {
    while (is("+ - .") || (next_.is == kind::word && base::is_digit(next_.text.front())))
        take();
}

bool token_reader::find(std::string_view words) {
    const int level = depth_;
    while (!at_end() && (depth_ > level || !is(words)))
        take();
    return !at_end();
}

std::optional<table_name> token_reader::take_table() {
    // A string is a name here, because the logged sql_mode may lack ANSI_QUOTES.
    const auto is_name = [&] { return next_.is != kind::end && next_.is != kind::symbol; };
    accept(".");  // MariaDB reads .t as a table of the default database
    if (!is_name()) return std::nullopt;
    auto first = take().text;
    if (!accept(".") || !is_name()) return table_name{std::string(database_), std::move(first)};
    return table_name{std::move(first), take().text};
}

std::string token_reader::take_column() {
    // After a leading dot, the next dot begins another name.
    if (accept(".")) return take().text;
    auto out = take().text;
    while (accept("."))
        out = take().text;
    return out;
}

}  // namespace weir::connectors::mysql
