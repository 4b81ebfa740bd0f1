// aws_text: reads the responses of AWS's services and its configuration files. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "connect/http/client/client.hpp"

namespace weir::connect::files::s3 {

// The text of the first element of that name, which has no children; empty if there is none.
std::string xml_text(std::string_view document, std::string_view name);
std::string xml_escaped(std::string_view text);

// "HTTP 403 AccessDenied: Access Denied", or why there was no response. Has no control characters.
std::string error_text(const http::client::answer& got);

using profile = std::map<std::string, std::string, std::less<>>;
// Adds the keys of one section of ~/.aws/config or ~/.aws/credentials. False if it is not there.
bool read_section(std::string_view file, std::string_view section, profile& into);

}  // namespace weir::connect::files::s3
