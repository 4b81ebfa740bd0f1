// event: the header of a binlog event, and the events that delimit transactions. Pure. A function
// returns nothing for a damaged event.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "connectors/mysql/model/gtid_set.hpp"

namespace weir::connectors::mysql {

enum class event_type : std::uint8_t {
    query = 2,
    stop = 3,
    rotate = 4,
    int_variable = 5,
    append_block = 9,
    delete_file = 11,
    random_seed = 13,
    user_variable = 14,
    format_description = 15,
    xid = 16,
    begin_load = 17,
    execute_load = 18,
    table_map = 19,
    write_rows_1 = 23,
    update_rows_1 = 24,
    delete_rows_1 = 25,
    incident = 26,
    heartbeat = 27,
    ignorable = 28,
    rows_query = 29,
    write_rows = 30,
    update_rows = 31,
    delete_rows = 32,
    gtid = 33,
    anonymous_gtid = 34,
    previous_gtids = 35,
    transaction_context = 36,
    view_change = 37,
    xa_prepare = 38,
    partial_update_rows = 39,
    compressed_transaction = 40,
    tagged_gtid = 42,
    // MariaDB's.
    annotate_rows = 160,
    checkpoint = 161,
    domain_gtid = 162,
    gtid_list = 163,
    start_encryption = 164,
    compressed_query = 165,
    compressed_write_rows_1 = 166,
    compressed_update_rows_1 = 167,
    compressed_delete_rows_1 = 168,
    compressed_write_rows = 169,
    compressed_update_rows = 170,
    compressed_delete_rows = 171,
};

inline constexpr std::size_t event_header_size = 19;
// The servers' limit of a packet, with room for the headers.
inline constexpr std::size_t event_size_max = (std::size_t{1} << 30) + 4096;

struct event {
    std::uint32_t time = 0;  // seconds since 1970
    event_type type = {};
    std::uint32_t server_id = 0;
    std::uint32_t size = 0;  // with header and checksum
    std::uint32_t end = 0;   // the low 32 bits of the next event's offset; 0: not known
    bool is_ignorable = false;
    bool is_thread_specific = false;  // the statement may name a temporary table
    std::string_view body = {};
};
// `bytes` has no checksum.
std::optional<event> read_event(std::string_view bytes);

// Whether the event has the GTID of the transaction that it begins.
inline bool begins_transaction(event_type type) {
    using enum event_type;
    return type == gtid || type == tagged_gtid || type == domain_gtid;
}

struct gtid_event {
    gtid id;
    std::int64_t committed_us = 0;   // 0: not known
    bool opens_transaction = false;  // MariaDB writes no BEGIN
    // With binlog_alter_two_phase, MariaDB also logs an ALTER when it starts and when it fails.
    bool is_uncommitted_alter = false;
};
std::optional<gtid_event> read_gtid(const event& from);
// MariaDB's list of the last transactions before this place of its binlog.
std::optional<std::vector<gtid>> read_gtid_list(const event& from);

struct query_event {
    std::uint32_t thread = 0;
    std::uint64_t sql_mode = 0;
    std::uint32_t collation = 0;  // of `text`; 0: not known
    std::string database = {};
    std::string text = {};
};
std::optional<query_event> read_query(const event& from);

struct xa_prepare_event {
    bool is_one_phase = false;
    std::string xid;  // as statement::name has it
};
std::optional<xa_prepare_event> read_xa_prepare(const event& from);

}  // namespace weir::connectors::mysql
