#include "connectors/file/source/missing.hpp"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "connectors/file/source/disk.hpp"

namespace weir::connectors::file {
namespace {

constexpr std::size_t directories_max = 500;

bool is_directory(const std::string& path) {
    const auto facts = facts_of(path);
    return facts && facts->directory;
}

// Calls use(path, facts) for what is below the root and may be of the pattern, until it
// returns true.
template <class Use>
bool any_below(const glob& pattern, const Use& use) {
    std::vector<std::string> directories = {pattern.root()};
    for (std::size_t at = 0; at < directories.size(); ++at) {
        if (at == directories_max) return true;
        std::string ignored;
        const auto names = list_directory(directories[at], ignored);
        if (!names) continue;
        const auto above = directories[at];
        for (const auto& name : *names) {
            const auto path = join_path(above, name);
            const auto facts = facts_of(path);
            if (!facts) continue;
            if (use(path, *facts)) return true;
            if (facts->directory && !facts->link && pattern.depth() != 0 &&
                pattern.may_match_below(path))
                directories.push_back(path);
        }
    }
    return false;
}

}  // namespace

bool has_file(const glob& pattern) {
    return any_below(pattern, [&](const std::string& path, const file_facts& facts) {
        return facts.regular && pattern.matches(path);
    });
}

void visit_files(const glob& pattern,
                 const std::function<void(const std::string&, std::uint64_t)>& visit) {
    any_below(pattern, [&](const std::string& path, const file_facts& facts) {
        if (facts.regular && pattern.matches(path)) visit(path, facts.size);
        return false;
    });
}

std::string why_missing(std::span<const glob> patterns) {
    if (patterns.empty()) return "the pattern is empty";
    const auto& first = patterns.front();
    const auto& text = first.pattern();
    if (is_directory(text))
        return "it is a directory; write " + join_path(text, "*") + " for its files, or " +
               join_path(text, "**") + " to include its subdirectories";
    auto root = first.root();
    std::string missing;
    while (root != "." && root != "/" && !facts_of(root)) {
        if (auto why = refusal_of(root); !why.empty()) return why;
        missing = root;
        root = directory_of(root);
    }
    if (!missing.empty()) return "there is no directory " + missing;
    if (!is_directory(root)) return root + " is a file, not a directory";
    std::string why;
    if (!list_directory(root, why)) return why;
    const auto matches = [&](bool directory) {
        return first.depth() >= 0 &&
               any_below(first, [&](const std::string& path, const file_facts& facts) {
                   return facts.directory == directory && first.matches(path);
               });
    };
    if (matches(true)) return "only directories match; write " + text + "/*";
    if (matches(false)) return "only pipes, sockets or devices match, and those are not read";
    return "no file name matches";
}

}  // namespace weir::connectors::file
