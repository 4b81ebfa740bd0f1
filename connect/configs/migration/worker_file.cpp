#include "connect/configs/migration/worker_file.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "connect/configs/connector_classes.hpp"
#include "connect/pipeline/shared_options.hpp"

namespace weir::connect::migration {
namespace {

using configs::matches_any;

constexpr std::size_t worker_keys_max = 1000;
constexpr std::string_view access_keys = "security.protocol|sasl.*|ssl.*";
// These change the records, or where a sink begins.
constexpr std::string_view inherited_keys =
    "producer.compression.type|producer.max.request.size|producer.partitioner.*|"
    "consumer.auto.offset.reset|consumer.group.id";

// A value of a shell or of a Compose file, without its quotes and its comment.
std::string_view unquoted(std::string_view text) {
    if (matches_any("\"*\"*|'*'*", text)) return text.substr(1, text.rfind(text[0]) - 1);
    return base::trim(text.substr(0, text.find(" #")));
}

// "A=b" for the lines "export A=b" and "- A=b".
std::string_view without_decoration(std::string_view line) {
    const auto text = base::trim(line);
    if (!matches_any("- *|export *", text)) return line;
    const auto rest = base::trim(text.substr(text.find(' ')));
    return matches_any("\"*|'*", rest) ? unquoted(rest) : rest;
}

std::string_view client_option(std::string_view key) {
    return key.substr(matches_any("producer.*|consumer.*", key) ? key.find('.') + 1 : 0);
}

// "sasl.mechanism" for consumer.override.sasl.mechanism. Empty unless it is the cluster or a login.
std::string_view overridden_access(std::string_view key) {
    if (!matches_any("producer.override.*|consumer.override.*|admin.override.*", key)) return {};
    key.remove_prefix(key.find('.', key.find('.') + 1) + 1);
    return key == "bootstrap.servers" || matches_any(access_keys, key) ? key : "";
}

void inherit_converter(const std::string& key, section& connector, const flat_config& worker) {
    if (!connector.value(key).empty()) return;
    const auto prefix = key + ".";
    std::erase_if(connector.given, [&](const auto& each) {
        if (!each.first.starts_with(prefix)) return false;
        connector.comment(note_label, each.first,
                          "Connect ignores it, because the connector does not set " + key);
        return true;
    });
    for (const auto& [name, text] : worker) {
        if (name == key || name.starts_with(prefix)) connector.give_default(name, text);
    }
    if (!connector.value(key).empty()) return;
    connector.give_default(key, pipeline::converter_classes[0].first);
    std::string note = "assumed JsonConverter";
    if (connector.value(prefix + "schemas.enable").empty()) note += " with schemas";
    connector.comment(note_label, key,
                      note + "; name the worker's converter in the file after --worker");
}

// Weir's default is false. Only data with a schema has defaults.
void write_null_default(section& connector, const std::string& key) {
    const bool is_sink = connector.translated.kind == pipeline::component_kind::sink;
    const bool has_schemas = is_sink
                                 ? base::lower(connector.value(key + ".schemas.enable")) != "false"
                                 : connector.translated.class_name.starts_with("io.debezium.");
    const auto converter = connector.value(key);
    const bool writes_avro =
        !is_sink && matches_any("*Avro*", converter) &&
        base::lower(connector.value(key + ".ignore.default.for.nullables")) != "true";
    const auto json = pipeline::converter_classes[0].first;
    if (has_schemas && (writes_avro || configs::names_class(converter, json)))
        connector.give_default(key + ".replace.null.with.default", "true");
}

}  // namespace

std::string read_worker(std::string_view text, flat_config& into) {
    const auto lines = base::join(base::split(text, '\n'), "\n", without_decoration);
    if (auto error = read_flat_properties(lines, into); !error.empty()) return error;
    if (into.size() > worker_keys_max) return "a worker may have at most 1000 keys";
    bool is_worker = false;
    for (auto& [key, value] : into) {
        if (key == base::upper(key)) {
            key = base::lower(key.substr(key.starts_with("CONNECT_") ? key.find('_') + 1 : 0));
            std::ranges::replace(key, '_', '.');
            value = std::string(unquoted(value));
        }
        if (key == configs::class_key) return "this is a connector; give it without --worker";
        is_worker = is_worker || matches_any("bootstrap.servers|*.converter", key);
    }
    return is_worker ? "" : "found neither bootstrap.servers nor a converter of a worker";
}

void translate_worker(section& cluster) {
    // Connectors log in with the settings of the worker's producer and consumer, so those win.
    for (const std::string_view client : {"producer.", "consumer.", ""}) {
        for (const auto& [key, text] : cluster.given) {
            if (!key.starts_with(client)) continue;
            const auto option = key.substr(client.size());
            if (!matches_any(access_keys, option)) continue;
            cluster.set(option, text);
            if (config::find_entry(cluster.translated.table, option)->value.text == text) continue;
            cluster.comment(note_label, key,
                            "is not used: Weir has one login, which needs the rights of all the "
                            "worker's clients");
        }
    }
    std::string unused;
    for (const auto& [key, text] : cluster.given) {
        const auto option = client_option(key);
        if (option == "bootstrap.servers" && text != cluster.value(option))
            cluster.comment(error_label, key, "a pipeline has one cluster; set it in bootstrap");
        const bool is_used =
            matches_any(access_keys, option) || matches_any(inherited_keys, key) ||
            matches_any("bootstrap.servers|*.converter*|config.providers*", option);
        // A word without a dot or a value may be the broken line of a secret.
        if (!is_used && key.contains('.') && !text.empty())
            unused.append(unused.empty() ? "" : ", ").append(key);
    }
    if (!unused.empty()) cluster.comment(dropped_label, "keys of the worker", unused);
}

void take_overrides(const flat_config& connector, section& cluster) {
    const auto worker = std::exchange(cluster.given, {});
    for (const auto& [key, text] : connector) {
        const auto option = overridden_access(key);
        if (option.empty() || text.empty()) continue;
        cluster.give_default(option, text);
        if (cluster.value(option) != base::java_trim(text))
            cluster.comment(error_label, key, "differs from another override; choose one of them");
    }
    const auto overrides = cluster.given;
    for (const auto& each : worker) {
        if (configs::trimmed_value(overrides, client_option(each.first)).empty())
            cluster.given.push_back(each);
    }
}

void check_overrides(section& connector, bool is_alone) {
    for (auto& [key, text] : connector.given) {
        if (overridden_access(key).empty() || text.empty()) continue;
        text.clear();
        connector.comment(is_alone ? note_label : error_label, key,
                          is_alone ? "is now in [kafka]"
                                   : "a pipeline has one cluster and one login; import this "
                                     "connector alone, or give that login its rights");
    }
}

void inherit_from_worker(section& connector, const flat_config& worker) {
    const bool is_sink = connector.translated.kind == pipeline::component_kind::sink;
    for (const auto* key : {"key.converter", "value.converter"})
        inherit_converter(key, connector, worker);
    for (auto [key, text] : worker) {
        if (key == "header.converter") connector.give_default(key, text);
        if (matches_any(inherited_keys, key) && key.starts_with("consumer.") == is_sink)
            connector.give_default(key.insert(key.find('.'), ".override"), text);
    }
    write_null_default(connector, "value.converter");
    if (!is_sink) write_null_default(connector, "key.converter");
    const auto json = pipeline::converter_classes[0].first;
    // A key's bytes decide its partition and what a tombstone deletes.
    if (!is_sink && configs::names_class(connector.value("key.converter"), json))
        connector.give_default("key.converter.escape.surrogates", "true");
}

}  // namespace weir::connect::migration
