// suspect: decides whether a row that looked different is wrong in the copy, or only late. Pure.
//
// Each observation reads the copy first and then the source. Between two observations, the sink has
// applied all that the source had committed at the first one.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace weir::connect::cdc {

// The rows of one side that have the same id. There is at most one if the key is unique.
struct row_state {
    std::int64_t count = 0;
    std::uint64_t hash = 0;
    std::uint64_t version = 0;  // changes with every write, also one that restores a value
    std::string column_hashes = {};

    bool operator==(const row_state&) const = default;
};

struct observation {
    row_state source;
    row_state copy;
};

enum class row_verdict : std::uint8_t { open, equal, differs, undecided };

class suspect {
  public:
    static constexpr std::size_t observations_max = 10;

    explicit suspect(bool has_key) : has_key_(has_key) {}
    row_verdict observe(observation now);
    const observation& last() const { return last_; }

  private:
    bool has_key_;
    bool copy_changed_ = false;
    std::vector<std::uint64_t> source_hashes_;
    observation last_;
};

}  // namespace weir::connect::cdc
