// key_index: finds the rows of a table by a hash of their key. It is a hash table in memory or in
// a temporary file, which a task builds from the table's files. key_index.cpp is the gateway to
// xxHash. One thread at a time.
//
// A hash has 96 bits and a random seed. Among a billion keys, two share one with a probability of
// 10^-11.
#pragma once

#include <unordered_map>

#include "connectors/iceberg/rows/row_codec.hpp"

namespace weir::connectors::iceberg {

struct key_hash {
    std::array<std::uint32_t, 3> words = {};

    bool operator==(const key_hash&) const = default;
    std::uint64_t leading() const { return std::uint64_t{words[0]} << 32 | words[1]; }
    struct hasher {
        std::size_t operator()(const key_hash& of) const { return of.leading(); }
    };
};

// What tells the rows of a table apart, as positions of columns.
struct row_identity {
    std::vector<std::size_t> key = {};
    // For rows without a key. If it is not empty, a null in the key also means that.
    std::vector<std::size_t> columns = {};

    bool operator==(const row_identity&) const = default;
    bool has_key(sink_row row) const;
    key_hash hash_of(sink_row row) const;
};

struct row_place {
    std::uint32_t file = 0;  // from 1
    std::uint32_t position = 0;

    auto operator<=>(const row_place&) const = default;
};

// What the indexes of a task share.
struct index_room {
    std::size_t memory_bytes_left = 0;
    std::string directory;  // for those that do not fit
};

class key_index {
  public:
    // `room` outlives it.
    explicit key_index(index_room& room) : room_(room) {}
    ~key_index() { release(slots_, is_in_memory_); }
    key_index(const key_index&) = delete;
    key_index& operator=(const key_index&) = delete;

    // Must precede insert(), for at least that many rows.
    [[nodiscard]] result<> reserve(std::size_t more);
    void prefetch(const key_hash& hash) const;
    // Several rows may have one hash.
    void insert(const key_hash& hash, row_place place);
    std::optional<row_place> find(const key_hash& hash);
    // Also removes that row.
    std::optional<row_place> take(const key_hash& hash);
    // Removes all rows of the file.
    void retire(std::uint32_t file);

  private:
    // A slot stays in use until the table is rebuilt, so that probing finds those after it.
    struct slot {
        key_hash hash;
        row_place place;
    };
    static constexpr std::uint32_t removed = UINT32_MAX;

    bool is_live(row_place place) const {
        return place.file != 0 && place.file != removed &&
               (place.file >= retired_.size() || !retired_[place.file]);
    }
    std::size_t home_of(const key_hash& hash) const;
    slot& slot_for(const key_hash& hash);
    row_place* live_place(const key_hash& hash);
    void drop_dead_duplicates();
    void release(std::span<slot> slots, bool is_in_memory);

    index_room& room_;
    std::span<slot> slots_;
    std::size_t used_ = 0;
    bool is_in_memory_ = true;
    std::vector<bool> retired_;
    std::unordered_map<key_hash, std::vector<row_place>, key_hash::hasher> duplicates_;
    std::size_t added_duplicates_ = 0;  // since the dead ones were dropped
    std::size_t kept_duplicates_ = 0;
};

}  // namespace weir::connectors::iceberg
