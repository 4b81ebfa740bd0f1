// addresses: parses the value of an option whose type is an address: URLs, HOST:PORT, a list of
// those, or a connection string of libpq. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/secrets.hpp"

namespace weir::config {

struct address_parts {
    // Logins, and the values of all parameters that are not known to be public. They may overlap.
    std::vector<text_span> secrets;
    // What the parameters of libpq name, such as passfile and sslrootcert.
    std::vector<std::string> key_files;
    std::vector<std::string> trust_files;
};

// Nothing if the text is no address, so that the place of a password in it is unknown.
std::optional<address_parts> parse_address(std::string_view text);

// Whether the value of an unknown parameter or header may be shown: it is a placeholder such as
// {topic}, one short word, or a small number.
bool is_plain_value(std::string_view value);

}  // namespace weir::config
