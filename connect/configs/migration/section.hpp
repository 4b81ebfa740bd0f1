// section: one table of an imported pipeline file, and the comments on its keys. Pure.
#pragma once

#include "connect/configs/migration/saved_connectors.hpp"

namespace weir::connect::migration {

// The labels of comments.
inline constexpr const char* error_label = "error";      // the table cannot run
inline constexpr const char* note_label = "note";        // the user may have to act
inline constexpr const char* dropped_label = "dropped";  // a key without effect

struct section {
    std::string header;  // without brackets: "kafka", "sink.hook"
    std::string prefix;  // of the keys in the reader's problems: the same without quotes
    flat_config given;
    configs::translation translated;
    // The place of each is its label. The key is one of Connect, or empty for the whole table.
    std::vector<config::problem> comments;
    bool is_disabled = false;

    // The value of a given key, trimmed.
    std::string_view value(std::string_view key) const;
    // Adds a key, unless it has a value.
    void give_default(std::string_view key, std::string_view text);
    // Adds an option to the table.
    void set(std::string_view option, std::string_view text);
    // An error disables the table. Only the first error of a key is kept.
    void comment(std::string_view label, std::string_view key, std::string_view text);

    // The options and comments, in the order of the given keys.
    std::string text() const;
    // The errors and notes, a line each.
    std::string report() const;
};

// "# TEXT" as one line, whatever the text contains.
std::string comment_line(std::string_view text);

}  // namespace weir::connect::migration
