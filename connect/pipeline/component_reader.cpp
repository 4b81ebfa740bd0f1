// Reads one component, using its connector's options and the shared options.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/nearest_name.hpp"
#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"
#include "connect/pipeline/connect_keys.hpp"
#include "connect/pipeline/converter_keys.hpp"
#include "connect/pipeline/key_steps.hpp"
#include "connect/pipeline/reader.hpp"
#include "connect/pipeline/shared_options.hpp"
#include "connect/pipeline/topic_creation.hpp"
#include "connect/plugin/connector_check.hpp"
#include "connect/sdk/avro_output.hpp"

namespace weir::connect::pipeline {
namespace {

using config::document_entry;
using config::flat_entry;
using config::value_kind;
using plugin::option_row;

constexpr std::string_view steps_key = "smt";

plugin::connector_kind kind_of(component_kind kind) {
    return kind == component_kind::source ? plugin::connector_kind::source
                                          : plugin::connector_kind::sink;
}

class component_reader {
  public:
    component_reader(component_kind kind, const document_entry& from,
                     const component_context& context)
        : from_(from), context_(context), key_(fmt::format("{}.{}", table_of(kind), from.key)) {
        made_.kind = kind;
        made_.name = from.key;
        made_.place = from.place;
    }

    void read() {
        const auto errors_before = context_.into.errors.size();
        if (from_.value.kind != value_kind::table) {
            return error(from_.place, "",
                         fmt::format("must be a table with a component name: [{}.NAME]",
                                     table_of(made_.kind)));
        }
        if (auto why = check_component_name(made_.name); !why.empty())
            error(from_.place, "", std::move(why));
        entries_ = config::flattened(from_.value);
        for (auto& each : entries_)
            each.name = without_delegate(std::move(each.name));
        if (!is_transform()) find_connector();
        for (const auto& each : entries_)
            read_entry(each);
        if (is_source()) read_topic_groups();
        for (auto& each : read_transform_keys(entries_, key_, context_))
            made_.smt.push_back(std::move(each));
        std::vector<config::problem> problems;
        apply_shared(shared_, made_, problems);
        for (auto& each : problems)
            error(each.place, each.key, std::move(each.reason));
        if (!is_source() && made_.group.empty()) made_.group = "connect-" + made_.state_name();
        fit_partitions();
        read_converters();
        if (connector_ != nullptr) {
            complete();
            check_required();
            check_shared_file();
        }
        const auto own_directory = directory();
        made_.settings =
            plugin::component_settings(made_.state_name(), own_directory, std::move(settings_));
        made_.settings.set_tolerant(made_.errors.tolerated == tolerance::all ||
                                    !made_.errors.dead_letter_topic.empty());
        made_.stream.is_tolerant = made_.errors.tolerated == tolerance::all;
        if (is_transform()) read_sql(from_, context_, made_);
        if (auto why = check_registry_topic(made_, context_.into.result.registry); !why.empty())
            error(from_.place, "", std::move(why));
        list_files(context_.options, made_);
        const bool is_allowed = !context_.guard || context_.guard(made_);
        if (connector_ != nullptr && is_allowed) ask_connector(errors_before);
        context_.into.result.components.push_back(std::move(made_));
    }

  private:
    bool is_source() const { return made_.kind == component_kind::source; }
    bool is_transform() const { return made_.kind == component_kind::transform; }

    void error(const std::string& place, std::string_view option, std::string reason) {
        context_.into.errors.push_back(problem_of(place, option, std::move(reason)));
    }
    void warn(const std::string& place, std::string_view option, std::string reason) {
        context_.into.warnings.push_back(problem_of(place, option, std::move(reason)));
    }
    config::problem problem_of(const std::string& place, std::string_view option,
                               std::string reason) const {
        return {.place = place,
                .key = option.empty() ? key_ : fmt::format("{}.{}", key_, option),
                .reason = std::move(reason)};
    }

