// row_comparison: compares the rows of a stateless transform's outputs with those that its SQL
// makes of its inputs. It keeps only hashes, about 100 bytes for each key. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <unordered_map>

namespace weir::connect::worker::core {

struct keyed_row {
    std::string_view topic;
    std::string_view key;
    std::optional<std::string_view> value = {};  // none: a tombstone
};

// When a published row that the SQL does not compute counts as the transform's own.
enum class row_claim : std::uint8_t { never, if_input_has_key, always };

class row_comparison {
  public:
    // Each takes the records of a key in their order.
    void add_input(std::string_view key, bool exists);
    // `origin` numbers the input partition.
    void add_computed(const keyed_row& row, std::uint32_t origin);
    void add_published(const keyed_row& row, row_claim claim);
    // A record that is not consumed yet writes this row, so the two sides may differ.
    void add_pending(const keyed_row& row);
    // A truncate removes the rows that were computed from that partition.
    void remove_computed(std::uint32_t origin);

    struct differences {
        std::int64_t surplus = 0;
        std::int64_t missing = 0;
        std::int64_t changed = 0;

        bool operator==(const differences&) const = default;
    };
    differences count() const;
    // The surplus rows whose key no input record has. They may be those of another writer.
    std::int64_t count_unknown_keys() const;
    // Whether the row is surplus. It is true only once.
    bool take_surplus(const keyed_row& row);

  private:
    struct entry {
        // Hashes of the values; 0: no row.
        std::uint64_t computed = 0;
        std::uint64_t published = 0;
        std::uint64_t key = 0;  // without the topic
        std::uint32_t origin = 0;
        row_claim claim = row_claim::never;
        bool is_pending = false;
    };

    bool is_surplus(const entry& row) const;

    std::unordered_map<std::uint64_t, entry> rows_;
    std::unordered_map<std::uint64_t, bool> input_keys_;  // false: the row is deleted
};

}  // namespace weir::connect::worker::core
