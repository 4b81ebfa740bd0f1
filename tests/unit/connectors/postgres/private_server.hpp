// private_server: a Postgres of this test program alone, in a directory of its own, reached over a
// socket there. Where no Postgres is installed, tests that need it are skipped.
#pragma once

#include <memory>
#include <string>

#include "connectors/postgres/database/session.hpp"

namespace weir::connectors::postgres {

class private_server {
  public:
    // The one of this program; null where there is no Postgres. Started at the first call.
    static private_server* get();
    private_server(const private_server&) = delete;
    private_server& operator=(const private_server&) = delete;
    ~private_server();

    // A database of that name, made anew. The user "secretive" needs a password; all others none.
    std::string make_database(const std::string& name);
    std::string dsn(const std::string& database, const std::string& user = "postgres") const;
    std::unique_ptr<connection> connect(const std::string& database, bool replication = false);
    std::unique_ptr<sql_session> open_session(const std::string& database) const;

  private:
    private_server() = default;
    bool start();
    int run(const std::string& command) const;

    std::string programs_;
    std::string directory_;
    bool is_running_ = false;
};

// Runs SQL that must work; gives the first value.
std::string must(connection& on, const std::string& sql);
std::string must(sql_session& on, const std::string& sql);

}  // namespace weir::connectors::postgres
