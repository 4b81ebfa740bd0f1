#include "connect/configs/guards.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include "base/text/ascii.hpp"
#include "base/text/percent.hpp"
#include "connect/configs/own_paths.hpp"
#include "connect/configs/remote_mounts.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/plugin/option_row.hpp"

namespace weir::connect::configs {
namespace {

bool looks_like_path(std::string_view text) {
    return (text.starts_with('/') && text.size() > 1) || text.starts_with("./") ||
           text.starts_with("~/") || text.contains("../") || text.starts_with("file:") ||
           text.starts_with("unix:");
}

std::string with_home(std::string path, const std::string& home) {
    if (path.starts_with("~/") && !home.empty()) path.replace(0, 1, home);
    return path;
}

// The file of a file: or unix: URL, or the text itself.
std::string path_in(std::string_view text) {
    const auto scheme = base::lower(text.substr(0, 5));
    if (scheme != "file:" && scheme != "unix:") return std::string(text);
    std::string path;
    base::append_percent_decoded(path, text.substr(scheme.size()), base::url_part::path);
    return path;
}

// Absolute, with its links left in place. Empty if it is empty.
std::string absolute_path(const std::string& path, const std::string& home) {
    std::error_code error;
    return path.empty() ? path : std::filesystem::absolute(with_home(path, home), error).string();
}

// Sorted, because a changed list restarts the connectors. `limits` has only rest_paths.
std::vector<std::string> protected_paths(const std::vector<std::string>& given,
                                         const sdk::confinement& limits, const std::string& home) {
    std::string table;
    std::getline(std::ifstream("/proc/self/mounts"), table, '\0');
    const remote_mounts remote(table, limits.paths);
    std::set<std::string> paths;
    for (const auto& each : given) {
        const auto path = absolute_path(each, home);
        if (path.empty()) continue;
        const auto target = sdk::resolved_path(path);
        const bool is_reachable = limits.path_refusal(path).empty();
        // The present target of a link may still hold a valid key when the link has moved on.
        if (is_reachable) paths.insert(target);
        // Connectors look at these paths before each write, so a dead server would stop them all.
        const bool may_hang = remote.holds(path) || remote.holds(target);
        if (is_reachable || !may_hang || path.ends_with("/*")) paths.insert(path);
    }
    return {paths.begin(), paths.end()};
}

void check_file_options(const pipeline::component& component, const sdk::confinement& limits,
                        const pipeline::reading_options& options,
                        std::vector<config::problem>& errors) {
    const auto rows = pipeline::rows_of(component, options.connectors);
    for (const auto& setting : component.settings.all()) {
        const auto row = std::ranges::find(rows, setting.name, &plugin::option_row::name);
        if (row == rows.end() || row->accepted || !row->valid.empty()) continue;
        const auto check = [&](std::string_view name, std::string text) {
            const bool is_authority = (row->content & WEIR_OPTION_TRUST_FILE) != 0;
            const bool is_file = row->reads_files || row->writes_files || is_authority ||
                                 (row->content & WEIR_OPTION_KEY_FILE) != 0 || names_file(name) ||
                                 (!component.traits.declares_files && looks_like_path(text));
            if (!is_file || text.empty()) return;
            if ((row->content & WEIR_OPTION_OBJECT_PATH) != 0 && text.starts_with("s3://")) return;
            if (name == "database.sslrootcert" && text == "system") return;
            // The file source checks its patterns again after expanding them.
            if (row->reads_files && component.traits.declares_files) std::erase(text, '\\');
            const auto path = with_home(path_in(text), options.home);
            auto why = is_authority ? limits.authority_refusal(path) : limits.path_refusal(path);
            if (!why.empty()) errors.push_back({.key = setting.name, .reason = std::move(why)});
        };
        check(setting.name, setting.text);
        const auto& items = setting.items;
        for (std::size_t index = 0; index < items.size(); ++index) {
            if (setting.type != WEIR_OPTION_MAP) {
                check(setting.name, items[index]);
            } else if (index % 2 == 1 && !component.traits.declares_files) {
                check(items[index - 1], items[index]);
            }
        }
    }
}

// The config topic holds the secrets of all connectors, and the others hold their progress.
void check_internal_topics(const pipeline::component& component,
                           std::vector<config::problem>& errors) {
    const auto check = [&](const char* option, const std::string& topic, bool is_refused) {
        if (!is_refused) return;
        errors.push_back(
            {.key = option,
             .reason = "a connector created by REST may not use the internal topic " + topic});
    };
    // Naming one internal topic makes the component's patterns match the others.
    const bool has_pattern = std::ranges::any_of(component.from, pipeline::has_wildcard);
    for (const auto& each : component.from) {
        check(component.routes.empty() ? "from" : "sql", each,
              has_pattern ? pipeline::is_internal_topic(each) : pipeline::is_reserved_topic(each));
    }
    const auto& dead_letters = component.errors.dead_letter_topic;
    check("dlq", dead_letters, pipeline::is_reserved_topic(dead_letters));
    const std::string signals(component.settings.text("signal.kafka.topic"));
    check("signal.kafka.topic", signals, pipeline::is_reserved_topic(signals));
    // The reader has checked the outputs of a transform.
    if (component.kind == pipeline::component_kind::source)
        check("topic", component.topic, pipeline::is_reserved_topic(component.topic));
}

}  // namespace

sdk::confinement confinement_of(const pipeline::reading& file,
                                const pipeline::reading_options& options,
                                const std::string& directory) {
    sdk::confinement limits{
        .applies = true, .paths = file.result.rest_paths, .variables = file.result.rest_env};
    std::erase(limits.paths, "");
    if (limits.paths.empty()) return limits;
    for (auto& each : limits.paths)
        each = sdk::resolved_path(with_home(each, options.home));
    auto own = file.files;
    own.merge(files_of_node(file, directory));
    own.merge(files_of_components(file, options, directory));
    own.merge({.keys = options.own_files});
    own.merge({.keys = {file.result.data_dir, "/proc"}});  // /proc has the environment
    const auto unlimited = limits;
    limits.own_paths = protected_paths(own.keys, unlimited, options.home);
    limits.trust_paths = protected_paths(own.trusted, unlimited, options.home);
    return limits;
}

config::substitution_sources confined_sources(const sdk::confinement& limits,
                                              const config::substitution_sources& all,
                                              const std::string& directory) {
    return {.environment = [&](const std::string& name) -> std::optional<std::string> {
                if (!limits.allows_variable(name) || !all.environment) return std::nullopt;
                return all.environment(name);
            },
            .file = [&](const std::string& name) -> std::expected<std::string, std::string> {
                const auto path = path_below(directory, name);
                if (auto why = limits.path_refusal(path); !why.empty() || !all.file)
                    return std::unexpected(why.replace(0, path.size(), "the file"));
                return all.file(path);
            }};
}

std::vector<config::problem> confine(pipeline::component& component, const sdk::confinement& limits,
                                     const pipeline::reading_options& options) {
    std::vector<config::problem> errors;
    check_file_options(component, limits, options, errors);
    check_internal_topics(component, errors);
    component.is_from_rest = true;
    if (component.kind == pipeline::component_kind::transform) return errors;
    component.settings.set_list(sdk::confinement::paths_setting, limits.paths);
    component.settings.set_list(sdk::confinement::own_paths_setting, limits.own_paths);
    component.settings.set_list(sdk::confinement::trust_paths_setting, limits.trust_paths);
    component.settings.set_list(sdk::confinement::variables_setting, limits.variables);
    return errors;
}

}  // namespace weir::connect::configs
