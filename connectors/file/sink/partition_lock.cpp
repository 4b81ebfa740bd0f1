#include "connectors/file/sink/partition_lock.hpp"

#include <random>

namespace weir::connectors::file::sink {
namespace {

constexpr std::string_view token_digits = "0123456789abcdef";
constexpr std::size_t token_size = 10;
constexpr std::size_t lock_bytes_max = 512;
constexpr std::int64_t stale_after_ms = 5 * partition_lock::renew_every_ms;

}  // namespace

std::string random_token() {
    std::random_device random;
    std::string token(token_size, '0');
    for (auto& each : token)
        each = token_digits[random() % token_digits.size()];
    return token;
}

bool is_token(std::string_view text) {
    return text.size() == token_size && text.find_first_not_of(token_digits) == text.npos;
}

bool lock_watch::is_stale(const std::string& path, const std::string& content) {
    auto& seen = seen_[path];
    if (seen.content != content) seen = {.content = content, .since_ms = now_ms_};
    return now_ms_ - seen.since_ms >= stale_after_ms;
}

result<> partition_lock::take(lock_watch& watch) {
    const auto path = stem_ + ".lock";
    const auto content = disk_.read(path, 0, lock_bytes_max);
    if (!content) return std::unexpected(content.error());
    if (is_token(content->substr(0, token_size))) predecessor_ = content->substr(0, token_size);
    token_ = random_token();
    auto taken = create(path);
    // A holder without a token is of an earlier release, which would not notice a takeover.
    if (!taken && taken.error().is_locked && !predecessor_.empty() &&
        watch.is_stale(path, *content)) {
        taken = take_over();
    }
    if (!taken) return taken;
    if (disk_.exists(stem_ + ".taken")) writer_ = token_;
    return {};
}

result<> partition_lock::create(const std::string& path) {
    auto opened = disk_.open(path, {.empty = true, .exclusive = true});
    if (!opened) return std::unexpected(opened.error());
    file_ = std::move(*opened);
    return file_->append(token_);
}

result<> partition_lock::take_over() {
    if (const auto marked = disk_.open(stem_ + ".taken", {.empty = false}); !marked)
        return std::unexpected(marked.error());
    const auto next = stem_ + ".lock." + token_;
    auto done = create(next);
    if (done) done = disk_.rename(next, stem_ + ".lock");
    if (!done) (void)disk_.remove(next);
    return done;
}

// A change of size needs no disk space, and network file systems do not delay it.
void partition_lock::renew() {
    if (file_ != nullptr) (void)file_->cut(token_size + ++renewals_);
}

result<> partition_lock::check() {
    const auto found = disk_.read(stem_ + ".lock", 0, token_size);
    if (!found) return std::unexpected(found.error());
    // The file is missing if the user has deleted the output directory.
    if (*found == token_ || !disk_.exists(stem_ + ".lock")) return {};
    return restart_for(stem_ + ".lock was taken over by another task");
}

}  // namespace weir::connectors::file::sink
