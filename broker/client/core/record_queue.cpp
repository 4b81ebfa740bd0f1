#include "broker/client/core/record_queue.hpp"

#include <algorithm>

#include "broker/protocol/partitioner.hpp"

namespace weir::broker::client {
namespace {

constexpr std::size_t spare_max = 16;

}  // namespace

std::size_t size_of(const outgoing& what) {
    auto size =
        record_overhead + (what.key ? what.key->size() : 0) + (what.value ? what.value->size() : 0);
    for (const auto& each : what.headers)
        size += 10 + each.key.size() + (each.value ? each.value->size() : 0);
    return size;
}

batch* partition_queue::next_waiting() const {
    const auto found = std::ranges::find(batches, false, &batch::under_way);
    return found == batches.end() ? nullptr : found->get();
}

bool partition_queue::is_recovering() const {
    return std::ranges::any_of(
        batches, [](const auto& each) { return each->under_way && each->attempts > 1; });
}

topic_queue* record_queue::find(std::string_view name) {
    const auto found = topics_.find(name);
    return found == topics_.end() ? nullptr : found->second.get();
}

topic_queue& record_queue::topic_of(std::string_view name, time_us now) {
    if (last_ != nullptr && last_->name == name) return *last_;
    last_ = find(name);
    if (last_ != nullptr) return *last_;
    auto made = std::make_unique<topic_queue>();
    made->name = name;
    made->asked_at = now;
    last_ = topics_.emplace(made->name, std::move(made)).first->second.get();
    return *last_;
}

void record_queue::set_partitions(topic_queue& topic, std::size_t count) {
    while (topic.partitions.size() < count) {
        auto made = std::make_unique<partition_queue>();
        made->topic = &topic;
        made->index = static_cast<std::int32_t>(topic.partitions.size());
        topic.partitions.push_back(std::move(made));
    }
    if (!topic.known && count > 0) topic.sticky = random_.below(count);
    topic.known = count > 0;
}

partition_queue& record_queue::choose(topic_queue& topic, const outgoing& what) {
    const auto count = topic.partitions.size();
    if (what.key) {
        const auto chosen =
            protocol::partition_of_key(*what.key, static_cast<std::int32_t>(count)).value();
        return *topic.partitions[static_cast<std::size_t>(chosen)];
    }
    if (topic.sticky_bytes >= settings_.batch_bytes && count > 1) {
        topic.sticky_bytes = 0;
        topic.sticky = (topic.sticky + 1 + random_.below(count - 1)) % count;
        // One that has no leader at the moment would hold records up.
        for (std::size_t tries = 0; tries < count; ++tries) {
            if (topic.partitions[topic.sticky]->leader >= 0) break;
            topic.sticky = (topic.sticky + 1) % count;
        }
    }
    topic.sticky_bytes += what.value ? what.value->size() : 0;
    return *topic.partitions[topic.sticky];
}

batch& record_queue::open_batch(partition_queue& of, std::size_t bytes, time_us now) {
    if (!of.batches.empty()) {
        auto& last = *of.batches.back();
        const bool open = !last.is_sealed() && !last.full;
        const auto most = std::min(settings_.batch_bytes, of.topic->batch_bytes_max);
        if (open && last.builder.payload_size() + bytes <= most) return last;
        last.full = true;
    }
    auto made = std::make_shared<batch>();
    made->of = &of;
    made->created = now;
    if (!spare_.empty()) {
        made->builder.use_memory(std::move(spare_.back()));
        spare_.pop_back();
    }
    of.batches.push_back(std::move(made));
    ++batches_;
    if (!of.is_active) active_.push_back(&of);
    of.is_active = true;
    return *of.batches.back();
}

void record_queue::append(partition_queue& to, const outgoing& what, time_us now) {
    auto& into = open_batch(to, size_of(what), now);
    const auto before = into.builder.payload_size();
    into.builder.add(what.timestamp_ms, what.key, what.value, what.headers);
    const auto bytes = into.builder.payload_size() - before;
    into.bytes += bytes;
    bytes_ += bytes;
    ++into.count;
    if (into.builder.payload_size() >= settings_.batch_bytes) into.full = true;
    if (into.tags.empty() || into.tags.back().tag != what.tag) into.tags.push_back({what.tag, 0});
    ++into.tags.back().count;
}

void record_queue::seal(batch& what, const protocol::batch_options& producer) {
    auto options = producer;
    options.codec = settings_.codec;
    options.level = settings_.compression_level;
    options.base_sequence = what.of->next_sequence;
    what.sealed = what.builder.finish(options);
    what.sequence = what.of->next_sequence;
    what.full = true;
    what.of->next_sequence = sequence_after(what.sequence, what.count);
}

void record_queue::remove(const batch_ref& what) {
    auto& queue = *what->of;
    const auto found = std::ranges::find(queue.batches, what);
    if (found == queue.batches.end()) return;
    bytes_ -= what->bytes;
    --batches_;
    queue.batches.erase(found);
    if (!queue.batches.empty()) return;
    queue.is_active = false;
    std::erase(active_, &queue);
}

std::vector<batch_ref> record_queue::all() const {
    std::vector<batch_ref> found;
    for (const auto* queue : active_)
        found.insert(found.end(), queue->batches.begin(), queue->batches.end());
    return found;
}

bool record_queue::is_under_way() const {
    return std::ranges::any_of(active_, [](const auto* queue) { return queue->under_way > 0; });
}

void record_queue::recycle(batch& what) {
    if (spare_.size() < spare_max && what.sealed.capacity() > 0) {
        spare_.push_back(std::move(what.sealed));
    }
}

void record_queue::limit_memory(std::size_t bytes) {
    bytes_max_ = std::min(bytes, settings_.buffer_bytes);
    std::size_t spare_bytes = 0;
    std::erase_if(spare_,
                  [&](const auto& each) { return (spare_bytes += each.capacity()) > bytes; });
}

void record_queue::restart_sequences() {
    for (auto& [name, topic] : topics_) {
        for (auto& each : topic->partitions)
            each->next_sequence = 0;
    }
}

}  // namespace weir::broker::client
