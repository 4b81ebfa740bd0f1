#include "connectors/file/source/position_outbox.hpp"

#include "connectors/file/source/tracked.hpp"

namespace weir::connectors::file {

void position_outbox::store(tracked& file) {
    if (!file.touched) touched_.push_back(&file);
    file.touched = true;
}

void position_outbox::forget(const tracked& file) {
    if (file.stored) erase(file.at);
    std::erase(touched_, &file);
}

std::span<const weir_position> position_outbox::take() {
    texts_.clear();
    if (!first_texts_.empty()) texts_.swap(first_texts_);
    positions_.clear();
    for (auto* each : touched_) {
        add_mark(each->at);
        texts_.push_back(partition_of(each->at));
        texts_.push_back(offset_of(each->at));
        each->touched = false;
        each->stored = true;
    }
    for (const auto& each : erased_) {
        texts_.push_back(partition_of(each));
        texts_.emplace_back();
    }
    for (const auto& each : marks_) {
        texts_.push_back(partition_of(each));
        texts_.push_back(offset_of(each));
    }
    touched_.clear();
    erased_.clear();
    marks_.clear();
    for (std::size_t at = 0; at < texts_.size(); at += 2)
        positions_.push_back({sdk::text(texts_[at]), sdk::text(texts_[at + 1])});
    return positions_;
}

}  // namespace weir::connectors::file
