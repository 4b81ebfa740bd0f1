// The part of cut_input that fetches.
#include "connect/worker/cuts/cut_input.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "base/log.hpp"
#include "base/memory.hpp"
#include "base/time/clock.hpp"
#include "connect/worker/core/partition_lists.hpp"
#include "connect/worker/cuts/queued_message.hpp"
#include "connect/worker/task/task_memory.hpp"
#include "connect/worker/topics/group_offsets.hpp"
#include "connect/worker/topics/topic_patterns.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::size_t queued_bytes_max = std::size_t{6} << 20;
constexpr std::size_t queued_event_bytes_max = std::size_t{12} << 20;
constexpr std::size_t client_queue_kbytes = 1024;
// The owner then finds the records still in the processor's cache.
constexpr std::size_t side_bytes_max = std::size_t{256} << 10;
constexpr std::size_t poll_count_max = 512;
// The end of a partition does not interrupt a poll.
constexpr milliseconds busy_poll{5};
// Records of tables usually arrive just before their cut, so they are asked about less often.
constexpr std::int64_t unnamed_interval_ms = 250;
constexpr std::int64_t trim_interval_ms = 1000;
constexpr std::int64_t recent_ms_max = 5000;

}  // namespace

cut_input::cut_input(const task_setup& setup, resume_function resume)
    : setup_(setup),
      resume_(std::move(resume)),
      topics_(setup.component->from),
      queues_(queued_bytes_max) {
    apply_policy();
}

cut_input::~cut_input() {
    if (!setup_.control->is_given_up()) return;
    if (cluster_) cluster_->abandon();
    if (consumer_) consumer_->abandon();
}

read_result cut_input::connect() {
    if (cluster_) return {};
    if (is_input(std::string(core::cuts_topic)))
        return std::unexpected(
            cannot_heal(setup_.component->is_stateful
                            ? "a stateful transform cannot read weir-cuts"
                            : "this sink cannot read weir-cuts; remove it from `from`"));
    auto cluster = make_offsets_client(setup_);
    if (!cluster) return std::unexpected(cannot_heal(cluster.error().text));
    cluster_ = std::move(*cluster);
    return {};
}

read_result cut_input::open(const kafka::setting_list& defaults, side_input* side) {
    if (auto connected = connect(); !connected) return connected;
    side_ = side;
    // A partition that is resumed waits for the fetch that is under way. The size of librdkafka's
    // queue also limits its responses, of which it holds many while partitions are suspended.
    kafka::setting_list settings = {
        {"fetch.wait.max.ms", "25"},
        {"queued.max.messages.kbytes", std::to_string(client_queue_kbytes)},
        {"fetch.message.max.bytes", "1048576"}};
    settings.insert(settings.end(), defaults.begin(), defaults.end());
    auto options = reader_options_of(setup_, settings);
    const auto on_reset = [this](const kafka::assignment& at) {
        failed_ = may_heal(fmt::format("{}-{}: the next offset to read is no longer in the topic",
                                       at.topic, at.partition));
    };
    auto made = kafka::group_consumer::create(
        std::move(options),
        {.on_reset = on_reset,
         .on_problem = [this](const auto& what) { on_problem(what); },
         .borrow = setup_.memory->lender()},
        {.client = setup_.options->consumer, .continues_after_reset = false});
    if (!made) return std::unexpected(cannot_heal(made.error().text));
    consumer_ = std::move(*made);
    return {};
}

read_result cut_input::follow_tables(core::topic_list topics) {
    partitions assigned;
    for (const auto& [name, queue] : queues_.all()) {
        if (!queue.is_suspended && resume_) assigned.push_back({name.first, name.second});
    }
    if (std::exchange(has_cuts_topic_, false)) assigned.push_back({std::string(core::cuts_topic)});
    if (const auto stopped = consumer_->unassign(assigned); !stopped)
        return std::unexpected(may_heal(stopped.error().text));
    topics_ = std::move(topics);
    cuts_ = {};
    cuts_.expect_tables();
    apply_policy();
    queues_ = core::step_queues(resume_ ? queued_bytes_max : SIZE_MAX);
    opened_.clear();
    for (auto* each : {&topic_ids_, &backlog_ends_})
        each->clear();
    published_.forget();
    is_at_cuts_end_ = true;
    cuts_position_ = 0;
    due_.refresh_ms = 0;
    return {};
}

