#include "base/tls/store_files.hpp"

#include <openssl/x509v3.h>

#include <array>

#include "base/bounded_file.hpp"
#include "base/time/clock.hpp"
#include "base/tls/certificate.hpp"

namespace weir::base::tls {
namespace {

constexpr std::size_t store_size_max = std::size_t{16} << 20U;
// A longer list would exceed the 32 KiB that Java allows for a handshake message.
constexpr std::size_t announced_authorities_max = 100;

// A key that was pasted in place of a path must not appear in a message, even as bare base64.
bool may_be_key(std::string_view path) {
    constexpr std::size_t key_size_min = 64;
    return path.size() >= key_size_min && !path.starts_with('/') && !path.contains('.');
}

// A file may have an issuer together with its renewal.
owned_certificate take_issuer(store& from, X509* subject) {
    if (X509_self_signed(subject, 0) == 1) return nullptr;
    const auto now_ms = wall_ms();
    const auto rank = [now_ms](const owned_certificate& issuer) {
        const auto info = describe(issuer.get());
        return std::pair(info.is_valid_at(now_ms), info.expires_ms);
    };
    owned_certificate* best = nullptr;
    for (auto& [each, is_trusted] : from.certificates) {
        if (!each || X509_check_issued(each.get(), subject) != X509_V_OK) continue;
        // Issuers with different issuers are different paths, of which the file's first is meant.
        const bool is_twin = best != nullptr && X509_issuer_name_cmp(best->get(), each.get()) == 0;
        if (best == nullptr || (is_twin && rank(each) > rank(*best))) best = &each;
    }
    return best == nullptr ? nullptr : std::move(*best);
}

// The kind of a key with which no client completes a handshake; empty for a usable key.
std::string unusable_server_key(const EVP_PKEY* key) {
    for (const char* type : {"RSA", "RSA-PSS", "ED25519", "ED448"}) {
        if (EVP_PKEY_is_a(key, type) == 1) return {};
    }
    if (EVP_PKEY_is_a(key, "EC") != 1) {
        const char* type = EVP_PKEY_get0_type_name(key);
        return fmt::format("a key of the type {}", type == nullptr ? "unknown" : type);
    }
    std::array<char, 64> name{};
    EVP_PKEY_get_group_name(key, name.data(), name.size(), nullptr);
    const std::string_view curve = name.data();
    for (const char* known : {"prime256v1", "secp384r1", "secp521r1", "brainpool"}) {
        if (curve.starts_with(known)) return {};
    }
    return fmt::format("a key on the curve {}", curve);
}

owned_certificate take_own(store& from) {
    for (auto& [each, is_trusted] : from.certificates) {
        if (X509_check_private_key(each.get(), from.key.get()) == 1) return std::move(each);
    }
    return nullptr;
}

}  // namespace

store_files::source::source(const setting& option) {
    if (option.value.empty()) return;
    const bool is_inline = option.is_inline || option.value.contains(pem_begin);
    if (is_inline || may_be_key(option.value)) {
        name = option.name.empty() ? std::string_view("the store") : option.name;
    } else {
        name = option.value;
        if (!option.name.empty()) name.append(" (").append(option.name).append(")");
    }
    if (is_inline) {
        content = option.value;
    } else if (auto file = read_bounded(option.value, store_size_max)) {
        content = std::move(*file);
    } else {
        error = std::move(file.error());
    }
}

outcome store_files::source::read(const store_passwords& passwords, store& into) const {
    if (!error.empty()) return invalid("cannot read {}: {}", name, error);
    const auto parsed = read_store(content, passwords, into);
    return parsed ? outcome() : invalid("{} {}", name, parsed.error());
}

store_files::store_files(const options& wanted)
    : options_(wanted),
      key_(wanted.key_store),
      chain_(wanted.certificate),
      trust_(wanted.trust_store) {}

std::string store_files::fingerprint() const {
    std::string all{static_cast<char>(options_.client_auth),
                    static_cast<char>(options_.verifies_peer),
                    static_cast<char>(options_.verifies_host)};
    const auto add = [&all](std::string_view part) { all += digest_of(part, EVP_sha256()); };
    for (const auto* each : {&key_, &chain_, &trust_}) {
        add(each->content);
        add(each->error);
    }
    for (const auto* each :
         {&options_.key_store_password, &options_.key_password, &options_.trust_store_password,
          &options_.protocols, &options_.cipher_suites, &options_.key_store, &options_.certificate,
          &options_.trust_store}) {
        add(each->value);
    }
    return digest_of(all, EVP_sha256());
}

outcome store_files::install_identity(SSL_CTX* into) const {
    const auto& key = key_.name.empty() ? chain_ : key_;
    const auto& chain = chain_.name.empty() ? key_ : chain_;
    const auto& password = options_.key_store_password;
    store found;
    if (auto read = key.read({password, &options_.key_password}, found); !read) return read;
    if (!found.key) return invalid("{} has no private key", key.name);
    if (&chain != &key) {
        found.certificates.clear();
        if (auto read = chain.read({password}, found); !read) return read;
    }
    if (found.certificates.empty()) return invalid("{} has no certificate", chain.name);
    auto last = take_own(found);
    if (!last) {
        return invalid(&chain == &key ? "the key in {} does not belong to any certificate in it"
                                      : "{} does not belong to {}",
                       key.name, chain.name);
    }
    ERR_clear_error();
    bool is_usable = SSL_CTX_use_cert_and_key(into, last.get(), found.key.get(), nullptr, 1) == 1;
    // A store may hold unrelated certificates, and in any order.
    while (is_usable) {
        last = take_issuer(found, last.get());
        if (!last) return {};
        is_usable = SSL_CTX_add1_chain_cert(into, last.get()) == 1;
    }
    return invalid("cannot use the certificate in {}: {}", chain.name, take_error());
}

outcome store_files::install_trust(SSL_CTX* into, bool is_server) const {
    store found;
    if (auto read = trust_.read({options_.trust_store_password}, found); !read) return read;
    auto* trusted = SSL_CTX_get_cert_store(into);
    // As in Java, a trusted certificate need not be a root.
    X509_STORE_set_flags(trusted, X509_V_FLAG_PARTIAL_CHAIN);
    const bool announces = is_server && found.certificates.size() <= announced_authorities_max;
    bool has_any = false;
    for (const auto& [each, is_trusted] : found.certificates) {
        if (!is_trusted) continue;
        has_any = true;
        X509_STORE_add_cert(trusted, each.get());
        if (announces) SSL_CTX_add_client_CA(into, each.get());
    }
    return has_any ? outcome() : invalid("{} has no certificate", trust_.name);
}

outcome store_files::install(SSL_CTX* into, bool is_server) const {
    if (options_.has_identity()) {
        if (auto installed = install_identity(into); !installed) return installed;
        const auto kind = is_server ? unusable_server_key(SSL_CTX_get0_privatekey(into)) : "";
        if (!kind.empty()) {
            return invalid(
                "{} has {}, with which every handshake fails; use RSA, EdDSA, or ECDSA with P-256, "
                "P-384 or P-521",
                key_.name.empty() ? chain_.name : key_.name, kind);
        }
    } else if (is_server) {
        return invalid("TLS needs a key and a certificate; set {}", options_.key_store.name);
    }
    if (!trust_.name.empty()) return install_trust(into, is_server);
    if (is_server && options_.client_auth == client_auth::required) {
        return invalid("client certificates are required, but no authority is trusted; set {}",
                       options_.trust_store.name);
    }
    if (!is_server && options_.verifies_peer) SSL_CTX_set_default_verify_paths(into);
    return {};
}

}  // namespace weir::base::tls
