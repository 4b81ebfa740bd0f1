#include "connect/configs/definitions.hpp"

#include "connect/configs/class_keys.hpp"
#include "connect/configs/step_keys.hpp"
#include "connect/pipeline/connect_keys.hpp"
#include "connect/pipeline/converter_keys.hpp"

namespace weir::connect::configs {
namespace {

using pipeline::option_use;

struct common_key {
    const char* name;
    const char* type;
    option_use use;
    const char* group;
    const char* text;
    const char* initial = nullptr;
};

// The keys that Connect defines for every connector, where no shared option describes them.
constexpr common_key common_keys[] = {
    {"name", "STRING", option_use::all, "Common", "Name of the connector."},
    {class_key, "STRING", option_use::all, "Common",
     "Full name, short name or alias of the class."},
    {"tasks.max", "INT", option_use::all, "Common", "Maximum number of tasks.", "1"},
    {"key.converter", "CLASS", option_use::connector, "Common", "Format of the keys in topics."},
    {"value.converter", "CLASS", option_use::connector, "Common",
     "Format of the values in topics."},
    {"topics", "LIST", option_use::sink, "Common", "Topics to read.", ""},
    {"topics.regex", "STRING", option_use::sink, "Common", "Pattern of the topics to read.", ""},
    {"transforms", "LIST", option_use::connector, "Transforms", "Names of the transforms.", ""},
    {"predicates", "LIST", option_use::connector, "Predicates", "Names of the predicates.", ""},
    {"errors.tolerance", "STRING", option_use::all, "Error Handling",
     "none stops the task at a bad record; all skips the record.", "none"},
    {"topic.creation.groups", "LIST", option_use::source, "Topic Creation",
     "Names of the groups of settings for new topics.", ""},
};

// By weir_option_type.
constexpr const char* connect_types[] = {"STRING", "BOOLEAN", "LONG",     "DOUBLE", "STRING",
                                         "STRING", "LIST",    "PASSWORD", "STRING"};

// The first definition of a name counts.
class definition_list {
  public:
    std::vector<key_definition> release() { return std::move(all_); }

    void add_common(pipeline::component_kind kind) {
        for (const auto& each : common_keys) {
            if ((static_cast<unsigned>(each.use) >> static_cast<unsigned>(kind) & 1U) == 0)
                continue;
            auto& key = add(each.name, each.group);
            key.type = each.type;
            key.required = key.name == "name" || key.name == class_key;
            key.documentation = each.text;
            if (each.initial != nullptr) key.default_value = each.initial;
        }
    }

    void add_rules(const class_target& target) {
        for (const auto* rule : target.rules()) {
            const bool is_listed = *rule->option != '\0' || rule->initial != nullptr;
            if (*rule->key != '\0' && is_listed) add_rule(*rule, target.find_option(rule->option));
        }
    }

    void add_options(const class_target& target) {
        for (const auto& each : target.options()) {
            const bool is_served = !each.accepted && !each.text.starts_with("Not supported");
            if (!is_served || !target.is_key(each)) continue;
            auto& key = add_option(each.name, each);
            if (pipeline::find_shared(target.kind(), each.name) != nullptr)
                key.group = each.name.starts_with("errors.") ? "Error Handling" : "Common";
        }
    }

    key_definition& add_option(std::string_view name, const plugin::option_row& option) {
        auto& key = add(name, "");
        key.type = connect_types[option.type];
        key.content = plugin::value_type_of(option);
        key.required = option.required;
        key.documentation = option.text;
        if (option.initial && !option.initial->empty()) key.default_value = *option.initial;
        if (option.type == WEIR_OPTION_STRING) key.valid = option.valid;
        return key;
    }

    void add_step(const data::step_description& step, const std::string& prefix,
                  std::string_view group) {
        for (const auto& each : step.options) {
            auto& key = add(std::string(prefix).append(each.name), group);
            key.type = each.type;
            key.required = each.required;
            key.valid = each.valid;
            key.documentation = "An option of " + step.class_name + ".";
            if (each.initial.data() != nullptr) key.default_value = each.initial;
        }
    }

