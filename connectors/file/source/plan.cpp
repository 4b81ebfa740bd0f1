// The source's part of `weir plan`. It has no hook `reset`, because its positions are all its
// state.
#include <algorithm>
#include <map>

#include "connectors/file/source/file_source.hpp"
#include "connectors/file/source/missing.hpp"

namespace weir::connectors::file {
namespace {

using file_sizes = std::map<std::string, std::uint64_t>;

file_sizes files_of(const settings_of_source& settings) {
    file_sizes out;
    for (const auto& pattern : settings.paths) {
        visit_files(glob(pattern), [&](const std::string& path, std::uint64_t size) {
            const auto excludes = [&](const std::string& each) {
                return each.contains('/') ? glob(each).matches(path)
                                          : name_matches(each, name_of(path));
            };
            if (std::ranges::any_of(settings.exclude, excludes)) return;
            if (settings.limits.path_refusal(path).empty()) out[path] = size;
        });
    }
    return out;
}

// "logs/a.log and 2 more files, about 12 KiB"
std::string summary_of(const file_sizes& files) {
    std::uint64_t bytes = 0;
    for (const auto& [path, size] : files)
        bytes += size;
    const auto others = files.size() - 1;
    return files.begin()->first + (others > 0 ? " and " + std::to_string(others) + " more" : "") +
           " (about " + std::to_string((bytes + 1023) >> 10) + " KiB)";
}

}  // namespace

sdk::outcome file_source::plan(const sdk::host&, const sdk::change& change) {
    if (!change.now()) {
        change.report(WEIR_EFFECT_LEFTOVER, "its topic and its positions stay",
                      "to rename the source instead, set `was`");
        return sdk::ok();
    }
    const auto settings = read_settings(*change.now());
    const auto positions =
        change.is_reset() ? std::span<const weir_position>() : change.positions();
    std::vector<position> known;
    std::vector<watch_mark> marks;
    if (const auto read = read_start(settings, positions, known, marks); !read.is_ok()) {
        change.report(WEIR_EFFECT_REFUSAL, read.reason);
        return sdk::ok();
    }
    auto files = files_of(settings);
    if (change.is_reset()) {
        change.report(WEIR_EFFECT_LEFTOVER, "the lines that it has delivered stay in the topic",
                      "to have each line once, delete the topic first");
    } else if (change.before()) {
        auto dropped = files_of(read_settings(*change.before()));
        std::erase_if(dropped, [&](const auto& each) { return files.erase(each.first) > 0; });
        if (!dropped.empty())
            change.report(WEIR_EFFECT_LOSS, "it no longer follows " + summary_of(dropped));
    } else if (!positions.empty()) {
        change.report(
            WEIR_EFFECT_LEFTOVER, "it continues at the positions that are stored under its name",
            "to read from the start instead, run `weir reset " + change.now()->component() + "`");
        return sdk::ok();
    }
    if (files.empty()) return sdk::ok();
    if (settings.from_end && positions.empty()) {
        change.report(WEIR_EFFECT_LOSS,
                      "read_from = \"end\" skips the lines of " + summary_of(files));
    } else if (!settings.from_end) {
        change.report(WEIR_EFFECT_LOAD, "it reads " + summary_of(files));
    }
    return sdk::ok();
}

}  // namespace weir::connectors::file
