// tracker_links: the part of the tracker that keeps the positions of logs behind symbolic links.
#include <algorithm>

#include "connectors/file/source/tracker.hpp"

namespace weir::connectors::file {

// An earlier release kept no position of a target's rotated files, although it read their lines
// through the link. So only those that were written after its last read are new.
void tracker::adopt_link_mark(const std::vector<position>& positions) {
    watch_mark mark{.pattern = std::string(link_targets_mark)};
    if (catalog_.has_mark(mark.pattern)) return;
    for (const auto& each : positions)
        mark.since_ns = std::max(mark.since_ns, each.modified_ns);
    mark.since_ns = std::min(mark.since_ns, file_clock_ns());
    catalog_.set_mark(mark.pattern, mark.since_ns);
    link_mark_ = std::move(mark);
}

void tracker::scan(const std::function<void(catalog_entry&)>& grown) {
    std::set<linked_log> known;
    for (const auto& [id, each] : files_) {
        if (!each->at.target.empty()) known.insert({each->at.log, each->at.target, true});
    }
    catalog_.scan(grown, known);
    if (catalog_.targets().empty()) return;
    move_to_links();
    if (link_mark_) outbox_.store(*std::exchange(link_mark_, {}));
}

// A file may have been read under its own name, or through another link, before a link led to it.
// Its positions become the newest ones of that link.
void tracker::move_to_links() {
    std::unordered_map<std::string_view, const linked_log*> by_target;
    for (const auto& [listed, link] : catalog_.targets()) {
        if (!link.is_former) by_target[link.target] = &link;
    }
    std::vector<std::pair<tracked*, const linked_log*>> moved;
    for (const auto& [log, all] : logs_) {
        const auto* to_log = catalog_.link_to(log);
        for (auto* each : all) {
            const auto at = by_target.find(each->at.target);
            const auto* link = at == by_target.end() ? to_log : at->second;
            if (link != nullptr && link->log != log) moved.emplace_back(each, link);
        }
    }
    for (const auto& [file, link] : moved) {
        auto& at = file->at;
        leave_log(*file);
        if (at.path == at.log) at.path = link->log;
        at.log = link->log;
        at.target = link->target;
        auto& all = logs_[at.log];
        at.generation = all.empty() ? 1 : all.back()->at.generation + 1;
        all.push_back(file);
        outbox_.store(*file);
        catalog_.set_changed();
    }
}

}  // namespace weir::connectors::file
