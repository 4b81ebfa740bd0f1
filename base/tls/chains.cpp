#include "base/tls/chains.hpp"

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <span>

namespace weir::base::tls {
namespace {

struct chain_member {
    X509* certificate = nullptr;
    certificate_info info;
    bool is_sent = false;     // to peers, after the own certificate
    bool is_trusted = false;  // it is in the trust store
    bool is_issuer = false;
};

void free_certificates(STACK_OF(X509) * all) {
    sk_X509_pop_free(all, X509_free);
}
using certificate_stack = owned<STACK_OF(X509), free_certificates>;

certificate_stack trusted_certificates(SSL_CTX* native) {
    return certificate_stack(X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(native)));
}

STACK_OF(X509) * sent_certificates(SSL_CTX* native) {
    STACK_OF(X509)* chain = nullptr;
    SSL_CTX_ctrl(native, SSL_CTRL_GET_CHAIN_CERTS, 0, static_cast<void*>(&chain));
    return chain;
}

chain_member& member_for(X509* certificate, std::vector<chain_member>& members) {
    for (auto& each : members) {
        if (X509_cmp(each.certificate, certificate) == 0) return each;
    }
    members.push_back({.certificate = certificate, .info = describe(certificate)});
    return members.back();
}

// Names are not enough: a replaced authority often keeps its name.
void mark_issuers(X509* subject, std::span<chain_member> members) {
    if (X509_self_signed(subject, 0) == 1) return;
    for (auto& each : members) {
        if (each.is_issuer || X509_check_issued(each.certificate, subject) != X509_V_OK) continue;
        if (X509_verify(subject, X509_get0_pubkey(each.certificate)) != 1) continue;
        each.is_issuer = true;
        mark_issuers(each.certificate, members);
    }
}

// Peers use their own copy of a root, but need the intermediates that they are sent.
bool is_needed_by_peers(const chain_member& member) {
    return member.is_sent && X509_self_signed(member.certificate, 0) != 1;
}

// A renewal has the same name and key, and continues without a gap.
bool is_renewed(const chain_member& old, std::span<const chain_member> members,
                std::int64_t now_ms) {
    return std::ranges::any_of(members, [&](const chain_member& each) {
        if (!each.is_trusted || each.info.expires_ms <= old.info.expires_ms) return false;
        if (each.info.valid_from_ms > std::max(now_ms, old.info.expires_ms)) return false;
        return each.info.subject == old.info.subject &&
               EVP_PKEY_eq(X509_get0_pubkey(each.certificate), X509_get0_pubkey(old.certificate)) ==
                   1;
    });
}

std::string dated(std::string_view kind, const certificate_info& info, std::int64_t now_ms) {
    return fmt::format("{} {} {}", kind, info.subject, info.validity_text(now_ms));
}

// Empty if an authority is valid.
std::string without_valid_authority(std::span<const chain_member> members, std::int64_t now_ms) {
    const chain_member* last = nullptr;
    for (const auto& each : members) {
        if (!each.is_trusted) continue;
        if (each.info.is_valid_at(now_ms)) return {};
        if (last == nullptr || each.info.expires_ms > last->info.expires_ms) last = &each;
    }
    return last == nullptr ? "" : dated("the authority", last->info, now_ms);
}

void judge_own_chain(SSL_CTX* native, trust_use use, std::span<const chain_member> members,
                     std::int64_t now_ms, validity& into) {
    const auto& own = members.front().info;
    if (!own.is_valid_at(now_ms)) {
        into.own_failure = dated("the certificate", own, now_ms);
        return;
    }
    certificate_info culprit;
    const int error = use.has_trust_store ? verify_own_chain(native, now_ms, &culprit)
                                          : X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY;
    // Peers with this trust store find a valid path, whatever else they are sent.
    if (error == X509_V_OK) return;
    if (error == X509_V_ERR_CERT_HAS_EXPIRED || error == X509_V_ERR_CERT_NOT_YET_VALID)
        into.trust_failure = dated("the authority", culprit, now_ms);
    for (const auto& each : members) {
        if (!is_needed_by_peers(each) || each.info.is_valid_at(now_ms)) continue;
        into.own_failure = dated("the intermediate authority", each.info, now_ms);
    }
}

}  // namespace

int verify_own_chain(SSL_CTX* native, std::int64_t now_ms, certificate_info* culprit) {
    const owned<X509_STORE_CTX, X509_STORE_CTX_free> check(X509_STORE_CTX_new());
    if (X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(native),
                            SSL_CTX_get0_certificate(native), sent_certificates(native)) != 1) {
        return X509_V_ERR_UNSPECIFIED;
    }
    X509_STORE_CTX_set_time(check.get(), 0, now_ms / 1000);
    if (X509_verify_cert(check.get()) == 1) return X509_V_OK;
    if (culprit != nullptr) *culprit = describe(X509_STORE_CTX_get_current_cert(check.get()));
    const int error = X509_STORE_CTX_get_error(check.get());
    return error == X509_V_OK ? X509_V_ERR_UNSPECIFIED : error;
}

validity inspect_chains(SSL_CTX* native, trust_use use, std::int64_t now_ms) {
    auto* const own = SSL_CTX_get0_certificate(native);
    std::vector<chain_member> members;
    if (own != nullptr) member_for(own, members);
    const auto* sent = sent_certificates(native);
    for (int index = 0; index < sk_X509_num(sent); ++index)
        member_for(sk_X509_value(sent, index), members).is_sent = true;
    const auto trusted = use.has_trust_store ? trusted_certificates(native) : nullptr;
    for (int index = 0; index < sk_X509_num(trusted.get()); ++index)
        member_for(sk_X509_value(trusted.get(), index), members).is_trusted = true;

    validity out;
    if (own != nullptr) {
        mark_issuers(own, members);
        // OpenSSL completes a bare certificate from the trust store, and sends that chain.
        for (auto& each : members) {
            if (sk_X509_num(sent) > 0 || !each.is_issuer) continue;
            each.is_sent = !is_renewed(each, members, now_ms);
        }
        judge_own_chain(native, use, members, now_ms, out);
    }
    if (out.trust_failure.empty()) out.trust_failure = without_valid_authority(members, now_ms);
    if (!use.checks_peers) out.trust_failure.clear();
    for (const auto& each : members) {
        const bool is_above = each.is_issuer || each.is_sent;
        if (each.certificate == own) {
            out.certificates.push_back({each.info, certificate_role::own});
        } else if (is_needed_by_peers(each) || !is_renewed(each, members, now_ms)) {
            if (!is_above && !use.checks_peers) continue;
            out.certificates.push_back(
                {each.info, is_above ? certificate_role::issuer : certificate_role::trusted});
        }
    }
    ERR_clear_error();
    return out;
}

std::string trusted_as_pem(SSL_CTX* native) {
    const auto trusted = trusted_certificates(native);
    const owned<BIO, BIO_free> text(BIO_new(BIO_s_mem()));
    for (int index = 0; index < sk_X509_num(trusted.get()); ++index)
        PEM_write_bio_X509(text.get(), sk_X509_value(trusted.get(), index));
    std::string out(BIO_ctrl_pending(text.get()), '\0');
    BIO_read(text.get(), out.data(), static_cast<int>(out.size()));
    return out;
}

}  // namespace weir::base::tls
