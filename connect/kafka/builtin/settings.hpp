// own_settings: translates librdkafka settings for broker/client. Pure.
#pragma once

#include <expected>
#include <string>
#include <utility>
#include <vector>

#include "broker/client/core/fetch_types.hpp"

namespace weir::cli {

enum class own_client : std::uint8_t { producer, reader };

struct own_settings {
    broker::client::client_settings client;
    broker::client::fetch_settings fetch;  // of a reader
};

// The error names a setting that is not served, or whose value is not. Settings of the other kind
// of client are not looked at: those of a cluster are given to all.
std::expected<own_settings, std::string> own_settings_of(
    own_client kind, const std::vector<std::pair<std::string, std::string>>& given);

}  // namespace weir::cli
