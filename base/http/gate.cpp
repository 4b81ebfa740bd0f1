#include "base/http/gate.hpp"

#include "base/http/certificate_watch.hpp"
#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "base/tls/context.hpp"
#include "base/tls/validity.hpp"

namespace weir::base::http {

gate::gate(const policy& rules) : rules_(std::make_shared<const policy>(rules)) {}

gate::~gate() = default;

std::expected<void, std::string> gate::open() {
    if (!rules()->tls.has_identity()) return {};
    auto made = tls::context::for_server(rules()->tls);
    if (!made) return std::unexpected(std::move(made.error()));
    tls_ = std::move(*made);
    watch_ = std::make_unique<certificate_watch>(tls_);
    return {};
}

void gate::note_listening(const std::string& host, std::string_view address) {
    auto next = std::make_shared<policy>(*rules());
    if (host != "*") next->hosts.push_back(host);
    rules_ = std::move(next);
    if (watch_) watch_->start();
    if (tls_ || rules()->users.empty() || is_loopback_address(address)) return;
    log_warn(
        "the HTTP port has no TLS, so passwords cross the network unencrypted; set node.http_tls "
        "(weir.http.tls.cert)");
}

verdict gate::admit(access needed, const caller& from, std::string_view request) {
    auto out = decide(*rules(), needed, from);
    if (out.is_allowed()) return out;
    const auto detail = out.detail.empty() ? "" : " (" + shown_name(out.detail) + ")";
    const auto cause = fmt::format("{}: {}", detail, out.message);
    if (refusals_.admits(steady_ms(), from.address, cause))
        refusals_.write(
            fmt::format("HTTP: refused {} from {}{}", shown_name(request), from.address, cause));
    return out;
}

std::unique_ptr<tls::session> gate::begin_tls(std::string_view peer_address) {
    if (!tls_) {
        log_failure(peer_address, {.message = "began a TLS handshake, but this port has no TLS"});
        return nullptr;
    }
    return std::make_unique<tls::session>(*tls_);
}

void gate::log_failure(std::string_view peer_address, const tls::failure& reason) {
    if (refusals_.admits(steady_ms(), peer_address, reason.message))
        refusals_.write(fmt::format("HTTP: {} {}", peer_address, shown_name(reason.message)));
}

void gate::replace_users(std::vector<user> users) {
    auto next = std::make_shared<policy>(*rules());
    next->users = std::move(users);
    rules_ = std::move(next);
}

std::string gate::trouble() const {
    const auto failure = tls_ ? tls_->validity_at(wall_ms()).own_failure : "";
    if (failure.empty()) return {};
    return fmt::format("clients reject the HTTP port: {}; replace {}\n", failure,
                       rules()->tls.certificate.name);
}

std::vector<std::string> gate::notices() const {
    if (!tls_) return {};
    auto lines = certificate_notices(*tls_, wall_ms()).lines;
    if (watch_->is_hung()) {
        lines.emplace_back(
            "the file of the HTTP port's certificate or key does not respond, so a renewed "
            "certificate is not loaded; repair its file system");
    }
    return lines;
}

std::vector<metric_family> gate::metrics() const {
    if (!tls_) return {};
    return {{.name = "weir_http_certificate_expiry_timestamp_seconds",
             .help = "Time at which a certificate in the chain of the HTTP port expires.",
             .samples = tls::expiry_samples(tls_->validity_at(wall_ms()))}};
}

}  // namespace weir::base::http
