#include "cli/verbs/trace/result_search.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "connect/kafka/record_views.hpp"

namespace weir::cli::trace {
namespace {

using connect::kafka::optional_text;

// Many rows can share a computed key and a millisecond.
constexpr std::size_t spare_candidates_max = 16;

// Searches one topic.
class result_search {
  public:
    result_search(trace_context& context, std::span<sought_result> sought)
        : context_(context), sought_(sought), topic_(sought.front().record.topic) {}

    void run() {
        for (const auto& each : sought_) {
            first_ms_ = std::min(first_ms_, each.record.timestamp_ms);
            last_ms_ = std::max(last_ms_, each.record.timestamp_ms);
        }
        scanned_ = context_.source.scan(topic_, first_ms_,
                                        [this](const message& record) { collect(record); });
        for (auto& each : sought_)
            note_duplicates(each);
        for (auto& each : sought_)
            claim(each, true);
        for (auto& each : sought_) {
            if (each.is_found) continue;
            claim(each, false);
            if (each.owner->is_past) report_mismatch(each);
        }
    }

  private:
    // Keeps the records that have the key and the time of a result.
    void collect(const message& record) {
        const bool has_time = record.kind != connect::kafka::timestamp_kind::log_append_time;
        if (has_time && (record.timestamp_ms < first_ms_ || record.timestamp_ms > last_ms_)) return;
        std::optional<message> decoded;
        bool is_similar = false;
        bool is_equal = false;
        for (const auto& each : sought_) {
            if (has_time && record.timestamp_ms != each.record.timestamp_ms) continue;
            if (!decoded) decoded = context_.source.decode(record);
            if (optional_text(decoded->key) != each.record.key) continue;
            is_similar = true;
            is_equal |= !each.is_unexpected && optional_text(decoded->value) == each.record.value;
        }
        if (!is_similar) return;
        if (!is_equal && ++unequal_count_ > sought_.size() + spare_candidates_max) return;
        if (context_.left.is_spent()) return;
        candidates_.push_back(std::make_unique<traced_record>(record, context_.source));
        context_.left.spend(candidates_.back()->bytes.size());
    }

    static bool fits(const sought_result& result, const traced_record* found, bool is_exact) {
        if (found == nullptr || found->key != result.record.key) return false;
        const bool is_same_time = found->stored.timestamp_ms == result.record.timestamp_ms;
        if (!is_exact) return is_same_time && found->key;
        return !result.is_unexpected && found->value == result.record.value &&
               (is_same_time || found->has_broker_time);
    }

    // Identical records are assigned in order, which is certain only if their numbers agree.
    void note_duplicates(const sought_result& result) {
        const traced_record* example = nullptr;
        std::size_t count = 0;
        for (const auto& each : candidates_) {
            if (!fits(result, each.get(), true)) continue;
            example = each.get();
            ++count;
        }
        std::size_t certain = 0;
        std::size_t possible = 0;
        for (const auto& each : sought_) {
            if (!fits(each, example, true)) continue;
            ++possible;
            if (each.owner->is_past) ++certain;
        }
        if (result.owner->status != step_status::written) return;
        if (count >= certain && count <= possible) return;
        result.owner->set(step_status::unconfirmed,
                          "several results have this key, time and value, so the offset may be "
                          "that of another one");
    }

    void claim(sought_result& result, bool is_exact) {
        for (auto& each : candidates_) {
            if (!fits(result, each.get(), is_exact)) continue;
            result.is_found = true;
            // The result of a waiting record may have been committed during the trace.
            if (result.owner->is_past) result.owner->records.push_back(std::move(each));
            each = nullptr;
            return;
        }
    }

    void report_mismatch(const sought_result& result) const {
        auto& owner = *result.owner;
        if (result.is_found) {
            owner.set(step_status::unconfirmed, "only the key and the time match: ");
            owner.detail += result.is_volatile
                                ? "the SQL depends on the clock or on random values"
                                : "the SQL may have changed, or the record has another origin";
        } else if (!result.is_unexpected) {
            // A computed name, which the problem repeats, may be made of a secret.
            const bool hides = owner.reader->has_secrets && !scanned_.is_opened;
            owner.set(step_status::unknown, hides
                                                ? "its output topic cannot be read"
                                                : fmt::format("its result was not found in {}: {}",
                                                              topic_, reason_for_absence(result)));
        }
    }

    std::string_view reason_for_absence(const sought_result& result) const {
        if (!scanned_.problem.empty()) return scanned_.problem;
        if (context_.left.is_spent()) return "the trace has reached its size limit";
        if (result.is_volatile) return "the SQL depends on the clock or on random values";
        if (may_start_late(*result.owner->reader)) return "it may have started after this record";
        if (scanned_.is_compacted || scanned_.has_lost_records)
            return "compaction or retention may have removed it, or the SQL has changed";
        return "the SQL or the offsets may have changed, or an open transaction still hides it";
    }

    trace_context& context_;
    std::span<sought_result> sought_;
    std::string topic_;
    std::int64_t first_ms_ = INT64_MAX;
    std::int64_t last_ms_ = -1;
    scan_result scanned_;
    record_list candidates_;  // null once claimed
    std::size_t unequal_count_ = 0;
};

}  // namespace

void find_results(trace_context& context, std::vector<sought_result>& sought) {
    while (!sought.empty()) {
        std::vector<sought_result> of_topic;
        std::vector<sought_result> rest;
        for (const auto& each : sought)
            (each.record.topic == sought.front().record.topic ? of_topic : rest).push_back(each);
        if (std::ranges::any_of(of_topic, [](const auto& each) { return each.owner->is_past; }))
            result_search(context, of_topic).run();
        sought.swap(rest);
    }
}

}  // namespace weir::cli::trace
