// block_queue: rows on their way from the readers to the poll thread, in blocks, bounded in bytes:
// a reader waits, and with it COPY, while the queue is full. Any thread.
//
// Blocks come out in the order of their ranges, 0 first, so that what was given can be told by one
// place. Later ranges have half of the room: the one that is due never waits for them.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <string_view>
#include <utility>
#include <vector>

#include "connectors/postgres/database/connection.hpp"

namespace weir::connectors::postgres {

// Whole rows of COPY's text format, each with its newline.
class row_block {
  public:
    row_block() = default;
    explicit row_block(std::size_t capacity) { reserve(capacity); }
    row_block(row_block&& from) noexcept { swap(from); }
    row_block& operator=(row_block&& from) noexcept {
        swap(from);
        return *this;
    }

    void append(std::string_view row);
    void clear() {
        size_ = 0;
        rows_ = 0;
    }
    char* data() { return data_.get(); }
    std::size_t size() const { return size_; }
    std::size_t capacity() const { return capacity_; }
    std::uint64_t rows() const { return rows_; }
    bool has_room(std::size_t bytes) const { return bytes <= capacity_ - size_; }

  private:
    void reserve(std::size_t capacity);
    void swap(row_block& with) noexcept {
        std::swap(data_, with.data_);
        std::swap(size_, with.size_);
        std::swap(capacity_, with.capacity_);
        std::swap(rows_, with.rows_);
    }

    std::unique_ptr<char[]> data_;
    std::size_t size_ = 0;
    std::size_t capacity_ = 0;
    std::uint64_t rows_ = 0;
};

class block_queue {
  public:
    struct item {
        std::size_t range = 0;
        row_block rows;
        bool range_ended = false;
        bool left_out = false;  // the range's table cannot be read as it was planned
    };

    static constexpr std::size_t block_bytes = 256 << 10;

    explicit block_queue(std::size_t bytes_max) : bytes_max_(bytes_max) {}

    // Waits while the queue is full; one block is taken whatever its size. False: it was closed.
    // Ranges are pushed by several readers, each range by one, none left out.
    bool push(item each);
    // Waits up to `time` until a block of that range can be pushed. False: it cannot.
    bool wait_for_room(std::size_t range, std::size_t bytes, std::chrono::milliseconds time);
    // The end of everything, with or without an error; the first error counts.
    void finish();
    void fail(database_error why);
    // Nobody takes more: pushes return false.
    void close();
    bool is_closed() const;
    // Waits up to `time` for close(). True: it was closed.
    bool wait_closed(std::chrono::milliseconds time);

    enum class outcome : std::uint8_t { item, nothing_yet, finished, failed };
    outcome pop(std::chrono::milliseconds timeout, item& into);
    const database_error& error() const { return error_; }  // after failed

    // Blocks are used again; one that a huge row has made big is not kept.
    row_block take_empty();
    void give_back(row_block block);

    std::size_t bytes() const;

  private:
    std::deque<item>::iterator due();
    bool has_room(std::size_t range, std::size_t bytes);

    mutable std::mutex mutex_;
    std::condition_variable room_;
    std::condition_variable filled_;
    std::deque<item> items_;
    std::size_t range_due_ = 0;
    std::vector<row_block> empty_;
    database_error error_;
    std::size_t bytes_max_;
    std::size_t bytes_ = 0;
    bool closed_ = false;
    bool finished_ = false;
    bool failed_ = false;
};

}  // namespace weir::connectors::postgres
