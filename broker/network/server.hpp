// server: a listener and its connections, spread over the shards. Accepts on the first shard, hands
// each socket to the shard whose turn it is, where it is served until it ends.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "broker/io/asio/network.hpp"
#include "broker/io/asio/shard.hpp"
#include "broker/network/admission.hpp"
#include "broker/network/client_connection.hpp"
#include "broker/security/listener_security.hpp"

namespace weir::broker::network {

class key_refresher;

struct server_options {
    std::string listener_name;
    io::endpoint listen;
    connection_limits limits;
    io::duration idle_max = std::chrono::minutes(10);
    // As in Kafka, max.connections and max.connection.creation.rate do not keep other brokers out.
    bool is_for_brokers = false;
    std::shared_ptr<const security::listener_security> security = {};  // null: PLAINTEXT
};

// What all servers of a node may take together: one more listener is no more memory and no more
// connections. Outlives them.
struct shared_limits {
    // `request_memory` is divided among the shards.
    shared_limits(std::span<io::asio_shard* const> shards, std::size_t request_memory,
                  const connection_maxima& maxima);

    admission connections;                               // on the first shard
    std::vector<std::unique_ptr<memory_budget>> memory;  // one per shard, used there
    // On the first shard: zero to admit a connection from this address, or else how long to hold it
    // before it is closed. May be empty.
    std::function<io::duration(std::string_view address)> hold_time;
};

struct server_counts {
    std::uint64_t connections = 0;
    std::uint64_t accepted = 0;
    std::uint64_t refused = 0;
    std::uint64_t bytes_in = 0;
    std::uint64_t bytes_out = 0;
    login_counts logins = {};
};

class server {
  public:
    // `handlers`: one per shard.
    server(std::span<io::asio_shard* const> shards, std::vector<frame_handler> handlers,
           shared_limits& limits, server_options options);
    ~server();

    // Binds. On the first shard. Gives the endpoint that is really listened on.
    io::network_result<io::endpoint> listen();
    // Accepts from now on. On the first shard.
    void start();
    // On the first shard: no more connections, and those that are there end.
    io::task<void> stop();
    // The sums over all shards; on the first shard.
    io::task<server_counts> counts();

    // These are for the first shard too.
    const server_options& options() const { return options_; }
    // Null without OAUTHBEARER, and before start().
    const key_refresher* token_keys() const { return key_refresher_.get(); }
    // `next` differs from the current settings only in its users. Closes the connections of the
    // `revoked` users, whose password no longer works.
    io::task<void> replace_users(std::shared_ptr<const security::listener_security> next,
                                 std::set<std::string> revoked);

  private:
    struct shard_part;

    io::task<void> accept_loop();
    void hold(io::accepted_socket socket, io::duration time);
    bool admit(const io::accepted_socket& socket);
    void hand_over(io::accepted_socket socket);
    void left(const std::string& host);

    std::span<io::asio_shard* const> shards_;
    shared_limits& limits_;
    server_options options_;
    std::vector<std::unique_ptr<shard_part>> parts_;
    std::unique_ptr<io::tcp_listener> listener_;
    std::unique_ptr<key_refresher> key_refresher_;  // null without OAUTHBEARER
    std::size_t open_ = 0;
    std::uint64_t accepted_ = 0;
    std::uint64_t refused_ = 0;
    std::size_t turn_ = 0;
    io::time_point warned_at_;
    std::vector<std::unique_ptr<io::timer>> held_;  // a ring; each timer owns a socket
    std::size_t held_count_ = 0;
    io::task_group accepting_;
};

}  // namespace weir::broker::network