    void find_connector() {
        const auto* type = config::find_entry(from_.value, "type");
        if (type == nullptr || type->value.kind != value_kind::text) {
            return error(type == nullptr ? from_.place : type->value.place, "type",
                         "is required: the connector, such as type = \"file\"; `weir plugins` "
                         "lists the types");
        }
        made_.type = type->value.text;
        const auto& all = context_.options.connectors;
        const auto* found = all.find(kind_of(made_.kind), made_.type);
        if (found != nullptr) {
            connector_ = found->table;
            made_.traits = found->traits;
            rows_ = plugin::rows_of(*connector_);
            return;
        }
        error(type->value.place, "type", unknown_type(type->value.is_secret()));
    }

    std::string unknown_type(bool secret) const {
        const auto& all = context_.options.connectors;
        const auto types = all.types(kind_of(made_.kind));
        if (secret) return fmt::format("unknown {} type", table_of(made_.kind));
        auto out = fmt::format("there is no {} of type '{}'", table_of(made_.kind), made_.type);
        for (const auto& each : all.broken()) {
            if (std::filesystem::path(each.file).stem() != made_.type) continue;
            return fmt::format("{}: {}: {}", out, each.file, each.reason);
        }
        if (const auto remedy = all.how_to_build(made_.type); !remedy.empty())
            return fmt::format("{}: {}", out, remedy);
        if (types.empty()) {
            return out +
                   ": no connectors were found in the program's connector directory or in "
                   "node.plugin_path";
        }
        const auto nearest = base::nearest_of(types, made_.type);
        if (!nearest.empty()) return fmt::format("{}; did you mean {}?", out, nearest);
        return fmt::format(
            "{}; available types: {}; to load a plugin, add its directory to node.plugin_path", out,
            base::join(types, ", "));
    }

    const option_row* row_of(std::string_view name) const {
        const auto found = std::ranges::find(rows_, name, &option_row::name);
        return found == rows_.end() ? nullptr : &*found;
    }
    const option_row* map_of(std::string_view name) const {
        for (const auto& each : rows_) {
            const bool below = name.size() > each.name.size() && name.starts_with(each.name) &&
                               name[each.name.size()] == '.';
            if (each.type == WEIR_OPTION_MAP && below) return &each;
        }
        return nullptr;
    }

    void read_entry(const flat_entry& each) {
        if (is_transform() && find_shared(made_.kind, each.name) == nullptr)
            return error(each.place, each.name, unknown_transform_key(each.name));
        if (each.name == "type" || is_transform_key(each.name)) return;
        if (is_source() && each.name.starts_with(topic_creation_prefix)) return;
        if (each.name == steps_key) {
            const auto key = fmt::format("{}.{}", key_, steps_key);
            check_escapes(*each.value, key, false, context_.into);
            made_.smt = read_steps(*each.value, key, context_);
            return;
        }
        const auto* own = row_of(each.name);
        const bool is_name = own != nullptr && (own->reads_files || own->writes_files);
        check_escapes(*each.value, fmt::format("{}.{}", key_, each.name), is_name, context_.into);
        const auto* shared = find_shared(made_.kind, each.name);
        const bool both = own != nullptr && each.name == "topic";
        if (own != nullptr) read_own(*own, each);
        if (shared != nullptr && (own == nullptr || both)) return read_shared(*shared, each, both);
        if (own != nullptr || read_into_map(each)) return;
        // Of a connector that is not known no key can be judged.
        if (connector_ != nullptr) unknown(each);
    }

