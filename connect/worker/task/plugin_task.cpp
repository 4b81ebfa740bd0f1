#include "connect/worker/task/plugin_task.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/data/value.hpp"
#include "connect/pipeline/hidden_fields.hpp"
#include "connect/worker/task/task_memory.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::size_t line_bytes_max = 8192;
constexpr std::uint32_t records_max_by_default = 8192;

call_end end_of_call(weir_status status, const weir_error& error, std::string_view what) {
    if (status == WEIR_OK) return {};
    const auto size = std::min<std::size_t>(error.text_size, sizeof(error.text));
    std::string reason(error.text, size);
    if (reason.empty()) reason = fmt::format("{}() failed without a reason", what);
    // BAD_RECORD is no answer of a call as a whole, nor is a number that is none of ours.
    const bool known = status == WEIR_RETRY || status == WEIR_FATAL || status == WEIR_RESTART;
    return {known ? status : WEIR_FATAL, std::move(reason)};
}

void prepare(weir_error& error) {
    error.size = sizeof(weir_error);
    error.text_size = 0;
}

// Lets the supervisor report a call of the connector that hangs.
class watched_call {
  public:
    explicit watched_call(const task_setup& setup) : control_(*setup.control) {
        control_.call_began_ms = base::steady_ms();
    }
    ~watched_call() { control_.call_began_ms = 0; }
    watched_call(const watched_call&) = delete;
    watched_call& operator=(const watched_call&) = delete;

  private:
    run_control& control_;
};

template <class Table>
Table abi_table_of(const Table* given) {
    Table out = {};
    if (given == nullptr) return out;
    std::memcpy(&out, given, std::min<std::size_t>(given->size, sizeof(Table)));
    return out;
}

}  // namespace

run_end end_of(const call_end& call) {
    return call.status == WEIR_FATAL ? cannot_heal(call.reason) : may_heal(call.reason);
}

weir_source source_table(const weir_connector& of) {
    return abi_table_of(of.source);
}
weir_sink sink_table(const weir_connector& of) {
    return abi_table_of(of.sink);
}

plugin_host::plugin_host(const task_setup& setup)
    : who_(task_name(setup)),
      metrics_(setup.metrics),
      control_(setup.control),
      memory_(setup.memory),
      options_(setup.options),
      component_(setup.component) {
    host_ = {.size = sizeof(weir_host),
             .abi_version = WEIR_ABI_VERSION,
             .context = this,
             .log = &plugin_host::log,
             .metric = &plugin_host::metric,
             .retrying = &plugin_host::retrying,
             .set_problem = &plugin_host::set_problem,
             .is_loading = &plugin_host::is_loading,
             .input_topic = &plugin_host::input_topic,
             .batch_bytes_max = &plugin_host::batch_bytes_max,
             .loses_definitions = &plugin_host::loses_definitions,
             .hiding_of = &plugin_host::hiding_of,
             .may_exclude = &plugin_host::may_exclude,
             .has_view = &plugin_host::has_view,
             .may_change = &plugin_host::may_change};
}

void plugin_host::log(void* context, std::uint32_t level, weir_text line) {
    const auto* self = static_cast<const plugin_host*>(context);
    const auto text = data::view(line).substr(0, line_bytes_max);
    if (level == WEIR_LOG_DEBUG) base::log_debug("{}: {}", self->who_, text);
    if (level == WEIR_LOG_INFO) base::log_info("{}: {}", self->who_, text);
    if (level == WEIR_LOG_WARN) base::log_warn("{}: {}", self->who_, text);
    if (level >= WEIR_LOG_ERROR) base::log_error("{}: {}", self->who_, text);
}

void plugin_host::metric(void* context, const weir_metric* sample) {
    if (sample == nullptr) return;
    static_cast<const plugin_host*>(context)->metrics_->set_sample(*sample);
}

void plugin_host::retrying(void* context, weir_text reason) {
    const auto* self = static_cast<const plugin_host*>(context);
    if (!self->control_) return;  // a hook has no run
    self->metrics_->count_retry(base::wall_ms());
    self->control_->set_trouble(std::string(data::view(reason).substr(0, line_bytes_max)));
}

void plugin_host::set_problem(void* context, weir_text reason) {
    const auto* self = static_cast<const plugin_host*>(context);
    if (!self->control_) return;  // a hook has no run
    self->control_->set_partial_trouble(std::string(data::view(reason).substr(0, line_bytes_max)));
}

