// weir tool: runs one of Kafka's command line tools, or creates links with the tools' names.
#include <fmt/format.h>

#include <cstdio>
#include <filesystem>

#include "cli/help.hpp"
#include "cli/tool.hpp"
#include "cli/tools/registry.hpp"

namespace weir::cli {
namespace {

int list(std::FILE* to) {
    std::string names;
    for (const auto& each : tools::all_tools())
        names += fmt::format("{}{}.sh", names.empty() ? "" : ", ", each.name);
    help_page page{
        .usage = "weir tool TOOL [ARGUMENTS] | --install DIR",
        .text =
            "Runs one of Kafka's command line tools. `weir tool TOOL --help` lists the tool's "
            "options.",
        .arguments = {{"TOOL", "One of " + names}},
        .options = {
            {"--install DIR",
             "Create a link in DIR for each tool, so that it can be called by its own name"}}};
    fmt::print(to, "{}", help_text(std::move(page)));
    return to == stdout ? exit_ok : exit_usage;
}

// Creates links to this program, relative ones if it is in `directory` itself. An existing file
// that is not a link is kept and reported.
int install(const std::filesystem::path& directory) {
    namespace fs = std::filesystem;
    std::error_code error;
    const auto program = fs::read_symlink("/proc/self/exe", error);
    if (!error) fs::create_directories(directory, error);
    const auto home = fs::canonical(directory, error);
    if (error) {
        fmt::print(stderr, "weir tool: cannot create the directory {}: {}\n", directory.string(),
                   error.message());
        return exit_failed;
    }
    const auto target = program.parent_path() == home ? program.filename() : program;
    int code = exit_ok;
    for (const auto& each : tools::all_tools()) {
        const auto link = home / fmt::format("{}.sh", each.name);
        if (fs::is_symlink(link, error)) fs::remove(link, error);
        error.clear();
        fs::create_symlink(target, link, error);
        if (!error) continue;
        fmt::print(stderr, "weir tool: cannot create the link {}: {}\n", link.string(),
                   error.message());
        code = exit_failed;
    }
    return code;
}

}  // namespace

int run_tool_verb(const arguments& given) {
    if (given.empty()) return list(stderr);
    if (is_help_option(given[0])) return list(stdout);
    if (given[0] == "--install") return given.size() == 2 ? install(given[1]) : list(stderr);
    const auto* found = tools::find_tool(given[0]);
    if (found == nullptr) {
        fmt::print(stderr, "weir tool: unknown tool '{}'\n", given[0]);
        return list(stderr);
    }
    return tools::run_tool(*found, {given.begin() + 1, given.end()});
}

}  // namespace weir::cli
