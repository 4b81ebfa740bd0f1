// quorum_client: sends this node's requests to the voters. Each voter has two connections, because
// a Fetch that the leader holds would delay a Vote behind it. Owned by the quorum's shard.
#pragma once

#include "broker/protocol/declarations.hpp"
#include "broker/raft/quorum.hpp"
#include "broker/rpc/link.hpp"

namespace weir::broker::raft {

class quorum_client {
  public:
    quorum_client(quorum& of, const rpc::dialer& dialer)
        : quorum_(of), elections_(dialer), fetches_(dialer), tasks_(of.home()) {}

    void start();
    io::task<void> stop();
    // Why the last request to each voter failed, for messages; empty if none did.
    std::string problems() const;
    // Not empty while another process is the voter with this node's id.
    const std::string& duplicate_id() const { return duplicate_id_; }

  private:
    enum class fetch_failure : std::uint8_t { not_accepted, epoch_changed };
    using fetch_result = std::expected<rpc::answer<protocol::fetch_response>, fetch_failure>;

    io::task<void> check_own_address();
    bool may_send() const { return !quorum_.log().is_offline() && duplicate_id_.empty(); }
    io::task<void> send_messages(node_id peer);
    io::task<std::optional<verdict>> send(node_id peer, message what);
    template <class Response, class Request>
    io::task<std::optional<verdict>> exchange(node_id peer, Request request);
    io::task<void> fetch_from(node_id peer);
    io::task<fetch_result> fetch(node_id peer, const protocol::fetch_request& request);
    io::task<bool> compare_histories(node_id peer);
    io::task<bool> fetch_once(node_id peer);
    io::task<bool> download(node_id peer, snapshot_id id);
    bool truncate(log::epoch_end leaders);
    bool accept(node_id peer, leader_epoch asked_in, const verdict& answer);
    void note_failure(node_id peer, const rpc::rpc_error& error);
    bool check(node_id peer, error_code error);
    void doubt_leader(node_id peer, error_code error);
    rpc::call_options call_options() const;
    io::task<void> back_off();

    quorum& quorum_;
    rpc::links elections_;
    rpc::links fetches_;
    std::map<node_id, std::string> problems_;
    std::string duplicate_id_;
    leader_epoch compared_in_ = no_leader_epoch;  // the last batch was compared with its leader's
    bool is_stopping_ = false;
    io::task_group tasks_;
};

}  // namespace weir::broker::raft
