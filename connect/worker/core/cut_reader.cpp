#include "connect/worker/core/cut_reader.hpp"

#include <algorithm>

namespace weir::connect::worker::core {
namespace {

// Beyond it, further cuts extend the last step up to a stop; beyond twice as many, in any case.
constexpr std::size_t queued_ends_max = 20'000;
constexpr std::int64_t stop_interval_us = 1'000'000;

bool covers(const partition_offsets& offsets, const partition_offsets& others) {
    return std::ranges::all_of(
        others, [&](const auto& each) { return offset_in(offsets, each.first) >= each.second; });
}

std::size_t size_of(const input_step& step) {
    return std::max<std::size_t>(step.ends.size(), 1);
}

}  // namespace

void cut_reader::catch_up() {
    is_catching_up_ = true;
    reads_first_cuts_ = true;
    wanted_ = query::none;
    ends_.marks.reset();
    ends_.cuts_mark.reset();
    unnamed_.reset();
}

void cut_reader::set_policy(policy wanted) {
    policy_ = std::move(wanted);
    aligner_.set_aligns(policy_.aligns);
}

void cut_reader::on_cut(cut_record record) {
    // A cut and its transaction marker take two offsets.
    if (record.offset > gapless_offset_ || !record.content) may_lack_cuts_ = true;
    gapless_offset_ += 2;
    const auto [known, is_first] = writers_.try_emplace(record.writer);
    const bool follows_gap =
        is_first || !record.content || record.content->n - 1 != known->second.n;
    if (follows_gap) {
        if (may_lack_cuts_) named_.clear();
        catch_up();
    }
    if (!record.content) {
        forget_writer(record.writer);
        writers_.erase(known);
        return collect_loading();
    }
    auto& now = *record.content;
    const bool names_input = !now.ends.empty() || !now.loading.empty();
    if (names_input && !std::exchange(has_tables_, true)) catch_up();
    // Compaction has removed a cut of a source.
    if (now.moment.offset > history().end() && !is_catching_up_) catch_up();
    note_ends(known->second, now);
    if (is_catching_up_) {
        if (cuts_end_ > 0) raise_offsets(ends_.live, now.ends);
        if (ends_.marks || record.is_recent) raise_offsets(ends_.gathered, now.ends);
    } else {
        raise_offsets(covered_, now.ends);
    }
    auto ends = std::exchange(now.ends, {});
    const auto before = std::exchange(known->second, now);
    now.ends = std::move(ends);
    if (before.outputs != now.outputs) {
        forget_writer(record.writer);
        collect_loading();  // the view of an earlier release has counted as a source
    }
    if (record.is_of_transform) {
        on_transform_cut(std::move(record));
    } else {
        has_captured_input_ |= names_input;
        on_source_cut(std::move(record), before, follows_gap);
    }
}

void cut_reader::on_source_cut(cut_record record, const cut& before, bool follows_gap) {
    auto& now = *record.content;
    // A load begins when rows have changed without records, so results that follow them are behind.
    auto& loading = all_loading_[record.writer];
    for (const auto& each : record.loading) {
        if (!std::ranges::binary_search(loading, each)) add_topic(record.written, each);
    }
    loading = std::move(record.loading);
    aligner_.history().add(
        {.offset = record.offset,
         .topics = std::move(record.written),
         .follows_gap = follows_gap,
         .is_stop = now.time_us / stop_interval_us != before.time_us / stop_interval_us});
    const bool changes_loading =
        before.loading != now.loading || before.unfinished != now.unfinished;
    if (changes_loading) collect_loading();
    if (is_catching_up_ || (!changes_loading && now.ends.empty())) return;
    const auto moment = history().end();
    aligner_.add(cut_aligner::sources, {.ends = std::move(now.ends),
                                        .loading = loading_,
                                        .unfinished = unfinished_,
                                        .moment = moment,
                                        .covers = {record.offset, moment}});
    align(false);
}

void cut_reader::on_transform_cut(cut_record record) {
    auto& now = *record.content;
    for (const auto& topic : record.written)
        results_[topic] = record.writer;
    if (now.outputs.empty()) return;
    for (const auto& topic : now.outputs) {
        // The former writer may be gone without a tombstone, for example after a new `group`.
        const auto former = std::exchange(transforms_[topic], record.writer);
        if (!former.empty() && former != record.writer) aligner_.release(former);
    }
    if (is_catching_up_) return aligner_.history().watch(now.moment.inputs);
    auto entry = entry_of_transform(now);
    entry.ends = std::move(now.ends);
    aligner_.add(record.writer, std::move(entry));
    align(false);
}

void cut_reader::forget_writer(const std::string& writer) {
    const auto is_its = [&](const auto& each) { return each.second == writer; };
    if (std::erase_if(transforms_, is_its) > 0) aligner_.release(writer);
}

const std::string* cut_reader::transform_of(const std::string& topic) const {
    const auto found = transforms_.find(topic);
    return found == transforms_.end() ? nullptr : &found->second;
}

cut_aligner::entry cut_reader::entry_of_transform(const cut& last) const {
    const auto shared = [](const topic_list& topics) {
        return topics.empty() ? no_topics() : std::make_shared<const topic_list>(topics);
    };
    // Transforms that read each other's outputs would wait for each other.
    const auto& inputs = last.moment.inputs;
    if (std::ranges::find_first_of(inputs, policy_.outputs) != inputs.end()) return {};
    return {.loading = shared(last.loading),
            .unfinished = shared(last.unfinished),
            .inputs = shared(inputs),
            .moment = last.moment.offset,
            .is_partial = last.moment.is_partial};
}

const cut* cut_reader::awaited_transform() const {
    const auto* writer = aligner_.awaited();
    const auto found = writer == nullptr ? writers_.end() : writers_.find(*writer);
    return found == writers_.end() || found->second.outputs.empty() ? nullptr : &found->second;
}

const cut* cut_reader::cause_of_wait(const cut& awaited) const {
    const cut* out = nullptr;
    for (const auto& topic : awaited.moment.inputs) {
        const auto writer = results_.find(topic);
        const auto found =
            writer == results_.end() ? writers_.end() : writers_.find(writer->second);
        if (found == writers_.end()) continue;
        const auto& [offset, inputs, is_partial] = found->second.moment;
        const bool is_behind = history().has_changed(inputs, {offset, history().end()}) &&
                               !history().has_changed(inputs, {awaited.moment.offset, offset});
        if (inputs.empty() || !(is_behind || is_partial)) continue;
        if (out == nullptr || inputs.size() < out->moment.inputs.size()) out = &found->second;
    }
    return out;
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
            if (!last.outputs.empty()) continue;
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
    if (offset > gapless_offset_) may_lack_cuts_ = true;
    // Input that has never had a cut needs no marks, so its backlog is not one step.
    wanted_ = has_tables_ || may_lack_cuts_ ? query::input_marks : query::cuts_mark;
}

void cut_reader::on_unnamed(unnamed_records records) {
    if (is_asking() || !has_begun()) return;
    unnamed_ = std::move(records);
    wanted_ = query::cuts_mark;
}

void cut_reader::on_input_marks(partition_offsets marks) {
    for (auto& [partition, mark] : marks) {
        // A leader that has been replaced reports a mark that is too low.
        mark = std::max(mark, offset_in(ends_.live, partition));
        // An older cut may name a higher offset because the topic was recreated since.
        ends_.gathered[partition] = mark;
        const bool is_unknown = may_lack_cuts_ && !is_named(partition);
        if (is_unknown || loaded_from(partition) > mark) loaded_from_[partition] = mark;
    }
    ends_.marks = std::move(marks);
    wanted_ = query::stable_offsets;
}

void cut_reader::on_stable_offsets(const partition_offsets& offsets) {
    if (ends_.marks && covers(offsets, *ends_.marks)) wanted_ = query::cuts_mark;
}

void cut_reader::on_cuts_mark(std::int64_t mark) {
    if (mark < cuts_end_) return;  // from a replaced leader
    ends_.cuts_mark = mark;
    wanted_ = query::none;
    conclude();
}

void cut_reader::conclude() {
    if (!ends_.cuts_mark || cuts_end_ < *ends_.cuts_mark) return;
    ends_.cuts_mark.reset();
    if (!unnamed_) return end_catch_up();
    note_uncut_results(unnamed_->plain);
    note_uncut_results(unnamed_->ordered);
    align(false);
    if (!covers(covered_, unnamed_->ordered)) {
        // The merge also needs the records that other partitions have not delivered yet.
        has_tables_ = true;
        return catch_up();
    }
    if (!covers(covered_, unnamed_->plain)) {
        raise_offsets(covered_, unnamed_->plain);
        auto step = aligner_.current();
        step.ends = std::move(unnamed_->plain);
        step.is_divisible = true;
        add_step(std::move(step));
    }
    unnamed_.reset();
}

// A reset deletes rows after a partial cut, and they belong to the next one. In any other case the
// transform has ceased to write cuts, and must not be waited for.
void cut_reader::note_uncut_results(const partition_offsets& ends) {
    for (const auto& [partition, end] : ends) {
        const auto* writer = transform_of(partition.first);
        if (writer == nullptr || end <= covered(partition)) continue;
        auto entry = entry_of_transform(writers_.at(*writer));
        if (!entry.is_partial) {
            forget_writer(std::string(*writer));
            continue;
        }
        raise_offset(covered_, partition, end);
        entry.ends[partition] = end;
        aligner_.add(*writer, std::move(entry));
    }
}

// Each lane gets one entry, which ends at its last cut.
void cut_reader::end_catch_up() {
    is_catching_up_ = false;
    ends_.live.clear();
    raise_offsets(covered_, ends_.gathered);
    std::map<std::string, cut_aligner::entry> entries;
    for (const auto& [topic, writer] : transforms_)
        entries.try_emplace(writer, entry_of_transform(writers_.at(writer)));
    auto& sources = entries[cut_aligner::sources];
    sources = {.loading = loading_, .unfinished = unfinished_, .covers = {0, history().end()}};
    for (const auto& [partition, end] : std::exchange(ends_.gathered, {})) {
        const auto* writer = transform_of(partition.first);
        (writer != nullptr ? entries[*writer] : sources).ends[partition] = end;
        const bool may_be_captured = has_captured_input_ || may_lack_cuts_;
        if (writer == nullptr && end > 0 && may_be_captured) sources.moment = history().end();
    }
    for (auto& [writer, entry] : entries)
        aligner_.add(writer, std::move(entry));
    align(true);
}

void cut_reader::align(bool needs_step) {
    for (;;) {
        const auto before = aligner_.current();
        needs_step |= !has_begun();
        auto step = aligner_.take();
        if (!step) return;
        const bool changes_lists =
            step->loading != before.loading || step->unfinished != before.unfinished;
        const bool is_needed = needs_step || changes_lists || !policy_.outputs.empty();
        if (is_needed || !step->ends.empty()) add_step(std::move(*step));
        needs_step = false;
    }
}

void cut_reader::add_step(input_step step) {
    if (queued_ends_ < (step.follows_stop ? 2 : 1) * queued_ends_max) {
        queued_ends_ += size_of(step);
        return steps_.push_back(std::move(step));
    }
    queued_ends_ -= size_of(steps_.back());
    join_steps(steps_.back(), std::move(step));
    queued_ends_ += size_of(steps_.back());
}

input_step cut_reader::take_step() {
    auto out = std::move(steps_.front());
    steps_.pop_front();
    queued_ends_ -= size_of(out);
    return out;
}

}  // namespace weir::connect::worker::core
