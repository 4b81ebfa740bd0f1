#include "config/value_types.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/percent.hpp"
#include "config/addresses.hpp"
#include "config/broker_file.hpp"
#include "config/jaas.hpp"
#include "config/option.hpp"
#include "config/substitution.hpp"

namespace weir::config {
namespace {

using span_list = std::vector<text_span>;

struct typed_names {
    value_type type;
    std::string_view names;
};

// What broker.tbl lacks: the settings of librdkafka and of Java's login modules.
constexpr typed_names client_settings[] = {
    {value_type::jaas, "sasl.jaas.config weir.sasl.jaas.sections"},
    {value_type::password,
     "sasl.password ssl.key.pem sasl.oauthbearer.config sasl.oauthbearer.extensions "
     "sasl.oauthbearer.client.secret sasl.oauthbearer.assertion.private.key.pem "
     "sasl.kerberos.kinit.cmd basic.auth.user.info bearer.auth.token"},
    {value_type::key_file,
     "ssl.key.location ssl.certificate.location sasl.kerberos.keytab "
     "sasl.oauthbearer.assertion.jwt.template.file keyTab ticketCache"},
    {value_type::trust_file, "ssl.ca.location ssl.crl.location https.ca.location"},
    {value_type::address, "bootstrap.servers metadata.broker.list schema.registry.url"},
    // Kafka's type is password, but certificates are public.
    {value_type::other, "ssl.truststore.certificates ssl.keystore.certificate.chain"},
};

// The keys of a pipeline file that are no settings of Kafka.
constexpr typed_names node_keys[] = {
    {value_type::address, "kafka.bootstrap registry.url registry.auth.token_url"},
    {value_type::password,
     "registry.auth.password registry.auth.token registry.auth.client_secret"},
    {value_type::key_file, "registry.tls.cert registry.tls.key"},
    {value_type::trust_file, "registry.tls.ca"},
};

constexpr std::string_view public_jaas_options =
    "username clientId scope serviceName principal useKeyTab storeKey useTicketCache debug "
    "tokenauth refreshKrb5Config doNotPrompt renewTGT ssl.protocol ssl.truststore.type "
    "ssl.keystore.type unsecuredLoginStringClaim_sub extension_logicalCluster "
    "extension_identityPoolId";

constexpr std::string_view public_headers =
    "accept accept-charset accept-encoding accept-language cache-control connection "
    "content-encoding content-language content-type host origin prefer user-agent x-api-version "
    "x-correlation-id x-request-id x-scope-orgid";

bool has_name(std::string_view names, std::string_view name) {
    return std::ranges::count(base::split(names, ' '), name) > 0;
}

std::optional<value_type> type_of_name(std::string_view name) {
    const auto* known = find_broker_option(name);
    if (known != nullptr) name = known->name;  // without the prefix of a listener
    for (const auto& [type, names] : client_settings) {
        if (has_name(names, name)) return type;
    }
    if (known == nullptr) return std::nullopt;
    switch (known->type) {
        case option_type::password:
            return value_type::password;
        case option_type::url:
            return value_type::address;
        case option_type::key_file:
            return value_type::key_file;
        case option_type::trust_file:
            return value_type::trust_file;
        default:
            return std::nullopt;
    }
}

bool is_file(value_type type) {
    return type == value_type::key_file || type == value_type::trust_file;
}

std::optional<span_list> jaas_secrets(std::string_view text) {
    // A comment may hold an earlier password.
    const auto values = find_jaas_values(text);
    if (!values || values->has_comment) return std::nullopt;
    span_list spans;
    for (const auto& each : values->all) {
        if (has_name(public_jaas_options, each.name) || is_file(type_of_setting(each.name)))
            continue;
        spans.push_back({each.begin, each.size});
    }
    return spans.empty() ? std::nullopt : std::optional(std::move(spans));
}

bool is_secret_header(std::string_view name, std::string_view value) {
    if (has_name(public_headers, base::lower(name))) return false;
    return !is_plain_value(value) || (!value.starts_with('{') && names_secret_header(name));
}

// The separator is | or a comma. A value may contain commas too, so a secret ends only at a |.
std::optional<span_list> header_list_secrets(std::string_view text) {
    span_list spans;
    for (auto rest : base::split(text, '|')) {
        for (bool is_first = true; !base::trim(rest).empty(); is_first = false) {
            const auto colon = rest.find(':');
            const auto name = base::trim(rest.substr(0, colon));
            const bool is_name =
                colon != rest.npos && std::ranges::all_of(name, [](char each) {
                    return base::is_alphanumeric(each) || each == '-' || each == '_';
                });
            if (!is_name && is_first) return std::nullopt;
            const auto values = base::trim(is_name ? rest.substr(colon + 1) : rest);
            const auto value = values.substr(0, values.find(','));
            // Another separator, such as ; or a line break, would put further headers into a value.
            if (value.contains(':') || is_secret_header(is_name ? name : "accept", value)) {
                if (!values.empty())
                    spans.push_back(
                        {static_cast<std::size_t>(values.data() - text.data()), values.size()});
                break;
            }
            rest = values.substr(std::min(value.size() + 1, values.size()));
        }
    }
    return spans;
}

// Nothing if the whole value is secret.
std::optional<span_list> typed_secrets(const typed_value& value) {
    // People paste a key into the option for its file.
    if (value.text.contains("PRIVATE KEY-----")) return std::nullopt;
    switch (value.type) {
        case value_type::password:
            return std::nullopt;
        case value_type::jaas:
            return jaas_secrets(value.text);
        case value_type::header_list:
            return header_list_secrets(value.text);
        case value_type::header:
            if (is_secret_header(value.key.substr(value.key.rfind('.') + 1), value.text))
                return std::nullopt;
            break;
        case value_type::address:
            if (base::lower(value.text.substr(0, 5)) == "file:") break;
            if (auto parts = parse_address(value.text)) return std::move(parts->secrets);
            return std::nullopt;
        default:
            break;
    }
    return span_list();
}

// The spans may overlap.
span_list secret_spans(const typed_value& value) {
    auto spans = is_searchable(value.text) ? typed_secrets(value) : std::nullopt;
    if (!spans) return {{0, value.text.size()}};
    if (value.type == value_type::jaas) return std::move(*spans);
    const auto known = secrets_within(value.text);
    spans->insert(spans->end(), known.begin(), known.end());
    return std::move(*spans);
}

// Zeros fit every part of an address and of a JAAS entry.
std::string with_zeros(std::string_view text, const span_list& references) {
    std::string plain(text);
    for (const auto [begin, size] : references)
        plain.replace(begin, size, size, '0');
    return plain;
}

bool has_secret_default(std::string_view reference, value_type type) {
    if (!secrets_within(reference).empty()) return true;
    auto text = reference.substr(reference.find(":-") + 2);
    text.remove_suffix(1);
    const auto parts = type == value_type::address ? parse_address(text) : address_parts();
    return !parts || !parts->secrets.empty();
}

// The scheme before a reference, as in "Bearer ${env:TOKEN}", is no secret.
std::size_t scheme_size_before(std::string_view text, std::size_t end) {
    for (const std::string_view scheme : {"Bearer ", "Basic ", "ApiKey ", "Token ", "Splunk "}) {
        if (text.substr(0, end).ends_with(scheme)) return scheme.size();
    }
    return 0;
}

std::string percent_decoded(std::string_view text) {
    std::string out;
    (void)base::append_percent_decoded(out, text, base::url_part::path);
    return out;
}

// A random password may contain ${ and }, but hardly with a name between them.
bool has_named_reference(std::string_view text) {
    const auto is_in_name = [](char each) {
        return base::is_alphanumeric(each) || each == '_' || each == '.' || each == '-';
    };
    const auto last_brace = text.rfind('}');
    if (last_brace == text.npos) return false;
    for (auto at = text.find("${"); at < last_brace; at = text.find("${", at + 1)) {
        const auto rest = text.substr(at + 2);
        const auto end = std::ranges::find_if_not(rest, is_in_name);
        const bool has_name = end != rest.begin() && !base::is_digit(rest.front());
        if (has_name && (*end == '}' || *end == ':')) return true;
    }
    return false;
}

}  // namespace

value_type type_of_setting(std::string_view name) {
    constexpr int prefix_parts_max = 8;
    // A user's name may end like an option.
    for (const std::string_view users : {"weir.users.", "weir.http.users.", "weir.http.viewers."}) {
        if (name.contains(users)) return value_type::password;
    }
    for (int part = 0; part <= prefix_parts_max; ++part) {
        if (const auto type = type_of_name(name)) return *type;
        if (!name.contains('.')) break;
        name.remove_prefix(name.find('.') + 1);
    }
    return value_type::other;
}

value_type type_of_node_key(std::string_view key) {
    const auto table = key.substr(0, key.find('.'));
    const auto name = key.substr(std::min(table.size() + 1, key.size()));
    for (const auto& [type, keys] : node_keys) {
        if (has_name(keys, key)) return type;
    }
    if (table == "kafka") return type_of_setting(name);
    if (table != "node" && table != "broker") return value_type::other;
    if (has_name("users http_users http_viewers", name.substr(0, name.find('.'))))
        return value_type::password;
    for (const auto& each : broker_options()) {
        if (each.name.starts_with("weir.") && written_name(each.name) == key)
            return type_of_setting(each.name);
    }
    return type_of_setting(name);
}

bool is_searchable(std::string_view text) {
    std::size_t urls = 0;
    for (auto at = text.find("://"); at != text.npos; at = text.find("://", at + 1))
        ++urls;
    // The search for the password of each URL may run to the end of the text.
    return text.size() <= (256 << 10) && urls * text.size() <= (16 << 20);
}

std::vector<text_span> find_references(std::string_view text) {
    span_list found;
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

std::vector<text_span> literal_secrets(const typed_value& written) {
    const auto text = written.text;
    if (!is_searchable(text)) return {{0, text.size()}};
    const auto references = find_references(text);
    const auto plain = with_zeros(text, references);
    auto spans = secret_spans({written.key, plain, written.type});
    std::string marks(plain.size(), ' ');
    const auto mark = [&marks](std::size_t begin, std::size_t size, char with) {
        marks.replace(begin, size, size, with);
    };
    for (const auto [begin, size] : spans)
        mark(begin, size, 'x');
    for (const auto [begin, size] : references) {
        const auto reference = text.substr(begin, size);
        const bool is_secret = marks[begin] == 'x';
        const auto shown = scheme_size_before(text, begin);
        mark(begin - shown, size + shown, ' ');
        const auto dash = reference.find(":-");
        if (dash != reference.npos && (is_secret || has_secret_default(reference, written.type)))
            mark(begin + dash + 2, size - dash - 3, 'x');
    }
    spans.clear();
    for (auto at = marks.find('x'); at != marks.npos; at = marks.find('x', at + spans.back().size))
        spans.push_back({at, std::min(marks.find(' ', at), marks.size()) - at});
    return spans;
}

std::string with_masks(std::string_view text, const std::vector<text_span>& spans) {
    std::string out;
    std::size_t done = 0;
    for (const auto [begin, size] : spans) {
        out.append(text.substr(done, begin - done)).append(secret_mask);
        done = begin + size;
    }
    return out.append(text.substr(done));
}

std::vector<std::string> secret_texts(const typed_value& resolved) {
    const auto text = resolved.text;
    std::vector<std::string> out;
    for (const auto [begin, size] : secret_spans(resolved)) {
        const auto secret = text.substr(begin, size);
        // Messages name users, and no message quotes a part of a JAAS entry.
        if (resolved.type == value_type::jaas && is_plain_value(secret)) continue;
        out.emplace_back(secret);
        if (resolved.type == value_type::address) out.push_back(percent_decoded(secret));
        // A password that is a common word stays visible elsewhere, but not in its login.
        if (text.substr(0, begin).ends_with(':') && text.substr(begin + size).starts_with('@'))
            out.emplace_back(text.substr(begin - 1, size + 2));
    }
    std::erase(out, std::string());
    return out;
}

bool is_one_reference(std::string_view text) {
    const auto end = text.find('}');
    const bool ends_there = end != text.npos && text.find_first_not_of('}', end) == text.npos;
    return text.starts_with("${") && ends_there;
}

bool has_reference(std::string_view text) {
    return is_one_reference(text) || has_named_reference(text);
}

std::optional<std::string> check_references(const typed_value& written) {
    const auto text = written.text;
    // In a header, and after the host of an HTTP URL, ${key} stands for a record's key.
    const auto allows_placeholder = [&](std::size_t at) {
        if (written.type == value_type::address)
            return text.starts_with("http") && text.find('@', at) == text.npos;
        return written.type != value_type::password && written.type != value_type::jaas;
    };
    span_list all;
    std::vector<std::size_t> unknown;
    for (auto at = text.find("${"); at != text.npos; at = text.find("${", at + 1)) {
        if (at > 0 && text[at - 1] == '$') continue;
        const auto end = std::min(text.find('}', at), text.size() - 1);
        const auto reference = text.substr(at, end + 1 - at);
        const bool is_template = has_named_reference(reference) || is_one_reference(text);
        const bool is_wrong =
            find_references(reference).empty() &&
            (!substitute(reference, {}) || (is_template && !allows_placeholder(at)));
        if (is_wrong) unknown.push_back(at);
        all.push_back({at, reference.size()});
        at = end;
    }
    if (unknown.empty()) return std::nullopt;
    const auto plain = with_zeros(text, all);
    for (const auto span : secret_spans({written.key, plain, written.type})) {
        const auto next = std::ranges::lower_bound(unknown, span.begin);
        if (next == unknown.end() || *next >= span.begin + span.size) continue;
        return "the secret has a ${ of no supported provider; write ${env:NAME}, ${file:PATH} or "
               "${file:PATH:KEY}, or $${ for a literal ${";
    }
    return std::nullopt;
}

void credential_files::merge(const credential_files& other) {
    keys.insert(keys.end(), other.keys.begin(), other.keys.end());
    trusted.insert(trusted.end(), other.trusted.begin(), other.trusted.end());
}

void credential_files::add(const typed_value& resolved) {
    const auto text = resolved.text;
    if (resolved.type == value_type::key_file) keys.emplace_back(text);
    if (resolved.type == value_type::trust_file) trusted.emplace_back(text);
    if (resolved.type == value_type::jaas) {
        const auto values = find_jaas_values(text).value_or(jaas_values());
        for (const auto& each : values.all) {
            if (const auto type = type_of_setting(each.name); is_file(type))
                add({each.name, each.value, type});
        }
    }
    if (resolved.type != value_type::address) return;
    // The keys that sign tokens, or a token.
    if (base::lower(text.substr(0, 5)) == "file:") {
        auto path = text.substr(5);
        if (path.starts_with("//localhost/")) path.remove_prefix(11);
        keys.emplace_back(path);
        keys.push_back(percent_decoded(path));
    }
    if (const auto parts = parse_address(text)) merge({parts->key_files, parts->trust_files});
}

}  // namespace weir::config
