// simulated_disk: a machine in memory, for both sides: files.hpp for who writes logs, and in place
// of connectors/file/source/disk.cpp for who reads them. As on ext4 the lowest free inode is used
// next, and times are those of a clock that ticks every few milliseconds.
#include <algorithm>
#include <cerrno>
#include <cstring>
#include <deque>
#include <map>
#include <memory>
#include <set>

#include "base/prng.hpp"
#include "connectors/file/source/disk.hpp"
#include "connectors/file/source/watcher.hpp"
#include "tests/support/tier.hpp"
#include "tests/unit/connectors/file/files.hpp"

namespace weir {
namespace {

namespace fs = std::filesystem;

struct node {
    std::uint64_t inode = 0;
    std::int64_t born_ns = 0;
    std::int64_t modified_ns = 0;
    std::int64_t changed_ns = 0;
    std::string bytes;
    bool linked = true;
};

struct change {
    std::string name;
    bool modified = false;
    bool permitted = false;

    bool operator==(const change&) const = default;
};

struct machine {
    std::set<std::uint64_t> inodes;                      // in use; the last files give theirs back
    std::map<std::string, std::shared_ptr<node>> names;  // by path
    std::set<std::string> directories;
    std::map<int, std::shared_ptr<node>> open;
    std::map<int, std::deque<change>> watchers;
    std::int64_t now_ns = 0;
    std::int64_t tick_ns = 1;
    int next_descriptor = 1000;
    std::size_t descriptors_max = 1000;
    base::prng random{0};

    std::int64_t file_time() const { return now_ns / tick_ns * tick_ns; }

