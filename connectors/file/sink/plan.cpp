// The sink's part of `weir plan`. It has no hook `reset`: finished files belong to their readers,
// and set_offsets() rewinds the indexes.
#include "connectors/file/sink/file_sink.hpp"

namespace weir::connectors::file::sink {

sdk::outcome file_sink::plan(const sdk::host&, const sdk::change& change) {
    const auto before = change.before();
    const auto now = change.now();
    std::vector<finding> wrong;
    const bool appends = now && !read_options(*now, wrong).path.has_offset();
    for (const auto& [option, reason] : wrong)
        change.report(WEIR_EFFECT_REFUSAL, std::string(option).append(": ").append(reason));
    if (!before || !wrong.empty()) return sdk::ok();
    const auto files = "the files at " + before->text("path");
    if (!now) {
        change.report(WEIR_EFFECT_LEFTOVER, files + " stay", "delete them when nothing reads them");
        return sdk::ok();
    }
    const auto has_other = [&](std::string_view option) {
        return before->text(option) != now->text(option);
    };
    const auto reset = "run `weir reset " + now->component() + "`";
    if (change.is_reset()) {
        change.report(WEIR_EFFECT_LEFTOVER, files + " stay, so their records are written twice",
                      "move or delete them first");
    } else if (has_other("path") || has_other("s3.endpoint")) {
        change.report(WEIR_EFFECT_LEFTOVER,
                      files + " stay, and the new path gets only later records",
                      "to write the earlier ones there too, afterwards " + reset);
    } else if (appends && before->list("columns") != now->list("columns")) {
        change.report(WEIR_EFFECT_LEFTOVER,
                      files + " keep their columns, and the sink waits if the new ones do not fit",
                      "move those files away");
    } else if (has_other("format") || has_other("schema") || has_other("numeric") ||
               before->list("fields") != now->list("fields") ||
               before->list("columns") != now->list("columns")) {
        change.report(WEIR_EFFECT_LEFTOVER, files + " keep their format and columns",
                      "to write them again, afterwards delete them and " + reset);
    }
    const auto keep = now->integer("keep");
    if (keep > 0 && (before->integer("keep") == 0 || before->integer("keep") > keep)) {
        change.report(WEIR_EFFECT_LOSS, "all but the newest " + std::to_string(keep) +
                                            " finished files of each partition are deleted");
    }
    return sdk::ok();
}

}  // namespace weir::connectors::file::sink
