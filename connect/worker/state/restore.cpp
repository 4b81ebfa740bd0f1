#include "connect/worker/state/restore.hpp"

#include <utility>

#include <fmt/format.h>

#include "base/format_version.hpp"
#include "base/log.hpp"
#include "connect/worker/state/change_buffer.hpp"
#include "connect/worker/state/undo_log.hpp"

namespace weir::connect::state {
namespace {

// Errors become the failure of the file.
class topic_replay {
  public:
    topic_replay(state_file& file, const std::string& topic, std::size_t buffer_bytes)
        : file_(file), topic_(topic), buffer_(buffer_bytes) {}

    // Returns whether the file then has the state of the last commit record.
    bool run(changelog_reader& changelog, changelog_range range) {
        if (file_.failure()) return false;
        // A topic that never had a commit holds the empty state.
        commit_ = range.begin == 0 ? std::optional(commit_record()) : std::nullopt;
        commit_offset_ = 0;
        const auto done = changelog.read(range, std::bind_front(&topic_replay::take, this));
        if (!done) file_.fail(done.error());
        write_buffer();
        return !file_.failure() && commit_ && commit_->digest == file_.digest();
    }

    usage_map usage() const { return commit_ ? commit_->usage : usage_map(); }
    std::int64_t commit_offset() const { return commit_offset_; }

  private:
    bool take(std::int64_t offset, std::string_view key, optional_bytes value) {
        if (is_cell(key, value)) {
            auto* change = buffer_.find(key);
            buffer_.set(change != nullptr ? *change : *buffer_.add(key, std::nullopt), value);
            if (buffer_.is_full()) write_buffer();
        } else if (key == commit_key) {
            commit_ = read_commit(value.value_or(""));
            commit_offset_ = offset;
            if (commit_ && commit_->version != format_version) {
                file_.fail({store_errc::refused,
                            base::unknown_format(topic_, commit_->version, format_version)});
            }
        } else {
            // A topic with only such records belongs to somebody else.
            if (commit_offset_ == 0) commit_.reset();
            if (!std::exchange(has_warned_, true))
                base::log_warn("skipping offset {} of {}, which is not state", offset, topic_);
        }
        return file_.proceed();
    }

    // The file keeps its earlier offset, so an interrupted replay is simply repeated.
    void write_buffer() {
        auto changes = buffer_.changes();
        sort_by_key(changes);
        for (std::size_t index = 0; index < changes.size(); ++index) {
            const auto* change = at_with_prefetch(changes, index);
            file_.write(change->key(), change->value());
            if (file_.is_full()) file_.commit();
        }
        buffer_.clear();
    }

    state_file& file_;
    const std::string& topic_;
    change_buffer buffer_;
    std::optional<commit_record> commit_;
    std::int64_t commit_offset_ = 0;
    bool has_warned_ = false;
};

store_failure explain_mismatch(changelog_reader& changelog, const std::string& topic,
                               changelog_range read) {
    const auto range = changelog.range();
    if (!range) return range.error();
    if (range->end != read.end)
        return {store_errc::unavailable, "another run wrote to " + topic + " during the restore"};
    return {store_errc::refused,
            fmt::format("the state topic {} has lost records or was changed by another program "
                        "(its first offset is {})",
                        topic, read.begin)};
}

}  // namespace

store_result<restored_state> restore_file(state_file& file, changelog_reader& changelog,
                                          const std::string& topic, std::size_t buffer_bytes) {
    roll_back(file);
    if (const auto& failure = file.failure()) return std::unexpected(*failure);
    const auto range = changelog.range();
    if (!range) return std::unexpected(range.error());
    topic_replay replay(file, topic, buffer_bytes);
    const auto [offset, first_offset] = file.position();
    // If the topic begins elsewhere now, only reading all of it shows that it is still complete.
    const bool may_continue = offset > 0 && offset < range->end && first_offset == range->begin;
    if (!may_continue || !replay.run(changelog, {offset, range->end})) {
        if (offset > 0 && !file.failure()) {
            base::log_warn("the state file {} does not match {}; rebuilding it from that topic",
                           file.path(), topic);
        }
        file.clear();
        if (!replay.run(changelog, *range) && !file.failure())
            file.fail(explain_mismatch(changelog, topic, *range));
    }
    file.position() = {replay.commit_offset(), range->begin};
    file.commit();
    if (const auto& failure = file.failure()) return std::unexpected(*failure);
    return restored_state{range->end, replay.usage()};
}

}  // namespace weir::connect::state
