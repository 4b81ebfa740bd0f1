// reader: one thread that works off ranges of a snapshot's plan with a session of its own. A
// session that is lost is made again, in the same exported snapshot, and the range goes on where it
// was.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "connect/sdk/host.hpp"
#include "connectors/postgres/database/connection.hpp"
#include "connectors/postgres/source/snapshot/block_queue.hpp"
#include "connectors/postgres/source/snapshot/plan.hpp"

namespace weir::connectors::postgres {

// Rows come in the same order each time, and a policy that would hide some is an error. Names
// without a schema in SQL of the user's are found with `with_user_path` alone.
database_result<void> prepare_for_reading(connection& session, bool with_user_path);

// What the readers of a snapshot share. Outlives them.
struct reading {
    reading(const sdk::host& to, connection_options at, std::string snapshot,
            const snapshot_plan& of, block_queue& into)
        : host(to),
          server(std::move(at)),
          exported(std::move(snapshot)),
          plan(of),
          queue(into),
          given_up(of.holders.size()) {}

    sdk::host host;
    connection_options server;
    std::string exported;
    const snapshot_plan& plan;
    block_queue& queue;
    bool leaves_out = false;                  // as snapshot_options
    std::chrono::milliseconds lock_held_max;  // likewise
    std::vector<std::atomic<bool>> given_up;  // by holder: its rows cannot be read any more
    std::atomic<std::size_t> next_range{0};
    std::mutex before_mutex;
    std::optional<tables_before> before;  // stays as it is once it is there
};

class reader {
  public:
    explicit reader(reading& shared) : shared_(shared) {}

    // Until no range is left, the queue is closed or it fails (then the queue has the error).
    void run();
    // From any thread; after the queue was closed.
    void interrupt();

  private:
    // Whether the rows of a range can be had.
    enum class standing : std::uint8_t { readable, gone, left_out };

    bool read_range(std::size_t index);
    database_result<standing> copy(std::size_t index, std::uint64_t& done);
    database_result<void> open();
    std::string begin_in_snapshot() const;
    database_result<rows> ask(const std::string& sql);
    database_result<void> learn();
    database_result<standing> begin(const snapshot_range& range);
    database_result<standing> judge(const snapshot_range& range, const database_error& why);
    database_result<standing> leave_out(const snapshot_range& range, const std::string& why);
    bool has_room_soon(std::size_t index, std::chrono::steady_clock::time_point began);
    void drop_session();
    bool flush(std::size_t index, bool range_ended, bool left_out = false);

    reading& shared_;
    row_block block_;
    std::mutex mutex_;  // over session_ itself: interrupt() against its end
    std::unique_ptr<connection> session_;
};

}  // namespace weir::connectors::postgres
