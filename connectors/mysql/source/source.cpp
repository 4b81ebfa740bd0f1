#include "connectors/mysql/source/source.hpp"

#include <algorithm>

#include "base/time/clock.hpp"
#include "connect/sdk/host_settings.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::size_t batch_bytes = 4 << 20;
// How often a position without records is worth a commit.
constexpr std::int64_t idle_position_us = 1'000'000;

}  // namespace

sdk::outcome mysql_source::create(const sdk::host& host, const sdk::settings& given,
                                  std::span<const weir_position> positions,
                                  std::unique_ptr<sdk::source>& task) {
    std::string wrong;
    auto settings = read_settings(given, [&](std::string_view option, const std::string& reason) {
        wrong.append(wrong.empty() ? "" : "; ").append(option).append(": ").append(reason);
    });
    if (!wrong.empty()) return sdk::fatal(wrong);
    auto stored = read_positions(positions);
    if (!stored) return sdk::fatal(stored.error().text);
    task = std::make_unique<mysql_source>(host, std::move(settings), std::move(*stored));
    return sdk::ok();
}

mysql_source::mysql_source(const sdk::host& host, source_settings settings, stored_positions stored)
    : task_{host, std::move(settings), std::move(stored.stream),
            table_book(std::move(stored.tables))},
      spill_(task_.settings.data_dir + "/spill"),
      log_(spill_, task_.settings.transaction_memory_bytes) {}

void mysql_source::request_stop() {
    const std::scoped_lock lock(mutex_);
    task_.is_stopping = true;
    stopped_.notify_all();
    if (run_) run_->wake();
}

sdk::outcome mysql_source::committed(std::uint64_t batches) {
    batches_.committed = batches;
    return sdk::ok();
}

result<> mysql_source::open() {
    if (auto connected = opening_.connect(std::exchange(gap_, std::nullopt)); !connected)
        return connected;
    if (opening_.is_finished()) {
        // If the survey queues a read, the next poll connects again.
        opening_.survey();
        if (has_ended()) task_.host.info("the snapshot has read all tables");
        close();
        return {};
    }
    auto run = stream_run::open({task_, events_, requests_, history_, log_});
    if (!run) return pass(run);
    opening_.survey();
    (*run)->follow_survey();
    const auto& at = *task_.stored.reached;
    task_.host.info("streaming from " +
                    (task_.stored.by_gtid ? "GTIDs \"" + at.gtids.text() + "\"" : at.text()) +
                    " of " + task_.server->address().text());
    const std::scoped_lock lock(mutex_);
    run_ = std::move(*run);
    return {};
}

void mysql_source::close() {
    std::unique_lock lock(mutex_);
    auto run = std::move(run_);
    lock.unlock();
    run.reset();
    task_.server.reset();
    publish_metrics();
}

// A batch that is discarded has changed the tables' states, so a new task must read them again.
sdk::outcome mysql_source::give_up(const error& failure, bool discards_batch) {
    close();
    if (failure.kind == error_kind::permanent) return sdk::fatal(failure.text);
    if (discards_batch) return sdk::restart(failure.text);
    if (failure.kind == error_kind::gap) gap_ = failure;
    return sdk::retry(failure.text);
}

// Stores the findings first, because a restart of the server may hide their cause. The rest of the
// task's position is valid only after a survey. So are the loading topics, which this batch leaves
// as they are.
sdk::outcome mysql_source::fail_opening(const error& failure, sdk::source_batch& into) {
    auto outcome = give_up(failure, false);
    if (!unopened_->reached || !copy_findings(task_.stored, *unopened_)) return outcome;
    deferred_ = std::move(outcome);
    ++batches_.given;
    given_offset_ = offset_of(*unopened_);
    positions_ = {{sdk::text(stream_partition), sdk::text(given_offset_)}};
    into.positions = positions_;
    return sdk::ok();
}

bool mysql_source::has_ended() const {
    return task_.settings.snapshot.mode == snapshot_mode::initial_only && task_.writer &&
           task_.tables.queue().empty() && !is_open_;
}

