#include "connect/worker/transform/row_replay.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/glob.hpp"
#include "base/time/clock.hpp"
#include "connect/converters/converter.hpp"
#include "connect/data/column_types.hpp"
#include "connect/kafka/record_views.hpp"
#include "connect/worker/topics/table_records.hpp"
#include "connect/worker/topics/topic_patterns.hpp"
#include "connect/worker/transform/partition_growth.hpp"
#include "connect/worker/transform/replaced_rows.hpp"
#include "connect/worker/transform/unwrapped_remains.hpp"
#include "connect/worker/transform/view_state.hpp"

namespace weir::connect::worker {
namespace {

// Enough to pass tombstones, which do not always show what they belong to.
constexpr std::int64_t sampled_records = 100;
constexpr std::int64_t tombstones_per_commit = 10'000;

std::int64_t consumed_end(const std::optional<core::partition_offsets>& consumed,
                          const core::partition_name& partition) {
    return consumed ? core::offset_in(*consumed, partition) : INT64_MAX;
}

bool names_output(const pipeline::component& transform, std::string_view topic) {
    return std::ranges::count(transform.routes, topic, &data::stream_route::to) > 0;
}

write_result send_tombstone(const task_setup& setup, const kafka::message& row,
                            topic_writer& writer) {
    static const auto removal = data::write_types_headers({.role = data::record_role::removal});
    std::vector<kafka::header> headers;
    for (const auto& each : row.headers()) {
        if (each.key == converters::schema_header_name(true)) headers.push_back(each);
    }
    if (setup.component->stream.format == data::stream_format::rows)
        headers.push_back({.key = data::types_header, .value = base::as_bytes(removal.back())});
    const kafka::record tombstone{
        .topic = row.topic, .partition = row.partition, .key = row.key, .headers = headers};
    return writer.send({&tombstone, 1}, 0);
}

}  // namespace

row_replay::row_replay(const task_setup& setup, claim rows, deadline until)
    : setup_(setup),
      claim_(rows),
      until_(until),
      avro_(setup),
      cluster_(setup, {}),
      shared_(shared_outputs_of(setup)) {}

std::vector<core::partition_name> row_replay::partitions_of(
    const std::set<std::string>& topics) const {
    std::vector<core::partition_name> out;
    for (const auto& topic : topics_) {
        if (!topics.contains(topic.name)) continue;
        for (const auto each : topic.partitions)
            out.emplace_back(topic.name, each);
    }
    return out;
}

read_result row_replay::scan(const record_range& range, const visitor& visit) {
    const auto is_late = [this] { return deadline::clock::now() >= until_; };
    auto done = scan_records(setup_, cluster_, range, [&](const kafka::message& message) {
        return !is_late() && visit(message);
    });
    if (!done || !is_late()) return done;
    return std::unexpected(cannot_heal(fmt::format(
        "its input and output are too large to compare within a request; instead set another `to`, "
        "and send DELETE /connectors/{}/offsets",
        setup_.component->name)));
}

bool row_replay::is_change(const kafka::message& message) {
    memory_.clear();
    const auto record = kafka::topic_record_of(message, memory_);
    const auto& decoded = decoder_.decode(record, memory_);
    return decoded.is_of_view || !decoded.change.empty();
}

std::expected<std::optional<bool>, run_end> row_replay::has_changes(const std::string& topic,
                                                                    bool is_unwrapped) {
    std::optional<bool> out;
    std::int64_t count = 0;
    const auto visit = [&](const kafka::message& message) {
        out = is_row_key(kafka::optional_text(message.key)) && (is_unwrapped || is_change(message));
        return !*out && ++count < sampled_records;
    };
    for (const auto& each : partitions_of({topic})) {
        const auto done = scan({.from = each, .open_wait_ms = 0}, visit);
        if (!done) return std::unexpected(done.error());
        if (out == true || count >= sampled_records) break;
    }
    return out;
}

std::expected<bool, run_end> row_replay::has_expired_records(
    const core::partition_name& partition) {
    const auto range = offsets_of(cluster_, partition);
    if (!range) return std::unexpected(range.error());
    return range->begin > 0;
}

// If all records have expired, the results still show what they were made of. If those have expired
// too, the kind of the topic's writer decides.
std::expected<bool, run_end> row_replay::is_table(const std::string& topic, bool is_unwrapped) {
    auto found = has_changes(topic, is_unwrapped);
    for (const auto& each : setup_.component->routes) {
        if (found && !*found && base::glob_matches(each.from, topic))
            found = has_changes(each.to, is_unwrapped);
    }
    if (!found) return std::unexpected(found.error());
    if (*found) return **found;
    const auto& ask = setup_.options->users_of;
    const bool has_events = ask && ask(setup_.component->name, topic).has_captured_events;
    if (!has_events && !is_unwrapped) return false;
    for (const auto& each : partitions_of({topic})) {
        if (auto has_expired = has_expired_records(each); has_expired != false) return has_expired;
    }
    return false;
}

read_result row_replay::open(unwrapped rows) {
    if (!setup_.options->streams) return {};
    const auto definition = avro_.definition();
    auto made = setup_.options->streams(definition);
    if (!made) return {};
    transform_ = std::move(*made);
    decoder_.set_input(data::stream_input::automatic, definition.registries);
    if (auto connected = cluster_.connect(); !connected) return connected;
    auto topics = cluster_.list_topics();
    if (!topics) return std::unexpected(may_heal("the cluster does not list its topics"));
    topics_ = std::move(*topics);
    const auto routes = transform_->routes();
    for (const auto& topic : topics_) {
        if (!is_subscribed(topic.name, *setup_.component)) continue;
        const bool is_unwrapped =
            rows == unwrapped::is_table && is_unwrapped_table(setup_, topic.name);
        const auto has_rows = is_table(topic.name, is_unwrapped);
        if (!has_rows) return std::unexpected(has_rows.error());
        for (const auto& each : routes) {
            if (!base::glob_matches(each.from, topic.name)) continue;
            const bool is_view = *has_rows && !each.is_log;
            (is_view ? outputs_ : event_outputs_).insert(each.to);
            if (is_view) tables_.insert(topic.name);
            if (is_view && is_unwrapped) unwrapped_outputs_.insert(each.to);
        }
    }
    for (const auto& each : event_outputs_) {
        outputs_.erase(each);
        unwrapped_outputs_.erase(each);
    }
    if (outputs_.empty()) tables_.clear();
    return {};
}

std::expected<bool, run_end> row_replay::lacks_input() {
    const auto is_input = [&](const auto& each) {
        return is_subscribed(each.name, *setup_.component);
    };
    if (std::ranges::any_of(topics_, is_input)) return false;
    for (const auto& each : setup_.component->routes) {
        const auto found = has_changes(each.to, feeds_a_table(setup_));
        if (!found) return std::unexpected(found.error());
        if (found->value_or(false)) return true;
    }
    return false;
}

// Without an origin, the record is not consumed yet.
void row_replay::take_results(std::optional<std::uint32_t> origin) {
    for (const auto& each : results_) {
        if (!is_row_key(each.key)) continue;
        const core::keyed_row row{each.topic, *each.key, each.value};
        if (!origin) {
            rows_.add_pending(row);
            continue;
        }
        std::string topic(each.topic);
        if (!outputs_.contains(topic)) {
            if (!outputs_.contains("") || event_outputs_.contains(topic)) continue;
            outputs_.insert(std::move(topic));
        }
        rows_.add_computed(row, *origin);
    }
}

// A record for which the SQL fails has no rows.
read_result row_replay::compute(const record_range& range, std::optional<std::uint32_t> origin,
                                const visitor& is_wanted) {
    auto* retractor = dynamic_cast<data::row_retractor*>(transform_.get());
    const bool follows_truncates = partitions_of({range.from.first}).size() == 1;
    const auto now_us = base::wall_us();
    read_result done;
    const auto visit = [&](const kafka::message& message) {
        if (is_wanted && !is_wanted(message)) return true;
        memory_.clear();
        results_.clear();
        const auto record = kafka::topic_record_of(message, memory_);
        const auto applied = transform_->apply(record, now_us, memory_, results_);
        if (!applied && applied.error().is_of_registry) {
            done = std::unexpected(cannot_heal(applied.error().problem.reason));
            return false;
        }
        if (!applied && applied.error().is_of_statement && misfit_.empty())
            misfit_ = applied.error().problem.reason;
        if (record.key) rows_.add_input(*record.key, record.value.has_value());
        take_results(origin);
        const bool truncates =
            retractor != nullptr && takes_rows_back(setup_, retractor->take_truncate());
        if (truncates && follows_truncates && origin) rows_.remove_computed(*origin);
        return true;
    };
    const auto scanned = scan(range, visit);
    return done ? scanned : done;
}

read_result row_replay::read_output(const core::partition_name& partition) {
    using enum core::row_claim;
    const auto& topic = partition.first;
    const bool is_own =
        names_output(*setup_.component, topic) && std::ranges::count(shared_, topic) == 0;
    const bool claims_all =
        is_edited() || (claim_ == claim::all_if_input_is_whole && shortened_table_.empty());
    const auto of_views = claims_all && is_own ? always : if_input_has_key;
    const bool is_unwrapped = unwrapped_outputs_.contains(topic) || unwrapped_outputs_.contains("");
    return scan({partition}, [&](const kafka::message& message) {
        const auto key = kafka::optional_text(message.key);
        if (!is_row_key(key)) return true;
        rows_.add_published(
            {topic, *key, kafka::optional_text(message.value)},
            message.value && (is_unwrapped || is_change(message)) ? of_views : never);
        return true;
    });
}

// In a topic that has grown, the misplaced records of a row are older than its others.
read_result row_replay::compute_table(const kafka::topic_info& table,
                                      const std::optional<core::partition_offsets>& consumed) {
    const auto has_grown = partition_growth(setup_).has_grown(cluster_, table);
    if (!has_grown) return std::unexpected(has_grown.error());
    std::vector<visitor> passes(1);
    if (*has_grown) {
        grown_table_ = table.name;
        const auto count = table.partitions.size();
        passes = {[count](const auto& each) { return is_misplaced(each, count); },
                  [count](const auto& each) { return !is_misplaced(each, count); }};
    }
    for (const auto& is_wanted : passes) {
        for (const auto& each : partitions_of({table.name})) {
            const auto has_expired = has_expired_records(each);
            if (!has_expired) return std::unexpected(has_expired.error());
            if (*has_expired) shortened_table_ = table.name;
            auto done =
                compute({each, 0, consumed_end(consumed, each), 0}, ++origin_count_, is_wanted);
            if (!done) return done;
        }
    }
    return {};
}

// The unconsumed records are read last, because another task may publish their results meanwhile.
read_result row_replay::compare(const std::optional<core::partition_offsets>& consumed) {
    for (const auto& each : topics_) {
        if (!tables_.contains(each.name)) continue;
        if (auto done = compute_table(each, consumed); !done) return done;
    }
    for (const auto& each : partitions_of(outputs_)) {
        const auto has_expired = has_expired_records(each);
        if (!has_expired) return std::unexpected(has_expired.error());
        if (*has_expired) shortened_output_ = each.first;
        if (auto done = read_output(each); !done) return done;
    }
    for (const auto& each : partitions_of(tables_)) {
        auto done = compute({each, consumed_end(consumed, each), INT64_MAX, 0}, {});
        if (!done) return done;
    }
    return {};
}

std::string row_replay::shared_output() const {
    const auto found = std::ranges::find_first_of(shared_, outputs_);
    return found == shared_.end() ? "" : *found;
}

write_result row_replay::delete_surplus(topic_writer& writer) {
    write_result done;
    std::int64_t count = 0;
    const auto visit = [&](const kafka::message& row) {
        if (!row.key || !rows_.take_surplus({row.topic, base::as_text(*row.key)})) return true;
        done = send_tombstone(setup_, row, writer);
        if (done && ++count % tombstones_per_commit == 0) done = writer.commit();
        return done.has_value();
    };
    for (const auto& each : partitions_of(outputs_)) {
        if (std::ranges::count(shared_, each.first) > 0) continue;
        auto scanned = scan({each}, visit);
        if (!done || !scanned) return done ? scanned : done;
    }
    return writer.commit();
}

}  // namespace weir::connect::worker
