#include "connect/pipeline/reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text/nearest_name.hpp"
#include "config/broker_config.hpp"
#include "config/broker_file.hpp"
#include "config/external_settings.hpp"
#include "config/http_config.hpp"
#include "connect/pipeline/connector_defaults.hpp"
#include "connect/plugin/option_row.hpp"

namespace weir::connect::pipeline {
namespace {

using config::document_entry;
using config::document_value;
using config::value_kind;

constexpr std::array<std::string_view, 8> tables = {"node",   "registry", "broker",    "kafka",
                                                    "source", "sink",     "transform", "test"};
constexpr std::string_view plugin_path_key = "plugin_path";
constexpr std::string_view rest_paths_key = "rest_paths";
constexpr std::string_view rest_env_key = "rest_env";
constexpr std::string_view producer_key = "producer";
constexpr std::string_view consumer_key = "consumer";
constexpr std::string_view memory_budget_key = "memory_budget";

// Whether components are named in it: [source.NAME].
bool holds_components(std::string_view table) {
    return table == "source" || table == "sink" || table == "transform";
}

// Adds the entries of a table of another file.
void merge(const std::string& table, document_value& into, document_value&& from,
           std::vector<config::problem>& errors) {
    std::ranges::move(from.items, std::back_inserter(into.items));
    for (auto& each : from.entries) {
        const auto* there = config::find_entry(into, each.key);
        if (there == nullptr) {
            into.entries.push_back(std::move(each));
            continue;
        }
        errors.push_back({.place = each.place,
                          .key = fmt::format("{}.{}", table, each.key),
                          .reason = fmt::format("is already defined at {}; {}", there->place,
                                                holds_components(table) ? "rename one of them"
                                                                        : "remove one of them")});
    }
}

void add_file(const pipeline_file& from, config::document& into) {
    auto parsed = config::read_document(from.text, from.name);
    into.errors.insert(into.errors.end(), parsed.errors.begin(), parsed.errors.end());
    into.unread.insert(into.unread.end(), parsed.unread.begin(), parsed.unread.end());
    into.sources[from.name] = from.text;
    for (auto& each : parsed.root.entries) {
        // The records of tests are data: a ${...} in them stays as it is.
        if (each.key != "test")
            config::substitute_all(each.value, each.key, from.sources, into.errors);
        const auto there = std::ranges::find(into.root.entries, each.key, &document_entry::key);
        if (there == into.root.entries.end()) {
            into.root.entries.push_back(std::move(each));
        } else {
            merge(each.key, there->value, std::move(each.value), into.errors);
        }
    }
}

// The tables [node] and [broker], and what of them is the pipeline's own.
class node_reader {
  public:
    node_reader(const config::document& from, reading& into) : from_(from), into_(into) {}

    void read(const reading_options& options) {
        config::settings broker;
        if (const auto* node = table("node")) {
            auto rest = *node;
            std::erase_if(rest.entries, [](const auto& each) {
                return each.key == plugin_path_key || each.key == producer_key ||
                       each.key == consumer_key || each.key == rest_paths_key ||
                       each.key == rest_env_key || each.key == memory_budget_key;
            });
            take_connector_defaults(rest, config::find_entry(from_.root, "registry") != nullptr,
                                    into_);
            read_broker("node", rest, broker);
            read_list(*node, plugin_path_key);
            read_rest_limits(*node);
            read_client(*node, producer_key, into_.result.producer);
            read_client(*node, consumer_key, into_.result.consumer);
            read_memory_budget(*node);
        }
        const auto* own = table("broker");
        const auto* cluster = table("kafka");
        if (own != nullptr) read_broker("broker", *own, broker);
        if (own != nullptr && cluster != nullptr) {
            const auto* entry = config::find_entry(from_.root, "kafka");
            into_.errors.push_back(
                {.place = entry->place,
                 .key = "kafka",
                 .reason = fmt::format("conflicts with [broker] at {}; use only one of the two",
                                       config::find_entry(from_.root, "broker")->place)});
        }
        if (cluster == nullptr && options.environment != nullptr)
            read_variables(options.environment, broker);
        if (cluster == nullptr && options.external.file)
            config::resolve_external(broker, options.external);
        take(broker);
        if (cluster != nullptr) {
            read_cluster(*cluster, into_);
        } else {
            into_.result.broker = std::move(broker);
        }
    }

