// output: what a tool prints, collected and written in large pieces; flushed by those who know that
// someone waits for it, and at the end.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>

namespace weir::cli {

class output {
  public:
    explicit output(int descriptor) : descriptor_(descriptor) {}
    ~output() { flush(); }
    output(const output&) = delete;
    output& operator=(const output&) = delete;

    template <class... Args>
    void print(fmt::format_string<const Args&...> text, const Args&... args) {
        print_formatted(text, fmt::make_format_args(args...));
    }
    void put(std::string_view text) {
        buffer_.append(text);
        if (buffer_.size() >= piece) flush();
    }

    // Writes what was collected; false from the first failure on.
    bool flush();
    bool failed() const { return failed_; }
    bool empty() const { return buffer_.empty(); }

  private:
    static constexpr std::size_t piece = 64 * 1024;

    // Not a template, because fmt::format_to takes seconds to compile in each unit.
    void print_formatted(fmt::string_view text, fmt::format_args args);

    int descriptor_;
    bool failed_ = false;
    std::string buffer_;
};

}  // namespace weir::cli
