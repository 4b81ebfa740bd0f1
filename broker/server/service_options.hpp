// service_options: converts broker options to the settings of each component.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include "broker/controller/controller.hpp"
#include "broker/coordinator/group_service.hpp"
#include "broker/coordinator/transaction_service.hpp"
#include "broker/network/server.hpp"
#include "broker/replication/log_cleaner.hpp"
#include "broker/replication/replica_fetcher.hpp"
#include "broker/server/data_directory.hpp"
#include "config/broker_config.hpp"
#include "config/dynamic_config.hpp"

namespace weir::broker::server {

std::uint32_t shards_for(const config::broker_config& config);
network::server_options listen_options(const config::broker_config& config,
                                       const config::listener& listener);
network::connection_maxima maxima_of(const config::broker_config& config);
// The limits that all listeners share.
std::unique_ptr<network::shared_limits> limits_of(const config::broker_config& config,
                                                  std::span<io::asio_shard* const> shards);
// `config` outlives the service.
coordinator::group_service_options group_options(const config::broker_config& config);
coordinator::transaction_service_options transaction_options(const config::broker_config& config);
// Of one of so many shards.
replication::cleaner_options cleaning_options(const config::broker_config& config,
                                              std::size_t shards);

raft::quorum_settings quorum_options(const config::broker_config& config, const identity& self);
controller::controller_settings controller_options(const config::broker_config& config,
                                                   const identity& self);
replication::fetcher_options follower_options(const config::broker_config& config);
// The options of this broker that were set at run time.
config::dynamic_values dynamic_values_of(const controller::metadata_image& image, node_id self);

}  // namespace weir::broker::server
