#include "connect/pipeline/connector_defaults.hpp"

#include "connect/pipeline/converter_keys.hpp"

namespace weir::connect::pipeline {
namespace {

bool is_converter_key(std::string_view key) {
    key = key.substr(0, key.find('.'));
    return key == "key" || key == "value";
}

}  // namespace

void take_connector_defaults(config::document_value& node, bool has_registry, reading& into) {
    const auto errors_before = into.errors.size();
    shared_settings settings;
    for (const auto& each : config::flattened(node)) {
        if (!is_converter_key(each.name)) continue;
        const auto* option = find_shared(component_kind::source, each.name);
        if (option == nullptr) {
            into.errors.push_back(
                {each.place, each.name,
                 std::string("unknown key; ").append(unknown_converter_option(each.name))});
        } else if (auto value = plugin::read_value(option->row, *each.value)) {
            if (option->row.type == WEIR_OPTION_SECRET)
                into.secret_places.insert(each.value->place);
            settings.push_back({std::move(*value), each.value->place});
            into.result.connector_defaults.emplace_back(each.name, each.value->text);
        } else {
            into.errors.push_back({each.value->place, each.name, std::move(value.error())});
        }
    }
    component checked;
    auto found = apply_converters(settings, has_registry, checked);
    into.errors.insert(into.errors.end(), found.errors.begin(), found.errors.end());
    for (auto& each : found.warnings)
        into.warnings.emplace_back(std::move(each)).key.insert(0, "node.");
    add_converter_secrets(checked, into.secrets);
    for (auto index = errors_before; index < into.errors.size(); ++index)
        into.errors[index].key.insert(0, "node.");
    std::erase_if(node.entries, [](const auto& each) { return is_converter_key(each.key); });
}

}  // namespace weir::connect::pipeline
