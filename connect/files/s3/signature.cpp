#include "connect/files/s3/signature.hpp"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/time/time_text.hpp"

namespace weir::connect::files::s3 {
namespace {

constexpr std::size_t digest_bytes = 32;

std::string sha256_hex(std::string_view bytes) {
    std::string digest(digest_bytes, '\0');
    ::EVP_Digest(bytes.data(), bytes.size(), reinterpret_cast<unsigned char*>(digest.data()),
                 nullptr, ::EVP_sha256(), nullptr);
    return base::to_hex(digest);
}

std::string hmac(const std::string& key, std::string_view text) {
    std::string digest(digest_bytes, '\0');
    ::HMAC(::EVP_sha256(), key.data(), static_cast<int>(key.size()),
           reinterpret_cast<const unsigned char*>(text.data()), text.size(),
           reinterpret_cast<unsigned char*>(digest.data()), nullptr);
    return digest;
}

std::string canonical_query(std::string_view query) {
    std::vector<std::pair<std::string_view, std::string_view>> pairs;
    for (const auto each : base::split(query, '&')) {
        const auto sign = std::min(each.find('='), each.size());
        if (!each.empty())
            pairs.emplace_back(each.substr(0, sign), each.substr(std::min(sign + 1, each.size())));
    }
    std::ranges::sort(pairs);
    return base::join(pairs, "&", [](const auto& each) {
        return std::string(each.first).append("=").append(each.second);
    });
}

std::string canonical_value(std::string_view value) {
    auto words = base::split(value, ' ');
    std::erase(words, "");
    return base::join(words, " ");
}

}  // namespace

void sign(web::request& request, const credentials& login, const signing_scope& scope) {
    std::string time;
    base::append_strftime(time, "%Y%m%dT%H%M%SZ", scope.now_ms);
    const auto body_hash = scope.skips_body
                               ? "UNSIGNED-PAYLOAD"
                               : sha256_hex(request.body ? *request.body : std::string_view(""));
    auto& headers = request.headers;
    headers.emplace_back("host", request.to.authority());
    headers.emplace_back("x-amz-date", time);
    if (scope.service == "s3") headers.emplace_back("x-amz-content-sha256", body_hash);
    if (!login.session_token.empty())
        headers.emplace_back("x-amz-security-token", login.session_token);
    for (auto& each : headers)
        each.first = base::lower(each.first);
    std::ranges::sort(headers);
    const auto names = base::join(headers, ";", [](const auto& each) { return each.first; });

    const std::string_view target = request.to.target;
    const auto mark = std::min(target.find('?'), target.size());
    auto canonical = request.method + '\n';
    // Other services than S3 sign the path encoded twice.
    canonical += base::join(base::split(target.substr(0, mark), '/'), "/",
                            [&](std::string_view part) {
                                std::string encoded;
                                web::percent_encode(part, encoded);
                                return scope.service == "s3" ? std::string(part) : encoded;
                            }) +
                 '\n';
    canonical.append(canonical_query(target.substr(std::min(mark + 1, target.size())))) += '\n';
    for (const auto& [name, value] : headers)
        canonical.append(name).append(":").append(canonical_value(value)) += '\n';
    canonical += '\n' + names + '\n' + body_hash;

    const std::string_view path[] = {std::string_view(time).substr(0, 8), scope.region,
                                     scope.service, "aws4_request"};
    auto key = "AWS4" + login.secret_key;
    for (const auto each : path)
        key = hmac(key, each);
    const auto joined = base::join(path, "/");
    const auto signature =
        hmac(key, "AWS4-HMAC-SHA256\n" + time + '\n' + joined + '\n' + sha256_hex(canonical));
    headers.emplace_back("authorization", "AWS4-HMAC-SHA256 Credential=" + login.access_key + '/' +
                                              joined + ", SignedHeaders=" + names +
                                              ", Signature=" + base::to_hex(signature));
}

}  // namespace weir::connect::files::s3
