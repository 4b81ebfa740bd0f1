#include "cli/console/job_table.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <csignal>
#include <cstring>

#include "base/time/clock.hpp"
#include "cli/console/job_process.hpp"

namespace weir::cli::console {
namespace {

constexpr std::size_t running_jobs_max = 16;
constexpr std::size_t running_jobs_per_user_max = 8;
constexpr std::size_t kept_jobs_max = 128;
constexpr std::size_t kept_job_bytes_max = 4 * job_output_bytes_max;
constexpr std::int64_t job_run_ms_max = 600'000;
constexpr std::int64_t job_unpolled_ms_max = 30'000;
// Applies instead when the job's place is needed. A page that is reloaded leaves its jobs behind.
constexpr std::int64_t job_abandoned_ms = 5000;
// The time for a replay to end its transaction, which would otherwise hold up the topic's readers.
constexpr std::int64_t job_stop_ms = 3000;

connect::http::response cannot_start(int error) {
    return connect::http::error_response(
        503, fmt::format("Cannot start a job: {}.", std::strerror(error)));
}

}  // namespace

struct job_table::job {
    job(job_owner starter, job_style style) : owner(std::move(starter)), result(style) {}

    std::string id;  // empty once it is discarded
    job_owner owner;
    job_result result;
    job_process process;
    std::int64_t started_ms = base::steady_ms();
    std::int64_t polled_ms = started_ms;
    std::int64_t kill_ms = 0;

