#include "cli/verbs/top/terminal.hpp"

#include <poll.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

namespace weir::cli::verbs {
namespace {

// The kernel stops a background job that reads or configures its terminal.
bool is_background_job() {
    const auto foreground = ::tcgetpgrp(STDIN_FILENO);
    return foreground > 0 && foreground != ::getpgrp();
}

}  // namespace

terminal_size size_of_terminal() {
    winsize size{};
    if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0) return {};
    if (size.ws_col == 0 || size.ws_row == 0) return {};
    return {.columns = size.ws_col, .rows = size.ws_row};
}

keyboard::keyboard(bool is_enabled) : is_enabled_(is_enabled) {
    take_over();
}

keyboard::~keyboard() {
    if (saved_ && !is_background_job()) ::tcsetattr(STDIN_FILENO, TCSANOW, saved_.get());
}

// Runs before every wait, because the shell resets the mode when the job is suspended.
bool keyboard::take_over() {
    termios mode{};
    if (!is_enabled_ || is_background_job() || ::tcgetattr(STDIN_FILENO, &mode) != 0) return false;
    if ((mode.c_lflag & ICANON) == 0) return true;
    saved_ = std::make_unique<termios>(mode);
    mode.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO);
    mode.c_cc[VMIN] = 0;
    mode.c_cc[VTIME] = 0;
    return ::tcsetattr(STDIN_FILENO, TCSANOW, &mode) == 0;
}

bool keyboard::wait_for_quit(std::chrono::milliseconds time) {
    pollfd input{.fd = take_over() ? STDIN_FILENO : -1, .events = POLLIN, .revents = 0};
    if (::poll(&input, 1, static_cast<int>(time.count())) <= 0) return false;
    char key = 0;
    return ::read(STDIN_FILENO, &key, 1) == 1 && (key == 'q' || key == 'Q');
}

}  // namespace weir::cli::verbs
