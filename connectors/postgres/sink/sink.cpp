#include "connectors/postgres/sink/sink.hpp"

#include <algorithm>

#include "base/pages/prefetch.hpp"

namespace weir::connectors::postgres {
namespace {

// Larger writes are no faster, and parsed records take three times their size.
constexpr std::uint32_t write_bytes_max = 4 << 20;

bool has_events(std::span<const weir_record> records) {
    return std::ranges::any_of(records, [](const weir_record& each) {
        return connect::data::row_form(each.value).is_event();
    });
}

void prefetch(const void* data, std::size_t size) {
    constexpr std::size_t bytes_max = 2048;
    base::prefetch(data, std::min(size, bytes_max));
}

void prefetch(const weir_value& value) {
    if (value.kind == WEIR_BYTES) return prefetch(value.of.data, value.count);
    if (value.kind == WEIR_MAP || value.kind == WEIR_STRUCT)
        prefetch(value.of.items, connect::data::items(value).size_bytes());
}

// Another thread has parsed the records, so they are not in this core's cache. Each level of their
// values is requested one record before it is read.
void prefetch_following(std::span<const weir_record> records) {
    if (records.size() <= 3) return;
    for (const auto part : {&weir_record::key, &weir_record::value}) {
        prefetch(records[3].*part);
        const connect::data::row_form form(records[2].*part);
        for (const auto* each : {&form.bytes(), &form.row(), &form.event()})
            prefetch(*each);
    }
    const auto& event = connect::data::row_form(records[1].value).event();
    if (const auto* source = connect::data::find_field(event, "source")) prefetch(*source);
}

// `lost` has a condition for each row of the table `offsets` that cannot be resumed. Without one,
// the advice deletes all of the sink's rows.
std::string gap_advice(const std::set<std::string>& lost, const sink_options& options) {
    // An error's text is limited, and the sink continues with the others after a restart.
    constexpr std::size_t conditions_bytes_max = 400;
    std::string conditions;
    for (const auto& each : lost) {
        if (conditions.size() < conditions_bytes_max)
            conditions += (conditions.empty() ? "" : " OR ") + each;
    }
    if (lost.size() > 1) conditions = "(" + conditions + ")";
    return ". To load the tables again, run `weir reset " + options.name +
           "`. To keep their rows and continue with the records that the topic has, restart the "
           "sink after: DELETE FROM " +
           (options.state_schema == "weir" ? "weir"
                                           : connection::identifier(options.state_schema)) +
           ".offsets WHERE sink = " + connection::literal(options.name) +
           (lost.empty() ? "; this also deletes the offsets of topics that the sink does not read "
                           "at present"
                         : " AND " + conditions + ";");
}

bool was_recreated(const weir_partition& partition, const stored_offset& offset) {
    return offset.topic_id != 0 && partition.topic_id != 0 && offset.topic_id != partition.topic_id;
}

}  // namespace

postgres_sink::postgres_sink(sdk::host host, const sdk::settings& given)
    : host_(host),
      options_(read_sink_options(given)),
      tolerates_(given.tolerates_bad_records()),
      tables_(database_, options_, host, tolerates_),
      schema_(database_, tables_, options_, host),
      router_(database_, tables_, schema_, options_, host) {}

// The task connects later, when request_stop() can interrupt it.
sdk::outcome postgres_sink::create(sdk::host host, const sdk::settings& given, weir_sink_wish& wish,
                                   std::unique_ptr<sdk::sink>& task) {
    auto made = std::make_unique<postgres_sink>(host, given);
    const auto& options = made->options_;
    if (!options.errors.empty())
        return sdk::fatal(options.errors[0].first + " " + options.errors[0].second);
    if (const auto problem = dsn_problem(options.connection.dsn))
        return sdk::fatal("dsn " + *problem);
    wish.key_form = WEIR_FORM_ROWS;
    wish.value_form = WEIR_FORM_ROWS;
    wish.records_max = options.batch_size;
    wish.bytes_max = write_bytes_max;
    wish.cuts = 1;
    task = std::move(made);
    return sdk::ok();
}

sdk::outcome postgres_sink::set_offsets(const sdk::host&, const sdk::settings& settings,
                                        std::span<const weir_partition> partitions) {
    const auto options = read_sink_options(settings);
    target_database target(options);
    auto done = target.open();
    if (done) done = target.set_offsets(partitions);
    if (done) return sdk::ok();
    return sdk::retry("Cannot change the offsets in the target: " + done.error().text);
}

sdk::outcome postgres_sink::outcome_of(const database_result<void>& result) {
    if (result) return sdk::ok();
    failure_ = result.error().text;
    if (result.error().sqlstate == bad_record_state) return sdk::fatal(failure_);
    if (result.error().sqlstate == "55P03")  // lock_not_available
        failure_ += database_.lock_holders(tables_.quoted_names());
    return sdk::restart(failure_);
}

database_result<void> postgres_sink::connect() {
    if (!failure_.empty()) return obstacle(failure_);
    if (std::exchange(is_connected_, true)) return {};
    if (auto opened = database_.open(); !opened) return opened;
    if (auto found = find_default_schema(database_.session(), options_); !found) return found;
    return tables_.load();
}

sdk::outcome postgres_sink::resume(std::span<weir_partition> partitions) {
    if (auto connected = connect(); !connected) return outcome_of(connected);
    auto stored = database_.claim(partitions);
    if (!stored) return outcome_of(std::unexpected(stored.error()));
    std::set<std::string> topics;
    std::set<std::string> begun_topics;
    for (const auto& [partition, offset] : *stored) {
        if (offset.next >= 0) begun_topics.insert(partition.first);
    }
    std::string first_gap;
    std::set<std::string> lost;
    bool keeps_offsets = !options_.is_only_task || !open_topics_.empty();
    for (auto& each : partitions) {
        const std::string topic(sdk::view(each.topic));
        topics.insert(topic);
        const auto offset = (*stored)[{topic, each.partition}];
        const auto name = topic + "-" + std::to_string(each.partition);
        std::string gap;
        if (offset.next >= 0 && !was_recreated(each, offset)) keeps_offsets = true;
        if (was_recreated(each, offset))
            gap = "topic " + topic +
                  " was recreated, or a sink with this name read it from another cluster";
        else if (offset.next >= 0 && offset.next < each.offset)
            gap = "the target needs offset " + std::to_string(offset.next) + " of " + name +
                  ", but retention has removed the records before " + std::to_string(each.offset);
        if (first_gap.empty()) first_gap = gap;
        if (was_recreated(each, offset))
            lost.insert("topic = " + connection::literal(topic));
        else if (!gap.empty())
            lost.insert("topic = " + connection::literal(topic) +
                        " AND partition = " + std::to_string(each.partition));
        if (offset.next < 0 && each.offset > 0)
            host_.warn(name + " begins at offset " + std::to_string(each.offset) +
                       ", so the target will lack earlier records; for a captured table, run weir "
                       "snapshot");
        const bool begins = !begun_topics.contains(topic) && !open_topics_.contains(topic);
        // set_offsets() stores no topic id.
        const bool is_rewound = offset.next == each.offset && offset.topic_id != each.topic_id;
        if (begins || is_rewound) tables_.notes().begin_topic(topic, each.offset);
        each.offset = offset.next;
    }
    // After the loss of a data directory, the source has not yet created all topics again.
    if (!keeps_offsets) lost.clear();
    if (!first_gap.empty()) return sdk::fatal(first_gap + gap_advice(lost, options_));
    open_topics_.insert(topics.begin(), topics.end());
    return outcome_of(tables_.find_notes(topics));
}

sdk::outcome postgres_sink::close(std::span<const weir_partition> partitions) {
    if (database_.is_in_transaction()) failure_ = "partitions were revoked during a transaction";
    database_.release(partitions);
    cut_.clear();
    return sdk::ok();
}

sdk::outcome postgres_sink::put(std::span<const weir_record> records,
                                std::span<weir_result> results) {
    if (!options_.is_only_task && has_events(records))
        return sdk::fatal("change events require tasks = 1");
    auto done = connect();
    if (!done) return outcome_of(done);
    tables_.report().rejected.clear();
    if (records.empty()) return outcome_of(idle());
    done = write(records);
    if (done) done = settle(results);
    return outcome_of(done);
}

database_result<void> postgres_sink::write(std::span<const weir_record> records) {
    auto done = database_.begin();
    if (done && has_events(records)) done = database_.defer_constraints();
    if (!done) return done;
    for (std::size_t index = 0; index < records.size(); ++index) {
        prefetch_following(records.subspan(index));
        auto added = router_.add(records[index], index);
        if (added) continue;
        if (added.error().sqlstate != bad_record_state) return added;
        tables_.report().rejected.emplace_back(index, std::move(added.error().text));
        if (!tolerates_) break;
    }
    return {};
}

// Writes what is queued, and reports the records that failed.
database_result<void> postgres_sink::settle(std::span<weir_result> results) {
    if (auto flushed = tables_.flush_all(); !flushed) return flushed;
    router_.end_batch();
    auto& report = tables_.report();
    for (const auto record : std::exchange(report.orphans, {})) {
        if (!host_.is_loading(record))
            report.rejected.emplace_back(
                record,
                "the event omits an unchanged TOAST value, and the target lacks the row; "
                "skip it with dlq, and read the row again with weir snapshot. If the placeholder "
                "is data, set unavailable.value.placeholder = \"\"");
    }
    for (const auto& [record, reason] : report.rejected) {
        if (record == record_router::earlier_record) return obstacle(reason);
        results[record] = {WEIR_BAD_RECORD, 0, sdk::text(reason)};
        // Some of the records before it may be unwritten, and some after it written.
        if (!tolerates_) failure_ = reason;
    }
    if (report.unmatched > 0 && unmatched_ == 0)
        host_.warn(
            "the target lacks the old row of an update or delete in a table without a key; compare "
            "the tables with weir verify");
    unmatched_ += std::exchange(report.unmatched, 0);
    host_.counter("weir_postgres_sink_unmatched_rows_total",
                  "Updates and deletes without a key whose old row the target lacks.",
                  static_cast<double>(unmatched_));
    host_.counter("weir_postgres_sink_nul_replaced_total",
                  "NUL characters that were written as U+FFFD.",
                  static_cast<double>(router_.replaced_nuls()));
    if (const auto& column = router_.column_without_zone(); !column.empty())
        tables_.warn_once("column " + column +
                          " has no time zone, so the offsets of its values are dropped; change "
                          "its type to timestamptz");
    return {};
}

// Notices a restored target without waiting for the next record.
database_result<void> postgres_sink::idle() {
    if (database_.is_in_transaction()) return database_.verify_offsets();
    if (router_.has_overdue_records()) return commit_cut();
    if (filled_topics_ && (schema_.is_due() || *filled_topics_ != tables_.notes().filled_topics()))
        return commit_cut();
    if (auto same = database_.verify_offsets(); !same) return same;
    return tables_.notes().check_some();
}

sdk::outcome postgres_sink::commit(const weir_cut& cut) {
    if (auto connected = connect(); !connected) return outcome_of(connected);
    for (const auto& each : std::span(cut.partitions, cut.partition_count))
        cut_[{std::string(sdk::view(each.topic)), each.partition}] = {each.topic_id, each.offset};
    loads_ = {};
    for (const auto each : std::span(cut.loading, cut.loading_count))
        loads_.loading.emplace_back(sdk::view(each));
    for (const auto each : sdk::unfinished_topics(cut))
        loads_.unfinished.emplace_back(sdk::view(each));
    return outcome_of(commit_cut());
}

database_result<void> postgres_sink::commit_cut() {
    auto done = database_.begin();
    if (done && router_.has_overdue_records()) {
        tables_.report().rejected.clear();
        done = router_.release_held();
        if (done) done = settle({});
    }
    if (!done) return done;
    if (!loads_.loading.empty()) {
        // Deferred foreign keys may not hold until all tables are loaded; a later cut commits.
        const auto hold = database_.check_constraints();
        if (!hold) return std::unexpected(hold.error());
        if (!*hold) return {};
    }
    if (loads_.loading.empty()) tables_.check_field_lists();
    if (auto settled = schema_.settle(loads_); !settled) return settled;
    if (auto ended = tables_.end_transaction(); !ended) return ended;
    if (auto noted = tables_.notes().store(loads_); !noted) return noted;
    auto offsets = cut_;
    router_.hold_back(offsets);
    filled_topics_ = tables_.notes().filled_topics();
    auto incomplete = schema_.unsettled_topics();
    incomplete.insert(loads_.loading.begin(), loads_.loading.end());
    incomplete.insert(filled_topics_->begin(), filled_topics_->end());
    done = database_.commit(offsets, {incomplete.begin(), incomplete.end()});
    return done ? tables_.notes().check_some() : done;
}

}  // namespace weir::connectors::postgres
