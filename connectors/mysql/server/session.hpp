// session: a connection to a server. The gateway to libmariadb. Blocks; one thread at a time,
// except for interrupt().
//
// Text arrives in its column's own character set, and times in UTC.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "connectors/mysql/model/error.hpp"
#include "connectors/mysql/model/table.hpp"
#include "connectors/mysql/server/dsn.hpp"

namespace weir::connectors::mysql {

namespace server_code {
enum : unsigned {
    no_such_database = 1049,
    table_denied = 1142,
    column_denied = 1143,
    no_such_table = 1146,
    lock_wait_timeout = 1205,
    privilege_denied = 1227,
    binlog_unreadable = 1236,
};
}

inline bool lacks_grant(const error& failure) {
    return failure.code == server_code::table_denied || failure.code == server_code::column_denied;
}

inline bool is_missing_table(const error& failure) {
    return failure.code == server_code::no_such_table ||
           failure.code == server_code::no_such_database;
}

std::string quoted_name(std::string_view name);
std::string quoted_name(const table_name& name);
// For UTF-8 text.
std::string quoted_text(std::string_view text);

class session {
  public:
    // A null is empty.
    using text_rows = std::vector<std::vector<std::string>>;
    // A null has no data pointer. Returning false ends the session.
    using row_visitor = std::function<bool(std::span<const std::string_view>)>;

    // A read fails after `timeout` without an answer; zero waits as long as the peer is alive.
    static result<std::unique_ptr<session>> open(const connection_settings& login,
                                                 const server_address& address,
                                                 std::chrono::seconds timeout);
    ~session();

    const server_address& address() const;
    bool is_mariadb() const;
    // 80402 for 8.4.2.
    unsigned long version() const;

    result<> execute(const std::string& sql);
    result<text_rows> query(const std::string& sql);
    // The values of all rows, each with the name of its column.
    result<std::vector<std::pair<std::string, std::string>>> query_named(const std::string& sql);
    // Passes the rows as they arrive.
    result<> for_each_row(const std::string& sql, const row_visitor& visit);

    // Sends COM_BINLOG_DUMP or COM_BINLOG_DUMP_GTID. Only next_event() may follow.
    result<> request_binlog(bool by_gtid_set, std::string_view request);
    // Valid until the next call. Empty at the end of the binlog, if the request does not wait.
    result<std::string_view> next_event();
    // Whether the socket has bytes that the library has not read yet.
    bool has_input() const;

    // Makes the running call and all later ones fail. Any thread may call it.
    void interrupt() const;

  private:
    struct state;
    explicit session(std::unique_ptr<state> opened);

    std::unique_ptr<state> state_;
};

}  // namespace weir::connectors::mysql