read_result cut_input::follow_partitions(const std::vector<core::partition_name>& assigned) {
    auto done = follow_tables(setup_.component->from);
    for (const auto& each : assigned) {
        queues_.add(each, 0);
        opened_.push_back({each.first, each.second});
    }
    return done;
}

void cut_input::apply_policy() {
    cuts_.set_policy({.aligns = published_.aligns_inputs(), .outputs = outputs_of(setup_)});
}

core::cut_moment cut_input::moment_of(const core::input_step& step) const {
    const bool follows_source = setup_.component->writes_captured_rows ||
                                cuts_.has_captured_input() || !step.upstream->empty();
    if (!step.moment || !follows_source || topics_.empty()) return {};
    core::cut_moment out{.offset = *step.moment, .inputs = *step.upstream};
    for (const auto& each : topics_)
        core::add_topic(out.inputs, each);
    return out;
}

bool cut_input::is_input(const std::string& topic) const {
    if (!setup_.component->from_regex.empty()) return is_subscribed(topic, *setup_.component);
    return is_subscribed(topic, topics_, setup_.component->errors.dead_letter_topic);
}

bool cut_input::is_own(const core::partition_name& partition) const {
    const auto place =
        std::int64_t{base::crc32c(base::as_bytes(partition.first))} + partition.second;
    return place % setup_.component->tasks == setup_.task && is_input(partition.first);
}

void cut_input::on_problem(const kafka::consumer::problem& what) {
    using kind = kafka::client_errc;
    const auto& error = what.error;
    if (error.kind == kind::end_of_partition)
        return core::raise_offset(ends_, {what.topic, what.partition}, what.offset);
    if (error.is_refusal()) {
        failed_ = may_heal(error.text);
    } else if (error.kind == kind::fatal || error.code == inconsistent_topic_id) {
        failed_ = may_heal(fmt::format("cannot read {}: {}", what.topic, error.text));
    } else if (error.kind == kind::unreachable || error.kind == kind::timed_out) {
        note_failure(error);
    } else if (!what.topic.empty() && error.code != unknown_topic_or_partition) {
        problem_.note_error(fmt::format("cannot read {}: {}", what.topic, error.text),
                            base::steady_ms());
    }
}

std::string cut_input::problem(std::int64_t waited_ms) {
    if (auto text = problem_.text(cuts_, base::steady_ms()); !text.empty()) return text;
    if (waited_ms <= stall_ms_max) return {};
    return fmt::format("waiting for {}: a transaction is open there, or its broker does not answer",
                       awaited());
}

std::size_t cut_input::event_bytes_max() const {
    return std::min(queued_event_bytes_max, setup_.memory->limits().event_bytes);
}

read_result cut_input::read(milliseconds wait_max) {
    const auto busy_wait = std::min(busy_poll, wait_max);
    const auto has_origins = [](const auto& each) { return !each.origins.empty(); };
    if (topics_.empty() && std::ranges::none_of(setup_.component->input_sources, has_origins))
        return fetch(fetched_.burst > 0 ? busy_wait : wait_max);
    if (base::steady_ms() >= due_.refresh_ms) {
        if (const auto listed = refresh(); !listed) return std::unexpected(listed.error());
    }
    if (auto resumed = assign(queues_.resume()); !resumed) return resumed;
    const bool is_busy =
        cuts_.is_asking() || !queues_.is_step_done() || queues_.bytes() > 0 || fetched_.burst > 0;
    if (auto fetched = fetch(is_busy ? busy_wait : wait_max); !fetched) return fetched;
    report_cuts_end();
    report_unnamed();
    return answer_queries();
}

// Takes what has arrived, so that a backlog gives large steps.
read_result cut_input::fetch(milliseconds wait) {
    constexpr int polls_max = 64;
    fetched_.side = 0;
    auto& memory = *setup_.memory;
    memory.update();
    const auto bytes_max = std::min(queued_bytes_max, memory.limits().table_bytes);
    if (resume_) queues_.set_bytes_max(bytes_max);
    for (int polls = 0; polls < polls_max; ++polls) {
        const auto count = memory.poll(*consumer_, {.wait = wait}, poll_count_max, messages_);
        if (failed_) return std::unexpected(*failed_);
        const bool has_news = count > 0 || !ends_.empty();
        const auto bytes_before = queues_.bytes() + fetched_.side;
        if (auto taken = take_messages(); !taken) return taken;
        fetched_.burst += queues_.bytes() + fetched_.side - bytes_before;
        const bool is_dry = !has_news && wait.count() > 0;
        if (is_dry && std::exchange(fetched_.burst, 0) >= client_queue_kbytes * 1024 / 2)
            consumer_->wake_fetchers(milliseconds(1000));
        if (!has_news || queues_.bytes() >= bytes_max / 2) break;
        if (fetched_.side >= side_bytes_max) break;
        wait = milliseconds(0);
    }
    return {};
}

