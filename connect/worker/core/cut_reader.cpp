#include "connect/worker/core/cut_reader.hpp"

#include <algorithm>

namespace weir::connect::worker::core {
namespace {

// Beyond it, further cuts extend the last step.
constexpr std::size_t queued_ends_max = 20'000;

bool covers(const partition_offsets& offsets, const partition_offsets& others) {
    return std::ranges::all_of(
        others, [&](const auto& each) { return offset_in(offsets, each.first) >= each.second; });
}

}  // namespace

void cut_reader::catch_up() {
    is_catching_up_ = true;
    reads_first_cuts_ = true;
    wanted_ = query::none;
    marks_.reset();
    cuts_mark_.reset();
    unnamed_.reset();
}

void cut_reader::on_cut(cut_record record) {
    // A cut and its transaction marker take two offsets.
    if (record.offset > 2 * cut_count_++ || !record.content) may_lack_cuts_ = true;
    const auto [known, is_first] = writers_.try_emplace(std::move(record.writer));
    auto& before = known->second;
    if (is_first || !record.content || record.content->n - 1 != before.n) {
        if (may_lack_cuts_) named_.clear();
        catch_up();
    }
    if (!record.content) {
        writers_.erase(known);
        return collect_loading();
    }
    auto& now = *record.content;
    const bool names_input = !now.ends.empty() || !now.loading.empty();
    if (names_input && !std::exchange(has_tables_, true)) catch_up();
    note_ends(before, now);
    before.n = now.n;
    const bool changes_loading =
        before.loading != now.loading || before.unfinished != now.unfinished;
    if (changes_loading) {
        before.loading = std::move(now.loading);
        before.unfinished = std::move(now.unfinished);
        collect_loading();
    }
    if (is_catching_up_) {
        if (cuts_end_ > 0) raise_offsets(live_ends_, now.ends);
        if (marks_ || record.is_recent) raise_offsets(gathered_, now.ends);
    } else if (changes_loading || !now.ends.empty()) {
        add_step(std::move(now.ends), false);
    }
}

void cut_reader::note_ends(const cut& before, const cut& now) {
    for (const auto& [partition, end] : now.ends) {
        const bool is_unknown = is_catching_up_ && may_lack_cuts_ && !is_named(partition);
        if (is_unknown || std::ranges::binary_search(before.loading, partition.first) ||
            std::ranges::binary_search(now.loading, partition.first)) {
            loaded_from_[partition] = end;
        }
        named_[partition] = end;
    }
}

void cut_reader::collect_loading() {
    const auto collect = [this](topic_list cut::* list) {
        auto all = std::make_shared<topic_list>();
        for (const auto& [writer, last] : writers_) {
            for (const auto& topic : last.*list)
                add_topic(*all, topic);
        }
        return all;
    };
    loading_ = collect(&cut::loading);
    unfinished_ = collect(&cut::unfinished);
}

void cut_reader::on_cuts_end(std::int64_t offset) {
    cuts_end_ = offset;
    if (!std::exchange(reads_first_cuts_, false)) return conclude();
    if (offset > 2 * cut_count_) may_lack_cuts_ = true;
    // Input that has never had a cut needs no marks, so its backlog is not one step.
    wanted_ = has_tables_ || may_lack_cuts_ ? query::input_marks : query::cuts_mark;
}

void cut_reader::on_unnamed(unnamed_records records) {
    if (is_asking()) return;
    unnamed_ = std::move(records);
    wanted_ = query::cuts_mark;
}

void cut_reader::on_input_marks(partition_offsets marks) {
    for (auto& [partition, mark] : marks) {
        // A leader that has been replaced reports a mark that is too low.
        mark = std::max(mark, offset_in(live_ends_, partition));
        // An older cut may name a higher offset because the topic was recreated since.
        gathered_[partition] = mark;
        const bool is_unknown = may_lack_cuts_ && !is_named(partition);
        if (is_unknown || loaded_from(partition) > mark) loaded_from_[partition] = mark;
    }
    marks_ = std::move(marks);
    wanted_ = query::stable_offsets;
}

void cut_reader::on_stable_offsets(const partition_offsets& offsets) {
    if (marks_ && covers(offsets, *marks_)) wanted_ = query::cuts_mark;
}

void cut_reader::on_cuts_mark(std::int64_t mark) {
    if (mark < cuts_end_) return;  // from a replaced leader
    cuts_mark_ = mark;
    wanted_ = query::none;
    conclude();
}

void cut_reader::conclude() {
    if (!cuts_mark_ || cuts_end_ < *cuts_mark_) return;
    cuts_mark_.reset();
    if (!unnamed_) {
        is_catching_up_ = false;
        live_ends_.clear();
        return add_step(std::exchange(gathered_, {}), false);
    }
    if (!covers(covered_, unnamed_->ordered)) {
        // The merge also needs the records that other partitions have not delivered yet.
        has_tables_ = true;
        return catch_up();
    }
    if (!covers(covered_, unnamed_->plain)) add_step(std::move(unnamed_->plain), true);
    unnamed_.reset();
}

void cut_reader::add_step(partition_offsets ends, bool is_divisible) {
    raise_offsets(covered_, ends);
    if (queued_ends_ < queued_ends_max) {
        queued_ends_ += ends.size();
        steps_.push_back({std::move(ends), loading_, is_divisible, unfinished_});
        return;
    }
    auto& last = steps_.back();
    queued_ends_ -= last.ends.size();
    raise_offsets(last.ends, ends);
    queued_ends_ += last.ends.size();
    last.loading = loading_;
    last.unfinished = unfinished_;
    last.is_divisible = last.is_divisible && is_divisible;
}

input_step cut_reader::take_step() {
    auto out = std::move(steps_.front());
    steps_.pop_front();
    queued_ends_ -= out.ends.size();
    return out;
}

}  // namespace weir::connect::worker::core
