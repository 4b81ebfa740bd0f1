// validity: the dates of all certificates that a context depends on, and what their end means for
// its connections. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/metrics.hpp"
#include "base/tls/certificate.hpp"

namespace weir::base::tls {

enum class certificate_role : std::uint8_t {
    own,
    issuer,   // an intermediate or root above the own certificate
    trusted,  // any other authority of the trust store
};

struct used_certificate {
    certificate_info info;
    certificate_role role = certificate_role::own;
};

struct validity {
    // The own one is first. An authority is left out if the trust store has its renewal.
    std::vector<used_certificate> certificates;
    // Why peers reject this side's chain; empty if its dates are valid.
    std::string own_failure;
    // Why this side rejects the certificates of its peers: all authorities are outside their dates,
    // or the one that issued its own chain is.
    std::string trust_failure;
};

struct expiry_notices {
    std::vector<std::string> lines;
    std::int64_t next_ms = INT64_MAX;  // when the lines change or should be repeated
};

// Describes the certificates that are outside their dates or near their end. `owner` is, for
// example, "listener CLIENT". The own certificate is announced at least `own_notice_ms` ahead.
expiry_notices notices_of(const validity& found, std::string_view owner, std::int64_t now_ms,
                          std::int64_t own_notice_ms = 0);

// One sample for each certificate, with role, subject and serial number after `labels`.
std::vector<metric_sample> expiry_samples(const validity& found, const metric_labels& labels = {});

}  // namespace weir::base::tls