    void read_converters() {
        auto found = apply_converters(shared_, context_.into.result.registry.exists(), made_);
        for (auto& each : found.errors)
            error(each.place, each.key, std::move(each.reason));
        for (auto& each : found.warnings)
            warn(each.place, each.key, std::move(each.reason));
        add_converter_secrets(made_, context_.into.secrets);
        if (!is_source()) return announce_routing();
        announce_avro(made_.key_converter, sdk::avro_keys_setting);
        announce_avro(made_.value_converter, sdk::avro_values_setting);
        const auto& name = made_.key_converter.name;
        if (name != "auto" && name != "json") announce(sdk::key_converter_setting, name);
        const auto steps = describe_key_steps(
            made_.smt, made_.value_converter.replace_null_with_default.value_or(false));
        if (!steps.empty()) announce(sdk::key_steps_setting, steps);
        if (made_.key_converter.decimal_format == "NUMERIC")
            announce(sdk::key_decimals_setting, "NUMERIC");
        if (!made_.start_offsets.empty()) announce(sdk::key_takeover_setting, "true");
        const bool has_partitions =
            made_.partitions > 1 || std::ranges::any_of(made_.topic_groups, [](const auto& each) {
                return each.spec.partitions > 1;
            });
        if (made_.delivery == delivery_mode::at_least_once && has_partitions)
            announce(sdk::unordered_setting, "true");
        // A Connect schema does not name the placeholder, so a sink would write it as a value.
        const auto is_placeholder = [](const plugin::component_setting& each) {
            return each.name == "unavailable.value.placeholder" &&
                   each.text != "__debezium_unavailable_value";
        };
        if (made_.value_converter.name == "json_schema" && !made_.types_header &&
            std::ranges::any_of(settings_, is_placeholder))
            made_.types_header = true;
    }

    void announce_routing() {
        if (!made_.traits.declares_files || made_.traits.keeps_rows) return;
        const auto& converter = made_.key_converter.name;
        const auto of_topic = topic_routing_of(made_.smt);
        const auto of_key = key_routing_of(made_.smt) + (converter == "auto" ? "" : converter);
        if (!of_topic.empty()) announce(sdk::topic_routing_setting, of_topic);
        if (!of_key.empty()) announce(sdk::key_routing_setting, of_key);
    }

    void announce(const char* setting, const std::string& text) {
        settings_.push_back(
            {.name = setting, .type = WEIR_OPTION_STRING, .text = text, .written = text});
    }

    void announce_avro(const converter_config& converter, const char* setting) {
        if (!converter.is_avro()) return;
        settings_.push_back(
            {.name = setting, .type = WEIR_OPTION_BOOLEAN, .integer = 1, .written = "true"});
        if (converter.avro.scrubs_names) return;
        // Only the host can tell a default from a written value.
        for (auto& row : rows_) {
            if (row.name.ends_with(".name.adjustment.mode")) row.initial = "avro";
        }
    }

    void read_topic_groups() {
        auto read = read_topic_creation(entries_);
        made_.topic_groups = std::move(read.groups);
        for (auto& each : read.errors)
            error(each.place, each.key, std::move(each.reason));
        for (auto& each : read.warnings)
            warn(each.place, each.key, std::move(each.reason));
    }

    // The topics that a source creates must have the partitions that PartitionRouting chooses.
    void fit_partitions() {
        for (const auto& step : made_.smt) {
            if (!step.type.ends_with("PartitionRouting")) continue;
            if (!is_source())
                return error(from_.place, steps_key, "PartitionRouting applies only to a source");
            const auto text = kafka::value_of(step.options, "partition.topic.num");
            const auto count = base::parse_number<std::int32_t>(text).value_or(1);
            if (count <= made_.partitions) continue;
            if (is_written("partitions"))
                return warn(from_.place, "partitions", "is less than partition.topic.num");
            if (count > 10000)  // the limit of the option `partitions`
                return error(from_.place, steps_key, "partition.topic.num must be at most 10000");
            made_.partitions = count;
        }
    }

    void read_own(const option_row& row, const flat_entry& each) {
        remember(row, each);
        auto value = plugin::read_value(row, *each.value);
        if (!value) return error(each.value->place, each.name, std::move(value.error()));
        check_url(each);
        if (row.accepted) {
            warn(each.place, each.name,
                 fmt::format("has no effect here{}{}", row.text.empty() ? "" : ": ", row.text));
        }
        settings_.push_back(std::move(*value));
    }

    void remember(const option_row& row, const flat_entry& each) const {
        auto type = plugin::value_type_of(row);
        // A table may pass its entries on to a Kafka client.
        if (type == config::value_type::other) type = config::type_of_setting(each.name);
        if (type == config::value_type::other) return;
        // A header often repeats a topic, which would then be hidden in every message.
        auto names = from_.key;
        for (const auto* key : {"topic", "from", "topics"}) {
            if (const auto* entry = config::find_entry(from_.value, key))
                names.append(" ").append(config::text_of(entry->value).value_or(""));
        }
        collect_secrets(*each.value, fmt::format("{}.{}", key_, each.name), type, names,
                        context_.into);
    }

