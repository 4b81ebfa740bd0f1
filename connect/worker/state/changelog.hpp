// changelog: how the store reads and writes its topic, and how it reports failures.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace weir::connect::state {

enum class store_errc : std::uint8_t {
    too_large,    // the state has grown beyond `bytes_max`
    refused,      // the topic is unusable; another attempt will not help
    disk,         // the file cannot be written, for example because the disk is full
    unavailable,  // the topic cannot be read at the moment
    send_failed,
    stopped
};

struct store_failure {
    store_errc kind = store_errc::stopped;
    std::string text = {};  // a whole message for refused, disk and unavailable
};

template <class T>
using store_result = std::expected<T, store_failure>;

using optional_bytes = std::optional<std::string_view>;

// Receives a record; one without a value is a tombstone. The views live for the call. Returning
// false ends the operation.
using record_function = std::function<bool(std::string_view key, optional_bytes value)>;

struct changelog_range {
    std::int64_t begin = 0;
    std::int64_t end = 0;
};

class changelog_reader {
  public:
    using visitor =
        std::function<bool(std::int64_t offset, std::string_view key, optional_bytes value)>;
    virtual ~changelog_reader() = default;
    // The first offset and the high watermark.
    virtual store_result<changelog_range> range() = 0;
    // Visits the committed records of a range in order, until `visit` returns false.
    virtual store_result<void> read(changelog_range range, const visitor& visit) = 0;
};

}  // namespace weir::connect::state
