// Goal: the source refuses the versions and settings under which its events would be wrong.
// Method: the facts of servers that the integration tests cannot start.
#include "connectors/mysql/source/findings.hpp"

#include <gtest/gtest.h>

namespace weir::connectors::mysql {
namespace {

server_facts prepared_server(unsigned version) {
    server_facts out = {.is_mariadb = false, .version = version};
    out.variables = {{"binlog_row_metadata", "FULL"}, {"gtid_mode", "ON"}};
    out.can_see_binlog = true;
    return out;
}

std::string refusals(const server_facts& server) {
    std::string out;
    for (const auto& each : setting_findings(server, {}, {})) {
        if (each.is != severity::warning) out += each.text;
    }
    return out;
}

TEST(mysql_findings, refuse_a_version_that_lists_a_commit_before_it_is_visible) {
    EXPECT_TRUE(refusals(prepared_server(80029)).contains("MySQL 8.0.30"));
    EXPECT_EQ(refusals(prepared_server(80030)), "");
}

TEST(mysql_findings, require_the_commit_order_only_with_several_workers) {
    auto server = prepared_server(80400);
    server.replica.is_replica = true;
    server.variables["replica_preserve_commit_order"] = "OFF";
    server.variables["replica_parallel_workers"] = "1";
    EXPECT_EQ(refusals(server), "");
    server.variables["replica_parallel_workers"] = "2";
    EXPECT_TRUE(refusals(server).contains("replica_preserve_commit_order = ON"));
}

TEST(mysql_findings, refuse_a_mariadb_whose_places_do_not_serve_as_marks) {
    auto server = prepared_server(101100);
    server.is_mariadb = true;
    EXPECT_EQ(refusals(server), "");
    server.variables["binlog_optimize_thread_scheduling"] = "OFF";
    EXPECT_TRUE(refusals(server).contains("binlog_optimize_thread_scheduling"));
    server.variables["binlog_storage_engine"] = "innodb";
    EXPECT_TRUE(refusals(server).contains("binlog_storage_engine"));
}

TEST(mysql_findings, ask_for_slave_monitor_only_with_several_hosts) {
    auto server = prepared_server(101100);
    server.is_mariadb = true;
    server.replica.can_see_status = false;
    for (const std::size_t hosts : {1, 2}) {
        source_settings settings;
        settings.login.hosts.resize(hosts);
        const bool asks = std::ranges::any_of(
            setting_findings(server, settings, {}),
            [](const auto& each) { return each.text.contains("SLAVE MONITOR"); });
        EXPECT_EQ(asks, hosts > 1);
    }
}

TEST(mysql_findings, refuse_a_server_whose_binlog_spells_names_differently) {
    auto server = prepared_server(80400);
    for (const std::string mode : {"0", "1", "2"}) {
        server.variables["lower_case_table_names"] = mode;
        EXPECT_EQ(std::ranges::count(setting_findings(server, {}, {}), severity::stops_source,
                                     &finding::is),
                  mode == "2" ? 1 : 0);
    }
}

TEST(mysql_findings, require_that_a_percona_node_logs_the_changes_of_others) {
    auto server = prepared_server(80400);
    server.variables["log_replica_updates"] = "OFF";
    for (const std::string provider : {"none", "libgalera_smm.so"}) {
        server.variables["wsrep_provider"] = provider;
        EXPECT_EQ(std::ranges::any_of(setting_findings(server, {}, {}), &finding::loses_changes),
                  provider != "none");
    }
}

TEST(mysql_findings, match_a_binlog_filter_in_the_case_that_the_server_uses) {
    auto server = prepared_server(80400);
    server.ignored_databases = "Shop";
    for (const std::string mode : {"0", "1"}) {
        server.variables["lower_case_table_names"] = mode;
        EXPECT_EQ(server.hides_database("shop"), mode == "1");
    }
}

}  // namespace
}  // namespace weir::connectors::mysql