    void check_url(const flat_entry& each) {
        auto why = config::unencoded_password(each.value->text);
        if (why) error(each.value->place, each.name, std::move(*why));
        for (const auto& item : each.value->items) {
            why = config::unencoded_password(item.text);
            if (why) error(item.place, each.name, std::move(*why));
        }
    }

    void read_shared(const shared_option& of, const flat_entry& each, bool told) {
        remember(of.row, each);
        auto value = plugin::read_value(of.row, *each.value);
        if (value) return shared_.push_back({std::move(*value), each.value->place});
        if (!told) error(each.value->place, each.name, std::move(value.error()));
    }

    // True when the key is in a map of the connector's.
    bool read_into_map(const flat_entry& each) {
        const auto* row = map_of(each.name);
        if (row == nullptr) return false;
        remember(*row, each);
        const auto there =
            std::ranges::find(settings_, row->name, &plugin::component_setting::name);
        if (there != settings_.end()) return true;  // all of them were read with the first one
        std::vector<flat_entry> below;
        for (const auto& other : entries_) {
            if (map_of(other.name) == row && row_of(other.name) == nullptr) below.push_back(other);
        }
        auto value = plugin::read_map(*row, below);
        if (value) {
            settings_.push_back(std::move(*value));
        } else {
            error(each.value->place, row->name, std::move(value.error()));
        }
        return true;
    }

    void unknown(const flat_entry& each) {
        if (each.name.starts_with("key.converter.") || each.name.starts_with("value.converter."))
            return error(each.place, each.name,
                         fmt::format("is not supported: {}", unknown_converter_option(each.name)));
        if (const auto* connects = find_connect_key(each.name)) {
            if (connects->harmless)
                return warn(each.place, each.name,
                            fmt::format("has no effect here: {}", connects->instead));
            return error(each.place, each.name,
                         fmt::format("is not supported: {}", connects->instead));
        }
        if (is_of_listed(entries_, each.name))
            return error(each.place, each.name,
                         "is not supported: use smt = [...] to change values");
        std::vector<std::string_view> names;
        std::string below;
        for (const auto& row : rows_) {
            names.push_back(row.name);
            if (!row.name.starts_with(each.name + ".")) continue;
            below += fmt::format("{}{}", below.empty() ? "" : ", ",
                                 row.name.substr(each.name.size() + 1));
        }
        for (const auto& shared : shared_options()) {
            if (find_shared(made_.kind, shared.row.name) != nullptr)
                names.push_back(shared.row.name);
        }
        names.push_back(steps_key);
        if (!below.empty()) {
            return error(each.place, each.name,
                         fmt::format("must be a table with the keys {}", below));
        }
        const auto other =
            made_.kind == component_kind::source ? component_kind::sink : component_kind::source;
        if (find_shared(other, each.name) != nullptr) {
            return error(each.place, each.name,
                         fmt::format("applies only to a {}; this is a {}", table_of(other),
                                     table_of(made_.kind)));
        }
        const auto nearest = base::nearest_of(names, each.name);
        error(each.place, each.name,
              nearest.empty()
                  ? fmt::format("unknown key; `weir plugins {}` lists the valid keys", made_.type)
                  : fmt::format("unknown key; did you mean {}?", nearest));
    }

    // What is not written: the defaults, and what may not be missing.
    void complete() {
        for (const auto& row : rows_) {
            const auto written = std::ranges::any_of(
                settings_, [&](const auto& each) { return each.name == row.name; });
            if (written) continue;
            auto initial = plugin::read_initial(row);
            if (initial && *initial) settings_.push_back(std::move(**initial));
            const bool tried = std::ranges::any_of(
                entries_, [&](const auto& each) { return each.name == row.name; });
            if (row.required && !tried && !(initial && *initial)) {
                error(from_.place, row.name,
                      fmt::format("is required: {}{}{}", plugin::wanted(row.type),
                                  row.text.empty() ? "" : ". ", row.text));
            }
        }
    }

