// confinement: the files and environment variables that a connector created by REST may use.
//
// The host passes the limits as list settings, which a component of a pipeline file lacks.
// It checks the options that name files when it loads the connector. A connector that finds or
// makes further paths while it runs must check each of them before use.
#pragma once

#include <algorithm>
#include <array>
#include <climits>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "connect/sdk/settings.hpp"

namespace weir::sdk {

// The absolute path without links, also of a file that does not exist yet. Empty if that is
// unknown, as after a loop of links or a ".." below a missing directory.
[[gnu::cold, gnu::noinline]] inline std::string resolved_path(std::string path) {
    if (path.size() >= PATH_MAX || path.find('\0') != path.npos) return {};
    std::string missing;
    std::array<char, PATH_MAX> real{};
    for (int links_left = 40; ::realpath(path.c_str(), real.data()) == nullptr;) {
        if (path == "." || path == "/") return {};
        std::error_code error;
        const std::string target = std::filesystem::read_symlink(path, error);
        const auto name = path.substr(path.rfind('/') + 1);
        path.resize(path.size() - name.size());
        if (!error) {
            // Writing through a dangling link creates its target.
            if (links_left-- == 0) return {};
            if (target.starts_with('/')) path.clear();
            path += target;
            continue;
        }
        if (name == "..") return {};
        if (!name.empty() && name != ".") missing.insert(0, name).insert(0, "/");
        if (path.size() > 1) path.pop_back();
        if (path.empty()) path = ".";
    }
    return real[1] == '\0' && !missing.empty() ? missing : missing.insert(0, real.data());
}

struct confinement {
    static constexpr const char* paths_setting = "node.rest_paths";
    static constexpr const char* own_paths_setting = "node.own_paths";
    static constexpr const char* trust_paths_setting = "node.trust_paths";
    static constexpr const char* variables_setting = "node.rest_env";

    bool applies = false;  // false: everything is allowed
    // Of the entries of these three lists that contain a file, the innermost decides.
    std::vector<std::string> paths = {};  // resolved
    // The node's data, log, configuration, plugins, keys and passwords. Each check follows their
    // links again, because a renewed key is usually a link to a new file. DIRECTORY/* stands for
    // the targets of the links in that directory.
    std::vector<std::string> own_paths = {};
    std::vector<std::string> variables = {};    // names, or prefixes followed by *
    std::vector<std::string> trust_paths = {};  // the node's certificates and authorities

    static confinement of(const settings& given) {
        return {given.has(paths_setting), given.list(paths_setting), given.list(own_paths_setting),
                given.list(variables_setting), given.list(trust_paths_setting)};
    }

    // Why the connector may not use the file or directory; empty if it may. The text does not
    // reveal whether the file exists or where a link leads.
    [[gnu::cold, gnu::noinline]] std::string path_refusal(const std::string& path) const {
        return refusal(path, true);
    }
    // The same for a file that only verifies a server, and may be shared with the node.
    [[gnu::cold, gnu::noinline]] std::string authority_refusal(const std::string& path) const {
        return refusal(path, false);
    }

    bool allows_variable(std::string_view name) const {
        for (const std::string_view each : variables) {
            if (each == name) return true;
            if (each.ends_with('*') && name.starts_with(each.substr(0, each.size() - 1)))
                return true;
        }
        return !applies;
    }

  private:
    // A renewed key is written before the link moves to it, and the old one is removed later or
    // never. So a file counts as `own` if its path differs from the present target only in a name
    // that a link has supplied: in a directory (..data of Kubernetes), or in the digits of a file.
    static bool is_version_of(const std::string& own, const std::filesystem::path& real) {
        std::error_code error;
        const std::filesystem::path written = own;
        if (written.filename() != real.filename() && !is_symlink(written, error)) return false;
        const std::filesystem::path target = resolved_path(own);
        auto [left, right] = std::ranges::mismatch(target, real);
        if (left == target.end() || right == real.end()) return false;
        if (std::ranges::count(written, *left) > 0) return false;
        std::array<std::string, 2> names = {*left++, *right++};
        if (left != target.end()) return std::equal(left, target.end(), right, real.end());
        for (auto& each : names)
            std::erase_if(each,
                          [](char letter) { return std::strchr("0123456789", letter) != nullptr; });
        return right == real.end() && names[0] == names[1];
    }

    static std::vector<std::string> expanded(const std::vector<std::string>& all) {
        auto out = all;
        for (const auto& each : all) {
            if (!each.ends_with("/*")) continue;
            std::error_code error;
            std::filesystem::directory_iterator at(each.substr(0, each.size() - 1), error);
            for (; !error && at != std::filesystem::directory_iterator(); at.increment(error)) {
                std::error_code no_link;
                auto target = read_symlink(at->path(), no_link);
                if (!no_link) out.push_back(std::move(target));
            }
        }
        return out;
    }

    std::string refusal(const std::string& path, bool includes_trusted) const {
        if (!applies) return {};
        const auto real = resolved_path(path);
        const auto allowed = longest_above(paths, real);
        if (allowed == 0) {
            return path +
                   " is outside the directories that a connector created by REST may use (after "
                   "following links); add its directory to [node] rest_paths";
        }
        std::error_code error;
        const bool is_there = std::filesystem::exists(real, error);
        const auto covers = [&](const std::string& own) {
            const auto status = std::filesystem::status(own, error);
            // Comparing inodes also finds hard links and bind mounts.
            if (is_regular_file(status))
                return std::filesystem::equivalent(own, real, error) || is_version_of(own, real);
            if (is_there && !exists(status)) return false;
            return longest_above({resolved_path(own)}, real) >= allowed;
        };
        if (std::ranges::none_of(expanded(own_paths), covers) &&
            (!includes_trusted || std::ranges::none_of(expanded(trust_paths), covers)))
            return {};
        return path +
               " is one of Weir's own files, which a connector created by REST may not use; "
               "choose another directory";
    }

    static std::size_t longest_above(const std::vector<std::string>& all, const std::string& real) {
        std::size_t longest = 0;
        for (const auto& each : all) {
            if (each.size() <= longest || !real.starts_with(each)) continue;
            if (each == "/" || real == each || real[each.size()] == '/') longest = each.size();
        }
        return longest;
    }
};

}  // namespace weir::sdk
