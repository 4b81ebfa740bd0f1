// state_file: an ordered map of short keys in a file, with one write transaction always open.
// Gateway to LMDB. It also keeps the failure of the whole store: after that, it finds nothing and
// writes nothing. One thread at a time.
#pragma once

#include <bitset>

#include "connect/worker/state/format.hpp"

struct MDB_env;
struct MDB_txn;
struct MDB_cursor;

namespace weir::connect::state {

class state_file {
  public:
    // With an empty `directory`, the file is temporary. A damaged file is emptied.
    state_file(const std::string& directory, std::size_t dirty_bytes_max,
               std::function<bool()> is_stopping);
    ~state_file();
    state_file(const state_file&) = delete;
    state_file& operator=(const state_file&) = delete;

    // Views are valid until the next write or commit.
    optional_bytes get(std::string_view key);
    std::optional<data::state_entry> seek(std::string_view key);
    std::optional<data::state_entry> next();
    void write(std::string_view key, optional_bytes value);

    // The dirty pages have reached their limit; commit() frees them.
    bool is_full() const { return dirty_bytes_ >= dirty_bytes_max_; }
    void commit();
    void clear();

    const std::string& path() const { return path_; }
    std::uint64_t digest() const { return seal_.digest; }
    // Stored by the next commit.
    file_position& position() { return seal_.position; }

    // Counts an operation, and sometimes checks for a stop. False after a failure.
    bool proceed() {
        if (++operations_ % 4096 == 0) poll_stop();
        return !failure_;
    }
    void fail(store_failure failure);
    const std::optional<store_failure>& failure() const { return failure_; }

  private:
    void lock(const std::string& directory);
    void verify();
    void open_database();
    void close_database();
    void begin();
    bool succeeds(int code);
    void poll_stop();
    std::optional<data::state_entry> move_cursor(std::string_view key, int operation);
    void count_dirty(const void* address);

    std::string path_;
    std::size_t dirty_bytes_max_;
    std::function<bool()> is_stopping_;
    std::size_t page_bytes_;
    int descriptor_ = -1;
    MDB_env* environment_ = nullptr;
    MDB_txn* transaction_ = nullptr;
    MDB_cursor* cursor_ = nullptr;
    file_seal seal_;
    std::optional<store_failure> failure_;
    std::uint32_t operations_ = 0;

    std::bitset<std::size_t{1} << 17> is_counted_;  // by hash of a page's address
    std::size_t dirty_bytes_ = 0;
    std::size_t clean_branches_ = 0;
};

}  // namespace weir::connect::state
