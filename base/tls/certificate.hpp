// certificate: the names and dates in an X.509 certificate. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

struct x509_st;

namespace weir::base::tls {

struct certificate_info {
    std::string subject;  // RFC 2253, as Java prints it
    std::string issuer;
    std::string serial;              // hexadecimal
    std::vector<std::string> names;  // the alternative host names and addresses
    std::int64_t valid_from_ms = 0;
    std::int64_t expires_ms = 0;  // 0: there is no certificate

    bool is_valid_at(std::int64_t now_ms) const {
        return now_ms >= valid_from_ms && now_ms < expires_ms;
    }
    // For messages: the alternative names, or the subject if there are none.
    std::string names_text() const;
    // "expired on TIME", "expires on TIME" or "is not valid before TIME".
    std::string validity_text(std::int64_t now_ms) const;
};

certificate_info describe(const x509_st* certificate);

}  // namespace weir::base::tls
