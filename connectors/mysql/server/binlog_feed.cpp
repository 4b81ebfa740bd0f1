#include "connectors/mysql/server/binlog_feed.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "connectors/mysql/binlog/rows.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::size_t block_bytes = 128 << 10;

// The rest of a transaction follows these at once.
bool continues_transaction(std::string_view bytes) {
    using enum event_type;
    const auto type = read_event(bytes).value_or(event()).type;
    // A checksum may follow the text.
    constexpr std::string_view begin("\0BEGIN", 6);
    if (type == query) return bytes.substr(bytes.size() - begin.size() - 4).contains(begin);
    return is_rows_event(type) || type == table_map || type == gtid || type == anonymous_gtid ||
           type == domain_gtid;
}

error classified(error failure) {
    const bool has_namesake = failure.text.contains("same server_");
    if (failure.text.ends_with('.')) failure.text.pop_back();
    if (has_namesake) failure.text += ". Give each reader its own database.server.id";
    if (failure.code == server_code::binlog_unreadable && !has_namesake)
        failure.kind = error_kind::gap;
    return failure;
}

// Empty at the end of a stream that does not wait.
result<std::optional<gtid>> next_gtid(session& server) {
    while (true) {
        const auto bytes = server.next_event();
        if (!bytes) return pass(bytes);
        const auto next = read_event(*bytes);
        if (!next) return std::nullopt;
        if (!begins_transaction(next->type)) continue;
        const auto read = read_gtid(*next);
        return read ? std::optional(read->id) : std::nullopt;
    }
}

}  // namespace

result<> request_binlog(session& server, const binlog_request& request) {
    constexpr std::uint64_t does_not_wait = 1;
    const bool sends_set = request.by_gtid && !server.is_mariadb();
    std::string settings =
        "SET @master_binlog_checksum = 'CRC32', @source_binlog_checksum = 'CRC32', "
        "@master_heartbeat_period = 1000000000, @source_heartbeat_period = 1000000000, "
        "@mariadb_slave_capability = 4";
    if (request.by_gtid && server.is_mariadb())
        settings += ", @slave_connect_state = " + quoted_text(request.from.gtids.text());
    if (request.needs_exact_gtids) settings += ", @slave_gtid_strict_mode = 1";
    if (auto done = server.execute(settings); !done) return done;
    const auto offset = request.by_gtid ? first_event_offset : request.from.offset;
    if (offset > UINT32_MAX)
        return fail("without GTIDs, the server cannot resume beyond 4 GiB of " + request.from.file,
                    error_kind::gap);
    std::string bytes;
    if (!sends_set) append_little(bytes, offset, 4);
    append_little(bytes, request.waits ? 0 : does_not_wait, 2);
    append_little(bytes, request.server_id, 4);
    if (sends_set) {
        const auto known = request.from.gtids.encoded();
        append_little(bytes, 0, 4);  // the size of a file's name
        append_little(bytes, offset, 8);
        append_little(bytes, known.size(), 4);
        bytes += known;
    }
    if (!request.by_gtid) bytes += request.from.file;
    return server.request_binlog(sends_set, bytes);
}

bool is_torn_tail(const error& failure) {
    return failure.code == server_code::binlog_unreadable &&
           (failure.text.contains("truncated in the middle of event") ||
            failure.text.contains("bogus data in log event"));
}

result<std::uint32_t> read_file_time(session& server, const std::string& file) {
    const auto asked = request_binlog(
        server, {.from = {{}, file, first_event_offset}, .by_gtid = false, .waits = false});
    if (!asked) return pass(asked);
    while (true) {
        const auto bytes = server.next_event();
        if (!bytes) return pass(bytes);
        const auto next = read_event(*bytes);
        if (!next) return fail("the server has not described " + file, error_kind::temporary);
        if (next->type == event_type::format_description) return next->time;
    }
}

// While gtid_mode is ON, the server ends the stream with an error at such a transaction.
result<> check_anonymous_transactions(session& server, const binlog_point& from) {
    const auto asked = request_binlog(server, {.from = from, .by_gtid = false, .waits = false});
    if (!asked) return asked;
    while (true) {
        const auto next = next_gtid(server);
        if (!next && next.error().text.contains("anonymous"))
            return fail("the server has logged transactions while gtid_mode was not ON",
                        error_kind::gap);
        if (!next) return fail(next.error().text, error_kind::temporary);
        if (!*next || !from.gtids.contains(**next)) return {};
    }
}