std::uint8_t plugin_host::is_loading(void* context, std::uint64_t index) {
    const auto flags = static_cast<const plugin_host*>(context)->facts_.is_loading;
    return index < flags.size() ? flags[index] : 0;
}

weir_text plugin_host::input_topic(void* context, std::uint64_t index) {
    const auto topics = static_cast<const plugin_host*>(context)->facts_.input_topics;
    return index < topics.size() ? topics[index] : weir_text{};
}

std::uint8_t plugin_host::has_users(weir_text topic, users_test is_wanted) const {
    if (!component_ || !options_ || !options_->users_of) return 0;
    if (component_->kind != pipeline::component_kind::source) return 0;
    // The first pattern is that of the source's own names; the others are those of its routers.
    auto topics = pipeline::output_patterns(*component_);
    topics.front() = data::view(topic);
    const auto has_them = [&](const std::string& each) {
        return is_wanted(options_->users_of(component_->name, each));
    };
    return std::ranges::any_of(topics, has_them) ? 1 : 0;
}

std::uint8_t plugin_host::loses_definitions(void* context, weir_text topic) {
    return static_cast<const plugin_host*>(context)->has_users(
        topic, [](const pipeline::topic_users& users) { return users.loses_definitions; });
}

std::uint8_t plugin_host::has_view(void* context, weir_text topic) {
    return static_cast<const plugin_host*>(context)->has_users(
        topic, [](const pipeline::topic_users& users) { return users.has_view; });
}

std::uint8_t plugin_host::hiding_of(void* context, weir_text topic, weir_text field) {
    const auto* self = static_cast<const plugin_host*>(context);
    if (!self->component_) return WEIR_FIELD_CLEAR;
    return pipeline::hiding_of(*self->component_,
                               {std::string(data::view(topic)), std::string(data::view(field))});
}

std::uint8_t plugin_host::may_change(void* context, weir_text topic, weir_text field) {
    const auto* self = static_cast<const plugin_host*>(context);
    if (!self->component_ || !self->options_ || !self->options_->may_change) return 0;
    const pipeline::input_field asked{std::string(data::view(topic)),
                                      std::string(data::view(field))};
    return self->options_->may_change(*self->component_, asked) ? 1 : 0;
}

std::uint8_t plugin_host::may_exclude(void* context, weir_text topic, weir_text field) {
    const auto* self = static_cast<const plugin_host*>(context);
    if (!self->component_ || !self->options_ || !self->options_->may_exclude) return 0;
    const pipeline::input_field lost = {std::string(data::view(topic)),
                                        std::string(data::view(field))};
    return self->options_->may_exclude(*self->component_, lost) ? 1 : 0;
}

std::uint64_t plugin_host::batch_bytes_max(void* context) {
    const auto& memory = static_cast<const plugin_host*>(context)->memory_;
    return memory ? memory->batch_bytes() : UINT64_MAX;
}

template <class Table>
plugin_task<Table>::plugin_task(const task_setup& setup, const Table& table)
    : setup_(setup),
      host_(std::make_unique<plugin_host>(setup)),
      table_(table),
      error_(std::make_unique<weir_error>()) {}

template <class Table>
plugin_task<Table>::~plugin_task() {
    destroy();
}

template <class Table>
call_end plugin_task<Table>::begun(weir_status status) {
    if (status == WEIR_OK && task_ == nullptr) return {WEIR_FATAL, "create() returned no task"};
    if (status != WEIR_OK) task_ = nullptr;
    if (task_ != nullptr && table_.request_stop != nullptr) {
        setup_.control->on_ask_end([stop = table_.request_stop, task = task_] { stop(task); });
    }
    return end_of_call(status, *error_, "create");
}

template <class Table>
void plugin_task<Table>::destroy() {
    if (task_ == nullptr) return;
    setup_.control->on_ask_end(nullptr);
    // Also in an abandoned run: the task may hold a slot or a lock that its successor needs.
    table_.destroy(std::exchange(task_, nullptr));
}

template class plugin_task<weir_source>;
template class plugin_task<weir_sink>;

source_plugin::source_plugin(const task_setup& setup)
    : plugin_task(setup, source_table(*setup.connector)) {}

