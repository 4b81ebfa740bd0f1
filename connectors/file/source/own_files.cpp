#include "connectors/file/source/own_files.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "connectors/file/source/disk.hpp"
#include "connectors/file/source/family.hpp"
#include "connectors/file/source/glob.hpp"

namespace weir::connectors::file {
namespace {

constexpr std::string_view number = "[0-9]*";
constexpr std::string_view in_progress = ".inprogress";
constexpr std::string_view index_directory = "/.weir/";

// ".NAME.inprogress" is NAME in the making.
std::string finished_name(std::string_view name) {
    if (!name.starts_with('.') || !name.ends_with(in_progress)) return std::string(name);
    return std::string(name.substr(1, name.size() - 1 - in_progress.size()));
}

}  // namespace

bool is_as(std::string_view pattern, std::string_view path) {
    while (!pattern.empty()) {
        const bool any = pattern.starts_with("**");
        const bool digits = pattern.starts_with(number);
        if (!any && !digits && pattern[0] != '*') {
            if (path.empty() || (pattern[0] != path[0] && pattern[0] != '?')) return false;
            pattern.remove_prefix(1);
            path.remove_prefix(1);
            continue;
        }
        pattern.remove_prefix(any ? 2 : digits ? number.size() : 1);
        if (digits) {
            if (path.empty() || !base::is_digit(path[0])) return false;
            path.remove_prefix(1);
        }
        for (;; path.remove_prefix(1)) {
            if (is_as(pattern, path)) return true;
            if (path.empty() || (digits && !base::is_digit(path[0])) || (!any && path[0] == '/'))
                return false;
        }
    }
    return path.empty();
}

own_files::own_files(const std::vector<std::string>& patterns) {
    for (const auto& each : patterns) {
        if (each.empty()) continue;
        const auto wild = std::min(each.find_first_of("*?["), each.size());
        const auto slash = each.rfind('/', wild == 0 ? 0 : wild - 1);
        const bool has_directory = slash != each.npos && slash < wild;
        all_.push_back(
            {.given = each,
             .directory = has_directory ? each.substr(0, std::max<std::size_t>(slash, 1)) : ".",
             .rest = has_directory ? each.substr(slash + 1) : each});
    }
}

void own_files::forget_directories() {
    for (auto& each : all_)
        each.real.clear();
}

const std::string& own_files::own::real_directory() const {
    if (real.empty()) real = real_path(directory);
    if (!real.ends_with('/')) real += '/';
    return real;
}

bool own_files::own::fits_name(std::string_view name) const {
    return rest.contains("**") || is_as(name_of(rest), finished_name(name)) ||
           (!has_wildcard(rest) && is_rotated_name(name, rest));
}

std::string_view own_files::writer_of(std::string_view real_path) const {
    // The index of a sink is beside its files.
    const auto index = real_path.find(index_directory);
    for (const auto& each : all_) {
        if (index == real_path.npos && !each.fits_name(name_of(real_path))) continue;
        const auto& fixed = each.real_directory();
        if (index != real_path.npos && fixed.starts_with(real_path.substr(0, index + 1)))
            return each.given;
        if (!real_path.starts_with(fixed)) continue;
        const auto below = real_path.substr(fixed.size());
        const auto directory = directory_of(below);
        if (is_as(each.rest, join_path(directory, finished_name(name_of(below)))))
            return each.given;
        // Weir's log is rotated as others are.
        if (directory == "." && !has_wildcard(each.rest) && is_rotated_name(below, each.rest))
            return each.given;
    }
    return {};
}

std::string own_files::what_is(std::string_view pattern) {
    if (pattern.ends_with("/**")) return "it is in Weir's data directory";
    const auto real = real_path(std::string(pattern));
    if (real == real_path("/proc/self/fd/1") || real == real_path("/proc/self/fd/2"))
        return "it is Weir's own log";
    return "it is the output of a sink, " + std::string(pattern);
}

bool own_files::has_all_of(std::string_view real_directory) const {
    return std::ranges::any_of(all_, [&](const own& each) {
        if (each.rest != "**") return false;
        const auto whole = std::string(real_directory) + "/";
        return whole.starts_with(each.real_directory());
    });
}

}  // namespace weir::connectors::file
