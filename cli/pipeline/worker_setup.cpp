#include "cli/pipeline/worker_setup.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "base/crc32c.hpp"
#include "cli/client/loading.hpp"
#include "cli/config_files.hpp"
#include "config/option_values.hpp"
#include "transforms/smt/chain.hpp"
#include "transforms/views/view_transform.hpp"

namespace weir::cli {
namespace {

std::string directory_of(const std::string& path) {
    std::error_code error;
    const std::filesystem::path file(path);
    return std::filesystem::is_directory(file, error) ? path : file.parent_path().string();
}

std::string own_host_name() {
    std::array<char, 256> host{};
    ::gethostname(host.data(), host.size() - 1);
    return host.data();
}

// The data directory is locked, so no other process has this host and this path.
std::string worker_id_of(const connect::pipeline::pipeline& pipeline) {
    std::error_code error;
    const auto name =
        own_host_name() + std::filesystem::weakly_canonical(pipeline.data_dir, error).string();
    return fmt::format("{:08x}", base::crc32c(base::as_bytes(name)));
}

// Brokers that are down or still starting count too.
std::int32_t replication_for(const weir::config::broker_config& config) {
    const auto voters =
        static_cast<std::int32_t>(config.is_voter() ? config.cluster.voters.size() : 1);
    return std::max<std::int32_t>(config.default_replication_factor, std::min(voters, 3));
}

// The order of the keys does not matter.
std::string converters_checksum(const connect::pipeline::pipeline& pipeline) {
    std::uint32_t sum = 0;
    for (const auto& [key, value] : pipeline.connector_defaults) {
        // These may hold passwords, and each worker may reach the registry differently.
        if (key.ends_with(".user.info") || key.ends_with(".url")) continue;
        sum += base::crc32c(base::as_bytes(value), base::crc32c(base::as_bytes(key)));
    }
    return sum == 0 ? "" : fmt::format("{:08x}", sum);
}

std::string first_host(const std::string& addresses) {
    const auto parsed =
        weir::config::parse_listeners("HTTP://" + addresses.substr(0, addresses.find(',')));
    return parsed && !parsed->empty() ? parsed->front().host : "";
}

// A wildcard does not tell the workers of a group apart. Nor does loopback, unless the whole
// cluster is on this machine.
std::string address_in_group(const std::string& http, bool is_cluster_local) {
    if (http.empty()) return http;
    const auto host = first_host(http);
    const bool is_wildcard = host.empty() || host == "0.0.0.0" || host == "::";
    const bool is_ambiguous = is_wildcard || (weir::config::is_loopback(host) && !is_cluster_local);
    return is_ambiguous ? own_host_name() + http.substr(http.rfind(':')) : http;
}

void use_embedded_broker(weir::config::settings written, const broker::node& node,
                         connect::herder::driver_options& into) {
    const auto config = weir::config::make_broker_config(written);
    into.node_id = config.node_id;
    into.worker.bootstrap = node.own_access().bootstrap;
    into.worker.client_settings = node.own_access().settings;
    into.worker.cluster_id = node.cluster_id();
    if (!node.is_clustered()) return;
    into.worker.replication_min = replication_for(config);
    const auto is_local = [](const auto& voter) {
        return weir::config::is_loopback(voter.second.host);
    };
    into.address =
        address_in_group(into.address, std::ranges::all_of(config.cluster.voters, is_local));
}

}  // namespace

connect::herder::driver_options driver_options_of(const connect::pipeline::pipeline& pipeline,
                                                  const std::string& path,
                                                  const broker::node* node) {
    connect::herder::driver_options out;
    out.group = pipeline.group;
    out.session_timeout = pipeline.session_timeout;
    out.address = pipeline.http;
    if (pipeline.registry.is_embedded())
        out.worker.registry_topic = pipeline.registry.settings.text("topic");
    out.converters = converters_checksum(pipeline);
    auto& worker = out.worker;
    worker.tools_bootstrap = bootstrap_of(pipeline);
    worker.producer = pipeline.producer;
    worker.consumer = pipeline.consumer;
    worker.memory_budget_bytes = static_cast<std::size_t>(pipeline.memory_budget_bytes);
    worker.transforms = transforms::smt::make_chain;
    worker.streams = transforms::views::make_transform;
    worker.data_dir = worker_directory(pipeline);
    worker.node_dir = pipeline.data_dir;
    worker.resolve = [from = secret_sources(directory_of(path))](
                         const std::string& written) -> std::optional<std::string> {
        auto made = weir::config::substitute(written, from);
        return made ? std::optional(std::move(made->text)) : std::nullopt;
    };
    if (node != nullptr) {
        use_embedded_broker(*pipeline.broker, *node, out);
        return out;
    }
    worker.bootstrap = pipeline.bootstrap;
    worker.client_settings = pipeline.client_settings;
    worker.worker_id = worker_id_of(pipeline);
    if (!out.group.empty()) {
        const bool is_local = weir::config::is_loopback(first_host(pipeline.bootstrap));
        out.address = address_in_group(out.address, is_local);
    }
    return out;
}

}  // namespace weir::cli
