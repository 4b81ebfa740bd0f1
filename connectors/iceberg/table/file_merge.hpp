// file_merge: copies the remaining rows of some files of one partition into a new file.
#pragma once

#include "connectors/iceberg/core/evolution.hpp"
#include "connectors/iceberg/table/table_io.hpp"

namespace weir::connectors::iceberg {

class file_merge {
  public:
    // The files have read their deletes. The new one has `columns`, of which `fills` are computed.
    file_merge(std::span<const live_pointer> sources, std::vector<column> columns,
               std::vector<column_fill> fills = {});

    // Blocks. It reads nothing that the task's thread changes, so any thread may call it.
    void run(const table_io& io);
    bool is_done() const { return is_done_; }

    // The rest is for the task's thread, once it is done.

    // Null if no row remains.
    const result<file_pointer>& output() const { return output_; }
    // The values that a fill has replaced by null.
    std::int64_t lost_values() const { return lost_values_; }
    // Whether the table still has the rows in these files, unless they were deleted.
    bool is_current() const;
    // Replaces the files with the output, in which it deletes the rows that were deleted meanwhile.
    // Appends the paths of new files to `written`.
    [[nodiscard]] result<> apply(const table_io& io, int format_version, file_changes& changes,
                                 std::vector<std::string>& written) const;

  private:
    struct source {
        live_pointer live;
        file_pointer file;
        position_set deleted;  // at the start
    };
    result<file_pointer> copy_rows(const table_io& io);

    std::vector<source> sources_;
    std::vector<column> columns_;
    std::vector<column_fill> fills_;
    result<file_pointer> output_;
    std::int64_t lost_values_ = 0;
    std::atomic<bool> is_done_ = false;
};

}  // namespace weir::connectors::iceberg
