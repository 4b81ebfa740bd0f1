#include "connect/http/client/trust_store.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include <system_error>
#include <utility>

namespace weir::connect::http::client {
namespace {

std::unexpected<std::string> openssl_failure(const std::string& option) {
    const auto code = ERR_get_error();
    ERR_clear_error();
    if (ERR_SYSTEM_ERROR(code))
        return std::unexpected(option + ": " +
                               std::generic_category().message(ERR_GET_REASON(code)));
    const char* reason = ERR_reason_error_string(code);
    return std::unexpected(option + ": " + (reason == nullptr ? "invalid file" : reason));
}

// As in Java, these authorities need not be roots.
void add_authorities(const std::string& pem, X509_STORE* into) {
    const std::unique_ptr<BIO, decltype(&BIO_free)> text(
        BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free);
    while (auto* each = PEM_read_bio_X509(text.get(), nullptr, nullptr, nullptr)) {
        X509_STORE_add_cert(into, each);
        X509_free(each);
    }
    ERR_clear_error();  // the end of the text
    X509_STORE_set_flags(into, X509_V_FLAG_PARTIAL_CHAIN);
}

}  // namespace

std::expected<trust_store, std::string> trust_store::open(const client_options& options) {
    ERR_clear_error();
    trust_store out;
    out.context_.reset(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
    auto* const context = out.context_.get();
    if (context == nullptr) return openssl_failure("cannot initialize TLS");
    const auto& cert = options.tls_cert;
    const auto& key = options.tls_key;
    if (const auto& pinned = options.tls_server_cert; !pinned.empty()) {
        // This reads only the first certificate, so the authorities behind it are not trusted.
        if (SSL_CTX_use_certificate_file(context, pinned.c_str(), SSL_FILETYPE_PEM) != 1)
            return openssl_failure(pinned);
        X509_STORE_add_cert(SSL_CTX_get_cert_store(context), SSL_CTX_get0_certificate(context));
        X509_STORE_set_flags(SSL_CTX_get_cert_store(context), X509_V_FLAG_PARTIAL_CHAIN);
        out.has_authorities_ = true;
        return out;
    }
    out.has_authorities_ = !options.tls_ca.empty();
    if (out.has_authorities_ && SSL_CTX_load_verify_file(context, options.tls_ca.c_str()) != 1)
        return openssl_failure("tls.ca");
    if (!options.tls_ca_text.empty()) {
        add_authorities(options.tls_ca_text, SSL_CTX_get_cert_store(context));
        out.has_authorities_ = true;
    }
    if (!cert.empty() && SSL_CTX_use_certificate_chain_file(context, cert.c_str()) != 1)
        return openssl_failure("tls.cert");
    if (key.empty()) return out;
    // Without a callback, OpenSSL would ask for the password on the terminal.
    bool is_encrypted = false;
    SSL_CTX_set_default_passwd_cb_userdata(context, &is_encrypted);
    SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void* flag) {
        *static_cast<bool*>(flag) = true;
        return -1;
    });
    if (SSL_CTX_use_PrivateKey_file(context, key.c_str(), SSL_FILETYPE_PEM) != 1) {
        auto failure = openssl_failure("tls.key");
        if (is_encrypted) failure.error() = "tls.key: the key is encrypted; use a decrypted copy";
        return failure;
    }
    return out;
}

void trust_store::install(void* context) {
    // The system has many authorities, so they are read only if a connection uses TLS.
    if (!std::exchange(has_authorities_, true)) SSL_CTX_set_default_verify_paths(context_.get());
    SSL_CTX_set1_cert_store(static_cast<SSL_CTX*>(context), SSL_CTX_get_cert_store(context_.get()));
}

}  // namespace weir::connect::http::client
