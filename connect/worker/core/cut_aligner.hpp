// cut_aligner: holds the cuts of a reader's inputs back until all inputs show the same moment of
// the database (../FORMAT.md). Pure.
//
// Each transform that writes an input has a lane of cuts, and all sources share one. A step takes
// the earliest waiting cut, and then as few further cuts as make the lanes agree.
//
// Invariant: it passes no moment that all lanes have without making a step there, unless a lane is
// so long that its cuts were joined.
#pragma once

#include <memory>
#include <optional>

#include "connect/worker/core/source_cuts.hpp"

namespace weir::connect::worker::core {

using shared_topics = std::shared_ptr<const topic_list>;

const shared_topics& no_topics();

struct input_step {
    partition_offsets ends = {};
    shared_topics loading = {};     // after the step
    bool is_divisible = false;      // its records have no cuts, so a commit may follow any of them
    shared_topics unfinished = {};  // after the step
    // What the inputs show after the step. Nothing if they differ, because they are not aligned.
    std::optional<std::int64_t> moment = {};
    shared_topics upstream = no_topics();  // from which transforms have computed the inputs
    bool follows_stop = false;             // a transform must commit before it begins the step
};

// Makes `into` end where `later` does.
void join_steps(input_step& into, input_step later);

class cut_aligner {
  public:
    // The lane of all sources.
    static inline const std::string sources;

    struct entry {
        partition_offsets ends = {};
        shared_topics loading = no_topics();
        shared_topics unfinished = no_topics();
        // Of a transform. If it is empty, the lane is not waited for.
        shared_topics inputs = no_topics();
        // In the lane of the sources, 0 as long as they have written no input.
        std::int64_t moment = 0;
        bool is_partial = false;
        // Of the sources: the moments before and after the entry.
        moment_range covers = {};
    };

    // Without alignment, each entry is a step at once.
    void set_aligns(bool aligns) { aligns_ = aligns; }
    void add(const std::string& writer, entry added);
    // Stops waiting for the writer, until its next entry.
    void release(const std::string& writer);
    std::optional<input_step> take();

    // The writer whose next cut the last take() has lacked; null if there is none.
    const std::string* awaited() const { return awaited_; }
    bool has_begun() const { return has_begun_; }
    // As of the latest step.
    const input_step& current() const { return current_; }
    source_cuts& history() { return history_; }
    const source_cuts& history() const { return history_; }

  private:
    struct lane {
        std::deque<entry> waiting;
        std::size_t waiting_ends = 0;
        entry taken;
        bool has_begun = false;
        std::size_t wanted = 0;  // within take(): the entries that the step needs

        const entry& last() const { return wanted == 0 ? taken : waiting[wanted - 1]; }
    };
    struct agreement {
        std::int64_t moment = unknown_moment;
        std::size_t lane_count = 0;  // that have a moment
        bool has_transform = false;
    };

    void shorten(lane& of) const;
    bool want_earliest();
    agreement target() const;
    bool is_behind(const std::string& writer, const lane& of, const agreement& wanted) const;
    bool want_agreement();
    void collect_lists();

    std::map<std::string, lane> lanes_;
    source_cuts history_;
    input_step current_{.loading = no_topics(), .unfinished = no_topics()};
    const std::string* awaited_ = nullptr;
    bool has_begun_ = false;
    bool aligns_ = true;
};

}  // namespace weir::connect::worker::core
