#include "connect/kafka/partition_scan.hpp"

#include <fmt/format.h>

#include "base/time/clock.hpp"
#include "connect/kafka/group_consumer.hpp"

namespace weir::connect::kafka {
namespace {

constexpr milliseconds query_timeout{1000};
constexpr milliseconds poll_wait{10};
// After so long without progress the scan fails, so that the task shows the reason.
constexpr std::int64_t silence_ms_max = 30'000;

class scan_run {
  public:
    scan_run(const partition_scan& scan, const scan_access& access) : scan_(scan), access_(access) {
        note_progress();
    }

    scan_result<offset_range> find_range() {
        while (may_wait()) {
            const auto begin = query(from_beginning);
            const auto end = begin < 0 ? begin : query(from_end);
            if (end >= 0) return offset_range{begin, end};
            access_.cluster.poll(poll_wait, 1, [](const auto&) {});
            (void)access_.cluster.topic(scan_.topic, query_timeout);  // finds the leader
        }
        return failure();
    }

    scan_result<bool> read(const std::function<bool(const message&)>& visit) {
        const auto range = scan_.range;
        if (range.begin >= range.end) return true;
        const auto reader = open_at(range.begin);
        message_batch batch;
        for (int empty_polls = 0; position_ < range.end; batch.clear()) {
            if (!may_wait()) return failure();
            if (base::steady_ms() >= end_early_at_ms_) return false;
            const auto count = reader->poll({.wait = poll_wait}, 4096, batch);
            empty_polls = count == 0 ? empty_polls + 1 : 0;
            if (empty_polls == 1) reader->wake_fetchers(query_timeout);
            for (std::size_t index = 0; index < count; ++index) {
                const auto& record = batch.at(index);
                if (record.offset >= range.end) return true;
                if (!visit(record)) return false;
                position_ = std::max(position_, record.offset + 1);
            }
            if (count > 0) note_progress();
        }
        return true;
    }

  private:
    // Below 0 if there is no answer.
    std::int64_t query(std::int64_t bound) {
        const auto found = offsets_at_times(access_.cluster,
                                            {{scan_.topic, scan_.partition, bound}}, query_timeout);
        if (!found) problem_ = found.error().text;
        return found ? found->front().offset : -1;
    }

    // Null only after give_up().
    std::unique_ptr<group_consumer> open_at(std::int64_t offset) {
        position_ = offset;
        auto options = access_.reader;
        options.settings.insert(options.settings.end(), {{"isolation.level", "read_committed"},
                                                         {"enable.partition.eof", "true"},
                                                         {"fetch.wait.max.ms", "10"},
                                                         {"fetch.message.max.bytes", "1048576"},
                                                         {"queued.min.messages", "50000"},
                                                         {"queued.max.messages.kbytes", "4096"}});
        auto made = group_consumer::create(
            std::move(options),
            {.on_reset = [this](const auto&) { give_up("records were deleted meanwhile"); },
             .on_problem = [this](const auto& problem) { on_problem(problem); }},
            {.client = access_.client, .continues_after_reset = false});
        if (!made) {
            give_up(made.error().text);
            return nullptr;
        }
        if (const auto assigned = (*made)->assign({{scan_.topic, scan_.partition, offset}});
            !assigned)
            give_up(assigned.error().text);
        return std::move(*made);
    }

    void on_problem(const consumer::problem& problem) {
        if (problem.error.kind == client_errc::end_of_partition) {
            position_ = std::max(position_, problem.offset);
            if (scan_.open_wait_ms >= 0) end_early_at_ms_ = base::steady_ms() + scan_.open_wait_ms;
        } else if (problem.error.code == topic_denied && !scan_.retries_denied_access) {
            is_denied_ = true;
            give_up(problem.error.text);
        } else if (problem.error.kind == client_errc::fatal) {
            give_up(problem.error.text);
        } else {
            problem_ = problem.error.text;
        }
    }

    void note_progress() { deadline_ms_ = base::steady_ms() + silence_ms_max; }
    void give_up(std::string_view reason) {
        problem_ = reason;
        has_given_up_ = true;
    }
    bool may_wait() const {
        return !has_given_up_ && base::steady_ms() < deadline_ms_ && !scan_.is_stopping();
    }
    std::unexpected<scan_failure> failure() const {
        const auto kind = is_denied_ ? scan_errc::denied : scan_errc::unavailable;
        return std::unexpected(scan_failure{
            scan_.is_stopping() ? scan_errc::stopped : kind,
            fmt::format("cannot read the {} {}: {}", scan_.topic_kind, scan_.topic, problem_)});
    }

    const partition_scan& scan_;
    const scan_access& access_;
    std::int64_t position_ = 0;
    std::int64_t deadline_ms_ = 0;
    std::int64_t end_early_at_ms_ = INT64_MAX;
    bool has_given_up_ = false;
    bool is_denied_ = false;
    std::string problem_ = "its leader does not respond, or a transaction is still open";
};

}  // namespace

scan_result<offset_range> wait_for_range(const partition_scan& scan, const scan_access& access) {
    return scan_run(scan, access).find_range();
}

scan_result<bool> scan_partition(const partition_scan& scan, const scan_access& access,
                                 const std::function<bool(const message&)>& visit) {
    return scan_run(scan, access).read(visit);
}

}  // namespace weir::connect::kafka
