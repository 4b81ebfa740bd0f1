// cut_reader: turns the records of weir-cuts into steps: offsets up to which a reader takes its
// input before it commits. Pure.
//
// A cut that follows its predecessor is a step. At the start and after a gap, the reader catches
// up:
//   (a) read weir-cuts to its end;
//   (b) get the high watermarks of the input, and wait until no transaction is open below them;
//   (c) get the high watermark of weir-cuts, and add all cuts up to it to the step.
// A transaction with a missing cut lies below the marks of (b), and one with a record below those
// marks has its cut below the mark of (c). Step (c) alone also shows that a record has no cut.
//
// Invariant: the steps so far cover whole transactions of each writer, and no transaction without
// those before it. This holds for partitions that only one writer of cuts writes.
#pragma once

#include <deque>
#include <memory>

#include "connect/worker/core/cut_format.hpp"

namespace weir::connect::worker::core {

struct input_step {
    partition_offsets ends = {};
    std::shared_ptr<const topic_list> loading = {};  // after the step
    bool is_divisible = false;  // its records have no cuts, so a commit may follow any of them
    std::shared_ptr<const topic_list> unfinished = {};  // after the step
};

class cut_reader {
  public:
    struct cut_record {
        std::int64_t offset = 0;
        std::string writer;
        // Restricted to the reader's input. Nothing for a tombstone or an unreadable record.
        std::optional<cut> content;
        // It may name topics that the cluster does not list yet, rather than deleted ones.
        bool is_recent = false;
    };
    void on_cut(cut_record record);
    // All cuts below `offset` were passed, and the topic had no later one. A position in the middle
    // would not do: only a later cut shows that compaction removed an earlier one.
    void on_cuts_end(std::int64_t offset);
    // Committed records were fetched up to these offsets, beyond covered(). Those in `ordered` have
    // order headers. Ignored while is_asking().
    struct unnamed_records {
        partition_offsets plain = {};
        partition_offsets ordered = {};
    };
    void on_unnamed(unnamed_records records);
    void catch_up();
    // Makes the backlog one step even if the input has never had a cut.
    void expect_tables() { has_tables_ = true; }

    // What to ask the cluster. Pass the answer before any other event, or ask again later.
    enum class query : std::uint8_t { none, input_marks, stable_offsets, cuts_mark };
    query wanted() const { return wanted_; }
    void on_input_marks(partition_offsets marks);
    void on_stable_offsets(const partition_offsets& offsets);
    void on_cuts_mark(std::int64_t mark);

    // Null if there is none.
    const input_step* next_step() const { return steps_.empty() ? nullptr : &steps_.front(); }
    input_step take_step();

    bool is_asking() const { return is_catching_up_ || unnamed_; }
    bool is_catching_up() const { return is_catching_up_; }
    bool has_read_cuts() const { return cuts_end_ >= 0; }
    bool knows(const std::string& writer) const { return writers_.contains(writer); }
    bool is_named(const partition_name& partition) const { return named_.contains(partition); }
    // The steps so far end here.
    std::int64_t covered(const partition_name& of) const { return offset_in(covered_, of); }
    // The topic was not loading when the records from this offset on were written.
    std::int64_t loaded_from(const partition_name& of) const { return offset_in(loaded_from_, of); }

  private:
    void note_ends(const cut& before, const cut& now);
    void collect_loading();
    void conclude();
    void add_step(partition_offsets ends, bool is_divisible);

    std::map<std::string, cut> writers_;  // the last cut of each, without ends
    std::shared_ptr<const topic_list> loading_ = std::make_shared<topic_list>();
    std::shared_ptr<const topic_list> unfinished_ = loading_;
    std::deque<input_step> steps_;
    std::size_t queued_ends_ = 0;
    partition_offsets covered_;
    partition_offsets named_;  // since cuts were last missing
    partition_offsets loaded_from_;
    std::int64_t cut_count_ = 0;
    std::int64_t cuts_end_ = -1;
    bool may_lack_cuts_ = false;
    bool has_tables_ = false;

    bool is_catching_up_ = true;
    bool reads_first_cuts_ = true;  // (a)
    query wanted_ = query::none;
    std::optional<partition_offsets> marks_;  // (b)
    std::optional<std::int64_t> cuts_mark_;   // (c)
    partition_offsets gathered_;              // the ends of the catch-up step
    partition_offsets live_ends_;             // of its cuts that are younger than this reader
    std::optional<unnamed_records> unnamed_;
};

}  // namespace weir::connect::worker::core
