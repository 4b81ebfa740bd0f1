#include "connect/worker/state/chunked_map.hpp"

#include <algorithm>

namespace weir::connect::state {
namespace {

std::size_t whole_size(std::string_view head) {
    if (head.size() <= piece_bytes) return head.size();
    head.remove_prefix(piece_bytes);
    return take_field(head, 8);
}

std::string piece_key(const std::string& id, std::size_t position) {
    auto key = piece_tag + id;
    append_field(key, position / piece_bytes, 4);
    return key;
}

}  // namespace

std::string_view chunked_map::prefix() const {
    return path_.empty() ? std::string_view(&root_tag, 1) : path_.back().prefix;
}

void chunked_map::descend(std::string link) {
    auto below = node_tag + id_of(link);
    path_.push_back({std::move(link), std::move(below)});
}

// Sets path_ and cell_key_, whether or not these cells exist.
void chunked_map::locate(std::string_view key) {
    path_.clear();
    for (; key.size() > chunk_bytes; key.remove_prefix(chunk_bytes))
        descend(std::string(prefix()).append(key.substr(0, chunk_bytes)) + '\0');
    cell_key_.clear();
    cell_key_.append(prefix()).append(key);
}

optional_bytes chunked_map::get(std::string_view key) {
    locate(key);
    const auto head = cells_.get(cell_key_);
    return head && head->size() > piece_bytes ? read_pieces(*head) : head;
}

optional_bytes chunked_map::read_pieces(std::string_view head) {
    const auto size = whole_size(head);
    const auto id = id_of(cell_key_);
    long_value_ = head.substr(0, piece_bytes);
    for (auto position = piece_bytes; position < size; position += piece_bytes) {
        const auto piece = cells_.get(piece_key(id, position));
        if (!piece) return std::nullopt;  // the store has failed
        long_value_ += *piece;
    }
    return long_value_;
}

std::optional<std::size_t> chunked_map::write(std::string_view key, optional_bytes value) {
    locate(key);
    const auto previous_size = cells_.get(cell_key_).transform(whole_size);
    const auto bytes = value.value_or("");
    if (bytes.size() > piece_bytes) {
        std::string head(bytes.substr(0, piece_bytes));
        append_field(head, bytes.size(), 8);
        cells_.write(cell_key_, head);
    } else {
        cells_.write(cell_key_, value);
    }
    write_pieces(bytes, previous_size.value_or(0));
    if (value && !previous_size) {
        for (const auto& each : path_)
            cells_.write(each.link, "");
    }
    if (!value && previous_size) remove_empty_levels();
    return previous_size;
}

void chunked_map::write_pieces(std::string_view value, std::size_t previous_size) {
    const auto end = std::max(value.size(), previous_size);
    if (end <= piece_bytes) return;
    const auto id = id_of(cell_key_);
    for (auto position = piece_bytes; position < end; position += piece_bytes) {
        optional_bytes piece;
        if (position < value.size()) piece = value.substr(position, piece_bytes);
        cells_.write(piece_key(id, position), piece);
    }
}

void chunked_map::remove_empty_levels() {
    for (; !path_.empty(); path_.pop_back()) {
        const auto first = cells_.seek(prefix());
        if (first && first->key.starts_with(prefix())) return;
        cells_.write(path_.back().link, std::nullopt);
    }
}

std::optional<data::state_entry> chunked_map::seek(std::string_view key) {
    locate(key);
    return first_entry_from(cells_.seek(cell_key_));
}

std::optional<data::state_entry> chunked_map::next() {
    return first_entry_from(has_cursor_moved_ ? cells_.seek(cell_key_ + '\0') : cells_.next());
}

// Follows links downwards. At the end of a level, continues after the link that led to it.
std::optional<data::state_entry> chunked_map::first_entry_from(
    std::optional<data::state_entry> cell) {
    for (;;) {
        if (!cell || !cell->key.starts_with(prefix())) {
            if (path_.empty()) return std::nullopt;
            cell = cells_.seek(path_.back().link + '\0');
            path_.pop_back();
        } else if (cell->key.size() > prefix().size() + chunk_bytes) {
            descend(std::string(cell->key));
            cell = cells_.seek(prefix());
        } else {
            break;
        }
    }
    auto key = cell->key.substr(prefix().size());
    if (!path_.empty()) {
        long_key_.clear();
        for (const auto& each : path_)
            long_key_.append(each.link, each.link.size() - chunk_bytes - 1, chunk_bytes);
        key = long_key_.append(key);
    }
    has_cursor_moved_ = cell->value.size() > piece_bytes;
    if (!has_cursor_moved_) return data::state_entry{key, cell->value};
    cell_key_ = cell->key;
    const auto value = read_pieces(cell->value);
    if (!value) return std::nullopt;
    return data::state_entry{key, *value};
}

}  // namespace weir::connect::state
