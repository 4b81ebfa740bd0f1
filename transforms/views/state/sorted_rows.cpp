#include "transforms/views/state/sorted_rows.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "transforms/views/state/value_codec.hpp"

namespace weir::transforms::views {
namespace {

// The key in the other direction.
std::string mirrored(std::string_view key, const key_parts& parts) {
    std::string out(key);
    out[parts.head] = static_cast<char>(out[parts.head] ^ 1);
    for (auto& each : std::span(out).subspan(parts.partition))
        each = static_cast<char>(~each);
    return out;
}

// Its length in bytes comes first, so that the keys have the order of the numbers.
void append_copy(std::int64_t copy, std::string& to) {
    const auto size = (std::bit_width(static_cast<std::uint64_t>(copy)) + 7) / 8;
    to.push_back(static_cast<char>(size));
    for (auto left = size; left > 0; --left)
        to.push_back(static_cast<char>(copy >> (8 * (left - 1))));
}

}  // namespace

std::string_view sorted_row::row(bool& is_damaged) const {
    return value_reader(key.substr(parts.ties), is_damaged).bytes();
}

sorted_row sorted_rows::read(const connect::data::state_entry& entry) const {
    value_reader value(entry.value, is_damaged_);
    sorted_row out{entry.key};
    std::size_t size = 0;
    for (auto* each : {&out.parts.head, &out.parts.partition, &out.parts.peers, &out.parts.ties})
        *each = size =
            std::min(size + static_cast<std::size_t>(value.number()), entry.key.size() - 1);
    out.content = value.rest();
    return out;
}

void sorted_rows::write(const sorted_row& row) {
    bytes_.clear();
    std::size_t size = 0;
    for (const auto each : {row.parts.head, row.parts.partition, row.parts.peers, row.parts.ties})
        append_number(static_cast<std::int64_t>(each - std::exchange(size, each)), bytes_);
    store_.put(row.key, bytes_.append(row.content));
}

std::int64_t sorted_rows::count_copies(const std::string& key, const key_parts& parts) {
    const auto last = first_with(store_, mirrored(key, parts));
    return last ? value_reader(last->value, is_damaged_).number() + 1 : 0;
}

void sorted_rows::add(std::string& key, const key_parts& parts) {
    const auto copy = count_copies(key, parts);
    append_copy(copy, key);
    write({key, parts});
    bytes_.clear();
    append_number(copy, bytes_);
    store_.put(mirrored(key, parts), bytes_);
}

std::string sorted_rows::remove(std::string& key, const key_parts& parts) {
    append_copy(std::max<std::int64_t>(count_copies(key, parts) - 1, 0), key);
    const auto stored = store_.get(key);
    is_damaged_ = is_damaged_ || (!stored && !store_.has_failed());
    if (!stored) return {};
    std::string out(read({key, *stored}).content);
    store_.erase(key);
    store_.erase(mirrored(key, parts));
    return out;
}

void sorted_rows::erase_partition(const sorted_row& of) {
    erase_range(store_, {of.partition()});
    erase_range(store_, {mirrored(of.partition(), of.parts)});
}

void sorted_rows::cursor::start(key_range range, std::int64_t first_index) {
    scan_.start(range, 4);
    next();
    index = first_index;
}

void sorted_rows::cursor::next() {
    const auto* entry = scan_.next();
    row = entry == nullptr ? std::nullopt : std::optional(rows_.read(*entry));
    ++index;
}

sorted_rows::reverse_cursor::reverse_cursor(sorted_rows& of, const sorted_row& from)
    : key(from.key), rows_(of), parts_(from.parts), scan_(of.store_) {
    scan_.start({mirrored(key, parts_) + '\0', mirrored(from.partition(), parts_)}, 1);
}

bool sorted_rows::reverse_cursor::next() {
    const auto* entry = scan_.next();
    if (entry != nullptr) key = mirrored(entry->key, parts_);
    return entry != nullptr;
}

sorted_row sorted_rows::reverse_cursor::row() {
    return rows_.read({key, rows_.store_.get(key).value_or("")});
}

}  // namespace weir::transforms::views
