#include "cli/client/stored_connectors.hpp"

#include <map>

#include "connect/configs/loader.hpp"
#include "connect/herder/core/record_format.hpp"
#include "connect/herder/topic_access.hpp"
#include "connect/stores/component_store.hpp"
#include "connect/stores/identity_store.hpp"

namespace weir::cli {
namespace {

namespace herder = connect::herder;
using records_by_name = std::map<std::string, std::string>;

constexpr std::chrono::seconds config_read_max{10};

std::optional<std::string> scope_of(const connect::pipeline::pipeline& pipeline) {
    if (!pipeline.group.empty()) return pipeline.group;
    const auto identity = connect::stores::read_identity(worker_directory(pipeline));
    return identity ? identity->scope : std::nullopt;
}

text_result<void> read_connector_records(const cluster_access& cluster, const std::string& scope,
                                         records_by_name& into) {
    connect::worker::worker_options access;
    access.bootstrap = cluster.bootstrap;
    access.client_settings = cluster.settings;
    const auto apply = [&into](const connect::stores::log_update& update) {
        if (update.is_reset) into.clear();
        for (const auto& each : update.records) {
            const auto key = herder::core::read_key(each.key);
            if (key && key->type == herder::core::record_type::connector)
                into[std::string(key->name)] = each.value.value_or("");
        }
    };
    connect::stores::compacted_log log(
        herder::log_options_of(herder::topic_role::configs, scope, access, apply));
    const auto done = log.read_to_end(std::chrono::steady_clock::now() + config_read_max);
    if (done) return {};
    return std::unexpected("connectors created by REST are left out: " + done.error().text);
}

}  // namespace

bool has_config_topic(const connect::pipeline::pipeline& pipeline) {
    return scope_of(pipeline).has_value();
}

text_result<void> add_stored_connectors(const pipeline_loader& loader,
                                        const cluster_access& cluster,
                                        connect::pipeline::reading& read) {
    const auto scope = read.result.bootstrap.empty() ? "" : scope_of(read.result);
    if (!scope) return {};
    records_by_name stored;
    if (auto done = read_connector_records(cluster, *scope, stored); !done) return done;
    for (const auto& each : read.result.components)
        stored.erase(each.name);  // the file takes precedence
    const auto rest = loader.rest_loader(read);
    for (const auto& [name, record] : stored) {
        const auto definition = herder::core::read_definition(record);
        if (!definition) continue;
        auto loaded = rest->load(name, definition->config);
        for (auto& each : loaded.errors) {
            each.key = connect::stores::component_key(loaded.component.kind, name) + "." + each.key;
            read.errors.push_back(std::move(each));
        }
        for (auto& each : loaded.hidden)
            read.secrets.push_back(std::move(each));
        read.result.components.push_back(std::move(loaded.component));
    }
    return {};
}

}  // namespace weir::cli
