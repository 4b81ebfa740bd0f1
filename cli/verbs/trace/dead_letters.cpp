// Searches a component's dead letter topic for the traced records.
#include <algorithm>

#include "base/text/numbers.hpp"
#include "cli/verbs/dlq/dlq.hpp"
#include "cli/verbs/trace/key_query.hpp"
#include "cli/verbs/trace/steps.hpp"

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

void attach_letter(trace_context& context, const message& letter, std::string_view reason,
                   step& current) {
    current.set(step_status::dead_letter, reason);
    current.records.clear();
    if (context.left.is_spent()) return;
    current.records.push_back(std::make_unique<traced_record>(letter, context.source));
    context.left.spend(current.records.back()->bytes.size());
}

// A stateful transform rejects a row, not an offset, and reports only when the error appears.
void attach_row_letter(trace_context& context, const message& letter, std::string_view reason,
                       const record_batch& records) {
    key_query row(base::as_text(letter.key.value_or(base::bytes_view())));
    step* latest = nullptr;
    for (auto* each : records) {
        auto& current = each->steps.back();
        if (!current.is_past || !each->value || !row.matches(each->key.value_or(""))) continue;
        if (each->stored.timestamp_ms <= letter.timestamp_ms) {
            latest = &current;
        } else if (may_be_rejected(each)) {
            current.set(step_status::passed, "the row has a dead letter and may still be left out");
        }
    }
    if (latest == nullptr) return;
    attach_letter(context, letter, reason, *latest);
    latest->detail += "; caused by this or an earlier change";
}

}  // namespace

void find_dead_letters(trace_context& context, const stage& reader, const record_batch& records) {
    const auto& topic = reader.component.errors.dead_letter_topic;
    if (topic.empty() || std::ranges::none_of(records, may_be_rejected)) return;
    bool has_failed_rows = false;
    bool has_letters = false;
    const auto scanned = context.source.scan(topic, 0, [&](const message& record) {
        const auto letter = verbs::letter_of(record);
        if (letter.field("connector.name") != reader.component.name) return;
        has_letters = true;
        const auto reason = letter.field("exception.message");
        const bool is_of_topic = letter.field("topic") == records.front()->stored.topic;
        // The failed row may be a group or a join, whose key is not that of a record.
        has_failed_rows |= letter.is_of_row();
        if (!is_of_topic) return;
        if (letter.is_of_row()) return attach_row_letter(context, record, reason, records);
        const auto partition = base::parse_number<std::int64_t>(letter.field("partition"));
        const auto offset = base::parse_number<std::int64_t>(letter.field("offset"));
        for (auto* each : records) {
            if (each->stored.partition != partition || each->stored.offset != offset) continue;
            if (may_be_rejected(each) && is_copy_of(record, each->stored))
                attach_letter(context, record, reason, each->steps.back());
        }
    });
    // The topic is created with its first record.
    auto doubt = scanned.is_missing ? std::string() : scanned.problem;
    if (doubt.empty() && (scanned.has_lost_records || scanned.is_compacted))
        doubt = topic + " no longer has all its records";
    if (has_failed_rows) doubt = topic + " has rows that could not be computed";
    for (auto* each : records) {
        auto& current = each->steps.back();
        const bool is_accepted =
            current.status == step_status::delivered || current.status == step_status::consumed;
        auto reason = doubt;
        if (reason.empty() && current.may_have_letter && !has_letters)
            reason = topic + " lacks the records that the sink has rejected";
        if (is_accepted && !reason.empty())
            current.set(step_status::passed, "a dead letter cannot be ruled out: " + reason);
    }
}

}  // namespace weir::cli::trace
