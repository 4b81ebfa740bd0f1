// partial_loss: a restarted broker says that it still has all acknowledged records, except in some
// partitions. KIP-966 knows only all or nothing. The report travels as supported features of the
// registration, so a controller that does not know it assumes that everything is lost. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <utility>

#include "broker/protocol/messages/broker_registration_request.hpp"
#include "broker/protocol/records/register_broker_record.hpp"

namespace weir::broker::controller {

struct partial_loss {
    std::int64_t previous_epoch = -1;  // of the process whose other records are all there
    std::set<std::pair<topic_id, partition_index>> partitions = {};
};

void write_loss(const partial_loss& loss, protocol::broker_registration_request& request);
partial_loss read_loss(const protocol::broker_registration_request& request);
partial_loss read_loss(const protocol::register_broker_record& record);

}  // namespace weir::broker::controller
