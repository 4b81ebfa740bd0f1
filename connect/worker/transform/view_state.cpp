#include "connect/worker/transform/view_state.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/worker/cuts/cut_writer.hpp"
#include "connect/worker/cuts/partition_records.hpp"

namespace weir::connect::worker {

data::state_owner owner_of(const task_setup& setup) {
    const auto& name = setup.component->state_name();
    return {setup.component->name, name, group_of(setup) != "connect-" + name};
}

std::string reset_command(const task_setup& setup) {
    return fmt::format("`weir reset {}`", setup.component->name);
}

std::vector<std::string> shared_outputs_of(const task_setup& setup) {
    const auto& ask = setup.options->shared_outputs_of;
    return ask ? ask(setup.component->name) : setup.component->shared_outputs;
}

std::expected<std::unique_ptr<state::durable_store>, run_end> restore_state(
    const task_setup& setup, topic_writer& writer, kafka::consumer& cluster,
    state::record_function send, std::function<bool()> is_stopping) {
    const auto group = group_of(setup);
    state::topic_access access{scan_access_of(setup, cluster)};
    if (const auto rules = writer.describe(state::state_topic_name(group))) access.rules = *rules;
    auto store = state::restore_store({.data_dir = setup.options->node_dir.string(),
                                       .group = group,
                                       .bytes_max = setup.component->state_bytes_max,
                                       .send = std::move(send),
                                       .is_stopping = std::move(is_stopping)},
                                      std::move(access));
    if (!store) return std::unexpected(store_failure_end(setup, store.error(), {}));
    return std::move(*store);
}

std::expected<bool, run_end> commit_reset_mark(const task_setup& setup, kafka::consumer& cluster,
                                               topic_writer& writer) {
    const auto group = group_of(setup);
    const auto topic = state::state_topic_name(group);
    write_result done;
    const auto send = [&](std::string_view key, state::optional_bytes value) {
        const kafka::record record{.topic = topic,
                                   .partition = 0,
                                   .key = base::as_bytes(key),
                                   .value = kafka::optional_bytes(value)};
        if (done) done = writer.send({&record, 1}, 0);
        return done.has_value();
    };
    state::topic_access access{scan_access_of(setup, cluster)};
    if (const auto rules = writer.describe(topic)) access.rules = *rules;
    // A node that has no copy of the state gets none.
    const auto node_dir = setup.options->node_dir.string();
    std::error_code ignored;
    const bool has_copy = std::filesystem::exists(state::state_directory(node_dir, group), ignored);
    const auto store =
        state::restore_store({.data_dir = has_copy ? node_dir : "",
                              .group = group,
                              .send = send,
                              .is_stopping = [&] { return setup.control->is_ending(); }},
                             std::move(access));
    if (!store && store.error().kind == state::store_errc::refused) return false;
    if (!store) return std::unexpected(store_failure_end(setup, store.error(), {}));
    (*store)->put(data::reset_key, "");
    if (!setup.component->is_stateful) (*store)->erase(data::row_topics_key);
    if (!(*store)->send_changes() && done)
        return std::unexpected(store_failure_end(setup, *(*store)->failure(), {}));
    if (done) done = writer.commit();
    if (!done) return std::unexpected(done.error());
    (*store)->on_committed();
    return true;
}

// It only improves a message, so it reads little and ignores failures.
void find_former_name(const task_setup& setup, data::stateful_transform& transform,
                      kafka::consumer& cluster, const std::vector<kafka::topic_info>& topics) {
    constexpr std::int64_t offsets_max = 20'000;
    constexpr std::int64_t search_ms_max = 3000;
    const auto has_records = [&](const data::stream_route& route) {
        if (std::ranges::count(topics, route.to, &kafka::topic_info::name) == 0) return false;
        const auto ends =
            kafka::offsets_at_times(cluster, {{route.to}}, milliseconds(search_ms_max));
        return setup.component->partitions > 1 || (ends && ends->front().offset > 0);
    };
    const auto& view = *setup.component;
    if (transform.status().has_published || !view.shared_outputs.empty()) return;
    if (std::ranges::none_of(view.routes, has_records)) return;
    const auto until_ms = base::steady_ms() + search_ms_max;
    const auto is_stopping = [&] {
        return setup.control->is_ending() || base::steady_ms() > until_ms;
    };
    const auto prefix = state::state_topic_name("connect-");
    for (const auto& each : topics) {
        if (!each.name.starts_with(prefix) || is_stopping()) continue;
        const auto name = each.name.substr(prefix.size());
        if (name == view.state_name()) continue;
        const auto peeked = state::peek_store(
            {.data_dir = {}, .group = "connect-" + name, .send = {}, .is_stopping = is_stopping},
            {scan_access_of(setup, cluster)}, {{&data::outputs_key, 1}, offsets_max});
        if (peeked && !peeked->entries.empty())
            transform.compare_outputs(name, peeked->entries.begin()->second);
    }
}

view_gauges gauges_of(const data::stateful_transform& transform, const data::state_store& store) {
    view_gauges out;
    for (const auto& [space, usage] : store.usage()) {
        auto name = transform.space_name(space);
        const auto found =
            std::ranges::find(out.operators, name, &view_gauges::operator_state::name);
        auto& sum =
            found != out.operators.end() ? *found : out.operators.emplace_back(std::move(name));
        sum.keys += usage.keys;
        sum.bytes += usage.bytes;
    }
    const auto status = transform.status();
    if (status.watermark_us != data::no_time) out.watermark_us = status.watermark_us;
    if (status.holder != nullptr) {
        out.holder_topic = status.holder->topic;
        out.holder_partition = status.holder->partition;
    }
    return out;
}

run_end store_failure_end(const task_setup& setup, const state::store_failure& failure,
                          const view_gauges& gauges) {
    if (failure.kind == state::store_errc::stopped) return asked();
    if (failure.kind == state::store_errc::refused) {
        return cannot_heal(fmt::format("{}. To compute the result again, run {}", failure.text,
                                       reset_command(setup)));
    }
    if (failure.kind != state::store_errc::too_large) return may_heal(failure.text);
    auto reason = fmt::format("the state has grown beyond state_max ({} bytes)",
                              setup.component->state_bytes_max);
    const auto largest =
        std::ranges::max_element(gauges.operators, {}, &view_gauges::operator_state::bytes);
    if (largest != gauges.operators.end()) {
        reason += fmt::format("; the largest operator is {}, with {} bytes in {} keys",
                              largest->name, largest->bytes, largest->keys);
    }
    return cannot_heal(reason + "; nothing is lost: raise state_max to continue");
}

void delete_local_state(const task_setup& setup, const std::string& group) {
    if (group.empty()) return;
    std::error_code error;
    const auto directory = state::state_directory(setup.options->node_dir.string(), group);
    if (!setup.options->node_dir.empty()) std::filesystem::remove_all(directory, error);
    if (error)
        base::log_warn("{}: cannot delete {}: {}", task_name(setup), directory, error.message());
}

void release_state(const task_setup& setup, const std::string& group) {
    if (group.empty()) return;
    delete_cut(setup, view_transactional_id(group));
    delete_local_state(setup, group);
    base::log_info("{}: the topic {} keeps its former state; delete it if it is no longer needed",
                   task_name(setup), state::state_topic_name(group));
}

}  // namespace weir::connect::worker
