#include "connect/configs/own_paths.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "connect/configs/connector_classes.hpp"

namespace weir::connect::configs {
namespace {

using config::value_type;

// Where libpq, OpenSSL, libcurl and Kerberos look if no option names a file.
constexpr std::string_view default_key_files =
    "~/.pgpass ~/.pg_service.conf ~/.postgresql/postgresql.key ~/.postgresql/postgresql.crt "
    "/etc/krb5.keytab";
constexpr std::string_view default_trust_files =
    "~/.postgresql/root.crt ~/.postgresql/root.crl /etc/ssl/certs /etc/pki/tls/certs";
constexpr std::string_view key_variables =
    "PGPASSFILE PGSERVICEFILE PGSYSCONFDIR PGSSLKEY PGSSLCERT KRB5CCNAME KRB5_KTNAME "
    "KRB5_CLIENT_KTNAME KRB5_CONFIG OPENSSL_CONF";
constexpr std::string_view trust_variables =
    "PGSSLROOTCERT PGSSLCRL PGSSLCRLDIR SSL_CERT_FILE SSL_CERT_DIR CURL_CA_BUNDLE";

void add_defaults(std::string_view files, std::string_view variables,
                  const pipeline::reading_options& options, std::vector<std::string>& into) {
    for (const auto each : base::split(files, ' '))
        into.emplace_back(each);
    if (!options.external.environment) return;
    for (const auto name : base::split(variables, ' ')) {
        // A value may be a list, or have a prefix such as FILE:.
        const auto value = options.external.environment(std::string(name)).value_or("");
        for (const auto each : base::split(value, ':'))
            into.emplace_back(each);
    }
}

void add_referenced(const config::document_value& value, const std::string& directory,
                    std::vector<std::string>& into) {
    for (const auto& each : value.items)
        add_referenced(each, directory, into);
    for (const auto& each : value.entries)
        add_referenced(each.value, directory, into);
    for (const auto& part : value.parts) {
        if (!part.from.starts_with("file:")) continue;
        const auto reference = part.from.substr(part.from.find(':') + 1);
        into.push_back(path_below(directory, reference));
        into.push_back(path_below(directory, reference.substr(0, reference.find(':'))));
    }
}

void add_referenced(const pipeline::reading& file, std::string_view tables,
                    const std::string& directory, std::vector<std::string>& into) {
    for (const auto name : base::split(tables, ' ')) {
        if (const auto* table = config::find_entry(file.document, name))
            add_referenced(table->value, directory, into);
    }
}

// Older plugins mark no option, so its name has to do.
value_type guessed_type(std::string_view option) {
    if (!names_file(option)) return value_type::other;
    const auto name = base::lower(option);
    if (matches_any("*key*|*pass*|*secret*|*credential*|*token*", name))
        return value_type::key_file;
    const bool is_trusted = matches_any("*cert*|*truststore*|ca|ca?*|*.ca*|*_ca*", name) &&
                            !name.contains("cache") && !name.contains("catalog");
    return is_trusted ? value_type::trust_file : value_type::other;
}

void add_component(const pipeline::component& component, const pipeline::reading_options& options,
                   config::credential_files& into) {
    for (const auto& row : pipeline::rows_of(component, options.connectors)) {
        const auto* setting = component.settings.find(row.name);
        if (setting == nullptr || row.reads_files || row.writes_files) continue;
        const auto add = [&](std::string_view name, std::string_view text) {
            auto type = plugin::value_type_of(row);
            if (type == value_type::other) type = config::type_of_setting(name);
            if (type == value_type::other) type = guessed_type(name);
            into.add({name, text, type});
        };
        add(row.name, setting->text);
        const bool is_map = setting->type == WEIR_OPTION_MAP;
        const auto& items = setting->items;
        for (std::size_t index = is_map ? 1 : 0; index < items.size(); index += is_map ? 2 : 1)
            add(is_map ? items[index - 1] : row.name, items[index]);
    }
}

}  // namespace

std::string path_below(const std::string& directory, const std::string& path) {
    return path.starts_with('/') || directory.empty() ? path : directory + "/" + path;
}

bool names_file(std::string_view option) {
    const auto name = "." + base::lower(option);
    if (name.ends_with("profile")) return false;
    constexpr std::string_view endings =
        "path paths file files filename dir dirs directory folder location socket cert keystore "
        "truststore keytab .ca tls.key ssl.key sslkey";
    return std::ranges::any_of(base::split(endings, ' '),
                               [&](auto each) { return name.ends_with(each); });
}

config::credential_files files_of_node(const pipeline::reading& file,
                                       const std::string& directory) {
    config::credential_files out;
    const auto& node = file.result;
    // These include what the environment sets, and the broker's include those of the HTTP port.
    for (const auto& [name, each] : (node.broker ? *node.broker : node.http_settings).values)
        out.add({name, each.value, config::type_of_setting(name)});
    for (const std::string name : {"kafka", "registry"}) {
        const auto* table = config::find_entry(file.document, name);
        if (table == nullptr) continue;
        for (const auto& each : config::flattened(table->value))
            out.add(
                {each.name, each.value->text, config::type_of_node_key(name + "." + each.name)});
    }
    // The broker links the stores that are set at run time there.
    if (node.broker)
        out.merge({{node.data_dir + "/stores/*"}, {node.data_dir + "/stores/trusted/*"}});
    add_referenced(file, "node broker kafka registry", directory, out.keys);
    return out;
}

config::credential_files files_of_components(const pipeline::reading& file,
                                             const pipeline::reading_options& options,
                                             const std::string& directory) {
    config::credential_files out;
    add_defaults(default_key_files, key_variables, options, out.keys);
    add_defaults(default_trust_files, trust_variables, options, out.trusted);
    for (const auto& each : file.result.components)
        add_component(each, options, out);
    add_referenced(file, "source sink transform", directory, out.keys);
    return out;
}

}  // namespace weir::connect::configs
