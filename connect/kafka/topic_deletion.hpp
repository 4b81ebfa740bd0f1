// topic_deletion: deletes a topic. Called on the thread of the client it is given.
#pragma once

#include "connect/kafka/consumer.hpp"

namespace weir::connect::kafka {

// A topic that does not exist is no error.
client_result<void> delete_topic(consumer& with, const std::string& topic, milliseconds timeout);

}  // namespace weir::connect::kafka
