#include "cli/client/http_port.hpp"

#include <fmt/format.h>

#include <cstdlib>

#include "base/json/value.hpp"
#include "base/text/ascii.hpp"
#include "cli/client/command.hpp"
#include "cli/client/loading.hpp"
#include "config/http_config.hpp"
#include "connect/http/client/oauth.hpp"

namespace weir::cli {

verb_option http_port::address_option() {
    return {"--http", &options_.address,
            "HOST:PORT of the pipeline's node.http; with TLS, its https URL", "ADDRESS",
            options_.address};
}

verb_option http_port::file_option() {
    return {.names = "--file",
            .target = &file_,
            .text = "Use the address, certificate and login of this pipeline instead of --http",
            .value = "FILE",
            .default_text = "none",
            .excludes = {"--http"}};
}

verb_option http_port::user_option() {
    return {"--user", &user_, "Log in as this user, with the password in WEIR_HTTP_PASSWORD",
            "NAME", "none"};
}

verb_option http_port::ca_option() {
    return {"--ca", &options_.tls_ca, "Use TLS, and trust the authorities in this PEM file", "FILE",
            "the system's"};
}

bool http_port::read_file() {
    auto read = pipeline_loader(file_).load(false);
    const auto rules = config::read_http_policy(read.result.http_settings);
    std::vector<std::string> needed = {"node.http.", "node.http_tls.cert."};
    // One password is enough, so the variables of the others need not be set. Viewers come last.
    for (const auto& each : rules.users) {
        if (!password_.empty() || (!user_.empty() && user_ != each.name)) continue;
        const auto key = (each.may_change ? "node.http_users." : "node.http_viewers.") + each.name;
        if (std::ranges::count(read.errors, key, &config::problem::key) > 0) continue;
        user_ = each.name;
        password_ = each.password;
    }
    if (password_.empty()) needed.insert(needed.end(), {"node.http_users", "node.http_viewers"});
    if (!keeps_address_) options_.address = read.result.http;
    if (options_.tls_ca.empty()) options_.tls_server_cert = rules.tls.certificate.value;
    return has_valid(read, needed);
}

void http_port::use_file(std::string path, const arguments& given) {
    keeps_address_ = std::ranges::any_of(
        given, [](const auto& each) { return each == "--http" || each.starts_with("--http="); });
    file_ = std::move(path);
}

bool http_port::prepare() {
    const char* password = std::getenv("WEIR_HTTP_PASSWORD");
    if (password != nullptr && !user_.empty()) password_ = password;
    if (!file_.empty() && !read_file()) return false;
    auto& address = options_.address;
    options_.uses_tls = address.starts_with("https://") || !options_.tls_ca.empty() ||
                        !options_.tls_server_cert.empty();
    if (address.starts_with("https://") || address.starts_with("http://"))
        address = std::string(base::trim(address.substr(address.find('/')), "/"));
    auto parsed = connect::http::client::parse_address(address);
    if (address.contains('@')) parsed = std::unexpected("give the login with --user");
    if (!parsed) {
        fmt::print(stderr, "{}: {}\n", file_.empty() || keeps_address_ ? "--http" : "node.http",
                   parsed.error());
        return false;
    }
    if (user_.empty()) return true;
    if (password_.empty()) {
        fmt::print(stderr, "--user: set WEIR_HTTP_PASSWORD to the user's password\n");
        return false;
    }
    options_.authorization = connect::http::client::basic_credentials(user_, password_);
    return true;
}

std::expected<connect::http::client::got, std::string> http_port::call(
    std::string path, std::string json, std::chrono::seconds timeout) const {
    auto request = options_;
    request.path = std::move(path);
    request.json = std::move(json);
    request.timeout = timeout;
    auto page = connect::http::client::get(request);
    if (!page) {
        return std::unexpected(fmt::format(
            "{}; check that `weir run` is running, or give its address with --http{}", page.error(),
            options_.uses_tls ? " and its certificate authority with --ca" : ""));
    }
    const bool needs_tls = page->status == 400 && page->body.contains(base::http::needs_tls);
    if (page->status != 401 && !needs_tls) return page;
    // `weir broker` answers with plain text.
    const auto error = base::json::value::parse(page->body);
    return std::unexpected(fmt::format(
        "{}: {}{}", address(), error ? (*error)["message"].string() : base::trim(page->body),
        needs_tls ? "" : " Use --file, or --user with WEIR_HTTP_PASSWORD."));
}

std::string connector_path(std::string_view name) {
    std::string path = "/connectors/";
    for (const char letter : name)
        path += base::is_alphanumeric(letter) ? std::string(1, letter)
                                              : "%" + base::to_hex({&letter, 1});
    return path;
}

}  // namespace weir::cli
