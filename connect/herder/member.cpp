#include "connect/herder/member.hpp"

#include "base/log.hpp"
#include "base/log_levels.hpp"
#include "base/time/clock.hpp"
#include "connect/herder/topic_access.hpp"
#include "connect/kafka/builtin/security.hpp"
#include "connect/limits/process_limits.hpp"
#include "connect/stores/owner_store.hpp"
#include "connect/worker/task/state_owner.hpp"

namespace weir::connect::herder {
namespace {

// The longest time between two rounds. A lone worker acts only on events.
constexpr milliseconds group_round_max{50};
constexpr milliseconds lone_round_max{5000};
constexpr milliseconds snapshot_round_max{5};
constexpr std::int64_t brokers_interval_ms = 40;
constexpr std::int64_t refresh_interval_ms = 1000;

constexpr milliseconds confirm_time_max{2000};
constexpr milliseconds join_time_max{3000};
constexpr milliseconds handover_time_max{3000};
// The others also take over when the broker stops, and the cluster may be stopping as a whole.
constexpr milliseconds broker_handover_time_max{300};

// A source that was removed holds nothing back.
worker::source_activity activity_in(const std::optional<connector_view>& status) {
    using enum worker::source_activity;
    if (!status || status->tasks.empty()) return working;
    const auto& task = status->tasks.front();
    if (task.state != "RUNNING") return halted;
    return task.trace.empty() ? working : troubled;
}

}  // namespace

member::member(driver_options given, const identity& self)
    : options(std::move(given)),
      core(self.member),
      components(core, secrets, options.worker.data_dir),
      configs(core, self, options) {
    auto& worker = options.worker;
    worker.on_change = [this] { core.wake(); };
    worker.without_secrets = [this](std::string text) {
        return secrets.remove_from(std::move(text));
    };
    worker.activity_of = [this](const std::string& source) {
        return activity_in(core.lock()->status_of(source));
    };
    worker.shared_outputs_of = [this](const std::string& transform) {
        const auto local = components.find(transform);
        if (!local || !local->failure.empty()) return std::vector<std::string>();
        return components.linked(*local)->shared_outputs;
    };
    worker.feeds_a_table = [this](const std::string& transform) {
        return components.graph()->feeds_a_table(transform);
    };
    worker.stale_reader_of = [this](const auto& source, const auto& abandoned,
                                    const auto& written) {
        return components.graph()->stale_reader(source,
                                                {.abandoned = abandoned, .written = written});
    };
    worker.users_of = [this](const auto& source, const auto& topic) {
        return components.graph()->users_of({.source = source, .topic = topic});
    };
    worker.shape_of = [this](const auto& topic) { return components.graph()->shape_of(topic); };
    worker.may_exclude = [this](const auto& sink, const auto& field) {
        return components.graph()->may_exclude(sink, field);
    };
    worker.may_change = [this](const auto& sink, const auto& field) {
        return components.graph()->may_change(sink, field);
    };
    worker.admit_masks = [this](const auto& now) { return admit_masks(now); };
    worker.check_reader_masks = [this](const auto& writer, const auto& former) {
        return components.graph()->check_reader_masks(writer, former);
    };
    if (!worker.worker_id.empty()) {
        worker.owners = std::make_shared<stores::owner_store>(log_options_of(worker, "weir-owners"),
                                                              options.group);
    }
    if (core.is_alone()) return;
    worker.is_clustered = true;
    worker.group = self.scope;
    worker.confirm_owner = [this](const worker::task_claim& claim) { return confirm_owner(claim); };
    statuses = std::make_unique<status_topic>(core, self.scope, worker);
}

member::~member() {
    stop();
}

std::expected<std::unique_ptr<member>, std::string> member::create(driver_options options,
                                                                   file_content file) {
    // The threads of the member, the worker and the HTTP server, which never end.
    constexpr limits::demand own_threads{.threads = 12};
    const auto bounds = limits::read_limits();
    if (const auto* exceeded = find_exceeded(bounds, own_threads, limits::priority::essential))
        return std::unexpected("the worker cannot start: " + shortage_text(*exceeded));
    const auto self = find_identity(options);
    if (!self) return std::unexpected(self.error());
    // After an error each client tries again, and reports it.
    options.worker.security =
        kafka::builtin::make_security({.settings = options.worker.client_settings})
            .value_or(nullptr);
    auto made = std::unique_ptr<member>(new member(std::move(options), *self));
    auto& parts = *made;
    parts.secrets.add_of_file(file.secrets);
    auto created = worker::worker::create(parts.options.worker);
    if (!created) return std::unexpected(created.error());
    parts.runner = std::move(*created);
    auto& runner = *parts.runner;
    parts.tasks = std::make_unique<deployer>(parts.core, parts.components, parts.secrets, runner);
    parts.snapshots =
        std::make_unique<snapshot_relay>(parts.core, parts.components, parts.secrets, runner);
    parts.removals_ = std::make_unique<removals>(parts.core, parts.configs, runner,
                                                 parts.options.brokers, *parts.components.graph());
    parts.removals_->find_absent(file);
    parts.set_file(std::move(file));
    parts.own_topics_ = std::make_unique<stores::own_topic_watch>(watch_options_of(parts));
    return made;
}

void member::start() {
    loop_ = std::thread(&member::run, this);
    const auto has_joined = [this] {
        return configs.allows_start() && core.lock()->status().cluster.problem.empty();
    };
    if (core.await(has_joined, join_time_max) && core.is_alone()) await_idle();
}

void member::reload(file_content file) {
    secrets.add_of_file(file.secrets);
    {
        const std::lock_guard lock(mutex_);
        reloaded_ = std::make_unique<file_content>(std::move(file));
    }
    await_idle();
}

// A task may take the stop timeout to end, and its cleanup as long again.
void member::await_idle() {
    const auto is_done = [this] {
        return is_idle_ || !configs.allows_start() || !configs.problem().empty();
    };
    core.await(is_done, 2 * options.worker.stop_timeout + handover_time_max);
}

void member::stop() {
    if (loop_.joinable() && !core.is_alone()) {
        core.lock()->leave();
        core.await([this] { return tasks->is_idle(); },
                   options.worker.stop_timeout + handover_time_max);
        core.await([this] { return core.lock()->has_left(); },
                   options.brokers != nullptr ? broker_handover_time_max : handover_time_max);
    }
    core.close();
    if (loop_.joinable()) loop_.join();
    configs.close();
    if (statuses) statuses->close();
    if (options.worker.owners) options.worker.owners->close();
    if (runner) runner->stop_all();
}

std::vector<std::string> member::problems() {
    auto out = core.lock()->status().problems;
    const auto& owners = options.worker.owners;
    for (const auto& each : {configs.problem(), statuses ? statuses->problem() : "",
                             owners ? owners->problem() : ""}) {
        if (!each.empty()) out.push_back(secrets.remove_from(each));
    }
    for (auto& each : components.problems())
        out.push_back(std::move(each));
    for (auto& each : own_topics_->problems())
        out.push_back(std::move(each));
    const std::lock_guard lock(mutex_);
    for (const auto& each : hazards_)
        out.push_back(each);
    return out;
}

std::expected<void, std::string> member::confirm_owner(const worker::task_claim& claim) {
    if (const auto read = configs.catch_up(confirm_time_max); !read)
        return std::unexpected(read.error().message);
    if (core.lock()->owns(claim.component, claim.task)) return {};
    return std::unexpected("the task is no longer assigned to this worker");
}

std::string member::admit_masks(const pipeline::component& now) {
    auto why = components.admit_masks(now);
    if (!why.empty() || core.is_alone()) return why;
    const auto shared = core.lock()->masks_of(now.state_name());
    auto text = pipeline::mask_history::text_to_share(now, shared);
    if (!text.empty())
        configs.commit_later(
            {.kind = core::change_kind::set_masks, .name = now.name, .masks = std::move(text)});
    return {};
}

void member::set_file(file_content file) {
    const auto modified_ms = file.modified_ms;
    components.set_file(std::move(file));
    std::vector<core::definition> definitions;
    std::vector<std::string> keys;
    for (const auto& each : components.of_file()) {
        definitions.push_back(*each->definition);
        keys.push_back(each->key());
    }
    core.lock()->set_file(std::move(definitions), modified_ms);
    configs.offer(std::move(keys));
}

void member::run() {
    const auto round_max = core.is_alone() ? lone_round_max : group_round_max;
    while (core.next_round(snapshots->is_serving() ? snapshot_round_max : round_max)) {
        pass_events();
        perform(step());
        is_idle_ =
            components.is_idle() && tasks->is_idle() && removals_->is_idle() && configs.is_idle();
    }
}

void member::pass_events() {
    std::unique_lock lock(mutex_);
    const auto file = std::move(reloaded_);
    lock.unlock();
    if (file) {
        removals_->compare(components.of_file(), *file);
        set_file(std::move(*file));
    }
    const auto now_ms = base::steady_ms();
    if (options.brokers != nullptr && now_ms >= brokers_due_ms_) {
        brokers_due_ms_ = now_ms + brokers_interval_ms;
        auto view = options.brokers->view();
        core.lock()->set_brokers(std::move(view));
    }
    if (now_ms >= refresh_due_ms_) {
        refresh_due_ms_ = now_ms + refresh_interval_ms;
        if (!core.is_alone()) tasks->refresh_all();
        update_hazards();
        restart_disowned();
    }
}

// The next run of such a task fails, and names the group that has taken it over.
void member::restart_disowned() {
    const auto& owners = options.worker.owners;
    if (!owners || !owners->take_changed()) return;
    for (const auto& each : runner->status()) {
        const auto local = components.find(each.id.name);
        if (!local || owners->known_rival(worker::owner_keys(local->component)).empty()) continue;
        for (const auto& task : each.tasks) {
            if (task.state != core::task_state::failed)
                (void)runner->restart_task(each.id, task.task);
        }
    }
}

// A single node has created the topics before it grew into a cluster.
std::string member::single_replica_problem() const {
    if (options.brokers == nullptr || options.worker.replication_min <= 1) return {};
    for (const auto& topic :
         {configs.topic(), std::string("__transaction_state"), std::string("__consumer_offsets"),
          std::string(stores::positions_topic), std::string(worker::core::cuts_topic)}) {
        if (options.brokers->replica_count(topic) != 1) continue;
        return fmt::format(
            "the topic {} has one replica, so no task can fail over while that broker is down; "
            "add replicas to all internal topics with kafka-reassign-partitions.sh",
            topic);
    }
    return {};
}

void member::update_hazards() {
    auto found = core.lock()->hazards();
    if (auto problem = single_replica_problem(); !problem.empty())
        found.push_back(std::move(problem));
    const std::lock_guard lock(mutex_);
    for (const auto& each : found) {
        if (!hazards_.contains(each)) base::log_warn("{}", each);
    }
    hazards_ = std::set<std::string>(found.begin(), found.end());
}

// Also loads and unloads the stored connectors, as they were defined at this step.
core::effects member::step() {
    auto locked = core.lock();
    auto effects = locked->step(base::steady_ms());
    auto names = std::move(effects.redefined);
    // As in Connect, a start or a restart resolves the references again.
    for (const auto& each : effects.orders) {
        if (each.needs_load || !each.restarts.empty()) names.push_back(each.name);
    }
    std::vector<definition_ptr> stored;
    std::vector<std::string> others;
    for (const auto& name : names) {
        const auto* found = locked->find(name);
        if (found != nullptr && found->file.empty() && found->tasks > 0) {
            stored.push_back(locked.copy(name));
        } else {
            locked->set_refused(name, false);
            others.push_back(name);
        }
    }
    locked.guard.unlock();
    components.load(stored);
    for (const auto& name : others) {
        if (const auto dropped = components.unload(name))
            runner->remove({.id = dropped->id(), .is_local = true});
    }
    return effects;
}

void member::perform(core::effects effects) {
    if (statuses) statuses->append(effects.status);
    configs.set_needs_plan(effects.needs_write);
    for (const auto& each : effects.notices)
        base::log_info("{}", each);
    for (const auto& each : effects.warnings)
        base::log_warn("{}", each);
    for (const auto& [name, level] : effects.log_levels)
        base::set_logger({.name = name, .level = level, .modified_ms = base::wall_ms()});
    for (const auto& [name, kind, task] : effects.fences) {
        const auto local = components.find(name);
        const auto& owner = local ? local->component->state_name() : name;
        runner->fence({.kind = kind_of(kind), .name = owner}, local ? local->component->group : "",
                      task);
    }
    removals_->poll();
    tasks->perform(std::move(effects.orders), *removals_);
    snapshots->perform(effects);
}

}  // namespace weir::connect::herder
