#include "connect/worker/topics/group_reader.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "base/text/lists.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/builtin/admin.hpp"
#include "connect/kafka/short_timeouts.hpp"
#include "connect/stores/component_store.hpp"
#include "connect/worker/core/lost_input.hpp"
#include "connect/worker/task/task_memory.hpp"

namespace weir::connect::worker {
namespace {

// How long a crash may leave behind a member that is not on disk yet.
constexpr milliseconds unnamed_poll{5};
// Hundreds of quiet tasks should not each wake ten times a second.
constexpr std::int64_t quiet_after_ms = 2000;
constexpr milliseconds quiet_poll{500};
// The query may need new connections, each with its login.
constexpr milliseconds begin_query_timeout{5000};
constexpr std::size_t librdkafka_queue_bytes_min = std::size_t{256} << 10;

std::vector<kafka::assignment> assignments_of(const std::vector<core::partition_name>& from) {
    std::vector<kafka::assignment> out;
    out.reserve(from.size());
    for (const auto& [topic, partition] : from)
        out.push_back({.topic = topic, .partition = partition, .offset = -1});
    return out;
}

// librdkafka's queue cannot be resized, so it gets the share that is left when all tasks have a
// backlog. SIZE_MAX keeps its full size.
std::size_t queue_bytes_of(std::size_t share_bytes) {
    if (share_bytes >= core::share_bytes_max) return SIZE_MAX;
    return std::max(share_bytes, librdkafka_queue_bytes_min);
}

kafka::setting_list queue_settings(std::size_t bytes) {
    if (bytes == SIZE_MAX) return {};
    return {{"queued.max.messages.kbytes", std::to_string(bytes / 1024)},
            {"queued.min.messages", std::to_string(bytes / kafka::record_overhead_bytes)}};
}

std::string denial_text(const std::vector<std::string>& topics) {
    if (topics.empty()) return {};
    return "access is denied; the task needs Read on the topic " + base::join(topics, ", ");
}

// Why a coordinator keeps refusing a member, by Kafka's error code; empty for other errors.
std::string_view join_refusal_of(std::int16_t code) {
    switch (code) {
        case 23:
            return "its other members have another protocol or `assignment`; change that or "
                   "`group`";
        case 24:
            return "the broker does not accept its name; change `group`";
        case 26:
            return "session.timeout.ms must lie between the broker's group.min.session.timeout.ms "
                   "and group.max.session.timeout.ms";
        case 81:
            return "it has as many members as the broker's group.max.size allows";
        default:
            return {};
    }
}

}  // namespace

kafka::client_options reader_options_of(const task_setup& setup,
                                        const kafka::setting_list& own_defaults) {
    auto options = client_options_of(setup, "consumer");
    // The user's settings win over these, but for what the guarantees rest on.
    std::vector<std::pair<std::string, std::string>> defaults = {
        // With half of it a fast sink of one partition waits for its fetches half of the time.
        {"queued.max.messages.kbytes", "65536"},
        {"queued.min.messages", "1000000"},
        // After the queue was full a partition rests for so long.
        {"fetch.error.backoff.ms", "5"},
        {"fetch.message.max.bytes", "4194304"},
        {"session.timeout.ms", "6000"},
        {"heartbeat.interval.ms", "2000"},
        // Within this time a topic or partition that is created later is found.
        {"topic.metadata.refresh.interval.ms", "1000"},
    };
    if (setup.options->is_clustered) {
        // When a task moves, its partitions wait until the other tasks have heard of the rebalance.
        if (setup.component->tasks > 1) defaults.emplace_back("heartbeat.interval.ms", "250");
        // A frozen coordinator sends no error, so the client must keep asking for its successor.
        defaults.emplace_back("coordinator.query.interval.ms", "1000");
        // That request may go to the frozen broker too. A large fetch can need more time than this.
        options.membership_settings = {{"socket.connection.setup.timeout.ms", "3000"}};
        kafka::add_short_timeouts(options.membership_settings);
    }
    defaults.insert(defaults.end(), own_defaults.begin(), own_defaults.end());
    options.settings.insert(options.settings.begin(), defaults.begin(), defaults.end());
    options.settings.emplace_back("isolation.level", "read_committed");
    options.settings.emplace_back("enable.partition.eof", "true");
    // All partitions go and come together: revocations() relies on it.
    options.settings.emplace_back("partition.assignment.strategy", setup.component->assignment);
    options.settings.emplace_back("allow.auto.create.topics", "false");
    options.settings.emplace_back("group.id", group_of(setup));
    return options;
}

group_reader::~group_reader() {
    if (!consumer_) return;
    setup_.control->set_interrupt({});
    if (setup_.control->is_given_up()) consumer_->abandon();
}

read_result group_reader::open() {
    const auto& component = *setup_.component;
    queue_bytes_ = queue_bytes_of(setup_.budget->even_share());
    auto options = reader_options_of(setup_, queue_settings(queue_bytes_));
    group_ = group_of(setup_);
    auto made = kafka::group_consumer::create(
        std::move(options),
        {.on_assigned = [this](const auto& what) { on_assigned(what); },
         .on_revoked = [this](const auto& what, bool lost) { on_revoked(what, lost); },
         .on_reset = [this](const auto& what) { on_reset(what); },
         .on_problem = [this](const auto& what) { on_problem(what); },
         .borrow = setup_.memory->lender()},
        {.client = setup_.options->consumer,
         .starts_at_end = !component.from_beginning,
         .subscribes = true});
    if (!made) return std::unexpected(cannot_heal(made.error().text));
    consumer_ = std::move(*made);
    setup_.control->set_interrupt([this] { consumer_->interrupt(); });
    if (auto subscribed = subscription_.open(*consumer_); !subscribed) {
        return std::unexpected(cannot_heal(subscribed.error().text));
    }
    return {};
}

// A process that crashed has not left its groups: they would wait for it until its session is over.
// So its members are on disk as soon as they have names.
void group_reader::note_member() {
    if (!setup_.members) return;
    auto id = consumer_->member_id();
    if (id.empty() || id == member_) return;
    if (!member_.empty()) setup_.members->forget(member_);
    member_ = id;
    setup_.members->remember({.task = task_name(setup_), .group = group_, .id = std::move(id)});
}

// After this member has its name: a group that is empty in between waits for more members.
void group_reader::take_out_left_members() {
    if (!setup_.members || !kafka::builtin::supports_admin(setup_.options->client_settings)) return;
    const kafka::builtin::admin cluster(client_options_of(setup_, "admin"));
    const auto& component = *setup_.component;
    const auto key = stores::component_key(component.kind, component.name);
    for (const auto& each : setup_.members->left_behind(key, setup_.task, component.tasks)) {
        const auto left = cluster.leave_group({.group = each.group, .member = each.id});
        setup_.members->forget(each.id);
        if (left) continue;
        base::log_info("{}: group {} must wait for the session of an exited process to expire: {}",
                       task_name(setup_), each.group, left.error().text);
    }
}

void group_reader::fail(run_end how) {
    if (!failed_) failed_ = std::move(how);
}

read_result group_reader::take_failure() {
    if (!failed_) return {};
    return std::unexpected(*std::exchange(failed_, std::nullopt));
}

void group_reader::on_assigned(const partitions& what) {
    assigned_ = true;
    if (!std::exchange(last_problem_, {}).empty())
        setup_.control->set_read_trouble(denial_text(denied_));
    note_member();
    membership_ = {
        .group = group_, .member = consumer_->member_id(), .generation = consumer_->generation()};
    for (const auto& each : what)
        progress_.assign({each.topic, each.partition});
    setup_.metrics->partitions = progress_.assigned().size();
    if (!events_.on_assigned) return;
    if (auto done = events_.on_assigned(what); !done) fail(done.error());
}

void group_reader::on_revoked(const partitions& what, bool lost) {
    ++revocations_;
    if (auto done = events_.on_revoked(what, lost); !done) fail(done.error());
    for (const auto& each : what)
        progress_.revoke({each.topic, each.partition});
    ends_.clear();
    count_lags();
    setup_.metrics->partitions = progress_.assigned().size();
}

void group_reader::on_reset(const kafka::assignment& from) {
    // The next record may have a lower offset, if the topic was created again.
    if (from.offset >= 0 && progress_.wanted_from({from.topic, from.partition}))
        progress_.assign({from.topic, from.partition});
    resets_.push_back(from);
}

// The run commits offset 0 as it ends, and the next run opens the partition with the topic's id.
void group_reader::on_recreated(const kafka::consumer::problem& what) {
    const core::partition_name partition(what.topic, what.partition);
    if (!progress_.wanted_from(partition)) return;
    progress_.assign(partition);
    progress_.reach(partition, 0);
    ends_.erase(partition);
    fail(may_heal(what.topic + ": " + what.error.text + "; restarting at its beginning"));
}

void group_reader::report_resets() {
    const auto begins = consumer_->begin_offsets(resets_, begin_query_timeout);
    for (std::size_t index = 0; index < resets_.size(); ++index) {
        const auto& from = resets_[index];
        const auto begin = begins ? std::optional((*begins)[index].offset) : std::nullopt;
        const auto lost = core::describe_reset({from.topic, from.partition}, from.offset, begin);
        if (!lost) continue;
        base::log_warn("{}: {}", task_name(setup_), lost->text);
        if (lost->count > 0) setup_.metrics->count_lost_input(lost->count, lost->text);
    }
    resets_.clear();
}

void group_reader::on_problem(const kafka::consumer::problem& what) {
    using kind = kafka::client_errc;
    switch (what.error.kind) {
        case kind::unreachable:
        case kind::timed_out:
            setup_.metrics->had_client_error = true;
            return;
        case kind::unknown_topic:
        case kind::unknown_partition:
            // The topic may be created later.
            return;
        case kind::end_of_partition:
            ends_.insert_or_assign({what.topic, what.partition}, what.offset);
            note_readable(what.topic);
            return;
        case kind::tls_failed:
        case kind::login_failed:
        case kind::fatal:
            fail(may_heal(what.error.text));
            return;
        default:
            if (what.error.code == inconsistent_topic_id) return on_recreated(what);
            if (what.error.code == kafka::topic_denied) return note_denied(what.topic);
            if (what.error.code == kafka::group_denied)
                return fail(
                    may_heal("access is denied; the task needs Read on the group " + group_));
            if (const auto why = join_refusal_of(what.error.code); !why.empty())
                setup_.control->set_read_trouble(
                    fmt::format("cannot join the group {}: {}", group_, why));
            // The client retries; log each problem once.
            if (what.error.text == std::exchange(last_problem_, what.error.text)) return;
            const bool is_missing = what.error.code == unknown_topic_or_partition;
            base::log_info("{}: {}{}", task_name(setup_),
                           what.topic.empty() ? "" : what.topic + ": ",
                           is_missing ? "waiting for the topic to be created" : what.error.text);
    }
}

// The client retries, and the task continues with its other topics.
void group_reader::note_denied(const std::string& topic) {
    if (topic.empty() || std::ranges::count(denied_, topic) > 0) return;
    denied_.push_back(topic);
    base::log_warn("{}: {}", task_name(setup_), denial_text(denied_));
    setup_.control->set_read_trouble(denial_text(denied_));
}

void group_reader::note_readable(std::string_view topic) {
    if (std::erase(denied_, topic) > 0) setup_.control->set_read_trouble(denial_text(denied_));
}

void group_reader::follow_topics() {
    const auto has_changed = subscription_.update(*consumer_);
    if (!has_changed) return fail(may_heal(has_changed.error().text));
    if (!*has_changed) return;
    std::erase_if(denied_, [this](const auto& each) { return !subscription_.contains(each); });
    setup_.control->set_read_trouble(denial_text(denied_));
}

void group_reader::fetch(kafka::group_consumer::poll_times times, std::size_t count_max,
                         kafka::message_batch& into) {
    // Paused partitions keep what was fetched, so the task keeps its share.
    if (!is_paused_) setup_.memory->update();
    // After its queue was full, librdkafka rests for a second, which a small queue cannot bridge.
    const bool may_rest = taken_bytes_ >= queue_bytes_ / 2 && !is_paused_;
    if (may_rest) times.wait = milliseconds(0);
    const auto bytes_before = into.bytes();
    const auto count = setup_.memory->poll(*consumer_, times, count_max, into);
    taken_bytes_ += into.bytes() - bytes_before + count * kafka::record_overhead_bytes;
    if (count > 0) {
        active_at_ms_ = base::steady_ms();
    } else if (may_rest) {
        taken_bytes_ = 0;
        if (!is_caught_up()) consumer_->wake_fetchers(idle_poll);
    }
}

read_result group_reader::poll(kafka::group_consumer::poll_times times, std::size_t count_max,
                               kafka::message_batch& into) {
    const auto before = revocations_;
    assigned_ = false;
    const bool had_name = !member_.empty();
    follow_topics();
    // A member whose topics do not exist stays without a name, so the polls become longer.
    if (!had_name) times.wait = std::min(times.wait, unnamed_poll + subscription_.age() / 4);
    fetch(times, count_max, into);
    if (!denied_.empty() && into.size() > 0) note_readable(into.at(into.size() - 1).topic);
    if (!resets_.empty()) report_resets();
    if (!had_name) {
        note_member();
        if (!member_.empty()) take_out_left_members();
    }
    if (revocations_ != before) {
        // Which of the records are of the partitions' time before cannot be told.
        if (assigned_ && into.size() > 0) fail(may_heal("the group was rebalanced while reading"));
        into.clear();
    }
    return take_failure();
}

milliseconds group_reader::idle_wait() const {
    const bool is_quiet = base::steady_ms() - active_at_ms_ > quiet_after_ms;
    return is_quiet && consumer_->is_interruptible() ? quiet_poll : idle_poll;
}

void group_reader::pause() {
    is_paused_ = true;
    consumer_->pause(assignments_of(progress_.assigned()));
}

void group_reader::resume() {
    is_paused_ = false;
    consumer_->resume(assignments_of(progress_.assigned()));
}

void group_reader::pause(const core::partition_name& partition) {
    consumer_->pause(assignments_of({partition}));
}

void group_reader::resume(const core::partition_name& partition) {
    consumer_->resume(assignments_of({partition}));
}

void group_reader::pass_ends() {
    for (const auto& [partition, offset] : ends_)
        progress_.reach(partition, offset);
    ends_.clear();
}

bool group_reader::is_caught_up() const {
    return std::ranges::all_of(progress_.assigned(), [this](const auto& each) {
        return progress_.wanted_from(each) >= consumer_->end_offset(each.first, each.second);
    });
}

void group_reader::count_lags() {
    std::vector<partition_lag> out;
    for (const auto& each : progress_.assigned()) {
        const auto committed = progress_.committed_offset(each);
        const auto end = consumer_->end_offset(each.first, each.second);
        if (!end || !committed) continue;
        out.push_back({.topic = each.first,
                       .partition = each.second,
                       .lag = std::max<std::int64_t>(*end - *committed, 0)});
    }
    setup_.metrics->set_lags(std::move(out));
}

read_result group_reader::close() {
    if (!consumer_) return {};
    setup_.control->set_interrupt({});
    consumer_->close();
    consumer_.reset();
    if (setup_.members && !member_.empty()) setup_.members->forget(member_);
    return take_failure();
}

}  // namespace weir::connect::worker
