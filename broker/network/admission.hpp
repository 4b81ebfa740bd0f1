// admission: limits the number of connections, in total and per address, and the rate of new
// connections. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <map>
#include <string>
#include <string_view>
#include <utility>

namespace weir::broker::network {

struct connection_maxima {
    std::size_t all = 2'147'483'647;
    std::size_t per_ip = 2'147'483'647;
    std::map<std::string, std::size_t> by_ip = {};  // exceptions to per_ip
    std::int64_t per_second = 2'147'483'647;
};

class admission {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    explicit admission(connection_maxima maxima) : maxima_(std::move(maxima)) {}

    // Applies to new connections; open ones are kept.
    void set_maxima(connection_maxima maxima) { maxima_ = std::move(maxima); }
    // Returns the earliest time to admit the next connection. Allows a burst of one second's worth.
    time_point reserve_turn(time_point now);

    // One more connection from there, which counts until leave(). The error is the option that
    // refuses it. Only the limits per address apply to a broker.
    [[nodiscard]] std::expected<void, std::string_view> enter(const std::string& host,
                                                              bool is_broker = false);
    void leave(const std::string& host);

    // Addresses that are remembered: those with open connections.
    std::size_t addresses() const { return per_ip_.size(); }

  private:
    connection_maxima maxima_;
    std::map<std::string, std::size_t> per_ip_;
    std::size_t open_ = 0;
    time_point last_turn_ = time_point::min();
};

}  // namespace weir::broker::network
