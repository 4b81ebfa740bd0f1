#include "connect/data/memory_store.hpp"

namespace weir::connect::data {

std::optional<std::string_view> memory_store::get(std::string_view key) {
    const auto found = entries_.find(key);
    if (has_failed() || found == entries_.end()) return std::nullopt;
    return found->second;
}

void memory_store::put(std::string_view key, std::string_view value) {
    if (has_failed()) return;
    auto found = entries_.lower_bound(key);
    if (found == entries_.end() || found->first != key) {
        found = entries_.emplace_hint(found, key, std::string_view());
        bytes_ += std::ssize(key);
    }
    bytes_ += std::ssize(value) - std::ssize(found->second);
    found->second = value;
}

void memory_store::erase(std::string_view key) {
    const auto found = entries_.find(key);
    if (has_failed() || found == entries_.end()) return;
    bytes_ -= std::ssize(key) + std::ssize(found->second);
    entries_.erase(found);
}

std::optional<state_entry> memory_store::seek(std::string_view key) {
    cursor_ = entries_.lower_bound(key);
    return current();
}

std::optional<state_entry> memory_store::next() {
    ++cursor_;
    return current();
}

std::optional<state_entry> memory_store::current() const {
    if (has_failed() || cursor_ == entries_.end()) return std::nullopt;
    return state_entry{cursor_->first, cursor_->second};
}

std::map<std::uint16_t, state_usage> memory_store::usage() const {
    std::map<std::uint16_t, state_usage> out;
    for (const auto& [key, value] : entries_) {
        auto& space = out[space_of_key(key)];
        ++space.keys;
        space.bytes += std::ssize(key) + std::ssize(value);
    }
    return out;
}

}  // namespace weir::connect::data
