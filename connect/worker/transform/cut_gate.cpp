#include "connect/worker/transform/cut_gate.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/pipeline/cut_reach.hpp"
#include "connect/worker/cuts/partition_records.hpp"
#include "connect/worker/cuts/queued_message.hpp"
#include "connect/worker/topics/table_records.hpp"
#include "connect/worker/transform/view_state.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::int64_t check_interval_ms = 1000;
constexpr milliseconds record_wait{5};
constexpr milliseconds commit_wait{1};
constexpr std::size_t batch_records_max = 4096;
constexpr std::size_t held_bytes_max = std::size_t{6} << 20;
constexpr std::size_t partition_bytes_min = std::size_t{64} << 10;

std::string cut_key(const task_setup& setup) {
    return "connect-transform-" + group_of(setup);
}

std::expected<bool, run_end> has_own_cut(const task_setup& setup, cut_input& cluster) {
    if (auto connected = cluster.connect(); !connected) return std::unexpected(connected.error());
    const auto topics = cluster.list_topics();
    if (!topics) return std::unexpected(may_heal("the cluster does not list its topics"));
    if (std::ranges::count(*topics, core::cuts_topic, &kafka::topic_info::name) == 0) return false;
    const auto key = cut_key(setup);
    bool out = false;
    const auto visit = [&](const kafka::message& each) {
        if (each.key && base::as_text(*each.key) == key) out = each.value.has_value();
        return true;
    };
    const auto scanned = scan_cuts(setup, cluster, visit);
    if (!scanned) return std::unexpected(scanned.error());
    return out;
}

// Uses a separate transactional id, so that the deletion does not fence the task's producer.
void delete_own_cut(const task_setup& setup) {
    delete_cut(setup, transform_transactional_id(setup) + "-cut", cut_key(setup));
}

}  // namespace

cut_gate::cut_gate(const task_setup& setup, topic_writer& writer)
    : setup_(setup),
      writer_(writer),
      input_(setup, {}),
      cuts_(setup, writer),
      outputs_(outputs_of(setup)) {}

bool cut_gate::is_wanted() const {
    const auto& component = *setup_.component;
    return may_read_cuts_ && pipeline::why_drops_cuts(component).empty() &&
           shared_outputs_of(setup_).empty() && (has_cut_ || feeds_a_table(setup_));
}

write_result cut_gate::begin(bool has_offsets) {
    if (!setup_.component->writes_captured_rows) return {};
    cut_input cluster(setup_, {});
    const auto found = setup_.task == 0 ? has_own_cut(setup_, cluster) : false;
    if (!found && !found.error().is_denied) return std::unexpected(found.error());
    may_read_cuts_ = found.has_value();
    if (!may_read_cuts_) {
        base::log_warn(
            "{}: may not read the topic weir-cuts, so its readers may see a part of a "
            "transaction; allow Read on that topic",
            task_name(setup_));
    }
    has_cut_ = found.value_or(false);
    if (has_offsets || !is_wanted()) return {};
    if (auto opened = cuts_.open(cut_key(setup_)); !opened) return opened;
    // After a reset, readers must wait until the former results are replaced.
    if (has_cut_) cuts_.set_moment({.is_partial = true}, input_.cuts());
    cuts_.set_loading(has_cut_ ? core::topic_list() : outputs_);
    has_cut_ = cuts_.writes_cuts();
    return cuts_.commit();
}

// librdkafka keeps a partition paused across assignments.
void cut_gate::on_revoked(group_reader& reader) {
    for (const auto& each : std::exchange(paused_, {}))
        reader.resume(each);
    is_open_ = false;
    check_at_ms_ = INT64_MAX;
}

void cut_gate::on_delivered(const kafka::delivery& what) {
    if (is_open_ || what.topic == core::cuts_topic) cuts_.on_delivered(what);
}

// A reader of the results may be added at any time.
write_result cut_gate::check(group_reader& reader) {
    const auto now_ms = base::steady_ms();
    if (now_ms < check_at_ms_) return {};
    check_at_ms_ = now_ms + check_interval_ms;
    if (is_open_) {
        setup_.control->set_trouble(input_.problem(0));
        return {};
    }
    if (!may_read_cuts_) check_at_ms_ = INT64_MAX;
    if (is_wanted()) {
        if (auto opened = open(reader); !opened || is_open_) return opened;
    }
    if (std::exchange(has_cut_, false)) delete_own_cut(setup_);
    return {};
}

write_result cut_gate::open(group_reader& reader) {
    if (auto connected = input_.connect(); !connected) return connected;
    const auto topics = input_.list_topics();
    if (!topics) return std::unexpected(may_heal("the cluster does not list its topics"));
    const auto assigned = reader.progress().assigned();
    for (const auto& topic : *topics) {
        if (std::ranges::count(setup_.component->from, topic.name) == 0) continue;
        // Another worker shares the input, or a rebalance is about to follow.
        if (std::ranges::count(assigned, topic.name, &core::partition_name::first) <
            std::ssize(topic.partitions)) {
            check_at_ms_ = INT64_MAX;
            return {};
        }
    }
    if (!cuts_.is_open()) {
        if (auto opened = cuts_.open(cut_key(setup_)); !opened) return opened;
    }
    if (!cuts_.writes_cuts()) return {};
    if (!input_.is_open()) {
        if (auto opened = input_.open(); !opened) return opened;
    }
    if (auto followed = input_.follow_partitions(assigned); !followed) return followed;
    reached_.clear();
    for (const auto& each : assigned)
        input_.queues().reach(each, reader.progress().wanted_from(each).value_or(0));
    step_ = {};
    is_open_ = has_cut_ = true;
    is_at_cut_ = has_new_steps_ = awaits_assignment_ = false;
    return {};
}

