// settings: translates librdkafka's settings for broker/client. Pure.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "broker/client/core/fetch_types.hpp"
#include "broker/client/core/group_types.hpp"
#include "connect/kafka/client.hpp"
#include "connect/kafka/java_settings.hpp"

namespace weir::connect::kafka::builtin {

struct translated_settings {
    broker::client::client_settings client;
    broker::client::fetch_settings fetch;  // of a reader
    broker::client::group_settings group;  // of a member
};

// The error names a setting or a value that is not supported. Settings for the other role are
// ignored, because all clients receive the settings of the cluster.
std::expected<translated_settings, std::string> translate_settings(client_role role,
                                                                   const setting_list& given);

// The same for a member of a group. A reader ignores the settings of groups.
std::expected<translated_settings, std::string> translate_member_settings(
    const setting_list& given);

// Parses bootstrap.servers. Empty if any address is invalid.
std::vector<broker::client::server_address> parse_bootstrap(std::string_view text);

}  // namespace weir::connect::kafka::builtin
