#include "cli/fetch_url.hpp"

#include <fmt/format.h>

#include "broker/security/sasl/key_set.hpp"
#include "connect/http/client/client.hpp"

namespace weir::cli {

std::expected<std::string, std::string> fetch_url(const std::string& url,
                                                  const std::string& authorities) {
    namespace http = connect::http::client;
    constexpr std::int64_t timeout_ms = 5000;
    const auto where = http::parse_url(url);
    if (!where) return std::unexpected(where.error());
    const auto failed = [&](std::string_view reason) {
        return std::unexpected(fmt::format("{}: {}", where->shown(), reason));
    };
    const auto client =
        http::client::make({.tls_ca_text = authorities,
                            .connect_ms = timeout_ms,
                            .request_ms = timeout_ms,
                            .body_bytes_max = broker::security::sasl::key_set::text_size_max});
    if (!client) return failed(client.error());
    (*client)->start({.method = "GET", .to = *where});
    const auto& answers = (*client)->wait(timeout_ms);
    if (answers.empty()) return failed("timed out");
    const auto& answer = answers.front();
    if (!answer.failure.empty()) return failed(answer.cause);
    if (answer.status != 200) return failed(fmt::format("HTTP {}", answer.status));
    if (answer.is_cut) return failed("the response is too large");
    return answer.body;
}

}  // namespace weir::cli
