#include "connect/pipeline/connect_keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "config/units.hpp"

namespace weir::connect::pipeline {
namespace {

using config::document_entry;
using config::document_value;
using config::flat_entry;
using config::value_kind;

constexpr std::string_view transforms = "transforms";
constexpr std::string_view predicates = "predicates";

constexpr std::string_view supported_converters =
    "the supported converters are JsonConverter, StringConverter, ByteArrayConverter, "
    "BinaryDataConverter and Confluent's AvroConverter";

constexpr std::array unused_keys = {
    connect_key{"name", false, true, "the table header names the component"},
    connect_key{"connector.class", false, true, "the key type selects the connector"},
    connect_key{"config.action.reload", false, true, "send SIGHUP to reload the pipeline"},
    connect_key{"tasks.max.enforce", false, true, "the number of tasks is always enforced"},
    connect_key{"exactly.once.support", false, true, "delivery is exactly_once by default"},
    connect_key{"transaction.boundary", false, true,
                "commit_interval sets how long a transaction stays open"},
    connect_key{"offsets.storage.topic", false, true,
                "source positions are always stored in connect-offsets"},
    connect_key{"header.converter", true, true,
                "a text header is written as it is, and any other as header_format says"},
    connect_key{"errors.deadletterqueue.topic.replication.factor", false, true,
                "the replication factor follows from the cluster"},
    connect_key{"errors.deadletterqueue.context.headers.enable", false, true,
                "dead letters always have the context headers"},
    connect_key{"converters", false, false, "use smt = [...] to change values"},
    connect_key{"post.processors", false, false, "use smt = [...] to change values"},
    connect_key{"config.providers", true, false, "write ${env:NAME} or ${file:path}"},
    connect_key{"topic.creation", true, false, "only a source creates topics"},
    connect_key{"value.converter", true, false, supported_converters},
    connect_key{"key.converter", true, false, supported_converters},
    connect_key{"producer.override", true, false, "put client settings in [kafka]"},
    connect_key{"consumer.override", true, false, "put client settings in [kafka]"},
};

constexpr std::pair<std::string_view, std::string_view> replaced_transforms[] = {
    {"io.debezium.transforms.Filter",
     "Weir runs no scripts; write a [transform.NAME] with format = \"debezium\" and SQL such as "
     "SELECT * FROM \"TOPIC\" WHERE status = 'paid', or a Filter$Value step with "
     "filter.condition = \"$[?(@.op == 'u')]\" and filter.type = \"include\""},
    {"io.debezium.transforms.ContentBasedRouter",
     "Weir runs no scripts; write a [transform.NAME] with format = \"debezium\" and SQL such as "
     "SELECT *, 'orders.' || region AS _topic FROM \"TOPIC\""},
};

bool is_below(std::string_view name, std::string_view above) {
    return name.size() > above.size() && name.starts_with(above) && name[above.size()] == '.';
}

// The keys below `name` as a table, with `type` first.
document_value table_below(const std::vector<flat_entry>& keys, const std::string& name) {
    document_value out{.kind = value_kind::table};
    for (const auto& each : keys) {
        if (!is_below(each.name, name)) continue;
        document_entry entry{
            .key = each.name.substr(name.size() + 1), .place = each.place, .value = *each.value};
        const auto at = entry.key == "type" ? out.entries.begin() : out.entries.end();
        out.entries.insert(at, std::move(entry));
    }
    return out;
}

}  // namespace

const connect_key* find_connect_key(std::string_view name) {
    const auto fits = [&](const connect_key& each) {
        return each.name == name || (each.is_prefix && is_below(name, each.name));
    };
    const auto* const found = std::ranges::find_if(unused_keys, fits);
    return found == unused_keys.end() ? nullptr : &*found;
}

bool is_of_listed(const std::vector<flat_entry>& keys, std::string_view name) {
    constexpr std::string_view lists[] = {"converters", "post.processors"};
    const auto owner = name.substr(0, name.find('.'));
    for (const auto& each : keys) {
        if (std::ranges::find(lists, each.name) == std::end(lists)) continue;
        for (const auto& listed : connect_list(config::text_of(*each.value).value_or(""))) {
            if (listed == owner) return owner != name;
        }
    }
    return false;
}

std::string_view instead_of_transform(std::string_view type) {
    for (const auto& [name, instead] : replaced_transforms) {
        if (name == type) return instead;
    }
    return {};
}

std::vector<std::string> connect_list(std::string_view text, std::string_view separator) {
    std::vector<std::string> out;
    const auto closed = text.rfind('}') + 1;  // 0 without a brace
    std::size_t begin = 0;
    for (std::size_t at = 0; at <= text.size(); ++at) {
        if (at < closed && text[at] == '{') at = text.find('}', at);
        if (at < begin || (at < text.size() && !text.substr(at).starts_with(separator))) continue;
        const auto item = base::java_trim(text.substr(begin, at - begin));
        if (!item.empty()) out.emplace_back(item);
        begin = at + separator.size();
    }
    return out;
}

document_value step_of(const std::vector<flat_entry>& keys, const std::string& name) {
    auto out = table_below(keys, name);
    for (auto& each : out.entries) {
        constexpr std::string_view package = "org.apache.kafka.connect.transforms.";
        if (each.key == "type" && each.value.text.starts_with(package))
            each.value.text.erase(0, package.size());
        // ReplaceField's names before Kafka 4.
        if (each.key == "blacklist" && !config::find_entry(out, "exclude")) each.key = "exclude";
        if (each.key == "whitelist" && !config::find_entry(out, "include")) each.key = "include";
        if (each.key == "predicate")
            each.value = table_below(keys, fmt::format("{}.{}", predicates, each.value.text));
    }
    return out;
}

bool is_transform_key(std::string_view name) {
    return name == transforms || is_below(name, transforms) || name == predicates ||
           is_below(name, predicates);
}

}  // namespace weir::connect::pipeline
