// weir_sim [SCRIPT] FIRST [COUNT [JOBS]]: runs COUNT seeds, each in a child process, and stops at
// the first failure. Without COUNT it runs one seed and prints all that happens.
#include <fmt/ranges.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <map>
#include <span>

#include "tests/sim/scenario.hpp"

namespace {

// A run that takes this long in real time is in an endless loop.
constexpr unsigned hang_seconds = 60;

struct plan {
    std::string command;      // without the numbers
    std::string_view script;  // empty for random faults
    std::uint64_t first = 0;
    std::uint64_t count = 0;
    std::uint64_t jobs = 1;
};

[[noreturn]] void run_one(const plan& of, std::uint64_t seed, bool tells_story,
                          std::uint64_t& trace) {
    if (!of.script.empty()) weir::sim::run_script(of.script, seed, tells_story, trace);
    weir::sim::run_scenario(seed, tells_story, trace);
}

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
                run_one(of, of.first + next, false, traces[next]);
            }
            running[child] = of.first + next++;
            continue;
        }
        int status = 0;
        const auto ended = running.extract(::wait(&status));
        if (status == 0) continue;
        has_failed = true;
        if (WIFSIGNALED(status)) fmt::print("signal {}\n", WTERMSIG(status));
        fmt::print("seed {0} failed; replay it with: {1} {0}\n", ended.mapped(), of.command);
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
    plan wanted{.command = arguments[0]};
    const auto scripts = weir::sim::script_names();
    if (count > 1 && std::ranges::count(scripts, std::string_view(arguments[1])) > 0) {
        wanted.script = *++arguments;
        wanted.command += fmt::format(" {}", wanted.script);
        --count;
    }
    const auto number = [&](int index) {
        return index < count ? std::strtoull(arguments[index], nullptr, 10) : 1;
    };
    const bool has_seed = count > 1 && std::isdigit(arguments[1][0]) != 0;
    if (!has_seed || count > 4 || number(2) == 0 || number(3) == 0) {
        fmt::print(stderr, "usage: weir_sim [SCRIPT] FIRST_SEED [COUNT [JOBS]]\nscripts: {}\n",
                   fmt::join(scripts, " "));
        return 2;
    }
    wanted.first = number(1);
    wanted.count = number(2);
    wanted.jobs = number(3);
    std::uint64_t trace = 0;
    if (count == 2) run_one(wanted, wanted.first, true, trace);
    return run_seeds(wanted);
}
