// credential_chain: finds AWS credentials in the order of docs/LAKE.md, and renews them five
// minutes before they expire. The first source that is configured decides, also if it fails. Thread
// safe.
#pragma once

#include "connect/files/s3/options.hpp"
#include "connect/files/s3/transport.hpp"

namespace weir::connect::files::s3 {

class credential_chain {
  public:
    // `watch` outlives it.
    credential_chain(login_options options, const request_watch& watch);

    // Blocks while they are fetched. The error has no secret.
    std::expected<credentials, std::string> get();
    // A server has refused them, so the next get() fetches them again.
    void distrust();

  private:
    using found = std::expected<credentials, std::string>;

    found fetch();
    found from_source(std::string_view source);
    found from_profile(const std::string& name, int depth);
    found role_source(const std::string& name, profile& keys, int depth);
    found from_container();
    found from_instance();
    found assume_role(const credentials& login, const role_request& role);
    found assume_with_web_identity(const std::string& token_file, const role_request& role);
    found ask_sts(std::string form, const role_request& role, const credentials* login);

    login_options options_;
    sdk::host host_;
    transport sts_;
    transport metadata_;  // never through a proxy
    std::mutex mutex_;
    found current_ = std::unexpected("");
    std::string logged_source_;
    // By the steady clock.
    std::int64_t renew_at_ms_ = 0;
    std::int64_t fetched_at_ms_ = 0;
};

}  // namespace weir::connect::files::s3
