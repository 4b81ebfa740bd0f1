// catalog: the files in the directories that the patterns are about, kept up to date by notices of
// the system and by listing again. Owned by the task.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "connect/sdk/host.hpp"
#include "connectors/file/source/disk.hpp"
#include "connectors/file/source/family.hpp"
#include "connectors/file/source/glob.hpp"
#include "connectors/file/source/match.hpp"
#include "connectors/file/source/options.hpp"
#include "connectors/file/source/own_files.hpp"
#include "connectors/file/source/watcher.hpp"

namespace weir::connectors::file {

struct tracked;

struct catalog_entry {
    file_facts facts;
    std::string log;
    std::string target;                 // see position::target
    std::vector<family_guess> guesses;  // logs that it may be a generation of
    bool is_other = false;              // it was there before any of its kind was one
    encoding as = encoding::plain;
    std::string shortage;      // why `as` could not be read from the file
    std::string_view foreign;  // not read: it is this
    bool globbed = false;      // one of the patterns has it
    bool wanted = false;
    bool is_refused = false;   // it is outside rest_paths
    tracked* owner = nullptr;  // who reads it
    int link_watch = -1;       // of what a symbolic link leads to
};

// A log that is read through a symbolic link.
struct linked_log {
    std::string log;
    std::string target;      // absolute, without links
    bool is_former = false;  // the link is gone, or leads elsewhere now

    auto operator<=>(const linked_log&) const = default;
};

// The pattern of the watch mark that stores since when rotated files of link targets are read.
constexpr std::string_view link_targets_mark = "(link targets)";

class catalog {
  public:
    catalog(const settings_of_source& settings, sdk::host host);

    // Since when each pattern is watched, as far as it is known from before.
    void set_mark(const std::string& pattern, std::int64_t since_ns);
    bool has_mark(const std::string& pattern) const { return since_.contains(tidy_path(pattern)); }
    bool is_globbed(const std::string& path) const;
    family family_of(const std::string& path) const;
    // Whether it was written since its log is watched.
    bool is_young(const std::string& log, const file_facts& facts) const;
    // A log that may not be there at the moment.
    void add_log(const std::string& path);
    // Looks among the names that are not listed for those of these files that are missing, because
    // a file may be renamed to anything. Finding one makes a scan wanted.
    void find_renamed(const std::vector<identity>& followed);

    // The log whose link leads to the file at `path` now, or null.
    const linked_log* link_to(const std::string& path) const;
    // By the path at which the target is listed.
    const std::map<std::string, linked_log>& targets() const { return targets_; }

    // Lists everything again. `grown` is called for entries with an owner whose file changed.
    // `known`: the targets that positions have.
    void scan(const std::function<void(catalog_entry&)>& grown, const std::set<linked_log>& known);
    // Says which of the written paths have no file, and why.
    void report_missing();
    // Takes the notices that have come in.
    void drain(const std::function<void(catalog_entry&)>& grown);
    // Looks at one path again.
    void refresh(const std::string& path, const std::function<void(catalog_entry&)>& grown);

    // Opens the files again that could not be opened for lack of resources. Returns why one fails.
    std::string learn_missing_formats();

    bool is_scan_wanted() const { return scan_wanted_; }
    // Whether files came, went or were exchanged since the last take.
    bool take_changed() { return std::exchange(changed_, false); }
    void set_changed() { changed_ = true; }
    // Its content is none of a log.
    void leave_out(const std::string& path, std::string_view foreign);
    // Whether nobody can know what became of a file: its directory may not be looked into.
    bool is_out_of_sight(const std::string& path) const;
    // Whether a file that was read is still at `path`, and has become the output of a sink.
    bool is_now_own(const std::string& path, const identity& file);
    // Why a directory that a pattern names cannot be listed; empty if all can. Directories that
    // only a wildcard matches do not count, because the user did not ask for them.
    const std::string& problem() const { return problem_; }
    catalog_entry* find(const std::string& path);
    std::map<std::string, catalog_entry>& entries() { return entries_; }
    bool notices_work() const { return watch_.works() && !watch_failed_; }
    watcher& watch() { return watch_; }

  private:
    struct walk_state {
        // What was listed in this scan: paths of subdirectories of each directory.
        std::map<std::string, std::vector<std::pair<std::string, bool>>> listed;
        std::map<std::string, file_facts> files;
        std::set<std::string> links;                   // that match a pattern; some lead nowhere
        std::map<std::string, std::string> spellings;  // of listed directories, by real path
    };
    void walk(const std::string& directory, const glob& by, bool through_link, int depth,
              walk_state& state);
    void list(const std::string& directory, walk_state& state);
    void list_entry(const std::string& directory, std::string path, walk_state& state);
    void admit_names(std::string_view prefix);
    void skip_special(const std::string& path);
    family named_family_of(const std::string& path) const;
    bool watch_directory(const std::string& directory);
    void watch_above(const std::string& missing);
    void put(const std::string& path, const file_facts& facts,
             const std::function<void(catalog_entry&)>& grown);
    void classify(const std::string& path, catalog_entry& entry);
    void classify_again(const std::string& path, catalog_entry& entry);
    void learn_format(const std::string& path, catalog_entry& entry);
    void drop(const std::string& path, catalog_entry& entry);
    bool is_own(const std::string& path, bool link);
    bool refuse(const std::string& path, catalog_entry& entry);
    bool tell_own(const std::string& path, std::string_view writer);
    bool is_own_directory(const std::string& path);
    const std::string& real_directory(const std::string& path);
    void leave_out(const std::string& path, catalog_entry& entry);
    bool is_excluded(const std::string& path) const;
    bool is_wanted(const catalog_entry& entry) const;
    void told_once(const std::string& line);

    // catalog_links.cpp
    bool find_targets(const std::set<linked_log>& known, walk_state& state);
    std::string list_beside(const std::string& real, walk_state& state);
    void follow_link(const std::string& link, walk_state& state);
    bool is_new_link(const std::string& path, const std::optional<file_facts>& facts);
    family linked_family(const std::string& path, family named) const;
    const linked_log* later_dated_target(const std::string& path) const;
    std::string target_of(const std::string& log);
    void classify_linked(const std::string& path, const family& named, catalog_entry& entry);

    const settings_of_source& settings_;
    sdk::host host_;
    std::vector<glob> globs_;
    std::vector<glob> excluded_;
    own_files own_;
    std::unordered_map<std::string, std::string> real_directories_;  // of this scan
    std::unordered_set<std::string> refused_;                        // directories, in this scan
    std::string problem_;
    rotation_rules rules_;
    log_index logs_;
    std::map<std::string, std::int64_t> since_;
    std::map<std::string, catalog_entry> entries_;  // by path
    name_filter names_;
    watcher watch_;
    std::unordered_map<int, std::string> watched_;  // directories
    std::unordered_map<std::string, int> watch_of_;
    std::unordered_map<int, std::string> links_;    // paths of symbolic links
    std::map<std::string, linked_log> targets_;     // by the path at which the target is listed
    std::map<std::string, std::string> target_of_;  // real paths, by link
    std::map<std::string, std::string> dated_;      // listed paths, by dated_name::kind
    std::unordered_set<std::string> hops_;          // links and all that they lead through
    std::unordered_set<std::string> told_;
    bool watch_failed_ = false;
    bool changed_ = false;
    bool scan_wanted_ = true;
};

}  // namespace weir::connectors::file
