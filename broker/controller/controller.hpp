// controller: the driver of controller_core. Plans a request, appends its records to the metadata
// log, and answers when they are committed and every shard has applied them. Owned by one shard;
// every call runs there (io::run_on from others).
//
// No changes are planned while the metadata log is offline, because the core's image may then
// contain changes that never reached the log.
#pragma once

#include <memory>
#include <vector>

#include "broker/controller/core/controller_core.hpp"
#include "broker/controller/publisher.hpp"
#include "broker/io/condition.hpp"
#include "broker/io/disk.hpp"
#include "broker/io/task_group.hpp"
#include "broker/raft/metadata_log.hpp"

namespace weir::broker::controller {

class controller {
  public:
    // `core` has replayed what the log holds.
    controller(io::shard& home, raft::metadata_log& log, controller_core core,
               metadata_publisher publish);

    // From now on a metadata log that a full disk took offline comes back when the disk has room.
    void watch(io::disk& disk);
    // Nothing comes back any more.
    io::task<void> stop();

    io::task<protocol::create_topics_response> create_topics(
        protocol::create_topics_request request);
    io::task<protocol::delete_topics_response> delete_topics(
        protocol::delete_topics_request request);
    io::task<protocol::create_partitions_response> create_partitions(
        protocol::create_partitions_request request);
    io::task<error_code> change_configs(config_resource resource,
                                        std::vector<config_change> changes);
    io::task<error_code> register_broker(broker_image broker, base::uuid incarnation);
    io::task<error_code> update_broker(broker_image broker, base::uuid incarnation);
    void set_cordoned(bool is_cordoned) { core_.set_cordoned(is_cordoned); }
    // The features of a new cluster.
    io::task<error_code> set_initial_features();
    io::task<protocol::update_features_response> update_features(
        protocol::update_features_request request);
    io::task<protocol::elect_leaders_response> elect_leaders(
        protocol::elect_leaders_request request);

    struct producer_ids {
        error_code error = error_code::none;
        producer_id first;
        std::int32_t count = 0;
    };
    io::task<producer_ids> allocate_producer_ids(node_id broker);

    const metadata_image& image() const { return core_.image(); }
    bool is_offline() const { return log_.is_offline(); }

  private:
    // Makes the records durable and visible; in order of calling.
    io::task<error_code> commit(metadata_records records);
    io::task<void> publish(const metadata_records& records, offset last, leader_epoch epoch);
    io::task<void> come_back();

    io::shard& home_;
    raft::metadata_log& log_;
    controller_core core_;
    metadata_publisher publish_;
    metadata_image published_;
    std::uint64_t planned_ = 0;  // plans handed out, and those that are published
    std::uint64_t done_ = 0;
    io::condition turn_;
    std::unique_ptr<io::timer> look_;
    io::task_group tasks_;
};

}  // namespace weir::broker::controller
