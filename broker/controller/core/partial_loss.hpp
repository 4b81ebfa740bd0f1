// partial_loss: a restarted broker says that it still has all acknowledged records, except in some
// partitions. KIP-966 knows only all or nothing. The report travels as supported features of the
// registration, so a controller that does not know it assumes that everything is lost. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "broker/controller/core/metadata_image.hpp"
#include "broker/protocol/messages/broker_registration_request.hpp"

namespace weir::broker::controller {

enum class loss_kind : std::uint8_t {
    lost,
    unreadable,  // the log could not be opened, and may be whole
};

struct partial_loss {
    std::int64_t previous_epoch = -1;  // of the process whose other records are all there
    std::map<std::pair<topic_id, partition_index>, loss_kind> partitions = {};
};

void write_loss(const partial_loss& loss, protocol::broker_registration_request& request);
partial_loss read_loss(const protocol::broker_registration_request& request);

// The replica to elect when none is known to be complete: `last_leader`, unless it has reported a
// loss and another replica has only been unreadable.
node_id last_resort(const metadata_image& image, const topic_id& topic, partition_index index,
                    node_id last_leader);

}  // namespace weir::broker::controller
