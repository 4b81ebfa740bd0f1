#include "connect/configs/remote_mounts.hpp"

#include <algorithm>

#include "base/text/lists.hpp"

namespace weir::connect::configs {
namespace {

bool is_remote_type(std::string_view type) {
    constexpr std::string_view types = "nfs nfs4 cifs smb3 ceph 9p lustre afs autofs fuse";
    return std::ranges::count(base::split(types, ' '), type.substr(0, type.find('.'))) > 0;
}

}  // namespace

remote_mounts::remote_mounts(std::string_view table, const std::vector<std::string>& used) {
    for (const auto line : base::split(table, '\n')) {
        const auto fields = base::split(line, ' ');
        if (fields.size() < 3) continue;
        std::string directory(fields[1]);
        if (!directory.ends_with('/')) directory += '/';
        mounts_.push_back({std::move(directory), is_remote_type(fields[2])});
    }
    for (const auto& each : used) {
        if (const auto index = index_of(each); index < mounts_.size())
            mounts_[index].is_remote = false;
    }
}

// The innermost mount decides, and of two on one directory the later one.
std::size_t remote_mounts::index_of(std::string_view path) const {
    const auto name = std::string(path) + '/';
    auto found = mounts_.size();
    std::size_t longest = 0;
    for (std::size_t index = 0; index < mounts_.size(); ++index) {
        const auto& directory = mounts_[index].directory;
        if (directory.size() < longest || !name.starts_with(directory)) continue;
        longest = directory.size();
        found = index;
    }
    return found;
}

bool remote_mounts::holds(std::string_view path) const {
    const auto index = index_of(path);
    return index < mounts_.size() && mounts_[index].is_remote;
}

}  // namespace weir::connect::configs
