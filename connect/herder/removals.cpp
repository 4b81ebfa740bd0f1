#include "connect/herder/removals.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/stores/component_store.hpp"

namespace weir::connect::herder {
namespace {

// A node that restarts publishes no file for a moment.
constexpr std::int64_t cleanup_grace_ms = 10'000;

std::string key_of(const worker::component_id& id) {
    return stores::component_key(id.kind, id.name);
}

std::shared_ptr<const pipeline::component> component_of(const worker::seen_id& seen,
                                                        const plugin::known_connector* connector) {
    auto out = std::make_shared<pipeline::component>();
    out->kind = seen.id.kind;
    out->name = seen.id.name;
    out->was = seen.was;
    out->type = seen.type;
    if (connector != nullptr) out->traits = connector->traits;
    out->settings = seen.settings;
    return out;
}

bool path_exists(const std::string& path) {
    std::error_code error;
    return std::filesystem::exists(path, error);
}

bool is_same_file(const std::string& one, const std::string& other) {
    std::error_code error;
    return std::filesystem::equivalent(one, other, error);
}

}  // namespace

void removals::find_absent(const file_content& file) {
    const auto seen = worker_.seen();
    note_renames(file);
    stores::component_files before;
    stores::component_files now;
    for (const auto& each : file.components) {
        const auto key = stores::component_key(each.kind, each.name);
        now[key] = each.file;
        added_.insert(key);
    }
    for (const auto& each : seen) {
        const auto key = key_of(each.id);
        added_.erase(key);
        if (!now.contains(key) && add_rename({each.id.kind, each.id.name, each.was}, file))
            continue;
        if (!each.file.starts_with(rest_origin) && !each.type.empty()) {
            before[key] = each.file;
        } else if (!now.contains(key)) {
            pending_.push_back(
                {.removal = {.id = each.id, .is_local = true}, .type = {}, .is_postponed = true});
        }
    }
    const auto absent = stores::find_absent(before, now, file.files,
                                            {.exists = path_exists, .is_same = is_same_file});
    for (const auto& each : seen) {
        const auto key = key_of(each.id);
        const auto found = std::ranges::find(absent, key, &stores::absent_component::key);
        if (found != absent.end()) add_absent(each, *found, file);
    }
    for (const auto& each : file.components) {
        const auto is_predecessor = [&](const pending& entry) {
            return entry.removal.successor == each.name;
        };
        const bool is_added = added_.contains(stores::component_key(each.kind, each.name));
        if (is_added && !each.was.empty() && std::ranges::none_of(pending_, is_predecessor))
            add_rename({each.kind, each.was, {}}, file);
    }
}

// Stores each `was`, so that this node refuses its removal even if it has never run the component.
void removals::note_renames(const file_content& file) {
    for (const auto& each : file.components) {
        if (auto kept = worker_.note_rename(each); !kept) base::log_warn("{}", kept.error());
    }
}

// Nothing is cleaned up, so this does not wait for other nodes.
bool removals::add_rename(const pipeline::former_component& former, const file_content& file) {
    const auto* successor = pipeline::find_successor(former, file.components);
    if (successor == nullptr) return false;
    const worker::component_id id{.kind = former.kind, .name = former.name};
    pending_.push_back({.removal = {.id = id, .successor = successor->name},
                        .type = successor->type,
                        .has_begun = true});
    added_.insert(stores::component_key(successor->kind, successor->name));
    worker_.remove(pending_.back().removal);
    return true;
}

void removals::add_absent(const worker::seen_id& seen, const stores::absent_component& absent,
                          const file_content& file) {
    const auto& key = absent.key;
    if (absent.how == stores::absence::elsewhere) {
        base::log_info("keeping {}: it belongs to {}, which shares this data directory", key,
                       absent.file);
        return;
    }
    if (absent.how == stores::absence::unclaimed) {
        base::log_warn(
            "{} is no longer in any pipeline file ({}); its external resources, such as a "
            "replication slot, are kept; to remove them, run {} once with {} and once without it",
            key,
            absent.file.empty() ? "its original file is unknown"
                                : absent.file + " no longer exists",
            file.path, key);
        return;
    }
    // If the cleanup fails, the next start must know which file it belongs to.
    if (auto kept = worker_.assign(seen.id, absent.file); !kept) base::log_warn("{}", kept.error());
    const auto* known = find_connector(*file.loader, table_of(seen.id.kind), seen.type);
    if (known == nullptr && seen.id.kind != pipeline::component_kind::transform) {
        base::log_warn(
            "{} was removed from the pipeline file, but cannot be cleaned up: connector {} is not "
            "installed",
            key, seen.type);
        return;
    }
    base::log_info("{} was removed from the pipeline file", key);
    pending_.push_back({.removal = {.id = seen.id, .connector = known ? known->table : nullptr},
                        .type = seen.type,
                        .last = component_of(seen, known)});
    if (!core_.is_alone()) postpone(pending_.back());
}

void removals::compare(const std::vector<local_ptr>& before, const file_content& file) {
    note_renames(file);
    std::map<std::string, std::string> types;
    // Components that were added earlier may still be waiting for a cleanup.
    if (is_idle()) added_.clear();
    const auto delayed = added_;
    for (const auto& each : file.components) {
        const auto key = stores::component_key(each.kind, each.name);
        types[key] = each.type;
        added_.insert(key);
    }
    for (auto& each : pending_) {
        const auto& id = each.removal.id;
        const auto& last = each.removal.component;
        const auto was = last ? worker_.last_was(*last) : "";
        const bool is_back = types.contains(key_of(id)) ||
                             pipeline::find_successor({id.kind, id.name, was}, file.components);
        if (!each.has_begun && is_back) each.is_done = true;
    }
    for (const auto& each : before) {
        const auto key = each->key();
        if (!delayed.contains(key)) added_.erase(key);
        const auto now = types.find(key);
        const bool stays = now != types.end();
        if (stays && now->second == each->component->type) continue;
        const auto& former = *each->component;
        if (!stays && add_rename({former.kind, former.name, worker_.last_was(former)}, file))
            continue;
        pending_.push_back({.removal = {.id = each->id(),
                                        .connector = each->connector,
                                        .component = each->component},
                            .type = each->component->type,
                            .last = each->component,
                            .has_begun = stays});
        // The worker starts the other type after this cleanup.
        if (stays) worker_.remove(pending_.back().removal);
    }
    for (const auto& each : file.components)
        warn_of_unknown_was(each);
}

// A file keeps `was` for ever, so it is suspect only beside the removal of a similar component.
void removals::warn_of_unknown_was(const pipeline::component& added) const {
    const auto key = stores::component_key(added.kind, added.name);
    if (added.was.empty() || !added_.contains(key)) return;
    const auto is_predecessor = [&](const pending& each) {
        return each.removal.successor == added.name;
    };
    if (std::ranges::any_of(pending_, is_predecessor)) return;
    for (const auto& each : pending_) {
        if (!each.last || each.last->kind != added.kind || each.type != added.type) continue;
        base::log_warn(
            "{}: was = \"{}\" does not name the removed {}, so it lacks that one's state", key,
            added.was, key_of(each.removal.id));
    }
}

void removals::postpone(pending& entry) {
    entry.due_ms = base::steady_ms() + cleanup_grace_ms;
    if (std::exchange(entry.is_postponed, true)) return;
    base::log_info("{} is cleaned up when no other node has it in its file",
                   key_of(entry.removal.id));
}

bool removals::is_taken_over(const pending& entry) {
    const auto& last = *entry.last;
    // Another worker's file, or a connector, may have renamed it.
    if (!core_.lock()->other_holder(last.name, last.state_name()).empty()) return true;
    // Only an added source waits for the cleanup, and only if that is not postponed.
    const auto sharer = graph_.slot_sharer(last);
    if (sharer.empty()) return false;
    if (!entry.is_postponed && added_.contains(stores::component_key(last.kind, sharer)))
        return false;
    base::log_info("source.{}: its replication slot stays, because source.{} uses it", last.name,
                   sharer);
    return true;
}

void removals::advance(pending& entry) {
    const auto& id = entry.removal.id;
    if (entry.removal.is_local) {
        entry.is_done = configs_.is_read();
        const bool is_deleted = core_.lock()->find(id.name) == nullptr;
        if (entry.is_done && is_deleted) worker_.remove(entry.removal);
        return;
    }
    const auto defined = core_.lock().copy(id.name);
    const bool has_same_kind = defined && defined->kind == table_of(id.kind);
    if (has_same_kind && defined->file.empty()) {
        // A stored connector continues with its positions and its slot.
        (void)worker_.assign(id, std::string(rest_origin) + id.name);
        entry.is_done = true;
        return;
    }
    bool is_in_a_file = has_same_kind || (brokers_ && brokers_->is_offered_by_others(key_of(id)));
    if (defined && !is_in_a_file)
        is_in_a_file = std::ranges::count(core_.lock()->status().cluster.differing, id.name) > 0;
    if (is_in_a_file) return postpone(entry);
    if (!defined && !core_.lock()->is_unused(id.name)) return;
    if (base::steady_ms() < entry.due_ms) return;
    entry.removal.is_local = is_taken_over(entry);
    worker_.remove(entry.removal);
    entry.has_begun = true;
    entry.is_postponed = false;
    if (defined) return;
    core_.lock()->reset_topics(id.name);
    configs_.commit_later({.kind = core::change_kind::forget, .name = id.name});
}

// A paused component stays paused under its new name. The answer lags by a round, so that the core
// has ordered that state before the successor may start.
bool removals::has_passed_target(pending& entry) {
    const auto& id = entry.removal.id;
    const auto& successor = entry.removal.successor;
    if (successor.empty()) return true;
    if (core_.lock()->target_of(id.name) != target_state::running) {
        if (!std::exchange(entry.has_asked, true))
            configs_.commit_later(
                {.kind = core::change_kind::rename, .name = id.name, .successor = successor});
        return false;
    }
    if (entry.has_passed) return true;
    entry.has_passed = true;
    core_.wake();
    return false;
}

void removals::poll() {
    if (!configs_.allows_start()) return;
    for (auto& each : pending_) {
        if (!each.has_begun && !each.is_done) advance(each);
        if (each.has_begun)
            each.is_done = has_passed_target(each) && !worker_.status(each.removal.id).is_removing;
    }
    std::erase_if(pending_, [](const pending& each) { return each.is_done; });
}

bool removals::delays(const pipeline::component& component) const {
    if (!added_.contains(stores::component_key(component.kind, component.name))) return false;
    return std::ranges::any_of(pending_, [&](const pending& each) {
        return !each.is_postponed && each.removal.id.kind == component.kind &&
               each.type == component.type;
    });
}

bool removals::is_idle() const {
    return std::ranges::all_of(pending_, &pending::is_postponed);
}

}  // namespace weir::connect::herder
