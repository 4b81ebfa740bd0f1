#include "tests/sim/history.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "broker/log/control_marker.hpp"

namespace weir::sim {

using broker::offset;
using broker::protocol::batch_view;

namespace {

std::optional<std::vector<offset>> read_committed(broker::replication::partition& replica) {
    std::vector<offset> found;
    for (auto at = replica.log().start_offset(); at < replica.last_stable_offset();) {
        auto fetched = replica.fetch(
            {.from = at, .max_bytes = 2000, .at_least_one_batch = true, .committed_only = true});
        base::bytes data(fetched ? fetched->slice.length : 0);
        if (data.empty() || !fetched->slice.read(data)) return std::nullopt;
        at = filter_aborted(data, std::move(fetched->aborted), found).value_or(at);
    }
    return found;
}

// The offset of the newest value of each key.
std::map<std::string, offset> table_of(const std::vector<offset>& offsets, const history& in) {
    std::map<std::string, offset> table;
    for (const auto at : offsets) {
        const auto& batch = in.batches.at(at);
        table[batch.key] = at;
        if (!batch.value) table.erase(batch.key);
    }
    return table;
}

std::string producer_difference(const broker::log::producer_state& known, const history& expected) {
    std::map<broker::producer_id, std::pair<broker::producer_epoch, std::int32_t>> newest;
    for (const auto& [producer, next] : expected.sequences)
        newest[producer.first] = {producer.second, next};
    for (const auto& [id, last] : newest) {
        const auto found = known.find(id);
        // A marker may have raised the epoch.
        if (found.epoch > last.first) continue;
        if (found.epoch == last.first && found.last_sequence + 1 == last.second) continue;
        return fmt::format("has the wrong epoch or sequence number for producer {}", id);
    }
    return {};
}

}  // namespace

std::optional<offset> filter_aborted(base::bytes_view batches,
                                     std::vector<broker::log::aborted_transaction> aborted,
                                     std::vector<offset>& shown) {
    std::optional<offset> end;
    std::set<broker::producer_id> aborting;
    while (const auto batch = batch_view::parse(batches)) {
        batches = batches.subspan(batch->size());
        end = batch->next_offset();
        std::erase_if(aborted, [&](const auto& each) {
            if (each.first < *end) aborting.insert(each.producer);
            return each.first < *end;
        });
        if (batch->is_control()) {
            const auto marker = broker::log::marker_in(*batch);
            if (marker && !marker->commits) aborting.erase(batch->producer_id());
            continue;
        }
        const bool is_aborted =
            batch->is_transactional() && aborting.contains(batch->producer_id());
        if (!is_aborted && batch->count() > 0) shown.push_back(batch->base_offset());
    }
    return end;
}

std::vector<offset> history::visible() const {
    std::vector<offset> found;
    std::map<broker::producer_id, std::vector<offset>> open;
    for (const auto& [at, batch] : batches) {
        if (!batch.commits) {
            (batch.is_transactional ? open[batch.producer] : found).push_back(at);
            continue;
        }
        const auto ended = std::exchange(open[batch.producer], {});
        if (*batch.commits) found.insert(found.end(), ended.begin(), ended.end());
    }
    std::ranges::sort(found);
    return found;
}

std::string difference(broker::replication::partition& replica, const history& expected) {
    if (expected.has_holes) return {};
    const auto read = read_committed(replica);
    if (!read) return "cannot be read";
    auto wanted = expected.visible();
    std::erase_if(wanted, [&](offset at) { return at < replica.log().start_offset(); });
    if (!std::ranges::includes(wanted, *read)) return "shows aborted records";
    if (!expected.was_compacted && *read != wanted) return "hides committed records";
    if (table_of(*read, expected) != table_of(wanted, expected)) {
        return "has the wrong value for a key";
    }
    if (expected.was_trimmed || expected.was_compacted) return {};
    return producer_difference(replica.log().producers(), expected);
}

}  // namespace weir::sim
