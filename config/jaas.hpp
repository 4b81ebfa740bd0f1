// jaas: parses Java's login configuration, as the value of sasl.jaas.config or as a file with
// sections. Pure. The text contains passwords, so errors give a line and quote nothing.
#pragma once

#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::config {

// LoginModule required name="value" ...;
struct jaas_entry {
    std::string section;  // empty outside a file
    std::string module;   // the full class name
    std::map<std::string, std::string> options;

    // Empty if the option is not set.
    std::string option(const std::string& name) const;
};

// The value of sasl.jaas.config, which has exactly one entry.
std::expected<jaas_entry, std::string> parse_jaas(std::string_view text);
// Section { entries }; ...
std::expected<std::vector<jaas_entry>, std::string> parse_jaas_file(std::string_view text);

struct jaas_value {
    std::string name;
    std::string value;
    // Where the value is written, without its quotes.
    std::size_t begin = 0;
    std::size_t size = 0;
};
struct jaas_values {
    std::vector<jaas_value> all;  // in the order of the text
    bool has_comment = false;
};
// Of a file, or of an entry, whose ';' may be missing. Nothing if the text is neither.
std::optional<jaas_values> find_jaas_values(std::string_view text);

// Replaces each ${NAME} in the values of a JAAS file with that system property, as Java does. A
// reference for which `property` returns nothing stays.
std::string expand_jaas_properties(
    std::string_view file,
    const std::function<std::optional<std::string>(std::string_view)>& property);

// `value` in quotes, with the escapes that the parser reads.
std::string jaas_quoted(std::string_view value);

}  // namespace weir::config
