// open_transactions: who holds back what waits for older transactions to end: the making of a slot,
// a table that is read beside the stream.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "connectors/postgres/database/session.hpp"

namespace weir::connectors::postgres {

struct open_transaction {
    std::int32_t process = 0;  // 0: a prepared one
    std::string prepared;      // its identifier
    std::string user;
    std::string application;
    std::string database;
    std::string state;  // as "idle in transaction"; empty: the user may not know it
    std::string since;  // likewise
};

struct holders {
    bool in_recovery = false;            // a standby learns of transactions from its primary
    std::vector<open_transaction> some;  // the oldest ones
    std::int64_t count = 0;              // of all
};

// Transactions that write and began before transaction `before` (an xid8), or some seconds ago.
database_result<holders> read_holders(sql_session& on, const std::optional<std::string>& before);

// Transactions of this database that hold a lock on one of the tables, given by their quoted names.
database_result<holders> read_lock_holders(sql_session& on, const std::vector<std::string>& tables);

// Their names and how to end them; one line. Pure.
std::string text_of(const holders& from);

// Says every now and then what is waited for, ever more seldom: `what` is the subject of the line.
class waiting_notice {
  public:
    using say = std::function<void(const std::string& line)>;

    waiting_notice(std::string what, say to) : what_(std::move(what)), say_(std::move(to)) {}

    static constexpr std::chrono::milliseconds first{5'000};
    bool is_due() const { return clock::now() >= next_; }
    // Asks `on`; gives how long to be silent.
    std::chrono::milliseconds tell(sql_session& on, const std::optional<std::string>& before);

  private:
    using clock = std::chrono::steady_clock;

    std::string what_;
    say say_;
    clock::time_point began_ = clock::now();
    clock::time_point next_ = began_ + first;
    std::chrono::milliseconds pause_ = first;
};

}  // namespace weir::connectors::postgres
