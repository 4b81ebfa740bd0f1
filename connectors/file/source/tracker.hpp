// tracker: the files that are followed, and which file continues from which position. Its scheduler
// reads them. Owned by the task.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "connect/sdk/host.hpp"
#include "connectors/file/source/catalog.hpp"
#include "connectors/file/source/content.hpp"
#include "connectors/file/source/position_outbox.hpp"
#include "connectors/file/source/scheduler.hpp"
#include "connectors/file/source/tracked.hpp"

namespace weir::connectors::file {

class tracker {
  public:
    tracker(const settings_of_source& settings, sdk::host host, batch& into);

    // Positions that were committed, before the first round.
    void adopt(const std::vector<position>& positions, const std::vector<watch_mark>& marks);
    // Partitions and offsets in turn, which precede the next positions.
    void store_first(std::vector<std::string> texts) { outbox_.store_first(std::move(texts)); }
    // Takes notices, lists again when it is time, decides anew when files came or went, and queues
    // what has grown.
    void look(steady_time now);
    // Reads what is queued until the batch is full.
    void read(steady_time now) { scheduler_.read(now); }

    bool has_work() const { return scheduler_.has_work(); }
    // When something is due without a notice.
    steady_time next_due(steady_time now) const;
    watcher& watch() { return catalog_.watch(); }

    // Positions for the host since the last call; the texts live until the next one.
    std::span<const weir_position> take_positions() { return outbox_.take(); }
    bool has_positions() const { return !outbox_.empty(); }

    const tracker_counts& counts() const { return counts_; }
    const read_counts& lines() const { return scheduler_.lines(); }
    std::size_t open_files() const { return scheduler_.open_files().size(); }
    std::size_t files() const { return files_.size(); }
    std::size_t waiting() const { return scheduler_.waiting(); }
    std::uint64_t lag_bytes() const;
    // Why some files cannot be read now; empty if all can.
    std::string problem() const;

  private:
    bool is_of_another(const position& at) const;
    void take_apart(tracked& file);
    void detect_moved_data(const std::vector<watch_mark>& marks);
    void relocate(const std::vector<seen_file>& files);
    void look_at_current();
    void scan_and_queue();
    void complete_catalog();
    bool must_postpone(std::string shortage, steady_time now);
    void decide(steady_time now);
    std::vector<seen_file> list_files(std::vector<catalog_entry*>& entries);
    std::vector<seen_file> settle_files(std::vector<catalog_entry*>& entries);
    void reassign(tracked& file, const std::string& log);
    void keep(tracked& file, const seen_file& seen, catalog_entry* entry, steady_time now);
    void move(tracked& file, const seen_file& seen, catalog_entry* entry, bool spent,
              steady_time now);
    void begin(seen_file seen, catalog_entry* entry, const tracked* before, steady_time now);
    void begin_at_end(tracked& file, const seen_file& seen);
    std::size_t hole_of(const seen_file& seen) const;
    void make_room(log_files& all, std::uint64_t generation);
    bool is_read_anew(const position& at, const std::vector<seen_file>& begun);
    void lose(tracked& file, const std::vector<seen_file>& begun, steady_time now);
    bool is_unwatched(const position& at);
    void forget_gone(steady_time now);
    void forget(tracked& file);
    void sort_into_log(tracked& file);
    void leave_log(const tracked& file);

    // tracker_links.cpp
    void adopt_link_mark(const std::vector<position>& positions);
    void scan(const std::function<void(catalog_entry&)>& grown);
    void move_to_links();

    const settings_of_source& settings_;
    sdk::host host_;
    catalog catalog_;
    disk_content content_;
    std::map<std::string, std::unique_ptr<tracked>> files_;  // by id
    std::unordered_map<std::string, log_files> logs_;
    position_outbox outbox_;
    tracker_counts counts_;
    scheduler scheduler_;
    std::unordered_set<std::string> held_logs_;  // which have a file that may be a copy
    steady_time held_due_ = {};                  // when to look at them again, changed or not
    std::vector<tracked*> made_anew_;  // compressed files that are shorter than what was read
    // Of the files that positions had before the decision that is under way: how far they were
    // read, and whether they were seen truncated.
    std::map<std::pair<std::uint64_t, std::uint64_t>, std::pair<position, bool>> before_;
    std::optional<watch_mark> link_mark_;   // stored when the first link is found
    std::optional<watch_mark> moved_mark_;  // stored with the relocated positions
    bool very_first_ = true;                // there were no positions at all
    bool first_round_ = true;
    std::string shortage_;  // why the last decision was postponed
    std::uint64_t drawn_ = 0;
    std::uint64_t files_drawn_ = 0;
    steady_time next_scan_ = {};
};

}  // namespace weir::connectors::file