result<bool> contradicts_gtids(session& server, const binlog_point& at) {
    const auto asked = request_binlog(server, {.from = at, .by_gtid = false, .waits = false});
    const auto first = asked ? next_gtid(server) : pass(asked);
    if (!first) return pass(first);
    if (!*first) return false;
    const auto has = [&](std::uint64_t number) {
        auto id = **first;
        id.number = number;
        return at.gtids.contains(id);
    };
    const auto number = (*first)->number;
    // Debezium's set may lack the transaction at the place. A set that lacks the first
    // transaction of this server or domain shows nothing.
    return has(number + 1) || (has(1) && number > 2 && !has(number - 2));
}

// Only a crash leaves a file that ends with neither a stop nor a rotate event. SHOW BINLOG EVENTS
// would block MariaDB's commits while it runs.
result<bool> may_have_crashed(session& server, const server_facts& facts,
                              const binlog_point& since) {
    const auto file = std::ranges::find(facts.files, since.file, &binlog_file::name);
    if (file == facts.files.end()) return true;
    auto from = since;
    // The position may follow the stop event.
    if (from.offset >= file->size || from.offset > UINT32_MAX) from.offset = first_event_offset;
    const auto asked = request_binlog(server, {.from = from, .by_gtid = false, .waits = false});
    if (!asked) return pass(asked);
    bool is_closed = true;
    for (auto files_left = facts.files.end() - file; files_left > 0;) {
        const auto bytes = server.next_event();
        if (!bytes && bytes.error().code != server_code::binlog_unreadable) return pass(bytes);
        const auto next = bytes ? read_event(*bytes) : std::nullopt;
        if (!next) return true;
        if (next->type == event_type::format_description) {
            if (!std::exchange(is_closed, false)) return true;
            --files_left;
        }
        // The rotate event with which the server announces a file has no time.
        is_closed |=
            next->type == event_type::stop || (next->type == event_type::rotate && next->time != 0);
    }
    return false;
}

result<std::unique_ptr<binlog_feed>> binlog_feed::open(std::unique_ptr<session> server,
                                                       const binlog_request& request) {
    if (auto asked = request_binlog(*server, request); !asked) return pass(asked);
    return std::make_unique<binlog_feed>(std::move(server));
}

binlog_feed::binlog_feed(std::unique_ptr<session> server)
    : server_(std::move(server)), thread_([this](const std::stop_token& stop) { receive(stop); }) {}

binlog_feed::~binlog_feed() {
    thread_.request_stop();
    server_->interrupt();
    queue_.close();
}

void binlog_feed::receive(const std::stop_token& stop) try {
    cdc::message_block block;
    while (!stop.stop_requested()) {
        const auto bytes = server_->next_event();
        const bool has_event = bytes && !bytes->empty();
        if (has_event) block.add(*bytes);
        // In a backlog, a block for each small transaction would cost a wakeup each.
        const bool has_room = has_event && block.size() < block_bytes;
        if (has_room && (continues_transaction(*bytes) || server_->has_input())) continue;
        while (!queue_.put(block, std::chrono::seconds(1))) {
        }
        if (has_event) continue;
        failure_ = bytes ? error{"the server has ended the stream", error_kind::temporary}
                         : classified(bytes.error());
        break;
    }
    has_failed_ = true;
    queue_.close();
} catch (const std::bad_alloc&) {
    failure_ = {"out of memory", error_kind::temporary};
    has_failed_ = true;
    queue_.close();
}

result<std::string_view> binlog_feed::next(std::chrono::milliseconds timeout) {
    if (block_.at_end()) {
        // The flag comes first, so that no event before the failure is missed.
        const bool has_failed = has_failed_;
        if (!queue_.take(block_, timeout) && has_failed) return std::unexpected(failure_);
    }
    return block_.next().value_or("");
}

void binlog_feed::wake() {
    cdc::message_block empty;
    // If the queue is full, nobody waits.
    (void)queue_.put(empty, {});
}

}  // namespace weir::connectors::mysql
