// Runs a transform's SQL on the traced records again, to learn which results to search for.
#include <algorithm>

#include "base/text/glob.hpp"
#include "cli/verbs/trace/key_query.hpp"
#include "cli/verbs/trace/result_search.hpp"
#include "connect/converters/avro_input.hpp"
#include "connect/data/result_writer.hpp"
#include "transforms/views/view_transform.hpp"

namespace weir::cli::trace {
namespace {

namespace converters = connect::converters;
namespace data = connect::data;

// Writes an Avro result as topic_source::decode() shows it, so no schema is registered.
class decoded_writer final : public data::result_writer {
  public:
    std::expected<std::string_view, data::stream_error> write(std::string_view, bool is_key,
                                                              const data::value& typed,
                                                              data::arena& memory) override {
        converters::json_writer writer(is_key ? converters::json_rules{.keeps_names = true}
                                              : converters::readable_json);
        return converters::plain_text_of(typed, writer, memory);
    }
};

bool is_same_result(const data::topic_record& left, const data::topic_record& right) {
    return left.topic == right.topic && left.key == right.key && left.value == right.value &&
           left.timestamp_ms == right.timestamp_ms;
}

void set_expected_status(const traced_record& input, std::span<const data::topic_record> results,
                         step& current) {
    if (results.empty()) {
        return current.set(step_status::dropped, input.value
                                                     ? "its current SQL filters out this record"
                                                     : "the tombstone yields no further result");
    }
    const bool is_delete =
        !input.value || member_text(without_schema(*input.value), "op") == "\"d\"";
    const bool removes = !is_delete && !results.back().value;
    current.set(step_status::written, removes ? "the row is removed from its output" : "");
}

class sql_rerun {
  public:
    sql_rerun(trace_context& context, data::stream_transform& sql) : context_(context), sql_(sql) {}

    void add(traced_record& input) {
        auto& current = input.steps.back();
        if (std::cmp_greater(memory_.used_bytes(), context_.left.bytes)) return give_up(current);
        // The transform ran between the record's time and now.
        const auto now_ms = context_.request.now_ms;
        const auto then_ms = std::max<std::int64_t>(std::min(input.order_ms, now_ms - 1), 0);
        std::vector<data::topic_record> results;
        std::vector<data::topic_record> later;
        const auto done = sql_.apply(input.stored, then_ms * 1000, memory_, results);
        (void)sql_.apply(input.stored, now_ms * 1000, memory_, later);  // an error leaves it empty
        const bool is_volatile = !std::ranges::equal(results, later, is_same_result);
        if (results.empty()) results.swap(later);
        if (std::cmp_greater(sought_.size() + results.size(), context_.left.items))
            return give_up(current);
        if (!done) {
            set_failure(current, done.error().problem.reason);
            if (current.is_past && done.error().is_of_statement)
                current.status = step_status::unknown;
        } else if (current.is_past) {
            set_expected_status(input, results, current);
        }
        for (const auto& each : results)
            sought_.push_back({.owner = &current, .record = each, .is_volatile = is_volatile});
        if (results.empty()) expect_nothing(input);
    }

    void search() { find_results(context_, sought_); }

  private:
    static void give_up(step& current) {
        if (current.is_past) current.detail = "its results exceed the size limit of a trace";
    }

    // Earlier SQL may have passed the record.
    void expect_nothing(traced_record& input) {
        auto& current = input.steps.back();
        for (const auto& route : current.reader->component.routes) {
            if (route.to.empty() || !base::glob_matches(route.from, input.stored.topic)) continue;
            const data::topic_record absent{
                .topic = route.to, .timestamp_ms = input.stored.timestamp_ms, .key = input.key};
            sought_.push_back({.owner = &current, .record = absent, .is_unexpected = true});
        }
    }

    trace_context& context_;
    data::stream_transform& sql_;
    data::arena memory_;
    std::vector<sought_result> sought_;
};

void set_past_steps(const record_batch& records, step_status status, std::string_view detail) {
    for (auto* each : records) {
        if (each->steps.back().is_past) each->steps.back().set(status, detail);
    }
}

}  // namespace

void follow_sql(trace_context& context, const stage& reader, const record_batch& records) {
    if (reader.component.is_stateful) {
        if (may_start_late(reader))
            return set_past_steps(records, step_status::passed,
                                  "it may have started after this record");
        if (skips_without_dlq(reader))
            return set_past_steps(records, step_status::passed, "it skips bad rows and has no dlq");
        // It holds back all results while a row cannot be computed.
        if (!reader.problem.empty())
            return set_past_steps(records, step_status::passed, "it " + reader.trouble());
        return set_past_steps(records, step_status::consumed,
                              "its results combine records and cannot be linked to this one");
    }
    decoded_writer writer;
    auto definition = reader.component.stream;
    definition.registries = context.source.registries;
    definition.writer = &writer;
    const auto sql = transforms::views::make_transform(definition);
    if (!sql) return set_past_steps(records, step_status::unknown, "its SQL is invalid");
    (*sql)->start_batch();
    sql_rerun rerun(context, **sql);
    for (auto* each : records)
        rerun.add(*each);
    rerun.search();
}

}  // namespace weir::cli::trace
