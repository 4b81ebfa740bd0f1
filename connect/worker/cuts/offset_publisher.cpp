#include "connect/worker/cuts/offset_publisher.hpp"

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/producer.hpp"
#include "connect/worker/topics/group_offsets.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::string_view aligns_word = "aligns";
constexpr milliseconds origin_timeout{2000};
// The group's offsets serve only lag tools, so they must not hold up the records.
constexpr milliseconds publish_timeout{400};
constexpr std::int64_t publish_backoff_ms = 3000;

}  // namespace

kafka::client_result<void> offset_publisher::find_origin(kafka::consumer& cluster) {
    if (began_earlier_) return {};
    const auto offsets = input_offsets(cluster, *setup_.component, origin_timeout);
    if (!offsets && offsets.error().code != kafka::group_denied)
        return std::unexpected(offsets.error());
    bool has_run = false;
    bool has_word = false;
    for (const auto& each : offsets.value_or(std::vector<kafka::group_offset>())) {
        has_run |= each.offset >= 0 && core::is_mark(each.metadata);
        has_word |= core::has_word(each.metadata, aligns_word);
    }
    began_earlier_ = has_run && !has_word;
    return {};
}

bool offset_publisher::aligns_inputs() const {
    return setup_.component->aligns_inputs.value_or(began_earlier_ != true);
}

void offset_publisher::assume(const core::partition_name& partition, std::int64_t offset) {
    offsets_[partition] = offset;
}

bool offset_publisher::has(const core::partition_name& partition, std::int64_t offset) const {
    return offsets_.contains(partition) && core::offset_in(offsets_, partition) == offset;
}

void offset_publisher::commit(kafka::group_consumer& consumer,
                              std::vector<kafka::group_offset> offsets,
                              const core::partition_offsets& read_ends) {
    if (base::steady_ms() < retry_at_ms_) return;
    const auto notes = offsets;
    marks_.stamp(offsets, read_ends);
    for (std::size_t index = 0; index < offsets.size(); ++index) {
        auto& metadata = offsets[index].metadata += notes[index].metadata;
        if (began_earlier_ == false) metadata.append(" ").append(aligns_word);
    }
    if (const auto done = consumer.commit(offsets, publish_timeout); !done) {
        retry_at_ms_ = base::steady_ms() + publish_backoff_ms;
        if (done.error().kind == kafka::client_errc::timed_out) return;
        base::log_info("{}: cannot commit offsets: {}", task_name(setup_), done.error().text);
        return;
    }
    for (const auto& each : offsets)
        core::raise_offset(offsets_, {each.topic, each.partition}, each.offset);
}

}  // namespace weir::connect::worker