read_result cut_input::take_messages() {
    read_result out;
    partitions suspended;
    for_runs(messages_, [&](const auto& name, std::size_t begin, std::size_t end, std::int64_t) {
        for (auto index = begin; name.first == core::cuts_topic && index < end && out; ++index)
            out = take_cut(messages_.at(index));
        auto* queue = queues_.find(name);
        if (queue == nullptr && side_ != nullptr)
            fetched_.side += side_->on_messages(name, messages_, begin, end);
        if (queue == nullptr || queue->is_suspended) return;
        for (std::span rest(&messages_.at(begin), end - begin);
             !rest.empty() && !queue->is_suspended;) {
            auto copies = copy_messages(rest, queue->topic);
            rest = rest.subspan(copies.size());
            for (auto& each : copies)
                queues_.push(*queue, std::move(each));
        }
        if (queue->is_suspended) suspended.push_back({name.first, name.second});
    });
    messages_.clear();
    for (const auto& [name, end] : ends_) {
        queues_.reach(name, end);
        if (side_ != nullptr) side_->on_end(name, end);
        if (name.first != core::cuts_topic || end < cuts_position_) continue;
        cuts_position_ = end;
        is_at_cuts_end_ = true;
    }
    ends_.clear();
    if (!suspended.empty()) {
        fetched_.burst += queued_bytes_max;  // their records are discarded unseen
        // The queues are at their largest, so memory that other threads have freed should go.
        if (base::steady_ms() >= due_.trim_ms) {
            due_.trim_ms = base::steady_ms() + trim_interval_ms;
            base::give_back_freed_memory();
        }
    }
    if (const auto stopped = consumer_->unassign(suspended); !stopped)
        return std::unexpected(may_heal(stopped.error().text));
    return out;
}

read_result cut_input::take_cut(const kafka::message& message) {
    cuts_position_ = message.offset + 1;
    is_at_cuts_end_ = false;
    core::cut_reader::cut_record record{
        .offset = message.offset,
        .writer = std::string(base::as_text(message.key.value_or(base::bytes_view()))),
        .is_recent = message.timestamp_ms > base::wall_ms() - recent_ms_max};
    if (core::is_partitions_key(record.writer)) {
        has_partition_news_ = true;
        cuts_.on_list();
        return {};
    }
    auto cut = core::read_cut(base::as_text(message.value.value_or(base::bytes_view())));
    core::take_changes(unwrapped_, record.writer, cut ? &cut->unwrapped : nullptr);
    if (cut) {
        record.is_of_transform = !cut->is_of_source();
        record.written = cut->is_of_source() ? core::topics_of(cut->ends) : cut->outputs;
        record.loading = cut->loading;
        std::erase_if(cut->ends, [this](const auto& each) { return !is_own(each.first); });
        for (auto* list : {&cut->loading, &cut->unfinished, &cut->outputs})
            std::erase_if(*list, [this](const auto& each) {
                return !is_input(each) && !setup_.component->stream.partitions.contains(each);
            });
        note_tables(record.writer, *cut);
        // Readers of single partitions need not wait.
        for (const auto& each : std::exchange(cut->unsettled, {})) {
            if (setup_.component->stream.partitions.contains(each))
                core::add_topic(cut->loading, each);
        }
        record.content = std::move(*cut);
    } else if (cut.error() == core::cut_error::later_version) {
        return std::unexpected(cannot_heal(fmt::format(
            "a later release wrote offset {} of weir-cuts; upgrade this node", message.offset)));
    } else if (message.value && !std::exchange(has_warned_, true)) {
        base::log_warn("{}: skipping offset {} of weir-cuts, which is not a cut", task_name(setup_),
                       message.offset);
    }
    cuts_.on_cut(std::move(record));
    return {};
}

