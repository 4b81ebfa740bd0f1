#include "connectors/postgres/source/pgoutput/decoder.hpp"

namespace weir::connectors::postgres::pgoutput {
namespace {

// Between 1970-01-01, where our times begin, and 2000-01-01, where Postgres's do.
constexpr std::int64_t postgres_epoch_us = 946'684'800'000'000;

std::int64_t time_from(wire_reader& in) {
    // Unsigned, so that no value from outside overflows.
    const auto since = in.take<std::uint64_t>() + static_cast<std::uint64_t>(postgres_epoch_us);
    return static_cast<std::int64_t>(since);
}

lsn lsn_from_wire(wire_reader& in) {
    return {in.take<std::uint64_t>()};
}

commit commit_from(wire_reader& in) {
    (void)in.take_char();  // flags, none defined
    commit out;
    out.at = lsn_from_wire(in);
    out.end = lsn_from_wire(in);
    out.committed_us = time_from(in);
    return out;
}

// TupleData. False for what is none.
bool take_row(wire_reader& in, std::vector<cell>& into) {
    const std::size_t count = in.take<std::uint16_t>();
    if (count > in.left()) return false;  // each column is a byte at least
    into.resize(count);
    for (auto& each : into) {
        switch (in.take_char()) {
            case 't':
                each.is = cell::kind::text;
                break;
            case 'b':
                each.is = cell::kind::binary;
                break;
            case 'n':
                each = {};
                continue;
            case 'u':
                each = {cell::kind::unchanged, {}};
                continue;
            default:
                return false;
        }
        each.data = in.take_bytes(in.take<std::uint32_t>());
    }
    return in.ok();
}

// The row before: 'K' has the columns of the key, 'O' all of them.
bool take_before(wire_reader& in, char kind, change& into, std::vector<cell>& cells) {
    into.has_before = kind == 'O' ? before_image::whole : before_image::key_only;
    if ((kind != 'O' && kind != 'K') || !take_row(in, cells)) return false;
    into.before = cells;
    return true;
}

bool take_change(char kind, wire_reader& in, change& into, std::vector<cell>& before,
                 std::vector<cell>& after) {
    into.relation = in.take<std::uint32_t>();
    auto next = in.take_char();
    if (kind == 'D') {
        into.op = operation::remove;
        return take_before(in, next, into, before);
    }
    into.op = kind == 'I' ? operation::create : operation::update;
    if (kind == 'U' && next != 'N') {
        if (!take_before(in, next, into, before)) return false;
        next = in.take_char();
    }
    if (next != 'N' || !take_row(in, after)) return false;
    into.after = after;
    return true;
}

bool take_relation(wire_reader& in, relation_message& into, std::vector<relation_column>& columns) {
    into.id = in.take<std::uint32_t>();
    into.schema = in.take_text();
    // Postgres leaves out the name of this one.
    if (into.schema.empty()) into.schema = "pg_catalog";
    into.table = in.take_text();
    into.identity = in.take_char();
    const std::size_t count = in.take<std::uint16_t>();
    if (count > in.left()) return false;
    columns.resize(count);
    for (auto& each : columns) {
        each.in_identity = (in.take<std::uint8_t>() & 1) != 0;
        each.name = in.take_text();
        each.type = in.take<std::uint32_t>();
        each.modifier = in.take<std::int32_t>();
    }
    into.columns = columns;
    return in.ok();
}

bool take_truncate(wire_reader& in, truncate& into, std::vector<oid>& relations) {
    const std::size_t count = in.take<std::uint32_t>();
    const auto options = in.take<std::uint8_t>();
    if (count > in.left() / sizeof(oid)) return false;
    into.cascade = (options & 1) != 0;
    into.restart_identity = (options & 2) != 0;
    relations.resize(count);
    for (auto& each : relations)
        each = in.take<std::uint32_t>();
    into.relations = relations;
    return true;
}

message message_from(wire_reader& in) {
    message out;
    out.of.transactional = (in.take<std::uint8_t>() & 1) != 0;
    out.at = lsn_from_wire(in);
    out.of.prefix = in.take_text();
    out.of.content = in.take_bytes(in.take<std::uint32_t>());
    return out;
}

std::unexpected<std::string> damaged(char kind) {
    return std::unexpected(std::string("damaged pgoutput message of kind '") + kind + "'");
}

}  // namespace

bool has_part(char kind) {
    return std::string_view("RYIUDTM").find(kind) != std::string_view::npos;
}

std::uint32_t part_of(std::string_view bytes) {
    wire_reader in(bytes.substr(bytes.empty() ? 0 : 1));
    return in.take<std::uint32_t>();
}

std::expected<any, std::string> decoder::decode(std::string_view bytes, bool in_stream) {
    wire_reader in(bytes);
    const auto kind = in.take_char();
    if (in_stream && has_part(kind)) (void)in.take<std::uint32_t>();
    if (kind == 'I' || kind == 'U' || kind == 'D') {
        change out;
        if (!take_change(kind, in, out, before_, after_)) return damaged(kind);
        return out;
    }
    auto out = decode_rest(kind, in);
    if (out && !in.ok()) return damaged(kind);
    return out;
}

std::expected<any, std::string> decoder::decode_rest(char kind, wire_reader& in) {
    switch (kind) {
        case 'B': {
            begin out;
            out.commit = lsn_from_wire(in);
            out.committed_us = time_from(in);
            out.transaction = in.take<std::uint32_t>();
            return out;
        }
        case 'C':
            return commit_from(in);
        case 'O': {
            origin out;
            out.at = lsn_from_wire(in);
            out.name = in.take_text();
            return out;
        }
        case 'R': {
            relation_message out;
            if (!take_relation(in, out, columns_)) return damaged(kind);
            return out;
        }
        case 'Y': {
            type_message out;
            out.id = in.take<std::uint32_t>();
            out.schema = in.take_text();
            out.name = in.take_text();
            return out;
        }
        case 'T': {
            truncate out;
            if (!take_truncate(in, out, relations_)) return damaged(kind);
            return out;
        }
        case 'M':
            return message_from(in);
        case 'S': {
            stream_start out;
            out.transaction = in.take<std::uint32_t>();
            out.first = in.take<std::uint8_t>() == 1;
            return out;
        }
        case 'E':
            return stream_stop();
        case 'c': {
            stream_commit out;
            out.transaction = in.take<std::uint32_t>();
            out.how = commit_from(in);
            return out;
        }
        case 'A': {
            // Protocol 4 may have the LSN and the time of the abort behind these.
            stream_abort out;
            out.transaction = in.take<std::uint32_t>();
            out.part = in.take<std::uint32_t>();
            return out;
        }
        case 'b':
        case 'P':
        case 'K':
        case 'r':
        case 'p':
            return two_phase{kind};
        default:
            return std::unexpected("pgoutput sent a message of unknown kind " +
                                   std::to_string(static_cast<unsigned char>(kind)));
    }
}

}  // namespace weir::connectors::postgres::pgoutput
