#include "transforms/sql/values/regex_syntax.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "transforms/sql/values/characters.hpp"

namespace weir::transforms::sql {
namespace {

constexpr std::string_view hex_digits = "0123456789abcdefABCDEF";

std::size_t end_of_run(std::string_view text, std::size_t from, std::string_view letters) {
    return std::min(text.find_first_not_of(letters, from), text.size());
}

std::size_t regex_escape_size(std::string_view pattern) {
    const char kind = pattern.size() > 1 ? pattern[1] : '\0';
    const bool is_class = kind == 'p' || kind == 'P';
    if ((is_class || kind == 'x') && pattern.substr(2).starts_with('{'))
        return std::min(pattern.find('}'), pattern.size()) + 1;
    if (is_class) return 3;
    if (kind == 'x') return end_of_run(pattern, 2, hex_digits);
    if (kind == 'u' || kind == 'U') return kind == 'u' ? 6 : 10;
    if (base::is_digit(kind)) return end_of_run(pattern.substr(0, 4), 2, "01234567");
    return 1 + first_character(pattern.substr(1)).size();
}

std::size_t bracket_size(std::string_view pattern) {
    std::size_t at = pattern.starts_with("[^") ? 2 : 1;
    for (const auto first = at; at < pattern.size() && (pattern[at] != ']' || at == first); ++at) {
        const auto name = pattern.substr(at, sizeof "[:xdigit:]");
        if (name.starts_with("[:") && name.contains(":]")) at += name.find(":]") + 1;
        if (pattern[at] == '\\') ++at;
    }
    return at + 1;
}

// (, (?:, (?i:, (?i), (?<name> or (?P<name>
std::size_t group_start_size(std::string_view pattern) {
    if (!pattern.starts_with("(?")) return 1;
    if (pattern.starts_with("(?<=") || pattern.starts_with("(?<!")) return 4;
    if (pattern.starts_with("(?<") || pattern.starts_with("(?P<"))
        return std::min(pattern.find('>'), pattern.size()) + 1;
    return end_of_run(pattern, 2, "imsU-") + 1;
}

struct regex_flags {
    bool is_global = false;
    bool ignores_case = false;
    bool is_literal = false;
    bool is_expanded = false;
    bool stops_at_line_ends = false;  // . and [^a]
    bool anchors_at_lines = false;    // ^ and $

    // False if Postgres has no such flag.
    bool set(char flag) {
        if (flag == 'g') {
            is_global = true;
        } else if (flag == 'i' || flag == 'c') {
            ignores_case = flag == 'i';
        } else if (flag == 'x' || flag == 't') {
            is_expanded = flag == 'x';
        } else if (flag == 'q') {
            is_literal = true;
        } else if (std::string_view("nmpws").contains(flag)) {
            stops_at_line_ends = flag != 'w' && flag != 's';
            anchors_at_lines = flag != 'p' && flag != 's';
        } else {
            return false;
        }
        return true;
    }
};

class regex_translator {
  public:
    regex_translator(const regex_flags& flags, regex_dialect dialect)
        : flags_(flags), is_postgres_(dialect == regex_dialect::postgres) {}

    std::string out;
    std::string_view refusal;
    bool has_lazy_quantifier = false;

    void translate(std::string_view rest) {
        out = flags_.ignores_case ? "(?i)" : "";
        out += flags_.anchors_at_lines ? "(?m)" : "";
        out += flags_.stops_at_line_ends ? "" : "(?s)";
        if (flags_.is_literal) return append_literal(rest);
        while (!rest.empty()) {
            const auto token = first_regex_token(rest);
            rest.remove_prefix(token.size());
            if (token == "\\Q") {
                const auto quoted = rest.substr(0, rest.find("\\E"));
                append_literal(quoted);
                rest.remove_prefix(std::min(quoted.size() + 2, rest.size()));
            } else if (flags_.is_expanded && token == "#") {
                rest.remove_prefix(std::min(rest.find('\n'), rest.size()));
            } else if (!flags_.is_expanded || !base::c_whitespace.contains(token[0])) {
                append_token(token);
            }
        }
        // Postgres runs out of states at about this size.
        constexpr int quantifiers_max = 2000;
        if (quantifiers_ > quantifiers_max) refusal = "regular expression is too complex";
        if (is_postgres_ && has_lazy_quantifier && overrides_greed_)
            refusal = "{1,1} cannot change whether a group is greedy";
    }

  private:
    void append_literal(std::string_view text) {
        for (const char each : text) {
            if (std::string_view("\\^$.|?*+()[]{}").contains(each)) out += '\\';
            out += each;
        }
    }

    void append_token(std::string_view token) {
        if (repetition_of(token)) {
            ++quantifiers_;
            has_lazy_quantifier = has_lazy_quantifier || (token.size() > 1 && token.ends_with('?'));
            overrides_greed_ = overrides_greed_ || token.starts_with("{1,1}");
        }
        if (token[0] == '\\') return append_escape(token);
        if (token[0] == '[' && is_postgres_) return append_bracket(token);
        const bool is_named = token.starts_with("(?<") && token.ends_with('>');
        out += is_named ? "(?P" : "";
        out += token.substr(is_named ? 2 : 0);
    }

