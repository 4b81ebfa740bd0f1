#include "broker/controller/core/metadata_record.hpp"

#include "broker/controller/core/metadata_frame.hpp"
#include "broker/protocol/records/abort_transaction_record.hpp"

namespace weir::broker::controller {
namespace {

template <class Record>
int version_of(const Record& record, std::int16_t level) {
    using namespace protocol;
    if constexpr (std::is_same_v<Record, register_broker_record>) {
        if (level >= level_with_directories) return level >= level_with_cordons ? 4 : 3;
        return level >= level_with_migration ? 2 : 1;
    } else if constexpr (std::is_same_v<Record, broker_registration_change_record>) {
        if (record.cordoned_log_dirs) return 3;
        if (!record.log_dirs.empty()) return 2;
        return record.in_controlled_shutdown != 0 ? 1 : 0;
    } else if constexpr (requires { record.eligible_leader_replicas; }) {
        if (level >= level_with_elr) return 2;
        return level >= level_with_directories ? 1 : 0;
    } else {
        return Record::max_version;
    }
}

template <class Record>
base::bytes encode_framed(const Record& record, int version) {
    protocol::writer out;
    out.put_unsigned_varint(frame_version);
    out.put_unsigned_varint(static_cast<std::uint32_t>(Record::message_key));
    out.put_unsigned_varint(static_cast<std::uint32_t>(version));
    record.encode(out, static_cast<std::int16_t>(version));
    return std::move(out).take_bytes();
}

}  // namespace

base::bytes encode_metadata_record(const metadata_record& record, std::int16_t level) {
    return std::visit(
        [level](const auto& each) { return encode_framed(each, version_of(each, level)); }, record);
}

base::bytes encode_abort_transaction() {
    protocol::abort_transaction_record record;
    record.reason = "Controller failover";
    return encode_framed(record, 0);
}

std::expected<metadata_record, std::string> decode_metadata_record(base::bytes_view value) {
    base::bytes copy = base::to_bytes(value);
    protocol::reader body(copy);
    const auto of = read_frame(body);
    if (!of) return std::unexpected(of.error());
    auto ours = decode_by_key<metadata_record>(*of, body);
    return ours ? std::move(*ours) : unknown_type(*of);
}

}  // namespace weir::broker::controller
