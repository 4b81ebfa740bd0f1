// The source's check(): the options, and with --connect the server. Blocks.

#include "connectors/mysql/server/binlog_feed.hpp"
#include "connectors/mysql/source/findings.hpp"
#include "connectors/mysql/source/source.hpp"

namespace weir::connectors::mysql {
namespace {

// Only a request shows the grant, because it may come from a role. Id 0 disconnects no reader.
result<> check_replication(session& server, const server_facts& facts, std::vector<finding>& into) {
    const auto account = read_account(server);
    if (!account) return pass(account);
    auto asked = request_binlog(server, {.from = facts.end, .by_gtid = false, .waits = false});
    const auto first = asked ? server.next_event() : pass(asked);
    if (first) return {};
    constexpr unsigned login_denied = 1045;
    if (first.error().code != server_code::privilege_denied && first.error().code != login_denied)
        return facts.can_see_binlog ? pass(first) : result<>();
    into.push_back({severity::stops_source, "the user may not read the binlog. " +
                                                grant_advice("REPLICATION SLAVE", *account)});
    return {};
}

result<std::vector<finding>> check_server(const source_settings& settings) {
    const auto server = open_server(settings.login);
    if (!server) return pass(server);
    const auto facts = read_server_facts(**server);
    if (!facts) return pass(facts);
    const auto captured = list_captured(**server, settings);
    if (!captured) return pass(captured);
    auto out = setting_findings(*facts, settings, *captured);
    const auto more = table_findings(**server, *facts, settings, *captured, true);
    if (!more) return pass(more);
    out.insert(out.end(), more->begin(), more->end());
    // Amazon RDS purges binlogs by this setting, not by the server's variables.
    const auto hours = (*server)->query(
        "SELECT value FROM mysql.rds_configuration WHERE name = 'binlog retention hours' AND "
        "COALESCE(value, 0) < 24");
    if (hours && !hours->empty())
        out.push_back({severity::warning,
                       "RDS keeps the binlog for less than a day. Run: CALL "
                       "mysql.rds_set_configuration('binlog retention hours', 168);"});
    if (const auto checked = check_replication(**server, *facts, out); !checked)
        return pass(checked);
    return out;
}

}  // namespace

void mysql_source::check(const sdk::settings& given, bool reach, sdk::problems& into) {
    bool is_valid = true;
    const auto settings =
        read_settings(given, [&](std::string_view option, const std::string& reason) {
            is_valid = false;
            into.add(option, reason);
        });
    for (const auto& [option, reason] : settings.signals.warnings)
        into.warn(option, reason);
    // The host reports the other options without an effect, but not those that are tables.
    if (given.has("schema.history.internal"))
        into.warn("schema.history.internal",
                  "has no effect here: the binlog has each row's columns");
    if (!reach || !is_valid) return;
    const auto named = [&](std::string_view option) {
        return option == "dsn" && !given.has("dsn") ? "database.hostname" : option;
    };
    const auto found = check_server(settings);
    if (!found) return into.add(named("dsn"), "cannot check the server: " + found.error().text);
    for (const auto& each : *found) {
        if (each.is == severity::warning)
            into.warn(named(each.option), each.text);
        else
            into.add(named(each.option), each.text);
    }
}

}  // namespace weir::connectors::mysql
