#include "connect/configs/loader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/log_hiding.hpp"
#include "base/text/ascii.hpp"
#include "base/text/nearest_name.hpp"
#include "base/text/utf8.hpp"
#include "connect/configs/component_graph.hpp"
#include "connect/configs/definitions.hpp"
#include "connect/configs/guards.hpp"
#include "connect/configs/masking.hpp"

namespace weir::connect::configs {
namespace {

constexpr std::size_t config_key_size_max = 1000;
constexpr std::size_t config_references_max = 100;
constexpr std::size_t config_secrets_max = 500;  // each log line is searched for all of them
constexpr const char* too_many_references = "a connector may have up to 100 references";

std::string_view given_value(const flat_config& given, std::string_view key) {
    for (const auto& each : given) {
        if (each.first == key) return each.second;
    }
    return {};
}

// The types of a configuration's keys, according to its class.
class key_types {
  public:
    key_types(const flat_config& given, const pipeline::reading_options& options) {
        const auto plugin = find_plugin(given_value(given, "connector.class"), given, options);
        if (!plugin) return;
        for (auto& each : connector_keys(*plugin, given, options)) {
            if (each.type == "PASSWORD" && each.content == config::value_type::other)
                each.content = config::value_type::password;
            types_.emplace(std::move(each.name), each.content);
        }
    }

    written_value typed(const std::string& key, std::string_view text) const {
        if (const auto found = types_.find(key); found != types_.end())
            return {key, text, found->second};
        // A class of Connect ignores a misspelt key, which is then stored with its secret.
        for (const auto& [name, type] : types_) {
            const bool is_near = type != config::value_type::other && name.size() > 10 &&
                                 key.size() < name.size() + 3 &&
                                 base::edit_distance(key, name) <= 2;
            if (is_near) return {key, text, type};
        }
        return {key, text};
    }

