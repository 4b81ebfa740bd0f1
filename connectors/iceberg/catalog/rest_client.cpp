#include "connectors/iceberg/catalog/rest_client.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"
#include "base/time/clock.hpp"

namespace weir::connectors::iceberg {
namespace {

constexpr std::size_t message_bytes_max = 400;
constexpr std::size_t json_depth_max = 256;

std::string error_of(const web::answer& got, const json& body) {
    if (!got.failure.empty()) return got.failure;
    auto out = "HTTP " + std::to_string(got.status);
    // The catalog's form, OAuth2's, and that of AWS's gateways.
    for (const auto* each :
         {&body["error"]["type"], &body["error"]["message"], &body["error"], &body["message"]}) {
        if (!each->string().empty())
            out.append(": ").append(base::first_characters(each->string(), message_bytes_max));
    }
    if (!got.note.empty()) out += " (" + got.note + ")";
    std::ranges::replace_if(out, base::is_control, ' ');
    return out;
}

}  // namespace

rest_client::rest_client(rest_options options, const sdk::host& host)
    : options_(std::move(options)),
      watch_{.host = host},
      transport_(options_.client, watch_),
      credentials_(options_.aws_login, watch_) {}

std::expected<std::string, std::string> rest_client::access_token() {
    const std::scoped_lock lock(mutex_);
    const auto now_ms = base::steady_ms();
    if (now_ms < renew_at_ms_) return token_;
    const auto& auth = options_.auth;
    const auto got =
        transport_.send(web::token_request(auth.token_url, {auth.client_id, auth.client_secret,
                                                            auth.scope, auth.credentials_in_body}));
    auto reply = got.status == 200
                     ? web::parse_token_reply(got.body)
                     : std::unexpected(error_of(got, json::parse(got.body).value_or(json())));
    if (!reply)
        return std::unexpected("cannot get a token from " + auth.token_url.shown() + ": " +
                               reply.error());
    constexpr std::int64_t lifetime_s_max = 86'400;
    const auto lifetime_ms =
        1000 *
        (reply->expires_in_s > 0 ? std::min(reply->expires_in_s, lifetime_s_max) : lifetime_s_max);
    renew_at_ms_ = now_ms + lifetime_ms - std::min<std::int64_t>(lifetime_ms / 5, 300'000);
    return token_ = std::move(reply->access_token);
}

std::expected<void, std::string> rest_client::authorize(web::request& request) {
    const auto& auth = options_.auth;
    if (!options_.aws_service.empty()) {
        const auto login = credentials_.get();
        if (!login) return std::unexpected(login.error());
        s3::sign(request, *login,
                 {options_.aws_login.region, options_.aws_service, base::wall_ms()});
    } else if (auth.kind == web::auth_kind::basic) {
        request.headers.emplace_back("authorization",
                                     web::basic_credentials(auth.user, auth.password));
    } else if (auth.kind != web::auth_kind::none) {
        const auto token = auth.kind == web::auth_kind::bearer ? auth.token : access_token();
        if (!token) return std::unexpected(token.error());
        request.headers.emplace_back("authorization", "Bearer " + *token);
    }
    return {};
}

rest_reply rest_client::attempt(const rest_call& call) {
    web::request request{.method = call.method,
                         .to = options_.root,
                         .headers = {{"accept", "application/json"},
                                     {"x-iceberg-access-delegation", "vended-credentials"}}};
    request.to.target += call.path;
    if (!call.body.is_null()) {
        request.headers.emplace_back("content-type", "application/json");
        request.body = std::make_shared<const std::string>(call.body.dump());
    }
    if (auto authorized = authorize(request); !authorized)
        return {.error = std::move(authorized.error())};
    const auto got = transport_.send(std::move(request));
    if (got.is_cut) return {.error = "the response has more than 256 MiB; lower snapshots.max"};
    auto body = json::parse(got.body, json_depth_max);
    rest_reply out{got.status, body ? std::move(*body) : json()};
    if (got.status < 200 || got.status >= 300 || !got.failure.empty())
        out.error = error_of(got, out.body);
    if (got.status == 401 || got.status == 403)
        out.error += "; check auth.* and the rights in the catalog";
    return out;
}

rest_reply rest_client::send(const rest_call& call) {
    auto reply = attempt(call);
    if (reply.status == 403) credentials_.distrust();
    if ((reply.status != 401 && reply.status != 419) ||
        options_.auth.kind != web::auth_kind::oauth2)
        return reply;
    renew_at_ms_ = 0;
    return attempt(call);
}

}  // namespace weir::connectors::iceberg
