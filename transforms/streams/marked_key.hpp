// marked_key: a result's key with a prefix that says how to write it as Avro. A view stores its
// keys in this form, so a tombstone gets the bytes of its row even after the SQL has changed.
// ../views/FORMAT.md specifies it. Pure.
#pragma once

#include <string>
#include <string_view>

namespace weir::transforms::streams {

inline constexpr std::string_view key_mark = "\xFF__weir.avro:";
// The types of a key are a types header for an object, one of these, or empty if they are unknown.
inline constexpr std::string_view string_key_types = "s";
inline constexpr std::string_view bytes_key_types = "y";

inline std::string key_prefix(std::string_view types) {
    return std::string(key_mark).append(types).append("\n");
}

struct marked_key {
    explicit marked_key(std::string_view key) : text(key) {
        const auto end = key.starts_with(key_mark) ? key.find('\n') : key.npos;
        if (end == key.npos) return;
        is_marked = true;
        types = key.substr(key_mark.size(), end - key_mark.size());
        text = key.substr(end + 1);
    }

    bool is_marked = false;
    std::string_view types;
    std::string_view text;
};

}  // namespace weir::transforms::streams
