// fetch_url: downloads a JWKS for the broker, which has no HTTP client. Blocks for at most 5 s.
#pragma once

#include <expected>
#include <string>

namespace weir::cli {

// `authorities` is PEM text; if it is empty, those of the system are trusted. An error does not
// contain the URL's password or query.
std::expected<std::string, std::string> fetch_url(const std::string& url,
                                                  const std::string& authorities);

}  // namespace weir::cli
