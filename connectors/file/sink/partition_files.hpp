// partition_files: the partition_store of a directory. A file in progress is hidden, and gets its
// name by a rename.
#pragma once

#include "connectors/file/sink/partition_store.hpp"

namespace weir::connectors::file::sink {

class partition_files final : public partition_store {
  public:
    // Both outlive it.
    partition_files(disk& on, const sink_options& options, std::string topic,
                    std::int32_t partition);

    result<> check_format() override;
    result<std::string> open(origin from, lock_watch& watch) override;
    void renew_lock() override { lock_.renew(); }
    result<> release(std::int64_t committed) override;
    // Puts the lock's token into the names of hidden files from now on.
    result<> use_unique_names() override;
    bool has_unique_names() const override { return !writer_.empty(); }
    result<std::unique_ptr<writable>> begin(const begun_file& file) override;
    result<> finish(const finished_file& file) override;
    void abandon(const begun_file& file) override;

  private:
    result<bool> has_index() override { return disk_.exists(index_stem_ + ".index"); }
    result<> write_index() override;
    result<> remove(const finished_file& file) override;

    std::string progress_of(std::string_view bucket, std::int64_t first) const;
    void choose_name(finished_file& file);
    std::string next_index_of(const std::string& writer) const;
    result<> take_lock(lock_watch& watch);
    void keep_begun();
    void discard();
    result<> read_index(partition_index& into);
    result<> add_line(const std::string& line, bool sync);
    result<> complete_renames();

    disk& disk_;
    partition_lock lock_;
    std::string writer_;  // of the hidden files
    std::unique_ptr<writable> index_;
    std::vector<begun_file> begun_;
    std::uint64_t index_bytes_max_ = 0;
    bool has_numbers_ = false;  // the index on the disk
};

}  // namespace weir::connectors::file::sink
