#include "cli/console/pipeline/monitor.hpp"

#include "base/time/clock.hpp"
#include "connect/herder/member.hpp"

namespace weir::cli::console {
namespace {

constexpr std::size_t local_detail_bytes_max = 2'000'000;

}  // namespace

pipeline_monitor::pipeline_monitor(connect::herder::member& member) : member_(member) {
    thread_.post([this] { run(); });
}

pipeline_monitor::~pipeline_monitor() {
    const std::lock_guard lock(mutex_);
    is_closed_ = true;
    closed_.notify_all();
}

bool pipeline_monitor::read(const std::string& name, depth wanted, component_reading& into) const {
    // In a group, the herder's loop refreshes the figures.
    if (member_.core.is_alone()) member_.tasks->refresh(name);
    const auto loader = member_.components.loader();
    auto core = member_.core.lock();
    auto view = core->status_of(name);
    if (!view) return false;
    const auto defined = core->find(name);
    into.type = defined->type;
    into.traits = connect::herder::traits_of(*loader, *defined);
    if (wanted == depth::details) into.used_topics = core->topics_of(name);
    core.guard.unlock();
    into.view = std::move(*view);
    for (const auto& task : into.view.tasks)
        into.figures.push_back(json::parse(task.figures).value_or(json()));
    const auto local = member_.components.find(name);
    if (wanted == depth::totals || !local) return true;
    into.definition = local->component;
    // The published details may be incomplete, or absent.
    for (const auto& task : member_.runner->status(local->id()).tasks) {
        if (task.task >= std::ssize(into.figures)) continue;
        auto& figures = into.figures[task.task];
        if (figures.is_object())
            figures.set("details", task.metrics->details(local_detail_bytes_max));
    }
    return true;
}

std::vector<component_reading> pipeline_monitor::read_all(depth wanted) const {
    const auto names = member_.core.lock()->names();
    std::vector<component_reading> out(names.size());
    std::size_t count = 0;
    for (const auto& name : names)
        count += read(name, wanted, out[count]) ? 1 : 0;
    while (out.size() > count)
        out.pop_back();
    return out;
}

json pipeline_monitor::history_of(const std::string& name) {
    const std::lock_guard lock(mutex_);
    return history_.to_json(name);
}

std::int64_t pipeline_monitor::unplaced_since_ms(const std::string& name) {
    const std::lock_guard lock(mutex_);
    return history_.unplaced_since_ms(name);
}

void pipeline_monitor::run() {
    const std::chrono::milliseconds step(flow_history::step_ms);
    std::unique_lock lock(mutex_);
    do {
        history_.add(read_all(depth::totals),
                     {.steady_ms = base::steady_ms(), .wall_ms = base::wall_ms()});
    } while (!closed_.wait_for(lock, step, [this] { return is_closed_; }));
}

}  // namespace weir::cli::console
