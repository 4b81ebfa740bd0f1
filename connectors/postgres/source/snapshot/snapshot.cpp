#include "connectors/postgres/source/snapshot/snapshot.hpp"

#include <algorithm>
#include <atomic>
#include <optional>
#include <stop_token>
#include <thread>
#include <utility>

#include "connect/limits/process_limits.hpp"
#include "connect/limits/threads.hpp"
#include "connectors/postgres/database/failure.hpp"
#include "connectors/postgres/source/snapshot/block_queue.hpp"
#include "connectors/postgres/source/snapshot/copy_text.hpp"
#include "connectors/postgres/source/snapshot/reader.hpp"
#include "connectors/postgres/source/snapshot/row_order.hpp"

namespace weir::connectors::postgres {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

std::vector<std::size_t> ranges_by_table(const snapshot_plan& plan) {
    std::vector<std::size_t> out(plan.tables.size());
    for (const auto& each : plan.ranges)
        ++out[each.table];
    return out;
}

// Written by the poll thread, read by any.
struct table_count {
    std::atomic<std::uint64_t> rows{0};
    std::atomic<bool> ended{false};
};

connection_options stopped_by(connection_options server, std::stop_token stop) {
    server.stop = std::move(stop);
    return server;
}

enum class standing : std::uint8_t { running, completed, aborted };

}  // namespace

struct snapshot::state {
    sdk::host host;
    snapshot_options options;
    snapshot_plan plan;
    block_queue queue;
    std::stop_source stop;
    reading shared;
    row_order order;
    std::vector<table_count> counts;
    std::atomic<standing> stands{standing::running};
    std::atomic<std::int64_t> ended_after_ms{0};
    steady_clock::time_point began = steady_clock::now();
    // The first line comes soon.
    steady_clock::time_point logged =
        began - options.log_every + std::min<milliseconds>(options.log_every, milliseconds(1000));

    // The poll thread's.
    std::optional<row_order::run> current;
    std::optional<std::size_t> range;  // of the row that was given last
    std::optional<std::size_t> table_of_ended_range;
    std::vector<cell> cells;
    std::vector<left_out_table> left_out;
    database_error error;

    std::vector<std::unique_ptr<reader>> readers;
    std::atomic<std::size_t> readers_left{0};
    std::vector<std::jthread> threads;  // last: they end before what they use

    state(const sdk::host& to, snapshot_options given, snapshot_plan made)
        : host(to),
          options(std::move(given)),
          plan(std::move(made)),
          queue(options.buffer_bytes),
          shared(host, stopped_by(options.server, stop.get_token()), options.exported, plan, queue),
          order(ranges_by_table(plan)),
          counts(plan.tables.size()) {
        shared.leaves_out = options.leaves_out;
        shared.lock_held_max = options.lock_held_max;
        const auto ranges = ranges_by_table(plan);
        for (std::size_t index = 0; index < ranges.size(); ++index)
            counts[index].ended = ranges[index] == 0;
        start();
    }

    // The readers share the ranges, so fewer of them only take longer.
    std::size_t reader_count() const {
        namespace limits = connect::limits;
        const auto wanted = std::min(std::max<std::size_t>(options.threads, 1), plan.ranges.size());
        const auto bounds = limits::read_limits();
        const limits::limit* exceeded = nullptr;
        auto count = static_cast<std::int64_t>(wanted);
        for (; count > 1; --count) {
            const limits::demand more{.threads = count - 1, .descriptors = 3 * (count - 1)};
            const auto* found = find_exceeded(bounds, more, limits::priority::first);
            if (found == nullptr) break;
            exceeded = found;
        }
        if (exceeded != nullptr) {
            host.warn("the snapshot uses " + std::to_string(count) + " of " +
                      std::to_string(wanted) + " threads: " + shortage_text(*exceeded));
        }
        return static_cast<std::size_t>(count);
    }

    void start() {
        const auto count = reader_count();
        readers_left = count;
        for (std::size_t index = 0; index < count; ++index)
            readers.push_back(std::make_unique<reader>(shared));
        threads.reserve(count);
        try {
            for (auto& each : readers)
                threads.push_back(connect::limits::start_thread([this, &each] { read(*each); }));
        } catch (...) {
            request_stop();  // the threads that have started are joined next
            throw;
        }
    }

    void read(reader& own) {
        try {
            own.run();
        } catch (const std::exception& thrown) {
            queue.fail(failure_of_exception(thrown));
        }
        if (--readers_left == 0) queue.finish();
    }

    void request_stop() {
        queue.close();
        stop.request_stop();
        for (auto& each : readers)
            each->interrupt();
    }

    std::int64_t elapsed_ms() const {
        const auto past = steady_clock::now() - began;
        return std::chrono::duration_cast<milliseconds>(past).count();
    }

