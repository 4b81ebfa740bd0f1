// Declares all messages, for headers that only name them.
#pragma once

namespace weir::broker::protocol {

#define X(name, ...) struct name;
#include "broker/protocol/messages/all.tbl"
#undef X

}  // namespace weir::broker::protocol
