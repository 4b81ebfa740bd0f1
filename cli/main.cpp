// The entry point of weir. Runs the verb named by the first argument, or one of Kafka's tools
// (cli/tools) if the program is called through a link with that tool's name.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <string_view>

#include "base/text/nearest_name.hpp"
#include "base/version.hpp"
#include "cli/broker.hpp"
#include "cli/console/job_child.hpp"
#include "cli/help.hpp"
#include "cli/pipeline/run.hpp"
#include "cli/tool.hpp"
#include "cli/tools/registry.hpp"
#include "cli/verb.hpp"
#include "cli/verbs/trace/trace.hpp"
#include "cli/verbs/verbs.hpp"
#include "connect/plugin/library.hpp"

namespace weir::cli {
namespace {

help_row pipeline_argument() {
    return {"FILE|DIR",
            "A pipeline file, or a directory whose *.toml files form one pipeline (default: "
            "weir.toml)"};
}

help_row plugin_path_variable() {
    return {"WEIR_PLUGIN_PATH",
            "Additional directories to search for connectors, separated by colons"};
}

help_page run_help() {
    return {.usage = "weir run [FILE|DIR]",
            .text =
                "Runs a pipeline, with an embedded broker unless the pipeline has a [kafka] table. "
                "SIGINT or SIGTERM stops it. `kill -HUP` reloads the files.",
            .arguments = {pipeline_argument()},
            .environment = {plugin_path_variable()}};
}

help_page check_help() {
    return {
        .usage = "weir check [OPTIONS] [FILE|DIR]",
        .text =
            "Lists every error in a pipeline with its position. Exits with 2 if there are errors.",
        .arguments = {pipeline_argument()},
        .options = {{"--connect",
                     "Also check the files, servers and cluster that the pipeline uses"},
                    {"--json", "Print the result as JSON"}},
        .environment = {plugin_path_variable()}};
}

help_page plugins_help() {
    return {.usage = "weir plugins [OPTIONS] [TYPE]",
            .text = "Lists the installed connectors, or the options of one connector.",
            .arguments = {{"TYPE", "The connector to describe (default: list all connectors)"}},
            .options = {{"--json", "Print the result as JSON"}},
            .environment = {plugin_path_variable()}};
}

help_page broker_help() {
    return {.usage = "weir broker [FILE]",
            .text =
                "Runs a Kafka-compatible broker without a pipeline. SIGINT or SIGTERM stops it. "
                "`kill -HUP` reloads the users.",
            .arguments = {{"FILE",
                           "Kafka's server.properties, or a *.toml file (default: listen on "
                           "127.0.0.1:9092 and store data in ./data)"}},
            .environment = {{"KAFKA_*, KAFKA_CFG_*",
                             "Broker options, which override the file. For example, KAFKA_LOG_DIRS "
                             "sets log.dirs"}}};
}

help_page acls_help() {
    return {.usage = "weir acls --bootstrap-server ADDRESS --list|--add|--remove [OPTIONS]",
            .text = "Runs kafka-acls.sh. `weir tool kafka-acls.sh --help` lists its options."};
}

int run_acls(const arguments& given) {
    return tools::run_tool(*tools::find_tool("kafka-acls"), given);
}

help_page help_help() {
    return {.usage = "weir help [VERB]",
            .text = "Prints the arguments and options of a verb.",
            .arguments = {{"VERB", "The verb to describe (default: list all verbs)"}}};
}

int run_help_verb(const arguments& given);

struct verb {
    std::string_view name;
    const char* text;
    int (*run)(const arguments&);
    help_page (*help)() = nullptr;  // null if the verb's own parser handles --help
};

constexpr verb verbs[] = {
    {"run", "Run a pipeline", run_pipeline, run_help},
    {"check", "Check a pipeline for errors", check_pipeline, check_help},
    {"plan", "Show what an edited file would do to a running pipeline", verbs::run_plan},
    {"reset", "Start a component anew, without its stored state", verbs::run_reset},
    {"test", "Run the test cases of a pipeline", test_pipeline},
    {"plugins", "List connectors and their options", list_plugins, plugins_help},
    {"broker", "Run a broker without a pipeline", run_broker, broker_help},
    {"tap", "Print the records of topics", verbs::run_tap},
    {"sql", "Query a topic with SQL", verbs::run_sql},
    {"top", "Show the state, rates and lag of a running pipeline", verbs::run_top},
    {"trace", "Follow one row from its topic to the sinks", trace::run_trace},
    {"dlq", "List, show and replay dead letters", verbs::run_dlq},
    {"snapshot", "Read tables of a running source again", verbs::run_snapshot},
    {"verify", "Compare a sink's copy with the source's tables", verbs::run_verify},
    {"cutover", "Check that it is safe to switch to a sink's copy", verbs::run_cutover},
    {"export", "Print a running pipeline as one file", verbs::run_export},
    {"import", "Print connectors of Kafka Connect as a pipeline", verbs::run_import},
    {"acls", "List, add and remove ACLs", run_acls, acls_help},
    {"tool", "Run one of Kafka's command line tools", run_tool_verb},
    {"help", "Print the arguments and options of a verb", run_help_verb, help_help},
};

int usage(std::FILE* to) {
    help_page page{.usage = "weir VERB [ARGUMENTS]",
                   .text =
                       "Weir is a Kafka-compatible broker that also runs data pipelines: "
                       "PostgreSQL change capture, log shipping and SQL transforms.",
                   .options = {{"--version", "Print the version"}}};
    for (const auto& each : verbs)
        page.verbs.push_back({std::string(each.name), each.text});
    fmt::print(to, "{}", help_text(std::move(page)));
    return to == stdout ? exit_ok : exit_usage;
}

int unknown_verb(const std::string& name) {
    std::vector<std::string_view> names;
    for (const auto& each : verbs)
        names.push_back(each.name);
    const auto nearest = base::nearest_of(names, name);
    fmt::print(stderr, "weir: unknown verb '{}'{}\n", name,
               nearest.empty() ? "" : fmt::format("; did you mean '{}'?", nearest));
    return usage(stderr);
}

int run_verb(const arguments& given) {
    const auto* found = std::ranges::find(verbs, given[0], &verb::name);
    if (found == std::end(verbs)) return unknown_verb(given[0]);
    if (found->help != nullptr && std::ranges::any_of(given, is_help_option)) {
        fmt::print("{}", help_text(found->help()));
        return exit_ok;
    }
    return found->run({given.begin() + 1, given.end()});
}

int run_help_verb(const arguments& given) {
    if (given.empty()) return usage(stdout);
    // Options are dropped: one that takes a value would consume the --help and run the verb.
    const auto is_option = [](const std::string& word) { return word.starts_with('-'); };
    arguments words(given.begin(), std::find_if(given.begin() + 1, given.end(), is_option));
    words.emplace_back("--help");
    return run_verb(words);
}

int dispatch(const arguments& given) {
    if (given.empty()) return usage(stderr);
    if (is_help_option(given[0])) return usage(stdout);
    if (given[0] == "--version") {
        fmt::print("weir {}\n", base::version);
        return exit_ok;
    }
    // Internal: tests a plugin in a child process before the parent loads it.
    if (given[0] == connect::plugin::probe_verb && given.size() == 2) {
        connect::plugin::run_probe(given[1]);
    }
    if (given[0] == console::job_verb) return run_verb(console::enter_job());
    return run_verb(given);
}

}  // namespace
}  // namespace weir::cli

int main(int count, char** values) {
    namespace cli = weir::cli;
    cli::arguments given(values + 1, values + count);
    const auto* tool = cli::tools::find_tool(values[0]);
    return tool != nullptr ? cli::tools::run_tool(*tool, given) : cli::dispatch(given);
}
