#include "connectors/file/source/catalog.hpp"

#include <algorithm>

#include "connectors/file/source/content.hpp"
#include "connectors/file/source/missing.hpp"
#include "connectors/file/source/written_path.hpp"

namespace weir::connectors::file {
namespace {

constexpr int depth_max = 64;

}  // namespace

catalog::catalog(const settings_of_source& settings, sdk::host host)
    : settings_(settings), host_(host), own_(settings.own_files), rules_(settings.rotated) {
    for (const auto& each : settings.paths)
        globs_.emplace_back(each);
    for (const auto& each : settings.exclude)
        excluded_.emplace_back(each);
    for (const auto& each : globs_) {
        const bool has_usual_names = each.depth() == 0 && settings.rotated.empty();
        admit_names(has_usual_names ? generations_prefix(name_of(each.pattern())) : "");
    }
    if (!watch_.works())
        told_once("inotify is not available; changes to files are detected only at each rescan");
}

void catalog::told_once(const std::string& line) {
    if (told_.size() < 1000 && told_.insert(line).second) host_.warn(line);
}

void catalog::admit_names(std::string_view prefix) {
    if (!names_.add(prefix)) return;
    watch_.set_filter(names_);
    scan_wanted_ = true;
}

void catalog::add_log(const std::string& path) {
    logs_.add(path);
    admit_names(generations_prefix(name_of(path)));
}

void catalog::find_renamed(const std::vector<identity>& followed) {
    if (names_.passes_all()) return;
    std::set<std::pair<std::uint64_t, std::uint64_t>> missing;
    for (const auto& each : followed)
        missing.emplace(each.device, each.inode);
    for (const auto& [path, entry] : entries_)
        missing.erase({entry.facts.file.device, entry.facts.file.inode});
    if (missing.empty()) return;
    std::set<std::string> directories;
    for (const auto& each : globs_)
        directories.insert(each.root());
    for (const auto& directory : directories) {
        std::string ignored;  // scan() reports it
        const auto names = list_directory(directory, ignored);
        if (!names) continue;
        for (const auto& name : *names) {
            const auto facts =
                names_.passes(name) ? std::nullopt : facts_of(join_path(directory, name));
            if (facts && missing.contains({facts->file.device, facts->file.inode}))
                admit_names(name);
        }
    }
}

void catalog::set_mark(const std::string& pattern, std::int64_t since_ns) {
    since_[tidy_path(pattern)] = since_ns;
}

catalog_entry* catalog::find(const std::string& path) {
    const auto at = entries_.find(path);
    return at == entries_.end() ? nullptr : &at->second;
}

bool catalog::is_excluded(const std::string& path) const {
    return std::ranges::any_of(excluded_, [&](const glob& each) {
        const bool by_name = each.pattern().find('/') == std::string::npos;
        return by_name ? name_matches(each.pattern(), name_of(path)) : each.matches(path);
    });
}

bool catalog::is_globbed(const std::string& path) const {
    return std::ranges::any_of(globs_, [&](const glob& each) { return each.matches(path); });
}

bool catalog::is_young(const std::string& log, const file_facts& facts) const {
    if (hops_.contains(log)) {
        const auto mark = since_.find(std::string(link_targets_mark));
        if (mark != since_.end() && facts.modified_ns < mark->second) return false;
    }
    return std::ranges::any_of(globs_, [&](const glob& each) {
        const auto mark = since_.find(each.pattern());
        return mark != since_.end() && each.matches(log) && facts.modified_ns >= mark->second;
    });
}

bool catalog::is_wanted(const catalog_entry& entry) const {
    if (entry.globbed) {
        if (settings_.ignore_older.count() == 0) return true;
        const auto age = file_clock_ns() - entry.facts.modified_ns;
        return age / 1'000'000 <= settings_.ignore_older.count();
    }
    return !entry.log.empty() && is_young(entry.log, entry.facts);
}

// A rotated file of a link's target has the target as its log here.
family catalog::named_family_of(const std::string& path) const {
    const bool globbed = is_globbed(path);
    return rules_.family_of(path, logs_, [&](const std::string& log) {
        return !globbed && is_globbed(log) && !is_excluded(log);
    });
}

void catalog::classify(const std::string& path, catalog_entry& entry) {
    entry.log.clear();
    entry.guesses.clear();
    entry.globbed = entry.wanted = entry.is_other = entry.is_refused = false;
    if (is_excluded(path)) return;
    entry.globbed = is_globbed(path);
    classify_linked(path, named_family_of(path), entry);
    if (entry.log.empty() && entry.guesses.empty()) return;
    if (is_own(path, entry.facts.link) || refuse(path, entry)) {
        entry.log.clear();
        entry.guesses.clear();
        entry.globbed = false;
    }
    entry.wanted = is_wanted(entry);
}

void catalog::classify_again(const std::string& path, catalog_entry& entry) {
    if (!entry.foreign.empty()) return;
    const bool is_other = entry.is_other;
    const bool was_ignored = entry.log.empty() && entry.guesses.empty();
    classify(path, entry);
    entry.is_other = is_other;
    if (was_ignored) learn_format(path, entry);
    changed_ = true;
}

const std::string& catalog::real_directory(const std::string& path) {
    auto& out = real_directories_[path];
    if (out.empty()) out = real_path(path);
    return out;
}

// Weir's own files are left out, whatever the patterns say: it would read what it has written.
bool catalog::is_own(const std::string& path, bool link) {
    const auto real =
        link ? real_path(path) : join_path(real_directory(directory_of(path)), name_of(path));
    return tell_own(path, own_.writer_of(real));
}

bool catalog::is_now_own(const std::string& path, const identity& file) {
    const auto facts = facts_of(path);
    return facts && facts->file.same_as(file) && is_own(path, facts->link);
}

// Returns whether the file is outside rest_paths, and then reports that.
bool catalog::refuse(const std::string& path, catalog_entry& entry) {
    auto why = settings_.limits.path_refusal(path);
    entry.is_refused = !why.empty();
    if (entry.is_refused) {
        told_once(why);
        problem_ = std::move(why);
    }
    return entry.is_refused;
}

bool catalog::is_own_directory(const std::string& path) {
    const auto& real = real_directory(path);
    return own_.has_all_of(real) && tell_own(path, own_.writer_of(real + "/."));
}

// Once for each of the things that Weir writes. False: it is none.
bool catalog::tell_own(const std::string& path, std::string_view writer) {
    if (writer.empty()) return false;
    if (told_.insert(std::string(writer)).second)
        host_.warn(path + " is skipped: " + own_files::what_is(writer));
    return true;
}

void catalog::leave_out(const std::string& path, catalog_entry& entry) {
    if (entry.wanted)
        told_once(
            path + " is skipped: it is " + std::string(entry.foreign) +
            "; only text files are supported, plain or compressed with gzip, zstd, xz or bzip2");
    entry.log.clear();
    entry.guesses.clear();
    entry.globbed = entry.wanted = false;
}

void catalog::leave_out(const std::string& path, std::string_view foreign) {
    auto* entry = find(path);
    if (entry == nullptr) return;
    entry->foreign = foreign;
    leave_out(path, *entry);
    changed_ = true;
}

bool catalog::is_out_of_sight(const std::string& path) const {
    return refused_.contains(directory_of(path)) || !refusal_of(path).empty();
}

void catalog::report_missing() {
    for (const auto& written : settings_.written_paths) {
        std::vector<glob> patterns;
        for (const auto& each : patterns_of(written, settings_.home))
            patterns.emplace_back(each);
        const bool found = std::ranges::any_of(entries_, [&](const auto& entry) {
            return std::ranges::any_of(patterns,
                                       [&](const glob& each) { return each.matches(entry.first); });
        });
        if (!found)
            host_.warn("paths: " + written + " matches no file: " + why_missing(patterns) +
                       ". Matching files will be read when they appear");
    }
}

void catalog::drop(const std::string& path, catalog_entry& entry) {
    (void)path;
    if (entry.link_watch >= 0) {
        links_.erase(entry.link_watch);
        watch_.unwatch(entry.link_watch);
    }
    changed_ = true;
}

void catalog::put(const std::string& path, const file_facts& facts,
                  const std::function<void(catalog_entry&)>& grown) {
    const auto [at, fresh] = entries_.try_emplace(path);
    auto& entry = at->second;
    const bool other = !fresh && !(entry.facts.file == facts.file);
    const bool resized =
        entry.facts.size != facts.size || entry.facts.modified_ns != facts.modified_ns;
    const bool small = entry.facts.size < format_bytes;
    entry.facts = facts;
    if (fresh || other) {
        if (entry.link_watch >= 0) {
            links_.erase(entry.link_watch);
            watch_.unwatch(entry.link_watch);
            entry.link_watch = -1;
        }
        if (facts.link) entry.link_watch = watch_.watch(path, false);
        if (entry.link_watch >= 0) links_[entry.link_watch] = path;
        entry.owner = nullptr;
        classify(path, entry);
        changed_ = true;
    } else if (resized) {
        const bool before = entry.wanted;
        entry.wanted = is_wanted(entry);
        if (entry.owner != nullptr) {
            grown(entry);
        } else if (entry.wanted || before) {
            changed_ = true;
        }
    }
    if (fresh || other || (small && resized)) learn_format(path, entry);
}

void catalog::learn_format(const std::string& path, catalog_entry& entry) {
    std::string why;
    const bool asked = !entry.log.empty() || !entry.guesses.empty() || !entry.foreign.empty();
    const auto open = asked && entry.facts.size > 0 ? open_file(path, why) : descriptor();
    entry.shortage = blames_descriptors(why) ? why : "";
    const auto format = open.is_open() ? format_of_file(open, path) : format_of({}, path);
    entry.as = format.as;
    entry.foreign = format.foreign;
    if (!entry.foreign.empty()) leave_out(path, entry);
}

std::string catalog::learn_missing_formats() {
    for (auto& [path, entry] : entries_) {
        if (!entry.shortage.empty()) learn_format(path, entry);
        if (!entry.shortage.empty()) return entry.shortage;
    }
    return {};
}

bool catalog::watch_directory(const std::string& directory) {
    if (watch_of_.contains(directory)) return true;
    const int number = watch_.watch(directory, true);
    if (number < 0) return false;
    watch_of_[directory] = number;
    watched_[number] = directory;
    return true;
}

// So that it is noticed when a missing directory comes, or when one may be looked into again.
void catalog::watch_above(const std::string& missing) {
    auto above = missing;
    while (above != "." && above != "/") {
        admit_names(name_of(above));
        above = directory_of(above);
        const auto facts = facts_of(above);
        const int number = facts && facts->directory ? watch_.watch(above, true) : -1;
        if (number < 0) continue;
        // The directory may be listed under another name, which its notices must keep.
        watched_.try_emplace(number, above);
        return;
    }
}

// The files of one directory; once in a scan.
void catalog::list(const std::string& directory, walk_state& state) {
    if (state.listed.contains(directory)) return;
    state.listed.try_emplace(directory);
    // Watched before it is listed: what comes in between is reported.
    const bool watched = watch_directory(directory);
    std::string why;
    const auto names = list_directory(directory, why);
    if (!names) {
        told_once(why);
        refused_.insert(directory);
        watch_above(directory);
        return;
    }
    if (!watched && watch_.works()) {
        watch_failed_ = true;
        told_once("cannot watch " + directory +
                  " (check fs.inotify.max_user_watches); changes are detected only at each rescan");
    }
    for (const auto& name : *names) {
        if (names_.passes(name)) list_entry(directory, join_path(directory, name), state);
    }
}

void catalog::list_entry(const std::string& directory, std::string path, walk_state& state) {
    const auto facts = facts_of(path);
    const bool is_link = facts ? facts->link && facts->regular : link_target(path).has_value();
    if (is_link && is_globbed(path) && !is_excluded(path)) state.links.insert(path);
    if (!facts) {
        const auto why = refused_.contains(directory) ? std::string() : refusal_of(path);
        if (why.empty()) return;
        told_once(why);
        if (state.links.contains(path)) problem_ = why;
        if (is_link) return;
        refused_.insert(directory);
        watch_above(directory);
    } else if (facts->directory) {
        state.listed[directory].emplace_back(std::move(path), facts->link);
    } else if (facts->regular) {
        state.files.emplace(std::move(path), *facts);
    } else {
        skip_special(path);
    }
}

void catalog::skip_special(const std::string& path) {
    if (is_globbed(path) && !is_excluded(path))
        told_once(path +
                  " is skipped: it is a pipe, socket or device; only regular files are read");
}

void catalog::walk(const std::string& directory, const glob& by, bool through_link, int depth,
                   walk_state& state) {
    list(directory, state);
    if (by.depth() == 0 || depth > depth_max) return;
    const auto below = state.listed[directory];
    for (const auto& [path, link] : below) {
        // A link back up would never end.
        const bool endless = (link || through_link) && by.depth() < 0;
        if (!endless && by.may_match_below(path) && !is_own_directory(path))
            walk(path, by, through_link || link, depth + 1, state);
    }
}

void catalog::scan(const std::function<void(catalog_entry&)>& grown,
                   const std::set<linked_log>& known) {
    scan_wanted_ = false;
    // A directory may have been exchanged for another one of its name: watch it again.
    watch_of_.clear();
    watch_failed_ = false;
    real_directories_.clear();
    refused_.clear();
    problem_.clear();
    own_.forget_directories();
    walk_state state;
    for (const auto& each : globs_) {
        const auto root = each.root();
        const auto facts = facts_of(root);
        if (facts && facts->directory) {
            walk(root, each, false, 0, state);
            if (refused_.contains(root)) (void)list_directory(root, problem_);
        } else {
            if (auto why = refusal_of(root); !why.empty()) {
                told_once(why);
                problem_ = std::move(why);
            }
            watch_above(root);
        }
    }
    const bool is_relinked = find_targets(known, state);
    // Logs first: they tell of which log the others are.
    for (const auto& [path, facts] : state.files) {
        if (is_globbed(path) && !is_excluded(path)) logs_.add(path);
    }
    for (const auto& log : logs_.all()) {
        for (const auto& directory : rules_.directories_of(log)) {
            const auto facts = facts_of(directory);
            if (facts && facts->directory) list(directory, state);
        }
    }
    for (const auto& [path, facts] : state.files)
        put(path, facts, grown);
    for (auto at = entries_.begin(); at != entries_.end();) {
        if (state.files.contains(at->first)) {
            if (is_relinked || at->second.is_refused) classify_again(at->first, at->second);
            ++at;
            continue;
        }
        drop(at->first, at->second);
        at = entries_.erase(at);
    }
    // More names were admitted after their directory had been listed.
    if (scan_wanted_) scan(grown, known);
}

void catalog::refresh(const std::string& path, const std::function<void(catalog_entry&)>& grown) {
    const auto facts = facts_of(path);
    if (facts && facts->directory) {
        scan_wanted_ = true;
        return;
    }
    if (is_new_link(path, facts)) scan_wanted_ = true;
    if (facts && !facts->regular) skip_special(path);
    if (facts && facts->regular) {
        if (is_globbed(path) && !is_excluded(path)) logs_.add(path);
        put(path, *facts, grown);
        return;
    }
    const auto at = entries_.find(path);
    if (at == entries_.end()) return;
    drop(path, at->second);
    entries_.erase(at);
}

void catalog::drain(const std::function<void(catalog_entry&)>& grown) {
    watch_.drain([&](const notice& what) {
        if (what.overflow || what.directory) {
            scan_wanted_ = true;
            return;
        }
        if (const auto link = links_.find(what.watch); link != links_.end()) {
            auto* entry = find(link->second);
            if (entry != nullptr && entry->owner != nullptr) grown(*entry);
            return;
        }
        const auto directory = watched_.find(what.watch);
        if (directory == watched_.end()) return;
        const auto path = join_path(directory->second, what.name);
        if (!what.modified && hops_.contains(path)) scan_wanted_ = true;
        // A link's target is read under the name of the link.
        const auto* link = what.modified ? link_to(path) : nullptr;
        auto* linked = link == nullptr ? nullptr : find(link->log);
        if (linked != nullptr && linked->owner != nullptr) {
            grown(*linked);
            return;
        }
        auto* entry = find(path);
        const bool read = entry != nullptr && entry->owner != nullptr;
        // It may be readable now.
        if (what.permitted && read) grown(*entry);
        // The current file is looked at when it is read. A rotated one is seldom written.
        if (what.modified && read && path == entry->log) {
            grown(*entry);
        } else {
            refresh(path, grown);
        }
    });
}

}  // namespace weir::connectors::file
