#include "connect/worker/transform/view_remains.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "base/text/numbers.hpp"
#include "connect/data/column_types.hpp"
#include "connect/worker/cuts/partition_records.hpp"
#include "connect/worker/topics/topic_ids.hpp"
#include "connect/worker/transform/view_state.hpp"

namespace weir::connect::worker {
namespace {

write_result delete_rows(const task_setup& setup, cut_input& cluster,
                         const core::partition_name& from, topic_writer& writer) {
    std::set<std::string> keys;
    const auto visit = [&](const kafka::message& message) {
        if (!message.key) return true;
        std::string key(base::as_text(*message.key));
        if (message.value) {
            keys.insert(std::move(key));
        } else {
            keys.erase(key);
        }
        return true;
    };
    if (auto scanned = scan_records(setup, cluster, {from}, visit); !scanned) return scanned;
    const auto removal = data::write_types_headers({.role = data::record_role::removal}).back();
    const kafka::header header{.key = data::types_header, .value = base::as_bytes(removal)};
    for (const auto& each : keys) {
        const kafka::record tombstone{.topic = from.first,
                                      .partition = from.second,
                                      .key = base::as_bytes(each),
                                      .headers = {&header, 1}};
        if (auto sent = writer.send({&tombstone, 1}, 0); !sent) return sent;
    }
    return {};
}

}  // namespace

std::expected<core::topic_list, run_end> topics_with_remains(
    const task_setup& setup, const std::vector<kafka::topic_info>& topics) {
    const auto exists = [&](std::string_view name) {
        return std::ranges::count(topics, name, &kafka::topic_info::name) > 0;
    };
    const auto group = group_of(setup);
    core::topic_list out;
    if (!exists(state::state_topic_name(group))) return out;
    cut_input cluster(setup, {});
    if (auto connected = cluster.connect(); !connected) return std::unexpected(connected.error());
    const auto peeked =
        state::peek_store({.data_dir = {},
                           .group = group,
                           .send = {},
                           .is_stopping = [&] { return setup.control->is_ending(); }},
                          {scan_access_of(setup, cluster.cluster())}, {{&data::row_topics_key, 1}});
    if (!peeked && peeked.error().kind == state::store_errc::refused) return out;
    if (!peeked) return std::unexpected(store_failure_end(setup, peeked.error(), {}));
    if (peeked->entries.empty()) return out;
    const auto& routes = setup.component->routes;
    for (const auto line : std::views::split(peeked->entries.begin()->second, '\n')) {
        const std::string_view text(line.begin(), line.end());
        const auto topic = text.substr(0, text.find(' '));
        // A reset could not tell the rows of other components from these.
        if (std::ranges::count(setup.component->shared_outputs, topic) > 0) continue;
        if (!exists(topic) || std::ranges::count(routes, topic, &data::stream_route::to) == 0)
            continue;
        const auto id =
            base::parse_number<std::int64_t>(text.substr(text.find(' ') + 1)).value_or(0);
        weir_partition now{.topic = data::text_of(topic)};
        if (auto set = set_topic_ids(setup, {&now, 1}); !set) return std::unexpected(set.error());
        // A topic that was created again has none of the rows.
        if (id == 0 || now.topic_id == 0 || now.topic_id == id) core::add_topic(out, topic);
    }
    return out;
}

std::string remains_problem(const task_setup& setup, const std::string& topic) {
    return fmt::format(
        "\"{}\" has the rows of this transform's former stateful SQL, which SQL without state "
        "never "
        "updates or deletes; undo the edit to continue as before, set another `to`, or run {}, "
        "which deletes them",
        topic, reset_command(setup));
}

write_result delete_remains(const task_setup& setup) {
    cut_input cluster(setup, {});
    if (auto connected = cluster.connect(); !connected) return connected;
    const auto topics = cluster.list_topics();
    if (!topics) return std::unexpected(may_heal("the cluster does not list its topics"));
    const auto outputs = topics_with_remains(setup, *topics);
    if (!outputs) return std::unexpected(outputs.error());
    if (outputs->empty()) return {};
    const auto group = group_of(setup);
    topic_writer writer(setup);
    auto done = writer.open({.transactional_id = view_transactional_id(group),
                             .transaction_timeout = long_transaction_timeout,
                             .needs_ownership = false});
    for (const auto& topic : *topics) {
        if (!std::ranges::binary_search(*outputs, topic.name)) continue;
        for (const auto each : topic.partitions) {
            if (done) done = delete_rows(setup, cluster, {topic.name, each}, writer);
        }
    }
    // The state topic stays, because its deletion would be reported as a loss if the view returns.
    const auto is_marked =
        done ? commit_reset_mark(setup, cluster.cluster(), writer) : std::unexpected(done.error());
    if (!is_marked || !*is_marked) {
        writer.abort();
        return std::unexpected(is_marked ? may_heal("the state topic has become unusable")
                                         : is_marked.error());
    }
    delete_local_state(setup, group);
    return {};
}

}  // namespace weir::connect::worker
