#include "connect/files/s3/object_store.hpp"

#include <thread>

#include "base/text/ascii.hpp"
#include "base/text/base64.hpp"
#include "base/text/lists.hpp"
#include "base/text/md5.hpp"
#include "base/time/backoff.hpp"
#include "base/time/clock.hpp"

namespace weir::connect::files::s3 {
namespace {

constexpr const char* token_header = "x-amz-meta-weir-upload";
enum wanted_header : std::uint8_t { etag_at, token_at, region_at };
constexpr int attempts_max = 3;
// A slower failure is left to the host, which reports it.
constexpr std::int64_t quick_failure_ms = 2000;
// For larger bodies, the signature covers their checksum instead, which costs less.
constexpr std::size_t signed_bytes_max = std::size_t{64} << 10;

bool is_success(int status) {
    return status >= 200 && status < 300;
}

bool is_unsupported(int status, std::string_view code) {
    return status == 501 || code == "NotImplemented";
}

// OpenSSL in FIPS mode has no MD5.
std::string content_md5(std::string_view body) {
    static const bool has_md5 = base::to_hex(base::md5("")).starts_with("d41d8cd9");
    return has_md5 ? base::to_base64(base::md5(body)) : "";
}

std::string upload_query(const upload_name& upload) {
    std::string out = "uploadId=";
    web::percent_encode(upload.id, out);
    return out;
}

// Without a type, S3 would store the type of a form.
std::vector<std::pair<std::string, std::string>> creation_headers(const store_options& options) {
    auto out = options.object_headers;
    out.emplace_back("content-type", "application/octet-stream");
    return out;
}

}  // namespace

object_store::object_store(store_options options, const sdk::host& host)
    : options_(std::move(options)),
      watch_{.host = host},
      transport_(options_.client, watch_),
      credentials_(options_.login, watch_) {}

std::string object_store::url_of(std::string_view key) const {
    return std::string(scheme).append(options_.bucket).append("/").append(key);
}

object_store::reply object_store::attempt(const call& what, const std::string& checksum) {
    const auto login = credentials_.get();
    if (!login) return {{.failure = login.error(), .took_ms = quick_failure_ms}};
    web::request request{.method = what.method,
                         .to = options_.root,
                         .headers = what.headers,
                         .body = what.body,
                         .wanted_headers = {"ETag", token_header, "x-amz-bucket-region"}};
    request.to.target += base::join(base::split(what.key, '/'), "/", [](std::string_view part) {
        std::string encoded;
        web::percent_encode(part, encoded);
        return encoded;
    });
    if (!what.query.empty()) request.to.target += '?' + what.query;
    if (!what.condition.first.empty()) request.headers.push_back(what.condition);
    if (!checksum.empty()) request.headers.emplace_back("content-md5", checksum);
    const bool skips_body = !checksum.empty() && what.body->size() > signed_bytes_max;
    sign(request, *login, {options_.login.region, "s3", base::wall_ms(), skips_body});
    // A compressed response has a weak ETag. Proxies change this header, so it is not signed.
    request.headers.emplace_back("accept-encoding", "identity");
    reply out{transport_.send(std::move(request)), {}, login->source};
    out.headers.resize(region_at + 1);
    // The completion of an upload can fail after its status was sent.
    if (!is_success(out.status) || std::string_view(what.method) == "POST")
        out.code = xml_text(out.body, "Code");
    if (is_success(out.status) && !out.code.empty()) out.status = 500;
    return out;
}

object_store::reply object_store::perform(const call& what) {
    const bool is_put = std::string_view(what.method) == "PUT";
    const auto checksum = is_put ? content_md5(*what.body) : "";
    bool has_renewed = false;
    for (int attempts = 1;; ++attempts) {
        auto got = attempt(what, checksum);
        const int status = got.status;
        if (is_unsupported(status, got.code)) return got;
        // The response to HEAD has no code that would tell of an expired token.
        const bool is_expired = status == 400 && (got.code.empty() || got.code.contains("Token"));
        if (is_expired || status == 401 || status == 403 || status == 419) {
            credentials_.distrust();
            if (!std::exchange(has_renewed, true)) continue;
        }
        const bool is_temporary = status == 0 || status == 408 || status == 429 || status >= 500 ||
                                  got.code == "RequestTimeout" || got.code == "BadDigest";
        if (!is_temporary || attempts >= attempts_max || got.took_ms >= quick_failure_ms)
            return got;
        std::this_thread::sleep_for(std::chrono::milliseconds(base::backoff(attempts, 50, 1000)));
    }
}

std::unexpected<failure> object_store::failed(const call& what, const reply& got) const {
    auto reason = "cannot " + std::string(what.action) + " " + url_of(what.key) + ": ";
    reason += error_text(got);
    auto region = got.status == 0 ? "" : got.headers[region_at];
    if (region.empty()) region = xml_text(got.body, "Region");
    if (!region.empty() && region != options_.login.region && got.status != 403) {
        reason += "; set s3.region = \"" + region + "\"";
    } else if (got.status == 301) {
        reason += "; correct s3.region or s3.endpoint";
    } else if (got.code == "RequestTimeTooSkewed") {
        reason += "; correct this machine's clock";
    } else if (got.code == "NoSuchBucket") {
        reason += "; create the bucket, or correct its name";
    } else if (got.status == 401 || got.status == 403 || got.code.contains("Token")) {
        reason += "; the credentials are from " + got.login_source;
        if (got.code.empty() || got.code == "AccessDenied")
            reason +=
                ", and need s3:ListBucket, s3:GetObject, s3:PutObject and "
                "s3:AbortMultipartUpload";
    }
    return retry_for(std::move(reason));
}

result<std::optional<stored_object>> object_store::read(const char* method,
                                                        const std::string& key) {
    const call what{"read", method, key};
    auto got = perform(what);
    if (got.status == 404 && (got.code.empty() || got.code == "NoSuchKey")) return std::nullopt;
    if (got.is_cut) return retry_for(url_of(key) + " is too large to be one of Weir's");
    if (got.status != 200 || !got.failure.empty()) return failed(what, got);
    return stored_object{std::move(got.body), got.headers[etag_at], got.headers[token_at]};
}

result<std::optional<stored_object>> object_store::get(const std::string& key) {
    return read("GET", key);
}

result<std::optional<stored_object>> object_store::head(const std::string& key) {
    return read("HEAD", key);
}

result<std::string> object_store::get_range(const std::string& key, std::uint64_t offset,
                                            std::uint64_t size) {
    const auto range = "bytes=" + std::to_string(offset) + "-" + std::to_string(offset + size - 1);
    const call what{"read", "GET", key, {}, {{"range", range}}};
    auto got = perform(what);
    if (got.code == "NoSuchKey") return restart_for(url_of(key) + " is missing");
    if (!is_success(got.status) || !got.failure.empty()) return failed(what, got);
    if (got.body.size() != size || (got.status != 206 && offset > 0))
        return retry_for("the response for " + url_of(key) + " lacks the requested " + range);
    return std::move(got.body);
}

result<std::vector<std::string>> object_store::list(const std::string& prefix) {
    std::vector<std::string> out;
    std::string token;
    do {
        call what{"list", "GET", {}, "delimiter=%2F&encoding-type=url&list-type=2&prefix="};
        web::percent_encode(prefix, what.query);
        if (!token.empty()) web::percent_encode(token, what.query += "&continuation-token=");
        const auto got = perform(what);
        const std::string_view body = got.body;
        if (got.status != 200 || !body.contains("</ListBucketResult>")) return failed(what, got);
        for (const auto& [entry, name] :
             {std::pair("<Contents>", "Key"), {"<CommonPrefixes>", "Prefix"}}) {
            for (auto at = body.find(entry); at != body.npos; at = body.find(entry, at + 1)) {
                auto key = xml_text(body.substr(at), name);
                std::ranges::replace(key, '+', ' ');
                out.push_back(web::percent_decode(key));
            }
        }
        token = xml_text(body, "NextContinuationToken");
    } while (!token.empty());
    return out;
}

result<> object_store::put(const std::string& key, std::string body) {
    auto what = put_call(key, "", std::move(body));
    what.condition = {};
    const auto got = perform(what);
    return is_success(got.status) ? result<>() : failed(what, got);
}

object_store::call object_store::put_call(const std::string& key, const std::string& etag,
                                          std::string body) const {
    call out{.action = "write",
             .method = "PUT",
             .key = key,
             .headers = creation_headers(options_),
             .body = std::make_shared<const std::string>(std::move(body))};
    if (!obeys_conditions_) return out;
    out.condition = {etag.empty() ? "if-none-match" : "if-match", etag.empty() ? "*" : etag};
    if (!quotes_etags_) std::erase(out.condition.second, '"');
    return out;
}

result<std::optional<std::string>> object_store::put_if(const std::string& key,
                                                        const std::string& etag, std::string body) {
    const auto what = put_call(key, etag, std::move(body));
    const auto got = perform(what);
    if (got.status == 412 || got.status == 409 || got.code == "NoSuchKey") return std::nullopt;
    if (!is_success(got.status)) return failed(what, got);
    if (got.headers[etag_at].empty())
        return retry_for("the response for " + url_of(key) + " has no ETag; check s3.endpoint");
    return got.headers[etag_at];
}

result<> object_store::remove(const std::string& key) {
    const call what{"delete", "DELETE", key};
    const auto got = perform(what);
    if (is_success(got.status) || got.code == "NoSuchKey") return {};
    return failed(what, got);
}

result<upload_name> object_store::create_upload(const std::string& key, std::string_view token) {
    call what{"upload", "POST", key, "uploads", creation_headers(options_)};
    what.headers.emplace_back(token_header, token);
    const auto got = perform(what);
    auto id = xml_text(got.body, "UploadId");
    if (!is_success(got.status) || id.empty()) return failed(what, got);
    return upload_name{key, std::move(id)};
}

result<std::string> object_store::upload_part(const upload_name& upload, std::size_t number,
                                              std::shared_ptr<const std::string> body) {
    const call what{.action = "upload",
                    .method = "PUT",
                    .key = upload.key,
                    .query = "partNumber=" + std::to_string(number) + '&' + upload_query(upload),
                    .body = std::move(body)};
    const auto got = perform(what);
    if (got.code == "NoSuchUpload")
        return restart_for("the upload of " + url_of(upload.key) +
                           " was aborted, by another task or by a lifecycle rule");
    if (!is_success(got.status) || got.headers[etag_at].empty()) return failed(what, got);
    return got.headers[etag_at];
}

result<bool> object_store::complete(const upload_name& upload, std::span<const std::string> etags,
                                    std::string_view token) {
    const auto is_ours = [token](const std::optional<stored_object>& found) {
        return found && found->token == token;
    };
    const bool is_conditional = obeys_conditions_ && completes_conditionally_;
    const auto taken = is_conditional ? std::nullopt : head(upload.key);
    if (!taken) return std::unexpected(taken.error());
    if (!*taken) {
        std::string list = "<CompleteMultipartUpload>";
        for (std::size_t index = 0; index < etags.size(); ++index) {
            list += "<Part><PartNumber>" + std::to_string(index + 1) + "</PartNumber><ETag>" +
                    xml_escaped(etags[index]) + "</ETag></Part>";
        }
        call what{.action = "complete",
                  .method = "POST",
                  .key = upload.key,
                  .query = upload_query(upload),
                  .headers = {{"content-type", "application/xml"}},
                  .body = std::make_shared<const std::string>(list + "</CompleteMultipartUpload>")};
        if (is_conditional) what.condition = {"if-none-match", "*"};
        const auto got = perform(what);
        if (is_conditional && is_unsupported(got.status, got.code)) {
            completes_conditionally_ = false;
            return complete(upload, etags, token);
        }
        if (is_success(got.status) && got.body.contains("CompleteMultipartUploadResult"))
            return true;
        const bool is_refused = got.status == 409 || got.status == 412 ||
                                got.code == "NoSuchUpload" || got.code == "InvalidPart" ||
                                got.code == "PreconditionFailed" ||
                                got.code == "ConditionalRequestConflict";
        if (!is_refused) return failed(what, got);
    }
    auto found = head(upload.key);
    if (!found) return std::unexpected(found.error());
    if (is_ours(*found)) return true;
    // A frozen task may be about to complete it.
    if (const auto aborted = abort(upload); !aborted) return std::unexpected(aborted.error());
    found = head(upload.key);
    if (!found) return std::unexpected(found.error());
    return is_ours(*found);
}

result<> object_store::abort(const upload_name& upload) {
    const call what{"abort the upload of", "DELETE", upload.key, upload_query(upload)};
    const auto got = perform(what);
    if (is_success(got.status) || got.code == "NoSuchUpload") return {};
    return failed(what, got);
}

result<bool> object_store::try_conditions(const std::string& key) {
    // Whether the write has happened. A condition that the store lacks counts as ignored.
    const auto passes = [&](const std::string& etag) -> result<bool> {
        const auto what = put_call(key, etag, "Weir tests conditional writes with this object.\n");
        const auto got = perform(what);
        if (is_success(got.status) || is_unsupported(got.status, got.code)) return true;
        if (got.status == 412 || got.status == 409) return false;
        return failed(what, got);
    };
    auto passed = passes("");
    if (passed && *passed) passed = passes("");
    if (passed && !*passed) passed = passes('"' + std::string(32, '0') + '"');
    if (!passed || *passed) return passed ? false : passed;
    // Some versions of Ceph match an ETag only without its quotes.
    for (std::string refused;;) {
        const auto found = head(key);
        if (!found) return std::unexpected(found.error());
        if (!*found) return retry_for(url_of(key) + " was deleted while it was in use");
        // Otherwise another task has written the object in between.
        if (std::exchange(refused, (*found)->etag) == (*found)->etag) return false;
        for (const bool quotes : {true, false}) {
            quotes_etags_ = quotes;
            if (passed = passes((*found)->etag); !passed || *passed) return passed;
        }
    }
}

result<bool> object_store::probe(const std::string& key) {
    auto obeys = try_conditions(key);
    if (obeys) obeys_conditions_ = *obeys;
    return obeys;
}

}  // namespace weir::connect::files::s3
