#include "connect/worker/cuts/cut_writer.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/client_choice.hpp"
#include "connect/worker/core/change_lists.hpp"
#include "connect/worker/topics/group_offsets.hpp"

namespace weir::connect::worker {
namespace {

constexpr milliseconds delete_timeout{2000};
// Readers see that an old moment still holds only until compaction removes the cuts after it.
constexpr std::int64_t renewal_interval_ms = 5000;

// In a transaction of the same id, which also aborts one that a killed run left open.
kafka::client_result<void> write_tombstone(const task_setup& setup, const std::string& id,
                                           const std::string& cut_key) {
    const auto client = make_offsets_client(setup);
    if (!client) return std::unexpected(client.error());
    const auto topic = (*client)->topic(std::string(core::cuts_topic), delete_timeout);
    if (!topic) return std::unexpected(topic.error());
    if (topic->error_code != 0) return {};
    auto options = client_options_of(setup, "producer");
    options.settings.emplace_back("transactional.id", id);
    const auto made = kafka::choose_producer(
        setup.options->producer, std::move(options), [](const auto&) {}, kafka::reports::all);
    if (!made) return std::unexpected(made.error());
    auto& producer = **made;
    if (auto fenced = producer.init_transactions(delete_timeout); !fenced) return fenced;
    if (auto begun = producer.begin_transaction(); !begun) return begun;
    std::vector<std::string> keys = {cut_key.empty() ? id : cut_key};
    if (setup.component->kind == pipeline::component_kind::source)
        keys.insert(keys.begin(), core::changes_key(id, 0));
    // The built-in client takes a record only when it knows the topic's partitions.
    const auto until_ms = base::steady_ms() + delete_timeout.count();
    for (const auto& key : keys) {
        const kafka::record tombstone{
            .topic = core::cuts_topic, .partition = 0, .key = base::as_bytes(key)};
        for (auto sent = producer.send(tombstone, 0); !sent; sent = producer.send(tombstone, 0)) {
            const bool is_full = sent.error().kind == kafka::client_errc::queue_full;
            if (!is_full || base::steady_ms() > until_ms) return sent;
            producer.poll(idle_poll);
        }
    }
    return producer.commit_transaction(delete_timeout);
}

}  // namespace

void cut_writer::warn_without_cuts(const std::string& reason) const {
    base::log_warn(
        "{}: may not write the topic weir-cuts ({}); continuing without cuts, so a sink may show "
        "a part of a transaction. Allow Create and Write on that topic and restart the {}",
        task_name(setup_), reason, table_of(setup_.component->kind));
}

write_result cut_writer::open(const std::string& key) {
    key_ = key.empty() ? out_.transactional_id() : key;
    cut_.outputs = outputs_of(setup_);
    if (!cut_.is_of_source()) cut_.by = "transform." + setup_.component->name;
    changes_n_ = base::wall_us();
    order_.n = static_cast<std::uint64_t>(changes_n_);
    if (out_.transactional_id().empty()) return {};
    if (std::exchange(setup_.history->is_cut_denied, false)) {
        warn_without_cuts("access is denied");
        return {};
    }
    auto made = out_.create({.name = std::string(core::cuts_topic),
                             .configs = {{"cleanup.policy", "compact"},
                                         {"segment.bytes", "16777216"},
                                         {"min.compaction.lag.ms", history_writer::copy_lag_ms}}});
    writes_cuts_ = made.has_value();
    if (made) history_.open(key_);
    if (made || !made.error().is_denied) return made;
    warn_without_cuts(made.error().reason);
    return {};
}

void cut_writer::set_loading(core::topic_list topics) {
    if (!std::exchange(has_loading_, true) || topics != cut_.loading) has_changed_ = true;
    cut_.loading = std::move(topics);
}

void cut_writer::set_unfinished(core::topic_list topics) {
    has_changed_ |= topics != cut_.unfinished;
    cut_.unfinished = std::move(topics);
}

void cut_writer::set_partitions(core::partition_lists lists, core::topic_list unsettled) {
    has_changed_ |= unsettled != cut_.unsettled;
    if (!std::ranges::includes(cut_.unsettled, unsettled)) repeat_partitions();
    cut_.unsettled = std::move(unsettled);
    if (lists == history_.partitions()) return;
    history_.set_partitions(std::move(lists));
    repeat_partitions();
}

void cut_writer::add_table(std::string_view topic) {
    core::add_topic(cut_.tables, topic);
    has_changed_ = true;
}

void cut_writer::set_unwrapped(core::unwrapped_changes changes) {
    are_changes_due_ |= writes_cuts_ && changes != changes_;
    changes_ = std::move(changes);
}

void cut_writer::set_moment(core::cut_moment now, const core::cut_reader& input) {
    const bool is_renewal_due = base::steady_ms() - written_at_ms_ >= renewal_interval_ms;
    const bool may_renew = is_renewal_due && !has_changed_ && !input.is_catching_up();
    has_changed_ |= core::advance_moment(cut_.moment, std::move(now), input.history(), may_renew);
}

void cut_writer::on_delivered(const kafka::delivery& what) {
    if (what.topic == core::cuts_topic) cut_offset_ = what.offset;
    if (!writes_cuts_ || is_collected_) return;
    if (!cut_.is_of_source() && !std::ranges::binary_search(cut_.outputs, what.topic)) return;
    if (what.offset < 0) lacks_offsets_ = true;
    delivered_.first = what.topic;
    delivered_.second = what.partition;
    core::raise_offset(cut_.ends, delivered_, what.offset + 1);
}

write_result cut_writer::collect_ends() {
    if (!writes_cuts_) return {};
    auto delivered = out_.await_deliveries();
    is_collected_ = true;
    return delivered;
}

write_result cut_writer::send(const std::string& key, const std::string& text) {
    const kafka::record record{.topic = core::cuts_topic,
                               .partition = 0,
                               .key = base::as_bytes(key),
                               .value = base::as_bytes(text)};
    return out_.send({&record, 1}, 0);
}

// Before the cut, so that a view learns of a partition before it takes that step.
write_result cut_writer::send_partitions() {
    if (!std::exchange(are_partitions_due_, false)) return {};
    auto lists = history_.partitions();
    const auto bytes_max = out_.limits_of({.topic = core::cuts_topic}).bytes_max;
    if (core::write_partitions(lists).size() > bytes_max * 3 / 4) {
        base::log_warn(
            "{}: its tables have too many partitions for SQL to name their parents; "
            "raise record_bytes_max, or set publish.via.partition.root",
            task_name(setup_));
        for (auto& [table, topics] : lists)
            topics.clear();
    }
    return send(core::partitions_key(key_), core::write_partitions(lists));
}

// Each part has its own transaction, because readers expect two offsets for each record. If the
// run ends before them, the next run writes them.
write_result cut_writer::commit_changes() {
    is_collected_ = true;
    std::size_t number = 0;
    for (auto& part : core::split_changes(changes_.value_or(core::unwrapped_changes()))) {
        auto done = send(core::changes_key(out_.transactional_id(), number++),
                         core::write_cut({.n = changes_n_, .unwrapped = std::move(part)}));
        if (done) done = out_.commit();
        if (!done) return done;
    }
    ++changes_n_;
    are_changes_due_ = false;
    return {};
}

write_result cut_writer::commit() {
    const bool has_cut = is_cut_due() || !cut_.ends.empty();
    write_result done;
    if (has_cut) {
        // A gap makes readers ask the cluster for the offsets. It also counts as a change of all
        // tables, for views that do not know a new partition yet.
        if (std::exchange(lacks_offsets_, false) || are_partitions_due_) ++order_.n;
        cut_.n = static_cast<std::int64_t>(order_.n);
        cut_.time_us = base::wall_us();
        written_at_ms_ = base::steady_ms();
        cut_offset_ = -1;
        done = send_partitions();
        if (done) done = send(key_, core::write_cut(cut_));
        order_ = {.n = order_.n + 1};
        has_changed_ = false;
    }
    if (done) done = out_.commit();
    if (done && has_cut) history_.add({cut_offset_, cut_});
    cut_.ends.clear();
    if (done && are_changes_due_) done = commit_changes();
    // The transaction is lost, so the next run repeats it without a cut.
    if (has_cut && !done && done.error().is_denied) {
        setup_.history->is_cut_denied = true;
        done.error().reason.insert(0, "cannot write to weir-cuts: ");
    }
    is_collected_ = true;
    if (done) done = history_.commit();
    is_collected_ = false;
    return done;
}

void delete_cut(const task_setup& setup, const std::string& transactional_id,
                const std::string& key) {
    if (const auto written = write_tombstone(setup, transactional_id, key); !written) {
        base::log_warn("{}: cannot delete its record in weir-cuts: {}", task_name(setup),
                       written.error().text);
    }
}

}  // namespace weir::connect::worker
