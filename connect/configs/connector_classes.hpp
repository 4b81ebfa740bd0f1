// connector_classes: the classes of Kafka Connect that Weir's connectors stand in for. Pure.
#pragma once

#include <vector>

#include "connect/configs/definitions.hpp"
#include "connect/configs/key_rule.hpp"
#include "connect/plugin/option_row.hpp"

namespace weir::connect::configs {

inline constexpr const char* class_key = "connector.class";
// Begins Weir's own classes, and Weir's options in the configuration of another class.
inline constexpr std::string_view own_prefix = "weir.";
inline constexpr std::string_view sql_class = "weir.SqlTransform";

struct connector_class {
    std::string_view name;
    plugin::connector_kind kind = plugin::connector_kind::sink;
    std::string_view type;  // in a pipeline file
    key_rules rules = {};
    key_rules family_rules = {};  // shared with similar classes, and applied after `rules`
    bool has_one_task = false;
    // The connector's options with a dot in their name are also the class's keys.
    bool shares_options = false;
};

std::span<const connector_class> database_classes();
std::span<const connector_class> http_classes();
std::span<const connector_class> storage_classes();
std::span<const connector_class> iceberg_classes();
std::vector<const connector_class*> connector_classes();
// Weir's own class for a type of a pipeline file, such as weir.FileSink.
std::string own_class_name(pipeline::component_kind kind, std::string_view type);
// Rules for every class, Weir's own included.
key_rules common_rules();

// What a connector's configuration is translated for.
class class_target {
  public:
    class_target(const plugin_info& plugin, const pipeline::reading_options& options);

    pipeline::component_kind kind() const { return kind_; }
    const plugin::connector_traits& traits() const { return traits_; }
    // Null for Weir's own classes.
    const connector_class* foreign() const { return foreign_; }
    const std::vector<const key_rule*>& rules() const { return rules_; }
    // The connector's options, then those of every component of its kind.
    const std::vector<plugin::option_row>& options() const { return options_; }

    // Also finds the table that has `name` as an entry. Null if there is neither.
    const plugin::option_row* find_option(std::string_view name) const;
    // Whether the option's name is a key of the class without the prefix "weir.".
    bool is_key(const plugin::option_row& option) const;

  private:
    pipeline::component_kind kind_ = pipeline::component_kind::transform;
    plugin::connector_traits traits_;
    const connector_class* foreign_ = nullptr;
    std::vector<const key_rule*> rules_;
    std::vector<plugin::option_row> options_;
};

// Trimmed; empty if the key is not given.
std::string_view trimmed_value(const flat_config& given, std::string_view key);
// Whether the text matches one of the patterns in "a|b*".
bool matches_any(std::string_view patterns, std::string_view text);

// Whether this header.converter writes a text header as it is, as Weir does.
bool writes_plain_headers(std::string_view converter);
inline constexpr const char* header_difference =
    "headers may differ from those in Connect: a text is written as it is, without quotes or a "
    "schema; adapt their readers";
// Whether `name` is the full name of the class, its last part, or that without Connector or
// Converter.
bool names_class(std::string_view name, std::string_view class_name);

}  // namespace weir::connect::configs