sdk::outcome mysql_source::poll(std::chrono::milliseconds timeout, sdk::source_batch& into) {
    if (deferred_) return *std::exchange(deferred_, std::nullopt);
    task_.now_us = base::wall_us();
    task_.batch_bytes_max = std::min(batch_bytes, task_.host.batch_bytes_max());
    if (task_.writer) task_.writer->start_batch();
    result<> filled;
    if (has_ended()) {
        if (run_) close();
        std::unique_lock lock(mutex_);
        stopped_.wait_for(lock, timeout, [&] { return task_.is_stopping.load(); });
    } else if (!run_) {
        // This batch has no rows, so that the host learns first which topics are loading.
        if (!unopened_) unopened_ = task_.stored;
        if (const auto opened = open(); !opened) return fail_opening(opened.error(), into);
        unopened_.reset();
    } else {
        filled = run_->fill(timeout);
    }
    is_open_ = run_ && run_->is_open();
    if (!filled && is_open_) return give_up(filled.error(), true);
    into.open = is_open_;
    into.drained = !is_open_ && (!run_ || !filled || run_->is_drained());
    ++batches_.given;
    follow_writer();
    give_positions(into);
    into.records = task_.writer->records();
    report_.set_problem();
    publish_metrics();
    // The host would discard the transactions before the failure.
    if (!filled) deferred_ = give_up(filled.error(), false);
    return sdk::ok();
}

void mysql_source::follow_writer() {
    const auto every_us = std::chrono::microseconds(task_.settings.heartbeat).count();
    if (every_us > 0 && run_ && !is_open_ && task_.now_us - heartbeat_us_ >= every_us) {
        heartbeat_us_ = task_.now_us;
        task_.writer->heartbeat(task_.now_us);
    }
    for (const auto& each : task_.writer->take_notices())
        task_.host.warn(each);
    for (const auto& [name, activity] : task_.writer->take_activities()) {
        if (activity.lost_key.empty() && activity.lost_value.empty() && activity.skipped == 0)
            continue;
        // The database's name may have dots too.
        for (auto dot = name.find('.'); dot != std::string::npos; dot = name.find('.', dot + 1)) {
            if (auto* table = task_.tables.find({name.substr(0, dot), name.substr(dot + 1)}))
                events_.note_activity(*table, activity);
        }
    }
}

void mysql_source::give_positions(sdk::source_batch& into) {
    auto& texts = position_texts_;
    texts.clear();
    if (auto details = report_.describe_topics(into); !details.empty())
        texts = {sdk::table_details_partition, std::move(details)};
    (void)task_.tables.take_new_load();
    const bool is_needed =
        !task_.writer->records().empty() || task_.tables.has_changes() || needs_position_;
    needs_position_ = is_open_;
    if (!is_open_) {
        if (run_) run_->store_position();
        if (auto offset = is_needed || task_.now_us - position_given_us_ >= idle_position_us
                              ? offset_of(task_.stored)
                              : given_offset_;
            is_needed || offset != given_offset_) {
            given_offset_ = offset;
            position_given_us_ = task_.now_us;
            texts.insert(texts.end(), {std::string(stream_partition), std::move(offset)});
        }
        for (const auto& name : task_.tables.take_changes()) {
            const auto& table = task_.tables.entry(name);
            texts.insert(texts.end(),
                         {partition_of(name), table.is_needed() ? offset_of(table) : ""});
        }
        if (std::exchange(batches_.status_version, task_.tables.status_version()) !=
            task_.tables.status_version())
            batches_.status_stored_in = batches_.given;
    }
    positions_.clear();
    for (std::size_t index = 0; index < texts.size(); index += 2)
        positions_.push_back({sdk::text(texts[index]), sdk::text(texts[index + 1])});
    into.positions = positions_;
}

void mysql_source::publish_metrics() {
    report_.publish_metrics({.is_connected = run_ != nullptr,
                             .is_caught_up = run_ && run_->is_drained(),
                             .queued_bytes = run_ ? run_->queued_bytes() : 0,
                             .queue_bytes_max = binlog_feed::queue_bytes_max,
                             .spilled_transactions = log_.spilled_transactions(),
                             .spilled_bytes = log_.spilled_bytes()});
}

sdk::outcome mysql_source::serve_snapshot(std::string_view request, std::string_view& progress) {
    if (task_.settings.snapshot.mode == snapshot_mode::initial_only)
        return sdk::fatal("a back-fill needs the stream, but snapshot.mode is initial_only");
    if (!run_) return sdk::retry("the source is not connected to its server");
    std::vector<cdc::backfill_entry> tables;
    if (request.empty()) {
        // Neither a request nor its end is reported before it is durable.
        if (batches_.status_version != task_.tables.status_version() ||
            batches_.committed < batches_.status_stored_in)
            return sdk::retry("the source is waiting for the cluster to store its position");
        tables = requests_.progress(run_->reading());
    } else {
        const auto parsed = cdc::parse_snapshot_request(request);
        if (!parsed) return {WEIR_BAD_RECORD, parsed.error()};
        if (is_open_) return sdk::retry("the source is reading a large transaction");
        // The host stores the offset of the signal topic with the next position.
        needs_position_ = true;
        if (auto done = requests_.perform(*parsed, tables); !done.is_ok()) return done;
    }
    progress = progress_json_ = cdc::progress_json(tables);
    return sdk::ok();
}

}  // namespace weir::connectors::mysql
