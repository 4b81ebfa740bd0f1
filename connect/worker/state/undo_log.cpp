#include "connect/worker/state/undo_log.hpp"

namespace weir::connect::state {
namespace {

constexpr std::size_t absent_size = 0xffff;
constexpr std::size_t unsaved_blocks_max = 512;

// The latest block sorts first.
std::string undo_key(std::uint64_t number) {
    std::string key(1, undo_tag);
    append_field(key, ~number, 8);
    return key;
}

std::string_view take_bytes(std::string_view& bytes, std::size_t count) {
    const auto taken = bytes.substr(0, count);
    bytes.remove_prefix(taken.size());
    return taken;
}

}  // namespace

void undo_log::add(std::string_view key, optional_bytes previous) {
    const auto value = previous.value_or("");
    if (blocks_.empty() || blocks_.back().size() + 4 + key.size() + value.size() > piece_bytes) {
        if (blocks_.size() == unsaved_blocks_max) save();
        blocks_.emplace_back().reserve(piece_bytes);
    }
    auto& block = blocks_.back();
    append_field(block, key.size(), 2);
    append_field(block, previous ? value.size() : absent_size, 2);
    block.append(key).append(value);
}

void undo_log::save() {
    for (const auto& block : blocks_)
        file_.write(undo_key(saved_count_++), block);
    blocks_.clear();
}

// Blocks that a crash leaves behind are harmless: the topic redoes what they undo.
void undo_log::discard() {
    blocks_.clear();
    while (saved_count_ > 0) {
        file_.write(undo_key(--saved_count_), std::nullopt);
        if (file_.is_full()) file_.commit();
    }
}

void roll_back(state_file& file) {
    while (const auto found = file.seek({&undo_tag, 1})) {
        if (!found->key.starts_with(undo_tag)) return;
        const std::string name(found->key);
        const std::string block(found->value);
        for (std::string_view rest = block; !rest.empty();) {
            const auto key_size = take_field(rest, 2);
            const auto size = take_field(rest, 2);
            const auto key = take_bytes(rest, key_size);
            file.write(key, size == absent_size ? optional_bytes() : take_bytes(rest, size));
        }
        file.write(name, std::nullopt);
        if (file.is_full()) file.commit();
    }
}

}  // namespace weir::connect::state
