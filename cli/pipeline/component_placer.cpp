#include "cli/pipeline/component_placer.hpp"

#include <algorithm>
#include <iterator>

namespace weir::cli {
namespace {

constexpr auto placement_interval = std::chrono::milliseconds(50);
// Nodes that start together have made their offers after this time, so nothing is moved twice.
constexpr auto offer_grace = std::chrono::milliseconds(300);
// A node that restarts offers nothing for a moment.
constexpr auto cleanup_grace = std::chrono::seconds(10);

}  // namespace

component_placer::component_placer(broker::node& node, std::vector<std::string> keys, actions act,
                                   cleanups pending)
    : node_(node), act_(std::move(act)), keys_(std::move(keys)), pending_(std::move(pending)) {
    thread_.post([this] { run(); });
}

component_placer::~component_placer() {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
    changed_.notify_all();
}

void component_placer::change(std::vector<std::string> keys,
                              const std::function<cleanups(std::set<std::string>&)>& edit) {
    const std::lock_guard lock(mutex_);
    pending_.merge(edit(running_));
    for (const auto& key : keys) {
        pending_.erase(key);
        unoffered_since_.erase(key);
    }
    is_offered_ = is_offered_ && keys == keys_;
    keys_ = std::move(keys);
}

void component_placer::run() {
    std::unique_lock lock(mutex_);
    while (!is_stopping_) {
        const bool is_new_offer = !is_offered_ && node_.offer_jobs(keys_);
        is_offered_ = is_offered_ || is_new_offer;
        if (!is_new_offer) place();
        clean_up();
        changed_.wait_for(lock, is_new_offer ? offer_grace : placement_interval,
                          [this] { return is_stopping_; });
    }
}

void component_placer::clean_up() {
    const auto now = std::chrono::steady_clock::now();
    std::erase_if(pending_, [&](const auto& each) {
        const auto& [key, cleanup] = each;
        if (node_.is_offered_by_others(key)) unoffered_since_.erase(key);
        if (now - unoffered_since_.try_emplace(key, now).first->second < cleanup_grace)
            return false;
        unoffered_since_.erase(key);
        cleanup();
        return true;
    });
}

void component_placer::place() {
    const auto assigned = node_.assigned_jobs();
    std::vector<std::string> moved;
    std::ranges::copy_if(running_, std::back_inserter(moved), [&](const std::string& key) {
        return std::ranges::find(assigned, key) == assigned.end();
    });
    // Without the cluster each stop takes seconds, and successors wait for slots and locks.
    for (const auto& key : moved)
        act_.request_stop(key);
    for (const auto& key : moved) {
        act_.await_stop(key);
        running_.erase(key);
    }
    for (const auto& key : assigned) {
        if (running_.insert(key).second) act_.start(key);
    }
}

}  // namespace weir::cli
