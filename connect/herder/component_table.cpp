#include "connect/herder/component_table.hpp"

#include <algorithm>
#include <utility>

#include "base/bounded_file.hpp"
#include "base/log.hpp"
#include "connect/pipeline/reader.hpp"
#include "connect/stores/private_file.hpp"

namespace weir::connect::herder {
namespace {

// A file that a configuration refers to may appear later.
constexpr milliseconds load_retry_interval{5000};
// The next load starts after this time, even if this one has not ended.
constexpr milliseconds load_turn{20};
// After this time, other connectors and requests no longer wait for a load.
constexpr milliseconds quick_load_max{1000};
// After this time the connector fails. The result is still used if the load ends later.
constexpr milliseconds load_time_max{5000};
constexpr std::size_t running_loads_max = 64;
constexpr std::uintmax_t sink_files_bytes_max = 64U << 20;

bool runs_alike(const local_component& before, const local_component& now) {
    if (before.definition->revision != now.definition->revision) return false;
    if (before.definition->config != now.definition->config) return false;
    if (before.failure != now.failure) return false;
    return !now.failure.empty() || before.component->same_as(*now.component);
}

bool is_load_of(const background_load& load, const core::definition& stored) {
    return load.definition()->name == stored.name && load.definition()->config == stored.config;
}

}  // namespace

component_table::component_table(shared_core& core, secret_list& secrets,
                                 const std::filesystem::path& directory)
    : core_(core),
      secrets_(secrets),
      sink_files_path_(directory / "sink_files.json"),
      edits_(directory),
      sink_files_(base::read_bounded(sink_files_path_, sink_files_bytes_max).value_or("")),
      thread_(&component_table::run, this) {}

component_table::~component_table() {
    {
        const std::lock_guard lock(mutex_);
        is_closed_ = true;
    }
    queued_.notify_all();
    thread_.join();
}

void component_table::set_file(file_content file) {
    file.secrets = config::hidden_texts(std::move(file.secrets));
    const std::lock_guard lock(mutex_);
    const auto before = std::exchange(of_file_, {});
    for (auto& each : file.components) {
        auto& entry = entries_[each.name];
        loading_.erase(each.name);
        const bool is_same = entry && !entry->is_stored() && entry->component->same_as(each);
        entry = load_from_file(std::move(each), file, is_same ? entry->revision : ++last_revision_);
        of_file_.push_back(entry);
        graph_->put(entry->component);
    }
    for (const auto& each : before) {
        const auto& name = each->component->name;
        if (entries_[name] != each) continue;
        entries_.erase(name);
        graph_->erase(name);
        note_removal(each);
    }
    loader_ = std::move(file.loader);
    queue_again(false);
    edits_.note_change();
    has_queued_ = true;
    queued_.notify_all();
}

// A component that is renamed with `was` keeps its history.
void component_table::note_removal(const local_ptr& former) {
    const auto is_successor = [&](const auto& each) {
        return each.second->component->state_name() == former->component->state_name();
    };
    if (std::ranges::none_of(entries_, is_successor)) edits_.note_removal(former);
    edits_.note_change();
}

void component_table::queue_again(bool only_failed) {
    for (const auto& [name, entry] : entries_) {
        if (!entry->is_stored() || (only_failed && entry->failure.empty())) continue;
        if (only_failed && is_running(entry->definition)) continue;
        if (auto& queued = loading_[name]; !queued) queued = entry->definition;
        has_queued_ = true;
    }
}

void component_table::load(const std::vector<definition_ptr>& stored) {
    if (stored.empty()) return;
    const std::lock_guard lock(mutex_);
    for (const auto& each : stored)
        loading_[each->name] = each;
    has_queued_ = true;
    queued_.notify_all();
}

local_ptr component_table::unload(const std::string& name) {
    const std::lock_guard lock(mutex_);
    loading_.erase(name);
    late_.erase(name);
    sink_files_.set(name, {});
    const auto found = entries_.find(name);
    if (found == entries_.end() || !found->second->is_stored()) return nullptr;
    auto out = std::move(found->second);
    entries_.erase(found);
    graph_->erase(name);
    note_removal(out);
    has_queued_ = true;
    queued_.notify_all();
    return out;
}

std::vector<std::string> component_table::take_changed() {
    const std::lock_guard lock(mutex_);
    return std::exchange(changed_, {});
}

bool component_table::take_late_arrival() {
    const std::lock_guard lock(mutex_);
    return std::exchange(has_late_arrival_, false);
}

local_ptr component_table::find(const std::string& name) const {
    const std::lock_guard lock(mutex_);
    const auto found = entries_.find(name);
    return found == entries_.end() ? nullptr : found->second;
}

std::vector<local_ptr> component_table::of_file() const {
    const std::lock_guard lock(mutex_);
    return of_file_;
}

std::vector<local_ptr> component_table::loaded() const {
    const std::lock_guard lock(mutex_);
    std::vector<local_ptr> out;
    for (const auto& [name, entry] : entries_) {
        if (entry->failure.empty()) out.push_back(entry);
    }
    return out;
}

bool component_table::is_ready(const std::string& name) const {
    const std::lock_guard lock(mutex_);
    return !loading_.contains(name) && (has_installed_ || loading_.empty());
}

bool component_table::is_idle() const {
    const std::lock_guard lock(mutex_);
    return !has_quick_loads() && changed_.empty();
}

bool component_table::has_running_loads() const {
    const std::lock_guard lock(mutex_);
    return !std::ranges::all_of(running_, &background_load::has_ended);
}

bool component_table::has_quick_loads() const {
    return std::ranges::any_of(loading_, [this](const auto& queued) {
        return std::ranges::none_of(running_, [&](const background_load& each) {
            return is_load_of(each, *queued.second) && each.is_older_than(quick_load_max);
        });
    });
}

// A load that hangs is not started a second time.
bool component_table::is_running(const definition_ptr& stored) const {
    return std::ranges::any_of(
        running_, [&](const background_load& each) { return is_load_of(each, *stored); });
}

std::shared_ptr<const configs::connector_loader> component_table::loader() const {
    const std::lock_guard lock(mutex_);
    return loader_;
}

std::shared_ptr<const pipeline::component> component_table::linked(
    const local_component& local) const {
    const std::lock_guard lock(mutex_);
    auto out = std::make_shared<pipeline::component>(graph_->linked(*local.component));
    if (out->input_files.empty()) return out;
    const bool is_shared = sink_files_.all().size() <= pipeline::shared_outputs_max;
    for (const auto& [name, patterns] : sink_files_.all()) {
        const auto entry = entries_.find(name);
        const bool has_failed = entry != entries_.end() && !entry->second->failure.empty();
        if (entry == entries_.end() && !late_.contains(name)) continue;
        if (is_shared) {
            for (const auto& each : patterns)
                out->settings.add_own_file(each);
        } else if (has_failed || late_.contains(name)) {
            pipeline::component sink;
            sink.output_files = patterns;
            pipeline::skip_files_of(sink, *out);
        }
    }
    return out;
}

void component_table::put_all(const std::vector<pipeline::component>& file,
                              configs::component_graph& into) const {
    const std::lock_guard lock(mutex_);
    for (const auto& [name, entry] : entries_) {
        if (entry->is_stored() && entry->failure.empty()) into.put(entry->component);
    }
    for (const auto& each : file)
        into.put(std::make_shared<const pipeline::component>(each));
}

std::vector<pipeline::component> component_table::linked(
    const std::vector<pipeline::component>& components) const {
    configs::component_graph all;
    put_all(components, all);
    std::vector<pipeline::component> out;
    out.reserve(components.size());
    for (const auto& each : components)
        out.push_back(all.linked(each));
    return out;
}

std::vector<config::problem> component_table::conflicts(
    const std::vector<pipeline::component>& components) const {
    if (const std::lock_guard lock(mutex_); entries_.size() == of_file_.size()) return {};
    configs::component_graph all;
    put_all(components, all);
    pipeline::reading found;
    for (const auto& each : components)
        all.check(each, found);
    return std::move(found.errors);
}

void component_table::note_late_loads() {
    for (const auto& [name, stored] : loading_) {
        late_.insert(name);
        base::log_warn(
            "connector {} is still being loaded; the others start without it, and those that "
            "depend on it restart when it is loaded",
            name);
    }
}

void component_table::save_sink_files(std::unique_lock<std::mutex>& lock) {
    const auto text = sink_files_.take_changed_text();
    if (!text) return;
    lock.unlock();
    const auto failure = stores::replace_private_file(sink_files_path_, *text);
    if (!failure.empty()) base::log_warn("{}", failure);
    lock.lock();
}

// The file may have been edited while the worker was down.
void component_table::warn_of_conflicts() const {
    pipeline::reading found;
    for (const auto& each : of_file())
        graph_->check(*each->component, found);
    for (const auto& each : found.errors)
        base::log_warn("conflict with a connector created by REST: {}", each.text());
}

void component_table::review_conflicts() {
    if (!has_installed_ || (!std::exchange(has_unchecked_, false) && conflicts_.empty())) return;
    auto found = graph_->shared_resources();
    for (const auto& each : found) {
        if (std::ranges::count(conflicts_, each) == 0) base::log_warn("{}", each);
    }
    conflicts_ = std::move(found);
}

std::string component_table::shared_masks(const pipeline::component& of) const {
    return core_.lock()->masks_of(of.state_name());
}

std::string component_table::check_masks(const pipeline::component_list& all,
                                         const pipeline::component& now) {
    return edits_.check_masks(all, now, shared_masks(now));
}

std::string component_table::check_masks(const pipeline::component& now) {
    const auto owners = loaded();
    return check_masks(components_in(owners), now);
}

std::string component_table::admit_masks(const pipeline::component& now) {
    return edits_.admit_masks([this] { return loaded(); }, now, shared_masks(now));
}

std::vector<std::string> component_table::problems() const {
    const std::lock_guard lock(mutex_);
    auto out = edits_.problems();
    out.insert(out.end(), conflicts_.begin(), conflicts_.end());
    for (const auto& [name, entry] : entries_) {
        if (!entry->problem.empty()) out.push_back(entry->key() + ": " + entry->problem);
    }
    return out;
}

void component_table::install(const loaded_list& batch) {
    bool has_other_secrets = false;
    for (const auto& loaded : batch) {
        const auto& name = loaded->definition->name;
        const auto queued = loading_.find(name);
        if (queued == loading_.end() || queued->second != loaded->definition) continue;
        loading_.erase(queued);
        auto& entry = entries_[name];
        if (entry && runs_alike(*entry, *loaded)) continue;
        const bool had_failed = entry && !entry->failure.empty();
        loaded->revision = ++last_revision_;
        entry = loaded;
        changed_.push_back(name);
        edits_.note_change();
        has_other_secrets = has_other_secrets || !loaded->secrets.empty();
        if (loaded->failure.empty()) {
            graph_->put(loaded->component);
            const bool has_other_files = sink_files_.set(name, loaded->component->output_files);
            if (had_failed || !has_installed_ || late_.contains(name)) has_unchecked_ = true;
            if (late_.erase(name) > 0 || (had_failed && has_other_files)) has_late_arrival_ = true;
        } else {
            if (!has_installed_) late_.insert(name);
            graph_->erase(name);
            base::log_error("{}: {}", loaded->key(), loaded->failure);
        }
    }
    if (!has_other_secrets) return;
    std::vector<std::string> secrets;
    for (const auto& [name, entry] : entries_)
        secrets.insert(secrets.end(), entry->secrets.begin(), entry->secrets.end());
    secrets_.set_of_connectors(std::move(secrets));
}

void component_table::start_loads(std::unique_lock<std::mutex>& lock) {
    const auto has_room = [this] {
        const auto ended = std::ranges::count_if(running_, &background_load::has_ended);
        return running_.size() - static_cast<std::size_t>(ended) < running_loads_max;
    };
    const auto queued = loading_;
    const auto loader = loader_;
    const auto until = deadline_after(quick_load_max / 10);
    for (const auto& [name, stored] : queued) {
        if (is_running(stored)) continue;
        if (is_closed_ || !has_room()) return;
        // The loads that have ended are installed first.
        if (deadline::clock::now() >= until) {
            has_queued_ = true;
            return;
        }
        lock.unlock();
        background_load started(stored, loader);
        started.await_end(load_turn);
        lock.lock();
        running_.push_back(std::move(started));
    }
}

component_table::loaded_list component_table::take_ended_loads() {
    loaded_list out;
    running_.remove_if([&](background_load& each) {
        if (!each.has_ended()) return false;
        if (each.loader() != loader_) return true;
        // A load that hung has left the queue, and its failure is installed.
        const auto& stored = each.definition();
        const auto entry = entries_.find(stored->name);
        if (entry != entries_.end() && entry->second->definition == stored)
            loading_.emplace(stored->name, stored);
        out.push_back(each.take());
        return true;
    });
    return out;
}

void component_table::add_hung_loads(loaded_list& into) const {
    const auto hangs = [](const background_load& each) {
        return each.is_older_than(load_time_max);
    };
    const auto hung_count = static_cast<std::size_t>(std::ranges::count_if(running_, hangs));
    if (hung_count == 0) return;
    for (const auto& [name, stored] : loading_) {
        const auto own = std::ranges::find_if(
            running_, [&](const background_load& each) { return is_load_of(each, *stored); });
        std::string reason;
        if (own != running_.end() && hangs(*own)) {
            reason = "a file that it refers to, or its check, does not respond";
        } else if (hung_count >= running_loads_max) {
            reason = fmt::format("{} other loads hang; repair their files or restart the node",
                                 hung_count);
        } else {
            continue;
        }
        const auto& failed = into.emplace_back(failed_load(stored, *loader_, reason));
        // The tasks that are stopping may still log them.
        if (const auto before = entries_.find(name); before != entries_.end())
            failed->secrets = before->second->secrets;
    }
}

void component_table::run() {
    auto retry_at = deadline_after(load_retry_interval);
    std::unique_lock lock(mutex_);
    while (!is_closed_) {
        if (deadline::clock::now() >= retry_at) {
            retry_at = deadline_after(load_retry_interval);
            queue_again(true);
        }
        has_queued_ = false;
        const bool has_work = !loading_.empty();
        start_loads(lock);
        auto batch = take_ended_loads();
        add_hung_loads(batch);
        install(batch);
        if (has_work || !batch.empty()) core_.wake();
        if (has_work && !has_quick_loads() && !std::exchange(has_installed_, true)) {
            note_late_loads();
            lock.unlock();
            warn_of_conflicts();
            lock.lock();
        }
        save_sink_files(lock);
        review_conflicts();
        if (deadline::clock::now() >= edits_.due_at()) {
            const auto has_failed = [](const auto& each) { return !each.second->failure.empty(); };
            const bool has_failures = std::ranges::any_of(entries_, has_failed);
            lock.unlock();
            edits_.review([this] { return loaded(); }, has_failures);
            lock.lock();
        }
        auto until = running_.empty() ? retry_at : deadline_after(quick_load_max / 4);
        until = std::min(until, edits_.due_at());
        if (has_quick_loads()) until = deadline_after(load_turn);
        queued_.wait_until(lock, until, [this] { return is_closed_ || has_queued_; });
    }
}

}  // namespace weir::connect::herder