  private:
    const document_value* table(std::string_view name) const {
        const auto* entry = config::find_entry(from_.root, name);
        if (entry == nullptr) return nullptr;
        if (entry->value.kind == value_kind::table) return &entry->value;
        into_.errors.push_back({.place = entry->place,
                                .key = entry->key,
                                .reason = fmt::format("must be a table: [{}]", name)});
        return nullptr;
    }

    void read_broker(const std::string& name, const document_value& given,
                     config::settings& broker) {
        const auto count = broker.errors.size();
        config::read_broker_table(name, given, broker);
        for (auto index = count; index < broker.errors.size(); ++index)
            broker.errors[index].key = fmt::format("{}.{}", name, broker.errors[index].key);
    }

    void read_variables(const char* const* environment, config::settings& broker) {
        config::settings variables;
        config::read_environment(environment, variables);
        for (auto& [name, each] : variables.values) {
            const auto* written = broker.find(name);
            if (written != nullptr && written->value != each.value) {
                into_.warnings.push_back({.place = written->place,
                                          .key = config::written_name(name),
                                          .reason = "is overridden by " + each.place});
            }
            broker.values[name] = std::move(each);
        }
    }

    std::vector<std::string> read_list(const document_value& node, std::string_view key) {
        const auto* entry = config::find_entry(node, key);
        if (entry == nullptr) return {};
        auto value = plugin::read_value({.name = key, .type = WEIR_OPTION_LIST}, entry->value);
        if (value) return std::move(value->items);
        refuse(node, key, value.error());
        return {};
    }

    void refuse(const document_value& node, std::string_view key, std::string reason) {
        into_.errors.push_back({.place = config::find_entry(node, key)->value.place,
                                .key = fmt::format("node.{}", key),
                                .reason = std::move(reason)});
    }

    void read_rest_limits(const document_value& node) {
        into_.result.rest_paths = read_list(node, rest_paths_key);
        for (const auto& each : into_.result.rest_paths) {
            if (each.empty() || each.contains('*'))
                refuse(node, rest_paths_key, "must list directories, without wildcards");
        }
        into_.result.rest_env = read_list(node, rest_env_key);
        for (const auto& each : into_.result.rest_env) {
            if (each.empty() || each.find_first_of("*=$, ") < each.size() - 1)
                refuse(node, rest_env_key, "must list variable names, or prefixes such as APP_*");
        }
    }

    void read_memory_budget(const document_value& node) {
        const auto* entry = config::find_entry(node, memory_budget_key);
        if (entry == nullptr) return;
        const auto value = plugin::read_value(
            {.name = memory_budget_key, .type = WEIR_OPTION_BYTES, .valid = "1048576.."},
            entry->value);
        if (!value) return refuse(node, memory_budget_key, value.error());
        into_.result.memory_budget_bytes = value->integer;
    }

    void read_client(const document_value& node, std::string_view key, kafka::client_choice& into) {
        const auto* entry = config::find_entry(node, key);
        if (entry == nullptr) return;
        const auto text = config::text_of(entry->value).value_or("");
        if (text == "auto" || text == "own" || text == "librdkafka") {
            using enum kafka::client_choice;
            into = text == "auto" ? automatic : text == "own" ? builtin : librdkafka;
            return;
        }
        into_.errors.push_back({.place = entry->value.place,
                                .key = fmt::format("node.{}", key),
                                .reason = "must be \"auto\", \"own\" or \"librdkafka\""});
    }

