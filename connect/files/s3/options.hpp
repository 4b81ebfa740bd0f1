// options: the options s3.* of the sinks, completed from the environment as AWS's tools do.
#pragma once

#include <optional>

#include "connect/files/s3/aws_text.hpp"
#include "connect/files/s3/signature.hpp"
#include "connect/http/client/access_options.hpp"

namespace weir::connect::files::s3 {

inline constexpr std::string_view scheme = "s3://";
inline constexpr std::size_t key_bytes_max = 1024;
inline constexpr std::size_t parts_max = 10'000;

inline constexpr std::array option_table = {
    sdk::option{.name = "s3.endpoint",
                .text = "URL of the object store. Default: AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, "
                        "or AWS.",
                .content = WEIR_OPTION_ADDRESS},
    sdk::option{.name = "s3.region",
                .text = "Region of the bucket. Default: AWS_REGION, AWS_DEFAULT_REGION, that of "
                        "the profile, or us-east-1."},
    sdk::option{.name = "s3.path_style",
                .type = WEIR_OPTION_BOOLEAN,
                .text = "Whether the bucket is named in the path of requests instead of in the "
                        "host name. Default: true if there is an endpoint."},
    sdk::option{.name = "s3.access_key",
                .text = "Access key ID. Default: from the environment, a profile, the container "
                        "or the instance."},
    sdk::option{.name = "s3.secret_key", .type = WEIR_OPTION_SECRET, .text = "Secret access key."},
    sdk::option{.name = "s3.session_token",
                .type = WEIR_OPTION_SECRET,
                .text = "Session token of a temporary access key."},
    sdk::option{.name = "s3.profile", .text = "Profile in ~/.aws that provides the credentials."},
    sdk::option{.name = "s3.login_source",
                .valid = "environment|web_identity|profile|container|instance",
                .text = "Where the sink gets its AWS credentials. By default, it tries these "
                        "sources in order and uses the first that is configured."},
    sdk::option{.name = "s3.role_arn", .text = "Role to assume with the credentials."},
    sdk::option{.name = "s3.external_id",
                .type = WEIR_OPTION_SECRET,
                .text = "External ID that the role requires."},
    sdk::option{.name = "s3.role_session", .text = "Name of the role's session. Default: weir."},
    sdk::option{.name = "s3.sse",
                .valid = "AES256|aws:kms|aws:kms:dsse",
                .text = "Server-side encryption. Default: that of the bucket."},
    sdk::option{.name = "s3.kms_key", .text = "KMS key for the encryption; implies aws:kms."},
    sdk::option{.name = "s3.acl",
                .valid = "private|public-read|public-read-write|authenticated-read|aws-exec-read|"
                         "bucket-owner-read|bucket-owner-full-control",
                .text = "Canned ACL of the objects."},
    sdk::option{.name = "s3.part_size",
                .type = WEIR_OPTION_BYTES,
                .initial = "8MiB",
                .valid = "5242880..5368709120",
                .text = "Size of the parts of an upload."},
    sdk::option{.name = "s3.timeout",
                .type = WEIR_OPTION_DURATION,
                .initial = "1m",
                .valid = "1..",
                .text = "Maximum time for one request, such as the upload of a part."},
    sdk::option{.name = "s3.tls.ca",
                .text = "PEM file of trusted certificate authorities. Default: AWS_CA_BUNDLE, or "
                        "those of the system.",
                .content = WEIR_OPTION_TRUST_FILE},
    sdk::option{.name = "s3.tls.verify",
                .type = WEIR_OPTION_BOOLEAN,
                .initial = "true",
                .text = "Whether to verify the store's certificate and host name."},
    sdk::option{.name = "s3.tls.cert",
                .text = "PEM file with the client certificate.",
                .content = WEIR_OPTION_KEY_FILE},
    sdk::option{.name = "s3.tls.key",
                .text = "PEM file with the client's private key.",
                .content = WEIR_OPTION_KEY_FILE},
};

struct role_request {
    std::string arn;  // empty: none
    std::string external_id = {};
    std::string session = {};
};

struct login_options {
    std::optional<credentials> keys;
    std::string profile;
    std::string only_source = {};  // s3.login_source
    role_request role;
    std::string region;
    // Fetches the credentials that a catalog vends. Those of the options precede them.
    std::function<std::expected<credentials, std::string>()> vended = {};
};

// What is empty comes from the environment.
struct place_options {
    std::string endpoint;
    std::string region;
    std::optional<bool> uses_path;
};

struct store_options {
    place_options place = {};
    std::string bucket;
    web::url root;  // of the bucket; its target ends with a slash
    login_options login;
    web::client_options client;
    std::vector<std::pair<std::string, std::string>> object_headers;  // encryption and ACL
    std::size_t part_bytes = 0;
};

store_options read_options(const sdk::settings& given, std::string bucket,
                           const web::report_function& report);
bool is_bucket_name(std::string_view name);
// Sets the root and the region for its bucket and place.
void locate(store_options& into, const web::report_function& report);

// Empty if the variable is not set.
std::string environment(const char* name);
// The profile of that name in both files of ~/.aws; nothing if neither has it.
std::optional<profile> find_profile(const std::string& name);
std::string default_profile_name();
// The URL of a service of AWS in the region.
std::string aws_endpoint(std::string_view service, const std::string& region);

}  // namespace weir::connect::files::s3
