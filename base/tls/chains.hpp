// chains: follows the certificates of an SSL_CTX to their authorities. Private to this folder.
#pragma once

#include "base/tls/openssl.hpp"
#include "base/tls/validity.hpp"

namespace weir::base::tls {

// Checks the own chain against the own trust store. Returns X509_V_OK or the error, and stores the
// certificate that caused it in `culprit`.
int verify_own_chain(SSL_CTX* native, std::int64_t now_ms, certificate_info* culprit = nullptr);

// `has_trust_store` is false for the system's authorities, which are not listed. Without
// `checks_peers`, the trust store only completes the own chain.
struct trust_use {
    bool has_trust_store = false;
    bool checks_peers = false;
};
validity inspect_chains(SSL_CTX* native, trust_use use, std::int64_t now_ms);

// The certificates of the trust store.
std::string trusted_as_pem(SSL_CTX* native);

}  // namespace weir::base::tls