    bool is_written(std::string_view name) const {
        return std::ranges::any_of(entries_, [&](const auto& each) {
            const auto* shared = find_shared(made_.kind, each.name);
            return each.name == name || (shared != nullptr && shared->same_as == name);
        });
    }
    void check_required() {
        if (made_.kind == component_kind::sink && !is_written("from")) {
            error(from_.place, "from", "is required: the topics to read, such as [\"logs.*\"]");
        }
        const bool topic = is_written("topic") || row_of("topic") != nullptr;
        if (made_.kind == component_kind::source && !topic) {
            error(from_.place, "topic", "is required: the topic to write to");
        }
    }

    // Each task has partitions of its own, and a file has one task.
    void check_shared_file() {
        if (made_.tasks < 2) return;
        for (const auto& row : rows_) {
            const auto there = std::ranges::find(entries_, row.name, &flat_entry::name);
            const bool shared = row.writes_files && there != entries_.end() &&
                                !there->value->text.contains("partition");
            if (!shared) continue;
            error(there->value->place, row.name,
                  fmt::format("with tasks = {} each task needs its own files: add {{partition}} to "
                              "the path, or set tasks = 1",
                              made_.tasks));
        }
    }

    std::string directory() const {
        return fmt::format("{}/connectors/{}", context_.data_dir,
                           plugin::plain_name(made_.state_name()));
    }

    // With errors before, it is asked all the same about what has none; only a component without
    // errors reaches out.
    void ask_connector(std::size_t errors_before) {
        std::set<std::string> wrong;
        for (auto index = errors_before; index < context_.into.errors.size(); ++index)
            wrong.insert(context_.into.errors[index].key);
        const bool reach = context_.options.reach && wrong.empty();
        const auto around = surroundings_of(made_, context_.into.result);
        for (auto& each : plugin::check_settings(*connector_, made_.settings, reach, around)) {
            const bool echo =
                !wrong.empty() &&
                (each.option.empty() || wrong.contains(fmt::format("{}.{}", key_, each.option)));
            if (echo) continue;
            const auto there = std::ranges::find(entries_, each.option, &flat_entry::name);
            const auto& place = there == entries_.end() ? from_.place : there->value->place;
            auto& reason = each.reason;
            constexpr std::string_view warning = "warning: ";
            if (reason.starts_with(warning)) {
                warn(place, each.option, reason.substr(warning.size()));
            } else {
                error(place, each.option, std::move(reason));
            }
        }
    }

    const document_entry& from_;
    const component_context& context_;
    std::string key_;  // "sink.hook"
    component made_;
    const weir_connector* connector_ = nullptr;
    std::vector<option_row> rows_;
    std::vector<flat_entry> entries_;
    std::vector<plugin::component_setting> settings_;
    shared_settings shared_;
};

}  // namespace

std::string check_component_name(std::string_view name) {
    if (name.empty() || name.size() > 255) return "a component name must have 1 to 255 bytes";
    if (name == "." || name == "..") return "a component name may not be . or .., which URLs drop";
    // U+0080 to U+009F are control characters too.
    const auto is_high_control = [](char first, char second) {
        return first == '\xc2' && static_cast<unsigned char>(second) < 0xa0;
    };
    const bool is_printable = base::is_utf8(name) && std::ranges::none_of(name, base::is_control) &&
                              std::ranges::adjacent_find(name, is_high_control) == name.end();
    return is_printable ? "" : "a component name may contain only printable characters";
}

const weir_connector* connector_of(const component& of, const plugin::catalogue& all) {
    if (of.kind == component_kind::transform) return nullptr;
    const auto* found = all.find(kind_of(of.kind), of.type);
    return found == nullptr ? nullptr : found->table;
}

std::vector<option_row> rows_of(const component& of, const plugin::catalogue& all) {
    const auto* connector = connector_of(of, all);
    return connector == nullptr ? std::vector<option_row>{} : plugin::rows_of(*connector);
}

void read_component(component_kind kind, const document_entry& from,
                    const component_context& context) {
    component_reader(kind, from, context).read();
}

}  // namespace weir::connect::pipeline
