#include "connectors/http/sink_servers.hpp"

#include <algorithm>

namespace weir::connectors::http {

namespace {

// Whether a brace stands in front of the host, where no place may be.
bool has_brace_in_login(std::string_view url) {
    const auto scheme = std::min(url.find("://"), url.size());
    const auto authority = url.substr(0, url.find_first_of("/?#", scheme + 3));
    const auto at = authority.rfind('@');
    return at != std::string_view::npos && authority.find_first_of("{}") < at;
}

std::string with_scheme(const std::string& host, bool tls) {
    return host.contains("://") ? host : (tls ? "https://" : "http://") + host;
}

// The path of a URL that may contain placeholders, without a slash at its end.
std::string path_of(std::string_view text) {
    text = text.substr(0, text.find('?'));
    text.remove_prefix(std::min(text.find('/', text.find("://") + 3), text.size()));
    return std::string(text.ends_with('/') ? text.substr(0, text.size() - 1) : text);
}

std::expected<url, std::string> read_target(std::string_view written, sink_options& into) {
    const auto text = with_date_places(written);
    auto compiled = record_template::compile(text);
    if (!compiled && has_brace_in_login(text)) {
        return std::unexpected(
            "the user or password in the URL contains a brace, which must be "
            "percent-encoded: write %7B for {, %7D for }");
    }
    if (!compiled) return std::unexpected(compiled.error());
    into.target = std::move(*compiled);
    // A record must not choose the server.
    const auto head = into.target.head();
    const auto scheme = head.find("://");
    const bool has_host = scheme != std::string_view::npos &&
                          head.find_first_of("/?", scheme + 3) != std::string_view::npos;
    if (!into.target.is_constant() && !has_host)
        return std::unexpected(
            "placeholders such as {topic} are allowed only after the host and a /");
    into.path = path_of(written);
    return parse_url(head);
}

std::expected<url, std::string> read_further_host(const std::string& written,
                                                  const sink_options& options) {
    const auto& first = options.servers.front();
    const auto text = with_scheme(written, first.tls);
    auto parsed = parse_url(text);
    if (!parsed) return parsed;
    const auto path = path_of(text);
    if (!path.empty() && path != options.path)
        return std::unexpected(parsed->origin() + " has another path than the first server");
    if (!parsed->user.empty() && (parsed->user != first.user || parsed->password != first.password))
        return std::unexpected(parsed->origin() + " has other credentials than the first server");
    parsed->target = first.target;
    return parsed;
}

}  // namespace

void read_servers(const sdk::settings& given, const report_function& report, sink_options& into) {
    const auto hosts = given.list("hosts");
    const bool has_url = given.has("url");
    if (!has_url && hosts.empty()) return report("url", "is required unless hosts is set");
    const auto first =
        read_target(has_url ? given.text("url") : with_scheme(hosts.front(), false), into);
    if (!first) return report(has_url ? "url" : "hosts", first.error());
    into.servers.push_back(request_target(*first, into.body.kind));
    if (into.auth.kind == auth_kind::none && !first->user.empty()) {
        into.auth.kind = auth_kind::basic;
        into.auth.user = first->user;
        into.auth.password = first->password;
    }
    for (const auto& each : std::span(hosts).subspan(has_url ? 0 : 1)) {
        auto server = read_further_host(each, into);
        if (!server) report("hosts", server.error());
        if (server) into.servers.push_back(std::move(*server));
    }
}

url request_target(url of, body_kind kind) {
    if (kind == body_kind::joined) return of;
    const std::string_view ending = kind == body_kind::bulk ? "/_bulk" : "/push";
    const std::string_view added = kind == body_kind::bulk ? "/_bulk" : "/loki/api/v1/push";
    const auto question = of.target.find('?');
    auto path = of.target.substr(0, question);
    const auto query = question == std::string::npos ? std::string() : of.target.substr(question);
    if (!path.ends_with(ending)) path += added.substr(path.ends_with('/') ? 1 : 0);
    of.target = path + query;
    return of;
}

}  // namespace weir::connectors::http
