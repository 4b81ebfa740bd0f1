// partition_lock: makes one task the only writer of a partition's files. Another task can take the
// lock from a frozen holder; FORMAT.md explains why that is safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "connect/files/disk.hpp"

namespace weir::connectors::file::sink {

using namespace connect::files;

// Remembers since when locks of other tasks have not changed.
class lock_watch {
  public:
    void set_time(std::int64_t now_ms) { now_ms_ = now_ms; }
    bool is_stale(const std::string& path, const std::string& content);

  private:
    struct sighting {
        std::string content;
        std::int64_t since_ms = 0;
    };
    std::map<std::string, sighting> seen_;
    std::int64_t now_ms_ = 0;
};

class partition_lock {
  public:
    static constexpr std::int64_t renew_every_ms = 1000;

    // `stem` is the path of the lock file without its extension.
    partition_lock(disk& on, std::string stem) : disk_(on), stem_(std::move(stem)) {}

    // Fails in a way that heals while a live task has the lock.
    [[nodiscard]] result<> take(lock_watch& watch);
    // Shows other tasks that this one is alive.
    void renew();
    // Fails if another task has taken the lock over.
    [[nodiscard]] result<> check();
    const std::string& token() const { return token_; }
    // Tells this task's temporary files from those of others. Empty before the first takeover.
    const std::string& writer() const { return writer_; }
    // The token of the task that had the lock before this one; empty if there was none.
    const std::string& predecessor() const { return predecessor_; }

  private:
    result<> create(const std::string& path);
    result<> take_over();

    disk& disk_;
    std::string stem_;
    std::string token_;
    std::string writer_;
    std::string predecessor_;
    std::unique_ptr<writable> file_;
    std::uint8_t renewals_ = 0;
};

// Identifies a task.
std::string random_token();
bool is_token(std::string_view text);

}  // namespace weir::connectors::file::sink