void cut_input::note_tables(const std::string& writer, const core::cut& cut) {
    for (const auto& each : cut.tables) {
        if (is_input(each)) core::add_topic(known_tables_, each);
    }
    if (cut.loading.empty()) return;
    for (const auto& each : setup_.component->input_sources) {
        if (!each.unwraps || writer.starts_with(view_transactional_id({}))) continue;
        if (std::ranges::binary_search(cut.loading, each.topic))
            core::add_topic(known_tables_, each.topic);
    }
    for (const auto& source : setup_.component->captured_by) {
        if (writer != source_transactional_id(source)) continue;
        for (const auto& each : cut.loading)
            core::add_topic(known_tables_, each);
    }
}

void cut_input::report_cuts_end() {
    if (!is_at_cuts_end_) {
        // librdkafka reports no end while every fetch has records. Only a marker may be left.
        const auto mark = consumer_->end_offset(std::string(core::cuts_topic), 0);
        if (!mark || *mark > cuts_position_ + 1) return;
    }
    cuts_.on_cuts_end(cuts_position_);
}

void cut_input::report_unnamed() {
    if (cuts_.is_asking()) return;
    const auto now_ms = base::steady_ms();
    const bool includes_tables = now_ms >= due_.unnamed_ms;
    core::cut_reader::unnamed_records found;
    for (const auto& [name, queue] : queues_.all()) {
        if (queue.records.empty()) continue;
        const auto& last = queue.records.back();
        if (last.offset < cuts_.covered(name)) continue;
        // A full queue shows that the source has stopped writing cuts, or that they lag far behind.
        if (!includes_tables && !queue.is_suspended && cuts_.is_named(name)) continue;
        core::raise_offset(last.order.n == 0 ? found.plain : found.ordered, name, last.offset + 1);
    }
    if (includes_tables) due_.unnamed_ms = now_ms + unnamed_interval_ms;
    if (!found.plain.empty() || !found.ordered.empty()) cuts_.on_unnamed(std::move(found));
}

std::expected<std::int64_t, run_end> cut_input::extend(const core::partition_offsets& ends) {
    std::int64_t count = 0;
    const auto until_ms = base::steady_ms() + recent_ms_max;
    partitions added;
    for (const auto& [name, end] : ends) {
        if (queues_.find(name) == nullptr) added.push_back({name.first, name.second});
    }
    for (const auto& [name, end] : ends) {
        while (queues_.find(name) == nullptr) {
            if (setup_.control->is_ending()) return std::unexpected(asked());
            if (base::steady_ms() > until_ms) {
                return std::unexpected(may_heal(fmt::format(
                    "a transaction wrote to {}-{}, but the cluster does not list that partition",
                    name.first, name.second)));
            }
            if (const auto listed = refresh(); !listed) return std::unexpected(listed.error());
            if (queues_.find(name) == nullptr) setup_.control->wait(idle_poll);
        }
        auto& queue = *queues_.find(name);
        queue.loaded_from = cuts_.loaded_from(name);
        count += queues_.extend(queue, end);
    }
    // A recent cut may be of a deleted topic, whose offsets the new one would never reach.
    const auto marks = query(std::move(added), bound::high);
    for (const auto& [name, mark] : marks.value_or(core::partition_offsets())) {
        if (mark < core::offset_in(ends, name))
            return std::unexpected(may_heal(name.first + " was deleted and created again"));
    }
    return count;
}

std::vector<weir_partition> cut_input::positions() const {
    std::vector<weir_partition> out;
    for (const auto& [name, queue] : queues_.all()) {
        const auto id = static_cast<std::uint32_t>(core::offset_in(topic_ids_, name));
        out.push_back({data::text_of(name.first), name.second, id, queue.position()});
    }
    return out;
}

bool cut_input::is_past_backlog() const {
    return std::ranges::all_of(queues_.all(), [this](const auto& each) {
        return each.second.position() >= core::offset_in(backlog_ends_, each.first);
    });
}

std::string cut_input::awaited() const {
    for (const auto& [name, queue] : queues_.all()) {
        if (queue.records.empty() && queue.fetched < queue.limit)
            return fmt::format("offset {} of {}-{}", queue.fetched, name.first, name.second);
    }
    if (topics_.empty() || !cuts_.is_asking()) return {};
    using enum core::cut_reader::query;
    const bool is_of_input = cuts_.wanted() == input_marks || cuts_.wanted() == stable_offsets;
    return is_of_input ? "the end of the input topics" : "the end of weir-cuts";
}

}  // namespace weir::connect::worker
