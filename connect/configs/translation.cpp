#include "connect/configs/translation.hpp"

#include "base/text/ascii.hpp"
#include "base/text/nearest_name.hpp"
#include "config/units.hpp"
#include "connect/configs/class_keys.hpp"
#include "connect/configs/step_keys.hpp"
#include "connect/pipeline/connect_keys.hpp"
#include "connect/pipeline/converter_keys.hpp"
#include "connect/pipeline/topic_creation.hpp"

namespace weir::connect::configs {
namespace {

using pipeline::component_kind;

// Keys are searched linearly.
constexpr std::size_t given_keys_max = 1000;

// tasks.max is an upper bound, so a connector may have fewer tasks.
void translate_tasks(table_draft& draft) {
    const auto* foreign = draft.target().foreign();
    const bool has_one_task = draft.target().kind() == component_kind::source ||
                              (foreign != nullptr && foreign->has_one_task);
    constexpr std::string_view key = "tasks.max";
    if (!has_one_task || draft.take(key).empty()) return;
    const auto count = config::parse_integer(draft.resolve(key, draft.take(key)).value_or(""));
    if (!count || *count < 1) return draft.error(key, "must be an integer of at least 1");
    if (*count > 1) draft.warn(key, no_effect, "this connector always has one task");
}

// Connect reports these two sentences under both keys.
void translate_topics(table_draft& draft) {
    if (draft.target().kind() != component_kind::sink) return;
    const bool has_regex = !draft.effective("topics.regex").empty();
    const bool has_names = !pipeline::connect_list(draft.effective("topics")).empty();
    draft.note_origin({has_regex ? "topics.regex" : "topics", "from"});
    if (has_regex != has_names || !draft.effective("from").empty()) return;
    for (const auto* key : {"topics", "topics.regex"}) {
        draft.error(key, has_regex ? "topics and topics.regex are mutually exclusive options, "
                                     "but both are set."
                                   : "Must configure one of topics or topics.regex");
    }
}

// As in Connect, a connector that names no converter gets the worker's, with the worker's options.
void use_worker_converter(const std::string& key, table_draft& draft) {
    for (auto& each : draft.keys()) {
        if (each.is_used || !each.name.starts_with(key + ".")) continue;
        each.is_used = true;
        draft.warn(each.name, "has no effect unless the connector also sets ", key);
    }
    const auto* own = key.starts_with("key") ? "key_converter" : "weir.converter";
    if (!draft.effective(own).empty()) return;
    draft.set({key, key}, pipeline::converter_classes[0].first);
    // The worker's login must not go to a registry that the connector chooses.
    const bool has_url = draft.find("weir." + key + ".schema.registry.url") != nullptr;
    for (const auto& [name, value] : draft.context().worker_defaults) {
        if (has_url && name.contains(".basic.auth.")) continue;
        if (name.starts_with(key)) draft.set({name, name}, value);
    }
}

// Connect ignores unknown keys, but most options of AvroConverter change what it writes.
void translate_avro_keys(const std::string& key, table_draft& draft) {
    const auto prefix = key + ".";
    const auto login = prefix + "basic.auth.user.info";
    for (auto& each : draft.keys()) {
        if (each.is_used || !each.name.starts_with(prefix)) continue;
        if (draft.target().find_option(each.name) != nullptr) continue;
        each.is_used = true;
        const auto option = each.name.substr(prefix.size());
        const bool is_default = each.value == "false" && matches_any("use.*|*.support", option);
        if (is_default || each.value.empty()) continue;
        if (option == "schema.registry.basic.auth.user.info") {
            draft.set({each.name, login}, each.value);
        } else if (matches_any("*cache*|max.schemas.*|*.subject.name.strategy", option)) {
            draft.warn(each.name, no_effect, "the converter does not need it");
        } else {
            draft.error(each.name, not_supported, pipeline::unknown_converter_option(each.name));
        }
    }
}

// BinaryDataConverter passes on only the keys below delegate.converter.type.
void translate_delegate_keys(const std::string& key, table_draft& draft) {
    for (auto& each : draft.keys()) {
        if (each.is_used || !each.name.starts_with(key + ".")) continue;
        each.is_used = true;
        if (each.name.contains(pipeline::delegate_option)) {
            draft.set({each.name, pipeline::without_delegate(std::string(each.name))}, each.value);
        } else {
            draft.warn(each.name, no_effect, "BinaryDataConverter has no such option");
        }
    }
}

void translate_converter(const std::string& key, table_draft& draft) {
    if (draft.take(key).empty()) {
        if (draft.target().foreign() != nullptr) use_worker_converter(key, draft);
        return;
    }
    const auto name = draft.resolve(key, draft.take(key)).value_or("");
    for (const auto& each : pipeline::converter_classes) {
        if (!names_class(name, each.first)) continue;
        if (each.second == "avro") translate_avro_keys(key, draft);
        if (pipeline::has_delegate(each.first)) translate_delegate_keys(key, draft);
        return draft.set({key, key}, each.first);
    }
    draft.error(key, not_supported, pipeline::find_connect_key(key)->instead);
}

// In Weir a dead letter topic lets the task continue. In Connect only errors.tolerance does.
void translate_dead_letters(table_draft& draft) {
    constexpr std::string_view key = "errors.deadletterqueue.topic.name";
    constexpr std::string_view tolerance = "errors.tolerance";
    if (draft.target().foreign() == nullptr || draft.has(tolerance)) return;
    if (draft.effective("tolerance") == "all") return;
    const auto tolerated = draft.resolve(tolerance, draft.effective(tolerance)).value_or("");
    if (base::equals_ignoring_case(tolerated, "all") || draft.take(key).empty()) return;
    for (const auto& input : pipeline::connect_list(draft.effective("topics"))) {
        if (input == draft.take(key))
            return draft.error(key, "is also an input of this sink; choose another topic");
    }
    draft.warn(key, no_effect, "a bad record stops the task, unless errors.tolerance is all");
}

// Why the key has no effect, if Weir knows the key.
std::string leftover_reason(std::string_view key, const class_target& target) {
    for (const auto* rule : target.rules()) {
        if (rule->key == key && *rule->condition != '\0')
            return "it applies only if " + condition_text(*rule);
    }
    if (pipeline::is_transform_key(key)) return "no transform in the list transforms uses it";
    if (matches_any("*.override.*", key)) return "the worker's client settings apply";
    if (const auto* known = pipeline::find_connect_key(key); known != nullptr && known->harmless)
        return std::string(known->instead);
    if (target.find_option(key) != nullptr)
        return std::string("to set Weir's option of this name, write weir.").append(key);
    if (key == "topics" && target.kind() == component_kind::transform)
        return "the SQL names the topics";
    return key == "type" ? "connector.class selects the connector" : "";
}

std::string_view nearest_key(std::string_view name, bool is_own, const class_target& target) {
    std::vector<std::string_view> names = {"transforms", "predicates"};
    for (const auto& each : target.options()) {
        if (is_own || target.is_key(each)) names.push_back(each.name);
    }
    for (const auto* rule : target.rules()) {
        if (!is_own && *rule->option != '\0') names.emplace_back(rule->key);
    }
    return base::nearest_of(names, name);
}

// Connect ignores unknown keys. A misspelt option of Weir is an error, as in a pipeline file.
void report_leftover(key_mapping leftover, table_draft& draft) {
    const auto [key, option] = leftover;
    const auto reason = leftover_reason(key, draft.target());
    if (!reason.empty()) return draft.warn(key, no_effect, reason);
    const bool has_prefix = key != option;
    const bool is_own = has_prefix || draft.target().foreign() == nullptr;
    const auto nearest = nearest_key(option, is_own, draft.target());
    std::string text = "unknown key";
    if (!nearest.empty())
        text.append("; did you mean ").append(has_prefix ? own_prefix : "").append(nearest) += '?';
    // Short words are near to many names.
    const bool is_misspelt =
        is_own && !nearest.empty() && base::edit_distance(option, nearest) * 5 <= nearest.size();
    // Ignoring a misspelt filter or TLS setting would expose data.
    const bool is_protection = matches_any("*clude.list|fields.whitelist|*.ssl*", nearest) &&
                               base::edit_distance(option, nearest) <= 2;
    if (has_prefix || is_misspelt || is_protection) return draft.error(key, text);
    draft.warn(key, no_effect, text);
}

// A key that no rule has used is an option under its own name, or a leftover.
void translate_key(const given_key& key, table_draft& draft) {
    const auto& target = draft.target();
    const bool has_prefix = key.name.starts_with(own_prefix);
    const key_mapping mapping{key.name, key.name.substr(has_prefix ? own_prefix.size() : 0)};
    const auto* option = target.find_option(mapping.option);
    const bool creates_topics = target.kind() == component_kind::source &&
                                key.name.starts_with(pipeline::topic_creation_prefix);
    // Weir's messages advise these options, and no key of Connect has such a name.
    const bool is_unmistakable = matches_any("*_*|dlq|tolerance", key.name);
    const bool is_misspelt_list = matches_any("column.*list", key.name) && option != nullptr &&
                                  option->type == WEIR_OPTION_MAP;
    if (is_misspelt_list)
        return draft.error(key.name, "unknown key; use column.include.list or column.exclude.list");
    const bool is_option = option != nullptr && option->name != "producer.override" &&
                           (has_prefix || is_unmistakable || target.is_key(*option));
    if (!is_option && !creates_topics) return report_leftover(mapping, draft);
    // Connect trims values, and treats an empty one as not set.
    const bool is_verbatim = (has_prefix || target.foreign() == nullptr) &&
                             pipeline::find_shared(target.kind(), mapping.option) == nullptr;
    if (!is_verbatim && key.value.empty()) return;
    // A class's option to skip bad records overrides errors.tolerance = none.
    if (key.name == "errors.tolerance" && draft.has(key.name)) return;
    if (draft.find(std::string(own_prefix).append(key.name)) != nullptr)
        return draft.warn(key.name, no_effect, "the same key with the prefix weir. overrides it");
    draft.set(mapping, is_verbatim ? key.verbatim : key.value);
}

// The reader reports missing options and conflicts under Weir's names.
void note_origins(table_draft& draft) {
    for (const auto* rule : draft.target().rules()) {
        const auto* option = draft.target().find_option(rule->option);
        if (*rule->key != '\0' && option != nullptr && option->type != WEIR_OPTION_MAP &&
            !draft.target().is_key(*option))
            draft.note_origin({rule->key, rule->option});
    }
    if (draft.target().foreign() != nullptr) {
        const bool is_source = draft.target().kind() == component_kind::source;
        draft.note_origin({is_source ? "database.hostname" : "connection.url", "dsn"});
        draft.note_origin({"publication.autocreate.mode", "publication.mode"});
        draft.note_origin({"table.include.list", "tables"});
        if (draft.target().foreign()->type != "http") draft.note_origin({"connection.url", "url"});
    }
    for (const auto& each : pipeline::shared_options()) {
        if (!each.same_as.empty() && draft.find(each.row.name) != nullptr)
            draft.note_origin({each.row.name, each.same_as});
    }
}

void translate_keys(table_draft& draft) {
    draft.take("name");
    draft.take(class_key);
    note_origins(draft);
    translate_topics(draft);
    translate_tasks(draft);
    for (const auto& rule : common_rules())
        apply_rule(rule, draft);
    for (const auto* key : {"key.converter", "value.converter"})
        translate_converter(key, draft);
    for (const auto* rule : draft.target().rules())
        apply_rule(*rule, draft);
    translate_dead_letters(draft);
    translate_steps(draft);
    for (const auto& key : draft.keys()) {
        if (!key.is_used) translate_key(key, draft);
    }
}

}  // namespace

std::string translation::key_of(std::string_view option) const {
    if (option.empty()) return class_key;
    const auto step = option.starts_with("smt[") ? option.substr(0, option.find(']') + 1) : "";
    std::string key(option);
    for (const auto wanted : {step, option}) {
        for (const auto& [name, origin] : origins) {
            if (name == wanted) key.assign(origin).append(option.substr(wanted.size()));
        }
    }
    return option == step ? key + ".type" : key;
}

translation translate(const flat_config& given, const translation_context& context) {
    translation out;
    out.table.place = class_key;
    auto plugin = find_plugin(trimmed_value(given, class_key), given, context.options);
    if (plugin && !plugin->is_connector()) plugin = std::unexpected("the class is not a connector");
    if (given.size() > given_keys_max)
        plugin = std::unexpected("a configuration may have at most 1000 keys");
    if (!plugin) {
        out.errors.push_back({class_key, class_key, std::move(plugin.error())});
        return out;
    }
    const class_target target(*plugin, context.options);
    out.kind = target.kind();
    out.class_name = plugin->class_name;
    out.traits = target.traits();
    table_draft draft(given, target, context, out);
    if (out.kind != component_kind::transform) draft.set({class_key, "type"}, plugin->own_type);
    translate_keys(draft);
    return out;
}

}  // namespace weir::connect::configs
