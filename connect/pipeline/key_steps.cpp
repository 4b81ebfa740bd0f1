#include "connect/pipeline/key_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "base/crc32c.hpp"
#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "connect/kafka/client.hpp"

namespace weir::connect::pipeline {
namespace {

bool changes_keys(const data::transform_step& step) {
    const auto is = [&](std::string_view type) { return step.type.contains(type); };
    const auto option = [&](std::string_view name) {
        return base::lower(kafka::value_of(step.options, name));
    };
    if (is("Filter") || is("ExtractTopic") || option("operation") == "copy") return false;
    if (is("Logical")) return option("key.enforce.uniqueness") != "false";
    return is("$Key") || is("ValueToKey") || is("EventRouter") ||
           option("drop.fields.from.key") == "true";
}

// The items of the step's options that name one of the fields, as in "id" or "id:string".
std::string items_naming(const data::transform_step& step,
                         const std::set<std::string_view>& fields) {
    std::set<std::string> found;
    for (const auto& [name, value] : step.options) {
        if (name == "include" || name == "whitelist") continue;
        for (const auto item : base::split(value, ',')) {
            const auto is_field = [&](auto part) { return fields.contains(base::trim(part)); };
            if (std::ranges::any_of(base::split(item, ':'), is_field))
                found.insert(fmt::format("{}={}", name, base::trim(item)));
        }
    }
    return fmt::to_string(fmt::join(found, ","));
}

std::string_view short_name(std::string_view type) {
    return type.substr(type.rfind('.') + 1);
}

}  // namespace

std::string key_steps_checksum(const std::vector<data::transform_step>& steps) {
    std::string text;
    std::set<std::string_view> copied;  // the fields that a later ValueToKey reads
    for (const auto& step : steps | std::views::reverse) {
        if (!changes_keys(step)) {
            const auto items = step.type.ends_with("$Value") ? items_naming(step, copied) : "";
            if (!items.empty()) text += fmt::format("{}|{}\n", short_name(step.type), items);
            continue;
        }
        text += fmt::format("{}|{}|{}|", short_name(step.type), short_name(step.predicate),
                            step.negate);
        for (auto options : {step.options, step.predicate_options}) {
            std::ranges::sort(options);
            for (const auto& [name, value] : options)
                text += fmt::format("{}={}\n", name, value);
        }
        if (!step.type.ends_with("ValueToKey")) continue;
        for (const auto each : base::split(kafka::value_of(step.options, "fields"), ','))
            copied.insert(base::trim(each));
    }
    return text.empty() ? "" : std::to_string(base::crc32c(base::as_bytes(text)));
}

}  // namespace weir::connect::pipeline
