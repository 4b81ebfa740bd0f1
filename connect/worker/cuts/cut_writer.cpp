#include "connect/worker/cuts/cut_writer.hpp"

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/client_choice.hpp"
#include "connect/worker/core/change_lists.hpp"
#include "connect/worker/topics/group_offsets.hpp"

namespace weir::connect::worker {
namespace {

constexpr milliseconds delete_timeout{2000};

// In a transaction of the same id, which also aborts one that a killed run left open.
kafka::client_result<void> write_tombstone(const task_setup& setup, const std::string& id) {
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
    std::vector<std::string> keys = {id};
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

write_result cut_writer::open() {
    changes_n_ = base::wall_us();
    order_.n = static_cast<std::uint64_t>(changes_n_);
    if (out_.transactional_id().empty()) return {};
    if (std::exchange(setup_.history->is_cut_denied, false)) {
        warn_without_cuts("access is denied");
        return {};
    }
    auto made =
        out_.create({.name = std::string(core::cuts_topic),
                     .configs = {{"cleanup.policy", "compact"}, {"segment.bytes", "16777216"}}});
    writes_cuts_ = made.has_value();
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

void cut_writer::add_table(std::string_view topic) {
    core::add_topic(cut_.tables, topic);
    has_changed_ = true;
}

void cut_writer::set_unwrapped(core::unwrapped_changes changes) {
    are_changes_due_ |= writes_cuts_ && changes != changes_;
    changes_ = std::move(changes);
}

void cut_writer::on_delivered(const kafka::delivery& what) {
    if (!writes_cuts_ || is_collected_) return;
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

write_result cut_writer::send(const std::string& key, const core::cut& cut) {
    const auto text = core::write_cut(cut);
    const kafka::record record{.topic = core::cuts_topic,
                               .partition = 0,
                               .key = base::as_bytes(key),
                               .value = base::as_bytes(text)};
    return out_.send({&record, 1}, 0);
}

// Each part has its own transaction, because readers expect two offsets for each record. If the
// run ends before them, the next run writes them.
write_result cut_writer::commit_changes() {
    is_collected_ = true;
    std::size_t number = 0;
    for (auto& part : core::split_changes(changes_.value_or(core::unwrapped_changes()))) {
        auto done = send(core::changes_key(out_.transactional_id(), number++),
                         {.n = changes_n_, .unwrapped = std::move(part)});
        if (done) done = out_.commit();
        if (!done) return done;
    }
    ++changes_n_;
    are_changes_due_ = false;
    return {};
}

write_result cut_writer::commit() {
    const bool has_cut = is_due() || !cut_.ends.empty();
    write_result done;
    if (has_cut) {
        // The gap makes readers ask the cluster for the offsets.
        if (std::exchange(lacks_offsets_, false)) ++order_.n;
        cut_.n = static_cast<std::int64_t>(order_.n);
        done = send(out_.transactional_id(), cut_);
        order_ = {.n = order_.n + 1};
        cut_.ends.clear();
        has_changed_ = false;
    }
    if (done) done = out_.commit();
    if (done && are_changes_due_) done = commit_changes();
    is_collected_ = false;
    // The transaction is lost, so the next run repeats it without a cut.
    if (has_cut && !done && done.error().is_denied) {
        setup_.history->is_cut_denied = true;
        done.error().reason.insert(0, "cannot write to weir-cuts: ");
    }
    return done;
}

void delete_cut(const task_setup& setup, const std::string& transactional_id) {
    if (const auto written = write_tombstone(setup, transactional_id); !written) {
        base::log_warn("{}: cannot delete its record in weir-cuts: {}", task_name(setup),
                       written.error().text);
    }
}

}  // namespace weir::connect::worker
