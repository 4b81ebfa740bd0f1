#include "connect/worker/source/source_writer.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/stores/position_store.hpp"
#include "connect/worker/topics/given_offsets.hpp"

namespace weir::connect::worker {
namespace {

// The tag of records that carry positions; the others have the number of their batch.
constexpr std::uint64_t position_tag = std::uint64_t{1} << 63;
constexpr std::int64_t retention_check_interval_ms = 60'000;

}  // namespace

void source_writer::on_delivered(const kafka::delivery& what) {
    if (is_exactly_once()) {
        cuts_.on_delivered(what);
    } else if (what.tag != position_tag) {
        tracker_.acknowledge(what.tag);
    } else if (--positions_waiting_ == 0) {
        durable_batches_ = positions_batches_;
    }
}

write_result source_writer::open() {
    const auto id = source_transactional_id(setup_.component->state_name());
    const auto positions = stores::positions_topic_spec();
    auto opened = out_.open({.transactional_id = is_exactly_once() ? id : "",
                             .transaction_timeout = long_transaction_timeout,
                             .on_delivered = [this](const auto& what) { on_delivered(what); },
                             .required_topic = positions});
    if (!opened || is_exactly_once() || !setup_.options->is_clustered) return opened;
    positions_out_ = std::make_unique<topic_writer>(setup_);
    return positions_out_->open({.transactional_id = id,
                                 .transaction_timeout = setup_.options->request_timeout,
                                 .required_topic = positions});
}

[[gnu::cold]] write_result source_writer::store_start(stores::positions& stored) {
    const auto start = start_positions(setup_, stored);
    if (!start) return std::unexpected(start.error());
    core::progress all;
    for (const auto& [partition, offset] : *start) {
        all.positions.push_back({partition, offset});
        stored[partition] = offset;
        if (offset.empty()) stored.erase(partition);
    }
    if (start->empty()) return {};
    auto sent = is_exactly_once() ? send_positions(all, position_tag) : store_positions(all);
    if (!sent) return sent;
    return is_exactly_once() ? out_.commit() : out_.flush(setup_.options->request_timeout);
}

void source_writer::check_retention() {
    const auto now_ms = base::steady_ms();
    if (now_ms < check_at_ms_) return;
    const auto rules = out_.describe(std::string(stores::positions_topic));
    // The task may lack the right to ask.
    check_at_ms_ = rules ? now_ms + retention_check_interval_ms : INT64_MAX;
    if (!rules || !rules->has_delete_policy || rules->retention_ms < 0) return;
    base::log_warn(
        "{}: its positions in connect-offsets expire; run: kafka-configs.sh --bootstrap-server {} "
        "--alter --topic connect-offsets --add-config cleanup.policy=compact",
        task_name(setup_), setup_.options->tools_bootstrap);
}

write_result source_writer::send(batch what) {
    const bool had_content = tracker_.has_content();
    const auto number = tracker_.add(what.records.size(), std::move(what.positions), what.open);
    if (!had_content && tracker_.has_content()) since_ms_ = base::steady_ms();
    if (auto sent = out_.send(what.records, number); !sent) return sent;
    records_ += what.records.size();
    bytes_ += what.bytes;
    return {};
}

std::optional<std::string> source_writer::position_key(const std::string& partition) {
    if (!last_position_key_ || last_position_key_->first != partition) {
        const auto compact = stores::compact_object(partition);
        if (!compact) return std::nullopt;
        last_position_key_ = {partition,
                              stores::write_position_key(setup_.component->state_name(), *compact)};
    }
    return last_position_key_->second;
}

// Empty: none any more.
std::optional<std::string> source_writer::position_value(const std::string& offset) {
    if (offset.empty()) return offset;
    if (offset.size() <= stores::position_bytes_max) {
        if (auto value = position_reader_.object(offset)) return value;
    }
    return stores::compact_object(offset);
}

write_result source_writer::send_positions(const core::progress& of, std::uint64_t tag) {
    std::vector<std::string> texts;
    texts.reserve(of.positions.size() * 2);  // the records view them
    std::vector<kafka::record> records;
    const auto& group = setup_.options->group;
    const kafka::header owner{.key = stores::position_group_header, .value = base::as_bytes(group)};
    for (const auto& each : of.positions) {
        auto made = position_key(each.partition);
        auto offset = position_value(each.offset);
        if (!made || !offset) {
            return std::unexpected(cannot_heal(
                fmt::format("the connector returned a position that is not a JSON object: {} = {}",
                            each.partition.substr(0, 200), each.offset.substr(0, 200))));
        }
        const auto& key = texts.emplace_back(std::move(*made));
        const auto& value = texts.emplace_back(std::move(*offset));
        kafka::record record{.topic = stores::positions_topic, .key = base::as_bytes(key)};
        if (!each.offset.empty()) record.value = base::as_bytes(value);
        if (!group.empty()) record.headers = {&owner, 1};
        records.push_back(record);
    }
    return (positions_out_ ? *positions_out_ : out_).send(records, tag);
}

write_result source_writer::store_positions(const core::progress& done) {
    positions_batches_ = done.batches;
    positions_waiting_ = positions_out_ ? 0 : done.positions.size();
    auto stored = send_positions(done, position_tag);
    if (positions_out_) {
        if (stored) stored = positions_out_->commit();
        if (!stored) positions_out_->abort();
    }
    if (stored && positions_waiting_ == 0) durable_batches_ = done.batches;
    return stored;
}

std::expected<std::uint64_t, run_end> source_writer::commit_transaction() {
    tracker_.acknowledge_all();
    const auto done = tracker_.take();
    if (!done) return 0;
    if (auto found = cuts_.collect_ends(); !found) return std::unexpected(found.error());
    if (auto sent = send_positions(*done, position_tag); !sent)
        return std::unexpected(sent.error());
    if (auto finished = cuts_.commit(); !finished) return std::unexpected(finished.error());
    records_ = 0;
    bytes_ = 0;
    return done->batches;
}

std::expected<std::uint64_t, run_end> source_writer::commit() {
    if (is_exactly_once()) {
        const auto began_ms = base::steady_ms();
        const auto size = bytes_;
        auto done = commit_transaction();
        setup_.history->transactions.note(size, base::steady_ms() - began_ms);
        return done;
    }
    if (auto served = out_.serve(milliseconds(0)); !served) return std::unexpected(served.error());
    if (positions_waiting_ == 0) {
        if (auto done = tracker_.take()) {
            if (auto stored = store_positions(*done); !stored)
                return std::unexpected(stored.error());
            since_ms_ = base::steady_ms();
            records_ = 0;
            bytes_ = 0;
        }
    }
    return std::exchange(durable_batches_, 0);
}

std::expected<std::uint64_t, run_end> source_writer::take_durable() {
    if (auto served = out_.serve(milliseconds(0)); !served) return std::unexpected(served.error());
    return std::exchange(durable_batches_, 0);
}

std::expected<std::uint64_t, run_end> source_writer::commit_all(milliseconds timeout) {
    if (is_exactly_once()) return commit_transaction();
    std::uint64_t durable = 0;
    // The records, then the positions of those that waited for them.
    for (int round = 0; round < 3; ++round) {
        if (auto flushed = out_.flush(timeout); !flushed) return std::unexpected(flushed.error());
        auto done = commit();
        if (!done) return done;
        durable = std::max(durable, *done);
    }
    return durable;
}

}  // namespace weir::connect::worker
