#include "cli/pipeline_tools/command.hpp"

#include <fmt/format.h>

#include <cstdio>

#include "cli/pipeline/loading.hpp"

namespace weir::cli::pipeline_tools {
namespace {

constexpr std::string_view default_bootstrap = "127.0.0.1:9092";

}  // namespace

std::optional<int> parse(CLI::App& command, const arguments& given) {
    try {
        command.parse(arguments(given.rbegin(), given.rend()));
        return std::nullopt;
    } catch (const CLI::ParseError& error) {
        return command.exit(error) == 0 ? exit_ok : exit_usage;
    }
}

void add_broker_options(CLI::App& command, broker_choice& into) {
    auto* bootstrap =
        command.add_option("--bootstrap,--bootstrap-server", into.bootstrap,
                           fmt::format("HOST:PORT of a broker (default: {})", default_bootstrap));
    command.add_option("--file", into.file, "A pipeline file that says where the broker is")
        ->excludes(bootstrap);
}

std::optional<cluster_access> cluster_of(const broker_choice& choice) {
    if (!choice.bootstrap.empty()) return cluster_access{choice.bootstrap};
    if (choice.file.empty()) return cluster_access{std::string(default_bootstrap)};
    auto read = pipeline_loader(choice.file).load(false);
    // The components do not matter here, and their secrets need not be set.
    std::erase_if(read.errors, [](const auto& each) {
        return each.key != "file" && each.key != config::syntax_key &&
               !each.key.starts_with("kafka") && !each.key.starts_with("broker.listen");
    });
    for (const auto& each : read.errors)
        fmt::print(stderr, "{}\n", each.text());
    if (!read.errors.empty()) return std::nullopt;
    return cluster_access{bootstrap_of(read.result), std::move(read.result.client_settings)};
}

int fail(std::string_view verb, std::string_view message) {
    fmt::print(stderr, "weir {}: {}\n", verb, message);
    return exit_failed;
}

}  // namespace weir::cli::pipeline_tools
