// memory_store: a state_store in memory, for tests and for queries that run once. Pure.
#pragma once

#include "connect/data/state_store.hpp"

namespace weir::connect::data {

// A key shorter than two bytes counts as padded with zeros.
inline std::uint16_t space_of_key(std::string_view key) {
    const unsigned high = key.empty() ? 0 : static_cast<unsigned char>(key[0]);
    const unsigned low = key.size() < 2 ? 0 : static_cast<unsigned char>(key[1]);
    return static_cast<std::uint16_t>(high << 8 | low);
}

class memory_store final : public state_store {
  public:
    // The store fails when it grows beyond `bytes_max`. usage() then includes that last change.
    explicit memory_store(std::int64_t bytes_max = INT64_MAX) : bytes_max_(bytes_max) {}

    std::optional<std::string_view> get(std::string_view key) override;
    void put(std::string_view key, std::string_view value) override;
    void erase(std::string_view key) override;
    std::optional<state_entry> seek(std::string_view key) override;
    std::optional<state_entry> next() override;
    // Visits all entries.
    std::map<std::uint16_t, state_usage> usage() const override;
    bool has_failed() const override { return bytes_ > bytes_max_; }

  private:
    using entry_map = std::map<std::string, std::string, std::less<>>;
    std::optional<state_entry> current() const;

    entry_map entries_;
    entry_map::const_iterator cursor_;  // a copy of the store must seek() before next()
    std::int64_t bytes_ = 0;
    std::int64_t bytes_max_;
};

}  // namespace weir::connect::data
