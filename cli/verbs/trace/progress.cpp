// Decides from committed offsets whether a component has reached a record.
#include <fmt/format.h>

#include <algorithm>

#include "cli/verbs/trace/steps.hpp"
#include "connect/worker/core/commit_mark.hpp"

namespace weir::cli::trace {
namespace {

std::string waiting_reason(const stage& reader, std::int64_t committed) {
    auto out = committed < 0 ? "it has committed no offset in this partition yet"
                             : fmt::format("its next offset is {}", committed);
    if (const auto trouble = reader.trouble(); !trouble.empty())
        out.append(", and it ").append(trouble);
    return out;
}

}  // namespace

void check_progress(trace_context& context, const stage& reader, const record_batch& records) {
    std::vector<group_offset> offsets;
    const auto offset_of = [&](const traced_record* record) {
        return std::ranges::find(offsets, record->stored.partition, &group_offset::partition);
    };
    for (const auto* each : records) {
        if (offset_of(each) != offsets.end()) continue;
        offsets.push_back({std::string(each->stored.topic), each->stored.partition, -1, {}});
    }
    const auto problem = context.source.read_offsets(reader.component.group, offsets);
    for (auto* each : records) {
        auto& current = each->steps.back();
        const auto committed = offset_of(each)->offset;
        if (!problem.empty()) {
            current.detail = "its offsets cannot be read: " + problem;
        } else if (committed > each->stored.offset) {
            current.is_past = true;
            const auto mark =
                connect::worker::core::read_mark(offset_of(each)->metadata, committed);
            current.may_be_skipped = each->stored.offset < mark.delivered_from;
            current.may_have_letter = each->stored.offset < mark.rejected_below;
        } else if (committed < 0 && may_start_late(reader)) {
            current.detail = "it may start after this record; " + waiting_reason(reader, committed);
        } else {
            current.set(step_status::waiting, waiting_reason(reader, committed));
        }
    }
}

void set_failure(step& current, std::string_view reason) {
    const auto& reader = *current.reader;
    if (reader.has_secrets) reason = "the reason is hidden, because it may quote a secret";
    if (!current.is_past) {
        if (current.detail.contains(reason)) return;
        current.detail += "; ";
    } else {
        current.set(skips_without_dlq(reader) ? step_status::skipped : step_status::unknown, "");
    }
    current.detail.append("its current configuration fails for this record: ").append(reason);
}

}  // namespace weir::cli::trace
