// key_watch: notices that the rows of a topic lack the values of their key's members, as after a
// mask. The row of a tombstone must not show those members then. Pure.
#pragma once

#include "connect/data/column_types.hpp"
#include "connect/data/value.hpp"
#include "connect/files/value_text.hpp"

namespace weir::connect::files {

class key_watch {
  public:
    // Whether to compare the next row: the first ones of a schema, and then a sample.
    bool is_due(const weir_schema* schema) {
        constexpr std::uint64_t first_rows = 1000;
        constexpr std::uint64_t sample_every = 256;
        if (std::exchange(schema_, schema) != schema) rows_ = 0;
        return !has_changed_ && (++rows_ <= first_rows || rows_ % sample_every == 0);
    }

    // `key` is from key_object(). Other types may have another encoding in the key.
    bool finds_change(const weir_value& key, const weir_value& row, std::string_view name,
                      data::encoding type) {
        const auto* in_key = key.kind == WEIR_MAP ? data::find_field(key, name) : nullptr;
        if (in_key == nullptr || row.kind != WEIR_MAP) return false;
        const auto* in_row = data::find_field(row, name);
        const bool is_plain = std::string_view("?hilsu").contains(static_cast<char>(type));
        const bool is_missing = in_row == nullptr || data::is_null(*in_row);
        std::string text;
        if (!is_missing && is_plain) append_text(text, *in_row);
        const bool differs = is_missing || (is_plain && text != data::text(*in_key));
        has_changed_ |= differs;
        return differs;
    }
    bool has_changed() const { return has_changed_; }

  private:
    const weir_schema* schema_ = nullptr;
    std::uint64_t rows_ = 0;
    bool has_changed_ = false;
};

}  // namespace weir::connect::files
