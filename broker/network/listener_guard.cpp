#include "broker/network/listener_guard.hpp"

#include "base/log.hpp"
#include "broker/io/tls_connection.hpp"
#include "broker/security/sasl/login.hpp"

namespace weir::broker::network {

listener_guard::listener_guard(io::shard& on,
                               std::shared_ptr<const security::listener_security> settings)
    : shard_(on),
      settings_(settings ? std::move(settings) : std::make_shared<security::listener_security>()) {}

listener_guard::~listener_guard() = default;

void listener_guard::replace_settings(std::shared_ptr<const security::listener_security> next) {
    replaced_.push_back(std::exchange(settings_, std::move(next)));
}

bool listener_guard::begin_login(client_connection& connection) {
    const auto& client = connection.info();
    auto& count = per_address_[client.peer_host];
    if (count >= address_logins_max) {
        ++counts_.failed;
        report(client, "has too many connections that have not logged in; refusing new ones");
        return false;
    }
    ++count;
    unfinished_[client.id] = {.connection = &connection, .deadline = shard_.now() + login_time_max};
    if (!sweep_) schedule_sweep();
    return true;
}

bool listener_guard::accept_certificate(connection_info& client, const io::tls_connection& tls) {
    if (has_sasl()) return true;
    const auto subject = tls.peer_subject();
    const auto user = subject ? settings_->rules.apply(*subject) : "ANONYMOUS";
    if (user) {
        complete_login(client, *user);
        return true;
    }
    ++counts_.failed;
    report(client, fmt::format("sent a certificate for {}, which matches no rule of "
                               "ssl.principal.mapping.rules",
                               subject == "" ? "an empty subject"
                                             : base::shown_name(subject.value_or(""))));
    return false;
}

void listener_guard::complete_login(connection_info& client, std::string_view user) {
    client.principal = {.name = fmt::format("User:{}", user), .is_own = settings_->is_private};
    ++counts_.succeeded;
    forget(client);
    base::log_debug("{} logged in as {} (listener {})", client.peer_host, client.principal.name,
                    client.listener);
}

void listener_guard::forget(const connection_info& client) {
    if (unfinished_.erase(client.id) == 0) return;
    if (--per_address_[client.peer_host] == 0) per_address_.erase(client.peer_host);
    if (unfinished_.empty()) sweep_.reset();
}

void listener_guard::schedule_sweep() {
    sweep_ = shard_.call_at(shard_.now() + std::chrono::seconds(1), [this] { close_overdue(); });
}

void listener_guard::close_overdue() {
    schedule_sweep();
    const auto now = shard_.now();
    for (auto next = unfinished_.begin(); next != unfinished_.end();) {
        const auto [connection, deadline] = (next++)->second;
        const auto& client = connection->info();
        const bool is_silent = now - connection->last_active() >= crowd_silence_max;
        if (now >= deadline) {
            report(client, fmt::format("did not log in within {} s", login_time_max.count()));
        } else if (is_silent && per_address_[client.peer_host] > crowd_size) {
            report(client, "has too many connections that have not logged in; closing silent ones");
        } else {
            continue;
        }
        ++counts_.failed;
        forget(client);
        connection->close();
    }
}

void listener_guard::write(const connection_info& client, std::string_view text,
                           std::string_view client_id) {
    if (!log_.admits(io::to_ms(shard_.now()), client.peer_host, text)) return;
    const auto id =
        client_id.empty() ? "" : fmt::format(" (client id {})", base::shown_name(client_id));
    log_.write(fmt::format("{}{} {}", client.peer_host, id, text));
}

void listener_guard::report(const connection_info& client, std::string_view problem,
                            std::string_view client_id) {
    write(client, fmt::format("{} (listener {})", problem, client.listener), client_id);
}

void listener_guard::report_protocol(const connection_info& client, std::string_view problem,
                                     std::string_view client_id) {
    auto text =
        fmt::format("{}; listener {} needs security.protocol={}{}", problem, client.listener,
                    has_sasl() ? "SASL_" : "", settings_->tls ? "SSL" : "PLAINTEXT");
    if (has_sasl()) text += " and one of " + security::sasl::list_names(settings_->mechanisms);
    ++counts_.failed;
    write(client, text, client_id);
}

void listener_guard::report_handshake(const connection_info& client,
                                      const io::tls_connection& tls) {
    const auto& failure = tls.failure();
    // Health probes connect and leave.
    if (!failure || failure->code == base::tls::errc::closed) return;
    if (failure->code == base::tls::errc::not_tls)
        return report_protocol(client, "sent a Kafka request without TLS");
    constexpr std::size_t message_size_max = 1000;  // it may quote the client's certificate
    ++counts_.failed;
    report(client, std::string_view(failure->message).substr(0, message_size_max));
}

void listener_guard::report_unexpected_tls(const connection_info& client) {
    ++counts_.failed;
    write(client, fmt::format("began a TLS handshake, but listener {} has no TLS", client.listener),
          {});
}

}  // namespace weir::broker::network
