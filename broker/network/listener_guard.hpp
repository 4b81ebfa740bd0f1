// listener_guard: what the connections of one listener share on one shard while they log in: the
// settings, the limits on unfinished logins, the counters and the log of refusals. Shard-local.
//
// A login includes the TLS handshake. An address may exceed `crowd_size` unfinished logins only
// with connections that make progress, so a burst of honest clients gets in, and silent connections
// cannot lock out others from their address.
#pragma once

#include <map>

#include "base/refusal_log.hpp"
#include "broker/io/tls_connection.hpp"
#include "broker/network/client_connection.hpp"
#include "broker/security/listener_security.hpp"

namespace weir::broker::network {

class listener_guard {
  public:
    static constexpr std::chrono::seconds login_time_max{30};
    static constexpr std::size_t crowd_size = 32;
    static constexpr std::chrono::seconds crowd_silence_max{3};
    static constexpr std::size_t address_logins_max = 1024;

    // Null settings stand for PLAINTEXT.
    listener_guard(io::shard& on, std::shared_ptr<const security::listener_security> settings);
    ~listener_guard();

    const security::listener_security& settings() const { return *settings_; }
    // For new connections.
    void replace_settings(std::shared_ptr<const security::listener_security> next);
    bool has_sasl() const { return !settings_->mechanisms.empty(); }
    bool needs_login() const { return settings_->tls || has_sasl(); }
    login_counts& counts() { return counts_; }

    // False if the address has too many unfinished logins.
    bool begin_login(client_connection& connection);
    // After the TLS handshake. Without SASL, the certificate completes the login. False: refused.
    bool accept_certificate(connection_info& client, const io::tls_connection& tls);
    void complete_login(connection_info& client, std::string_view user);
    // Must be called before the connection is destroyed.
    void forget(const connection_info& client);

    // In the log, `problem` follows the client's address.
    void report(const connection_info& client, std::string_view problem,
                std::string_view client_id = {});
    // The same, with the settings that the client needs.
    void report_protocol(const connection_info& client, std::string_view problem,
                         std::string_view client_id = {});
    void report_handshake(const connection_info& client, const io::tls_connection& tls);
    void report_unexpected_tls(const connection_info& client);

  private:
    struct unfinished_login {
        client_connection* connection = nullptr;
        io::time_point deadline;
    };

    void write(const connection_info& client, std::string_view text, std::string_view client_id);
    void schedule_sweep();
    void close_overdue();

    io::shard& shard_;
    std::shared_ptr<const security::listener_security> settings_;
    // Open connections still refer to their mechanisms.
    std::vector<std::shared_ptr<const security::listener_security>> replaced_;
    std::map<std::uint64_t, unfinished_login> unfinished_;  // by id, so the oldest is first
    std::map<std::string, std::size_t> per_address_;
    std::unique_ptr<io::timer> sweep_;  // only while there are unfinished logins
    base::refusal_log log_;
    login_counts counts_;
};

}  // namespace weir::broker::network
