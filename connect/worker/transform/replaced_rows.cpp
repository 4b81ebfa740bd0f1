#include "connect/worker/transform/replaced_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "base/crc32c.hpp"
#include "base/text/glob.hpp"
#include "base/text/numbers.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/record_views.hpp"
#include "connect/worker/cuts/partition_records.hpp"
#include "connect/worker/topics/group_offsets.hpp"
#include "connect/worker/topics/table_records.hpp"
#include "connect/worker/transform/view_state.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::string_view cleared_prefix = "cleared ";
constexpr std::string_view remains_prefix = "remains ";
constexpr std::string_view lacks_word = " lacks";
constexpr std::string_view truncated_word = " truncated";
constexpr std::string_view keyless_word = " keyless";
constexpr std::int64_t readers_interval_ms = 1000;
// Well below the timeouts of a transaction and of the group's session.
constexpr std::int64_t commit_interval_ms = 1000;

core::partition_name partition_of(const kafka::message& message) {
    return {std::string(message.topic), message.partition};
}

std::string outputs_word(const pipeline::component& transform) {
    std::set<std::string_view> topics;
    for (const auto& route : transform.routes)
        topics.insert(route.to);
    const auto text = fmt::to_string(fmt::join(topics, ","));
    return fmt::format(" to={:08x}", base::crc32c(base::as_bytes(text)));
}

std::unexpected<run_end> unknown_offsets(std::string_view topic) {
    return std::unexpected(may_heal(fmt::format("cannot read the offsets of {}", topic)));
}

std::expected<bool, run_end> has_older_record(const task_setup& setup, cut_input& cluster,
                                              const kafka::topic_info& topic,
                                              const kafka::message& truncate) {
    bool out = false;
    const auto visit = [&](const kafka::message& message) {
        out |= message.timestamp_ms < truncate.timestamp_ms;
        return false;
    };
    for (const auto each : topic.partitions) {
        const auto scanned =
            scan_records(setup, cluster, {.from = {topic.name, each}, .open_wait_ms = 0}, visit);
        if (!scanned) return std::unexpected(scanned.error());
    }
    return out;
}

// Whether the results of that input may share a topic with those of another input or component.
// A key that the input once had may belong to one of their rows by now.
bool shares_output(const task_setup& setup, const std::string& input,
                   const std::vector<kafka::topic_info>& topics) {
    const auto& routes = setup.component->routes;
    const auto shared = shared_outputs_of(setup);
    const auto reads_other_input = [&](const data::stream_route& route) {
        return std::ranges::any_of(topics, [&](const auto& each) {
            return each.name != input && base::glob_matches(route.from, each.name);
        });
    };
    for (const auto& own : routes) {
        if (!base::glob_matches(own.from, input)) continue;
        if (std::ranges::count(shared, own.to) > 0) return true;
        for (const auto& other : routes) {
            const bool may_meet = other.to == own.to || other.to.empty() || own.to.empty();
            if (may_meet && reads_other_input(other)) return true;
        }
    }
    return false;
}

}  // namespace

// Other readers of the output get no tombstones for a TRUNCATE, as in earlier releases.
bool takes_rows_back(const task_setup& setup, data::row_retractor::truncate_kind kind) {
    using enum data::row_retractor::truncate_kind;
    return kind == begins_snapshot || (kind == plain && feeds_a_table(setup));
}

replaced_rows::replaced_rows(const task_setup& setup, data::stream_transform& transform,
                             transform_output& output, topic_writer& writer, cut_gate& gate,
                             former_rows& former)
    : setup_(setup),
      former_(former),
      transform_(dynamic_cast<data::row_retractor*>(&transform)),
      output_(output),
      writer_(writer),
      gate_(gate) {}

