// weir_sim FIRST [COUNT [JOBS]]: runs COUNT seeds, each in a child process, and stops at the first
// failure. Without COUNT it runs one seed and prints all that happens.
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <map>
#include <span>

#include "tests/sim/scenario.hpp"

namespace {

// A run that takes this long in real time is in an endless loop.
constexpr unsigned hang_seconds = 60;

struct plan {
    const char* program = nullptr;
    std::uint64_t first = 0;
    std::uint64_t count = 0;
    std::uint64_t jobs = 1;
};

int run_seeds(const plan& of) {
    void* shared = ::mmap(nullptr, of.count * sizeof(std::uint64_t), PROT_READ | PROT_WRITE,
                          MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED) return 2;
    const std::span traces(static_cast<std::uint64_t*>(shared), of.count);
    std::map<pid_t, std::uint64_t> running;
    bool has_failed = false;
    for (std::uint64_t next = 0; !running.empty() || (next < of.count && !has_failed);) {
        if (next < of.count && !has_failed && running.size() < of.jobs) {
            const pid_t child = ::fork();
            if (child < 0) return 2;
            if (child == 0) {
                ::alarm(hang_seconds);
                weir::sim::run_scenario(of.first + next, false, traces[next]);
            }
            running[child] = of.first + next++;
            continue;
        }
        int status = 0;
        const auto ended = running.extract(::wait(&status));
        if (status == 0) continue;
        has_failed = true;
        if (WIFSIGNALED(status)) fmt::print("signal {}\n", WTERMSIG(status));
        fmt::print("seed {0} failed; replay it with: {1} {0}\n", ended.mapped(), of.program);
        (void)std::fflush(stdout);
    }
    if (has_failed) return 1;
    std::uint64_t all = 0;
    for (const auto each : traces)
        all = all * 31 + each;
    fmt::print("{} seeds passed, trace {:016x}\n", of.count, all);
    return 0;
}

}  // namespace

int main(int count, char** arguments) {
    const auto number = [&](int index) {
        return index < count ? std::strtoull(arguments[index], nullptr, 10) : 1;
    };
    if (count < 2 || count > 4 || number(2) == 0 || number(3) == 0) {
        (void)std::fputs("usage: weir_sim FIRST_SEED [COUNT [JOBS]]\n", stderr);
        return 2;
    }
    std::uint64_t trace = 0;
    if (count == 2) weir::sim::run_scenario(number(1), true, trace);
    return run_seeds(
        {.program = arguments[0], .first = number(1), .count = number(2), .jobs = number(3)});
}
