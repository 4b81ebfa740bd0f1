// regex: the gateway to RE2. Matching takes time linear in the text, so there are no
// back-references and no look-around. Pure; several threads may match at once.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace weir::base {

struct regex_options {
    bool ignores_case = false;
    bool dot_matches_newline = false;
    bool is_literal = false;
    bool matches_bytes = false;  // instead of UTF-8 characters
    // As in POSIX, the longest match wins instead of the first alternative that matches.
    bool prefers_longest = false;
    std::int64_t memory_bytes_max = std::int64_t{8} << 20;
};

struct regex_error {
    std::string message;       // includes the offending part of the pattern
    std::string java_message;  // as RE2/J, which Kafka uses, reports it
};

class regex {
  public:
    static std::expected<regex, regex_error> compile(std::string_view pattern,
                                                     const regex_options& options = {});

    bool matches_whole(std::string_view text) const;
    bool matches_part(std::string_view text) const;
    // Finds the first match at or after byte `from`. groups[0] receives the match and the others
    // its groups; a group that did not take part has no data(). The match ends at or before
    // byte `until`, but $ and \b still see the whole text.
    bool find(std::string_view text, std::size_t from, std::span<std::string_view> groups,
              std::size_t until = std::string_view::npos) const;

    std::size_t group_count() const;
    // By group number, from 1.
    const std::map<int, std::string>& group_names() const;

  private:
    struct compiled;
    std::shared_ptr<const compiled> compiled_;
};

// Rewrites Java's and Perl's (?<name> as (?P<name>, the only form that RE2 accepts.
std::string with_python_group_names(std::string_view pattern);

}  // namespace weir::base
