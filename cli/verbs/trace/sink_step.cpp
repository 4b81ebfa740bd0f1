// Works out what a sink did with a record.
#include "cli/verbs/local_steps.hpp"
#include "cli/verbs/trace/key_query.hpp"
#include "cli/verbs/trace/steps.hpp"

namespace weir::cli::trace {
namespace {

bool is_delete(std::string_view value) {
    const auto event = json::parse(without_schema(value));
    return event && (*event)["op"].string() == "d";
}

void set_delivery(step& current, const std::optional<std::string_view>& value) {
    if (may_start_late(*current.reader)) {
        current.set(step_status::passed,
                    "it may have started after this record, because of start or start_offsets");
    } else if (skips_without_dlq(*current.reader)) {
        current.set(step_status::passed,
                    "it skips bad records and has no dlq, so delivery cannot be confirmed");
    } else if (current.reader->only_updates) {
        current.set(step_status::passed, "insert.mode = update ignores rows that the target lacks");
    } else if (current.may_be_skipped) {
        current.set(step_status::passed,
                    "its offset was moved past this record, or it has skipped records since");
    } else if (current.may_have_letter &&
               current.reader->component.errors.dead_letter_topic.empty()) {
        current.set(step_status::passed, "it had a dlq then, and has rejected records");
    } else if (!value) {
        current.set(step_status::passed, "a sink may ignore tombstones");
    } else if (current.reader->ignores_deletes && is_delete(*value)) {
        current.set(step_status::passed, "delete.enabled = false ignores deletes");
    } else {
        current.set(step_status::delivered, "");
    }
}

}  // namespace

void follow_sink(trace_context& context, const stage& reader, const record_batch& records) {
    for (auto* each : records) {
        auto& current = each->steps.back();
        if (current.is_past) set_delivery(current, each->value);
        if (reader.component.smt.empty()) continue;
        connect::data::arena memory;
        const auto made =
            verbs::run_smt(reader.component, each->stored, context.source.registries.value, memory);
        if (!made.error.empty()) {
            set_failure(current, made.error);
            if (current.is_past && !made.is_bad_record) current.status = step_status::unknown;
        } else if (current.is_past && !made.record) {
            current.set(step_status::dropped, "its current smt drops this record");
        } else if (current.is_past && !reader.has_secrets && !context.left.is_spent()) {
            current.result = without_schema(made.record->value.value_or("null"));
            context.left.spend(current.result.size());
            if (made.record->topic != each->stored.topic && current.detail.empty())
                current.detail.append("its smt sets the topic ").append(made.record->topic);
        }
    }
}

}  // namespace weir::cli::trace