    std::shared_ptr<node> find(const std::string& path) const {
        constexpr std::string_view by_number = "/proc/self/fd/";
        if (path.starts_with(by_number)) {
            const auto at = open.find(std::stoi(path.substr(by_number.size())));
            return at == open.end() ? nullptr : at->second;
        }
        const auto at = names.find(path);
        return at == names.end() ? nullptr : at->second;
    }
    // What happens takes some microseconds.
    void tell(const std::string& path, bool modified, bool permitted = false) {
        now_ns += 1000 + static_cast<std::int64_t>(random.below(20'000));
        const change what{fs::path(path).filename().string(), modified, permitted};
        for (auto& [number, changes] : watchers) {
            if (changes.empty() || !(changes.back() == what)) changes.push_back(what);
        }
    }
    node& make(const std::string& path) {
        directories.insert(fs::path(path).parent_path().string());
        auto& at = names[path];
        if (at) return *at;
        std::uint64_t inode = 12;
        while (inodes.contains(inode))
            ++inode;
        inodes.insert(inode);
        const auto free = [this](node* gone) {
            inodes.erase(gone->inode);
            delete gone;
        };
        at = std::shared_ptr<node>(new node{.inode = inode,
                                            .born_ns = file_time(),
                                            .modified_ns = file_time(),
                                            .changed_ns = file_time()},
                                   free);
        auto& made = *at;
        tell(path, false);
        return made;
    }
    void write(const std::string& path, const std::string& content) {
        if (content.empty()) return;
        auto& file = *names.at(path);
        file.bytes += content;
        file.modified_ns = file.changed_ns = file_time();
        tell(path, true);
    }
    void cut(const std::string& path) {
        auto& file = *names.at(path);
        file.bytes.clear();
        file.modified_ns = file.changed_ns = file_time();
        tell(path, true);
    }
    void unlink(const std::string& path) {
        const auto at = names.find(path);
        if (at == names.end()) return;
        at->second->linked = false;
        names.erase(at);
        tell(path, false);
    }
};

machine& here() {
    static machine one;
    return one;
}

}  // namespace

namespace test {

void write_file(const fs::path& path, const std::string& content) {
    if (!here().make(path.string()).bytes.empty()) here().cut(path.string());
    here().write(path.string(), content);
}
void append(const fs::path& path, const std::string& content) {
    here().make(path.string());
    here().write(path.string(), content);
}
std::string read_file(const fs::path& path) {
    const auto file = here().find(path.string());
    return file ? file->bytes : std::string();
}
void rename_file(const fs::path& from, const fs::path& to) {
    const auto file = here().names.at(from.string());
    here().unlink(to.string());
    here().unlink(from.string());
    file->linked = true;
    file->changed_ns = here().file_time();
    here().names[to.string()] = file;
    here().tell(to.string(), false);
}
void remove_file(const fs::path& path) {
    here().unlink(path.string());
}
void truncate_file(const fs::path& path) {
    here().cut(path.string());
}
void keep_time(const fs::path& from, const fs::path& to) {
    auto& file = *here().names.at(to.string());
    file.modified_ns = here().names.at(from.string())->modified_ns;
    file.changed_ns = here().file_time();
    here().tell(to.string(), false, true);
}
std::vector<listed_file> list_files(const fs::path& directory) {
    std::vector<listed_file> out;
    for (const auto& [path, file] : here().names) {
        if (fs::path(path).parent_path() != fs::path(directory / "x").parent_path()) continue;
        out.push_back({.name = fs::path(path).filename().string(),
                       .inode = file->inode,
                       .size = file->bytes.size(),
                       .modified_ns = file->modified_ns,
                       .born_ns = file->born_ns});
    }
    return out;
}

void restart_machine(std::uint64_t seed) {
    constexpr std::int64_t ticks[] = {1, 1'000'000, 4'000'000, 10'000'000};
    auto& machine = here();
    machine.names.clear();
    machine.directories.clear();
    machine.random = base::prng(seed);
    machine.tick_ns = ticks[machine.random.below(4)];
    machine.next_descriptor = 1000;
    machine.descriptors_max = 1000;
    machine.now_ns = 1'700'000'000'123'456'789;
}
void let_pass(std::chrono::nanoseconds time) {
    here().now_ns += std::max<std::int64_t>(time.count(), 1000);
}
void limit_descriptors(std::size_t most) {
    here().descriptors_max = most;
}
bool has_own_time() {
    return true;
}
std::uint64_t histories_by_default() {
    return by_tier(20, 100);
}

}  // namespace test

namespace connectors::file {
namespace {

file_facts facts_of(const node& from) {
    return {.file = {.device = 1, .inode = from.inode, .born_ns = from.born_ns},
            .size = from.bytes.size(),
            .modified_ns = from.modified_ns,
            .changed_ns = from.changed_ns,
            .regular = true,
            .linked = from.linked};
}

}  // namespace

void descriptor::close() {
    here().open.erase(number_);
    here().watchers.erase(number_);
    number_ = -1;
}

std::optional<file_facts> facts_of(const std::string& path) {
    if (const auto file = here().find(path)) return facts_of(*file);
    if (!here().directories.contains(path)) return std::nullopt;
    return file_facts{.directory = true};
}
std::optional<file_facts> facts_of(const descriptor& open) {
    return facts_of(*here().open.at(open.number()));
}

std::string refusal_of(const std::string& path) {
    (void)path;
    return {};
}
std::string real_path(const std::string& path) {
    return path;
}

std::optional<std::string> link_target(const std::string& path) {
    (void)path;
    return std::nullopt;
}

std::optional<std::vector<std::string>> list_directory(const std::string& path, std::string& why) {
    (void)why;
    std::vector<std::string> out;
    for (const auto& each : test::list_files(path))
        out.push_back(each.name);
    return out;
}

bool is_short_of_descriptors(connect::limits::priority rank) {
    const std::size_t reserve = rank == connect::limits::priority::running ? 2 : 4;
    return here().open.size() + reserve >= here().descriptors_max;
}

descriptor open_file(const std::string& path, std::string& why) {
    if (here().open.size() >= here().descriptors_max) {
        why = "cannot open " + path + ": " + std::strerror(EMFILE);
        return {};
    }
    const auto file = here().find(path);
    if (!file) {
        why = "cannot open " + path;
        return {};
    }
    const auto number = here().next_descriptor++;
    here().open[number] = file;
    return descriptor(number);
}

std::int64_t read_at(const descriptor& from, std::uint64_t offset, char* into, std::size_t size) {
    const auto& bytes = here().open.at(from.number())->bytes;
    if (offset >= bytes.size()) return 0;
    const auto count = std::min<std::size_t>(size, bytes.size() - offset);
    bytes.copy(into, count, offset);
    return static_cast<std::int64_t>(count);
}

std::uint64_t next_data(const descriptor& from, std::uint64_t offset) {
    (void)from;
    return offset;
}

std::string path_of(const descriptor& open) {
    return "/proc/self/fd/" + std::to_string(open.number());
}
std::string host_name() {
    return "simulated";
}
std::int64_t file_clock_ns() {
    return here().file_time();
}
steady_time steady_now() {
    return steady_time(std::chrono::nanoseconds(++here().now_ns));
}
std::uint64_t draw_number() {
    return here().random.next();
}

struct watcher::inbox {
    name_filter names;
};
watcher::~watcher() = default;
watcher::watcher() : events_(here().next_descriptor++), inbox_(std::make_unique<inbox>()) {
    here().watchers[events_.number()];
}
int watcher::watch(const std::string& path, bool directory) {
    (void)path;
    return directory ? 1 : -1;
}
void watcher::unwatch(int number) {
    (void)number;
}
void watcher::drain(const std::function<void(const notice&)>& use) {
    for (const auto& each : std::exchange(here().watchers.at(events_.number()), {})) {
        if (!inbox_->names.passes(each.name)) continue;
        use({.watch = 1,
             .name = each.name,
             .modified = each.modified,
             .permitted = each.permitted});
    }
}
void watcher::wait(std::chrono::nanoseconds longest) {
    if (here().watchers.at(events_.number()).empty()) test::let_pass(longest);
}
void watcher::wake() {}
void watcher::set_filter(const name_filter& names) {
    inbox_->names = names;
}

}  // namespace connectors::file
}  // namespace weir
