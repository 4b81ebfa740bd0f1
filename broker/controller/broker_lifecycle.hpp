// broker_lifecycle: a broker's side of registration, heartbeats and controlled shutdown (KIP-631).
// Owned by the quorum's shard; every call runs there.
#pragma once

#include "broker/controller/controller_gateway.hpp"
#include "broker/controller/core/partial_loss.hpp"

namespace weir::broker::controller {

// What a node says about itself when it registers.
struct node_profile {
    node_id id;
    std::string cluster_id;
    base::uuid incarnation;
    base::uuid directory;
    std::optional<std::string> rack;
    std::vector<endpoint_image> endpoints;
    // Names that other nodes can look up in the metadata (has_label).
    std::vector<std::string> labels;
    // The defaults for new topics, such as "num.partitions=6" (defaults_of).
    std::vector<std::string> defaults;
    // What is still on the disk of all that the previous process has acknowledged.
    partial_loss loss;
};

bool has_label(const broker_image& broker, std::string_view label);
std::vector<std::string> labels_of(const broker_image& broker);
// Empty for brokers of Kafka and of earlier releases.
std::vector<std::string> defaults_of(const broker_image& broker);
// Registers a voter, as Kafka's controllers and tools expect. False if it is to be tried again.
io::task<bool> register_controller(controller_gateway& gateway, node_profile profile);

struct lifecycle_hooks {
    // Runs before the broker takes any role in a new broker epoch.
    std::function<void()> on_registered;
    // Why other brokers have to take over all partitions; empty if there is no reason.
    std::function<io::task<std::string>()> why_unfit;
    // Whether the broker is fenced and its metadata does not show the consequences.
    std::function<io::task<void>(bool)> on_deposed;
};

struct lifecycle_times {
    io::duration heartbeat_interval;
    // The controller may fence a broker that has sent no heartbeat for this long.
    io::duration fenced_after;
};

class broker_lifecycle {
  public:
    broker_lifecycle(controller_gateway& gateway, metadata_loader& loader, io::shard& home,
                     lifecycle_times times, lifecycle_hooks hooks);

    void start(node_profile profile);
    // The published image has this process, and the controller has heard that.
    bool has_joined() const;
    // Why the controller will never accept this process; empty if there is no such reason.
    const std::string& rejection() const { return rejection_; }
    // The registration waits for another running broker with this id; empty if it does not.
    const std::string& duplicate_id() const { return duplicate_id_; }
    const node_profile& profile() const { return profile_; }
    // When the last heartbeat that was answered was sent.
    io::time_point confirmed_at() const { return confirmed_at_; }
    // Waits while this broker may have been fenced without knowing it. Each lapse delays callers
    // for at most two seconds, so that a cluster without a controller still serves clients.
    io::task<void> await_confirmation();
    // True from a request to be fenced until the metadata shows the consequences. With an offline
    // metadata log, the broker would otherwise believe that it still leads.
    bool has_stepped_down() const { return has_stepped_down_; }

    // Stores other endpoints or labels. Leader epochs are kept.
    io::task<error_code> amend(node_profile profile);
    // Has the controller stop counting on a replica, if it understands partial_loss.
    void report_loss(const topic_id& topic, partition_index index);
    void set_cordoned(bool is_cordoned);
    // Sends the next heartbeat now.
    void wake();
    // Completes when the controller has heard all that was set before, or after a timeout.
    io::task<void> flush();
    // Has the controller move the leaderships to other brokers.
    io::task<void> leave();
    // Also closes the gateway, to end the call in progress.
    io::task<void> stop();

  private:
    io::task<void> run();
    io::task<error_code> send_registration();
    io::task<void> send_heartbeat();
    io::task<void> confirm(io::time_point sent_at);
    io::task<void> pause(io::duration time);
    const broker_image* own_entry() const;
    bool is_heartbeat_due() const;

    controller_gateway& gateway_;
    metadata_loader& loader_;
    io::shard& home_;
    lifecycle_times times_;
    lifecycle_hooks hooks_;
    node_profile profile_;
    std::int64_t epoch_ = -1;
    std::string rejection_;
    std::string duplicate_id_;
    offset reported_ = no_offset;   // the metadata offset in the last heartbeat
    io::time_point awaited_since_;  // the first await_confirmation() after the last lapse
    io::time_point confirmed_at_;
    std::uint64_t wakes_ = 0;
    std::uint64_t wakes_sent_ = 0;
    std::uint64_t wakes_confirmed_ = 0;
    bool is_cordoned_ = false;
    bool has_unsent_loss_ = false;
    bool is_unfit_ = false;
    bool has_stepped_down_ = false;
    bool is_deposed_ = false;
    bool is_leaving_ = false;
    bool has_left_ = false;
    bool is_stopping_ = false;
    io::task_group tasks_;
};

}  // namespace weir::broker::controller