read_result replaced_rows::load(const group_reader::partitions& assigned) {
    if (transform_ == nullptr && !former_.has_passed_edit()) return {};
    std::vector<kafka::group_offset> wanted;
    wanted.reserve(assigned.size());
    for (const auto& each : assigned)
        wanted.push_back({.topic = each.topic, .partition = each.partition});
    const auto found =
        group_offsets_reader(*setup_.options).read_partitions(setup_, std::move(wanted));
    if (!found) return std::unexpected(may_heal(offsets_problem(setup_, found.error())));
    if (auto same = former_.confirm(*found); !same || transform_ == nullptr) return same;
    notes_.clear();
    for (const auto& each : *found) {
        auto& into = notes_[{each.topic, each.partition}];
        const std::string_view text = each.metadata;
        const bool still_lacks = text.contains(lacks_word) && !former_.has_passed_edit() &&
                                 !setup_.component->stream.missing_is_null;
        if (still_lacks && !transform_->lost_columns())
            lost_column_ = "it is named when the next row arrives";
        into.has_remains = text.starts_with(remains_prefix);
        into.has_truncated_rows = text.contains(truncated_word);
        into.has_keyless_rows = text.contains(keyless_word);
        if (each.offset < 0) into.cleared_offset = -1;
        if (!into.has_remains && !text.starts_with(cleared_prefix)) continue;
        const auto rest = text.substr(text.find(' ') + 1);
        into.cleared_offset =
            base::parse_number<std::int64_t>(rest.substr(0, rest.find(' '))).value_or(0);
        // Another output has no rows of earlier records, and must not get their keys.
        if (!text.contains(outputs_word(*setup_.component))) into = {.cleared_offset = each.offset};
    }
    report();
    return {};
}

void replaced_rows::note_read(const core::partition_name& from, std::int64_t offset) {
    if (transform_ == nullptr) return;
    auto& cleared = notes_[from].cleared_offset;
    // The offset is lower if the topic was created again.
    if (cleared < 0 || offset < cleared) cleared = offset;
}

bool replaced_rows::take_truncate(const core::partition_name& from) {
    using enum data::row_retractor::truncate_kind;
    const auto kind = transform_ != nullptr ? transform_->take_truncate() : none;
    if (kind == none) [[likely]]
        return false;
    const bool takes_back = takes_rows_back(setup_, kind);
    notes_[from].has_truncated_rows = !takes_back;
    return takes_back;
}

void replaced_rows::follow_keyless(const core::partition_name& from) {
    if (transform_ != nullptr && transform_->take_keyless_remains())
        notes_[from].has_keyless_rows = true;
}

void replaced_rows::follow_readers() {
    if (base::steady_ms() < readers_due_ms_) return;
    readers_due_ms_ = base::steady_ms() + readers_interval_ms;
    const auto has_outdated_rows = [](const note& each) {
        return each.has_truncated_rows || each.has_keyless_rows;
    };
    if (std::ranges::any_of(notes_ | std::views::values, has_outdated_rows)) report();
}

void replaced_rows::follow_columns() {
    const auto lost = transform_ != nullptr ? transform_->lost_columns() : std::nullopt;
    if (!lost) return;
    // Several statements may write rows of different shapes to one topic, but a view has one.
    const auto is_of_view = [this](const data::row_retractor::lost_column& each) {
        const auto& ask = setup_.options->users_of;
        return ask && ask(setup_.component->name, each.topic).has_stateful_writer;
    };
    const auto found = std::ranges::find_if(*lost, is_of_view);
    const auto now = found == lost->end() ? "" : found->reason;
    if (now == lost_column_) return;
    lost_column_ = now;
    report();
}

void replaced_rows::stamp(std::vector<kafka::group_offset>& offsets) const {
    for (auto& each : offsets) {
        const auto found = notes_.find({each.topic, each.partition});
        if (found == notes_.end()) continue;
        const auto [cleared_offset, has_remains, has_truncated_rows, has_keyless_rows] =
            found->second;
        each.metadata =
            fmt::format("{}{}{}", has_remains ? remains_prefix : cleared_prefix,
                        std::max<std::int64_t>(cleared_offset, 0), outputs_word(*setup_.component));
        if (!lost_column_.empty()) each.metadata += lacks_word;
        if (has_truncated_rows) each.metadata += truncated_word;
        if (has_keyless_rows) each.metadata += keyless_word;
    }
    former_.stamp(offsets);
}

