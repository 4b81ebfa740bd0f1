#include "cli/verbs/running_connect.hpp"

#include <fmt/format.h>

#include <cstdlib>

#include "connect/configs/connector_classes.hpp"
#include "connect/http/client/get.hpp"
#include "connect/http/client/oauth.hpp"
#include "connect/http/client/url.hpp"

namespace weir::cli::verbs {
namespace {

namespace rest = connect::http::client;
using connect::migration::saved_connector;

std::expected<rest::get_options, std::string> connectors_request(std::string_view url,
                                                                 const connect_login& login) {
    if (auto why = config::unencoded_password(url)) return std::unexpected(std::move(*why));
    auto parsed = rest::parse_url(url);
    if (!parsed) return std::unexpected("invalid URL: " + parsed.error());
    if (!login.tls_ca.empty() && !parsed->tls) return std::unexpected("--ca needs an https URL");
    if (!login.user.empty()) {
        const char* password = std::getenv("WEIR_HTTP_PASSWORD");
        if (password == nullptr)
            return std::unexpected("--user: set WEIR_HTTP_PASSWORD to the user's password");
        parsed->user = login.user;
        parsed->password = password;
    }
    rest::get_options out{.address = parsed->host + ":" + parsed->port,
                          .path = parsed->target.substr(0, parsed->target.find('?')),
                          .timeout = std::chrono::seconds(60),
                          .uses_tls = parsed->tls,
                          .tls_ca = login.tls_ca};
    if (out.path.ends_with('/')) out.path.pop_back();
    if (!out.path.contains("/connectors")) out.path += "/connectors";
    if (!parsed->user.empty())
        out.authorization = rest::basic_credentials(parsed->user, parsed->password);
    return out;
}

// Returns the error if Connect cannot be reached.
std::string read_source_offsets(rest::get_options request, saved_connector& source) {
    rest::percent_encode(source.name, request.path += '/');
    request.path += "/offsets";
    const auto page = rest::get(request);
    if (!page) return page.error();
    const auto body = base::json::value::parse(page->body);
    if (page->status == 200 && body && (*body)["offsets"].is_array()) {
        source.offsets = (*body)["offsets"];
    } else {
        source.offsets_error = fmt::format(
            "Connect returned no offsets, but status {}; {}", page->status,
            page->status == 404 ? "it shows them from version 3.5 on" : "try the import again");
    }
    return {};
}

// Empty unless all of Debezium's plugins have one version.
std::string read_debezium_version(rest::get_options request) {
    request.path.replace(request.path.rfind('/'), std::string::npos, "/connector-plugins");
    const auto page = rest::get(request);
    const auto plugins = base::json::value::parse(page ? page->body : "");
    if (!plugins) return {};
    std::string_view version;
    for (const auto& each : plugins->items()) {
        if (!each["class"].string().starts_with("io.debezium.")) continue;
        if (!version.empty() && version != each["version"].string()) return {};
        version = each["version"].string();
    }
    // Weir lists these classes too, with its own version.
    return std::string(connect::configs::matches_any("*.*.*.*", version) ? version : "");
}

}  // namespace

std::string read_running_connect(std::string_view url, const connect_login& login,
                                 std::vector<saved_connector>& into) {
    auto request = connectors_request(url, login);
    if (!request) return request.error();
    // The URL of one connector selects it.
    const auto end = request->path.find('/', request->path.find("/connectors") + 1);
    const auto tail = end == std::string::npos ? "" : request->path.substr(end + 1);
    const auto only = rest::percent_decode(tail.substr(0, tail.find('/')));
    request->path = request->path.substr(0, end);
    auto listing = *request;
    listing.path += "?expand=info&expand=status";
    const auto page = rest::get(listing);
    if (!page) return page.error() + (page.error().contains("TLS") ? "; see --ca" : "");
    if (page->status != 200 || !base::json::value::parse(page->body)) {
        const char* advice = "give the URL of Connect's REST API, with https:// if it uses TLS";
        if (page->status == 401 || page->status == 403) {
            advice = request->authorization.empty()
                         ? "log in with --user and WEIR_HTTP_PASSWORD"
                         : "it has refused the user name or the password";
        }
        return fmt::format("{} returned status {} and no connectors; {}", request->address,
                           page->status, advice);
    }
    std::vector<saved_connector> all;
    auto error = connect::migration::read_saved({.text = page->body}, all);
    const auto count = into.size();
    const auto version = read_debezium_version(*request);
    for (auto& each : all) {
        if (!error.empty() || (!only.empty() && each.name != only)) continue;
        const auto type = connect::configs::trimmed_value(each.config, connect::configs::class_key);
        if (!type.contains("Sink")) error = read_source_offsets(*request, each);
        each.debezium_version = version;
        into.emplace_back() = std::move(each);
    }
    return error.empty() && into.size() == count ? "Connect has no connector " + only : error;
}

}  // namespace weir::cli::verbs
