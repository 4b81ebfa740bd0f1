#include "connect/configs/connector_classes.hpp"

#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "base/text/lists.hpp"
#include "connect/pipeline/shared_options.hpp"

namespace weir::connect::configs {
namespace rules {
namespace {

constexpr key_rule every_class[] = {
    refuse("*.override.bootstrap.servers|*.override.security.*|*.override.sasl.*|*.override.ssl.*",
           "every connector uses the cluster and the login of its worker"),
    refuse("producer.override.partitioner.class|producer.override.partitioner.ignore.keys",
           "records are partitioned by their key")
        .unless("false"),
    refuse("*.override.*serializer", "use key.converter and value.converter")
        .unless("*.bytearray*"),
    ignore("consumer.override.isolation.level", "sinks read only committed records")
        .unless("read_committed"),
    refuse("*.converter.schema.content", "write the records with their schemas"),
    refuse("*.converter.encoding|*.converter.*.encoding", "strings are always UTF-8")
        .unless("utf8|utf-8"),
    ignore("errors.retry.timeout", "failed operations are retried without a limit")
        .when("errors.retry.timeout=0"),
    ignore("errors.deadletterqueue.context.headers.enable", "dead letters always have the headers")
        .unless("true"),
    choose("key.converter.ignore.default.for.nullables", "key.converter.replace.null.with.default",
           "true=false|false=true"),
    choose("value.converter.ignore.default.for.nullables",
           "value.converter.replace.null.with.default", "true=false|false=true"),
    ignore("config.action.reload", "references are resolved again when the connector restarts"),
    refuse("smt|weir.smt", "use transforms and transforms.NAME.type"),
};

constexpr key_rule connect_classes[] = {
    // In Connect it covers only converters and transforms. Here it would turn an outage of the
    // destination into bad records.
    ignore("errors.retry.timeout", "an unavailable server is retried without a limit").unless("-1"),
};

constexpr key_rule file_stream_source[] = {
    copy("file", "paths").as(value_form::input_file).required(),
    keep("topic").required(),
    ignore("batch.size", "batches are limited by their size in bytes")
        .by_default("2000")
        .unless("2000"),
    fix("format", "text"),
    fix("line_schema", "true"),
    fix("line_wait", "0s"),
    fix("long_lines", "dead_letter"),
    fix("max_line_bytes", "64MiB"),  // the size of a record is the limit
    refuse("topic.creation.default.cleanup.policy", "lines have no keys, which compaction requires")
        .when("topic.creation.default.cleanup.policy=*compact*&transforms="),
};

constexpr key_rule file_stream_sink[] = {
    copy("file", "path").as(value_form::output_file).required(),
    fix("format", "text"),
    fix("compression", "none"),
};

constexpr connector_class file_stream_classes[] = {
    {.name = "org.apache.kafka.connect.file.FileStreamSinkConnector",
     .type = "file",
     .rules = file_stream_sink,
     .has_one_task = true},
    {.name = "org.apache.kafka.connect.file.FileStreamSourceConnector",
     .kind = plugin::connector_kind::source,
     .type = "file",
     .rules = file_stream_source},
};

}  // namespace
}  // namespace rules

std::string own_class_name(pipeline::component_kind kind, std::string_view type) {
    if (kind == pipeline::component_kind::transform) return std::string(sql_class);
    auto name = std::string(own_prefix).append(type);
    name += kind == pipeline::component_kind::source ? "Source" : "Sink";
    name[own_prefix.size()] = base::upper(name[own_prefix.size()]);
    return name;
}

key_rules common_rules() {
    return rules::every_class;
}

std::vector<const connector_class*> connector_classes() {
    const std::span<const connector_class> file_classes = rules::file_stream_classes;
    std::vector<const connector_class*> out;
    for (const auto family :
         {database_classes(), http_classes(), file_classes, storage_classes(), iceberg_classes()}) {
        for (const auto& each : family)
            out.push_back(&each);
    }
    return out;
}

class_target::class_target(const plugin_info& plugin, const pipeline::reading_options& options) {
    for (const auto* each : connector_classes()) {
        if (each->name != plugin.class_name) continue;
        foreign_ = each;
        for (const auto table :
             {each->rules, each->family_rules, key_rules(rules::connect_classes)}) {
            for (const auto& rule : table)
                rules_.push_back(&rule);
        }
    }
    if (plugin.class_name != sql_class) {
        using enum plugin::connector_kind;
        const bool is_source = plugin.type == "source";
        kind_ = is_source ? pipeline::component_kind::source : pipeline::component_kind::sink;
        const auto* connector = options.connectors.find(is_source ? source : sink, plugin.own_type);
        if (connector != nullptr) {
            options_ = plugin::rows_of(*connector->table);
            traits_ = connector->traits;
        }
    }
    for (const auto& each : pipeline::shared_options()) {
        const bool applies = pipeline::find_shared(kind_, each.row.name) == &each;
        if (applies && each.row.name != "type") options_.push_back(each.row);
    }
}

const plugin::option_row* class_target::find_option(std::string_view name) const {
    const plugin::option_row* table = nullptr;
    for (const auto& each : options_) {
        if (each.name == name) return &each;
        const bool is_entry = name.starts_with(each.name) && name[each.name.size()] == '.';
        if (is_entry && each.type == WEIR_OPTION_MAP) table = &each;
    }
    return table;
}

bool class_target::is_key(const plugin::option_row& option) const {
    if (foreign_ == nullptr) return true;
    if (matches_any("topics*|tasks.max|errors.*|*.converter*|*.override.*", option.name))
        return true;
    return foreign_->shares_options &&
           (option.name.contains('.') || option.type == WEIR_OPTION_MAP);
}

std::string_view trimmed_value(const flat_config& given, std::string_view key) {
    for (const auto& [name, value] : given) {
        if (name == key) return base::java_trim(value);
    }
    return {};
}

bool writes_plain_headers(std::string_view converter) {
    return matches_any("|*SimpleHeader*|*String*|*ByteArray*", base::java_trim(converter));
}

bool matches_any(std::string_view patterns, std::string_view text) {
    for (const auto each : base::split(patterns, '|')) {
        if (base::glob_matches(each, text)) return true;
    }
    return false;
}

bool names_class(std::string_view name, std::string_view class_name) {
    const auto last = class_name.substr(class_name.rfind('.') + 1);
    if (name.empty() || !last.starts_with(name)) return name == class_name;
    return matches_any("|Connector|Converter", last.substr(name.size()));
}

}  // namespace weir::connect::configs
