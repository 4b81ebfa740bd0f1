#include "connectors/postgres/database/failure.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "base/text/ascii.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::size_t text_max = 1500;

bool is_sqlstate(std::string_view text) {
    return text.size() == 5 && std::ranges::all_of(text, [](char each) {
               return base::is_digit(each) || base::is_upper(each);
           });
}

// Where "FATAL:  28P01: reason" has its SQLSTATE; the severity may be in any language.
std::optional<std::size_t> sqlstate_in(std::string_view text) {
    for (auto at = text.find(":  "); at != text.npos; at = text.find(":  ", at + 1)) {
        const auto rest = text.substr(at + 3);
        if (rest.size() > 6 && rest[5] == ':' && is_sqlstate(rest.substr(0, 5))) return at + 3;
    }
    return std::nullopt;
}

// What libpq itself refuses, and no repetition changes.
constexpr std::array permanent_texts = {
    std::string_view("no password supplied"),
    std::string_view("does not support SSL"),
    std::string_view("certificate"),
    std::string_view("invalid"),
    std::string_view("authentication method"),
    std::string_view("private key file"),
    std::string_view("could not open certificate"),
    std::string_view("could not match"),
    std::string_view("definition of service"),
};

}  // namespace

bool heals(std::string_view sqlstate) {
    if (sqlstate.size() != 5) return true;
    const auto of_class = sqlstate.substr(0, 2);
    // Connections; rollbacks for other transactions' sake; resources (but 53400, a limit of the
    // configuration, stays until a DBA raises it); the operator's doing; the system's trouble.
    if (of_class == "53") return sqlstate != "53400";
    if (of_class == "57") return sqlstate != "57P04";  // the database was dropped
    if (of_class == "08") return sqlstate != "08P01";  // a pooler that does not replicate
    return of_class == "40" || of_class == "58" ||
           sqlstate == "25006" ||  // a standby, until it is promoted
           sqlstate == "55006" ||  // a slot in use
           sqlstate == "55P03";    // a lock
}

bool awaits_administrator(const database_error& error) {
    constexpr std::array<std::string_view, 7> states = {
        "28000",  // NOLOGIN, an unknown role, pg_hba.conf
        "28P01",  // a wrong or expired password
        "3D000",  // the database was renamed or is being restored
        "42501",  // a missing privilege
        "53400",  // no free replication slot
        "55000",  // ALLOW_CONNECTIONS false
        "57P04",  // the database was dropped on the primary
    };
    return std::ranges::find(states, error.sqlstate) != states.end() ||
           error.text.contains("no password supplied");
}

std::string one_line(std::string_view text, std::span<const std::string> secrets) {
    std::string out(text);
    for (const auto& secret : secrets) {
        if (secret.empty()) continue;
        for (auto at = out.find(secret); at != out.npos; at = out.find(secret, at + 3))
            out.replace(at, secret.size(), "***");
    }
    // "\n\t" is one blank.
    const auto is_control = [](char each) { return static_cast<unsigned char>(each) < ' '; };
    const auto rest = std::ranges::unique(
        out, [&](char one, char other) { return is_control(one) && is_control(other); });
    out.erase(rest.begin(), rest.end());
    std::ranges::replace_if(out, is_control, ' ');
    while (!out.empty() && out.back() == ' ')
        out.pop_back();
    if (out.size() > text_max) out.resize(text_max);
    return out;
}

database_error failure_of(std::string_view message, std::span<const std::string> secrets) {
    database_error out;
    std::string text(message);
    if (const auto at = sqlstate_in(text)) {
        out.sqlstate = text.substr(*at, 5);
        text.erase(*at, 7);  // "28P01: "
        // The line that names a place in the server's source.
        if (const auto place = text.find("\nLOCATION:"); place != text.npos) text.resize(place);
        out.retriable = heals(out.sqlstate);
    } else {
        out.retriable = std::ranges::none_of(
            permanent_texts, [&](std::string_view each) { return text.find(each) != text.npos; });
    }
    out.text = one_line(text, secrets);
    if (out.text.empty()) out.text = "the connection failed for an unknown reason";
    return out;
}

database_error failure_of_statement(std::string_view sqlstate, std::string_view message,
                                    std::span<const std::string> secrets) {
    database_error out;
    out.sqlstate = std::string(sqlstate);
    out.text = one_line(message, secrets);
    out.retriable = heals(sqlstate);
    return out;
}

database_error interrupted_error() {
    return {.text = "interrupted", .retriable = true};
}

}  // namespace weir::connectors::postgres
