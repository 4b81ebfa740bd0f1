// spill_file: one temporary file for the buffers that do not fit in a task's memory. It has no
// name, so a crash leaves nothing behind. Thread safe; each spilled_bytes belongs to one thread at
// a time.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>
#include <vector>

#include "connect/files/failure.hpp"

namespace weir::connect::files {

class spill_file {
  public:
    // The directory and the file are created at the first write.
    explicit spill_file(std::string directory) : directory_(std::move(directory)) {}
    ~spill_file();
    spill_file(const spill_file&) = delete;
    spill_file& operator=(const spill_file&) = delete;

  private:
    friend class spilled_bytes;
    result<std::uint32_t> take_block();
    void free_blocks(const std::vector<std::uint32_t>& blocks);
    std::unexpected<failure> failed(int error) const;

    std::string directory_;
    std::mutex mutex_;
    int descriptor_ = -1;
    std::uint32_t block_count_ = 0;
    std::vector<std::uint32_t> free_;
};

// A sequence of bytes in a spill_file, which must outlive it.
class spilled_bytes {
  public:
    explicit spilled_bytes(spill_file& file) : file_(file) {}
    ~spilled_bytes() { clear(); }
    spilled_bytes(const spilled_bytes&) = delete;
    spilled_bytes& operator=(const spilled_bytes&) = delete;

    std::size_t size() const { return size_; }
    // Adds all of the data or nothing.
    [[nodiscard]] result<> append(std::string_view data);
    [[nodiscard]] result<> append_to(std::string& out) const;
    void clear();

  private:
    spill_file& file_;
    std::vector<std::uint32_t> blocks_;
    std::size_t size_ = 0;
};

}  // namespace weir::connect::files
