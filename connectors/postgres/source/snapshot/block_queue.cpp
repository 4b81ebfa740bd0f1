#include "connectors/postgres/source/snapshot/block_queue.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace weir::connectors::postgres {

void row_block::reserve(std::size_t capacity) {
    if (capacity <= capacity_) return;
    auto larger = std::make_unique_for_overwrite<char[]>(capacity);
    if (size_ > 0) std::memcpy(larger.get(), data_.get(), size_);
    data_ = std::move(larger);
    capacity_ = capacity;
}

void row_block::append(std::string_view row) {
    const bool has_newline = !row.empty() && row.back() == '\n';
    const auto needed = row.size() + (has_newline ? 0 : 1);
    // Exactly, when it is more than a block: a huge row is a block of its own.
    if (!has_room(needed)) reserve(size_ == 0 ? needed : std::max(size_ + needed, 2 * capacity_));
    if (!row.empty()) std::memcpy(data_.get() + size_, row.data(), row.size());
    size_ += row.size();
    if (!has_newline) data_[size_++] = '\n';
    ++rows_;
}

std::deque<block_queue::item>::iterator block_queue::due() {
    return std::ranges::find(items_, range_due_, &item::range);
}

bool block_queue::has_room(std::size_t range, std::size_t bytes) {
    const bool is_due = range == range_due_;
    // Else the poll thread would wait for what cannot come.
    if (items_.empty() || (is_due && due() == items_.end())) return true;
    return bytes_ + bytes <= (is_due ? bytes_max_ : bytes_max_ / 2);
}

bool block_queue::push(item each) {
    std::unique_lock lock(mutex_);
    room_.wait(lock, [&] { return closed_ || has_room(each.range, each.rows.capacity()); });
    if (closed_) return false;
    bytes_ += each.rows.capacity();
    items_.push_back(std::move(each));
    filled_.notify_one();
    return true;
}

bool block_queue::wait_for_room(std::size_t range, std::size_t bytes,
                                std::chrono::milliseconds time) {
    std::unique_lock lock(mutex_);
    return room_.wait_for(lock, time, [&] { return closed_ || has_room(range, bytes); });
}

void block_queue::finish() {
    const std::scoped_lock lock(mutex_);
    finished_ = true;
    filled_.notify_all();
}

void block_queue::fail(database_error why) {
    const std::scoped_lock lock(mutex_);
    if (!failed_) error_ = std::move(why);
    failed_ = true;
    closed_ = true;
    filled_.notify_all();
    room_.notify_all();
}

void block_queue::close() {
    const std::scoped_lock lock(mutex_);
    closed_ = true;
    room_.notify_all();
    filled_.notify_all();
}

bool block_queue::is_closed() const {
    const std::scoped_lock lock(mutex_);
    return closed_;
}

bool block_queue::wait_closed(std::chrono::milliseconds time) {
    std::unique_lock lock(mutex_);
    return room_.wait_for(lock, time, [&] { return closed_; });
}

block_queue::outcome block_queue::pop(std::chrono::milliseconds timeout, item& into) {
    std::unique_lock lock(mutex_);
    filled_.wait_for(lock, timeout,
                     [&] { return closed_ || finished_ || failed_ || due() != items_.end(); });
    if (failed_) return outcome::failed;
    const auto next = due();
    if (next == items_.end())
        return finished_ && !closed_ ? outcome::finished : outcome::nothing_yet;
    into = std::move(*next);
    items_.erase(next);
    if (into.range_ended) ++range_due_;
    bytes_ -= into.rows.capacity();
    room_.notify_all();
    return outcome::item;
}

row_block block_queue::take_empty() {
    const std::scoped_lock lock(mutex_);
    if (empty_.empty()) return row_block(block_bytes);
    auto out = std::move(empty_.back());
    empty_.pop_back();
    return out;
}

void block_queue::give_back(row_block block) {
    if (block.capacity() != block_bytes) return;
    block.clear();
    const std::scoped_lock lock(mutex_);
    if (empty_.size() < 16) empty_.push_back(std::move(block));
}

std::size_t block_queue::bytes() const {
    const std::scoped_lock lock(mutex_);
    return bytes_;
}

}  // namespace weir::connectors::postgres
