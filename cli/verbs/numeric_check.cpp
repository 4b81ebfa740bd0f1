#include "cli/verbs/numeric_check.hpp"

#include <algorithm>

#include "connect/pipeline/stale_readers.hpp"
#include "connect/plugin/connector_check.hpp"
#include "connect/sdk/host_settings.hpp"

namespace weir::cli {
namespace {

namespace pipeline = connect::pipeline;
namespace plugin = connect::plugin;

std::vector<plugin::finding> ask(const pipeline::component& asked, const pipeline::pipeline& within,
                                 const plugin::catalogue& connectors,
                                 std::vector<std::string> columns) {
    const bool is_source = asked.kind == pipeline::component_kind::source;
    const auto* connector = connectors.find(
        is_source ? plugin::connector_kind::source : plugin::connector_kind::sink, asked.type);
    auto settings = asked.settings;
    settings.set_list(sdk::numerics_setting, std::move(columns));
    return check_settings(*connector->table, settings, is_source, surroundings_of(asked, within));
}

// As sdk::numerics_setting lists them for the sink.
std::vector<std::string> columns_for(const pipeline::component& sink,
                                     const pipeline::pipeline& within,
                                     const plugin::catalogue& connectors) {
    std::vector<std::string> out;
    for (const auto& source : within.components) {
        const auto has_it = [&](const auto& input) { return may_write(source, input); };
        if (!source.traits.captures_database || std::ranges::none_of(sink.from, has_it)) continue;
        for (auto& each : ask(source, within, connectors, {})) {
            const auto space = each.reason.find(' ');
            if (each.option != sdk::numerics_setting || space == std::string::npos) continue;
            const auto topic = each.reason.substr(0, space);
            const auto is_read = [&](const auto& input) { return reads(sink, input, topic); };
            each.reason[space] = '.';
            if (std::ranges::any_of(sink.from, is_read)) out.push_back(std::move(each.reason));
        }
    }
    return out;
}

}  // namespace

void check_numerics(pipeline::reading& of, const plugin::catalogue& connectors) {
    constexpr std::string_view mark = "warning: ";
    for (const auto& sink : of.result.components) {
        if (sink.kind != pipeline::component_kind::sink || sink.settings.find("numeric") == nullptr)
            continue;
        auto columns = columns_for(sink, of.result, connectors);
        if (columns.empty()) continue;
        for (const auto& each : ask(sink, of.result, connectors, std::move(columns))) {
            if (each.option != "numeric" || !each.reason.starts_with(mark)) continue;
            of.warnings.push_back({.place = sink.place,
                                   .key = "sink." + sink.name + ".numeric",
                                   .reason = each.reason.substr(mark.size())});
        }
    }
}

}  // namespace weir::cli
