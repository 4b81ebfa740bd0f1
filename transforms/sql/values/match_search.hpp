// match_search: finds the matches of a regular expression one after another. Pure.
//
// One search of RE2 is linear, but it can read to the end of the text before it settles for a short
// match: \S+@\S+|\d+ does so for every number of a long word. When the searches may have read too
// much, one backward pass finds where every match ends, and the remaining searches stop there.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "transforms/sql/values/regex_syntax.hpp"
#include "transforms/sql/values/reused.hpp"

namespace weir::transforms::sql {

inline constexpr std::uint32_t no_match_end = UINT32_MAX;

// For each byte of the text and for its end: where the longest match that starts there ends.
// `pattern` is the text of a translated_regex.
std::vector<std::uint32_t> longest_match_ends(std::string_view pattern, std::string_view text);

class match_search {
  public:
    // Starts at byte `from`. Without `wants_groups`, there is only group 0.
    match_search(const translated_regex& pattern, std::string_view text, bool wants_groups,
                 std::size_t from = 0);

    // False if there is no further match.
    bool next();

    // Group 0 is the whole match.
    std::size_t group_count() const { return groups_.size(); }
    bool has(std::size_t group) const {
        return group < groups_.size() && groups_[group].data() != nullptr;
    }
    std::string_view operator[](std::size_t group) const {
        return has(group) ? groups_[group] : "";
    }
    std::size_t begin(std::size_t group = 0) const {
        return static_cast<std::size_t>(groups_[group].data() - text_.data());
    }
    std::size_t end(std::size_t group = 0) const { return begin(group) + groups_[group].size(); }

  private:
    const translated_regex& pattern_;
    std::string_view text_;
    std::size_t at_;
    std::size_t searched_bytes_ = 0;  // an upper bound
    reused<std::vector<std::string_view>> groups_;
    std::vector<std::uint32_t> ends_;  // empty before the backward pass
};

}  // namespace weir::transforms::sql
