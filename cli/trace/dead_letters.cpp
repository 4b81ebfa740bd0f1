// Searches a component's dead letter topic for the traced records.
#include <algorithm>

#include "base/text/numbers.hpp"
#include "cli/pipeline_tools/dlq.hpp"
#include "cli/trace/steps.hpp"

namespace weir::cli::trace {
namespace {

bool may_be_rejected(const traced_record* record) {
    const auto& current = record->steps.back();
    return current.is_past && current.status != step_status::written &&
           current.status != step_status::dead_letter;
}

// A recreated topic repeats its offsets, so the content must agree too. A dead letter may be cut.
bool is_copy_of(const message& letter, const connect::data::topic_record& record) {
    const base::bytes_view none;
    return record.key.value_or("").starts_with(base::as_text(letter.key.value_or(none))) &&
           record.value.value_or("").starts_with(base::as_text(letter.value.value_or(none)));
}

}  // namespace

void find_dead_letters(trace_context& context, const stage& reader, const record_batch& records) {
    const auto& topic = reader.component.errors.dead_letter_topic;
    if (topic.empty() || std::ranges::none_of(records, may_be_rejected)) return;
    const auto scanned = context.source.scan(topic, 0, [&](const message& record) {
        const auto letter = pipeline_tools::letter_of(record);
        if (letter.field("connector.name") != reader.component.name) return;
        if (letter.field("topic") != records.front()->stored.topic) return;
        const auto partition = base::parse_number<std::int64_t>(letter.field("partition"));
        const auto offset = base::parse_number<std::int64_t>(letter.field("offset"));
        for (auto* each : records) {
            if (each->stored.partition != partition || each->stored.offset != offset) continue;
            if (!may_be_rejected(each) || !is_copy_of(record, each->stored)) continue;
            auto& current = each->steps.back();
            current.set(step_status::dead_letter, letter.field("exception.message"));
            current.records.clear();
            if (context.left.is_spent()) continue;
            current.records.push_back(std::make_unique<traced_record>(record, context.source));
            context.left.spend(current.records.back()->bytes.size());
        }
    });
    // The topic is created with its first record.
    if (scanned.is_missing) return;
    auto doubt = scanned.problem;
    if (doubt.empty() && (scanned.has_lost_records || scanned.is_compacted))
        doubt = topic + " no longer has all its records";
    for (auto* each : records) {
        auto& current = each->steps.back();
        const bool is_accepted =
            current.status == step_status::delivered || current.status == step_status::consumed;
        if (is_accepted && !doubt.empty())
            current.set(step_status::passed, "a dead letter cannot be ruled out: " + doubt);
    }
}

}  // namespace weir::cli::trace
