#include "connect/worker/view/table_reader.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/data/value.hpp"
#include "connect/kafka/record_views.hpp"
#include "connect/worker/cuts/queued_message.hpp"

namespace weir::connect::worker {
namespace {

// Without cuts, a step may end after a record, but before an earlier one in another partition.
bool has_cuts(const pipeline::component& view, std::string_view topic) {
    bool out = false;
    for (const auto& each : view.input_sources) {
        if (!each.is_capture || each.topic != topic) continue;
        if (!each.has_cuts) return false;
        out = true;
    }
    return out;
}

}  // namespace

read_result table_reader::start(std::vector<data::input_partition*> partitions) {
    partitions_ = std::move(partitions);
    core::topic_list topics;
    for (const auto* each : partitions_)
        core::add_topic(topics, each->topic);
    step_ = {};
    known_tables_ = input_.known_tables();
    needs_start_ = false;
    advanced_at_ms_ = base::steady_ms();
    return input_.follow_tables(std::move(topics));
}

data::input_partition* table_reader::find(std::string_view topic, std::int32_t partition) const {
    const auto first =
        std::ranges::lower_bound(partitions_, topic, {}, &data::input_partition::topic);
    if (partitions_.end() - first <= partition) return nullptr;
    auto* found = first[partition];
    return found->topic == topic ? found : nullptr;
}

read_result table_reader::resume(std::span<weir_partition> partitions) {
    for (auto& each : partitions) {
        const auto* known = find(data::view(each.topic), each.partition);
        // The transform must first learn of a new partition, or of what retention has just removed.
        if (known == nullptr || known->next_offset < each.offset) needs_start_ = true;
        each.offset = needs_start_ ? -1 : known->next_offset;
    }
    return {};
}

read_result table_reader::find_roles() {
    if (!input_.cuts().has_read_cuts()) return {};
    auto& queues = input_.queues();
    for (auto* each : partitions_) {
        if (each->role != data::input_role::unknown) continue;
        if (std::ranges::binary_search(input_.known_tables(), each->topic) !=
            std::ranges::binary_search(known_tables_, each->topic))
            needs_start_ = true;
        auto* queue = queues.find({each->topic, each->partition});
        while (!needs_start_ && queue != nullptr && !queue->records.empty() &&
               each->role == data::input_role::unknown) {
            memory_.clear();
            const auto taken = feed_.inspect(
                *each, kafka::topic_record_of(message_of(queue->records.front()), memory_));
            if (!taken) return std::unexpected(taken.error());
            if (*taken) queues.pop(*queue);
        }
        if (each->role == data::input_role::stream) needs_start_ = true;
    }
    return {};
}

// Topics that were created in advance look like empty tables until their source has written a cut.
const std::string* table_reader::awaited_source() {
    if (has_begun_ || !step_.loading) return nullptr;
    auto& cuts = input_.cuts();
    const bool has_records =
        std::ranges::any_of(partitions_, [](const auto* each) { return each->next_offset > 0; });
    for (const auto& source : setup_.component->captured_by) {
        if (has_records) break;
        if (!cuts.knows(source_transactional_id(source))) return &source;
        if (cuts.is_catching_up() || cuts.next_step() != nullptr) return &source;
    }
    has_begun_ = true;
    return nullptr;
}

void table_reader::describe(core::input_state& state) {
    state.is_loaded = partitions_.empty() ||
                      (step_.loading && awaited_source() == nullptr && step_.loading->empty());
    const auto& queues = input_.queues();
    const auto* next = input_.cuts().next_step();
    state.is_within_step = !queues.is_step_done();
    state.has_table_step = next != nullptr;
    state.is_stop_next = next != nullptr && (!next->loading->empty() || next->follows_stop);
    state.awaits_cut = queues.bytes() > 0;
    for (const auto& [name, queue] : queues.all()) {
        auto* known = find(name.first, name.second);
        const auto position = queue.position();
        if (known != nullptr && position > known->next_offset)
            feed_.transform().reach(*known, position);
        state.backlog += std::max<std::int64_t>(input_.cuts().covered(name) - position, 0);
    }
}

// Merges several steps. Stops before a step that starts a load or follows a stop, so that the
// results so far are published first.
read_result table_reader::begin_steps() {
    auto& cuts = input_.cuts();
    advanced_at_ms_ = base::steady_ms();
    for (std::size_t count = 0;;) {
        auto step = cuts.take_step();
        const auto added = input_.extend(step.ends);
        if (!added) return std::unexpected(added.error());
        count += static_cast<std::size_t>(*added);
        if (!step.loading->empty() && (!step_.loading || step_.loading->empty()))
            base::log_info("{}: results wait until {} is loaded", task_name(setup_),
                           step.loading->front());
        step_ = std::move(step);
        const auto* next = cuts.next_step();
        if (next == nullptr || (step_.loading->empty() && !next->loading->empty())) return {};
        if (step_.loading->empty() && next->follows_stop) return {};
        if (count >= input_.queues().unfinished_count() * records_per_fetch) return {};
    }
}

std::expected<bool, run_end> table_reader::take() {
    batch_.count_max = records_per_fetch;
    batch_.bytes = 0;
    input_.queues().take(batch_);
    if (batch_.records.empty()) return input_.queues().is_step_done();
    const auto now_us = base::wall_us();
    for (const auto& each : batch_.records) {
        const auto record = kafka::topic_record_of(message_of(each), memory_);
        auto& from = *find(record.topic, record.partition);
        from.is_merged_in_order = each.order.n != 0 && has_cuts(*setup_.component, record.topic);
        const auto taken = feed_.take(from, record, now_us);
        if (!taken) return std::unexpected(taken.error());
    }
    batch_.records.clear();
    memory_.clear();
    advanced_at_ms_ = base::steady_ms();
    return true;
}

std::string table_reader::problem(std::int64_t now_ms) {
    const auto* source = awaited_source();
    if (source == nullptr && input_.awaited().empty()) advanced_at_ms_ = now_ms;
    if (source != nullptr && now_ms - advanced_at_ms_ > stall_ms_max)
        return fmt::format("waiting for source.{} to begin loading its tables", *source);
    return input_.problem(now_ms - advanced_at_ms_);
}

}  // namespace weir::connect::worker
