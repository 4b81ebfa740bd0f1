#include "broker/io/asio/connector.hpp"

#include <fmt/format.h>

#include <boost/asio/ip/tcp.hpp>
#include <chrono>
#include <coroutine>
#include <vector>

#include "base/time/attempts.hpp"
#include "broker/io/asio/context.hpp"
#include "broker/io/asio/network.hpp"

namespace weir::broker::io {
namespace {

namespace asio = boost::asio;
using tcp = asio::ip::tcp;
using error_type = boost::system::error_code;

network_error connect_failure(const endpoint& where, network_errc code, const std::string& reason) {
    return {.code = code,
            .message = fmt::format("connect to {}:{}: {}", where.host, where.port, reason)};
}

// co_await attempt{...}: the outcome of a connect.
class attempt {
  public:
    attempt(tcp::socket& socket, tcp::endpoint to) : socket_(socket), to_(std::move(to)) {}
    bool await_ready() const { return false; }
    void await_suspend(std::coroutine_handle<> waiting) {
        socket_.async_connect(to_, [this, waiting](const error_type& error) {
            error_ = error;
            waiting.resume();
        });
    }
    error_type await_resume() const { return error_; }

  private:
    tcp::socket& socket_;
    tcp::endpoint to_;
    error_type error_;
};

// An address that hangs leaves the others their part of the time.
time_point attempt_end(time_point now, time_point deadline, std::size_t attempts_left) {
    if (deadline == time_point::max()) return deadline;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - now).count();
    const auto share = std::chrono::milliseconds(base::attempt_share_ms(left, attempts_left));
    return std::min(deadline, now + share);
}

}  // namespace

task<network_result<std::unique_ptr<connection>>> tcp_connector::connect(endpoint where,
                                                                         time_point deadline) {
    bool late = false;
    error_type error;
    std::vector<asio::ip::address> addresses;
    if (const auto literal = asio::ip::make_address(where.host, error); !error) {
        addresses.push_back(literal);
    } else {
        const auto found = co_await resolver_.resolve(where.host, deadline);
        late = !found;
        for (const auto& each : found.value_or(std::vector<std::string>())) {
            const auto address = asio::ip::make_address(each, error);
            if (!error) addresses.push_back(address);
        }
        if (addresses.empty() && !late) {
            co_return std::unexpected(connect_failure(where, network_errc::unknown_host,
                                                      "could not resolve the host name"));
        }
    }
    for (std::size_t at = 0; at < addresses.size() && !late; ++at) {
        tcp::socket socket(shard_.native().loop);
        const auto until = attempt_end(shard_.now(), deadline, addresses.size() - at);
        const auto alarm = shard_.call_at(until, [&socket] {
            error_type ignored;
            socket.close(ignored);
        });
        attempt trying(socket, tcp::endpoint(addresses[at], where.port));
        error = co_await trying;
        late = error && shard_.now() >= deadline;
        if (error) continue;
        const int descriptor = socket.release(error);
        if (error) continue;
        accepted_socket connected(descriptor, where);
        co_return std::move(connected).adopt(shard_);
    }
    if (late) {
        co_return std::unexpected(
            connect_failure(where, network_errc::timed_out, "the connection attempt timed out"));
    }
    const bool refused = error == asio::error::connection_refused;
    co_return std::unexpected(connect_failure(
        where, refused ? network_errc::refused : network_errc::other, error.message()));
}

}  // namespace weir::broker::io
