#include "tests/unit/connectors/postgres/private_server.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

// libpqxx 6.4 does not free the result of a query during which the connection breaks.
// NOLINTNEXTLINE(bugprone-reserved-identifier): the sanitizer looks for this name
extern "C" const char* __lsan_default_suppressions() {
    return "leak:PQmakeEmptyPGresult\n";
}

namespace weir::connectors::postgres {
namespace {

std::string find_programs() {
    const std::filesystem::path all = "/usr/lib/postgresql";
    std::error_code none;
    std::string found;
    for (const auto& each : std::filesystem::directory_iterator(all, none)) {
        if (std::filesystem::exists(each.path() / "bin" / "initdb", none))
            found = std::max(found, (each.path() / "bin").string());
    }
    return found;
}

}  // namespace

private_server* private_server::get() {
    static const std::unique_ptr<private_server> only = [] {
        std::unique_ptr<private_server> made(new private_server());
        if (!made->start()) made.reset();
        return made;
    }();
    return only.get();
}

// A server does not run as root.
int private_server::run(const std::string& command) const {
    const std::string before = ::getuid() == 0 ? "runuser -u postgres -- " : "";
    return std::system(
        (before + programs_ + "/" + command + " >>" + directory_ + "/commands.log 2>&1 </dev/null")
            .c_str());
}

bool private_server::start() {
    programs_ = find_programs();
    if (programs_.empty()) return false;
    auto place = (std::filesystem::temp_directory_path() / "weir_postgres_XXXXXX").string();
    if (::mkdtemp(place.data()) == nullptr) return false;
    directory_ = place;
    if (::getuid() == 0 && std::system(("chown postgres " + directory_).c_str()) != 0) return false;
    if (run("initdb -D " + directory_ + "/data -A trust -U postgres -E UTF8 --no-sync") != 0)
        return false;
    // The first rule that fits counts.
    std::ofstream(directory_ + "/data/pg_hba.conf")
        << "local all secretive scram-sha-256\nlocal all,replication all trust\n";
    is_running_ = run("pg_ctl -D " + directory_ + "/data -w -t 60 -l " + directory_ +
                      "/server.log -o \"-k " + directory_ +
                      " -c listen_addresses= -c wal_level=logical -c fsync=off "
                      "-c max_replication_slots=8 -c max_wal_senders=8 -c shared_buffers=64MB "
                      "-c max_prepared_transactions=4\" "
                      "start") == 0;
    return is_running_;
}

private_server::~private_server() {
    if (is_running_) run("pg_ctl -D " + directory_ + "/data -w -m immediate stop");
    std::error_code none;
    if (!directory_.empty()) std::filesystem::remove_all(directory_, none);
}

std::string private_server::dsn(const std::string& database, const std::string& user) const {
    return "host=" + directory_ + " user=" + user + " dbname=" + database;
}

std::string private_server::make_database(const std::string& name) {
    auto session = connect("postgres");
    must(*session, "DROP DATABASE IF EXISTS " + name + " WITH (FORCE)");
    must(*session, "CREATE DATABASE " + name);
    return dsn(name);
}

std::unique_ptr<connection> private_server::connect(const std::string& database, bool replication) {
    connection_options options;
    options.dsn = dsn(database);
    options.replication = replication;
    auto out = connection::open(options);
    EXPECT_TRUE(out) << out.error().text;
    if (!out) return nullptr;
    // The connector's sessions have none.
    if (!replication) must(**out, "SET search_path TO public");
    return std::move(*out);
}

std::unique_ptr<sql_session> private_server::open_session(const std::string& database) const {
    auto out = sql_session::open({.dsn = dsn(database)});
    EXPECT_TRUE(out) << out.error().text;
    if (!out) return nullptr;
    must(**out, "SET search_path TO public");
    return std::move(*out);
}

std::string must(sql_session& on, const std::string& sql) {
    return must(on.underlying(), sql);
}

std::string must(connection& on, const std::string& sql) {
    const auto got = on.query(sql);
    EXPECT_TRUE(got) << sql << ": " << got.error().text;
    return got && got->size() > 0 ? std::string(got->text(0, 0)) : std::string();
}

}  // namespace weir::connectors::postgres