    // The node's own part; the pages are served by the program, not by its broker.
    void take(config::settings& broker) {
        auto& to = into_.result;
        const auto http = broker.values.find("weir.metrics.listener");
        if (http != broker.values.end()) {
            to.http = http->second.value;
            check_http(http->second);
        }
        broker.values["weir.metrics.listener"] = {.value = "", .place = "weir run"};
        for (const auto& [name, each] : broker.values) {
            if (name.starts_with(config::http_prefix)) to.http_settings.values[name] = each;
        }
        auto checked = broker;
        const auto made = config::make_broker_config(checked);
        to.data_dir = made.data_dir;
        to.log_level = made.log_level;
        to.log_json = made.log_json;
        for (auto* problems : {&checked.errors, &checked.warnings}) {
            for (auto& each : *problems) {
                const bool whole = each.key.starts_with("node.") || each.key.starts_with("broker.");
                if (!whole) each.key = config::written_name(each.key);
            }
        }
        into_.errors.insert(into_.errors.end(), checked.errors.begin(), checked.errors.end());
        into_.warnings.insert(into_.warnings.end(), checked.warnings.begin(),
                              checked.warnings.end());
        broker.errors.clear();
    }

    void check_http(const config::setting& http) {
        if (http.value.empty()) return;
        const auto parsed = config::parse_listeners("HTTP://" + http.value);
        if (parsed && parsed->size() == 1 && !http.value.contains('/')) return;
        into_.errors.push_back(
            {.place = http.place,
             .key = "node.http",
             .reason = "must be host:port, such as \"127.0.0.1:8083\", or \"\" to disable HTTP"});
    }

    const config::document& from_;
    reading& into_;
};

void complain_of_table(const document_entry& of, reading& into) {
    const auto nearest = base::nearest_of(tables, of.key);
    into.errors.push_back(
        {.place = of.place,
         .key = of.key,
         .reason = nearest.empty()
                       ? "unknown; a pipeline has [node], [broker] or [kafka], [registry], "
                         "[source.NAME], [transform.NAME], [sink.NAME] and [[test]]"
                       : fmt::format("unknown; did you mean [{}]?", nearest)});
}

}  // namespace

config::document read_files(const std::vector<pipeline_file>& files) {
    config::document out;
    out.root.kind = value_kind::table;
    for (const auto& each : files)
        add_file(each, out);
    return out;
}

std::vector<std::string> plugin_path(const config::document& of) {
    const auto* node = config::find_entry(of.root, "node");
    if (node == nullptr) return {};
    const auto* entry = config::find_entry(node->value, plugin_path_key);
    if (entry == nullptr) return {};
    const auto value =
        plugin::read_value({.name = plugin_path_key, .type = WEIR_OPTION_LIST}, entry->value);
    return value ? value->items : std::vector<std::string>{};
}

reading read_pipeline(const config::document& from, const reading_options& options) {
    reading out;
    out.errors = from.errors;
    node_reader(from, out).read(options);
    if (const auto* table = config::find_entry(from.root, "registry")) read_registry(*table, out);
    const component_context context{
        .options = options, .data_dir = out.result.data_dir, .into = out, .files = from};
    // Sources are read first, because a sink's check needs them. They keep their place in the list.
    if (const auto* sources = config::find_entry(from.root, "source")) {
        for (const auto& each : sources->value.entries)
            read_component(component_kind::source, each, context);
    }
    auto& components = out.result.components;
    const auto source_count = std::ssize(components);
    for (const auto& table : from.root.entries) {
        if (std::ranges::find(tables, table.key) == tables.end()) {
            complain_of_table(table, out);
            continue;
        }
        if (!holds_components(table.key)) continue;
        if (table.key == "source") {
            std::ranges::rotate(components, components.begin() + source_count);
        } else {
            const auto kind =
                table.key == "sink" ? component_kind::sink : component_kind::transform;
            for (const auto& each : table.value.entries)
                read_component(kind, each, context);
        }
        const bool plain = table.value.kind != value_kind::table;
        if (plain) complain_of_table(table, out);
    }
    if (const auto* tests = config::find_entry(from.root, "test")) read_tests(*tests, out);
    add_types_for_sql(out.result);
    check_graph(out);
    config::remove_echoes(from.unread, out.errors);
    set_own_files(options, out.result);
    hide_secrets(from.root, out);
    out.document = from.root;
    return out;
}

}  // namespace weir::connect::pipeline
