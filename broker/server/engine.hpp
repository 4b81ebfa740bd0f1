// engine: a node without its threads, listeners and files of the process. `node` runs it on real
// ones, and the simulation on simulated ones. Owned by the first shard; every call runs there.
//
// A start is open(), await_metadata(), open_logs() and join(); a stop is leave(), retire() and
// stop(). The owner serves the controller listener from open() until after retire(), and the client
// listeners from join() until after leave().
#pragma once

#include "broker/api/api_table.hpp"
#include "broker/network/client_connection.hpp"
#include "broker/server/checkpointer.hpp"
#include "broker/server/incarnation_file.hpp"
#include "broker/server/quorum_member.hpp"
#include "broker/server/shard_parts.hpp"
#include "broker/server/status_check.hpp"

namespace weir::broker::server {

// All of it outlives the engine.
struct platform {
    std::vector<io::shard*> shards;
    std::vector<io::connector*> connectors;  // by shard
    io::disk& disk;
    std::uint64_t seed = 0;
    std::string boot_id;  // changes when the page cache is lost; empty if unknown
    // Checks and applies a change of broker options; as api::services::change_broker.
    std::function<io::task<controller::failure>(api::config_update)> change_broker;
    // Called with the broker options in effect whenever they may have changed.
    std::function<void(const config::broker_config&)> on_options = [](const auto&) {};
    // For connections to other nodes. Null: PLAINTEXT.
    std::shared_ptr<const security::client_security> to_brokers = {};
    std::shared_ptr<const security::client_security> to_controllers = {};
};

class engine {
  public:
    using outcome = std::expected<void, std::string>;

    static std::expected<std::unique_ptr<engine>, std::string> open(platform on,
                                                                    config::broker_config config,
                                                                    identity self);
    network::frame_handler handler(std::size_t shard, api::listener_kind listener);

    // Waits until the metadata is current, and applies the options that are stored there.
    io::task<outcome> await_metadata();
    io::task<outcome> open_logs();
    // Registers the broker and waits until it may lead. Does nothing on a controller-only node.
    io::task<outcome> join(std::vector<controller::endpoint_image> endpoints);
    // Makes a waiting step of the start fail.
    void cancel();

    // Takes the users and super users of `startup`, in which nothing else has changed.
    io::task<void> replace_users(const config::broker_config& startup);

    // Hands over the partitions' leaderships and ends the requests that wait.
    io::task<void> leave();
    // Hands over the leadership of the quorum.
    io::task<void> retire() { return member_->quorum().retire(); }
    io::task<void> stop();

    // Why the node cannot do all its work, or is not ready; empty if there is no reason.
    io::task<std::string> trouble(status_check check = status_check::health);
    // What an operator has to mend, although the node works and a restart would not help.
    io::task<std::vector<std::string>> problems();
    // False if no heartbeat has been answered for a whole session, or the broker has stepped down.
    bool has_session() const;
    // The options in effect.
    const config::broker_config& config() const { return shards_.front()->config; }
    const identity& self() const { return self_; }
    quorum_member& member() { return *member_; }
    controller::broker_lifecycle& lifecycle() { return *lifecycle_; }
    const std::vector<std::unique_ptr<shard_parts>>& shards() const { return shards_; }

  private:
    engine(platform on, config::broker_config config, identity self);

    io::shard& home() const { return *platform_.shards.front(); }
    rpc::dialer dialer(std::size_t shard) const;
    void make_shard(std::uint32_t index);
    void make_services(shard_parts& part);
    void make_lifecycle();
    io::blocking_thread& cleaner_thread(std::size_t shard, const config::broker_config& with);
    template <class Call>
    io::task<void> on_each_shard(Call call);
    io::task<outcome> wait_until(std::function<bool()> is_done, std::string_view what);
    io::task<void> publish(controller::metadata_snapshot image, controller::metadata_delta delta);
    io::task<void> checkpoint_removals();
    io::task<void> renew_access();
    io::task<void> reconfigure(config::broker_config next);
    io::task<outcome> begin_journals(bool were_read, bool had_content);
    void store_incarnations();
    bool is_confirmed_within(std::int64_t time_ms) const;
    io::task<std::string> why_unfit();
    io::task<void> set_deposed(bool is_deposed);
    void review_status(const controller::metadata_image& image, bool have_settings_changed);
    io::task<std::vector<checkpoint_row>> gather_rows();

    platform platform_;
    config::broker_config startup_;
    identity self_;
    base::prng random_;
    base::uuid incarnation_;
    incarnation_file incarnations_;
    std::shared_ptr<replication::recovered_checkpoints> recovered_;
    std::unique_ptr<io::filesystem> filesystem_;  // null: files are synced one by one
    replication::throttles throttles_;
    std::unique_ptr<quorum_member> member_;
    std::vector<std::unique_ptr<io::blocking_thread>> cleaner_threads_;
    std::vector<std::unique_ptr<shard_parts>> shards_;
    std::vector<api::shard_ref> shard_refs_;
    std::unique_ptr<controller::broker_lifecycle> lifecycle_;
    checkpointer checkpoints_;
    bool has_stored_incarnation_ = false;
    bool has_opened_logs_ = false;
    bool may_be_complete_ = false;  // apart from the partitions in `loss_`
    controller::partial_loss loss_;
    bool has_leftovers_ = false;
    bool may_checkpoint_ = false;  // the start no longer needs the checkpoints of the last run
    bool denies_clients_ = false;  // the cluster has ACLs, and this node has no authorizer
    bool has_started_ = false;
    bool has_caught_up_ = false;           // once since the start
    std::set<std::string> disagreements_;  // that were logged
    bool is_cancelled_ = false;
};

}  // namespace weir::broker::server
