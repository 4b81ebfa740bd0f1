#include "broker/server/token_keys.hpp"

#include <fmt/format.h>

#include "base/bounded_file.hpp"
#include "base/log.hpp"
#include "base/text/percent.hpp"
#include "broker/security/sasl/key_set.hpp"
#include "broker/security/sasl/token_validator.hpp"

namespace weir::broker::server {
namespace {

// A file is cheap to read, so a key that is removed from it stops working at once.
security::sasl::key_source file_source(std::string_view url) {
    url.remove_prefix(url.starts_with("file://") ? 7 : 5);
    std::string path;
    base::append_percent_decoded(path, url, base::url_part::path);
    auto read = [path] { return base::read_bounded(path, security::sasl::key_set::text_size_max); };
    return {.read = std::move(read), .refresh_ms = 1000, .retry_ms = 0};
}

std::unexpected<std::string> invalid_url(std::string_view reason) {
    return std::unexpected(fmt::format("sasl.oauthbearer.jwks.endpoint.url: {}", reason));
}

}  // namespace

std::expected<std::shared_ptr<base::tls::context>, std::string> open_jwks_trust(
    const config::token_config& config) {
    if (config.jwks_tls.trust_store.value.empty()) return nullptr;
    return base::tls::context::for_client(config.jwks_tls);
}

std::expected<std::shared_ptr<security::sasl::token_validator>, std::string> make_token_validator(
    const config::token_config& config, const std::shared_ptr<base::tls::context>& trust,
    const node_options& options) {
    const auto& url = config.jwks_url;
    const bool is_file = url.starts_with("file:");
    security::sasl::key_source source;
    if (is_file) {
        source = file_source(url);
    } else if (!url.starts_with("http:") && !url.starts_with("https:")) {
        return invalid_url("it must begin with https:, http: or file:");
    } else if (options.fetch_url_trusting) {
        source.read = [fetch = options.fetch_url_trusting, url, trust] {
            return fetch(url, trust ? trust->authorities() : "");
        };
        source.refresh_ms = config.refresh_ms;
    } else if (!options.fetch_url) {
        return invalid_url("an embedded broker needs a file: URL or node_options::fetch_url");
    } else {
        if (trust) {
            base::log_warn("{} has no effect without node_options::fetch_url_trusting",
                           config.jwks_tls.trust_store.name);
        }
        source.read = [fetch = options.fetch_url, url] { return fetch(url); };
        source.refresh_ms = config.refresh_ms;
    }
    security::sasl::token_rules rules{.issuer = config.issuer,
                                      .audiences = config.audiences,
                                      .subject_claim = config.subject_claim,
                                      .clock_skew_ms = config.clock_skew_seconds * 1000};
    auto validator =
        std::make_shared<security::sasl::token_validator>(std::move(rules), std::move(source));
    if (!is_file) return validator;
    const auto loaded = validator->refresh();
    if (!loaded) return invalid_url(fmt::format("cannot use {}: {}", url, loaded.error()));
    return validator;
}

}  // namespace weir::broker::server
