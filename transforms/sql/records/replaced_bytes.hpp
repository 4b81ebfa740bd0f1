// replaced_bytes: a key, value or header that is not UTF-8 is a text with U+FFFD in SQL. This class
// remembers the bytes of one record's texts, so that a text that is only passed on is written as it
// was read. Texts are recognised by their address. Pure.
#pragma once

#include <algorithm>
#include <optional>
#include <string_view>
#include <vector>

#include "base/text/utf8.hpp"
#include "connect/converters/json_reader.hpp"

namespace weir::transforms::sql {

class replaced_bytes {
  public:
    enum class part : std::uint8_t { key_or_value, header, line };

    void clear() { texts_.clear(); }
    void add(std::string_view text, std::string_view bytes, part of) {
        texts_.push_back({text, bytes, of});
    }
    std::string_view text_of(std::string_view bytes, part of, connect::data::arena& memory) {
        if (connect::converters::is_utf8(bytes)) return bytes;
        add(memory.copy(base::to_valid_utf8(bytes)), bytes, of);
        return texts_.back().text;
    }

    // Nothing if `text` seems to be computed from replaced bytes.
    std::optional<std::string_view> restore(std::string_view text) {
        for (auto& each : texts_) {
            if (each.text.data() != text.data() || each.text.size() != text.size()) continue;
            each.is_restored = true;
            return each.bytes;
        }
        return is_damaged(text) ? std::nullopt : std::optional(text);
    }
    // Whether `output` may depend on bytes that were replaced and are not restored anywhere.
    bool may_be_lost(std::string_view output) const {
        return is_damaged(output) || std::ranges::any_of(texts_, [](const auto& each) {
                   return each.of == part::key_or_value && !each.is_restored;
               });
    }

  private:
    struct replaced {
        std::string_view text;
        std::string_view bytes;
        part of;
        bool is_restored = false;
    };

    // A line of a log is text by nature, so a stray byte in it is no error.
    bool is_damaged(std::string_view text) const {
        const auto is_binary = [](const auto& each) { return each.of != part::line; };
        return std::ranges::any_of(texts_, is_binary) && text.contains("\uFFFD");
    }

    std::vector<replaced> texts_;
};

}  // namespace weir::transforms::sql
