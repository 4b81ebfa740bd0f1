// key_range: the spaces of the store, and reading or erasing ranges of its keys. Pure.
#pragma once

#include <vector>

#include "connect/data/state_store.hpp"

namespace weir::transforms::views {

// FORMAT.md lists their content.
namespace space {
inline constexpr std::uint16_t description = 0;
inline constexpr std::uint16_t errors = 1;
inline constexpr std::uint16_t waiting_results = 2;
inline constexpr std::uint16_t foreign_rows = 3;
inline constexpr std::uint16_t found_rows = 4;
inline constexpr std::uint16_t rejected_rows = 5;
inline constexpr std::uint16_t first_table = 0x100;
inline constexpr std::uint16_t first_result = 0x1000;
inline constexpr std::uint16_t first_operator = 0x2000;
}  // namespace space

std::string space_prefix(std::uint16_t space, std::string_view part = {});
// The prefix, then the time in its ordered form.
std::string timed_key(std::string prefix, std::int64_t time_us);

// From `first` to the last key that begins with `last`.
struct key_range {
    std::string_view first;
    std::string_view last = first;
};

// Reads in batches, so that the store may change meanwhile, except for the keys that lie ahead.
class range_scan {
  public:
    explicit range_scan(connect::data::state_store& store) : store_(store) {}
    range_scan(connect::data::state_store& store, key_range range);

    // `expected` is the size of the first batch.
    void start(key_range range, std::size_t expected = 16);
    // Null at the end. Valid until the next call.
    const connect::data::state_entry* next();

  private:
    void read_batch();

    connect::data::state_store& store_;
    std::string from_;
    std::string last_;
    std::string bytes_;
    std::vector<std::pair<std::size_t, std::size_t>> sizes_;
    std::size_t index_ = 0;
    std::size_t position_ = 0;
    std::size_t batch_size_ = 0;
    bool is_complete_ = true;
    connect::data::state_entry current_;
};

// The view is the store's.
std::optional<connect::data::state_entry> first_with(connect::data::state_store& store,
                                                     std::string_view prefix);
void erase_range(connect::data::state_store& store, key_range range);

}  // namespace weir::transforms::views
