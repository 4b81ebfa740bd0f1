// shard_parts: what lives on one shard of a node. After construction, every call runs on that
// shard.
#pragma once

#include "broker/api/services.hpp"
#include "broker/replication/log_cleaner.hpp"
#include "broker/replication/log_reopener.hpp"
#include "broker/replication/log_repairer.hpp"
#include "broker/replication/offline_reporter.hpp"
#include "broker/replication/replicator.hpp"

namespace weir::broker::server {

struct shard_parts {
    shard_parts(const rpc::dialer& dialer, config::broker_config startup)
        : home(dialer.home),
          config(std::move(startup)),
          marker_links(dialer),
          coordinator_links(dialer),
          tasks(dialer.home) {}

    // Opens and closes replicas and gives them their roles; then tells the coordinators.
    io::task<void> apply(controller::metadata_snapshot image,
                         const controller::metadata_delta& delta);
    // Starts the coordinators and the periodic work.
    void start();
    // Calls `report` whenever a log goes offline.
    io::task<void> report_failures(std::function<void()> report);
    // Why the whole broker has to be fenced for the sake of this shard; empty if it need not be.
    std::string why_unfit() const;
    // The steps of a stop, in order. Each runs on all shards before the next one, because the
    // coordinators use the partitions of other shards.
    io::task<void> end_waits();
    io::task<void> stop_workers();
    io::task<void> close_logs();

    io::shard& home;
    config::broker_config config;  // with the changes made at run time
    rpc::links marker_links;
    rpc::links coordinator_links;
    std::unique_ptr<replication::replica_manager> replicas;
    std::unique_ptr<replication::replicator> replicator;
    std::unique_ptr<replication::log_cleaner> cleaner;  // null: log.cleaner.enable=false
    std::unique_ptr<replication::log_reopener> reopener;
    std::unique_ptr<replication::log_repairer> repairer;
    std::unique_ptr<replication::offline_reporter> reporter;
    std::unique_ptr<coordinator::group_service> groups;
    std::unique_ptr<coordinator::transaction_service> transactions;
    std::unique_ptr<api::services> services;
    io::task_group tasks;

  private:
    void schedule_housekeeping();

    std::unique_ptr<io::timer> housekeeping_;
    bool is_running_ = false;
    bool is_stopping_ = false;
};

}  // namespace weir::broker::server
