#include "cli/tools/entities/scram.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "broker/protocol/messages/alter_user_scram_credentials_request.hpp"
#include "broker/protocol/messages/alter_user_scram_credentials_response.hpp"
#include "broker/security/sasl/crypto.hpp"
#include "broker/security/sasl/scram.hpp"
#include "cli/admin/java/text.hpp"

namespace weir::cli::tools::entities {
namespace {

namespace sasl = broker::security::sasl;
using broker::error_code;
using broker::protocol::alter_user_scram_credentials_request;
using broker::protocol::alter_user_scram_credentials_response;

constexpr std::int32_t iterations_min = sasl::scram_iterations_min;

struct mechanism {
    std::int8_t number;
    std::string_view name;
    std::string_view java_name;
};
constexpr mechanism mechanisms[] = {{1, "SCRAM-SHA-256", "SCRAM_SHA_256"},
                                    {2, "SCRAM-SHA-512", "SCRAM_SHA_512"}};

// "[iterations=N,]password=P"; -1 iterations are the default.
tool_result<void> read_credential(
    const mechanism& of, std::string_view text,
    alter_user_scram_credentials_request::scram_credential_upsertion& into) {
    constexpr std::string_view iterations_key = "iterations=";
    constexpr std::string_view password_key = "password=";
    auto rest = text;
    auto iterations = iterations_min;
    if (rest.starts_with(iterations_key)) {
        const auto comma = rest.find(',');
        const auto digits = rest.substr(0, comma).substr(iterations_key.size());
        rest = comma == std::string_view::npos ? std::string_view{} : rest.substr(comma + 1);
        const auto number = java::parse_int(digits);
        if (!number) rest = {};
        if (number && *number != -1) iterations = *number;
    }
    if (!rest.starts_with(password_key)) {
        return std::unexpected(illegal_argument(fmt::format(
            "Invalid credential property {}=[hidden]; write {}=[iterations=N,password=P]",
            of.java_name, of.name)));
    }
    if (iterations < iterations_min) {
        return std::unexpected(illegal_argument(
            fmt::format("Iterations {} is less than the minimum {} required for {}", iterations,
                        iterations_min, of.name)));
    }
    const auto password = rest.substr(password_key.size());
    if (password.empty()) {
        return std::unexpected(in_future(
            client_error("UnacceptableCredentialException", "Password must not be empty")));
    }
    const auto salt = sasl::random_text();
    into.mechanism = of.number;
    into.iterations = iterations;
    into.salt = base::to_bytes(salt);
    into.salted_password = base::to_bytes(
        sasl::salt_password(static_cast<sasl::mechanism>(of.number), password, salt, iterations));
    return {};
}

}  // namespace

bool is_mechanism(std::string_view name) {
    return std::ranges::find(mechanisms, name, &mechanism::name) != std::end(mechanisms);
}

std::string_view mechanism_name(std::int8_t number) {
    const auto* found = std::ranges::find(mechanisms, number, &mechanism::number);
    return found == std::end(mechanisms) ? "UNKNOWN" : found->name;
}

tool_result<void> alter_credentials(admin_client& client, const std::string& user,
                                    const changes& wanted) {
    alter_user_scram_credentials_request request;
    for (const auto& [name, text] : wanted.add) {
        const auto& of = *std::ranges::find(mechanisms, name, &mechanism::name);
        auto& added = request.upsertions.emplace_back();
        added.name = user;
        if (auto read = read_credential(of, text, added); !read) return read;
    }
    for (const auto& name : wanted.remove) {
        const auto& of = *std::ranges::find(mechanisms, name, &mechanism::name);
        request.deletions.push_back({.name = user, .mechanism = of.number});
    }
    const auto reply = client.call<alter_user_scram_credentials_response>(
        request, {.call_name = "alterUserScramCredentials"});
    if (!reply) return std::unexpected(in_future(reply.error()));
    for (const auto& each : (*reply)->results) {
        if (each.error_code == error_code::none) continue;
        return std::unexpected(in_future(error_of(each.error_code, each.error_message)));
    }
    return {};
}

}  // namespace weir::cli::tools::entities
