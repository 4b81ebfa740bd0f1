// controller: the driver of controller_core on a voter. It is active while this node leads the
// quorum and has applied all earlier epochs. It plans a request, appends the records, and answers
// when the loader has published them. Owned by the quorum's shard; every call runs there.
#pragma once

#include <memory>

#include "broker/controller/broker_watch.hpp"
#include "broker/controller/core/controller_options.hpp"
#include "broker/controller/metadata_loader.hpp"

namespace weir::broker::controller {

class controller_core;

struct controller_settings {
    controller_options rules;
    std::string inter_broker_listener;
    io::duration silence_max = {};  // weir.broker.silence.timeout.ms
    bool rebalances_leaders = true;
    io::duration review_interval = std::chrono::seconds(5);  // of the partitions' leaders
};

struct controller_counts {
    std::uint64_t elections = 0;
    std::uint64_t unclean_elections = 0;
};

class controller {
  public:
    controller(raft::quorum& quorum, metadata_loader& loader, const rpc::dialer& dialer,
               controller_settings settings, std::uint64_t seed);
    ~controller();

    void start();
    io::task<void> stop();

    // Each answers NOT_CONTROLLER if this controller is not active, or stops being so, and
    // KAFKA_STORAGE_ERROR if the metadata log fails. The change may still take effect then.
#define X(name) io::task<protocol::name##_response> serve(const protocol::name##_request& request);
#include "broker/controller/core/controller_calls.tbl"
#undef X

    bool is_active() const { return is_active_in(epoch_); }
    controller_counts counts() const;

  private:
    bool is_active_in(leader_epoch epoch) const;
    io::task<void> run();
    void activate();
    void check_brokers();
    void check_sessions();
    void fence(node_id broker, std::int64_t epoch, std::string_view reason);
    controller_core& core_now();
    void append(const std::vector<metadata_record>& records);
    io::task<failure> committed();
    failure why_inactive() const;

    raft::quorum& quorum_;
    metadata_loader& loader_;
    controller_settings settings_;
    std::unique_ptr<controller_core> core_;
    leader_epoch epoch_ = no_leader_epoch;  // of the last activation
    io::time_point check_due_;
    io::time_point patient_until_;  // silent brokers are not fenced before
    io::time_point review_due_;
    bool is_stopping_ = false;
    broker_watch watch_;
    io::task_group tasks_;
};

}  // namespace weir::broker::controller
