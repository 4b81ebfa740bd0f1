#include "cli/pipeline_tools/command.hpp"

#include <fmt/format.h>

#include <cstdio>

#include "cli/help.hpp"
#include "cli/pipeline/loading.hpp"

namespace weir::cli::pipeline_tools {
namespace {

constexpr std::string_view default_bootstrap = "127.0.0.1:9092";

help_row row_of(const CLI::Option& option) {
    // CLI11 appends the names of validators: "N:NONNEGATIVE".
    auto value = option.get_type_name();
    value = value.substr(0, value.find(':'));
    std::string term;
    for (const auto& name : option.get_snames())
        term += fmt::format("{}-{}", term.empty() ? "" : ", ", name);
    for (const auto& name : option.get_lnames())
        term += fmt::format("{}--{}", term.empty() ? "" : ", ", name);
    auto text = option.get_description();
    if (option.get_expected_min() == 0) return {term, text};
    if (!option.get_default_str().empty())
        text += fmt::format(" (default: {})", option.get_default_str());
    return {term.empty() ? value : term + " " + value, text};
}

help_page page_of(const CLI::App& command) {
    help_page page{.usage = command.get_name() + " [OPTIONS]", .text = command.get_description()};
    for (const auto* option : command.get_options()) {
        if (option == command.get_help_ptr()) continue;
        auto row = row_of(*option);
        if (option->get_positional()) {
            page.usage += option->get_required() ? " " + row.term : " [" + row.term + "]";
            page.arguments.push_back(std::move(row));
        } else {
            page.options.push_back(std::move(row));
        }
    }
    return page;
}

}  // namespace

std::optional<int> parse(CLI::App& command, const arguments& given) {
    try {
        command.parse(arguments(given.rbegin(), given.rend()));
        return std::nullopt;
    } catch (const CLI::CallForHelp&) {
        fmt::print("{}", help_text(page_of(command)));
        return exit_ok;
    } catch (const CLI::ParseError& error) {
        return command.exit(error) == 0 ? exit_ok : exit_usage;
    }
}

void add_broker_options(CLI::App& command, broker_choice& into) {
    auto* bootstrap =
        command
            .add_option("--bootstrap,--bootstrap-server", into.bootstrap, "HOST:PORT of a broker")
            ->type_name("ADDRESS")
            ->default_str(std::string(default_bootstrap));
    command
        .add_option("--file", into.file,
                    "Connect to the broker or cluster of this pipeline instead of --bootstrap")
        ->type_name("FILE")
        ->default_str("none")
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
