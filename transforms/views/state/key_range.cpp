#include "transforms/views/state/key_range.hpp"

#include <algorithm>

#include "transforms/views/state/value_codec.hpp"

namespace weir::transforms::views {

namespace data = connect::data;

std::string space_prefix(std::uint16_t space, std::string_view part) {
    return std::string{static_cast<char>(space >> 8), static_cast<char>(space)}.append(part);
}

std::string timed_key(std::string prefix, std::int64_t time_us) {
    append_ordered_time(time_us, prefix);
    return prefix;
}

range_scan::range_scan(data::state_store& store, key_range range) : store_(store) {
    start(range);
}

void range_scan::start(key_range range, std::size_t expected) {
    from_ = range.first;
    last_ = range.last;
    batch_size_ = std::max<std::size_t>(expected, 1);
    index_ = sizes_.size();
    is_complete_ = false;
}

void range_scan::read_batch() {
    constexpr std::size_t entries_max = 1024;
    constexpr std::size_t bytes_max = std::size_t{128} << 10;
    bytes_.clear();
    sizes_.clear();
    index_ = position_ = 0;
    for (auto each = store_.seek(from_); each; each = store_.next()) {
        if (each->key.substr(0, last_.size()) > last_) break;
        bytes_.append(each->key).append(each->value);
        sizes_.emplace_back(each->key.size(), each->value.size());
        if (sizes_.size() < batch_size_ && bytes_.size() < bytes_max) continue;
        from_.assign(each->key).push_back('\0');
        batch_size_ = std::min(sizes_.size() * 4, entries_max);
        return;
    }
    is_complete_ = true;
}

const data::state_entry* range_scan::next() {
    if (index_ == sizes_.size() && !is_complete_) read_batch();
    if (index_ == sizes_.size()) return nullptr;
    const auto [key_size, value_size] = sizes_[index_++];
    const auto* begin = bytes_.data() + position_;
    position_ += key_size + value_size;
    current_ = {{begin, key_size}, {begin + key_size, value_size}};
    return &current_;
}

std::optional<data::state_entry> first_with(data::state_store& store, std::string_view prefix) {
    const auto found = store.seek(prefix);
    return found && found->key.starts_with(prefix) ? found : std::nullopt;
}

void erase_range(data::state_store& store, key_range range) {
    range_scan entries(store, range);
    while (const auto* each = entries.next())
        store.erase(each->key);
}

}  // namespace weir::transforms::views
