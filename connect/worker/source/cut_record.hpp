// cut_record: a source's record that is too large for its topic, with less of the text that its
// connector lets be cut. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "base/text/utf8.hpp"
#include "connect/data/arena.hpp"
#include "connect/data/value.hpp"

namespace weir::connect::worker {

// The text or JSON that says what to do when the record is too large: the value itself, or a field
// of its struct. Null: none does.
inline const weir_value* find_too_large(const weir_value& of) {
    if (of.too_large != WEIR_TOO_LARGE_BAD) return &of;
    if (of.kind != WEIR_STRUCT) return nullptr;
    for (std::uint32_t index = 0; index < of.count; ++index) {
        if (of.of.items[index].too_large != WEIR_TOO_LARGE_BAD) return &of.of.items[index];
    }
    return nullptr;
}

inline weir_too_large too_large_policy(const weir_value& of) {
    const auto* found = find_too_large(of);
    return found == nullptr ? WEIR_TOO_LARGE_BAD : static_cast<weir_too_large>(found->too_large);
}

class cut_record {
  public:
    // One whose value has something to cut. What is changed of it is in `memory`.
    cut_record(const weir_record& from, data::arena& memory) : record_(from) {
        const auto* found = find_too_large(from.value);
        size_ = found->count;
        text_ = &record_.value;
        if (found == &from.value) return;
        const auto* fields = from.value.of.items;
        const auto copied = memory.take_array<weir_value>(from.value.count);
        std::copy_n(fields, from.value.count, copied.begin());
        record_.value.of.items = copied.data();
        text_ = copied.data() + (found - fields);
    }
    cut_record(const cut_record&) = delete;
    cut_record& operator=(const cut_record&) = delete;

    std::size_t size() const { return size_; }
    // At most so many bytes of the text; no character is cut in two.
    void resize(std::size_t size) {
        const std::string_view whole(text_->of.data, size_);
        const auto kept = size < size_ ? base::first_characters(whole, size) : whole;
        text_->count = static_cast<std::uint32_t>(kept.size());
        // The beginning of a document is none.
        if (text_->kind == WEIR_JSON && kept.size() < size_) text_->kind = WEIR_STRING;
    }
    const weir_record& record() const { return record_; }

  private:
    weir_record record_;
    weir_value* text_ = nullptr;
    std::size_t size_ = 0;
};

}  // namespace weir::connect::worker