write_result replaced_rows::remove(const kafka::message& truncate,
                                   const kafka::membership& member) {
    cut_input cluster(setup_, {});
    if (auto connected = cluster.connect(); !connected) return connected;
    const auto topics = cluster.list_topics();
    if (!topics) return unknown_offsets(truncate.topic);
    const auto topic = std::ranges::find(*topics, truncate.topic, &kafka::topic_info::name);
    if (topic == topics->end()) return unknown_offsets(truncate.topic);
    if (topic->partitions.size() == 1 && !shares_output(setup_, topic->name, *topics)) {
        if (auto done = retract(cluster, truncate, member); !done) return done;
    } else {
        // A tombstone could follow the new row, which another partition has, or delete a
        // row of another writer.
        const auto has_rows = has_older_record(setup_, cluster, *topic, truncate);
        if (!has_rows) return std::unexpected(has_rows.error());
        notes_[partition_of(truncate)].has_remains |= *has_rows;
    }
    report();
    return commit(truncate, member);
}

write_result replaced_rows::retract(cut_input& cluster, const kafka::message& truncate,
                                    const kafka::membership& member) {
    const auto from = partition_of(truncate);
    const auto range = offsets_of(cluster, from);
    if (!range) return std::unexpected(range.error());
    const auto first = std::min(range->begin, truncate.offset);
    auto& known = notes_[from];
    if (known.cleared_offset < first) {
        const auto rules = writer_.describe(from.first);
        known.has_remains |= !rules || !rules->is_compacted;
        known.cleared_offset = first;
    }
    write_result done;
    auto commit_at_ms = base::steady_ms() + commit_interval_ms;
    const auto visit = [&](const kafka::message& message) {
        done = output_.retract(*transform_, message, truncate.timestamp_ms);
        follow_keyless(from);
        known.cleared_offset = done ? message.offset + 1 : message.offset;
        if (done && base::steady_ms() >= commit_at_ms) {
            done = commit(truncate, member);
            commit_at_ms = base::steady_ms() + commit_interval_ms;
        }
        return done.has_value();
    };
    const auto scanned =
        scan_records(setup_, cluster, {from, known.cleared_offset, truncate.offset}, visit);
    if (!done || !scanned) return done ? scanned : done;
    known.cleared_offset = truncate.offset;
    return {};
}

// The offset makes the commit fail if another member has the partition by now.
write_result replaced_rows::commit(const kafka::message& truncate,
                                   const kafka::membership& member) {
    std::vector<kafka::group_offset> offsets = {{.topic = std::string(truncate.topic),
                                                 .partition = truncate.partition,
                                                 .offset = truncate.offset}};
    stamp(offsets);
    auto done = output_.send();
    if (done) done = writer_.send_offsets(member, offsets);
    gate_.prepare_commit();
    return done ? gate_.commit() : done;
}

void replaced_rows::report() const {
    if (!lost_column_.empty() && former_.problem().empty()) {
        return setup_.control->set_partial_trouble(fmt::format(
            "the latest rows of its input lack a column that the SQL reads, so it counts as null "
            "({}); undo the edit that has removed it, or set missing_columns = \"null\"",
            lost_column_));
    }
    for (const auto& [partition, each] : notes_) {
        if (!each.has_truncated_rows || !feeds_a_table(setup_)) continue;
        return setup_.control->set_partial_trouble(fmt::format(
            "its results keep the rows that \"{}\" had before a truncate, because no view or copy "
            "read them at that time; run {}",
            partition.first, reset_command(setup_)));
    }
    for (const auto& [partition, each] : notes_) {
        if (!each.has_keyless_rows || !feeds_a_table(setup_)) continue;
        return setup_.control->set_partial_trouble(fmt::format(
            "its results keep outdated rows, because \"{}\" has had records without a key; give "
            "the table a key, select one with AS _key, or set format = \"debezium\". Then stop the "
            "source, delete that topic and the output, run {}, and reset the output's readers and "
            "the source",
            partition.first, reset_command(setup_)));
    }
    const auto found =
        std::ranges::find_if(notes_, [](const auto& each) { return each.second.has_remains; });
    // In a topic that is not compacted, the remaining rows expire.
    if (found == notes_.end() || (!setup_.component->compact && !feeds_a_table(setup_)))
        return setup_.control->set_partial_trouble(former_.problem());
    setup_.control->set_partial_trouble(fmt::format(
        "a truncate or a new snapshot has replaced the rows of \"{}\", but the topic has several "
        "partitions or expired records, or the output also has other rows, so deleted rows may "
        "stay in the "
        "output; stop the source, delete that topic and the output, run {}, reset any other "
        "writer of the output, and then reset the source",
        found->first.first, reset_command(setup_)));
}

}  // namespace weir::connect::worker
