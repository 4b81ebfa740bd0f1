// gate: applies a policy to one HTTP port, holds its certificates, and logs refusals. One thread
// serves the port. After open(), any thread may call the const members, and one other thread may
// replace the users.
#pragma once

#include <atomic>
#include <expected>
#include <memory>

#include "base/http/access.hpp"
#include "base/metrics.hpp"
#include "base/refusal_log.hpp"
#include "base/tls/session.hpp"

namespace weir::base::http {

class certificate_watch;

class gate {
  public:
    explicit gate(const policy& rules);
    ~gate();

    // Reads the certificate and the key.
    std::expected<void, std::string> open();
    // `host` is as configured, and becomes an own name; `address` is what it resolved to.
    // From now on, a changed certificate is loaded within seconds.
    void note_listening(const std::string& host, std::string_view address);

    // `request` is the method and path, for the log.
    verdict admit(access needed, const caller& from, std::string_view request);
    // Null if the port has no TLS.
    std::unique_ptr<tls::session> begin_tls(std::string_view peer_address);
    void log_failure(std::string_view peer_address, const tls::failure& reason);

    // Applies from the next request on.
    void replace_users(std::vector<user> users);
    std::shared_ptr<const policy> rules() const { return rules_.load(); }

    // A line that says why clients reject the certificate; empty if they have no reason.
    std::string trouble() const;
    // Warnings about expiring or expired certificates, and about a blocked read of their files.
    std::vector<std::string> notices() const;
    // Empty without TLS.
    std::vector<metric_family> metrics() const;

  private:
    std::atomic<std::shared_ptr<const policy>> rules_;
    std::shared_ptr<tls::context> tls_;
    refusal_log refusals_;
    std::unique_ptr<certificate_watch> watch_;
};

}  // namespace weir::base::http
