#include "connect/pipeline/converter_keys.hpp"

#include "connect/http/client/url.hpp"
#include "connect/pipeline/connect_keys.hpp"

namespace weir::connect::pipeline {
namespace {

constexpr std::pair<std::string_view, bool converters::avro_options::*> avro_flags[] = {
    {"auto.register.schemas", &converters::avro_options::registers_schemas},
    {"normalize.schemas", &converters::avro_options::normalizes_schemas},
    {"connect.meta.data", &converters::avro_options::writes_metadata},
    {"scrub.invalid.names", &converters::avro_options::scrubs_names},
};

constexpr std::string_view id_serializer = ".schema.id.serializer";

bool is_registry_option(std::string_view option) {
    return option == "schema.registry.url" || option.starts_with("basic.auth.");
}

// Reads the converter of either keys or values.
class converter_reader {
  public:
    converter_reader(const shared_settings& from, bool is_key, component& to,
                     converter_problems& problems)
        : from_(from),
          own_key_(is_key ? "key_converter" : "converter"),
          prefix_(is_key ? "key.converter." : "value.converter."),
          reads_(to.kind != component_kind::source),
          to_(is_key ? to.key_converter : to.value_converter),
          problems_(problems) {}

    void read(bool has_registry) {
        const auto* chosen = read_name();
        if (const auto* both = find("decimal_format")) to_.decimal_format = both->value.text;
        for (const auto& each : from_) {
            const std::string_view name = each.value.name;
            if (name.starts_with(prefix_)) read_option(name.substr(prefix_.size()), each);
        }
        if (!to_.registry_urls.empty()) return;
        if (!to_.registry_login.empty()) {
            report(problems_.errors, *find_option("basic.auth.user.info"),
                   "needs schema.registry.url beside it; for [registry], set auth.* there");
        }
        if (chosen == nullptr || !to_.is_avro() || has_registry) return;
        report(problems_.errors, *chosen,
               "Avro needs a schema registry. Add [registry] to the pipeline file, with listen = "
               "\"127.0.0.1:8081\" for the embedded one, or url = [...] for an "
               "external one");
    }

  private:
    const shared_setting* find(std::string_view name) const {
        for (const auto& each : from_) {
            if (each.value.name == name) return &each;
        }
        return nullptr;
    }
    const shared_setting* find_option(std::string_view option) const {
        return find(std::string(prefix_).append(option));
    }
    static void report(std::vector<config::problem>& into, const shared_setting& at,
                       std::string_view reason) {
        into.push_back({at.place, at.value.name, std::string(reason)});
    }

    // Returns the setting that names the converter, if there is a valid one.
    const shared_setting* read_name() {
        const auto* by_class = find(prefix_.substr(0, prefix_.size() - 1));
        const auto* chosen = by_class != nullptr ? by_class : find(own_key_);
        if (const auto* delegate = find_option(delegate_option)) {
            to_.passes_bytes = !reads_ && by_class != nullptr && has_delegate(by_class->value.text);
            if (to_.passes_bytes) {
                chosen = by_class = delegate;
            } else {
                report(problems_.warnings, *delegate,
                       "has no effect here: it applies only to BinaryDataConverter in a source");
            }
        }
        if (chosen == nullptr) return nullptr;
        for (const auto& [class_name, name] : converter_classes) {
            if (class_name != chosen->value.text) continue;
            const auto* schemas = find_option("schemas.enable");
            const bool omits_schemas = schemas != nullptr && schemas->value.integer == 0;
            to_.name = name == "json_schema" && omits_schemas ? "json" : name;
            return chosen;
        }
        if (by_class == nullptr) {
            to_.name = chosen->value.text;
            return chosen;
        }
        report(problems_.errors, *chosen,
               "is not a supported converter; use JsonConverter, StringConverter or "
               "ByteArrayConverter from org.apache.kafka.connect, or "
               "io.confluent.connect.avro.AvroConverter");
        return nullptr;
    }

    void read_option(std::string_view option, const shared_setting& setting) {
        const auto& value = setting.value;
        if (option == "decimal.format") to_.decimal_format = value.text;
        if (option == "replace.null.with.default")
            to_.replace_null_with_default = value.integer != 0;
        const bool is_of_json =
            option == "decimal.format" || (option == "schemas.enable" && value.integer == 0);
        if (is_of_json && to_.is_avro())
            report(problems_.warnings, setting, "has no effect here: it applies only to JSON");
        if (option == "escape.surrogates" && value.integer != 0) {
            to_.escapes_surrogates = !reads_ && to_.name.starts_with("json");
            if (!to_.escapes_surrogates)
                report(problems_.warnings, setting,
                       "has no effect here: it applies only to JsonConverter in a source");
        }
        if (reads_ && option.ends_with(id_serializer))
            return report(problems_.warnings, setting,
                          "has no effect here: it applies only to sources");
        if (!is_avro_option(option)) return;
        const bool detects_avro = reads_ && to_.name == "auto" && is_registry_option(option);
        if (!to_.is_avro() && !detects_avro) {
            report(problems_.warnings, setting, "has no effect here: the converter is not Avro");
        } else if (const auto reason = read_avro_option(option, value); !reason.empty()) {
            report(problems_.errors, setting, reason);
        }
    }

