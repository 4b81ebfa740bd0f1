// failure: what an error of the server, of libpq or of the network means for who called: the text
// on one line, without passwords, and whether it may heal. Pure.
//
// Rules: Postgres manual, appendix A "PostgreSQL Error Codes".
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "connect/limits/process_limits.hpp"
#include "connectors/postgres/database/connection.hpp"

namespace weir::connectors::postgres {

// May an error of this SQLSTATE heal by itself?
bool heals(std::string_view sqlstate);

// Can an administrator resolve it on the server, for example with a GRANT or by reopening the
// database? A source then waits instead of failing.
bool awaits_administrator(const database_error& error);

// The error of a session that could not be opened, or that broke: `message` is libpq's in verbose
// form ("FATAL:  28P01: password authentication failed ..."), from which the SQLSTATE is taken.
database_error failure_of(std::string_view message, std::span<const std::string> secrets);

// An error that the server answered a statement with.
database_error failure_of_statement(std::string_view sqlstate, std::string_view message,
                                    std::span<const std::string> secrets);

// Why a session could not be opened, with what to do.
std::string explain(const database_error& error);

// `reason` for sdk::problems, marked as a rejection if the server has refused this user or
// database.
std::string login_problem(const database_error& error, const std::string& reason);
inline constexpr const char* rejection_mark = "rejected: ";

// The error of a call that interrupt() ended.
database_error interrupted_error();

// The error of a thread that an exception has ended.
inline database_error failure_of_exception(const std::exception& thrown) {
    return {.sqlstate = {}, .text = connect::limits::exception_text(thrown), .retriable = false};
}

// The error of a reader that was asked to stop.
inline database_error stopped_error() {
    return {.sqlstate = {}, .text = "stopped", .retriable = true};
}

// On one line, each secret replaced, bounded.
std::string one_line(std::string_view text, std::span<const std::string> secrets);

}  // namespace weir::connectors::postgres
