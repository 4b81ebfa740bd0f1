#include "connect/limits/process_limits.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <optional>
#include <system_error>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"

namespace weir::connect::limits {
namespace {

namespace fs = std::filesystem;

// Version 1 of cgroups writes "no limit" as a huge number.
constexpr std::int64_t unlimited = std::int64_t{1} << 60;
// As exception_text() and the SDK write it. A quoted record or response may have the name alone.
constexpr std::string_view out_of_memory = "unexpected exception: std::bad_alloc";

// Empty if the file cannot be read.
std::string read_text(const std::string& path) {
    std::string text;
    std::ifstream in(path);
    std::getline(in, text, '\0');
    return text;
}

// The number that follows the first `label`, after blanks.
std::optional<std::int64_t> number_after(std::string_view text, std::string_view label = {}) {
    const auto at = text.find(label);
    if (at == std::string_view::npos) return std::nullopt;
    text.remove_prefix(at + label.size());
    text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
    return base::parse_number<std::int64_t>(text.substr(0, text.find_first_of(" \t\n")));
}

std::int64_t limit_in(const std::string& path) {
    return number_after(read_text(path)).value_or(unlimited);
}

std::int64_t soft_limit(int which) {
    rlimit value{};
    if (::getrlimit(which, &value) != 0) return unlimited;
    return static_cast<std::int64_t>(std::min<rlim_t>(value.rlim_cur, unlimited));
}

// Counting is slow, so an upper bound is used while it leaves room for every reserve.
bool is_far_below(std::int64_t upper_bound, std::int64_t most) {
    constexpr std::int64_t margin = 3072;
    return upper_bound > 0 && upper_bound + margin < most;
}

template <class Visit>
void for_each_entry(const char* directory, const Visit& visit) {
    std::error_code error;
    for (fs::directory_iterator each(directory, error), end; !error && each != end;
         each.increment(error))
        visit(each->path());
}

std::int64_t count_user_threads() {
    const std::int64_t user = ::getuid();
    std::int64_t count = 0;
    for_each_entry("/proc", [&](const fs::path& path) {
        if (!base::is_digit(path.filename().native().front())) return;
        const auto status = read_text(path / "status");
        if (number_after(status, "\nUid:") == user)
            count += number_after(status, "\nThreads:").value_or(1);
    });
    return count;
}

// The kernel exempts this user from RLIMIT_NPROC, but not the root of a user namespace.
bool is_root_of_host() {
    if (::getuid() != 0) return false;
    const auto users = read_text("/proc/self/uid_map");
    return users.empty() || users.contains(" 4294967295");
}

limit descriptor_limit() {
    return {.kind = resource::descriptors,
            .name = "RLIMIT_NOFILE",
            .remedy = "LimitNOFILE or ulimit -n",
            .most = soft_limit(RLIMIT_NOFILE)};
}

void add_descriptor_limit(const std::string& status, std::vector<limit>& into) {
    auto& added = into.emplace_back(descriptor_limit());
    added.used = number_after(status, "\nFDSize:").value_or(0);
    if (is_far_below(added.used, added.most)) return;
    added.used = 0;
    for_each_entry("/proc/self/fd", [&](const fs::path&) { ++added.used; });
    // Listing them needs a descriptor too.
    if (added.used == 0 && lacks_descriptors(priority::essential)) added.used = added.most;
}

void add_thread_limits(const std::string& status, std::vector<limit>& into) {
    const auto own = number_after(status, "\nThreads:").value_or(0);
    const auto of_system = number_after(read_text("/proc/loadavg"), "/").value_or(0);
    const auto add = [&](std::string_view name, std::string_view remedy, std::int64_t most,
                         std::int64_t used) {
        if (most < unlimited) into.push_back({resource::threads, name, remedy, most, used});
    };
    if (const auto most = soft_limit(RLIMIT_NPROC); most < unlimited && !is_root_of_host()) {
        add("RLIMIT_NPROC", "LimitNPROC or ulimit -u", most,
            is_far_below(of_system, most) ? of_system : count_user_threads());
    }
    constexpr std::string_view sysctl = "it with sysctl";
    add("kernel.threads-max", sysctl, limit_in("/proc/sys/kernel/threads-max"), of_system);
    add("kernel.pid_max", sysctl, limit_in("/proc/sys/kernel/pid_max"), of_system);
    // A stack has two mappings; a third is left for the thread's memory.
    if (const auto maps = limit_in("/proc/sys/vm/max_map_count"); maps < unlimited)
        add("vm.max_map_count", sysctl, maps / 3, own);
}

void add_address_limits(const std::string& status, std::vector<limit>& into) {
    const auto add = [&](std::string_view name, std::string_view remedy, int which,
                         std::string_view label) {
        const auto most = soft_limit(which);
        const auto used = number_after(status, label).value_or(0) * 1024;
        if (most < unlimited) into.push_back({resource::address_space, name, remedy, most, used});
    };
    add("RLIMIT_AS", "LimitAS or ulimit -v", RLIMIT_AS, "\nVmSize:");
    add("RLIMIT_DATA", "LimitDATA or ulimit -d", RLIMIT_DATA, "\nVmData:");
}

// The directories of this process's cgroup and of its parents, whose limits apply too. In a
// container, the path may be that of the host, and only the root exists.
std::vector<std::string> cgroup_directories(std::string_view groups,
                                            const std::string& controller) {
    std::string root = "/sys/fs/cgroup";
    auto label = ":" + controller + ":";
    if (groups.contains(label)) {
        root += "/" + controller;
    } else {
        label = "0::";
    }
    const auto at = groups.find(label);
    if (at == std::string_view::npos) return {};
    auto path = groups.substr(at + label.size());
    std::vector<std::string> out{root};
    for (path = path.substr(0, path.find('\n')); path.size() > 1 && path.starts_with('/');
         path = path.substr(0, path.rfind('/')))
        out.push_back(root + std::string(path));
    return out;
}

void add_cgroup_limits(std::vector<limit>& into) {
    const auto groups = read_text("/proc/self/cgroup");
    for (const auto& each : cgroup_directories(groups, "pids")) {
        const auto most = limit_in(each + "/pids.max");
        if (most >= unlimited) continue;
        into.push_back({resource::threads, "the cgroup's pids.max",
                        "TasksMax or the container's PID limit", most,
                        number_after(read_text(each + "/pids.current")).value_or(0)});
    }
    const bool is_version_1 = groups.contains(":memory:");
    for (const auto& each : cgroup_directories(groups, "memory")) {
        const auto most =
            limit_in(each + (is_version_1 ? "/memory.limit_in_bytes" : "/memory.max"));
        if (most >= unlimited) continue;
        // The page cache does not count, because the kernel can free it.
        const auto used =
            number_after(read_text(each + "/memory.stat"), is_version_1 ? "total_rss " : "anon ");
        into.push_back({resource::memory, "the cgroup's memory limit",
                        "MemoryMax or the container's memory limit", most, used.value_or(0)});
    }
}

// The text for the fullest limit of the two kinds; empty if there is none.
std::string fullest_limit_text(resource one, resource other) {
    const auto share = [](const limit& each) {
        return static_cast<double>(each.used) / static_cast<double>(each.most + 1);
    };
    auto all = read_limits();
    std::erase_if(all, [&](const limit& each) { return each.kind != one && each.kind != other; });
    return all.empty() ? "" : shortage_text(std::ranges::max(all, {}, share));
}

// A connector's reason may also quote that error from a server or from a record.
bool blames_descriptors(std::string_view reason) {
    return reason.contains(std::generic_category().message(EMFILE)) &&
           lacks_descriptors(priority::extra);
}

}  // namespace

std::vector<limit> read_limits() {
    const auto status = read_text("/proc/self/status");
    std::vector<limit> out;
    add_descriptor_limit(status, out);
    add_thread_limits(status, out);
    add_address_limits(status, out);
    add_cgroup_limits(out);
    return out;
}

// The kernel returns the lowest free number, so all below it are in use.
bool lacks_descriptors(priority rank) {
    const int next = ::open("/", O_PATH | O_CLOEXEC);
    if (next < 0) return errno == EMFILE;
    ::close(next);
    const auto bound = descriptor_limit();
    return next + reserve_of(bound, rank) >= bound.most;
}

std::string thread_shortage_text() {
    const auto text = fullest_limit_text(resource::threads, resource::address_space);
    return "cannot start a thread: " +
           (text.empty() ? std::generic_category().message(EAGAIN) : text);
}

bool is_shortage(std::string_view reason) {
    return has_shortage_text(reason) || reason.contains(out_of_memory) ||
           blames_descriptors(reason);
}

std::string explain_shortage(std::string reason) {
    if (has_shortage_text(reason)) return reason;
    if (blames_descriptors(reason)) return reason + "; " + shortage_text(descriptor_limit());
    if (!reason.contains(out_of_memory)) return reason;
    const auto text = fullest_limit_text(resource::address_space, resource::address_space);
    return reason + "; " + (text.empty() ? "the system refused an allocation of memory" : text);
}

std::string exception_text(const std::exception& thrown) {
    if (has_shortage_text(thrown.what())) return thrown.what();
    return std::string("unexpected exception: ") + thrown.what();
}

}  // namespace weir::connect::limits
