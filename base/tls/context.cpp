#include "base/tls/context.hpp"

#include <openssl/x509v3.h>

#include <atomic>

#include "base/ensure.hpp"
#include "base/time/clock.hpp"
#include "base/tls/algorithms.hpp"
#include "base/tls/chains.hpp"
#include "base/tls/store_files.hpp"

namespace weir::base::tls {
namespace {

// Never changed once it is published.
struct snapshot {
    options wanted;
    std::shared_ptr<SSL_CTX> native;
    bool verifies_host = true;
    bool has_trust_store = false;
    std::string loaded;    // the fingerprint of what `native` was made from
    std::string rejected;  // the fingerprint of the last attempt, if it failed
    bool is_reported = false;
    bool is_damaged = false;  // the rejected content cannot become valid later
    bool keeps_self_trust = false;
};

int verify_mode(const options& wanted, bool is_server) {
    if (!is_server) return wanted.verifies_peer ? SSL_VERIFY_PEER : SSL_VERIFY_NONE;
    if (wanted.client_auth == client_auth::none) return SSL_VERIFY_NONE;
    const bool is_required = wanted.client_auth == client_auth::required;
    return SSL_VERIFY_PEER | (is_required ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0);
}

outcome configure(SSL_CTX* native, const options& wanted, bool is_server) {
    if (native == nullptr) return invalid("cannot initialize TLS: {}", take_error());
    // Sessions are neither resumed nor renegotiated. So each connection is checked against the
    // current trust store and keeps its principal.
    SSL_CTX_set_options(native, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION |
                                    SSL_OP_CIPHER_SERVER_PREFERENCE | SSL_OP_PRIORITIZE_CHACHA);
    SSL_CTX_set_session_cache_mode(native, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_num_tickets(native, 0);
    SSL_CTX_set_mode(native, SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_verify(native, verify_mode(wanted, is_server), nullptr);
    return select_algorithms(wanted, native);
}

bool trusts_itself(SSL_CTX* native) {
    return verify_own_chain(native, wall_ms()) == X509_V_OK;
}

// A certificate that works is not replaced by one that the peers would reject.
outcome check_successor(const snapshot& current, SSL_CTX* next) {
    if (!current.native || !current.wanted.has_identity()) return {};
    const auto now_ms = wall_ms();
    if (!describe(SSL_CTX_get0_certificate(current.native.get())).is_valid_at(now_ms)) return {};
    const auto own = describe(SSL_CTX_get0_certificate(next));
    if (!own.is_valid_at(now_ms))
        return invalid("the certificate {} {}", own.subject, own.validity_text(now_ms));
    if (!current.keeps_self_trust || !trusts_itself(current.native.get()) || trusts_itself(next))
        return {};
    return invalid("the nodes would not trust each other; add the issuer {} to {}", own.issuer,
                   current.wanted.trust_store.name);
}

// Brings `next` up to date with its files. Without `reports_at_once`, only the second failure
// on the same content is returned.
std::expected<bool, std::string> load(snapshot& next, bool is_server, bool reports_at_once) {
    const store_files files(next.wanted);
    auto fingerprint = files.fingerprint();
    if (fingerprint == next.loaded) {
        next.rejected.clear();
        return false;
    }
    const bool has_failed_before = fingerprint == next.rejected;
    const bool is_known = has_failed_before && next.is_reported && !reports_at_once;
    if (is_known && next.is_damaged) return false;
    std::shared_ptr<SSL_CTX> native(SSL_CTX_new(TLS_method()), SSL_CTX_free);
    auto made = configure(native.get(), next.wanted, is_server);
    if (made) made = files.install(native.get(), is_server);
    next.is_damaged = !made;
    if (made) made = check_successor(next, native.get());
    ERR_clear_error();
    if (!made) {
        next.rejected = std::move(fingerprint);
        next.is_reported = has_failed_before || reports_at_once;
        if (is_known || !next.is_reported) return false;
        return std::unexpected(std::move(made.error()));
    }
    next.native = std::move(native);
    next.verifies_host = next.wanted.verifies_host;
    next.has_trust_store = !next.wanted.trust_store.value.empty();
    next.loaded = std::move(fingerprint);
    next.rejected.clear();
    return true;
}

// Without the brackets of an IPv6 address and the dot of an absolute name.
std::string bare_host(std::string_view host) {
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    if (host.ends_with('.')) host.remove_suffix(1);
    // OpenSSL would skip the check for an empty name, and take a leading dot as a wildcard.
    const bool is_valid = !host.empty() && !host.starts_with('.') && !host.contains('\0');
    return std::string(is_valid ? host : "host.invalid");
}

bool is_address(const std::string& host) {
    return owned<ASN1_STRING, ASN1_STRING_free>(a2i_IPADDRESS(host.c_str())) != nullptr;
}

}  // namespace

struct context::state {
    bool is_server = false;
    std::atomic<std::shared_ptr<const snapshot>> current{std::make_shared<snapshot>()};
};

context::context(bool is_server) : state_(std::make_unique<state>()) {
    state_->is_server = is_server;
    // A tool may exit while the threads of its Kafka client still use TLS.
    OPENSSL_init_ssl(OPENSSL_INIT_NO_ATEXIT, nullptr);
}

context::~context() = default;

std::expected<std::shared_ptr<context>, std::string> context::open(const options& wanted,
                                                                   bool is_server) {
    std::shared_ptr<context> made(new context(is_server));
    auto loaded = made->replace(wanted);
    if (!loaded) return std::unexpected(std::move(loaded.error()));
    return made;
}

std::expected<std::shared_ptr<context>, std::string> context::for_server(const options& wanted) {
    return open(wanted, true);
}

std::expected<std::shared_ptr<context>, std::string> context::for_client(const options& wanted) {
    return open(wanted, false);
}

std::expected<bool, std::string> context::replace(const options& wanted) {
    auto next = std::make_shared<snapshot>(*state_->current.load());
    next->wanted = wanted;
    auto loaded = load(*next, is_server(), true);
    state_->current.store(std::move(next));
    return loaded;
}

std::expected<bool, std::string> context::reload_if_changed() {
    auto previous = state_->current.load();
    auto next = std::make_shared<snapshot>(*previous);
    auto loaded = load(*next, is_server(), false);
    // Another thread may have replaced the options meanwhile.
    if (!state_->current.compare_exchange_strong(previous, std::move(next))) return false;
    return loaded;
}

void context::keep_self_trust() {
    auto next = std::make_shared<snapshot>(*state_->current.load());
    next->keeps_self_trust = true;
    state_->current.store(std::move(next));
}

bool context::is_server() const {
    return state_->is_server;
}

certificate_info context::certificate() const {
    return describe(SSL_CTX_get0_certificate(state_->current.load()->native.get()));
}

client_auth context::client_auth() const {
    return state_->current.load()->wanted.client_auth;
}

validity context::validity_at(std::int64_t now_ms) const {
    const auto current = state_->current.load();
    auto* native = current->native.get();
    return inspect_chains(native,
                          {.has_trust_store = current->has_trust_store,
                           .checks_peers = SSL_CTX_get_verify_mode(native) != SSL_VERIFY_NONE},
                          now_ms);
}

std::string context::authorities() const {
    return trusted_as_pem(state_->current.load()->native.get());
}

bool context::covers(std::string_view host) const {
    const auto current = state_->current.load();
    auto* own = SSL_CTX_get0_certificate(current->native.get());
    if (own == nullptr) return false;
    const auto name = bare_host(host);
    if (is_address(name)) return X509_check_ip_asc(own, name.c_str(), 0) == 1;
    return X509_check_host(own, name.data(), name.size(), 0, nullptr) == 1;
}

SSL* context::open_session(const std::string& host) const {
    const auto current = state_->current.load();
    auto* made = SSL_new(current->native.get());
    ensure(made != nullptr);
    if (is_server()) {
        SSL_set_accept_state(made);
        return made;
    }
    SSL_set_connect_state(made);
    auto name = bare_host(host);
    if (!is_address(name))
        SSL_ctrl(made, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
    if (current->verifies_host) {
        const bool is_set = SSL_set1_host(made, name.c_str()) == 1;
        ensure(is_set);
    }
    return made;
}

}  // namespace weir::base::tls