  private:
    std::map<std::string, config::value_type> types_;
};

// Checks the sizes, and the variables of all keys. A forbidden variable is an error even if the
// reference has a default, which would otherwise apply silently.
void check_given(const flat_config& given, const key_types& types, const sdk::confinement& limits,
                 std::vector<config::problem>& errors) {
    std::size_t references = 0;
    std::size_t secrets = 0;
    for (const auto& each : given) {
        if (each.first == "name") continue;  // plain text, without references
        const auto& value = each.second;
        const auto error = [&](std::string reason) {
            errors.push_back({.key = each.first, .reason = std::move(reason)});
        };
        if (each.first.size() > config_key_size_max || !config::is_searchable(value))
            return error("is too long: a key may have 1000 bytes, and a value 256 KiB or 500 URLs");
        if (!base::is_utf8(each.first) || !base::is_utf8(value)) error("is not valid UTF-8");
        secrets += config::secrets_within(value).size();
        if (secrets > config_secrets_max) return error("a connector may have up to 500 secrets");
        if (auto why = reference_error(types.typed(each.first, value))) error(std::move(*why));
        for (const auto [begin, size] : find_references(value)) {
            if (++references > config_references_max) return error(too_many_references);
            constexpr std::string_view opening = "${env:";
            auto name = std::string_view(value).substr(begin, size - 1);
            if (!name.starts_with(opening)) continue;
            name.remove_prefix(opening.size());
            name = name.substr(0, name.find(":-"));
            if (limits.allows_variable(name)) continue;
            error(
                fmt::format("a connector created by REST may not use the environment variable "
                            "{0}; add \"{0}\" to [node] rest_env",
                            name));
        }
    }
}

// The table may have more than the configuration: a key can set two options, and the escapes of a
// JSON list can spell a reference.
std::size_t count_references(const config::document_value& value) {
    auto count = find_references(value.text).size();
    for (const auto& each : value.items)
        count += count_references(each);
    for (const auto& each : value.entries)
        count += count_references(each.value);
    return count;
}

// Moves problems to `into`, under the keys that the user wrote. A key that an earlier step has
// reported gets no further problem, which would only repeat that.
void add_problems(std::vector<config::problem>& from, std::string_view prefix,
                  const translation& translated, std::vector<config::problem>& into) {
    const auto earlier = std::ssize(into);
    for (auto& each : from) {
        std::string_view option = each.key;
        if (option.starts_with(prefix))
            option.remove_prefix(std::min(prefix.size() + 1, option.size()));
        if (const auto at = config::file_place::parse(each.place); option == "sql" && at.line > 0)
            each.reason.insert(0, fmt::format("line {}, column {}: ", at.line, at.column));
        each.key = translated.key_of(option);
        if (std::ranges::count(into.begin(), into.begin() + earlier, each.key,
                               &config::problem::key) == 0)
            into.push_back(std::move(each));
    }
    from.clear();
}

}  // namespace

connector_loader::connector_loader(const pipeline::reading& file,
                                   const pipeline::reading_options& options, std::string directory)
    : connectors_(options.connectors),
      options_{.connectors = connectors_,
               .transforms = options.transforms,
               .steps = options.steps,
               .streams = options.streams,
               .own_files = options.own_files,
               .home = options.home,
               .external = options.external,
               .real_path = options.real_path},
      file_(file.document),
      directory_(std::move(directory)),
      data_dir_(file.result.data_dir),
      defaults_(file.result.connector_defaults),
      registry_(file.result.registry),
      limits_(confinement_of(file, options, directory_)),
      sources_(confined_sources(limits_, options_.external, directory_)) {}

translation connector_loader::translated(const flat_config& given) const {
    return translate(given,
                     {.options = options_, .worker_defaults = defaults_, .sources = sources_});
}

loaded_connector connector_loader::load(const std::string& name, const flat_config& given,
                                        const load_options& how) const {
    loaded_connector out;
    out.component.name = name;
    out.component.is_from_rest = true;
    if (auto why = pipeline::check_component_name(name); !why.empty())
        out.errors.push_back({.key = "name", .reason = std::move(why)});
    const auto name_errors = out.errors.size();
    check_given(given, key_types(given, options_), limits_, out.errors);
    if (out.errors.size() == name_errors) {
        read(given, how, out);
    } else if (const auto plugin =
                   find_plugin(given_value(given, "connector.class"), given, options_)) {
        if (plugin->type == "sink") out.component.kind = pipeline::component_kind::sink;
        if (plugin->own_type == "sql") out.component.kind = pipeline::component_kind::transform;
    }
    for (auto* problems : {&out.errors, &out.warnings}) {
        for (auto& each : *problems) {
            each.place = "connector " + name;
            each.reason = base::without_texts(std::move(each.reason), out.hidden);
        }
    }
    return out;
}

void connector_loader::read(const flat_config& given, const load_options& how,
                            loaded_connector& into) const {
    // An invalid name is already reported, and a validation still wants the other problems.
    const auto name = into.errors.empty() ? into.component.name : "unnamed";
    auto source = translated(given);
    into.component.kind = source.kind;
    into.errors.insert(into.errors.end(), source.errors.begin(), source.errors.end());
    into.warnings = source.warnings;
    config::document_entry table{.key = name, .place = "REST", .value = source.table};
    pipeline::reading found;
    // The name stays out of this key, because its words would decide what is a secret.
    if (count_references(table.value) <= 2 * config_references_max) {
        config::substitute_all(table.value, "sink._", sources_, found.errors);
    } else {
        found.errors.push_back({.reason = too_many_references});
    }
    const bool is_resolved = found.errors.empty();
    add_problems(found.errors, "sink._", source, into.errors);
    if (is_resolved && !source.class_name.empty()) {
        const auto given_name = into.component.name;
        into.component =
            read_table(source.kind, table, {how.others, how.reach && into.errors.empty()}, found);
        into.component.name = given_name;
        into.connector = pipeline::connector_of(into.component, connectors_);
    }
    const auto prefix = fmt::format("{}.{}", table_of(source.kind), name);
    add_problems(found.errors, prefix, source, into.errors);
    add_problems(found.warnings, prefix, source, into.warnings);
    collect_secrets(given, table.value, found, into);
}

void connector_loader::collect_secrets(const flat_config& given,
                                       const config::document_value& table,
                                       pipeline::reading& found, loaded_connector& into) const {
    const key_types types(given, options_);
    for (const auto& [key, value] : given) {
        // The reader has listed those parts of addresses and headers that the whole log must hide.
        const auto typed = types.typed(key, value);
        const bool is_mixed =
            typed.type != config::value_type::other && typed.type != config::value_type::password;
        for (const auto [begin, size] : secret_spans(typed))
            (is_mixed ? into.hidden : found.secrets).push_back(value.substr(begin, size));
        for (const auto [begin, size] : find_references(value)) {
            const auto resolved = config::substitute(value.substr(begin, size), sources_);
            if (resolved) add_with_items(resolved->text, into.hidden);
        }
    }
    pipeline::hide_secrets(table, found);
    into.secrets = std::move(found.secrets);
    into.hidden.insert(into.hidden.end(), into.secrets.begin(), into.secrets.end());
    into.hidden = config::hidden_texts(std::move(into.hidden));
}

pipeline::component connector_loader::read_table(pipeline::component_kind kind,
                                                 const config::document_entry& table,
                                                 const load_options& how,
                                                 pipeline::reading& into) const {
    auto options = options_;
    options.reach = how.reach;
    into.result.registry = registry_;
    const auto guard = [&](pipeline::component& component) {
        const auto refused = confine(component, limits_, options);
        into.errors.insert(into.errors.end(), refused.begin(), refused.end());
        // The check of a sink looks at the sources that write its input.
        if (how.others != nullptr) into.result = how.others->related(component);
        return refused.empty();
    };
    const config::document no_files;
    pipeline::read_component(kind, table,
                             {.options = options,
                              .data_dir = data_dir_,
                              .into = into,
                              .files = no_files,
                              .guard = guard});
    auto& components = into.result.components;
    components.erase(components.begin(), components.end() - 1);
    into.result.data_dir = data_dir_;
    pipeline::set_own_files(options, into.result);
    const component_graph alone;
    (how.others != nullptr ? *how.others : alone).check(components.front(), into);
    return std::move(components.front());
}

flat_config connector_loader::masked(flat_config given) const {
    const key_types types(given, options_);
    for (auto& [key, value] : given)
        value = mask_secrets(types.typed(key, value));
    return given;
}

std::vector<config::problem> connector_loader::unmask(flat_config& given,
                                                      const flat_config& stored) const {
    std::vector<config::problem> errors;
    const key_types types(given, options_);
    const key_types stored_types(stored, options_);
    for (auto& [key, value] : given) {
        if (!value.contains(secret_mask)) continue;
        auto restored = restore_secrets(types.typed(key, value),
                                        stored_types.typed(key, given_value(stored, key)));
        if (restored) {
            value = std::move(*restored);
            continue;
        }
        errors.push_back({.key = key,
                          .reason = "**** keeps a stored secret, but none is stored in this place; "
                                    "send the secret itself"});
    }
    return errors;
}

}  // namespace weir::connect::configs
