#include "broker/client/core/fetch_core.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "broker/client/core/fetched_records.hpp"
#include "broker/client/core/request_topics.hpp"
#include "broker/protocol/messages/fetch_request.hpp"
#include "broker/protocol/messages/fetch_response.hpp"
#include "broker/protocol/messages/list_offsets_request.hpp"
#include "broker/protocol/messages/list_offsets_response.hpp"

namespace weir::broker::client {
namespace {

using protocol::api_key;

// Only a fetch by id (KIP-516) cannot read a topic that has since taken the name.
constexpr std::int16_t fetch_by_id = 13;
constexpr link::version_range versions_with_ids{.min = 4, .max = fetch_by_id};
constexpr link::version_range versions_without_ids{.min = 4, .max = fetch_by_id - 1};
constexpr link::version_range offset_versions{.min = 1, .max = 7};
constexpr std::int8_t read_committed = 1;
// Of a request, however many brokers there are.
constexpr std::size_t answer_bytes_min = std::size_t{32} << 10;

// After this time without a successful fetch, an earlier epoch means a restored cluster.
constexpr time_us stale_metadata_max = 60'000 * us_per_ms;

// A broker that was paused or cut off still names the former leader, whose log ends before the
// reader's position (KIP-320). Epochs are comparable only within one topic id.
bool skips_stale_metadata(read_partition& known, base::uuid topic_id, std::int32_t epoch,
                          time_us now) {
    const bool is_comparable = !topic_id.is_zero() && topic_id == known.topic_id && epoch >= 0;
    if (is_comparable && epoch < known.leader_epoch) {
        if (!known.stale_since) known.stale_since = now;
        if (now - *known.stale_since < stale_metadata_max) return true;
    }
    known.stale_since.reset();
    return false;
}

auto place_of(const partition_ref& of) {
    return std::tuple<std::string_view, std::int32_t>(of->topic, of->index);
}

}  // namespace

partition_ref fetch_core::find(std::string_view topic, std::int32_t index) const {
    const auto found =
        std::ranges::lower_bound(partitions_, std::tuple(topic, index), {}, place_of);
    const bool same = found != partitions_.end() && place_of(*found) == std::tuple(topic, index);
    return same ? *found : nullptr;
}

void fetch_core::add(std::string topic, std::int32_t index, std::int64_t next) {
    auto made = std::make_shared<read_partition>(read_partition{
        .topic = std::move(topic), .index = index, .next = next < 0 ? how_.begin : next});
    const auto at = std::ranges::lower_bound(partitions_, place_of(made), {}, place_of);
    if (at != partitions_.end() && place_of(*at) == place_of(made)) return;
    partitions_.insert(at, std::move(made));
}

void fetch_core::forget(const partition_ref& what, time_us now, effects& out) {
    what->forgotten = true;
    std::erase(partitions_, what);
    if (what->asked == partition_request::none) return;
    const bool awaited = std::ranges::any_of(partitions_, [&](const auto& each) {
        return each->asked != partition_request::none && each->link == what->link;
    });
    // The next request would wait behind the one for this, which waits for records.
    auto* on = known_link(what->link);
    if (!awaited && on != nullptr && !on->requests.empty()) drop(*on, "", now, out);
}

// Takes the place of the partition as it was: answers that are under way do not fit it.
void fetch_core::read_again(const partition_ref& what, std::int64_t next, time_us now) {
    const auto found = std::ranges::find(partitions_, what);
    if (found == partitions_.end()) return;
    auto made = std::make_shared<read_partition>(*what);
    what->forgotten = true;
    made->next = next;
    made->asked = partition_request::none;
    made->waiting_bytes = 0;
    made->at_end.reset();
    made->retry_at = now + backoff_of(made->damages++);
    *found = std::move(made);
}

void fetch_core::name_topics(protocol::metadata_request& into) const {
    auto& topics = into.topics.emplace();
    for (const auto& each : partitions_) {
        if (topics.empty() || topics.back().name != each->topic)
            topics.emplace_back().name = each->topic;
    }
    into.allow_auto_topic_creation = false;
}

bool fetch_core::knows_leaders() const {
    return std::ranges::all_of(partitions_, [](const auto& each) { return each->leader >= 0; });
}

void fetch_core::take_topic(const topic_metadata& from, time_us now) {
    const std::string_view name = from.name ? std::string_view(*from.name) : "";
    if (from.error_code != error_code::none) {
        for (const auto& each : partitions_) {
            if (each->topic != name) continue;
            each->leader = -1;
            if (!is_retriable(from.error_code)) failed(each, from.error_code, now);
            if (!each->is_fetched && from.error_code == error_code::unknown_topic_or_partition)
                tell(each, {.kind = failure_kind::unknown_topic, .code = from.error_code});
        }
        return;
    }
    for (const auto& each : from.partitions) {
        const auto known = find(name, each.partition_index.value());
        if (!known) continue;
        if (skips_stale_metadata(*known, from.topic_id, each.leader_epoch.value(), now)) continue;
        // The next fetch would continue at the old offset in a new topic.
        if (const auto before = std::exchange(known->topic_id, from.topic_id);
            !before.is_zero() && !from.topic_id.is_zero() && before != from.topic_id) {
            tell(known, {.kind = failure_kind::from_broker,
                         .code = error_code::inconsistent_topic_id,
                         .text = "the topic was deleted and created again"});
        }
        const auto leader = each.leader_id.value();
        if (known->leader != leader) known->retry_at = 0;
        known->leader = leader;
        known->leader_epoch = each.leader_epoch.value();
    }
}

void fetch_core::pump(time_us now, effects& out) {
    start_pump();
    check_deadlines(now, out);
    if (partitions_.empty()) return;
    if (!knows_leaders()) want_metadata();
    pump_metadata(now, out);
    std::vector<std::int32_t> leaders;
    for (const auto& each : partitions_) {
        if (each->leader >= 0 && std::ranges::find(leaders, each->leader) == leaders.end())
            leaders.push_back(each->leader);
    }
    for (const auto leader : leaders)
        pump_leader(leader, buffer_bytes_ / leaders.size(), now, out);
}

void fetch_core::pump_leader(std::int32_t leader, std::size_t share, time_us now, effects& out) {
    std::vector<read_partition*> lookups;
    std::vector<read_partition*> due;
    std::size_t waiting = 0;
    for (const auto& each : partitions_) {
        if (each->asked != partition_request::none) {
            if (each->link == leader) return;
            continue;
        }
        if (each->leader != leader || each->paused) continue;
        if (!each->is_fetched && each->next >= 0) continue;
        waiting += each->waiting_bytes;
        if (now < each->retry_at) {
            wake(each->retry_at);
            continue;
        }
        (each->next < 0 ? lookups : due).push_back(each.get());
    }
    if (lookups.empty() && (due.empty() || waiting * 2 > share)) return;
    auto* to = link_to(leader, now, out);
    if (to == nullptr) return;
    // After read_again(), the response to an earlier Fetch would be taken for that of the next one.
    if (std::ranges::count(to->requests, asked_for::records, &request_under_way::purpose) > 0)
        return;
    // First: behind a request for records they would wait for these.
    if (!lookups.empty()) return ask_offsets(*to, lookups, now, out);
    ask_records(*to, due, share, now, out);
}

void fetch_core::ask_offsets(link& to, std::span<read_partition* const> of, time_us now,
                             effects& out) {
    protocol::list_offsets_request request;
    request.replica_id = node_id(-1);
    request.isolation_level = how_.committed_only ? read_committed : 0;
    for (auto* each : of) {
        auto& topic = topic_in(
            request.topics, &protocol::list_offsets_request::list_offsets_topic::name, each->topic);
        auto& wanted = topic.partitions.emplace_back();
        wanted.partition_index = partition_index(each->index);
        wanted.current_leader_epoch = leader_epoch(each->leader_epoch);
        wanted.timestamp = each->next;
        each->asked = partition_request::offsets;
        each->link = to.id;
    }
    const auto version = to.choose(api_key::list_offsets, offset_versions);
    if (!ask(to, request, version, asked_for::offsets, now, out)) {
        drop(to, "the broker supports no compatible version of ListOffsets", now, out);
    }
}

void fetch_core::ask_records(link& to, std::span<read_partition*> of, std::size_t share,
                             time_us now, effects& out) {
    // An answer is filled in the order of the request.
    std::ranges::sort(of, {}, [](const auto* each) {
        return std::tuple<std::uint64_t, std::string_view, std::int32_t>(each->turn, each->topic,
                                                                         each->index);
    });
    const auto bytes = std::min(how_.answer_bytes, std::max(share / 2, answer_bytes_min));
    protocol::fetch_request request;
    request.replica_id = node_id(-1);
    granted_wait_ = std::min(how_.wait_max, settings_.request_timeout / 2);
    request.max_wait_ms = static_cast<std::int32_t>(granted_wait_ / us_per_ms);
    request.min_bytes = how_.bytes_min;
    request.max_bytes = static_cast<std::int32_t>(bytes);
    request.isolation_level = how_.committed_only ? read_committed : 0;
    bool has_ids = true;
    for (auto* each : of) {
        auto& topic =
            topic_in(request.topics, &protocol::fetch_request::fetch_topic::topic, each->topic);
        topic.topic_id = each->topic_id;
        has_ids &= !each->topic_id.is_zero();
        auto& wanted = topic.partitions.emplace_back();
        wanted.partition = partition_index(each->index);
        wanted.current_leader_epoch = leader_epoch(each->leader_epoch);
        wanted.fetch_offset = offset(each->next);
        wanted.partition_max_bytes =
            static_cast<std::int32_t>(std::min(how_.partition_bytes, bytes));
        each->asked = partition_request::records;
        each->link = to.id;
    }
    const auto version =
        to.choose(api_key::fetch, has_ids ? versions_with_ids : versions_without_ids);
    if (!ask(to, request, version, asked_for::records, now, out)) {
        drop(to, "the broker supports no compatible version of Fetch", now, out);
    }
}

void fetch_core::on_closed(link_id id, const std::deque<request_under_way>&, time_us, effects&) {
    for (const auto& each : partitions_) {
        if (each->link == id) each->asked = partition_request::none;
    }
}

void fetch_core::on_answer(link& from, request_under_way& of, protocol::reader& in, time_us now,
                           effects&) {
    of.purpose == asked_for::offsets ? on_offsets(from, of, in, now)
                                     : on_records(from, of, in, now);
    if (in.failed()) return;  // the link ends
    // What the answer is silent about is asked for again.
    for (const auto& each : partitions_) {
        if (each->link != from.id || each->asked == partition_request::none) continue;
        each->asked = partition_request::none;
        failed(each, error_code::network_exception, now);
    }
}

partition_ref fetch_core::answered(const link& from, std::string_view topic,
                                   std::int32_t index) const {
    auto found = find(topic, index);
    const bool asked = found && found->link == from.id && found->asked != partition_request::none;
    if (!asked) return nullptr;
    found->asked = partition_request::none;
    return found;
}

void fetch_core::on_offsets(link& from, const request_under_way& of, protocol::reader& in,
                            time_us now) {
    const auto decoded = protocol::list_offsets_response::decode(in, of.version);
    if (!decoded) return;
    for (const auto& topic : decoded->topics) {
        for (const auto& each : topic.partitions) {
            const auto known = answered(from, topic.name, each.partition_index.value());
            if (!known) continue;
            if (each.error_code != error_code::none) {
                failed(known, each.error_code, now);
            } else if (each.offset.value() < 0) {
                failed(known, error_code::unknown_server_error, now);
            } else {
                known->next = each.offset.value();
                known->failures = 0;
            }
        }
    }
}

void fetch_core::on_records(link& from, const request_under_way& of, protocol::reader& in,
                            time_us now) {
    auto decoded = protocol::fetch_response::decode(in, of.version);
    if (!decoded) return;
    from.throttle(decoded->throttle_time_ms, now);
    std::map<base::uuid, std::string_view> names;
    for (const auto& each : partitions_) {
        if (of.version >= fetch_by_id) names.emplace(each->topic_id, each->topic);
    }
    for (auto& topic : decoded->responses) {
        const auto name =
            of.version >= fetch_by_id ? names[topic.topic_id] : std::string_view(topic.topic);
        for (auto& each : topic.partitions) {
            const auto known = answered(from, name, each.partition_index.value());
            if (!known) continue;
            switch (each.error_code) {
                case error_code::none:
                    take(known, each, now);
                    break;
                case error_code::offset_out_of_range:
                    tell(known, {.kind = failure_kind::from_broker,
                                 .code = each.error_code,
                                 .text = fmt::format("partition {}: offset {} is out of range",
                                                     known->index, known->next),
                                 .offset = known->next});
                    // Also for a reader that began at the end: the remaining records are unread.
                    known->next = at_beginning;
                    known->at_end.reset();
                    break;
                default:
                    failed(known, each.error_code, now);
            }
        }
    }
}

void fetch_core::take(const partition_ref& of, protocol::fetch_response::partition_data& data,
                      time_us now) {
    const auto whole = whole_batches_in(data.records.memory, of->next);
    const bool nothing = whole && whole->size > 0 && whole->next == of->next;
    if (!whole || nothing) {
        const auto why =
            whole ? "the response contains none of the requested records" : to_text(whole.error());
        tell(of, {.text = fmt::format("partition {} at {}: {}", of->index, of->next, why)});
        of->retry_at = now + backoff_of(of->failures++);
        return;
    }
    if (of->first_gap.value_or(of->next) == of->next) of->first_gap = whole->first_gap;
    of->failures = 0;
    of->stale_since.reset();
    of->end = data.high_watermark.value();
    const bool stable = how_.committed_only && data.last_stable_offset.value() >= 0;
    const auto end = stable ? data.last_stable_offset.value() : data.high_watermark.value();
    fetched_part part{.of = of,
                      .records = base::bytes_view(data.records.memory).first(whole->size),
                      .first = std::exchange(of->next, whole->next)};
    if (of->next >= end && of->at_end != of->next) part.end = of->at_end = of->next;
    if (part.records.empty() && !part.end) return;
    part.aborted =
        std::move(data.aborted_transactions).value_or(std::vector<aborted_transaction>());
    std::ranges::sort(part.aborted, {}, &aborted_transaction::first_offset);
    of->waiting_bytes += whole->size;
    if (whole->size > 0) of->turn = ++turn_;
    parts_.push_back(std::move(part));
}

void fetch_core::failed(const partition_ref& of, error_code error, time_us now) {
    of->retry_at = now + backoff_of(of->failures++);
    if (asks_for_metadata(error)) return want_metadata();
    if (is_retriable(error)) return;
    of->at_end.reset();  // the next report of the end shows that the error has passed
    tell(of, {.kind = failure_kind::from_broker,
              .code = error,
              .text = fmt::format("partition {}: {}", of->index, error_name(error))});
}

void fetch_core::tell(const partition_ref& of, failure why) {
    parts_.push_back({.of = of, .records = {}, .aborted = {}, .end = {}, .error = std::move(why)});
}

}  // namespace weir::broker::client
