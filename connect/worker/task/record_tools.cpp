#include "connect/worker/task/record_tools.hpp"

#include <fmt/format.h>

#include "base/log.hpp"
#include "base/text/lists.hpp"
#include "connect/registry/directory.hpp"

namespace weir::connect::worker {
namespace {

std::string problems_of(const std::vector<data::transform_problem>& all) {
    return base::join(all, "; ", [](const auto& each) {
        return fmt::format("smt step {}{}{}: {}", each.step + 1, each.option.empty() ? "" : ": ",
                           each.option, each.reason);
    });
}

}  // namespace

converters::converter_options converter_options_of(const pipeline::component& component,
                                                   bool is_key, registry::directory* registries) {
    const auto& config = is_key ? component.key_converter : component.value_converter;
    converters::converter_options out{.name = config.name,
                                      .decimal_format = config.decimal_format,
                                      .replace_null_with_default = config.replace_null_with_default,
                                      .expand_json = !component.smt.empty(),
                                      .keeps_large_integers = true,
                                      .escapes_surrogates = config.escapes_surrogates,
                                      .is_key = is_key,
                                      .avro = config.avro};
    const bool reads = component.kind != pipeline::component_kind::source;
    if (registries != nullptr && (reads || config.is_avro()))
        out.registry = registries->find({config.registry_urls, config.registry_login});
    return out;
}

std::expected<record_tools, std::string> make_tools(const task_setup& setup) {
    const auto& of = *setup.component;
    record_tools out;
    auto* registries = setup.options->registries.get();
    auto key = converters::make_converter(converter_options_of(of, true, registries));
    if (!key) return std::unexpected("key converter: " + key.error());
    auto value = converters::make_converter(converter_options_of(of, false, registries));
    if (!value) return std::unexpected("value converter: " + value.error());
    out.key = std::move(*key);
    out.value = std::move(*value);
    out.registry_topic = setup.options->registry_topic;
    if (of.smt.empty()) return out;
    if (!setup.options->transforms)
        return std::unexpected("this worker does not support smt steps");
    auto made = setup.options->transforms(of.smt);
    if (!made) return std::unexpected(problems_of(made.error()));
    out.transform = std::move(*made);
    out.transform->warn = [task = task_name(setup)](std::string_view text) {
        base::log_warn("{}: {}", task, text);
    };
    for (const auto& step : of.smt) {
        const bool is_router = step.type.ends_with("EventRouter") ||
                               step.type.contains("ExtractTopic") ||
                               step.type.ends_with("MessageTimestampRouter");
        if (is_router || !kafka::value_of(step.options, "route.by.field").empty())
            out.routes_by_content = true;
    }
    return out;
}

}  // namespace weir::connect::worker
