// Searches the first topic for the key.
#include <algorithm>

#include "cli/client/text_form.hpp"
#include "cli/verbs/trace/key_query.hpp"
#include "cli/verbs/trace/steps.hpp"
#include "cli/verbs/trace/typed_rows.hpp"
#include "connect/data/column_types.hpp"
#include "connect/data/generated_key.hpp"
#include "connect/kafka/record_views.hpp"

namespace weir::cli::trace {
namespace {

constexpr std::size_t change_bytes_max = std::size_t{32} << 20;
constexpr std::size_t example_bytes_max = 200;

// Selects records by their stored key, or by its columns as Postgres prints them.
class key_filter {
  public:
    explicit key_filter(const trace_context& context)
        : query_(context.request.key), rows_(context.source.registries) {}

    bool accepts(const message& record, std::string_view key) {
        // Decoding rows is slow, so it continues only if the first keys need it.
        const bool decodes = record.value && (has_encoded_keys_ || probes_left_-- > 0);
        const auto typed = decodes ? typed_key(record, without_schema(key)) : std::string();
        if (example.empty())
            example = (typed.empty() ? without_schema(key) : typed).substr(0, example_bytes_max);
        if (!typed.empty() && query_.matches(typed)) accepted_ = key;
        return (!key.empty() && key == accepted_) || query_.matches(key);
    }

    std::string example;

  private:
    std::string typed_key(const message& record, std::string_view key) {
        memory_.clear();
        if (!rows_.read(connect::kafka::topic_record_of(record, memory_))) return {};
        auto typed = rows_.typed_key(key);
        has_encoded_keys_ |= !typed.empty() && typed != key;
        return typed;
    }

    key_query query_;
    typed_rows rows_;
    connect::data::arena memory_;
    std::string accepted_;  // the last matching key; a tombstone has no row to match
    std::int64_t probes_left_ = 100;
    bool has_encoded_keys_ = false;
};

bool is_truncate(const message& record) {
    const auto value = base::as_text(record.value.value_or(base::bytes_view()));
    return value.contains(R"("t")") && member_text(without_schema(value), "op") == R"("t")";
}

// Partitions are merged by time, but each keeps the order of its offsets.
void insert_in_order(record_list& changes, std::unique_ptr<traced_record> added) {
    for (const auto& each : changes) {
        if (each->stored.partition == added->stored.partition)
            added->order_ms = std::max(added->order_ms, each->order_ms);
    }
    changes.push_back(std::move(added));
    for (auto at = changes.size() - 1; at > 0; --at) {
        if (changes[at - 1]->order_ms <= changes[at]->order_ms) break;
        changes[at - 1].swap(changes[at]);
    }
}

void add_notes(trace_result& out, const scan_result& scanned, const std::string& example) {
    auto& notes = out.notes;
    if (!scanned.problem.empty()) notes.push_back("Changes may be missing: " + scanned.problem);
    if (scanned.has_lost_records)
        notes.emplace_back("The oldest records of the topic have been deleted.");
    if (scanned.is_compacted)
        notes.emplace_back("The topic is compacted, so earlier changes may have been removed.");
    if (out.found == 0 && out.searched > 0) {
        notes.push_back(example.empty() ? "The records of this topic have no keys."
                                        : "The keys of this topic look like " + example);
    }
    const auto has_other_key = [&](const auto& each) {
        return without_schema(*each->key) != without_schema(*out.changes.front()->key);
    };
    if (std::ranges::any_of(out.changes, has_other_key))
        notes.emplace_back("Several keys match. Name all columns to select one row.");
}

}  // namespace

trace_result find_changes(trace_context& context) {
    trace_result out;
    auto& changes = out.changes;
    key_filter filter(context);
    std::size_t bytes = 0;
    std::int64_t truncated_ms = -1;
    const auto scanned = context.source.scan(context.request.topic, 0, [&](const message& record) {
        ++out.searched;
        auto only_key = record;
        only_key.value.reset();
        const auto decoded = context.source.decode(only_key).key;
        const auto key = base::as_text(decoded.value_or(base::bytes_view()));
        if (!decoded || key.starts_with(connect::data::definition_key_prefix) ||
            key.starts_with(connect::data::generated_key_prefix)) {
            if (is_truncate(context.source.decode(record)))
                truncated_ms = std::max(truncated_ms, record.timestamp_ms);
            return;
        }
        if (!filter.accepts(record, key)) return;
        ++out.found;
        auto added = std::make_unique<traced_record>(record, context.source);
        bytes += added->bytes.size();
        insert_in_order(changes, std::move(added));
        while (changes.size() > 1 &&
               (std::ssize(changes) > context.request.last || bytes > change_bytes_max)) {
            bytes -= changes.front()->bytes.size();
            changes.erase(changes.begin());
        }
    });
    if (!scanned.is_opened) out.error = scanned.problem;
    out.offsets = scanned.offsets;
    if (!changes.empty() && truncated_ms >= std::max<std::int64_t>(changes.front()->order_ms, 0))
        out.notes.push_back("A truncate event removed all rows at " + utc_text(truncated_ms));
    add_notes(out, scanned, filter.example);
    return out;
}

}  // namespace weir::cli::trace