    // Frees the output. advance() then stops the process.
    void fail(std::string_view reason) {
        result = job_result(result.style());
        result.end(reason);
    }
    void discard() {
        id.clear();
        fail("cancelled");
    }
    void advance(std::int64_t now_ms);
};

void job_table::job::advance(std::int64_t now_ms) {
    process.collect(result);
    const bool changes = result.style() == job_style::change;
    if (changes && !result.has_ended()) polled_ms = now_ms;
    if (now_ms - polled_ms > job_unpolled_ms_max) discard();
    if (result.style() != job_style::live && now_ms - started_ms > job_run_ms_max)
        result.end("the job was stopped after 10 minutes; the command line has no time limit");
    if (!result.has_ended()) return;
    if (changes && kill_ms == 0) {
        kill_ms = now_ms + job_stop_ms;
        process.send_signal(SIGTERM);
    }
    if (now_ms >= kill_ms) process.send_signal(SIGKILL);
}

job_table::job_table() = default;

job_table::~job_table() {
    close();
    if (wake_descriptor_ >= 0) ::close(wake_descriptor_);
}

void job_table::close() {
    {
        const std::lock_guard lock(mutex_);
        is_closed_ = true;
        wake();
    }
    thread_.reset();
}

job_table::response job_table::start(const job_owner& owner, job_style style,
                                     base::json::value setup) {
    const std::lock_guard lock(mutex_);
    if (is_closed_) return connect::http::error_response(503, "The worker is stopping.");
    if (!make_room(owner.user)) {
        return connect::http::error_response(
            429,
            "Too many jobs are running (at most 8 per user and 16 in all). Cancel a query, or "
            "close a page with live records.");
    }
    if (wake_descriptor_ < 0) wake_descriptor_ = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    std::uint64_t number = 0;
    if (wake_descriptor_ < 0 || ::getentropy(&number, sizeof number) != 0)
        return cannot_start(errno);
    if (!thread_) thread_.emplace("weir-jobs").post([this] { supervise(); });
    auto made = std::make_unique<job>(owner, style);
    made->id = fmt::format("{:016x}", number);
    if (const int error = made->process.start(std::move(setup))) return cannot_start(error);
    auto& started = *jobs_.emplace_back(std::move(made));
    wake();
    return {.status = 202, .body = started.result.page(started.id, 0)};
}

bool job_table::make_room(std::string_view user) {
    std::size_t running = 0;
    std::size_t owned = 0;
    job* abandoned = nullptr;
    for (const auto& each : jobs_) {
        if (each->result.has_ended()) continue;
        ++running;
        if (each->owner.user != user) continue;
        ++owned;
        const bool is_live = each->result.style() == job_style::live;
        if (is_live && base::steady_ms() - each->polled_ms > job_abandoned_ms)
            abandoned = each.get();
    }
    if (running < running_jobs_max && owned < running_jobs_per_user_max) return true;
    if (abandoned != nullptr) abandoned->discard();
    return abandoned != nullptr;
}

job_table::job* job_table::find(const job_owner& owner, std::string_view id) {
    for (const auto& each : jobs_) {
        if (each->id != id || each->owner.user != owner.user) continue;
        each->polled_ms = base::steady_ms();
        if (owner.problem.empty() && each->owner.rights != owner.rights)
            each->fail("the user's ACLs have changed; start the job again");
        // The caller may stop the job, or make room for more output.
        wake();
        return each.get();
    }
    return nullptr;
}

job_table::response job_table::status(const job_owner& owner, std::string_view id,
                                      std::size_t cursor) {
    const std::lock_guard lock(mutex_);
    auto* found = find(owner, id);
    if (found == nullptr || (!owner.problem.empty() && found->owner.problem.empty())) {
        return {.body = fmt::format(
                    R"({{"id":{},"state":"{}","cursor":{},"more":false,"messages":[],"items":[],)"
                    R"("waiting":{}}})",
                    base::json::quoted(id), found == nullptr ? "expired" : "running", cursor,
                    found == nullptr ? "null" : base::json::quoted(owner.problem))};
    }
    auto& result = found->result;
    auto page = result.page(id, result.output().empty() ? 0 : cursor);
    if (page.empty())
        return connect::http::error_response(400, "The job did not return this cursor.");
    return {.body = std::move(page)};
}

job_table::response job_table::download(const job_owner& owner, std::string_view id) {
    const std::lock_guard lock(mutex_);
    const auto* found = find(owner, id);
    if (found == nullptr)
        return connect::http::error_response(404, "The job is unknown or has expired.");
    if (!owner.problem.empty()) return connect::http::error_response(503, owner.problem);
    const auto& result = found->result;
    if (!is_download(result.style()) || !result.has_succeeded())
        return connect::http::error_response(409,
                                             "Only a successful query with a format has a file.");
    const bool is_csv = result.style() == job_style::csv_file;
    response out{.content_type = is_csv ? "text/csv; charset=utf-8" : "application/x-ndjson",
                 .body = result.output()};
    out.headers.emplace_back("Content-Disposition", fmt::format("attachment; filename=\"query.{}\"",
                                                                is_csv ? "csv" : "jsonl"));
    return out;
}

void job_table::cancel(const job_owner& owner, std::string_view id) {
    const std::lock_guard lock(mutex_);
    if (auto* found = find(owner, id)) found->discard();
}

void job_table::wake() const {
    if (wake_descriptor_ >= 0) (void)::eventfd_write(wake_descriptor_, 1);
}

// Begins with the newest job, so that the oldest results are dropped first.
void job_table::advance() {
    const auto now_ms = base::steady_ms();
    std::size_t bytes = 0;
    for (auto index = jobs_.size(); index-- > 0;) {
        auto& each = *jobs_[index];
        const auto size = each.result.output().size();
        if (bytes + size > kept_job_bytes_max)
            each.fail("the results of all jobs are larger than 128 MiB; try again later");
        bytes += each.result.output().size();
        if (is_closed_ || (each.result.has_ended() && jobs_.size() - index > kept_jobs_max))
            each.discard();
        each.advance(now_ms);
        if (each.id.empty() && !each.process.is_running())
            jobs_.erase(jobs_.begin() + static_cast<std::ptrdiff_t>(index));
    }
}

void job_table::supervise() {
    std::unique_lock lock(mutex_);
    for (advance(); !is_closed_ || !jobs_.empty(); advance()) {
        std::vector<pollfd> watched;
        const auto watch = [&](int descriptor) { watched.push_back({descriptor, POLLIN, 0}); };
        watch(wake_descriptor_);
        int timeout_ms = jobs_.empty() ? -1 : 1000;
        for (const auto& each : jobs_) {
            const auto& process = each->process;
            if (each->result.wants_output()) watch(process.output_pipe());
            watch(process.error_pipe());
            // The exit status follows shortly after the pipes close.
            if (process.is_running() && process.output_pipe() < 0) timeout_ms = 5;
        }
        lock.unlock();
        (void)::poll(watched.data(), watched.size(), timeout_ms);
        eventfd_t count = 0;
        (void)::eventfd_read(wake_descriptor_, &count);
        lock.lock();
    }
}

}  // namespace weir::cli::console