    // Returns why the value is invalid, or an empty string.
    std::string read_avro_option(std::string_view option, const plugin::component_setting& value) {
        for (const auto& [name, flag] : avro_flags) {
            if (name == option) to_.avro.*flag = value.integer != 0;
        }
        if (option == "schema.registry.url") return read_urls(value.text);
        if (option == "basic.auth.user.info") {
            to_.registry_login = value.text;
            if (!value.text.contains(':')) return "must be USER:PASSWORD";
        }
        if (option == "basic.auth.credentials.source") {
            if (value.text == "URL") return {};
            if (value.text != "USER_INFO") return "must be USER_INFO or URL";
            if (find_option("basic.auth.user.info") == nullptr)
                return "USER_INFO needs basic.auth.user.info";
        }
        if (option.ends_with(id_serializer)) return read_id_serializer(value.text);
        if (!option.ends_with(".strategy")) return {};
        const auto strategy = converters::subject_strategy_named(value.text);
        if (!strategy)
            return "must be TopicNameStrategy, RecordNameStrategy or TopicRecordNameStrategy";
        to_.avro.strategy = *strategy;
        return {};
    }

    const char* read_id_serializer(std::string_view name) {
        constexpr std::string_view package = "io.confluent.kafka.serializers.schema.id.";
        if (name.starts_with(package)) name.remove_prefix(package.size());
        to_.avro.writes_header = name == "HeaderSchemaIdSerializer";
        if (to_.avro.writes_header || name == "PrefixSchemaIdSerializer") return "";
        return "must be PrefixSchemaIdSerializer or HeaderSchemaIdSerializer";
    }

    std::string read_urls(const std::string& text) {
        for (const auto& each : connect_list(text)) {
            to_.registry_urls.append(to_.registry_urls.empty() ? "" : ",").append(each);
            if (auto reason = config::unencoded_password(each)) return std::move(*reason);
            if (auto url = http::client::parse_url(each); !url) return std::move(url.error());
        }
        return to_.registry_urls.empty() ? "must not be empty" : "";
    }

    const shared_settings& from_;
    std::string_view own_key_;
    std::string_view prefix_;
    bool reads_;
    converter_config& to_;
    converter_problems& problems_;
};

}  // namespace

converter_problems apply_converters(const shared_settings& from, bool has_registry, component& to) {
    converter_problems problems;
    for (const bool is_key : {false, true})
        converter_reader(from, is_key, to, problems).read(has_registry);
    return problems;
}

bool has_delegate(std::string_view class_name) {
    for (const auto& each : converter_classes) {
        if (each.first == class_name) return class_name.starts_with("io.debezium.");
    }
    return false;
}

std::string without_delegate(std::string key) {
    constexpr std::string_view infix = ".converter.delegate.converter.type.";
    if (const auto at = key.find(infix); at != key.npos && at == key.find('.'))
        key.replace(at, infix.size(), ".converter.");
    return key;
}

bool is_avro_option(std::string_view option) {
    for (const auto& each : avro_flags) {
        if (each.first == option) return true;
    }
    return is_registry_option(option) || option.ends_with(".subject.name.strategy") ||
           option.ends_with(id_serializer);
}

std::string_view unknown_converter_option(std::string_view key) {
    if (key.contains(".proxy."))
        return "remove it, and set https_proxy or http_proxy in the worker's environment";
    if (key.contains(".ssl.") || key.contains(".bearer."))
        return "remove it, schema.registry.url and basic.auth.*, and set url, tls.* and auth.* in "
               "[registry]; docs/MIGRATE.md shows how to convert Java's stores to PEM";
    if (key.ends_with(".schema.id.deserializer"))
        return "remove it; the schema id is read from the header or the prefix";
    if (key.contains(".use."))
        return "remove it; records are written with their own schema, and read with the writer's";
    if (key.ends_with(".support"))
        return "remove it; enums are read as strings, and union members get their short type names";
    return "remove it; JsonConverter has the options schemas.enable, decimal.format and "
           "replace.null.with.default; docs/AVRO.md lists those of AvroConverter";
}

void add_converter_secrets(const component& of, std::vector<std::string>& into) {
    for (const auto* each : {&of.key_converter, &of.value_converter}) {
        const auto& login = each->registry_login;
        if (login.empty()) continue;
        into.push_back(login);
        into.push_back(login.substr(login.find(':') + 1));
    }
}

}  // namespace weir::connect::pipeline