    void append_escape(std::string_view token) {
        const char kind = token.size() > 1 ? token[1] : '\0';
        const bool is_code = kind == 'u' || kind == 'U' || (kind == 'x' && is_postgres_);
        if (kind == 'C') refusal = "invalid escape sequence: \\C";
        if (is_code && !token.contains('{')) {
            out.append("\\x{").append(token.substr(2)).append("}");
        } else {
            out += kind == 'y'   ? "\\b"
                   : kind == 'Y' ? "\\B"
                   : kind == 'Z' ? "\\z"
                   : kind == 'e' ? "\\x{1b}"
                                 : token;
        }
    }

    void append_bracket(std::string_view token) {
        const bool excludes_line_end = flags_.stops_at_line_ends && token.starts_with("[^");
        if (token.contains(".]") && token.substr(1).starts_with("[."))
            refusal = "collating elements are not supported";
        if (token.contains("=]") && token.substr(1).starts_with("[="))
            refusal = "equivalence classes are not supported";
        while (!token.empty()) {
            const bool is_escape = token[0] == '\\';
            const auto part = token.substr(0, is_escape ? regex_escape_size(token) : 1);
            if (excludes_line_end && token == "-]") out += '\\';
            if (excludes_line_end && token == "]") out += "\\n";
            is_escape ? append_escape(part) : void(out += part);
            token.remove_prefix(part.size());
        }
    }

    regex_flags flags_;
    bool is_postgres_;
    int quantifiers_ = 0;
    bool overrides_greed_ = false;
};

}  // namespace

std::string_view first_regex_token(std::string_view pattern) {
    if (pattern[0] == '\\') return pattern.substr(0, regex_escape_size(pattern));
    if (pattern[0] == '[') return pattern.substr(0, bracket_size(pattern));
    if (pattern[0] == '(') return pattern.substr(0, group_start_size(pattern));
    const auto size = pattern[0] == '{' ? end_of_run(pattern, 1, "0123456789,") + 1 : 1;
    if (!repetition_of(pattern.substr(0, size))) return first_character(pattern);
    const bool is_lazy = pattern.size() > size && pattern[size] == '?';
    return pattern.substr(0, is_lazy ? size + 1 : size);
}

std::optional<repetition> repetition_of(std::string_view token) {
    if (token[0] == '*' || token[0] == '+') return repetition{token[0] == '+' ? 1 : 0, -1};
    if (token[0] == '?') return repetition{0, 1};
    if (!skip_prefix(token, '{')) return std::nullopt;
    const auto least = take_digit_run(token);
    const auto most = skip_prefix(token, ',') ? take_digit_run(token) : least;
    // RE2 takes braces with any other content for literal text.
    const auto is_count = [](std::string_view digits) {
        return digits.size() <= 1 || (digits.size() < 10 && digits[0] != '0');
    };
    if (least.empty() || !token.starts_with('}') || !is_count(least) || !is_count(most))
        return std::nullopt;
    return repetition{static_cast<int>(value_of_digits(least)),
                      most.empty() ? -1 : static_cast<int>(value_of_digits(most))};
}

std::expected<translated_regex, std::string> compile_regex(std::string_view pattern,
                                                           std::string_view flags,
                                                           regex_dialect dialect) {
    constexpr std::size_t pattern_bytes_max = 1 << 20;
    const std::string invalid = "invalid regular expression";
    if (pattern.size() > pattern_bytes_max)
        return std::unexpected(invalid + ": it is longer than 1 MiB");
    regex_flags all;
    for (const char each : flags) {
        if (!all.set(each)) return std::unexpected(invalid + " option: \"" + each + "\"");
    }
    if (dialect == regex_dialect::postgres && !all.is_literal && pattern.starts_with("(?")) {
        const auto end = end_of_run(pattern, 2, "cimnpqstwx");
        if (end > 2 && pattern.substr(end).starts_with(')')) {
            for (const char each : pattern.substr(2, end - 2))
                all.set(each);
            pattern.remove_prefix(end + 1);
        }
    }
    regex_translator translator(all, dialect);
    translator.translate(pattern);
    if (!translator.refusal.empty())
        return std::unexpected(invalid + ": " + std::string(translator.refusal));
    const bool is_longest = dialect == regex_dialect::postgres && !translator.has_lazy_quantifier;
    auto made = base::regex::compile(translator.out, {.prefers_longest = is_longest});
    if (made) return translated_regex{std::move(translator.out), std::move(*made), all.is_global};
    // RE2's message can quote the whole translation. The user knows only the pattern.
    auto message = std::move(made.error().message);
    if (message.ends_with(translator.out))
        message.replace(message.size() - translator.out.size(), translator.out.size(), pattern);
    return std::unexpected(invalid + ": " + message);
}

}  // namespace weir::transforms::sql
