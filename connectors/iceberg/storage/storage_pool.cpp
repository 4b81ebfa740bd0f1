#include "connectors/iceberg/storage/storage_pool.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"

namespace weir::connectors::iceberg {

std::optional<s3::credentials> vended_credentials(const property_map& config) {
    s3::credentials out{
        property_of(config, "s3.access-key-id"), property_of(config, "s3.secret-access-key"),
        property_of(config, "s3.session-token"),
        base::parse_number<std::int64_t>(property_of(config, "s3.session-token-expires-at-ms"))
            .value_or(INT64_MAX),
        "the catalog"};
    const bool is_valid =
        !out.access_key.empty() && !out.secret_key.empty() &&
        std::ranges::none_of(out.access_key + out.session_token, base::is_control);
    return is_valid ? std::optional(std::move(out)) : std::nullopt;
}

result<std::shared_ptr<storage>> storage_pool::storage_for(
    const std::string& location, const property_map& config,
    std::function<result<property_map>()> renew) {
    if (local_path(location)) return directories_;
    if (!object_at(location))
        return refuse("its location " + location + " is neither in S3 nor a directory");
    auto options = options_;
    auto& place = options.place;
    const auto fill = [&](std::string& option, const char* property) {
        if (option.empty()) option = property_of(config, property);
    };
    fill(place.endpoint, "s3.endpoint");
    fill(place.region, "s3.region");
    fill(place.region, "client.region");
    if (const auto style = property_of(config, "s3.path-style-access");
        !place.uses_path && !style.empty())
        place.uses_path = base::lower(style) == "true";
    const bool has_login =
        options.login.keys || !options.login.profile.empty() || !options.login.role.arn.empty();
    const bool is_vended = !has_login && vended_credentials(config);
    if (!has_login && !is_vended &&
        base::lower(property_of(config, "s3.remote-signing-enabled")) == "true")
        return refuse(
            "the catalog offers only remote signing, which Weir does not support; enable vended "
            "credentials there, or set s3.access_key or s3.profile");
    if (is_vended) {
        options.login.vended =
            [renew = std::move(renew)]() -> std::expected<s3::credentials, std::string> {
            const auto renewed = renew();
            if (!renewed) return std::unexpected(renewed.error().reason);
            if (auto login = vended_credentials(*renewed)) return std::move(*login);
            return std::unexpected("the catalog no longer vends credentials");
        };
    }
    const std::scoped_lock lock(mutex_);
    auto& shared =
        buckets_[place.endpoint + '\n' + place.region + '\n' + (is_vended ? location : "")];
    if (!shared) shared = std::make_shared<bucket_storage>(std::move(options), waits_);
    return shared;
}

void storage_pool::request_stop() {
    const std::scoped_lock lock(mutex_);
    for (const auto& [key, each] : buckets_)
        each->request_stop();
}

}  // namespace weir::connectors::iceberg
