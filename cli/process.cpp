#include "cli/process.hpp"

#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <exception>

#include "base/log.hpp"
#include "cli/verb.hpp"

namespace weir::cli {
namespace {

// The text lives as long as the current exception.
const char* reason_of_termination() {
    if (!std::current_exception()) return "std::terminate was called";
    try {
        throw;
    } catch (const std::bad_alloc&) {
        return "out of memory";
    } catch (const std::exception& thrown) {
        return thrown.what();
    } catch (...) {
        return "an exception of unknown type";
    }
}

[[noreturn]] void log_and_abort() {
    // The log may block, for example on a lock that this thread holds.
    constexpr unsigned log_seconds_max = 5;
    ::alarm(log_seconds_max);
    std::array<char, 16> thread{};
    (void)::prctl(PR_GET_NAME, thread.data());
    try {
        base::log_error("fatal error in thread {}, Weir stops: {}", thread.data(),
                        reason_of_termination());
    } catch (const std::bad_alloc&) {
        (void)std::fputs("fatal error, Weir stops: out of memory\n", stderr);
    }
    std::abort();
}

}  // namespace

void raise_descriptor_limit() {
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
    limit.rlim_cur = limit.rlim_max;
    (void)::setrlimit(RLIMIT_NOFILE, &limit);
}

void enlarge_futex_table() {
    // PR_FUTEX_HASH and PR_FUTEX_HASH_SET_SLOTS. Older kernels reject them, and have one large
    // table.
    constexpr int futex_hash = 78;
    constexpr unsigned long set_slots = 1;
    constexpr unsigned long slots = 2048;
    (void)::prctl(futex_hash, set_slots, slots, 0UL, 0UL);
}

void configure_logging(const std::string& level, bool json) {
    base::log_options options;
    if (level == "debug") options.level = base::log_level::debug;
    if (level == "warn") options.level = base::log_level::warn;
    if (level == "error") options.level = base::log_level::error;
    if (level == "off") options.level = base::log_level::off;
    if (json) options.format = base::log_format::json;
    base::configure_log(options);
}

void log_fatal_exceptions() {
    std::set_terminate(log_and_abort);
}

sigset_t block_signals() {
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGINT);
    sigaddset(&signals, SIGTERM);
    sigaddset(&signals, SIGHUP);
    pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    std::signal(SIGPIPE, SIG_IGN);
    std::signal(SIGXFSZ, SIG_IGN);
    return signals;
}

bool is_stop_pending() {
    sigset_t pending;
    sigpending(&pending);
    return sigismember(&pending, SIGINT) == 1 || sigismember(&pending, SIGTERM) == 1;
}

void end_at_next_signal() {
    const auto end = [](int) { ::_exit(exit_failed); };
    std::signal(SIGINT, end);
    std::signal(SIGTERM, end);
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGINT);
    sigaddset(&signals, SIGTERM);
    pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
}

}  // namespace weir::cli
