#include "connect/files/s3/credential_chain.hpp"

#include <algorithm>

#include "base/bounded_file.hpp"
#include "base/json/value.hpp"
#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "base/time/calendar.hpp"
#include "base/time/clock.hpp"
#include "base/time/postgres_time.hpp"

namespace weir::connect::files::s3 {
namespace {

using found = std::expected<credentials, std::string>;

constexpr std::int64_t renew_early_ms = 5 * 60'000;
constexpr std::int64_t fetch_pause_ms = 1000;
constexpr std::int64_t slow_pause_factor = 10;
constexpr std::size_t token_bytes_max = std::size_t{1} << 20;
constexpr int profile_depth_max = 8;
// The addresses of EC2's metadata service and of the agents of ECS and EKS.
constexpr std::string_view instance_host = "169.254.169.254";
constexpr std::string_view container_hosts[] = {"169.254.170.2", "169.254.170.23", "fd00:ec2::23",
                                                "localhost", "::1"};

web::client_options sts_client() {
    web::client_options out{.tls_ca = environment("AWS_CA_BUNDLE")};
    out.request_ms = 10'000;
    return out;
}

web::client_options metadata_client() {
    return {.connect_ms = 2000, .request_ms = 4000, .proxies = {}};
}

found checked(credentials login, std::string_view expiration, std::string source) {
    const auto all = login.access_key + login.secret_key + login.session_token;
    if (login.access_key.empty() || login.secret_key.empty() ||
        std::ranges::any_of(all, base::is_control))
        return std::unexpected(source + " has no valid access key and secret key");
    if (const auto at = base::parse_iso_moment(expiration))
        login.expires_ms = at->days * base::day_ms + at->local_us / 1000 - at->offset_s * 1000;
    login.source = std::move(source);
    return login;
}

found of_json(const web::answer& got, std::string source) {
    if (got.status != 200) return std::unexpected(source + ": " + error_text(got));
    const auto json = base::json::value::parse(got.body).value_or(base::json::value());
    const auto text = [&](const char* name) { return std::string(json[name].string()); };
    return checked({text("AccessKeyId"), text("SecretAccessKey"), text("Token")},
                   text("Expiration"), std::move(source));
}

found from_environment() {
    return checked({environment("AWS_ACCESS_KEY_ID"), environment("AWS_SECRET_ACCESS_KEY"),
                    environment("AWS_SESSION_TOKEN")},
                   {}, "the environment (AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY)");
}

bool has_container() {
    return !environment("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").empty() ||
           !environment("AWS_CONTAINER_CREDENTIALS_FULL_URI").empty();
}

bool has_login(const profile& keys) {
    return std::ranges::any_of(keys, [](const auto& each) {
        const auto& key = each.first;
        return key == "aws_access_key_id" || key == "role_arn" || key == "credential_process" ||
               key.starts_with("sso_") || key == "login_session";
    });
}

// A value of s3.login_source.
std::string_view first_configured_source() {
    if (!environment("AWS_ACCESS_KEY_ID").empty() || !environment("AWS_SECRET_ACCESS_KEY").empty())
        return "environment";
    if (!environment("AWS_WEB_IDENTITY_TOKEN_FILE").empty()) return "web_identity";
    const auto name = default_profile_name();
    const auto keys = find_profile(name);
    if (keys ? has_login(*keys) : name != "default") return "profile";
    return has_container() ? "container" : "instance";
}

bool is_local_agent(const std::string& host) {
    const bool is_loopback =
        host.starts_with("127.") && host.find_first_not_of("0123456789.") == host.npos;
    return is_loopback || std::ranges::count(container_hosts, host) > 0;
}

std::expected<std::string, std::string> read_token(const std::string& path) {
    const auto text = base::read_bounded(path, token_bytes_max);
    if (!text) return std::unexpected("cannot read the token " + path + ": " + text.error());
    return std::string(base::trim(*text));
}

void add_field(std::string& form, std::string_view name, std::string_view value) {
    if (!value.empty()) web::percent_encode(value, form.append("&").append(name).append("="));
}

}  // namespace

credential_chain::credential_chain(login_options options, const request_watch& watch)
    : options_(std::move(options)),
      host_(watch.host),
      sts_(sts_client(), watch),
      metadata_(metadata_client(), watch) {}

found credential_chain::get() {
    const std::scoped_lock lock(mutex_);
    if (base::steady_ms() < renew_at_ms_) return current_;
    const auto began_ms = base::steady_ms();
    auto fetched = fetch();
    fetched_at_ms_ = base::steady_ms();
    const auto valid_ms = current_ ? current_->expires_ms - base::wall_ms() : 0;
    // A server that does not answer must not hold up requests that the current credentials allow.
    auto pause_ms = std::min(valid_ms / 2, slow_pause_factor * (fetched_at_ms_ - began_ms));
    if (fetched) pause_ms = fetched->expires_ms - base::wall_ms() - renew_early_ms;
    // Keys in a file do not expire, but the file may change.
    if (fetched && fetched->expires_ms == INT64_MAX) pause_ms = renew_early_ms;
    renew_at_ms_ = fetched_at_ms_ + std::clamp(pause_ms, fetch_pause_ms, base::day_ms);
    if (fetched && !options_.keys && !options_.vended &&
        std::exchange(logged_source_, fetched->source) != fetched->source)
        host_.info("uses the AWS credentials of " + logged_source_);
    if (fetched || valid_ms <= 0) current_ = std::move(fetched);
    return current_;
}

void credential_chain::distrust() {
    const std::scoped_lock lock(mutex_);
    renew_at_ms_ = std::min(renew_at_ms_, fetched_at_ms_ + fetch_pause_ms);
}

found credential_chain::fetch() {
    const auto base_login = [this]() -> found {
        if (options_.keys) return *options_.keys;
        if (!options_.profile.empty()) return from_profile(options_.profile, 0);
        if (!options_.only_source.empty()) return from_source(options_.only_source);
        if (options_.vended) return options_.vended();
        return from_source(first_configured_source());
    }();
    return base_login && !options_.role.arn.empty() ? assume_role(*base_login, options_.role)
                                                    : base_login;
}

found credential_chain::from_source(std::string_view source) {
    if (source == "environment") return from_environment();
    if (source == "profile") return from_profile(default_profile_name(), 0);
    if (source == "container") return from_container();
    if (source == "instance") return from_instance();
    const auto file = environment("AWS_WEB_IDENTITY_TOKEN_FILE");
    if (file.empty()) return std::unexpected("web identity needs AWS_WEB_IDENTITY_TOKEN_FILE");
    return assume_with_web_identity(file, {.arn = environment("AWS_ROLE_ARN"),
                                           .session = environment("AWS_ROLE_SESSION_NAME")});
}

found credential_chain::from_profile(const std::string& name, int depth) {
    const auto subject = "the profile " + name;
    auto known = find_profile(name);
    if (!known) return std::unexpected(subject + " is not in ~/.aws/credentials or ~/.aws/config");
    if (depth == profile_depth_max) return std::unexpected(subject + " is its own source_profile");
    auto& keys = *known;
    // The keys of a source profile take precedence over its role.
    if (keys.contains("role_arn") && (depth == 0 || !keys.contains("aws_access_key_id"))) {
        const role_request role = {keys["role_arn"], keys["external_id"],
                                   keys["role_session_name"]};
        if (keys.contains("web_identity_token_file"))
            return assume_with_web_identity(keys["web_identity_token_file"], role);
        const auto source = role_source(name, keys, depth);
        return source ? assume_role(*source, role) : source;
    }
    if (!keys.contains("aws_access_key_id") && has_login(keys))
        return std::unexpected(subject +
                               " uses single sign-on or credential_process, which are not "
                               "supported; use keys, a role or web identity");
    return checked(
        {keys["aws_access_key_id"], keys["aws_secret_access_key"], keys["aws_session_token"]}, {},
        subject);
}

found credential_chain::role_source(const std::string& name, profile& keys, int depth) {
    if (keys.contains("mfa_serial"))
        return std::unexpected("the profile " + name + " needs MFA, which is not supported");
    if (keys.contains("source_profile")) return from_profile(keys["source_profile"], depth + 1);
    const auto source = base::lower(keys["credential_source"]);
    if (source == "environment") return from_environment();
    if (source == "ecscontainer") return from_container();
    if (source == "ec2instancemetadata") return from_instance();
    return std::unexpected("the role of the profile " + name +
                           " needs source_profile or credential_source");
}

found credential_chain::from_container() {
    const std::string source = "the container";
    if (!has_container())
        return std::unexpected("the container has no AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
    const auto relative = environment("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
    const auto to = web::parse_url(
        relative.empty() ? environment("AWS_CONTAINER_CREDENTIALS_FULL_URI")
                         : std::string("http://").append(container_hosts[0]).append(relative));
    if (!to || !(to->tls || is_local_agent(to->host)))
        return std::unexpected(source +
                               ": AWS_CONTAINER_CREDENTIALS_FULL_URI must use https, or name "
                               "loopback or the agent of ECS or EKS");
    const auto file = environment("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
    const auto token =
        file.empty() ? environment("AWS_CONTAINER_AUTHORIZATION_TOKEN") : read_token(file);
    if (!token) return std::unexpected(token.error());
    if (std::ranges::any_of(*token, base::is_control))
        return std::unexpected(source + ": the authorization token has a control character");
    web::request request{.method = "GET", .to = *to};
    if (!token->empty()) request.headers = {{"Authorization", *token}};
    return of_json(metadata_.send(std::move(request)), source);
}

// Version 2 of the metadata service.
found credential_chain::from_instance() {
    const std::string none =
        options_.only_source == "instance"
            ? "the instance has no role, or AWS_EC2_METADATA_DISABLED is true"
            : "no credentials were found; set s3.access_key and s3.secret_key, AWS_ACCESS_KEY_ID "
              "and AWS_SECRET_ACCESS_KEY, or s3.profile";
    if (base::lower(environment("AWS_EC2_METADATA_DISABLED")) == "true")
        return std::unexpected(none);
    const auto endpoint = environment("AWS_EC2_METADATA_SERVICE_ENDPOINT");
    const auto root =
        web::parse_url(endpoint.empty() ? std::string("http://").append(instance_host) : endpoint);
    if (!root) return std::unexpected("AWS_EC2_METADATA_SERVICE_ENDPOINT: " + root.error());
    web::request request{
        .method = "PUT", .to = *root, .headers = {{"X-aws-ec2-metadata-token-ttl-seconds", "60"}}};
    request.to.target = "/latest/api/token";
    auto got = metadata_.send(request);
    const auto is_line = [&] {
        got.body = base::trim(got.body);
        return got.status == 200 && std::ranges::none_of(got.body, base::is_control);
    };
    if (is_line()) {
        request.method = "GET";
        request.headers = {{"X-aws-ec2-metadata-token", got.body}};
        request.to.target = "/latest/meta-data/iam/security-credentials/";
        got = metadata_.send(request);
    }
    if (!is_line()) return std::unexpected(none + " (instance metadata: " + error_text(got) + ")");
    request.to.target += got.body;
    return of_json(metadata_.send(std::move(request)), "the instance's role");
}

found credential_chain::assume_role(const credentials& login, const role_request& role) {
    std::string form = "Action=AssumeRole";
    add_field(form, "ExternalId", role.external_id);
    return ask_sts(std::move(form), role, &login);
}

found credential_chain::assume_with_web_identity(const std::string& token_file,
                                                 const role_request& role) {
    if (role.arn.empty()) return std::unexpected("AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN");
    const auto token = read_token(token_file);
    if (!token) return std::unexpected(token.error());
    std::string form = "Action=AssumeRoleWithWebIdentity";
    add_field(form, "WebIdentityToken", *token);
    return ask_sts(std::move(form), role, nullptr);
}

found credential_chain::ask_sts(std::string form, const role_request& role,
                                const credentials* login) {
    auto endpoint = environment("AWS_ENDPOINT_URL_STS");
    if (endpoint.empty()) endpoint = environment("AWS_ENDPOINT_URL");
    const auto to =
        web::parse_url(endpoint.empty() ? aws_endpoint("sts", options_.region) : endpoint);
    if (!to) return std::unexpected("AWS_ENDPOINT_URL_STS: " + to.error());
    add_field(form, "Version", "2011-06-15");
    add_field(form, "RoleArn", role.arn);
    add_field(form, "RoleSessionName", role.session.empty() ? "weir" : role.session);
    web::request request{.method = "POST",
                         .to = *to,
                         .headers = {{"Content-Type", "application/x-www-form-urlencoded"}},
                         .body = std::make_shared<const std::string>(std::move(form))};
    if (login != nullptr) sign(request, *login, {options_.region, "sts", base::wall_ms()});
    const auto got = sts_.send(std::move(request));
    const auto source =
        "the role " + role.arn + " with " + (login != nullptr ? login->source : "web identity");
    if (got.status != 200)
        return std::unexpected("cannot assume " + source + ": " + error_text(got));
    const auto text = [&](const char* name) { return xml_text(got.body, name); };
    return checked({text("AccessKeyId"), text("SecretAccessKey"), text("SessionToken")},
                   text("Expiration"), source);
}

}  // namespace weir::connect::files::s3
