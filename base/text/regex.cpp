#include "base/text/regex.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <vector>

namespace weir::base {
namespace {

re2::StringPiece to_piece(std::string_view text) {
    return {text.data(), text.size()};
}

std::string java_message_of(const RE2& failed) {
    switch (failed.error_code()) {
        case RE2::ErrorBadEscape:
            return "invalid escape sequence";
        case RE2::ErrorBadCharClass:
            return "invalid character class";
        case RE2::ErrorBadCharRange:
            return "invalid character class range";
        case RE2::ErrorMissingBracket:
            return "missing closing ]";
        case RE2::ErrorMissingParen:
            return "missing closing )";
        case RE2::ErrorTrailingBackslash:
            return "trailing backslash at end of expression";
        case RE2::ErrorRepeatArgument:
            return "missing argument to repetition operator";
        case RE2::ErrorRepeatSize:
            return "invalid repeat count";
        case RE2::ErrorRepeatOp:
            return "invalid nested repetition operator";
        case RE2::ErrorBadPerlOp:
            return "invalid or unsupported Perl syntax";
        case RE2::ErrorBadNamedCapture:
            return "invalid named capture";
        case RE2::ErrorPatternTooLarge:
            return "expression too large";
        default:
            return "regexp/syntax: internal error";
    }
}

}  // namespace

struct regex::compiled : RE2 {
    using RE2::RE2;
};

std::expected<regex, regex_error> regex::compile(std::string_view pattern,
                                                 const regex_options& options) {
    RE2::Options settings(RE2::Quiet);
    settings.set_case_sensitive(!options.ignores_case);
    settings.set_dot_nl(options.dot_matches_newline);
    settings.set_literal(options.is_literal);
    settings.set_longest_match(options.prefers_longest);
    settings.set_max_mem(options.memory_bytes_max);
    if (options.matches_bytes) settings.set_encoding(RE2::Options::EncodingLatin1);
    regex out;
    out.compiled_ = std::make_shared<const compiled>(to_piece(pattern), settings);
    if (out.compiled_->ok()) return out;
    return std::unexpected(regex_error{.message = out.compiled_->error(),
                                       .java_message = java_message_of(*out.compiled_)});
}

bool regex::matches_whole(std::string_view text) const {
    return RE2::FullMatch(to_piece(text), *compiled_);
}

bool regex::matches_part(std::string_view text) const {
    return RE2::PartialMatch(to_piece(text), *compiled_);
}

bool regex::find(std::string_view text, std::size_t from, std::span<std::string_view> groups,
                 std::size_t until) const {
    until = std::min(until, text.size());
    if (from > until) return false;
    // Usual patterns need no allocation.
    std::array<re2::StringPiece, 16> few;
    std::vector<re2::StringPiece> many(groups.size() > few.size() ? groups.size() : 0);
    auto* const pieces = many.empty() ? few.data() : many.data();
    const auto count = static_cast<int>(groups.size());
    if (!compiled_->Match(to_piece(text), from, until, RE2::UNANCHORED, pieces, count))
        return false;
    for (std::size_t index = 0; index < groups.size(); ++index)
        groups[index] = {pieces[index].data(), pieces[index].size()};
    return true;
}

std::size_t regex::group_count() const {
    return static_cast<std::size_t>(compiled_->NumberOfCapturingGroups());
}

const std::map<int, std::string>& regex::group_names() const {
    return compiled_->CapturingGroupNames();
}

std::string with_python_group_names(std::string_view pattern) {
    std::string out;
    bool in_class = false;
    for (std::size_t at = 0; at < pattern.size(); ++at) {
        const auto rest = pattern.substr(at);
        const bool looks_behind = rest.starts_with("(?<=") || rest.starts_with("(?<!");
        out += rest[0];
        if (rest[0] == '\\' && rest.size() > 1) {
            out += pattern[++at];
        } else if (rest[0] == '[' || rest[0] == ']') {
            in_class = rest[0] == '[';
        } else if (!in_class && !looks_behind && rest.starts_with("(?<")) {
            out += "?P<";
            at += 2;
        }
    }
    return out;
}

}  // namespace weir::base
