#include "cli/admin/errors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <ctime>

#include "base/time/clock.hpp"
#include "base/time/time_text.hpp"
#include "cli/verb.hpp"

namespace weir::cli {
namespace {

using broker::error_code;
using broker::rpc::rpc_errc;

constexpr std::string_view errors_package = "org.apache.kafka.common.errors.";

struct exception_row {
    error_code code;
    std::string_view exception;
    std::string_view message;
};

constexpr exception_row exception_rows[] = {
#define X(code, exception, message) {error_code::code, exception, message},
#include "cli/admin/exceptions.tbl"
#undef X
};

}  // namespace

tool_error error_of(error_code code, const std::optional<std::string>& message) {
    const auto* found = std::ranges::find(exception_rows, code, &exception_row::code);
    if (found == std::end(exception_rows)) found = std::begin(exception_rows);
    const bool elsewhere = found->exception.contains('.');
    return {.exception = fmt::format("{}{}", elsewhere ? "" : errors_package, found->exception),
            .message = message.value_or(std::string(found->message))};
}

tool_error error_of(const broker::rpc::rpc_error& error) {
    switch (error.code) {
        case rpc_errc::unsupported_version:
            return error_of(error_code::unsupported_version, error.message);
        case rpc_errc::timed_out:
            return error_of(error_code::request_timed_out, error.message);
        case rpc_errc::unreachable:
        case rpc_errc::closed:
            return client_error("DisconnectException", error.message);
        case rpc_errc::tls_failed:
            return client_error("SslAuthenticationException", error.message);
        case rpc_errc::login_failed:
            return error_of(error_code::sasl_authentication_failed, error.message);
        case rpc_errc::malformed:
            return {.exception = "org.apache.kafka.common.protocol.types.SchemaException",
                    .message = error.message};
    }
    return error_of(error_code::unknown_server_error, error.message);
}

tool_error client_error(std::string_view short_class, std::string message) {
    return {.exception = fmt::format("{}{}", errors_package, short_class),
            .message = std::move(message)};
}

tool_error illegal_argument(std::string message) {
    return {.exception = "java.lang.IllegalArgumentException", .message = std::move(message)};
}

tool_error invalid_record(std::string message) {
    return {.exception = "org.apache.kafka.common.InvalidRecordException",
            .message = std::move(message)};
}

tool_error terse_error(std::string message) {
    return {.exception = "org.apache.kafka.tools.TerseException", .message = std::move(message)};
}

tool_error in_future(const tool_error& error) {
    return {.exception = "java.util.concurrent.ExecutionException",
            .message = described(error),
            .cause = described(error)};
}

bool is_unsupported_version(const tool_error& error) {
    return error.exception == error_of(error_code::unsupported_version).exception;
}

std::string described(const tool_error& error) {
    if (error.message.empty()) return error.exception;
    if (error.message.empty()) return error.exception;
    return fmt::format("{}: {}", error.exception, error.message);
}

void complain(std::string_view text) {
    std::fflush(stdout);
    std::fwrite(text.data(), 1, text.size(), stderr);
}

int fail_with(std::string_view message) {
    complain(fmt::format("{}\n", message));
    return exit_failed;
}

int fail_with(const tool_error& error) {
    const int code = fail_with(error.message);
    if (!error.cause.empty()) complain(fmt::format("Caused by: {}\n", error.cause));
    return code;
}

void log_line(std::string_view level, std::string_view message, std::string_view logger) {
    const auto now_ms = base::wall_ms();
    const std::time_t seconds = now_ms / 1000;
    std::tm local{};
    ::localtime_r(&seconds, &local);
    std::string time;
    base::append_strftime(time, "%F %H:%M:%S", now_ms + local.tm_gmtoff * 1000);
    complain(fmt::format("[{},{:03}] {} {} ({})\n", time, now_ms % 1000, level, message, logger));
}

}  // namespace weir::cli
