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
// The cuts of several writers wait in a cut_aligner until they show the same moment.
//
// Invariant: the steps so far cover whole transactions of each writer, and no transaction without
// those before it. This holds for partitions that only one writer of cuts writes.
#pragma once

#include "connect/worker/core/cut_aligner.hpp"

namespace weir::connect::worker::core {

class cut_reader {
  public:
    struct cut_record {
        std::int64_t offset = 0;
        std::string writer;
        // Restricted to the reader's input. Nothing for a tombstone or an unreadable record.
        std::optional<cut> content;
        // It may name topics that the cluster does not list yet, rather than deleted ones.
        bool is_recent = false;
        bool is_of_transform = false;
        topic_list written = {};  // the topics of `ends` or `outputs`, without that restriction
        topic_list loading = {};  // likewise
    };
    void on_cut(cut_record record);
    // A record that shares its transaction with a cut.
    void on_list() { ++gapless_offset_; }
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

    struct policy {
        bool aligns = true;
        // Of a transform, which needs a step even if only the moment changes.
        topic_list outputs = {};
    };
    void set_policy(policy wanted);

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
    // Whether a source has named an input in a cut.
    bool has_captured_input() const { return has_captured_input_; }
    bool has_begun() const { return aligner_.has_begun(); }
    // Of the latest step.
    std::optional<std::int64_t> moment() const { return aligner_.current().moment; }
    // The last cut of the transform that the next step waits for; null if there is none.
    const cut* awaited_transform() const;
    // That of the first transform before it that has not advanced either; null if there is none.
    const cut* cause_of_wait(const cut& awaited) const;
    const source_cuts& history() const { return aligner_.history(); }
    // The steps so far, and the cuts that wait for others, end here.
    std::int64_t covered(const partition_name& of) const { return offset_in(covered_, of); }
    // The topic was not loading when the records from this offset on were written.
    std::int64_t loaded_from(const partition_name& of) const { return offset_in(loaded_from_, of); }

  private:
    void note_ends(const cut& before, const cut& now);
    void on_source_cut(cut_record record, const cut& before, bool follows_gap);
    void on_transform_cut(cut_record record);
    void forget_writer(const std::string& writer);
    const std::string* transform_of(const std::string& topic) const;
    cut_aligner::entry entry_of_transform(const cut& last) const;
    void collect_loading();
    void conclude();
    void note_uncut_results(const partition_offsets& ends);
    void end_catch_up();
    void align(bool needs_step);
    void add_step(input_step step);

    std::map<std::string, cut> writers_;             // the last cut of each, without ends
    std::map<std::string, std::string> transforms_;  // the writer of each input that has one
    std::map<std::string, std::string> results_;     // and of any other topic
    std::map<std::string, topic_list> all_loading_;  // by source, also of other readers' topics
    shared_topics loading_ = no_topics();            // of the sources
    shared_topics unfinished_ = no_topics();
    policy policy_;
    cut_aligner aligner_;
    std::deque<input_step> steps_;
    std::size_t queued_ends_ = 0;
    partition_offsets covered_;
    partition_offsets named_;  // since cuts were last missing
    partition_offsets loaded_from_;
    std::int64_t gapless_offset_ = 0;  // of the next record, if none is missing
    std::int64_t cuts_end_ = -1;
    bool may_lack_cuts_ = false;
    bool has_tables_ = false;
    bool has_captured_input_ = false;

    bool is_catching_up_ = true;
    bool reads_first_cuts_ = true;  // (a)
    query wanted_ = query::none;
    struct catch_up_ends {
        std::optional<partition_offsets> marks;  // (b)
        std::optional<std::int64_t> cuts_mark;   // (c)
        partition_offsets gathered;              // of the catch-up step
        partition_offsets live;                  // of its cuts that are younger than this reader
    } ends_;
    std::optional<unnamed_records> unnamed_;
};

}  // namespace weir::connect::worker::core
