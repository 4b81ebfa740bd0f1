#include "cli/verbs/sql/cut_timeline.hpp"

#include <algorithm>
#include <ranges>

namespace weir::cli::verbs {
namespace {

constexpr std::size_t kept_heads_max = 64;
constexpr std::size_t kept_records_max = 4;

}  // namespace

std::uint32_t past_cut::id_of(std::string_view topic) const {
    const auto found = head->topic_ids.find(topic);
    return found == head->topic_ids.end() ? 0 : found->second;
}

void cut_timeline::restrict_to(cuts::topic_list topics) {
    topics_ = std::move(topics);
    unpacked_.clear();
}

std::shared_ptr<const cuts::history_head> cut_timeline::head(std::size_t record) {
    if (const auto found = heads_.find(record); found != heads_.end()) return found->second;
    if (heads_.size() >= kept_heads_max) heads_.clear();
    auto unpacked = cuts::unpack_head(records_[record].value);
    is_damaged_ |= !unpacked;
    return heads_[record] = std::make_shared<const cuts::history_head>(
               std::move(unpacked).value_or(cuts::history_head()));
}

bool cut_timeline::is_recent(const past_cut& cut) const {
    return std::ranges::any_of(recent_,
                               [&](auto& each) { return each.content.n == cut.content.n; });
}

past_cut cut_timeline::first_of(std::size_t record) {
    const auto of = head(record);
    past_cut out{
        .record = record, .offset = of->last.offset, .content = of->last.content, .head = of};
    std::erase_if(out.content.ends, [this](const auto& each) {
        return !std::ranges::binary_search(topics_, each.first.first);
    });
    return out;
}

// The next record lists the cuts that have followed. After a crash, only weir-cuts may have them.
const std::vector<past_cut>& cut_timeline::cuts_of(std::size_t record) {
    if (const auto found = unpacked_.find(record); found != unpacked_.end()) return found->second;
    if (unpacked_.size() >= kept_records_max) unpacked_.clear();
    auto& out = unpacked_[record] = {first_of(record)};
    const bool is_last = record + 1 == records_.size();
    const auto next_n = is_last ? -1 : head(record + 1)->last.content.n;
    const auto append = [&](const std::vector<cuts::placed_cut>& candidates) {
        for (const auto& [offset, content] : candidates) {
            if (content.n - 1 != out.back().content.n || content.n == next_n) continue;
            auto added = out.back();
            ++added.index;
            added.offset = offset;
            auto ends = std::exchange(added.content, content).ends;
            for (const auto& [partition, end] : content.ends) {
                if (std::ranges::binary_search(topics_, partition.first)) ends[partition] = end;
            }
            added.content.ends = std::move(ends);
            out.push_back(std::move(added));
        }
    };
    const auto listed = cuts::unpack_cuts(is_last ? "" : records_[record + 1].header);
    is_damaged_ |= !listed;
    if (listed) append(*listed);
    append(recent_);
    return out;
}

std::optional<past_cut> cut_timeline::last(const std::function<bool(const past_cut&)>& is_early) {
    const auto numbers = std::views::iota(std::size_t{0}, records_.size());
    const auto later =
        std::ranges::partition_point(numbers, [&](auto each) { return is_early(first_of(each)); });
    if (later == numbers.begin()) return std::nullopt;
    const auto& all = cuts_of(*std::ranges::prev(later));
    return *std::prev(std::ranges::find_if_not(all, is_early));
}

std::optional<past_cut> cut_timeline::next(const past_cut& after) {
    const auto& all = cuts_of(after.record);
    if (after.index + 1 < all.size()) return all[after.index + 1];
    if (after.record + 1 == records_.size()) return std::nullopt;
    return first_of(after.record + 1);
}

std::optional<past_cut> cut_timeline::previous(const past_cut& before) {
    if (before.index > 0) return cuts_of(before.record)[before.index - 1];
    if (before.record == 0) return std::nullopt;
    return cuts_of(before.record - 1).back();
}

}  // namespace weir::cli::verbs
