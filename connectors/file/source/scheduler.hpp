// scheduler: decides which followed file is read next, and which files are open. Files take turns,
// and a generation waits for the older ones of its log. Owned by the tracker.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "connect/sdk/host.hpp"
#include "connectors/file/source/catalog.hpp"
#include "connectors/file/source/position_outbox.hpp"
#include "connectors/file/source/reader.hpp"
#include "connectors/file/source/tracked.hpp"

namespace weir::connectors::file {

struct tracker_counts {
    std::uint64_t rotations = 0;
    std::uint64_t truncations = 0;
    std::uint64_t lost_bytes = 0;
    std::uint64_t failures = 0;
};

// The generations of one log, oldest first.
using log_files = std::vector<tracked*>;

class scheduler {
  public:
    // The parts of the tracker that reading uses.
    struct context {
        catalog& names;
        const std::unordered_map<std::string, log_files>& logs;
        position_outbox& outbox;
        tracker_counts& counts;
        std::function<void()> scan;  // lists all directories again
    };

    scheduler(const settings_of_source& settings, sdk::host host, batch& into, context shared);

    void queue(tracked& file);
    // Reads what is queued until the batch is full.
    void read(steady_time now);
    // Queues the files whose wait is over, and closes deleted files that are idle.
    void check(steady_time now);
    // When check() has something to do; `latest` if that is earlier.
    steady_time next_due(steady_time now, steady_time latest) const;

    bool open(tracked& file);
    void close(tracked& file);
    // Closes a file that no longer has the delivered content.
    void truncated(tracked& file);
    // A file without a name in the watched directories is polled, because no notice reports it.
    void add_unlisted(tracked& file) { unlisted_.push_back(&file); }
    void clear_unlisted() { unlisted_.clear(); }
    // Must be called before a file is destroyed.
    void forget(tracked& file);

    bool has_work() const { return !ready_.empty(); }
    const std::list<tracked*>& open_files() const { return open_; }
    std::size_t waiting() const { return waiting_.size(); }
    const read_counts& lines() const { return reader_.counts(); }

  private:
    bool must_spare_descriptors();
    void make_room();
    bool learn_format(tracked& file);
    bool read_one(tracked& file, steady_time now);
    read_result read_lines(tracked& file, const std::optional<file_facts>& facts, steady_time now,
                           const log_files& next);
    void at_end(tracked& file, steady_time now);
    void failed(tracked& file, const std::string& why);
    bool must_wait(const tracked& file) const;
    void check_waiting();
    void check_unlisted(steady_time now);

    // scheduler_rest.cpp
    rest_plan plan_of(const tracked& file, steady_time now) const;
    unfinished how_unfinished(const tracked& file, steady_time now) const;
    void note_growth(tracked& file, const std::optional<file_facts>& facts, steady_time now);
    log_files open_successors(const tracked& file, steady_time now);
    void report_lines(tracked& file, const read_counts& before);
    void check_resting(steady_time now);

    const settings_of_source& settings_;
    sdk::host host_;
    catalog& catalog_;
    const std::unordered_map<std::string, log_files>& logs_;
    position_outbox& outbox_;
    tracker_counts& counts_;
    std::function<void()> scan_;
    reader reader_;
    std::deque<tracked*> ready_;
    std::vector<tracked*> waiting_;
    std::vector<tracked*> resting_;
    std::vector<tracked*> unlisted_;
    std::list<tracked*> open_;  // the one used last in front
    steady_time next_look_at_unlisted_ = {};
    bool has_warned_of_descriptors_ = false;
};

// Reads the delivered part of an open file's head, and puts its hash into the position.
void load_head(tracked& file);

}  // namespace weir::connectors::file