call_end source_plugin::create(const stores::positions& positions, std::int64_t record_bytes_max) {
    const auto given = abi_positions(positions);
    const watched_call watched(setup_);
    prepare(*error_);
    const auto status = setup_.component->settings.with_abi([&](weir_settings settings) {
        settings.task_count = 1;
        settings.record_bytes_max = static_cast<std::uint64_t>(record_bytes_max);
        return table_.create(host_->abi(), &settings, given.data(), given.size(), &task_,
                             error_.get());
    });
    return begun(status);
}

call_end source_plugin::poll(milliseconds timeout, weir_batch& batch) {
    batch = {};
    batch.size = sizeof(weir_batch);
    const watched_call watched(setup_);
    prepare(*error_);
    return end_of_call(
        table_.poll(task_, static_cast<std::uint32_t>(timeout.count()), &batch, error_.get()),
        *error_, "poll");
}

call_end source_plugin::committed(std::uint64_t batches) {
    if (table_.committed == nullptr) return {};
    const watched_call watched(setup_);
    prepare(*error_);
    return end_of_call(table_.committed(task_, batches, error_.get()), *error_, "committed");
}

call_end source_plugin::snapshot(std::string_view request, std::string& progress) {
    if (table_.snapshot == nullptr)
        return {WEIR_BAD_RECORD, "a source of this type does not take snapshots"};
    prepare(*error_);
    weir_text answer = {};
    const auto status = table_.snapshot(task_, data::text_of(request), &answer, error_.get());
    if (status == WEIR_OK) progress = data::view(answer);
    return {status, end_of_call(status, *error_, "snapshot").reason};
}

sink_plugin::sink_plugin(const task_setup& setup)
    : plugin_task(setup, sink_table(*setup.connector)) {}

call_end sink_plugin::create(weir_sink_wish& wish) {
    wish = {};
    wish.size = sizeof(weir_sink_wish);
    const watched_call watched(setup_);
    prepare(*error_);
    const auto& sink = *setup_.component;
    auto status = WEIR_OK;
    sink.settings.with_abi(
        {.task_count = sink.tasks, .inputs = sink.from}, [&](weir_settings settings) {
            settings.cluster_id = data::text_of(setup_.origin.cluster_id);
            settings.began_earlier = setup_.origin.began_earlier ? 1 : 0;
            status = table_.create(host_->abi(), &settings, &task_, &wish, error_.get());
        });
    if (wish.records_max == 0) wish.records_max = records_max_by_default;
    return begun(status);
}

call_end sink_plugin::open(std::span<const weir_partition> partitions) {
    if (table_.open == nullptr || partitions.empty()) return {};
    const watched_call watched(setup_);
    prepare(*error_);
    return end_of_call(table_.open(task_, partitions.data(), partitions.size(), error_.get()),
                       *error_, "open");
}

call_end sink_plugin::close(std::span<const weir_partition> partitions) {
    if (table_.close == nullptr || partitions.empty()) return {};
    const watched_call watched(setup_);
    prepare(*error_);
    return end_of_call(table_.close(task_, partitions.data(), partitions.size(), error_.get()),
                       *error_, "close");
}

call_end sink_plugin::put(std::span<const weir_record> records, std::span<weir_result> results,
                          record_facts facts) {
    auto& metrics = *setup_.metrics;
    const auto began = std::chrono::steady_clock::now();
    if (!records.empty()) metrics.put_began_ms = base::steady_ms();
    prepare(*error_);
    host_->set_facts(facts);
    const auto status =
        table_.put(task_, records.data(), records.size(), results.data(), error_.get());
    host_->set_facts({});
    metrics.put_began_ms = 0;
    if (!records.empty() && !setup_.control->is_given_up())
        metrics.count_batch(records.size(), microseconds_since(began));
    return end_of_call(status, *error_, "put");
}

call_end sink_plugin::resume(std::span<weir_partition> partitions) {
    if (table_.resume == nullptr) return {WEIR_FATAL, "the sink follows cuts but lacks resume()"};
    prepare(*error_);
    return end_of_call(table_.resume(task_, partitions.data(), partitions.size(), error_.get()),
                       *error_, "resume");
}

call_end sink_plugin::commit(const weir_cut& cut) {
    if (table_.commit == nullptr) return {WEIR_FATAL, "the sink follows cuts but lacks commit()"};
    prepare(*error_);
    setup_.metrics->put_began_ms = base::steady_ms();
    const auto status = table_.commit(task_, &cut, error_.get());
    setup_.metrics->put_began_ms = 0;
    return end_of_call(status, *error_, "commit");
}

