// binlog_feed: a thread that receives the binlog, so that the task never waits on the socket. Only
// wake() may be called from another thread than the task's.
#pragma once

#include <atomic>
#include <thread>

#include "connect/cdc/stream/message_queue.hpp"
#include "connectors/mysql/model/binlog_point.hpp"
#include "connectors/mysql/server/server_facts.hpp"
#include "connectors/mysql/server/session.hpp"

namespace weir::connectors::mysql {

struct binlog_request {
    binlog_point from;
    bool by_gtid = true;
    std::uint32_t server_id = 0;
    bool waits = true;               // at the end of the binlog
    bool needs_exact_gtids = false;  // otherwise MariaDB continues at any later GTID that it has
};
result<> request_binlog(session& server, const binlog_request& request);
// Whether the stream has ended at an incomplete event. After a crash, MariaDB keeps the part of a
// transaction that it was writing.
bool is_torn_tail(const error& failure);
// The second in which a file of the binlog was created. The session is of no further use.
result<std::uint32_t> read_file_time(session& server, const std::string& file);
// Fails with a gap if MySQL has logged a transaction without a GTID after this point, before any
// that is not in its GTIDs. A request by GTID would skip it. The session is of no further use.
result<> check_anonymous_transactions(session& server, const binlog_point& from);
// Whether the point's file and offset clearly name another place in the binlog than its GTIDs.
// The session is of no further use.
result<bool> contradicts_gtids(session& server, const binlog_point& at);
// Whether the server may have crashed since it wrote this point. Reads all later files but the
// last. The session is of no further use.
result<bool> may_have_crashed(session& server, const server_facts& facts,
                              const binlog_point& since);

class binlog_feed {
  public:
    static constexpr std::size_t queue_bytes_max = 8 << 20;
    // For its session. An idle server sends a heartbeat each second.
    static constexpr std::chrono::seconds silence_max{60};

    static result<std::unique_ptr<binlog_feed>> open(std::unique_ptr<session> server,
                                                     const binlog_request& request);
    explicit binlog_feed(std::unique_ptr<session> server);
    ~binlog_feed();

    // Valid until the next call. Empty if none has come in time, or after wake().
    result<std::string_view> next(std::chrono::milliseconds timeout);
    void wake();
    std::size_t queued_bytes() const { return queue_.bytes(); }

  private:
    void receive(const std::stop_token& stop);

    std::unique_ptr<session> server_;
    cdc::message_queue queue_{queue_bytes_max};
    cdc::message_block block_;
    error failure_;  // belongs to the thread until has_failed_
    std::atomic<bool> has_failed_ = false;
    std::jthread thread_;
};

}  // namespace weir::connectors::mysql
