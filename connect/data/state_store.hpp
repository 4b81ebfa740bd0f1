// state_store: the state of a transform, as a map of bytes in the order of memcmp. Keys and values
// may have any length. The first two bytes of a key, big-endian, are its space: each operator has
// its own. One thread at a time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace weir::connect::data {

struct state_entry {
    std::string_view key;
    std::string_view value;
};

struct state_usage {
    std::int64_t keys = 0;
    std::int64_t bytes = 0;  // of keys and values
};

// A returned view is valid until the next call, and is never passed back as an argument.
class state_store {
  public:
    virtual ~state_store() = default;

    virtual std::optional<std::string_view> get(std::string_view key) = 0;
    virtual void put(std::string_view key, std::string_view value) = 0;
    virtual void erase(std::string_view key) = 0;
    // The first entry from `key` on.
    virtual std::optional<state_entry> seek(std::string_view key) = 0;
    // Only directly after a seek() or next() that returned an entry.
    virtual std::optional<state_entry> next() = 0;

    // Of the spaces that have keys.
    virtual std::map<std::uint16_t, state_usage> usage() const = 0;
    // A store that is full, damaged or stopped finds nothing and ignores changes, so that long
    // operations end soon. Its owner knows the reason, and discards the work since the last commit.
    virtual bool has_failed() const = 0;
};

}  // namespace weir::connect::data
