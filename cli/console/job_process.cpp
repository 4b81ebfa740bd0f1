#include "cli/console/job_process.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>

#include "cli/console/job_child.hpp"

namespace weir::cli::console {
namespace {

struct child_descriptors {
    int output = -1;
    int errors = -1;
    int setup = -1;
};

void close_descriptor(int& descriptor) {
    if (descriptor >= 0) ::close(descriptor);
    descriptor = -1;
}

// Returns the end for writing, or -1.
int open_pipe(int& reading_end) {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return -1;
    reading_end = ends[0];
    ::fcntl(reading_end, F_SETFL, O_NONBLOCK);
    return ends[1];
}

int spawn_job(pid_t& id, child_descriptors given) {
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, given.output, STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, given.errors, STDERR_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, given.setup, job_setup_descriptor);
    ::posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    ::posix_spawn_file_actions_addclosefrom_np(&actions, job_setup_descriptor + 1);
    posix_spawnattr_t attributes;
    ::posix_spawnattr_init(&attributes);
    sigset_t signals;
    sigemptyset(&signals);
    ::posix_spawnattr_setsigmask(&attributes, &signals);
    sigfillset(&signals);
    ::posix_spawnattr_setsigdefault(&attributes, &signals);
    // In a separate process group, the job misses a SIGHUP that is meant as a reload.
    ::posix_spawnattr_setflags(
        &attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP);
    char name[] = "weir";
    std::string verb = job_verb;
    char* words[] = {name, verb.data(), nullptr};
    // This is the running program even after an upgrade has replaced its file.
    const int error = ::posix_spawn(&id, "/proc/self/exe", &actions, &attributes, words, environ);
    ::posix_spawnattr_destroy(&attributes);
    ::posix_spawn_file_actions_destroy(&actions);
    return error;
}

// Closes the pipe at its end.
std::string_view read_pipe(int& pipe, std::span<char> buffer) {
    if (pipe < 0) return {};
    const auto size = ::read(pipe, buffer.data(), buffer.size());
    if (size > 0) return {buffer.data(), static_cast<std::size_t>(size)};
    if (size == 0 || (errno != EAGAIN && errno != EINTR)) close_descriptor(pipe);
    return {};
}

std::string exit_failure(int status) {
    if (status == 0) return {};
    if (WIFEXITED(status)) return "the job failed; see its messages";
    if (WTERMSIG(status) == SIGXFSZ) return std::string(job_too_large);
    return fmt::format("the job was ended by signal {}, possibly for lack of memory",
                       WTERMSIG(status));
}

}  // namespace

job_process::~job_process() {
    send_signal(SIGKILL);
    if (is_running()) ::waitpid(id_, nullptr, 0);
    close_descriptor(output_);
    close_descriptor(errors_);
}

int job_process::start(base::json::value setup) {
    // An inherited SIG_IGN would discard the exit status.
    std::signal(SIGCHLD, SIG_DFL);
    setup.set("parent", ::getpid());
    const auto text = setup.dump();
    errno = EFBIG;  // for a short write
    child_descriptors child{.output = open_pipe(output_),
                            .errors = open_pipe(errors_),
                            .setup = ::memfd_create("job", MFD_CLOEXEC)};
    const bool is_ready = child.output >= 0 && child.errors >= 0 && child.setup >= 0 &&
                          ::write(child.setup, text.data(), text.size()) == std::ssize(text);
    const int error = is_ready ? spawn_job(id_, child) : errno;
    close_descriptor(child.output);
    close_descriptor(child.errors);
    close_descriptor(child.setup);
    return error;
}

void job_process::collect(job_result& into) {
    if (!is_running()) return;
    std::array<char, 64 * 1024> buffer;
    const auto output = into.wants_output() ? read_pipe(output_, buffer) : std::string_view();
    // The columns were reported before these rows, and must not arrive after them.
    std::array<char, 4096> error_buffer;
    for (std::string_view errors; !(errors = read_pipe(errors_, error_buffer)).empty();)
        into.add_errors(errors);
    into.add_output(output);
    int status = 0;
    if (output_ >= 0 || errors_ >= 0 || ::waitpid(id_, &status, WNOHANG) == 0) return;
    id_ = 0;
    into.end(exit_failure(status));
}

void job_process::send_signal(int signal) const {
    if (is_running()) ::kill(id_, signal);
}

}  // namespace weir::cli::console
