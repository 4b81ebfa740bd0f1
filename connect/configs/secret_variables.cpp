#include "connect/configs/secret_variables.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "config/toml_text.hpp"
#include "connect/configs/masking.hpp"

namespace weir::connect::configs {

void secret_variables::replace(const std::string& header, config::document_value& table) {
    pipeline::component component;
    if (header.starts_with("sink.")) component.kind = pipeline::component_kind::sink;
    if (const auto* type = config::find_entry(table, "type")) component.type = type->value.text;
    rows_ = pipeline::rows_of(component, connectors_);
    header_ = header;
    replace_secrets(table, "");
}

void secret_variables::replace_secrets(config::document_value& value, const std::string& key) {
    for (auto& each : value.items)
        replace_secrets(each, key);
    for (auto& each : value.entries)
        replace_secrets(each.value, key.empty() ? each.key : key + "." + each.key);
    const auto text = value.written.empty() ? value.text : value.written;
    // The place of a translated value is the user's key, such as sensitive.headers.
    const auto type =
        value.place.starts_with("sensitive.") ? config::value_type::password : type_of(key);
    const auto references = find_references(text);
    value.text.clear();
    std::size_t done = 0;
    for (const auto secret : secret_spans({key, text, type})) {
        value.kind = config::value_kind::text;
        value.text.append(text, done, secret.begin - done);
        done = secret.begin + secret.size;
        const auto ends_here = [&](auto each) { return each.begin + each.size == done + 1; };
        const auto place = fmt::format("{} of [{}]", config::toml_key(key), header_);
        if (std::ranges::any_of(references, ends_here)) {
            value.text.resize(value.text.rfind(":-"));
            notes_.push_back(place + " has lost a secret default; set its variable");
            continue;
        }
        const auto variable = unused_variable(key);
        values_.emplace_back(variable, text.substr(secret.begin, secret.size));
        value.text += fmt::format("${{env:{}}}", variable);
        notes_.push_back(fmt::format("set {} to the secret in {}", variable, place));
    }
    value.text.append(text, done);
}

config::value_type secret_variables::type_of(const std::string& key) const {
    for (const auto& row : rows_) {
        const bool is_entry =
            row.type == WEIR_OPTION_MAP && key.starts_with(row.name) && key[row.name.size()] == '.';
        if (row.name == key || is_entry) return plugin::value_type_of(row);
    }
    return config::type_of_node_key(header_ + "." + key);
}

std::string secret_variables::unused_variable(const std::string& key) {
    const auto stem = variable_for(header_.substr(header_.find('.') + 1) + "_" + key);
    auto name = stem;
    for (int number = 2; !variables_.insert(name).second; ++number)
        name = fmt::format("{}_{}", stem, number);
    return name;
}

std::string variable_for(std::string_view words) {
    std::string name = "WEIR_";
    for (const char each : words) {
        if (base::is_alphanumeric(each)) {
            name += base::upper(each);
        } else if (name.back() != '_') {
            name += '_';
        }
    }
    // Logs hide the value of a variable with such a name.
    return config::names_secret(name) ? name : name + "_SECRET";
}

}  // namespace weir::connect::configs
