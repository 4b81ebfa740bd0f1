// remote_mounts: the network file systems of this machine. Every access to one of them hangs while
// its server is away. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir::connect::configs {

class remote_mounts {
  public:
    // `table` is in the format of /proc/self/mounts. A file system that holds one of the
    // directories `used` is left out, because their users depend on it anyway.
    remote_mounts(std::string_view table, const std::vector<std::string>& used);

    // Compares names only; it follows no link.
    bool holds(std::string_view path) const;

  private:
    struct mount {
        std::string directory;
        bool is_remote = false;
    };

    std::size_t index_of(std::string_view path) const;

    std::vector<mount> mounts_;
};

}  // namespace weir::connect::configs
