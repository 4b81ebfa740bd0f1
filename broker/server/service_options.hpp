// service_options: converts broker options to the settings of each component.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include "broker/coordinator/group_service.hpp"
#include "broker/coordinator/transaction_service.hpp"
#include "broker/network/server.hpp"
#include "broker/replication/log_cleaner.hpp"
#include "config/broker_config.hpp"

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

}  // namespace weir::broker::server
