// member: the group member of broker/client behind the interface of connect/kafka.
#pragma once

#include "connect/kafka/group_member.hpp"

namespace weir::connect::kafka::builtin {

// The error names a setting that is not supported. `options.security` has been made.
std::expected<std::unique_ptr<group_member>, std::string> make_member(
    const client_options& options, const group_member::events& events);

}  // namespace weir::connect::kafka::builtin