call_end sink_plugin::committable(std::span<weir_partition> partitions) {
    if (table_.committable == nullptr || partitions.empty()) return {};
    const watched_call watched(setup_);
    prepare(*error_);
    return end_of_call(
        table_.committable(task_, partitions.data(), partitions.size(), error_.get()), *error_,
        "committable");
}

call_end sink_plugin::flush() {
    if (table_.flush == nullptr) return {};
    const watched_call watched(setup_);
    prepare(*error_);
    return end_of_call(table_.flush(task_, error_.get()), *error_, "flush");
}

namespace {

struct hooks {
    decltype(weir_source::created) created;
    decltype(weir_source::updated) updated;
    decltype(weir_source::deleted) deleted;
};

hooks hooks_of(const task_setup& setup) {
    if (setup.component->kind == pipeline::component_kind::source) {
        const auto table = source_table(*setup.connector);
        return {table.created, table.updated, table.deleted};
    }
    const auto table = sink_table(*setup.connector);
    return {table.created, table.updated, table.deleted};
}

}  // namespace

call_end call_created(const task_setup& setup) {
    const auto hook = hooks_of(setup).created;
    if (hook == nullptr) return {};
    const plugin_host host(setup);
    weir_error error = {};
    const watched_call watched(setup);
    prepare(error);
    return setup.component->settings.with_abi([&](const weir_settings& now) {
        return end_of_call(hook(host.abi(), &now, &error), error, "created");
    });
}

call_end call_updated(const task_setup& setup, const plugin::component_settings& before) {
    const auto hook = hooks_of(setup).updated;
    if (hook == nullptr) return {};
    const plugin_host host(setup);
    weir_error error = {};
    const watched_call watched(setup);
    prepare(error);
    return before.with_abi([&](const weir_settings& was) {
        return setup.component->settings.with_abi([&](const weir_settings& now) {
            return end_of_call(hook(host.abi(), &was, &now, &error), error, "updated");
        });
    });
}

call_end call_deleted(const task_setup& setup, const plugin::component_settings& before) {
    const auto hook = hooks_of(setup).deleted;
    if (hook == nullptr) return {};
    const plugin_host host(setup);
    weir_error error = {};
    prepare(error);
    return before.with_abi([&](const weir_settings& was) {
        return end_of_call(hook(host.abi(), &was, &error), error, "deleted");
    });
}

[[gnu::cold]] call_end call_offsets(const task_setup& setup, const weir_offsets_request& request) {
    const auto hook = source_table(*setup.connector).offsets;
    const plugin_host host(setup);
    weir_error error = {.size = sizeof(weir_error)};
    auto status = WEIR_OK;
    setup.component->settings.with_abi({}, [&](const weir_settings& settings) {
        status = hook(host.abi(), &settings, &request, &error);
    });
    return end_of_call(status, error, "offsets");
}

[[gnu::cold]] call_end call_set_offsets(const task_setup& setup,
                                        std::span<const weir_partition> partitions) {
    const auto hook = sink_table(*setup.connector).set_offsets;
    if (hook == nullptr) return {};
    const plugin_host host(setup);
    weir_error error = {.size = sizeof(weir_error)};
    auto status = WEIR_OK;
    setup.component->settings.with_abi({}, [&](const weir_settings& settings) {
        status = hook(host.abi(), &settings, partitions.data(), partitions.size(), &error);
    });
    return end_of_call(status, error, "set_offsets");
}

[[gnu::cold]] call_end call_change_hook(const task_setup& setup, weir_plan_function hook,
                                        const weir_change& change) {
    const plugin_host host(setup);
    weir_error error = {.size = sizeof(weir_error)};
    const auto status = hook(host.abi(), &change, &error);
    return end_of_call(status, error, "plan or reset");
}

[[gnu::cold]] std::string with_current_name(std::string advice, const pipeline::component& of) {
    const auto known = fmt::format("`weir reset {}`", plugin::plain_name(of.state_name()));
    if (const auto at = advice.find(known); at != advice.npos)
        advice.replace(at, known.size(), fmt::format("`weir reset {}`", of.name));
    return advice;
}

std::vector<weir_position> abi_positions(const stores::positions& positions) {
    std::vector<weir_position> out;
    for (const auto& [partition, offset] : positions)
        out.push_back({data::text_of(partition), data::text_of(offset)});
    return out;
}

}  // namespace weir::connect::worker
