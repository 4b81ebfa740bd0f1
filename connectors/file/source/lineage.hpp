// lineage: of which log a file is a generation when its name alone does not tell: app-2.log may be
// what app.log was, or the log of another instance. What speaks for the former: it is the file of
// which lines of app.log were read; or others with names of its kind were; or it begins with what
// was read. Owned by the tracker; it reads files through a disk_content.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "connectors/file/source/catalog.hpp"
#include "connectors/file/source/content.hpp"
#include "connectors/file/source/match.hpp"
#include "connectors/file/source/tracked.hpp"

namespace weir::connectors::file {

// A position of a file that was taken for a separate log, and the log that it is a generation of.
struct reassignment {
    tracked* file = nullptr;
    std::string log;
};

class lineage {
  public:
    using followed = std::map<std::string, std::unique_ptr<tracked>>;

    // `first`: nobody watched until now.
    lineage(const followed& known, const catalog& names, disk_content& bytes, bool first)
        : known_(known), names_(names), bytes_(bytes), first_(first) {}

    // Gives the files their logs; `entries` belong to them, null for those without a name.
    // If it returns positions, the caller reassigns them and settles the files again.
    [[nodiscard]] std::vector<reassignment> settle(std::vector<seen_file>& files,
                                                   const std::vector<catalog_entry*>& entries);

  private:
    using place = std::pair<std::uint64_t, std::uint64_t>;

    void learn(const std::vector<seen_file>& files);
    const tracked* follower_of(const seen_file& file) const;
    bool is_missing(const tracked& from) const;
    bool is_continued(const seen_file& file, const std::string& log);
    bool is_continued_by_name(const position& at);
    bool is_between(const seen_file& file, const catalog_entry& entry,
                    const std::string& log) const;
    bool is_beginning(const seen_file& file, const std::string& log);
    bool is_all_missing(const std::string& log) const;
    bool is_plausible(const seen_file& file, const family_guess& guess) const;
    void add_member(const seen_file& file, const family_guess& guess);
    bool settle_unknown(seen_file& file, const catalog_entry& entry);

    bool settle_suspect(seen_file& file, const catalog_entry& entry);
    std::optional<std::uint64_t> counter_as_sibling(const position& at,
                                                    const family_guess& guess) const;
    void prove_by_shift(const seen_file& file, const family_guess& guess);
    std::vector<reassignment> find_reassignments() const;

    const followed& known_;
    const catalog& names_;
    disk_content& bytes_;
    bool first_;
    std::multimap<place, const tracked*> followers_;
    std::map<place, seen_file> seen_;
    std::unordered_map<std::string, std::vector<const tracked*>> logs_;
    std::unordered_map<std::string, const tracked*> paths_;
    std::unordered_map<std::string, seen_file> current_;
    std::unordered_map<std::string, std::vector<seen_file>> rotated_;  // with clear names, by log
    std::vector<tracked*> displaced_;  // their files are no longer at their paths
    std::map<family_guess, std::set<std::uint64_t>> counters_;  // of all files with such names
    std::set<std::string> read_logs_;                           // that have a position, gone or not
    std::set<family_guess> proven_;
    std::map<family_guess, std::set<std::uint64_t>> members_;  // the numbers of generations
    std::set<std::string> continued_;                          // files with what was read, and more
};

}  // namespace weir::connectors::file
