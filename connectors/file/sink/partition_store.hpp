// partition_store: the files of one partition whose names have {offset}, on a disk or in a bucket.
// It knows which of them are finished, so that records that come again are not written twice.
// FORMAT.md tells how a crash at any moment neither loses nor repeats a record.
#pragma once

#include <deque>
#include <unordered_map>

#include "connect/files/disk.hpp"
#include "connectors/file/sink/index.hpp"
#include "connectors/file/sink/options.hpp"
#include "connectors/file/sink/partition_lock.hpp"

namespace weir::connectors::file::sink {

using namespace connect::files;

// For two input topics and a path without {topic}.
failure same_names(const std::string& topic, const std::string& other);

class partition_store {
  public:
    virtual ~partition_store() = default;

    struct origin {
        std::int64_t start = -1;     // where reading begins; -1: unknown
        std::uint32_t topic_id = 0;  // 0: unknown
    };
    // Whether the index is of a known format. Changes nothing.
    [[nodiscard]] virtual result<> check_format() { return {}; }
    // Takes the partition for this task, clears away what was begun, and learns what is finished.
    // The text, if any, is worth a warning.
    [[nodiscard]] virtual result<std::string> open(origin from, lock_watch& watch) = 0;
    virtual void renew_lock() {}
    // If the first record that is read is, the group was set back.
    bool is_committed(std::int64_t offset) const { return offset < floor_; }
    // The task gives the partition back, and removes what was begun as far as that succeeds.
    // `committed`: up to where, -1 unknown.
    virtual result<> release(std::int64_t committed) = 0;

    // The files of a bucket that were finished before open(), in their order: their records may
    // come again.
    std::vector<finished_file> finished_of(const std::string& bucket) const;
    // All records below this offset were in finished files at open().
    std::int64_t written_below() const { return written_below_; }
    // What is known is of no use: it is about another topic of the same name. The files stay.
    [[nodiscard]] result<> forget();
    // In place of open(): the next task writes all records from `offset` on, even if finished files
    // have them.
    [[nodiscard]] result<> rewind(std::int64_t offset, lock_watch& watch);

    // Makes the names of unfinished files differ from those of other partitions. No file may be in
    // progress.
    [[nodiscard]] virtual result<> use_unique_names() { return {}; }
    virtual bool has_unique_names() const { return true; }

    [[nodiscard]] virtual result<std::unique_ptr<writable>> begin(const begun_file& file) = 0;
    // The file has all its bytes. May be called again when it failed in a way that heals.
    [[nodiscard]] virtual result<> finish(const finished_file& file) = 0;
    // The file has no records.
    virtual void abandon(const begun_file& file) = 0;
    // Lowers the offset to the first record of a finished file that is not durable yet. The host
    // may commit the result.
    virtual std::int64_t may_commit(std::int64_t offset);
    // Whether the older open files should end, because the index must keep too many later ones.
    virtual bool is_held_back() const { return false; }
    // A warning for the log, such as the first file whose name was taken; empty for none.
    std::string take_notice() { return std::exchange(notice_, {}); }

  protected:
    // A reader may remove a file, and another sink may then take its name. `keep` deletes only the
    // files with this mark.
    std::string owner_mark() const;
    // `options` outlives it. `directory` begins the path of every file.
    partition_store(const sink_options& options, std::string directory, std::string topic,
                    std::int32_t partition);

    [[nodiscard]] virtual result<bool> has_index() = 0;
    [[nodiscard]] virtual result<> write_index() = 0;
    [[nodiscard]] virtual result<> remove(const finished_file& file) = 0;

    std::string place_of(const finished_file& file) const;
    [[nodiscard]] result<> check_topic(const partition_index& found) const;
    // Takes over an index. Returns whether it is of another topic of this name.
    bool adopt(partition_index& found, origin from);
    // After the files in `finished_` have their names.
    [[nodiscard]] result<> resume_at(std::int64_t start);
    partition_index index() const;
    void note_taken_name(const finished_file& file);
    [[nodiscard]] result<> remove_oldest();
    void prune(std::int64_t below);

    static constexpr const char* recreated = "the topic was recreated; its existing files are kept";

    const sink_options& options_;
    std::string directory_;
    std::string topic_;
    std::string index_stem_;  // its path without the extension
    std::uint32_t topic_id_ = 0;
    std::int64_t floor_ = -1;
    std::int64_t written_below_ = -1;
    std::vector<finished_file> finished_;
    std::deque<finished_file> kept_;  // finished and there, oldest first; only with `keep`
    std::int64_t may_commit_ = -1;    // and what was so the time before
    std::int64_t may_commit_before_ = -1;

  private:
    void forget_uncommitted();

    std::unordered_map<std::string, std::vector<finished_file>> before_;  // finished at open()
    std::string notice_;
    bool has_noted_name_ = false;
    bool is_rerouted_ = false;  // the index was written under another sink_options::routing
};

}  // namespace weir::connectors::file::sink
