#include "config/secrets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"

namespace weir::config {
namespace {

constexpr std::string_view scheme_mark = "://";

// Letters and digits, in lower case: "X-Api-Key" as "xapikey".
std::string bare(std::string_view name) {
    std::string out;
    for (const char each : name) {
        if (!base::is_alphanumeric(each)) continue;
        out += base::lower(each);
    }
    return out;
}

bool has_one_of(std::string_view name, std::span<const std::string_view> words) {
    return std::ranges::any_of(words, [&](auto each) { return name.contains(each); });
}

// What is about a secret and is none: where it is, how it is got.
bool names_place(std::string_view name) {
    constexpr std::array<std::string_view, 14> ends{
        "url",      "uri",  "endpoint", "host", "port",      "user",       "username",
        "location", "type", "file",     "path", "timeoutms", "lifetimems", "credentialssource"};
    return std::ranges::any_of(ends, [&](auto each) { return name.ends_with(each); });
}

// In a variable's name these are about nothing else.
constexpr std::array<std::string_view, 7> plain_words{"password", "passwd",     "passphrase", "pwd",
                                                      "secret",   "credential", "apikey"};
constexpr std::array<std::string_view, 12> option_words{
    "token",      "authorization", "cookie", "signature", "accesskey", "privatekey",
    "accountkey", "keystorekey",   "keypem", "jaas",      "salt",      "userinfo"};
constexpr std::array<std::string_view, 5> variable_words{"key", "pass", "pw", "auth", "private"};

// A variable has fewer words than an option, and most that have these are secrets. `from` is
// "env:NAME" or "file:path".
bool source_names_secret(std::string_view from) {
    const auto name = bare(from.substr(from.find(':') + 1));
    if (has_one_of(name, plain_words)) return true;
    const bool likely = has_one_of(name, option_words) || has_one_of(name, variable_words);
    return likely && (from.starts_with("file:") || !names_place(name));
}

// "ghp_16C7e42F292c6912E7710c838347Ae178B4a", a UUID: nobody calls a host or a topic so.
bool looks_like_token(std::string_view word) {
    constexpr std::size_t shortest = 16;
    const bool mixed =
        std::ranges::any_of(word, base::is_digit) && std::ranges::any_of(word, base::is_letter);
    if (word.size() < shortest || !mixed) return false;
    std::size_t run = 0;
    std::size_t longest = 0;
    for (const char each : word) {
        run = base::is_alphanumeric(each) ? run + 1 : 0;
        longest = std::max(longest, run);
    }
    constexpr std::size_t uuid_size = 36;
    const bool is_uuid = word.size() == uuid_size && std::ranges::count(word, '-') == 4;
    return longest >= shortest || is_uuid;
}

// "host", "host:5432", "[::1]:80", and several of them, as libpq has them.
bool is_authority(std::string_view text) {
    return std::ranges::all_of(base::split(text, ','), [](std::string_view one) {
        if (one.starts_with('[')) one.remove_prefix(std::min(one.find(']'), one.size()));
        const auto colon = one.find(':');
        const auto port = colon == one.npos ? std::string_view() : one.substr(colon + 1);
        return std::ranges::all_of(port, base::is_digit);
    });
}

// Whether what looks like a host with a port is a user with the beginning of a password, which ends
// in the character at `stop`: "me:12#34@host", "me:12/34@host:80". The last @ is at `last`.
bool is_cut_short(std::string_view text, std::size_t stop, std::size_t last) {
    if (stop >= last || text.substr(stop, last - stop).contains(scheme_mark)) return false;
    if (text[stop] == '#') return true;  // a path may have an @, what is behind a # is not sent
    auto host = text.substr(last + 1);
    host = host.substr(0, host.find_first_of("/?#"));
    const auto port = host.substr(std::min(host.rfind(':'), host.size() - 1) + 1);
    return !host.empty() && !port.empty() && host.contains(':') &&
           std::ranges::all_of(port, base::is_digit);
}

// Where a URL has its password.
struct login {
    std::size_t begin = 0;
    std::size_t end = 0;  // the @ behind it
    char culprit = 0;     // what should have been percent-encoded, when something should
};

// `begin` is behind "://". The characters that end the user's part are those of who reads the URL:
// libpq goes on over # and ?, and to the first @.
std::optional<login> login_of(std::string_view text, std::size_t begin, bool is_postgres) {
    const auto ends = is_postgres ? std::string_view("/") : std::string_view("/?#");
    const auto stop = std::min(text.find_first_of(ends, begin), text.size());
    const auto authority = text.substr(begin, stop - begin);
    const auto last = text.rfind('@');
    if (last == text.npos || last < begin) return std::nullopt;
    const auto colon = text.find(':', begin);
    if (colon == text.npos || colon > last) return std::nullopt;
    login out{.begin = colon + 1, .end = last};
    const auto at = authority.rfind('@');
    if (at == authority.npos) {
        if (is_authority(authority) && !is_cut_short(text, stop, last)) return std::nullopt;
        out.culprit = text[stop];
        return out;
    }
    if (colon - begin > at) return std::nullopt;
    out.end = begin + at;
    if (is_postgres && authority.find('@') != at) out.culprit = '@';
    if (!is_postgres && authority.substr(0, at).contains(' ')) out.culprit = ' ';
    return out;
}

bool is_scheme(std::string_view text) {
    return !text.empty() && base::is_letter(text.front()) &&
           std::ranges::all_of(text, [](char each) {
               return base::is_alphanumeric(each) || each == '+' || each == '-' || each == '.' ||
                      each == '_';
           });
}

// Of the URL whose "://" is at `mark`.
std::optional<login> login_at(std::string_view text, std::size_t mark) {
    const auto scheme = text.substr(0, mark);
    return login_of(text, mark + scheme_mark.size(),
                    scheme.ends_with("postgresql") || scheme.ends_with("postgres"));
}

// The password of "me:secret@host:9200". A voter "1@a:9093" or a principal "User:me@corp" has none.
std::optional<text_span> bare_login(std::string_view text) {
    const auto colon = text.find(':');
    const auto at = text.rfind('@');
    if (at == text.npos || colon > text.find('@') || text.contains(scheme_mark))
        return std::nullopt;
    if (text.find_first_of(" \t\r\n=") < colon) return std::nullopt;
    const auto host = text.substr(at + 1, text.find_first_of("/?", at) - at - 1);
    if (!host.contains(':') || !is_authority(host)) return std::nullopt;
    return text_span{colon + 1, at - colon - 1};
}

void add_logins(std::string_view text, std::vector<std::string>& into) {
    if (const auto found = bare_login(text); found && found->size > 0) {
        into.emplace_back(text.substr(found->begin, found->size));
        into.emplace_back(text.substr(found->begin - 1, found->size + 2));
    }
    for (auto at = text.find(scheme_mark); at != text.npos; at = text.find(scheme_mark, at + 1)) {
        const auto begin = at + scheme_mark.size();
        const auto found = login_at(text, at);
        if (!found) continue;
        // Also with what is around it: a password that is a common word stays visible elsewhere.
        into.emplace_back(text.substr(found->begin, found->end - found->begin));
        into.emplace_back(text.substr(found->begin - 1, found->end - found->begin + 2));
        // Or it has an @ and a / of its own, and goes on to the last @.
        const auto word =
            text.substr(0, std::min(text.find_first_of(" \t\r\n", begin), text.size()));
        into.emplace_back(text.substr(found->begin, word.rfind('@') - found->begin));
    }
}

struct named_value {
    std::string text;
    std::size_t end = 0;  // where it ends, with its quotes
};

// The value behind a =: in quotes with \ before what it has of them, or up to what ends it.
named_value value_at(std::string_view text, std::size_t begin) {
    const char quote = begin < text.size() ? text[begin] : '\0';
    if (quote != '"' && quote != '\'') {
        const auto end = std::min(text.find_first_of(" \t\r\n&;,", begin), text.size());
        return {.text = std::string(text.substr(begin, end - begin)), .end = end};
    }
    named_value out;
    auto at = begin + 1;
    for (; at < text.size() && text[at] != quote; ++at) {
        if (text[at] == '\\' && at + 1 < text.size()) ++at;
        out.text += text[at];
    }
    out.end = std::min(at + 1, text.size());
    return out;
}

// In a URL's query these are secrets, too.
bool names_parameter(std::string_view name) {
    constexpr std::array<std::string_view, 6> all{"key", "sig", "auth", "pass", "pw", "code"};
    return std::ranges::find(all, name) != all.end();
}

// Where the name at the end of `before` begins, if it is that of a secret.
std::optional<std::size_t> secret_name_in(std::string_view before, bool is_url) {
    while (!before.empty() && base::is_whitespace(before.back()))
        before.remove_suffix(1);
    auto begin = before.size();
    while (begin > 0 && (base::is_alphanumeric(before[begin - 1]) || before[begin - 1] == '_' ||
                         before[begin - 1] == '.' || before[begin - 1] == '-'))
        --begin;
    const auto name = before.substr(begin);
    if (names_secret(name) || (is_url && names_parameter(name))) return begin;
    return std::nullopt;
}

// The value at `begin`, without its quotes. Only a blank ends a bare value of a DSN.
text_span value_span(std::string_view text, std::size_t begin, bool is_url) {
    const auto first = text.substr(begin, 1);
    const bool is_quoted = !is_url && (first == "'" || first == "\"");
    const auto ends = is_quoted ? first : is_url ? "&" : base::whitespace;
    if (is_quoted) ++begin;
    auto end = begin;
    while (end < text.size() && !ends.contains(text[end]))
        end += text[end] == '\\' ? 2 : 1;
    return {begin, std::min(end, text.size()) - begin};
}

// "name": "value", as in the fixed part of a request's body.
void add_json_spans(std::string_view text, std::vector<text_span>& into) {
    for (auto at = text.find(':', 1); at != text.npos; at = text.find(':', at + 1)) {
        const auto name_end = text.find_last_not_of(base::whitespace, at - 1);
        const auto first = text.find_first_not_of(" \t\r\n[", at + 1);
        if (name_end == text.npos || first == text.npos || text[name_end] != '"') continue;
        if (!secret_name_in(text.substr(0, name_end), false)) continue;
        const auto digits_end = std::min(text.find_first_not_of("0123456789", first), text.size());
        const auto span = text[first] == '"' ? value_span(text, first, false)
                                             : text_span{first, digits_end - first};
        // A short number is a count, as in "max_tokens": 100.
        if (span.size < (text[first] == '"' ? 1U : 6U)) continue;
        into.push_back(span);
        at = span.begin + span.size;
        if (!text.substr(name_end, first - name_end).contains('[')) continue;
        // The further strings of a list.
        for (auto next = text.find_first_not_of(" \t\r\n,", at + 1);
             next != text.npos && text[next] == '"';
             next = text.find_first_not_of(" \t\r\n,", at + 1)) {
            const auto item = value_span(text, next, false);
            if (item.size > 0) into.push_back(item);
            at = item.begin + item.size;
        }
    }
}

// password='...', token=..., of a DSN, a query or a JAAS configuration.
void add_named_values(std::string_view text, std::vector<std::string>& into) {
    const bool is_url = text.contains(scheme_mark);
    for (auto at = text.find('='); at != text.npos; at = text.find('=', at + 1)) {
        const auto begin = secret_name_in(text.substr(0, at), is_url);
        if (!begin) continue;
        const auto first = std::min(text.find_first_not_of(' ', at + 1), text.size());
        auto value = value_at(text, first);
        const bool is_placeholder = value.text.starts_with('{') || value.text.starts_with("${");
        if (value.text.empty() || is_placeholder) continue;
        into.emplace_back(text.substr(*begin, value.end - *begin));
        into.push_back(std::move(value.text));
        // In a DSN, and in a query, a comma or a semicolon does not end the value.
        const auto whole = value_span(text, first, is_url);
        if (whole.begin + whole.size > value.end)
            into.emplace_back(text.substr(*begin, whole.begin + whole.size - *begin));
        at = value.end - 1;
    }
}

void add_login_spans(std::string_view text, std::vector<text_span>& into) {
    if (const auto found = bare_login(text)) into.push_back(*found);
    for (auto at = text.find(scheme_mark); at != text.npos; at = text.find(scheme_mark, at + 1)) {
        const auto begin = at + scheme_mark.size();
        if (const auto found = login_at(text, at)) {
            // An unencoded password may contain @ and /.
            const auto url = text.substr(0, text.find_first_of(" ,?", found->end));
            into.push_back({found->begin, url.rfind('@') - found->begin});
            continue;
        }
        // An HTTP user without a password is a token.
        const auto end = text.find_first_of("@/?# ", begin);
        if (text.starts_with("http") && end != text.npos && text[end] == '@')
            into.push_back({begin, end - begin});
    }
}

// With the letters and digits that it stands between: "Bearer" and a token without a blank.
std::string_view whole_word(std::string_view text, const resolved_part& part) {
    auto begin = part.begin;
    auto end = part.begin + part.size;
    while (begin > 0 && base::is_alphanumeric(text[begin - 1]))
        --begin;
    while (end < text.size() && base::is_alphanumeric(text[end]))
        ++end;
    return text.substr(begin, end - begin);
}

}  // namespace

bool names_secret(std::string_view name) {
    const auto word = bare(name);
    const bool likely = has_one_of(word, plain_words) || has_one_of(word, option_words);
    return likely && !names_place(word);
}

bool names_secret_header(std::string_view name) {
    return source_names_secret(bare(name));
}

std::vector<std::string_view> tokens_in(std::string_view text) {
    std::vector<std::string_view> tokens;
    if (const auto scheme = text.find(scheme_mark); scheme != text.npos) {
        const auto path = text.find_first_of("/?#", scheme + scheme_mark.size());
        text = path == text.npos ? std::string_view() : text.substr(path);
    }
    constexpr std::string_view ends = " \t\r\n/?&#=,;:\"'()[]{}<>@";
    while (!text.empty()) {
        const auto end = text.find_first_of(ends);
        const auto word = text.substr(0, end);
        if (looks_like_token(word)) tokens.push_back(word);
        text = end == text.npos ? std::string_view() : text.substr(end + 1);
    }
    return tokens;
}

std::vector<text_span> secrets_within(std::string_view text) {
    std::vector<text_span> spans;
    add_login_spans(text, spans);
    const bool is_url = text.find(scheme_mark) < text.find('=');
    for (auto at = text.find('='); at != text.npos; at = text.find('=', at + 1)) {
        if (!secret_name_in(text.substr(0, at), is_url)) continue;
        const auto first = std::min(text.find_first_not_of(base::whitespace, at + 1), text.size());
        const auto span = value_span(text, first, is_url);
        const auto value = text.substr(span.begin, span.size);
        const bool is_placeholder = text.starts_with("http") && value.ends_with('}') &&
                                    (value.starts_with('{') || value.starts_with("${"));
        if (!is_placeholder) spans.push_back(span);
        at = span.begin + span.size - 1;
    }
    add_json_spans(text, spans);
    // The path of a web hook is often its only credential.
    for (const auto token : tokens_in(is_url && text.starts_with("http") ? text : ""))
        spans.push_back({static_cast<std::size_t>(token.data() - text.data()), token.size()});
    return spans;
}

std::vector<std::string> secrets_of(std::string_view text, std::string_view option,
                                    std::span<const resolved_part> parts) {
    std::vector<std::string> out;
    add_logins(text, out);
    add_named_values(text, out);
    std::vector<text_span> of_json;
    add_json_spans(text, of_json);
    for (const auto [begin, size] : of_json)
        out.emplace_back(text.substr(begin, size));
    const bool is_header = option.starts_with("headers.");
    const bool is_template = text.starts_with('{');  // of what a record has
    if (names_secret(option) || (is_header && !is_template && names_secret_header(option))) {
        out.emplace_back(text);
        // "Bearer abc": a server may repeat the token alone.
        if (const auto blank = text.rfind(' '); blank != text.npos)
            out.emplace_back(text.substr(blank + 1));
    }
    for (const auto& each : parts) {
        const auto came = text.substr(each.begin, each.size);
        for (const auto token : tokens_in(came))
            out.emplace_back(token);
        const bool is_file = is_header && each.from.starts_with("file:");
        if (!is_file && !source_names_secret(each.from)) continue;
        out.emplace_back(came);
        out.emplace_back(whole_word(text, each));
    }
    std::erase(out, std::string());
    return out;
}

std::optional<std::string> unencoded_password(std::string_view text) {
    const auto scheme = text.find(scheme_mark);
    if (scheme == text.npos || !is_scheme(text.substr(0, scheme))) return std::nullopt;
    const bool is_postgres = text.starts_with("postgres");
    const auto found = login_of(text, scheme + scheme_mark.size(), is_postgres);
    if (!found || found->culprit == 0) return std::nullopt;
    return fmt::format(
        "the password in the URL contains '{0}', which must be percent-encoded: write %{1:02X}",
        found->culprit, static_cast<unsigned>(found->culprit));
}

}  // namespace weir::config
