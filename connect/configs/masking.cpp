#include "connect/configs/masking.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"

namespace weir::connect::configs {
namespace {

// The user chooses the alias in transforms.ALIAS.OPTION, so it says nothing about the value.
std::string_view without_alias(std::string_view key) {
    if (key.starts_with("weir.")) return key.substr(key.find('.') + 1);
    if (!key.starts_with("transforms.") && !key.starts_with("predicates.")) return key;
    return key.substr(key.find('.', key.find('.') + 1) + 1);
}

// These keys or values contain the names of tables and columns, such as "tokens" or "password".
bool is_about_columns(std::string_view key) {
    return key == "sql" || key.starts_with("column.") || key.starts_with("columns.truncate.") ||
           key.starts_with("snapshot.select.") || key.starts_with("snapshot.filter.") ||
           key.starts_with("fields.");
}

bool is_wholly_secret(const written_value& value) {
    auto text = value.text;
    if (value.key.contains("jaas") && !config::secrets_within(text).empty()) return false;
    const auto word = base::lower(value.key.substr(value.key.find_last_of("._-") + 1));
    const bool is_named = config::names_secret(value.key) || word == "pass" || word == "pw" ||
                          word == "license" || value.key.contains("sensitive.") ||
                          text.contains("PRIVATE KEY-----");
    if (is_named) return value.has_secret_type || (text != "true" && text != "false");
    if (value.key.starts_with("headers.") && !text.starts_with('{'))
        return value.has_secret_type || config::names_secret_header(value.key);
    if (text.starts_with("jdbc:")) text.remove_prefix(text.find(':') + 1);
    return value.has_secret_type && !config::is_address(text);
}

// The name and the punctuation before `end`: "password='", "Authorization: ".
std::string_view label_before(std::string_view text, std::size_t end) {
    auto begin = end;
    while (begin > 0 && !base::is_alphanumeric(text[begin - 1]) && text[begin - 1] != '*')
        --begin;
    while (begin > 0 && (base::is_alphanumeric(text[begin - 1]) || text[begin - 1] == '-'))
        --begin;
    return text.substr(begin, end - begin);
}

// Several headers in one text: "Accept:text/plain|Authorization:Bearer abc".
void add_header_secrets(std::string_view text, std::vector<config::text_span>& into) {
    std::size_t name = 0;
    for (auto at = text.find(':'); at != text.npos; at = text.find(':', name)) {
        const auto label = label_before(text.substr(name), at - name);
        name = at + 1;
        if (!config::names_secret_header(label)) continue;
        const auto begin = std::min(text.find_first_not_of(' ', at + 1), text.size());
        name = std::min(text.find('|', begin), text.size());
        into.push_back({begin, name - begin});
    }
}

}  // namespace

bool is_searchable(std::string_view text) {
    std::size_t urls = 0;
    for (auto at = text.find("://"); at != text.npos; at = text.find("://", at + 1))
        ++urls;
    // The search for the password of each URL may run to the end of the text.
    return text.size() <= (256 << 10) && urls * text.size() <= (16 << 20);
}

std::vector<config::text_span> find_references(std::string_view text) {
    std::vector<config::text_span> found;
    for (auto at = text.find("${"); at != text.npos; at = text.find("${", at + 1)) {
        if (at > 0 && text[at - 1] == '$') continue;
        const auto end = text.find('}', at);
        if (end == text.npos) break;
        const auto inside = text.substr(at + 2);
        if (inside.starts_with("env:") || inside.starts_with("file:"))
            found.push_back({at, end + 1 - at});
        at = end;
    }
    return found;
}

std::vector<config::text_span> literal_secrets(const written_value& value) {
    const auto key = without_alias(value.key);
    if (key == "name" || (is_about_columns(key) && !value.has_secret_type)) return {};
    if (!is_searchable(value.text)) return {{0, value.text.size()}};
    // The search sees zeros in place of references, because zeros fit every part of a URL.
    std::string plain(value.text);
    const auto references = find_references(value.text);
    for (const auto [begin, size] : references)
        plain.replace(begin, size, size, '0');
    auto spans = config::secrets_within(plain);
    if (key.ends_with("headers") || key.ends_with("headers.additional"))
        add_header_secrets(plain, spans);
    if (is_wholly_secret({key, plain, value.has_secret_type})) spans.push_back({0, plain.size()});
    std::string marks(plain.size(), ' ');
    const auto mark = [&marks](std::size_t begin, std::size_t size, char with) {
        marks.replace(begin, size, size, with);
    };
    for (const auto [begin, size] : spans)
        mark(begin, size, 'x');
    for (const auto [begin, size] : references) {
        const auto reference = value.text.substr(begin, size);
        const bool is_secret = marks[begin] == 'x' || !config::secrets_within(reference).empty();
        const auto scheme = label_before(value.text, begin);
        const auto shown = scheme == "Bearer " || scheme == "Basic " ? scheme.size() : 0;
        mark(begin - shown, size + shown, ' ');
        if (const auto dash = reference.find(":-"); is_secret && dash != reference.npos)
            mark(begin + dash + 2, size - dash - 3, 'x');
    }
    spans.clear();
    for (auto at = marks.find('x'); at != marks.npos; at = marks.find('x', at + spans.back().size))
        spans.push_back({at, std::min(marks.find(' ', at), marks.size()) - at});
    return spans;
}

void add_with_items(std::string_view value, std::vector<std::string>& into) {
    into.emplace_back(value);
    for (const auto each : base::split(value.substr(0, 4096), ','))
        into.emplace_back(base::trim(each));
}

std::string mask_secrets(const written_value& value) {
    std::string out;
    std::size_t done = 0;
    for (const auto [begin, size] : literal_secrets(value)) {
        out.append(value.text.substr(done, begin - done)).append(secret_mask);
        done = begin + size;
    }
    return out.append(value.text.substr(done));
}

std::optional<std::string> restore_secrets(const written_value& given,
                                           const written_value& stored) {
    const auto text = given.text;
    if (!text.contains(secret_mask)) return std::string(text);
    if (text == mask_secrets(stored)) return std::string(stored.text);
    const auto secrets = literal_secrets(stored);
    const bool is_secret = !secrets.empty() || !literal_secrets(given).empty();
    // Some consoles mask with more asterisks.
    if (is_secret && text.find_first_not_of('*') == text.npos)
        return stored.text.empty() ? std::nullopt : std::optional(std::string(stored.text));
    if (secrets.empty()) {
        // Outside a secret, as in the replacement of MaskField, asterisks are ordinary text.
        for (const auto [begin, size] : literal_secrets(given)) {
            if (text.substr(begin, size) == secret_mask) return std::nullopt;
        }
        return std::string(text);
    }
    std::string out;
    std::size_t done = 0;
    std::size_t stored_done = 0;
    std::vector<config::text_span> restored;
    for (const auto [begin, size] : secrets) {
        const auto label = label_before(stored.text.substr(stored_done), begin - stored_done);
        stored_done = begin + size;
        const auto at = text.find(secret_mask, done);
        if (at == text.npos || label_before(text, at) != label) continue;
        out.append(text.substr(done, at - done)).append(stored.text.substr(begin, size));
        restored.push_back({out.size() - size, size});
        done = at + secret_mask.size();
        // Further asterisks must not become a part of the secret.
        if (text.substr(done).starts_with('*')) return std::nullopt;
    }
    if (text.substr(done).contains(secret_mask)) return std::nullopt;
    out.append(text.substr(done));
    // Each secret must be one in its new place too, or the next answer would show it.
    const auto masked = literal_secrets({given.key, out, given.has_secret_type});
    for (const auto each : restored) {
        const auto covers = [each](config::text_span span) {
            return span.begin <= each.begin && span.begin + span.size >= each.begin + each.size;
        };
        if (std::ranges::none_of(masked, covers)) return std::nullopt;
    }
    return out;
}

}  // namespace weir::connect::configs
