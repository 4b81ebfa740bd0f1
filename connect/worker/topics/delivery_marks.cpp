#include "connect/worker/topics/delivery_marks.hpp"

#include <algorithm>
#include <utility>

#include "connect/worker/topics/group_offsets.hpp"

namespace weir::connect::worker {

delivery_marks::delivery_marks(const task_setup& setup)
    : setup_(setup),
      skipped_(setup.metrics->errors.records_skipped),
      dead_letters_(setup.metrics->errors.dead_letter_requests) {}

void delivery_marks::load(const core::partition_offsets& read_ends) {
    std::vector<kafka::group_offset> wanted;
    for (const auto& [name, end] : read_ends) {
        if (!marks_.contains(name))
            wanted.push_back({.topic = name.first, .partition = name.second});
    }
    if (wanted.empty()) return;
    const auto committed = group_offsets_reader(*setup_.options).read_partitions(setup_, wanted);
    const auto& sink = *setup_.component;
    const bool reads_all = sink.from_beginning && sink.start_offsets.empty();
    for (const auto& each : committed ? *committed : wanted) {
        const core::partition_name name(each.topic, each.partition);
        auto& mark = marks_[name];
        if (committed && each.offset >= 0) {
            mark = core::read_mark(each.metadata, each.offset);
        } else if (!committed || !reads_all) {
            mark.delivered_from = core::offset_in(read_ends, name);
        }
    }
}

void delivery_marks::update(const core::partition_offsets& read_ends) {
    load(read_ends);
    // The counts do not say which partition the records were in.
    const auto& errors = setup_.metrics->errors;
    const std::uint64_t skipped = errors.records_skipped;
    const std::uint64_t dead_letters = errors.dead_letter_requests;
    const bool has_rejected = std::exchange(dead_letters_, dead_letters) != dead_letters;
    const bool has_skipped = std::exchange(skipped_, skipped) != skipped &&
                             setup_.component->errors.dead_letter_topic.empty();
    for (const auto& [name, end] : read_ends) {
        if (has_rejected) marks_[name].rejected_below = end;
        if (has_skipped) marks_[name].delivered_from = end;
    }
}

void delivery_marks::stamp(std::vector<kafka::group_offset>& offsets,
                           const core::partition_offsets& read_ends) {
    if (offsets.empty()) return;
    // Only a sink delivers. A stateful transform commits just the origin.
    if (setup_.component->kind == pipeline::component_kind::sink) update(read_ends);
    for (auto& each : offsets) {
        auto mark = marks_[{each.topic, each.partition}];
        // start_offsets needs the origin to tell these offsets from those of Connect.
        mark.has_origin = !setup_.origin.began_earlier || !setup_.component->start_offsets.empty();
        // The records from this offset on are read again after a restart.
        mark.delivered_from = std::min(mark.delivered_from, each.offset);
        const auto& fields = setup_.history->topic_fields;
        if (const auto own = fields.find(each.topic); own != fields.end())
            mark.fields = own->second;
        each.metadata = core::write_mark(mark);
    }
}

}  // namespace weir::connect::worker
