// file_set: the data files of a table with their deletes: those of its current snapshot, and those
// that the next one will add. Pure.
#pragma once

#include "connectors/iceberg/core/snapshot_plan.hpp"
#include "connectors/iceberg/format/position_set.hpp"

namespace weir::connectors::iceberg {

struct live_file {
    file_pointer file;
    std::uint32_t number = 0;  // never used again in this run
    bool is_committed = false;
    bool is_gone = false;
    std::vector<file_pointer> delete_files = {};  // committed ones that may apply to it
    // Has all deleted rows if `has_read_deletes`.
    position_set deleted = {};
    bool has_read_deletes = true;
    position_set new_deletes = {};  // since the last commit

    // Without reading, a delete file for several data files counts as if they shared it evenly.
    std::int64_t deleted_count() const {
        return has_read_deletes ? deleted.size() : estimated_deletes;
    }
    bool is_emptied() const { return has_read_deletes && deleted.size() >= file->rows; }
    std::int64_t estimated_deletes = 0;
};
using live_pointer = std::shared_ptr<live_file>;

class file_set {
  public:
    const manifest_list& manifests() const { return manifests_; }
    const std::map<std::uint32_t, live_pointer>& files() const { return files_; }
    // Whether the next snapshot differs.
    bool has_changes() const { return has_changes_; }
    // Whether it lacks committed files for another reason than deletes.
    bool has_dropped() const { return !dropped_.empty(); }

    live_file& add(file_pointer file);
    void delete_row(live_file& from, std::uint32_t position);
    void drop(std::uint32_t number);

    // The files that were added and dropped, without any new delete files.
    file_changes changes() const;
    // Adds the file and the delete files that are only its own, or just those.
    static void remove(const live_file& file, file_changes& from);
    static void remove_deletes(const live_file& file, file_changes& from);
    // Adds the delete files of other writers that no remaining data file needs.
    void remove_unused_deletes(file_changes& from) const;

    struct difference {
        std::vector<live_pointer> appeared;
        std::vector<live_pointer> vanished;
    };
    // Takes the manifests of a new snapshot. With `is_own`, that has all changes; otherwise they
    // remain. Refuses equality deletes and other formats than Parquet.
    result<difference> adopt(manifest_list manifests, bool is_own);

  private:
    manifest_list manifests_;
    std::map<std::uint32_t, live_pointer> files_;
    std::vector<live_pointer> dropped_;
    std::uint32_t last_number_ = 0;
    bool has_changes_ = false;
};

}  // namespace weir::connectors::iceberg
