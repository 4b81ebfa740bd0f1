#include "connect/plugin/plugin_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>

#include "base/text/ascii.hpp"
#include "connect/plugin/connector_traits.hpp"
#include "connect/plugin/option_row.hpp"
#include "connect/sdk/outcome.hpp"

namespace weir::connect::plugin {
namespace {

using sdk::view;

constexpr std::uint32_t connectors_max = 256;
constexpr std::uint32_t options_max = 4096;
constexpr std::uint64_t name_size_max = 200;
constexpr std::uint64_t text_size_max = 64UL * 1024;

bool is_text(weir_text text, std::uint64_t most) {
    return text.size <= most && (text.data != nullptr || text.size == 0);
}

bool is_name(weir_text text) {
    if (!is_text(text, name_size_max) || text.size == 0) return false;
    return std::ranges::all_of(view(text), [](char each) {
        return base::is_alphanumeric(each) || each == '_' || each == '-' || each == '.';
    });
}

std::optional<std::string> check_option(const weir_option* given,
                                        std::set<std::string_view>& names) {
    if (given == nullptr) return "is null";
    if (given->size < sizeof(weir_option))
        return fmt::format("has an invalid size: {}", given->size);
    if (!is_name(given->name)) return "has an invalid name";
    const auto name = view(given->name);
    if (!names.insert(name).second) return fmt::format("{} is declared twice", name);
    if (given->type > WEIR_OPTION_MAP)
        return fmt::format("{} has unknown type {}", name, given->type);
    const bool texts = is_text(given->initial, text_size_max) &&
                       is_text(given->valid, text_size_max) && is_text(given->text, text_size_max);
    if (!texts) return fmt::format("{} has a string that is null or too long", name);
    const option_row row{.name = name,
                         .type = static_cast<weir_option_type>(given->type),
                         .initial = given->initial.data == nullptr
                                        ? std::optional<std::string_view>()
                                        : view(given->initial)};
    if (const auto initial = read_initial(row); !initial) {
        return fmt::format("{} has an invalid default: {}", name, initial.error());
    }
    return std::nullopt;
}

std::optional<std::string> check_functions(const weir_connector& given) {
    if ((given.source == nullptr) == (given.sink == nullptr)) {
        return "must be either a source or a sink";
    }
    if (given.source != nullptr) {
        const auto& table = *given.source;
        if (table.size < offsetof(weir_source, snapshot))
            return "has a source table that is too short";
        const bool whole = table.create != nullptr && table.poll != nullptr &&
                           table.request_stop != nullptr && table.destroy != nullptr;
        if (!whole) return "lacks one of create, poll, request_stop and destroy";
        return std::nullopt;
    }
    const auto& table = *given.sink;
    if (table.size < offsetof(weir_sink, resume)) return "has a sink table that is too short";
    const bool whole = table.create != nullptr && table.put != nullptr &&
                       table.request_stop != nullptr && table.destroy != nullptr;
    if (!whole) return "lacks one of create, put, request_stop and destroy";
    return std::nullopt;
}

std::optional<std::string> check_traits(const weir_connector& given,
                                        const std::set<std::string_view>& options) {
    if (!has_traits(given)) return std::nullopt;
    const auto is_option = [&](weir_text name) {
        return is_name(name) && options.contains(view(name));
    };
    if (given.topic_option.size > 0 && !is_option(given.topic_option))
        return "has a topic_option that is none of its options";
    const auto* held = given.resource;
    if (held == nullptr) return std::nullopt;
    if (held->size < offsetof(weir_resource, drop) + sizeof(weir_text))
        return "has a resource table that is too short";
    for (const auto each : {held->kind, held->prefix, held->server, held->log, held->drop}) {
        if (!is_text(each, name_size_max))
            return "has a resource with a string that is null or too long";
    }
    if (held->kind.size == 0 || !is_option(held->option))
        return "has a resource without a kind, or without an option that names it";
    return std::nullopt;
}

}  // namespace

std::optional<std::string> check_connector(const weir_connector* given) {
    if (given == nullptr) return "a connector is null";
    if (given->size < offsetof(weir_connector, traits)) {
        return fmt::format("a connector's table has an invalid size: {}", given->size);
    }
    if (!is_name(given->type)) return "a connector has an invalid type name";
    const auto type = view(given->type);
    if (!is_text(given->version, name_size_max) || !is_text(given->text, text_size_max)) {
        return fmt::format("connector {}: a string is null or too long", type);
    }
    if (given->option_count > options_max) {
        return fmt::format("connector {} has too many options: {}", type, given->option_count);
    }
    if (given->options == nullptr && given->option_count > 0) {
        return fmt::format("connector {}: the option list is null", type);
    }
    std::set<std::string_view> names;
    for (std::uint32_t index = 0; index < given->option_count; ++index) {
        if (const auto reason = check_option(given->options[index], names)) {
            return fmt::format("connector {}: option {} {}", type, index + 1, *reason);
        }
    }
    auto reason = check_functions(*given);
    if (!reason) reason = check_traits(*given, names);
    if (reason) return fmt::format("connector {} {}", type, *reason);
    return std::nullopt;
}

std::optional<std::string> check_plugin(const weir_plugin* given) {
    if (given == nullptr) {
        return fmt::format(
            "the plugin does not support ABI version {}; it needs another version of Weir",
            WEIR_ABI_VERSION);
    }
    if (given->size < sizeof(weir_plugin)) {
        return fmt::format("the plugin's table has an invalid size: {}", given->size);
    }
    if (given->abi_version != WEIR_ABI_VERSION) {
        return fmt::format(
            "the plugin was built for ABI version {}, but this Weir uses {}; rebuild the plugin",
            given->abi_version, WEIR_ABI_VERSION);
    }
    if (!is_name(given->name)) return "the plugin has an invalid name";
    if (given->connector_count == 0 || given->connector_count > connectors_max) {
        return fmt::format("the plugin has an invalid number of connectors: {}",
                           given->connector_count);
    }
    if (given->connectors == nullptr) return "the plugin's connector list is null";
    std::set<std::string> seen;
    for (std::uint32_t index = 0; index < given->connector_count; ++index) {
        const auto* each = given->connectors[index];
        if (auto reason = check_connector(each)) return reason;
        const auto key =
            fmt::format("{} {}", each->source != nullptr ? "source" : "sink", view(each->type));
        if (!seen.insert(key).second) return fmt::format("the plugin declares the {} twice", key);
    }
    return std::nullopt;
}

}  // namespace weir::connect::plugin
