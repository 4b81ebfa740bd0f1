#include "cli/client/job_mode.hpp"

#include <fmt/format.h>

#include "base/time/clock.hpp"

namespace weir::cli {
namespace {

base::json::value& job_setup() {
    static base::json::value setup;
    return setup;
}

}  // namespace

void enter_job_mode(base::json::value setup) {
    job_setup() = std::move(setup);
}

bool is_job() {
    return !job_setup().is_null();
}

const base::json::value& job_setting(std::string_view name) {
    return job_setup()[name];
}

void report_to_job(std::string_view name, base::json::value content) {
    if (!is_job()) return;
    auto report = base::json::value::object();
    report.set(name, std::move(content));
    fmt::print(stderr, "{}{}\n", job_report_mark, report.dump());
}

void report_job_progress(std::size_t records, double done) {
    static std::int64_t next_ms = 0;
    if (!is_job() || (done < 1 && base::steady_ms() < next_ms)) return;
    next_ms = base::steady_ms() + 200;
    auto progress = base::json::value::object();
    progress.set("records", records);
    progress.set("done", base::json::value::of_real(done));
    report_to_job("progress", std::move(progress));
}

}  // namespace weir::cli
