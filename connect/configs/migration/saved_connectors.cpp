#include "connect/configs/migration/saved_connectors.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/json/scanner.hpp"
#include "base/text/lists.hpp"
#include "base/text/utf8.hpp"
#include "config/toml_text.hpp"
#include "connect/configs/connector_classes.hpp"

namespace weir::connect::migration {
namespace {

using base::json::value;

constexpr std::size_t saved_connectors_max = 10'000;
constexpr const char* not_utf8 = "the file is not UTF-8 text; save it as UTF-8";
constexpr const char* no_connector =
    "found no connector.class; give a connector's JSON or properties, or the response of "
    "GET /connectors?expand=info. A worker's properties belong after --worker";

void give_name(saved_connector& connector, std::string_view stem) {
    if (connector.name.empty()) connector.name = configs::trimmed_value(connector.config, "name");
    connector.is_named = !connector.name.empty();
    if (!connector.is_named) connector.name = stem;
}

// `entry` is a configuration, has it in "config", or has that in "info".
std::string read_connectors(const value& entry, std::string_view stem,
                            std::vector<saved_connector>& into) {
    const auto& info = entry["info"]["config"].is_object() ? entry["info"] : entry;
    const auto& keys = info["config"].is_object() ? info["config"] : info;
    if (keys.find(configs::class_key) == nullptr) {
        std::string error = entry.is_array() || entry.is_object() ? "" : no_connector;
        for (const auto& each : entry.items()) {
            if (error.empty()) error = read_connectors(each, stem, into);
        }
        for (const auto& each : entry.members()) {
            if (error.empty()) error = read_connectors(each.content, each.name, into);
        }
        return error;
    }
    if (into.size() >= saved_connectors_max) return "there are more than 10000 connectors";
    auto& added = into.emplace_back();
    for (const auto& [key, content] : keys.members()) {
        if (content.is_array() || content.is_object())
            return config::toml_key(key) + " must be a string; write a list as \"a,b\"";
        if (content.is_null()) continue;
        added.config.emplace_back(key, content.is_string() ? content.string() : content.dump());
    }
    added.name = base::java_trim(info["name"].string());
    give_name(added, stem);
    added.state = entry["status"]["connector"]["state"].string();
    if (added.state.empty()) added.state = base::upper(entry["initial_state"].string());
    return {};
}

// A loop over curl or jq writes one document after another.
std::string read_documents(saved_file file, std::vector<saved_connector>& into) {
    for (base::json::scanner scanner(file.text); !scanner.at_end();) {
        const auto document = value::parse(scanner.value().value_or(""));
        if (!document) {
            const auto before = file.text.substr(0, file.text.size() - scanner.rest().size());
            return fmt::format(
                "invalid JSON near line {}; look for a comment, a missing or extra comma, or a "
                "single backslash",
                std::ranges::count(before, '\n') + 1);
        }
        if (auto error = read_connectors(*document, file.stem, into); !error.empty()) return error;
    }
    return {};
}

bool is_plain_text(std::string_view text) {
    return base::is_utf8(text) && !text.contains('\0');
}

}  // namespace

std::string read_flat_properties(std::string_view text, flat_config& into) {
    // Java reads these files as Latin-1.
    std::string converted;
    for (const unsigned char each : base::is_utf8(text) ? "" : text)
        base::append_utf8(converted, each);
    config::settings read;
    config::read_properties(converted.empty() ? text : converted, "", read);
    for (const auto& [key, each] : read.values) {
        if (!is_plain_text(key + each.value)) return not_utf8;
        into.emplace_back(key, each.value);
    }
    return read.errors.empty() ? "" : not_utf8;
}

std::string read_saved(saved_file file, std::vector<saved_connector>& into) {
    auto& text = file.text;
    if (text.starts_with(base::byte_order_mark)) text.remove_prefix(base::byte_order_mark.size());
    if (std::string_view("{[/").contains(base::json::scanner(text).peek())) {
        const auto count = into.size();
        auto error = is_plain_text(text) ? read_documents(file, into) : not_utf8;
        return error.empty() && into.size() == count ? "there are no connectors" : error;
    }
    std::size_t classes = 0;
    for (const auto line : base::split(text, '\n')) {
        if (line.starts_with("apiVersion:")) return "YAML is not read; import the URL of Connect";
        if (base::trim(line).starts_with(configs::class_key) && ++classes > 1)
            return "connector.class occurs twice; use one properties file for each connector";
    }
    auto& added = into.emplace_back();
    if (auto error = read_flat_properties(text, added.config); !error.empty()) return error;
    give_name(added, file.stem);
    return configs::trimmed_value(added.config, configs::class_key).empty() ? no_connector : "";
}

}  // namespace weir::connect::migration