    // `list` is "transforms" or "predicates".
    void add_listed_steps(std::string_view list, const flat_config& given,
                          const pipeline::reading_options& options) {
        const auto aliases = pipeline::connect_list(trimmed_value(given, list));
        if (aliases.size() > aliases_max) return;
        for (const auto& alias : aliases) {
            const auto prefix = std::string(list).append(".").append(alias).append(".");
            const auto group = (list == "transforms" ? "Transforms: " : "Predicates: ") + alias;
            auto& type = add(prefix + "type", group);
            type.type = "CLASS";
            type.required = true;
            if (const auto* step = find_step(trimmed_value(given, type.name), options))
                add_step(*step, prefix, group);
            if (list != "transforms") continue;
            add(prefix + "predicate", group);
            add(prefix + "negate", group).type = "BOOLEAN";
        }
    }

  private:
    key_definition& add(std::string_view name, std::string_view group) {
        for (const auto& each : all_) {
            if (each.name == name) return discarded_;
        }
        auto& key = all_.emplace_back();
        key.name = name;
        key.type = "STRING";
        key.group = group;
        return key;
    }

    void add_rule(const key_rule& rule, const plugin::option_row* option) {
        const bool is_same = option != nullptr && rule.action == key_action::copy &&
                             rule.form == value_form::trimmed;
        auto& key = is_same ? add_option(rule.key, *option) : add(rule.key, "");
        // A key that only another key's absence requires is required in the usual case.
        key.required = rule.is_required && matches_any("|*=", rule.condition);
        if (rule.initial != nullptr) key.default_value = std::string_view(rule.initial);
        if (rule.action == key_action::choose) key.valid = choices_of(rule);
        if (matches_any("true?false|false?true", key.valid)) key.type = "BOOLEAN";
        if (option != nullptr) key.content = plugin::value_type_of(*option);
        if (rule.form == value_form::headers || rule.form == value_form::comma_headers)
            key.content = config::value_type::header_list;
        if (matches_any("sensitive.*|*.authorization", key.name)) {
            key.type = "PASSWORD";
            key.content = config::value_type::password;
        }
        if (option == nullptr) {
            key.documentation.append("Has no effect: ").append(rule.text) += '.';
        } else if (!is_same) {
            key.documentation.append("Sets Weir's option ").append(rule.option) += '.';
        }
    }

    std::vector<key_definition> all_;
    key_definition discarded_;
};

}  // namespace

std::vector<key_definition> plugin_keys(const plugin_info& plugin,
                                        const pipeline::reading_options& options) {
    definition_list out;
    const bool is_avro = plugin.class_name.ends_with("AvroConverter");
    if (plugin.is_connector()) {
        const class_target target(plugin, options);
        out.add_rules(target);
        out.add_common(target.kind());
        out.add_options(target);
    } else if (const auto* step = find_step(plugin.class_name, options)) {
        out.add_step(*step, "", "");
    } else if (plugin.class_name.ends_with("JsonConverter") || is_avro) {
        constexpr std::string_view prefix = "value.converter.";
        for (const auto& each : pipeline::shared_options()) {
            if (!each.row.name.starts_with(prefix)) continue;
            const auto option = each.row.name.substr(prefix.size());
            if (pipeline::is_avro_option(option) == is_avro) out.add_option(option, each.row);
        }
    }
    return out.release();
}

std::vector<key_definition> connector_keys(const plugin_info& plugin, const flat_config& given,
                                           const pipeline::reading_options& options) {
    const class_target target(plugin, options);
    definition_list out;
    out.add_common(target.kind());
    for (const auto* list : {"transforms", "predicates"})
        out.add_listed_steps(list, given, options);
    out.add_rules(target);
    out.add_options(target);
    for (const auto& each : target.options()) {
        for (const auto prefix : {own_prefix, std::string_view()}) {
            const auto key = std::string(prefix).append(each.name);
            if (!trimmed_value(given, key).empty()) out.add_option(key, each);
        }
    }
    return out.release();
}

}  // namespace weir::connect::configs
