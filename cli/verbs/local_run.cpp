#include "cli/verbs/local_run.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace weir::cli::verbs {

using connect::data::stream_error;

// Any call of the transform may move offsets back, or fill the store.
local_run::outcome local_run::complete(outcome done) {
    if (!store_.has_failed()) {
        if (transform().take_rewind()) ++rewinds_;
        return done;
    }
    const auto usage = store_.usage();
    const auto largest =
        std::ranges::max_element(usage, {}, [](const auto& each) { return each.second.bytes; });
    auto reason = fmt::format(
        "the state exceeds {} MiB, and the largest part is {}; select fewer rows or columns, or "
        "run "
        "the SQL as a transform, which keeps its state on disk",
        state_bytes_max >> 20, transform().space_name(largest->first));
    return std::unexpected(
        stream_error{.problem = {.reason = std::move(reason)}, .is_of_statement = true});
}

local_run::outcome local_run::assign(std::span<const connect::data::partition_facts> facts) {
    if (!std::exchange(is_open_, true)) {
        if (auto opened = transform().open(store_, *this); !opened) return opened;
    }
    auto assigned = transform().assign(facts);
    if (!assigned) return complete(std::unexpected(std::move(assigned.error())));
    partitions_ = std::move(*assigned);
    return complete({});
}

local_run::outcome local_run::inspect(std::span<const record> sample) {
    std::vector<std::string_view> known;
    transform().start_batch();
    for (const auto& each : sample) {
        const auto from = std::ranges::find(partitions_, each.topic, &partition::topic);
        if (from == partitions_.end() || std::ranges::count(known, each.topic) > 0) continue;
        auto done = complete(transform().inspect(**from, each));
        if (!done && done.error().is_of_statement) return done;
        if (done && (*from)->role != connect::data::input_role::unknown)
            known.push_back(each.topic);
    }
    return {};
}

std::expected<bool, stream_error> local_run::take(partition& from, const record& next,
                                                  std::int64_t now_us) {
    const auto before = rewinds_;
    outcome done;
    if (from.role == connect::data::input_role::unknown)
        done = complete(transform().inspect(from, next));
    if (done && rewinds_ == before) {
        const bool is_stream = from.role == connect::data::input_role::stream;
        if (is_stream && !transform().may_take(from, next.offset)) return false;
        done = complete(transform().take(from, next, now_us));
    }
    if (!done && done.error().is_of_statement) return std::unexpected(std::move(done.error()));
    if (rewinds_ != before) return false;
    reach(from, next.offset + 1);
    if (!done) return std::unexpected(std::move(done.error()));
    return true;
}

void local_run::reach(partition& from, std::int64_t offset) {
    if (from.next_offset >= offset) return;
    transform().reach(from, offset);
    if (transform().take_rewind()) ++rewinds_;
}

std::expected<bool, stream_error> local_run::publish(std::int64_t now_us) {
    auto published = transform().publish(now_us);
    if (auto done = complete({}); !done) return std::unexpected(std::move(done.error()));
    return published;
}

}  // namespace weir::cli::verbs
