#include "connectors/mysql/binlog/event.hpp"

#include <bit>

#include "base/text/uuid_text.hpp"
#include "connectors/mysql/binlog/compression.hpp"
#include "connectors/mysql/model/binlog_point.hpp"
#include "connectors/mysql/model/bytes.hpp"

namespace weir::connectors::mysql {
namespace {

// The integers of MySQL's serialization library. The low bits that are set count further bytes.
std::uint64_t take_variable(byte_reader& from) {
    const auto first = from.byte();
    const auto more = static_cast<unsigned>(std::countr_one(first));
    if (more == 8) return from.little(8);
    return (from.little(more) << 8U | first) >> (more + 1);
}

// A message of that library: three numbers, and then each field after its id.
gtid_event read_tagged_gtid(byte_reader& from) {
    constexpr std::size_t tag_bytes_max = 32;
    const auto field = [&](std::uint64_t id) -> byte_reader& {
        if (take_variable(from) != id) from.fail();
        return from;
    };
    for (int skipped = 0; skipped < 3; ++skipped)
        take_variable(from);
    take_variable(field(0));
    field(1);
    std::string uuid(16, '\0');
    for (auto& each : uuid)
        each = static_cast<char>(take_variable(from));
    gtid_event out;
    out.id.number = take_variable(field(2)) >> 1U;
    const auto tag = from.take(take_variable(field(3)));
    if (tag.size() > tag_bytes_max) from.fail();
    out.id.source = base::uuid_text(uuid) + (tag.empty() ? "" : ":") + std::string(tag);
    take_variable(field(4));
    take_variable(field(5));
    out.committed_us =
        static_cast<std::int64_t>(take_variable(field(6)) & ((std::uint64_t{1} << 52U) - 1));
    return out;
}

gtid_event read_plain_gtid(byte_reader& from, bool is_anonymous) {
    constexpr std::size_t logical_clock_size = 17;
    constexpr std::size_t time_size = 7;
    from.byte();
    const auto uuid = from.take(16);
    const auto number = from.little(8);
    gtid_event out;
    if (!is_anonymous && !from.has_failed())
        out.id = {.source = base::uuid_text(uuid), .number = number};
    if (from.rest().size() < logical_clock_size + time_size) return out;
    from.take(logical_clock_size);
    out.committed_us =
        static_cast<std::int64_t>(from.little(time_size) & ((std::uint64_t{1} << 52U) - 1));
    return out;
}

// The variables that are needed come first, and those of an unknown code have an unknown size.
void read_status(byte_reader from, query_event& into) {
    enum : std::uint8_t { flags = 0, sql_mode = 1, auto_increment = 3, charsets = 4, catalog = 6 };
    while (!from.at_end()) {
        const auto code = from.byte();
        if (code == flags || code == auto_increment) {
            from.take(4);
        } else if (code == sql_mode) {
            into.sql_mode = from.little(8);
        } else if (code == catalog) {
            from.take(from.byte());
        } else {
            if (code == charsets) into.collation = static_cast<std::uint32_t>(from.little(2));
            return;
        }
    }
}

gtid_event read_domain_gtid(byte_reader& body, std::uint32_t server_id) {
    constexpr unsigned standalone_flag = 1;
    constexpr unsigned commit_id_flag = 2;
    constexpr unsigned xa_flags = 64U | 128U;
    constexpr unsigned start_or_rollback_alter_flags = 2U | 8U;
    gtid_event out;
    out.id.number = body.little(8);
    out.id.domain = static_cast<std::uint32_t>(body.little(4));
    out.id.server = server_id;
    const unsigned flags = body.byte();
    out.opens_transaction = (flags & standalone_flag) == 0;
    if ((flags & commit_id_flag) != 0) body.take(8);
    if ((flags & xa_flags) == 0 && !body.at_end())
        out.is_uncommitted_alter = (body.byte() & start_or_rollback_alter_flags) != 0;
    return out;
}

}  // namespace

std::optional<event> read_event(std::string_view bytes) {
    constexpr std::uint64_t ignorable_flag = 0x80;
    constexpr std::uint64_t thread_specific_flag = 4;
    byte_reader from(bytes);
    event out;
    out.time = static_cast<std::uint32_t>(from.little(4));
    out.type = static_cast<event_type>(from.byte());
    out.server_id = static_cast<std::uint32_t>(from.little(4));
    out.size = static_cast<std::uint32_t>(from.little(4));
    out.end = static_cast<std::uint32_t>(from.little(4));
    const auto flags = from.little(2);
    out.is_ignorable = (flags & ignorable_flag) != 0;
    out.is_thread_specific = (flags & thread_specific_flag) != 0;
    out.body = from.rest();
    return from.has_failed() ? std::nullopt : std::optional(out);
}

std::optional<gtid_event> read_gtid(const event& from) {
    byte_reader body(from.body);
    gtid_event out;
    if (from.type == event_type::domain_gtid) {
        out = read_domain_gtid(body, from.server_id);
    } else if (from.type == event_type::tagged_gtid) {
        out = read_tagged_gtid(body);
    } else {
        out = read_plain_gtid(body, from.type == event_type::anonymous_gtid);
    }
    return body.has_failed() ? std::nullopt : std::optional(std::move(out));
}

std::optional<std::vector<gtid>> read_gtid_list(const event& from) {
    constexpr std::uint64_t count_mask = (1U << 28U) - 1;
    constexpr std::size_t entry_size = 16;
    byte_reader body(from.body);
    const auto count = body.little(4) & count_mask;
    byte_reader entries(body.take(count * entry_size));
    if (body.has_failed()) return std::nullopt;
    std::vector<gtid> out(count);
    for (auto& each : out) {
        each.domain = static_cast<std::uint32_t>(entries.little(4));
        each.server = static_cast<std::uint32_t>(entries.little(4));
        each.number = entries.little(8);
    }
    return out;
}

std::optional<query_event> read_query(const event& from) {
    constexpr std::size_t load_header_size = 13;
    byte_reader body(from.body);
    query_event out;
    out.thread = static_cast<std::uint32_t>(body.little(4));
    body.take(4);
    const auto database_size = body.byte();
    body.take(2);
    const auto status_size = body.little(2);
    if (from.type == event_type::execute_load) body.take(load_header_size);
    read_status(byte_reader(body.take(status_size)), out);
    out.database = body.take(database_size);
    body.byte();
    if (body.has_failed()) return std::nullopt;
    if (from.type != event_type::compressed_query)
        out.text = body.rest();
    else if (!inflate_sized(body.rest(), out.text))
        return std::nullopt;
    return out;
}

std::optional<xa_prepare_event> read_xa_prepare(const event& from) {
    byte_reader body(from.body);
    const bool is_one_phase = body.byte() != 0;
    body.take(4);
    const auto global_size = body.little(4);
    const auto branch_size = body.little(4);
    const auto global = body.take(global_size);
    auto xid = xid_text(global, body.take(branch_size));
    if (body.has_failed()) return std::nullopt;
    return xa_prepare_event{is_one_phase, std::move(xid)};
}

}  // namespace weir::connectors::mysql
