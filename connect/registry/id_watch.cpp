#include "connect/registry/id_watch.hpp"

#include <atomic>
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>

#include "base/log.hpp"
#include "connect/limits/threads.hpp"

namespace weir::connect::registry {
namespace {

constexpr std::chrono::seconds id_check_interval{5};
constexpr std::size_t ids_per_check = 4;
// Further schemas are neither cached nor watched.
constexpr std::size_t watched_bytes_max = 64 << 20;

std::unexpected<std::string> stale_id(std::int32_t id) {
    return std::unexpected(fmt::format(
        "the schema registry no longer has the same schema for id {}; restore the registry, or "
        "delete the records with the earlier schema and restart Weir",
        id));
}

class id_watch final : public data::schema_registry, public std::enable_shared_from_this<id_watch> {
  public:
    explicit id_watch(std::shared_ptr<schema_registry> next) : next_(std::move(next)) {}

    ~id_watch() override {
        {
            const std::lock_guard lock(mutex_);
            is_closed_ = true;
        }
        closed_.notify_all();
        if (thread_.joinable()) thread_.join();
    }

    std::uint32_t generation() const override { return generation_; }
    std::uint32_t version_changes() const override { return version_changes_; }

    result<schema_pointer> find(std::int32_t id) override {
        if (const std::lock_guard lock(mutex_); const auto* kept = entry_of(id)) {
            if (kept->state != id_state::reassigned && !is_idle_) return kept->schema;
        }
        auto found = next_->find(id);
        return found ? compare(id, *found) : found;
    }

    // A GUID is derived from its schema, so it cannot become stale.
    result<schema_pointer> find_guid(std::string_view guid) override {
        return next_->find_guid(guid);
    }

    // Without subjects, `auto` would take the records of a lost id for plain bytes.
    result<std::vector<std::string>> subjects_of(std::int32_t id) override {
        auto subjects = next_->subjects_of(id);
        const std::lock_guard lock(mutex_);
        auto* kept = entry_of(id);
        if (!subjects || kept == nullptr) return subjects;
        if (!subjects->empty()) kept->subjects = std::move(*subjects);
        if (kept->subjects.empty() && kept->state != id_state::valid) return stale_id(id);
        return kept->subjects;
    }

    result<std::vector<std::int32_t>> ids() override {
        auto out = next_->ids();
        if (!out) return out;
        const std::lock_guard lock(mutex_);
        for (const auto& each : entries_)
            out->push_back(each.first);
        return out;
    }

    result<std::int32_t> latest_id(std::string_view subject) override {
        auto id = next_->latest_id(subject);
        // The answer 0 may come from a temporary denial, so it is not a change.
        if (!id || *id == 0) return id;
        const std::lock_guard lock(mutex_);
        auto& kept = latest_ids_.try_emplace(std::string(subject), *id).first->second;
        if (std::exchange(kept, *id) != *id) ++version_changes_;
        return id;
    }

    result<std::int32_t> id_of(const data::schema_registration& schema) override {
        auto id = next_->id_of(schema);
        if (!id) return id;
        // The login may lack the right to read, so a failure here is no error.
        if (const auto found = next_->find(*id); found && *found)
            std::ignore = compare(*id, *found);
        const std::lock_guard lock(mutex_);
        auto* kept = entry_of(*id);
        if (kept == nullptr) return id;
        if (kept->state == id_state::reassigned) return stale_id(*id);
        if (kept->subjects.empty()) kept->subjects.emplace_back(schema.subject);
        return id;
    }

  private:
    enum class id_state : std::uint8_t { valid, lost, reassigned };
    struct entry {
        schema_pointer schema;  // as first seen
        std::vector<std::string> subjects;
        id_state state = id_state::valid;
    };

    entry* entry_of(std::int32_t id) {
        const auto found = entries_.find(id);
        return found == entries_.end() ? nullptr : &found->second;
    }

    void add(std::int32_t id, const schema_pointer& schema) {
        if (bytes_ > watched_bytes_max) return;
        if (!thread_.joinable()) thread_ = limits::start_thread([this] { run(); });
        bytes_ += sizeof(entry) + sizeof(*schema) + schema->text.size();
        for (const auto& each : schema->references)
            bytes_ += each.size();
        entries_[id].schema = schema;
    }

    // Records the registry's current answer, and returns the schema for readers.
    result<schema_pointer> compare(std::int32_t id, const schema_pointer& current) {
        using enum id_state;
        const std::lock_guard lock(mutex_);
        auto* kept = entry_of(id);
        if (kept == nullptr) {
            if (current) add(id, current);
            return current;
        }
        const auto state = !current                              ? lost
                           : current->text == kept->schema->text ? valid
                                                                 : reassigned;
        if (std::exchange(kept->state, state) != state && state != valid) {
            base::log_warn(
                "the schema registry {} id {}, which this worker has used; other consumers cannot "
                "read its records until the schema is restored",
                state == lost ? "has lost" : "has another schema for", id);
            ++generation_;
            checks_left_ = entries_.size();
        }
        if (state == reassigned) return stale_id(id);
        return kept->schema;
    }

    // Checks the next few subjects, and advances `subject` to the last one checked.
    void check_versions(std::string& subject, std::unique_lock<std::mutex>& lock) {
        for (auto left = std::min(ids_per_check, latest_ids_.size()); left > 0 && !is_closed_;
             --left) {
            const auto next = latest_ids_.upper_bound(subject);
            subject = (next == latest_ids_.end() ? latest_ids_.begin() : next)->first;
            lock.unlock();
            const bool is_reachable = latest_id(subject).has_value();
            lock.lock();
            if (!is_reachable) return;
        }
    }

    void run() {
        std::int32_t id = -1;
        std::string subject;
        std::unique_lock lock(mutex_);
        while (!closed_.wait_for(lock, id_check_interval, [this] { return is_closed_; })) {
            checks_left_ = std::min(checks_left_ + ids_per_check, entries_.size());
            // The login of a deleted connector must not be sent any more.
            is_idle_ = weak_from_this().use_count() <= 1;
            if (is_idle_) continue;
            bool is_reachable = true;
            while (is_reachable && checks_left_ > 0 && !is_closed_) {
                --checks_left_;
                const auto next = entries_.upper_bound(id);
                id = (next == entries_.end() ? entries_.begin() : next)->first;
                lock.unlock();
                const auto found = next_->find(id);
                if (found) std::ignore = compare(id, *found);
                is_reachable = found.has_value();
                lock.lock();
            }
            if (is_reachable) check_versions(subject, lock);
        }
    }

    const std::shared_ptr<schema_registry> next_;
    std::atomic<std::uint32_t> generation_ = 0;
    std::atomic<std::uint32_t> version_changes_ = 0;
    std::mutex mutex_;
    std::condition_variable closed_;
    bool is_closed_ = false;
    bool is_idle_ = false;
    std::map<std::int32_t, entry> entries_;
    std::map<std::string, std::int32_t> latest_ids_;  // by subject
    std::size_t bytes_ = 0;
    std::size_t checks_left_ = 0;
    std::jthread thread_;
};

}  // namespace

std::shared_ptr<data::schema_registry> with_id_watch(std::shared_ptr<data::schema_registry> next) {
    return std::make_shared<id_watch>(std::move(next));
}

}  // namespace weir::connect::registry
