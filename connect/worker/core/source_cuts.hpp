// source_cuts: which topics the recent cuts of sources have changed, and where their stops are.
// Pure. A moment is an offset of weir-cuts, and stands for the cuts of sources below it.
//
// Invariant: where cuts are missing or forgotten, a topic counts as changed.
#pragma once

#include <deque>

#include "connect/worker/core/cut_format.hpp"

namespace weir::connect::worker::core {

struct moment_range {
    std::int64_t from = 0;
    std::int64_t to = 0;
};

class source_cuts {
  public:
    struct entry {
        std::int64_t offset = 0;
        topic_list topics = {};
        bool follows_gap = false;
        bool is_stop = false;
    };
    void add(const entry& cut);
    // The moment after the latest cut.
    std::int64_t end() const { return end_; }

    bool has_changed(const topic_list& topics, moment_range between) const;
    // Whether a writer that moves through this range would skip a stop, or leave one.
    bool passes_stop(moment_range between) const;
    // Keeps all changes of these topics from now on. Of other topics only the latest is kept.
    void watch(const topic_list& topics);
    // No question will be about an earlier moment.
    void forget_before(std::int64_t moment) { needed_from_ = moment; }

  private:
    struct changes {
        std::deque<std::int64_t> earlier;
        std::int64_t latest = -1;
        std::int64_t forgotten = -1;  // the latest offset that is in neither
        bool is_watched = false;
    };

    std::map<std::string, changes, std::less<>> topics_;
    std::deque<std::int64_t> gaps_;
    std::deque<std::int64_t> stops_;
    std::int64_t end_ = 0;
    std::int64_t needed_from_ = 0;
};

// Updates the moment of a transform's last cut, unless it holds for `now` too. With `may_renew`, it
// then moves to the end of the history if it holds there. Returns whether a cut must be written.
bool advance_moment(cut_moment& written, cut_moment now, const source_cuts& history,
                    bool may_renew);

}  // namespace weir::connect::worker::core
