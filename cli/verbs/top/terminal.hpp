// terminal: the size and the keyboard of the terminal that `weir top` runs in.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>

struct termios;

namespace weir::cli::verbs {

struct terminal_size {
    std::size_t columns = 80;
    std::size_t rows = 24;
};
// Of standard output; the default size if that is not a terminal.
terminal_size size_of_terminal();

// Reads single keys from standard input without echo; restores the terminal when destroyed.
class keyboard {
  public:
    explicit keyboard(bool is_enabled);
    ~keyboard();
    keyboard(const keyboard&) = delete;
    keyboard& operator=(const keyboard&) = delete;

    // Waits for at most `time`; returns whether q was pressed.
    bool wait_for_quit(std::chrono::milliseconds time);

  private:
    bool take_over();

    bool is_enabled_;
    std::unique_ptr<termios> saved_;
};

}  // namespace weir::cli::verbs
