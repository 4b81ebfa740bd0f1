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

bool names_password(std::string_view key) {
    const auto word = base::lower(key.substr(key.find_last_of("._-") + 1));
    return config::names_secret(key) || word == "pass" || word == "pw" || word == "license" ||
           key.contains("sensitive.");
}

// For a key of no table: one that is ignored, or that belongs to a class which this node lacks.
config::value_type guessed_type(std::string_view key, std::string_view text) {
    using enum config::value_type;
    if (const auto type = config::type_of_setting(key); type != other) return type;
    if (key.contains("jaas") || text.contains("LoginModule ")) return jaas;
    if (text.contains("PRIVATE KEY-----")) return password;
    if (names_password(key)) return text == "true" || text == "false" ? other : password;
    if (key.starts_with("headers.")) return header;
    // DropHeaders has a list of names under this key.
    const bool is_list = key.ends_with("headers") || key.ends_with("headers.additional");
    if (is_list && text.contains(':')) return header_list;
    const auto word = key.substr(key.find_last_of("._") + 1);
    return word == "url" || word == "uri" || word == "dsn" ? address : other;
}

// Nothing if the value cannot hold a secret.
std::optional<written_value> with_type(const written_value& value) {
    const auto key = without_alias(value.key);
    if (value.type != config::value_type::other) return written_value{key, value.text, value.type};
    if (key == "name" || is_about_columns(key)) return std::nullopt;
    return written_value{key, value.text, guessed_type(key, value.text)};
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

}  // namespace

std::vector<config::text_span> secret_spans(const written_value& value) {
    const auto typed = with_type(value);
    return typed ? config::literal_secrets(*typed) : std::vector<config::text_span>();
}

std::optional<std::string> reference_error(const written_value& value) {
    return with_type(value).and_then(config::check_references);
}

void add_with_items(std::string_view value, std::vector<std::string>& into) {
    into.emplace_back(value);
    for (const auto each : base::split(value.substr(0, 4096), ','))
        into.emplace_back(base::trim(each));
}

std::string mask_secrets(const written_value& value) {
    return config::with_masks(value.text, secret_spans(value));
}

std::optional<std::string> restore_secrets(const written_value& given,
                                           const written_value& stored) {
    const auto text = given.text;
    if (!text.contains(secret_mask)) return std::string(text);
    if (text == mask_secrets(stored)) return std::string(stored.text);
    const auto secrets = secret_spans(stored);
    const bool is_secret = !secrets.empty() || !secret_spans(given).empty();
    // Some consoles mask with more asterisks.
    if (is_secret && text.find_first_not_of('*') == text.npos)
        return stored.text.empty() ? std::nullopt : std::optional(std::string(stored.text));
    if (secrets.empty()) {
        // Outside a secret, as in the replacement of MaskField, asterisks are ordinary text.
        for (const auto [begin, size] : secret_spans(given)) {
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
    const auto masked = secret_spans({given.key, out, given.type});
    for (const auto each : restored) {
        const auto covers = [each](config::text_span span) {
            return span.begin <= each.begin && span.begin + span.size >= each.begin + each.size;
        };
        if (std::ranges::none_of(masked, covers)) return std::nullopt;
    }
    return out;
}

}  // namespace weir::connect::configs
