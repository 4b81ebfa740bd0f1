// context: the certificates and settings that the sessions of a listener or a client share.
// Thread safe. A session keeps the certificates that it began with.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <string_view>

#include "base/tls/certificate.hpp"
#include "base/tls/options.hpp"

struct ssl_st;

namespace weir::base::tls {

struct validity;

class context {
  public:
    // These read the files. An error names the option and contains no secret.
    static std::expected<std::shared_ptr<context>, std::string> for_server(const options& wanted);
    static std::expected<std::shared_ptr<context>, std::string> for_client(const options& wanted);
    ~context();

    // These two read the files, and return true if anything has changed. After an error, the
    // previous certificates stay in use until a reload finds the files repaired.
    std::expected<bool, std::string> replace(const options& wanted);
    // Reports invalid content once, and only in the second call that finds it, because a key and
    // its certificate are not written at the same moment.
    std::expected<bool, std::string> reload_if_changed();
    // For peers with equal settings: from now on, it is an error if the trust store stops
    // accepting this side's own certificate. Replacing a valid one by an expired one always is.
    void keep_self_trust();

    bool is_server() const;
    // On a client's side: what it expects of the server.
    tls::client_auth client_auth() const;
    // This side's own certificate.
    certificate_info certificate() const;
    // The own chain and the authorities in use, except for those of the system.
    validity validity_at(std::int64_t now_ms) const;
    // The trust store in PEM, for a library that makes its own connections.
    std::string authorities() const;
    // Whether a client that connects to `host` accepts the certificate's names.
    bool covers(std::string_view host) const;

  private:
    friend class session;
    struct state;

    explicit context(bool is_server);
    static std::expected<std::shared_ptr<context>, std::string> open(const options& wanted,
                                                                     bool is_server);
    ssl_st* open_session(const std::string& host) const;

    std::unique_ptr<state> state_;
};

}  // namespace weir::base::tls
