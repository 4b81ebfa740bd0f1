#include "connect/plugin/connector_check.hpp"

#include <exception>

#include "connect/limits/timed_call.hpp"
#include "connect/sdk/outcome.hpp"

namespace weir::connect::plugin {
namespace {

constexpr std::size_t findings_max = 100;

void take(void* context, weir_text option, weir_text reason) {
    auto& into = *static_cast<std::vector<finding>*>(context);
    if (into.size() >= findings_max) return;
    constexpr std::string_view mark = "rejected: ";
    auto text = sdk::view(reason);
    const bool is_rejection = text.starts_with(mark);
    if (is_rejection) text.remove_prefix(mark.size());
    into.push_back({std::string(sdk::view(option)), std::string(text), is_rejection});
}

std::vector<finding> call_check(const weir_connector& of, const component_settings& settings,
                                bool reach, const surroundings& around) {
    std::vector<finding> out;
    const auto check = of.source != nullptr ? of.source->check : of.sink->check;
    if (check == nullptr) return out;
    try {
        settings.with_abi(
            around, [&](const weir_settings& given) { check(&given, reach ? 1 : 0, take, &out); });
    } catch (const std::exception& thrown) {
        out.push_back({{}, std::string("the connector's check threw: ") + thrown.what()});
    } catch (...) {
        out.push_back({{}, "the connector's check threw an exception"});
    }
    return out;
}

// A corrected configuration has another key, so it is checked while the earlier check still hangs.
std::string check_key(const weir_connector& of, const component_settings& settings) {
    std::string key = "check " + std::string(sdk::view(of.type));
    settings.with_abi([&](const weir_settings& given) { key += sdk::view(given.component); });
    for (const auto& each : settings.all())
        key += '\0' + each.name + '=' + each.written + '=' + each.text;
    return key;
}

}  // namespace

std::vector<finding> check_settings(const weir_connector& of, const component_settings& settings,
                                    bool reach, const surroundings& around) {
    if (reach) return call_check(of, settings, true, around);
    std::vector<component_settings> sources;
    sources.reserve(around.sources.size());
    for (const auto* each : around.sources)
        sources.push_back(*each);
    auto check = [&of, settings, around, sources = std::move(sources)] {
        auto own = around;
        for (std::size_t index = 0; index < sources.size(); ++index)
            own.sources[index] = &sources[index];
        return call_check(of, settings, false, own);
    };
    auto found =
        limits::timed_call(check_key(of, settings), limits::call_time_max, std::move(check));
    if (found) return std::move(*found);
    return {{{}, "the connector's check " + found.error()}};
}

}  // namespace weir::connect::plugin
