#include "cli/client/command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "cli/admin/bootstrap.hpp"
#include "cli/admin/client_properties.hpp"
#include "cli/client/job_access.hpp"
#include "cli/client/loading.hpp"
#include "cli/client/text_form.hpp"

namespace weir::cli {
namespace {

constexpr std::string_view default_bootstrap = "127.0.0.1:9092";

std::optional<cluster_access> locate_cluster(const broker_choice& choice) {
    if (is_job()) return job_cluster();
    if (!choice.bootstrap.empty()) return cluster_access{choice.bootstrap};
    if (choice.file.empty()) return cluster_access{std::string(default_bootstrap)};
    auto read = pipeline_loader(choice.file).load(false);
    if (!has_valid_access(read)) return std::nullopt;
    return cluster_access{bootstrap_of(read.result), std::move(read.result.client_settings)};
}

}  // namespace

verb_option bootstrap_option(broker_choice& into) {
    return {"--bootstrap,--bootstrap-server", &into.bootstrap, "HOST:PORT of a broker", "ADDRESS",
            default_bootstrap};
}

verb_option file_option(broker_choice& into) {
    return {.names = "--file",
            .target = &into.file,
            .text = "Connect to the broker or cluster of this pipeline instead of --bootstrap",
            .value = "FILE",
            .default_text = "none",
            .excludes = {"--bootstrap"}};
}

verb_option config_option(broker_choice& into) {
    return {.names = "--command-config",
            .target = &into.properties,
            .text =
                "Client properties for TLS and SASL, as for Kafka's tools; they replace those of "
                "--file",
            .value = "FILE",
            .default_text = "none"};
}

std::optional<cluster_access> cluster_of(const broker_choice& choice) {
    auto out = locate_cluster(choice);
    if (!out || choice.properties.empty()) return out;
    const auto properties = read_properties_file(choice.properties);
    if (!properties) {
        fmt::print(stderr, "cannot read --command-config: {}\n", properties.error().message);
        return std::nullopt;
    }
    out->settings = security_settings(*properties);
    return out;
}

bool has_valid_access(const connect::pipeline::reading& read) {
    std::vector<std::string> keys = {"kafka", "broker.listen", "broker.tls.cert"};
    // The passwords of the other users need not be in the environment.
    for (const auto& [name, value] : read.result.client_settings) {
        if (name == "sasl.username") keys.push_back("broker.users." + value + ".");
    }
    return has_valid(read, keys);
}

bool has_valid(const connect::pipeline::reading& read, const std::vector<std::string>& keys) {
    bool is_valid = true;
    for (const auto& each : read.errors) {
        const auto is_below = [&](const auto& key) { return (each.key + ".").starts_with(key); };
        if (each.key != "file" && each.key != config::syntax_key &&
            std::ranges::none_of(keys, is_below))
            continue;
        fmt::print(stderr, "{}\n", each.text());
        is_valid = false;
    }
    return is_valid;
}

int fail(std::string_view verb, std::string_view problem) {
    report_to_job("error", problem);
    if (!is_job()) fmt::print(stderr, "weir {}: {}\n", verb, escaped_lines(problem));
    return exit_failed;
}

}  // namespace weir::cli