    snapshot_step end(standing how) {
        if (stands.load() == standing::running) {
            ended_after_ms = elapsed_ms();
            stands = how;
        }
        return how == standing::completed ? snapshot_step::ended : snapshot_step::failed;
    }

    snapshot_step fail(database_error why) {
        error = std::move(why);
        queue.close();
        return end(standing::aborted);
    }

    snapshot_step next(milliseconds timeout, snapshot_row& into);
    bool advance();
    snapshot_step give(snapshot_row& into);
    snapshot_progress progress() const;
    void log_progress();
    void leave_out(const snapshot_range& range) {
        const auto part = plan.holders[range.holder].probed.id;
        if (left_out.empty() || left_out.back().part != part)
            left_out.push_back({plan.tables[range.table].of, part});
    }
};

// One row of the run at hand.
snapshot_step snapshot::state::give(snapshot_row& into) {
    auto& run = *current;
    const auto& of = plan.tables[run.table].of;
    const auto* end = run.block.data() + run.block.size();
    const auto size = parse_copy_row(run.block.data() + run.at, end, cells);
    if (size == 0) {
        return fail({.sqlstate = {},
                     .text = "a row of " + of.schema + "." + of.table + " does not have the " +
                             std::to_string(cells.size()) + " expected columns",
                     .retriable = false});
    }
    run.at += size;
    --run.rows;
    into.change = {.op = operation::read,
                   .of = &of,
                   .has_before = before_image::none,
                   .before = {},
                   .after = cells};
    into.marker = order.marker(run, run.rows == 0);
    into.begins = range == run.range ? nullptr : &plan.ranges[run.range];
    range = run.range;
    auto& rows = counts[run.table].rows;
    rows.store(rows.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
    return snapshot_step::row;
}

// The next run; false when more must come from the readers.
bool snapshot::state::advance() {
    if (current) {
        if (current->held)
            order.hold(std::move(*current));
        else
            queue.give_back(std::move(current->block));
        current.reset();
    }
    current = order.take();
    if (!current && table_of_ended_range) {
        const auto table = *table_of_ended_range;
        table_of_ended_range.reset();
        order.end_range(table);
        if (order.table_ended(table)) counts[table].ended = true;
        current = order.take();
    }
    if (current) cells.resize(plan.tables[current->table].of.columns.size());
    return current.has_value();
}

snapshot_step snapshot::state::next(milliseconds timeout, snapshot_row& into) {
    if (stands == standing::aborted) return snapshot_step::failed;
    while (true) {
        if (current && current->rows > 0) return give(into);
        if (advance()) continue;
        if (order.ended()) {
            if (stands == standing::running) {
                end(standing::completed);
                host.info(progress().line());
            }
            return snapshot_step::ended;
        }
        log_progress();
        block_queue::item item;
        switch (queue.pop(timeout, item)) {
            case block_queue::outcome::item: {
                const auto table = plan.ranges[item.range].table;
                order.add(table, std::move(item.rows), item.range);
                if (item.range_ended) table_of_ended_range = table;
                if (item.left_out) leave_out(plan.ranges[item.range]);
                break;
            }
            case block_queue::outcome::nothing_yet:
                return snapshot_step::nothing_yet;
            case block_queue::outcome::failed:
                return fail(queue.error());
            case block_queue::outcome::finished:
                return fail({.sqlstate = {},
                             .text = "the snapshot readers stopped unexpectedly",
                             .retriable = true});
        }
    }
}

snapshot_progress snapshot::state::progress() const {
    snapshot_progress out;
    const auto now = stands.load();
    out.running = now == standing::running;
    out.completed = now == standing::completed;
    out.aborted = now == standing::aborted;
    out.duration_ms = out.running ? elapsed_ms() : ended_after_ms.load();
    for (std::size_t index = 0; index < plan.tables.size(); ++index) {
        const auto& table = plan.tables[index];
        out.tables.push_back({.name = table.of.schema + "." + table.of.table,
                              .rows_estimated = table.rows,
                              .rows = counts[index].rows.load(std::memory_order_relaxed),
                              .ended = counts[index].ended.load()});
    }
    return out;
}

void snapshot::state::log_progress() {
    const auto now = steady_clock::now();
    if (now - logged < options.log_every) return;
    logged = now;
    host.info(progress().line());
}

snapshot::snapshot(const sdk::host& host, snapshot_options options, snapshot_plan plan)
    : state_(std::make_unique<state>(host, std::move(options), std::move(plan))) {}

snapshot::~snapshot() {
    request_stop();
}

snapshot_step snapshot::next(milliseconds timeout, snapshot_row& into) {
    return state_->next(timeout, into);
}

const database_error& snapshot::error() const {
    return state_->error;
}

const std::vector<left_out_table>& snapshot::left_out() const {
    return state_->left_out;
}

snapshot_progress snapshot::progress() const {
    return state_->progress();
}

void snapshot::request_stop() {
    state_->request_stop();
}

}  // namespace weir::connectors::postgres
