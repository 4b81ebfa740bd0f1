// logged_map: the ordered map of cells. Changes wait in a buffer, from which their net effect is
// sent to the topic. They reach the file after the commit, or earlier if a scan needs them there.
#pragma once

#include "connect/worker/state/change_buffer.hpp"
#include "connect/worker/state/undo_log.hpp"

namespace weir::connect::state {

class logged_map {
  public:
    // `file` has the committed state of a topic that ends at `end_offset`.
    logged_map(state_file& file, record_function send, std::int64_t end_offset,
               std::size_t buffer_bytes);
    ~logged_map();
    logged_map(const logged_map&) = delete;
    logged_map& operator=(const logged_map&) = delete;

    // As in state_store. A scan may continue into the file's own keys, which follow all cells.
    optional_bytes get(std::string_view key);
    void write(std::string_view key, optional_bytes value);
    std::optional<data::state_entry> seek(std::string_view key);
    std::optional<data::state_entry> next();

    bool has_changes() const { return has_sent_ || buffer_.has_differences(); }
    void send_changes(const usage_map& usage);
    void on_committed();

  private:
    void send(std::string_view key, optional_bytes value);
    void send_buffer();
    void write_to_file(change_list& changes);
    void empty_buffer();

    state_file& file_;
    record_function send_;
    change_buffer buffer_;
    undo_log undo_;
    // By region: a range of keys, usually one space.
    std::map<std::uint32_t, change_list> pending_;

    // The last lookup, because a write usually follows it. An empty key means none.
    std::string sought_key_;
    cell_change* sought_change_ = nullptr;
    optional_bytes sought_value_;
    std::string_view scanned_key_;

    std::uint64_t sent_digest_;
    std::int64_t next_offset_;  // a lower bound, since only the broker knows all markers
    std::int64_t file_commit_at_ms_ = 0;
    bool has_sent_ = false;      // in the open transaction
    bool is_prepared_ = false;   // its commit record has been sent
    bool is_committed_ = false;  // the buffer holds only committed changes
};

}  // namespace weir::connect::state
