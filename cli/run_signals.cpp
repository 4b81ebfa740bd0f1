#include "cli/run_signals.hpp"

#include <cerrno>
#include <cstdio>
#include <ctime>

#include "base/log.hpp"

namespace weir::cli {
namespace {

bool has_terminal() {
    auto* terminal = std::fopen("/dev/tty", "re");
    // A lack of descriptors must not turn a reload into a stop.
    if (terminal == nullptr) return errno == EMFILE || errno == ENFILE;
    std::fclose(terminal);
    return true;
}

// Some terminal emulators signal the shell first and close the terminal a moment later.
bool loses_terminal() {
    constexpr timespec pause{.tv_sec = 0, .tv_nsec = 20'000'000};
    for (int round = 0; round < 25 && has_terminal(); ++round)
        ::nanosleep(&pause, nullptr);
    return !has_terminal();
}

}  // namespace

run_signals::run_signals(const sigset_t& blocked)
    : blocked_(blocked), is_attached_(has_terminal()) {
    struct sigaction inherited{};
    ::sigaction(SIGHUP, nullptr, &inherited);
    ignores_hang_up_ = inherited.sa_handler == SIG_IGN;
}

// A disowned job loses its terminal without a SIGHUP. After that, every SIGHUP is a reload.
int run_signals::next_signal() {
    constexpr timespec interval{.tv_sec = 1, .tv_nsec = 0};
    while (is_attached_) {
        const bool was_closed = !has_terminal();
        const int signal = ::sigtimedwait(&blocked_, nullptr, &interval);
        if (signal > 0) return signal;
        if (!was_closed || errno != EAGAIN) continue;
        is_attached_ = false;
        base::log_info("the terminal was closed; continuing in the background");
    }
    int signal = 0;
    ::sigwait(&blocked_, &signal);
    return signal;
}

bool run_signals::wait_for_reload(std::string_view hint) {
    while (true) {
        const int signal = next_signal();
        if (signal != SIGHUP) {
            base::log_info("stopping on signal {}{}", signal, hint);
            return false;
        }
        if (!is_attached_ || !loses_terminal()) return true;
        if (ignores_hang_up_) continue;
        base::log_info("stopping because the terminal was closed");
        return false;
    }
}

}  // namespace weir::cli
