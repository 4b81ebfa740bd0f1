#include "connect/worker/state/logged_map.hpp"

#include <utility>

#include "base/ensure.hpp"
#include "base/time/clock.hpp"
#include "connect/data/memory_store.hpp"

namespace weir::connect::state {
namespace {

// A commit blocks the task while it writes the dirty pages, so few should gather.
constexpr std::int64_t file_commit_interval_ms = 1000;

// Regions have the order of their keys.
std::uint32_t region_of(std::string_view key) {
    const std::uint32_t tag = static_cast<unsigned char>(key[0]);
    return tag << 16 | (key[0] == root_tag ? data::space_of_key(key.substr(1)) : 0U);
}

}  // namespace

logged_map::logged_map(state_file& file, record_function send, std::int64_t end_offset,
                       std::size_t buffer_bytes)
    : file_(file),
      send_(std::move(send)),
      buffer_(buffer_bytes),
      undo_(file),
      sent_digest_(file.digest()),
      next_offset_(end_offset) {}

logged_map::~logged_map() {
    if (!has_sent_ && buffer_.changes().empty()) file_.commit();
}

optional_bytes logged_map::get(std::string_view key) {
    if (!file_.proceed()) return std::nullopt;
    if (key != sought_key_) {
        sought_key_ = key;
        sought_change_ = buffer_.find(key);
        if (sought_change_ == nullptr) sought_value_ = file_.get(key);
    }
    return sought_change_ != nullptr ? sought_change_->value() : sought_value_;
}

void logged_map::write(std::string_view key, optional_bytes value) {
    const auto previous = get(key);
    if (previous == value || file_.failure()) return;
    ensure(!is_prepared_);
    if (sought_change_ == nullptr) sought_change_ = buffer_.add(key, previous);
    buffer_.set(*sought_change_, value);
    if (!std::exchange(sought_change_->is_pending, true))
        pending_[region_of(key)].push_back(sought_change_);
    if (!buffer_.is_full()) return;
    send_buffer();
    empty_buffer();
    undo_.save();
}

// The file must be up to date in all regions from the key to the result.
std::optional<data::state_entry> logged_map::seek(std::string_view key) {
    auto region = pending_.lower_bound(region_of(key));
    if (region != pending_.end() && region->first == region_of(key)) write_to_file(region->second);
    auto found = file_.seek(key);
    for (; region != pending_.end(); ++region) {
        if (found && region_of(found->key) < region->first) break;
        if (region->second.empty()) continue;
        write_to_file(region->second);
        found = file_.seek(key);
    }
    if (found) scanned_key_ = found->key;
    return found;
}

std::optional<data::state_entry> logged_map::next() {
    const auto found = file_.next();
    if (file_.failure()) return std::nullopt;
    if (!found || region_of(found->key) != region_of(scanned_key_))
        return seek(std::string(scanned_key_) + '\0');
    scanned_key_ = found->key;
    return found;
}

// In key order, each page is dirtied once.
void logged_map::write_to_file(change_list& changes) {
    if (changes.empty()) return;
    sought_key_.clear();
    sort_by_key(changes);
    for (std::size_t index = 0; index < changes.size(); ++index) {
        auto* change = at_with_prefetch(changes, index);
        change->is_pending = false;
        if (!change->is_written) {
            if (!change->differs) continue;
            if (!is_committed_) undo_.add(change->key(), change->original());
            change->is_written = true;
        }
        file_.write(change->key(), change->value());
        if (!file_.is_full()) continue;
        undo_.save();
        file_.commit();
    }
    changes.clear();
}

void logged_map::empty_buffer() {
    for (auto& [region, changes] : pending_)
        write_to_file(changes);
    pending_.clear();
    buffer_.clear();
    sought_key_.clear();
}

void logged_map::send(std::string_view key, optional_bytes value) {
    if (file_.failure()) return;
    has_sent_ = true;
    ++next_offset_;
    if (!send_(key, value)) file_.fail({store_errc::send_failed});
}

void logged_map::send_buffer() {
    for (const auto* change : buffer_.changes()) {
        if (!change->differs) continue;
        const auto key = change->key();
        sent_digest_ += cell_hash(key, change->value()) - cell_hash(key, change->original());
        send(key, change->value());
    }
}

void logged_map::send_changes(const usage_map& usage) {
    if (is_prepared_ || !has_changes()) return;
    send_buffer();
    send(commit_key, write_commit(sent_digest_, usage));
    is_prepared_ = true;
}

void logged_map::on_committed() {
    if (file_.failure()) return;
    ensure(is_prepared_ || !has_changes());
    is_committed_ = true;
    empty_buffer();
    is_committed_ = false;
    undo_.discard();
    if (!std::exchange(is_prepared_, false)) return;
    has_sent_ = false;
    file_.position().offset = next_offset_ - 1;
    ++next_offset_;  // the transaction's marker
    if (base::steady_ms() < file_commit_at_ms_) return;
    file_.commit();
    file_commit_at_ms_ = base::steady_ms() + file_commit_interval_ms;
}

}  // namespace weir::connect::state
