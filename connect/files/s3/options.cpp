#include "connect/files/s3/options.hpp"

#include <algorithm>
#include <cstdlib>

#include "base/bounded_file.hpp"
#include "base/text/ascii.hpp"

namespace weir::connect::files::s3 {
namespace {

constexpr std::size_t profile_bytes_max = std::size_t{16} << 20;

std::string first_of(std::initializer_list<std::string> values) {
    const auto* found = std::ranges::find_if_not(values, &std::string::empty);
    return found == values.end() ? "" : *found;
}

bool has_only(std::string_view text, std::string_view punctuation) {
    return std::ranges::all_of(
        text, [&](char each) { return base::is_alphanumeric(each) || punctuation.contains(each); });
}

login_options read_login(const sdk::settings& given, const web::report_function& report) {
    const auto text = [&](const char* name) {
        std::string value(base::trim(given.text(name)));
        if (std::ranges::any_of(value, base::is_control)) report(name, "has a control character");
        return value;
    };
    login_options out{
        .profile = text("s3.profile"),
        .only_source = text("s3.login_source"),
        .role = {text("s3.role_arn"), text("s3.external_id"), text("s3.role_session")}};
    credentials keys{text("s3.access_key"), text("s3.secret_key"), text("s3.session_token")};
    keys.source = "s3.access_key";
    // An empty reference must not make the sink use the node's identity.
    if (given.has("s3.access_key") || given.has("s3.secret_key") || given.has("s3.session_token")) {
        if (keys.access_key.empty()) report("s3.access_key", "is missing or empty");
        if (keys.secret_key.empty()) report("s3.secret_key", "is missing or empty");
        if (!out.profile.empty()) report("s3.profile", "cannot be combined with s3.access_key");
        out.keys = std::move(keys);
    }
    for (const auto* name : {"s3.profile", "s3.role_arn"}) {
        if (given.has(name) && base::trim(given.text(name)).empty()) report(name, "is empty");
    }
    const bool has_other_source =
        out.keys || (!out.profile.empty() && out.only_source != "profile");
    if (!out.only_source.empty() && has_other_source)
        report("s3.login_source", "cannot be combined with s3.access_key or s3.profile");
    for (const auto* name : {"s3.external_id", "s3.role_session"}) {
        if (given.has(name) && out.role.arn.empty()) report(name, "needs s3.role_arn");
    }
    return out;
}

}  // namespace

std::string environment(const char* name) {
    const char* value = std::getenv(name);
    return std::string(base::trim(value == nullptr ? "" : value));
}

bool is_bucket_name(std::string_view name) {
    return !name.empty() && has_only(name, ".-_");
}

std::string default_profile_name() {
    return first_of({environment("AWS_PROFILE"), environment("AWS_DEFAULT_PROFILE"), "default"});
}

std::string aws_endpoint(std::string_view service, const std::string& region) {
    return std::string("https://").append(service).append(".").append(region) +
           (region.starts_with("cn-") ? ".amazonaws.com.cn" : ".amazonaws.com");
}

std::optional<profile> find_profile(const std::string& name) {
    const auto read = [](const char* variable, const char* usual) {
        auto path = first_of({environment(variable), usual});
        if (path.starts_with("~/")) path.replace(0, 1, environment("HOME"));
        return base::read_bounded(path, profile_bytes_max).value_or("");
    };
    profile out;
    const auto config = read("AWS_CONFIG_FILE", "~/.aws/config");
    bool is_found = name == "default" && read_section(config, name, out);
    is_found |= read_section(config, "profile " + name, out);
    is_found |= read_section(read("AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials"), name, out);
    return is_found ? std::optional(std::move(out)) : std::nullopt;
}

void locate(store_options& into, const web::report_function& report) {
    const auto& place = into.place;
    auto& region = into.login.region;
    auto defaults =
        find_profile(first_of({into.login.profile, default_profile_name()})).value_or(profile());
    region = first_of({place.region, environment("AWS_REGION"), environment("AWS_DEFAULT_REGION"),
                       defaults["region"], "us-east-1"});
    if (!has_only(region, "-_")) return report("s3.region", "must be a name such as eu-west-1");
    const auto endpoint = first_of({place.endpoint, environment("AWS_ENDPOINT_URL_S3"),
                                    environment("AWS_ENDPOINT_URL"), defaults["endpoint_url"]});
    auto root = web::parse_url(first_of({endpoint, aws_endpoint("s3", region)}));
    if (root && (!root->user.empty() || root->target.contains('?')))
        root = std::unexpected("must have no login and no query");
    if (!root) {
        return report("s3.endpoint",
                      (!place.endpoint.empty() ? "" : "in the environment: ") + root.error());
    }
    // AWS's certificate does not cover a bucket name with dots.
    const bool is_host_name = has_only(into.bucket, "-") && into.bucket == base::lower(into.bucket);
    const bool uses_path = place.uses_path.value_or(!endpoint.empty() || !is_host_name);
    if (!root->target.ends_with('/')) root->target += '/';
    if (uses_path) root->target += into.bucket + '/';
    if (!uses_path) root->host.insert(0, into.bucket + '.');
    into.root = std::move(*root);
}

store_options read_options(const sdk::settings& given, std::string bucket,
                           const web::report_function& report) {
    constexpr std::size_t index_bytes_max = std::size_t{64} << 20;
    store_options out{.bucket = std::move(bucket), .login = read_login(given, report)};
    if (!is_bucket_name(out.bucket))
        report("path", "must begin with s3://BUCKET/, and the bucket cannot have placeholders");
    out.place = {given.text("s3.endpoint"), given.text("s3.region"), {}};
    if (given.has("s3.path_style")) out.place.uses_path = given.boolean("s3.path_style");
    locate(out, report);
    out.client = web::read_tls(given, "s3.", report);
    if (out.client.tls_ca.empty()) out.client.tls_ca = environment("AWS_CA_BUNDLE");
    out.client.request_ms = given.integer("s3.timeout");
    out.client.body_bytes_max = index_bytes_max;
    const auto key = given.text("s3.kms_key");
    const auto encryption = first_of({given.text("s3.sse"), key.empty() ? "" : "aws:kms"});
    if (!key.empty() && encryption == "AES256") report("s3.kms_key", "needs s3.sse = \"aws:kms\"");
    if (!has_only(key, ":/_-")) report("s3.kms_key", "must be the ID, alias or ARN of a key");
    out.object_headers = {{"x-amz-server-side-encryption", encryption},
                          {"x-amz-server-side-encryption-aws-kms-key-id", key},
                          {"x-amz-acl", given.text("s3.acl")}};
    std::erase_if(out.object_headers, [](const auto& each) { return each.second.empty(); });
    out.part_bytes = static_cast<std::size_t>(given.integer("s3.part_size"));
    return out;
}

}  // namespace weir::connect::files::s3
