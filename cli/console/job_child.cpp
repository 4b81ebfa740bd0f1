#include "cli/console/job_child.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <new>

#include "cli/client/job_mode.hpp"
#include "cli/console/job_result.hpp"

namespace weir::cli::console {
namespace {

// Does not allocate.
[[noreturn]] void exit_job(const char* reason) {
    std::fprintf(stderr, "%c{\"error\":\"%s\"}\n", job_report_mark, reason);
    ::_exit(exit_failed);
}

void lower_limit(int resource, rlim_t most) {
    rlimit limit{};
    (void)::getrlimit(resource, &limit);
    limit.rlim_cur = std::min(limit.rlim_cur, most);
    if (::setrlimit(resource, &limit) != 0) exit_job("cannot limit the job's resources");
}

void limit_job() {
    std::ignore = ::nice(10);
    lower_limit(RLIMIT_CORE, 0);
    // For the temporary file of a CSV result, which also holds each row's size.
    lower_limit(RLIMIT_FSIZE, 4 * job_output_bytes_max);
    // Sanitizers map terabytes.
#ifndef WEIR_SANITIZED
    lower_limit(RLIMIT_DATA, 1 << 30);
#endif
    std::set_new_handler([] {
        exit_job("the job needs more than 1 GiB of memory; select less, or use the command line");
    });
    // When the machine's memory runs out, the kernel kills a job rather than the pipeline.
    const int score = ::open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
    if (score < 0) return;
    std::ignore = ::write(score, "1000", 4);
    ::close(score);
}

}  // namespace

arguments enter_job() {
    (void)::prctl(PR_SET_PDEATHSIG, SIGKILL);
    (void)::prctl(PR_SET_NAME, "console-job");
    limit_job();
    const auto size = std::max<off_t>(::lseek(job_setup_descriptor, 0, SEEK_END), 0);
    std::string text(static_cast<std::size_t>(size), '\0');
    std::ignore = ::pread(job_setup_descriptor, text.data(), text.size(), 0);
    ::close(job_setup_descriptor);
    auto setup = base::json::value::parse(text).value_or(base::json::value());
    arguments out;
    for (const auto& each : setup["arguments"].items())
        out.emplace_back(each.string());
    // The parent may have died before the first prctl().
    if (out.empty() || setup["parent"].integer() != ::getppid())
        exit_job("only `weir run` can start a job");
    enter_job_mode(std::move(setup));
    return out;
}

}  // namespace weir::cli::console