milliseconds cut_gate::poll_wait() const {
    const bool lacks_records = !input_.queues().is_step_done() && !batch_.is_full();
    return lacks_records ? record_wait : milliseconds(0);
}

read_result cut_gate::hold(group_reader& reader, kafka::message_batch& messages) {
    auto& queues = input_.queues();
    read_result out;
    for_runs(messages, [&](const auto& name, std::size_t begin, std::size_t end, std::int64_t) {
        auto* queue = queues.find(name);
        if (queue == nullptr || messages.at(begin).offset < queue->fetched) {
            out = std::unexpected(may_heal(name.first + " has lost records; restarting"));
            return;
        }
        reached_.insert(name);
        for (std::span rest(&messages.at(begin), end - begin); !rest.empty();) {
            auto copies = copy_messages(rest, queue->topic);
            rest = rest.subspan(copies.size());
            for (auto& each : copies)
                queues.push(*queue, std::move(each));
        }
    });
    messages.clear();
    for (const auto& [name, end] : reader.take_ends()) {
        queues.reach(name, end);
        reached_.insert(name);
    }
    return out;
}

// A partition without waiting records is never paused, so a step can always end.
void cut_gate::limit_fetches(group_reader& reader) {
    const auto& queues = input_.queues().all();
    for (const auto& [name, queue] : queues) {
        const auto share = std::max(held_bytes_max / queues.size(), partition_bytes_min);
        if (queue.bytes > share && paused_.insert(name).second) reader.pause(name);
        if (queue.bytes <= share / 2 && paused_.erase(name) > 0) reader.resume(name);
    }
}

void cut_gate::begin_steps() {
    auto& cuts = input_.cuts();
    auto& queues = input_.queues();
    for (std::size_t count = 0; count < batch_records_max && cuts.next_step() != nullptr;) {
        if (has_new_steps_ && cuts.next_step()->follows_stop) return;
        step_ = cuts.take_step();
        has_new_steps_ = true;
        is_at_cut_ = false;
        for (const auto& [name, end] : step_.ends) {
            auto* queue = queues.find(name);
            awaits_assignment_ |= queue == nullptr;
            if (queue != nullptr) count += static_cast<std::size_t>(queues.extend(*queue, end));
        }
    }
}

write_result cut_gate::pass(group_reader& reader, kafka::message_batch& messages) {
    if (auto checked = check(reader); !checked || !is_open_) return checked;
    if (auto held = hold(reader, messages); !held) return held;
    auto& queues = input_.queues();
    const bool is_idle = queues.is_step_done() && input_.cuts().next_step() == nullptr;
    const auto wait = has_new_steps_ ? commit_wait : idle_poll;
    if (auto read = input_.read(is_idle ? wait : milliseconds(0)); !read) return read;
    if (queues.is_step_done()) begin_steps();
    batch_ = {.count_max = std::min<std::size_t>(batch_records_max,
                                                 setup_.history->transactions.size_max())};
    queues.take(batch_);
    for (const auto& each : batch_.records)
        messages.add(message_of(each));
    limit_fetches(reader);
    return {};
}

void cut_gate::on_processed(group_reader& reader) {
    auto& queues = input_.queues();
    for (const auto& each : reached_)
        reader.progress().reach(each, queues.find(each)->position());
    is_at_cut_ = step_.loading && queues.is_step_done() && !awaits_assignment_;
}

bool cut_gate::is_at_stop() const {
    const auto* next = input_.cuts().next_step();
    const bool has_ended = has_new_steps_ && input_.queues().is_step_done();
    return has_ended && next != nullptr && next->follows_stop;
}

bool cut_gate::is_caught_up() const {
    return has_new_steps_ && input_.queues().is_step_done() && !input_.cuts().next_step();
}

core::topic_list cut_gate::results_of(const core::topic_list& inputs) const {
    core::topic_list out;
    for (const auto& each : setup_.component->routes) {
        if (std::ranges::binary_search(inputs, each.from)) core::add_topic(out, each.to);
    }
    return out;
}

bool cut_gate::prepare_commit() {
    if (!is_open_ || !step_.loading) return false;
    cuts_.set_loading(results_of(*step_.loading));
    cuts_.set_unfinished(results_of(*step_.unfinished));
    auto moment = input_.moment_of(step_);
    moment.is_partial = !is_at_cut_;
    cuts_.set_moment(std::move(moment), input_.cuts());
    if (input_.queues().is_step_done()) has_new_steps_ = false;
    return cuts_.is_due();
}

write_result cut_gate::commit() {
    if (!is_open_) return writer_.commit();
    auto done = cuts_.collect_ends();
    return done ? cuts_.commit() : done;
}

void delete_transform_cut(const task_setup& setup) {
    cut_input cluster(setup, {});
    if (has_own_cut(setup, cluster).value_or(false)) delete_own_cut(setup);
}

}  // namespace weir::connect::worker
