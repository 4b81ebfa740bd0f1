#include "tests/sim/stage.hpp"

namespace weir::sim {
namespace {

constexpr io::duration step_time_max = 30s;

io::task<void> run_and_mark(io::task<void> step, std::shared_ptr<bool> is_done) {
    co_await std::move(step);
    *is_done = true;
}

}  // namespace

void stage::begin(const std::string& properties, const layout& shape) {
    start(shape,
          "weir.journal.bytes=1048576\nmin.insync.replicas=2\ntransaction.state.log.min.isr=2\n"
          "offsets.topic.replication.factor=3\ntransaction.state.log.replication.factor=3\n" +
              properties);
    client_host_.emplace(world_, wire_, referee_, brokers());
    tasks_.emplace(client_host_->home);
    via = &add_client();
    finish();
}

void stage::expect(bool is_true, std::string_view what, place at) {
    if (!is_true) give_up(fmt::format("line {}: expected {}", at.line(), what));
    world_.say(fmt::format("line {}: {}", at.line(), what));
}

void stage::await(std::string_view what, const std::function<bool()>& is_done, place at) {
    expect(world_.run(world_.now() + step_time_max, is_done), what, at);
}

std::function<bool()> stage::launch(io::task<void> step) {
    auto is_done = std::make_shared<bool>(false);
    auto marked = std::make_shared<io::task<void>>(run_and_mark(std::move(step), is_done));
    client_host_->home.post([this, marked] { tasks_->spawn(std::move(*marked)); });
    return [is_done] { return *is_done; };
}

void stage::run(io::task<void> step, place at) {
    await("a response", launch(std::move(step)), at);
}

void stage::create(topic_plan plan, place at) {
    const auto name = plan.name;
    run(via->create(std::move(plan)), at);
    idle(500ms);
    via->forget();
    await_leader(leader_of(name), 0, at);
}

void stage::write(target to, int count, const record& each, place at) {
    for (; count > 0; --count)
        (void)run(via->produce({}, to, each), at);
}

void stage::move(target log, const nodes& replicas, place at) {
    run(via->reassign(log, replicas), at);
    await_isr(log, replicas, at);
    await_leader(log, replicas.front(), at);
}

void stage::stop(const nodes& brokers, place at) {
    for (const int node : brokers) {
        host(node).stop(until_started);
        const auto has_left = [&] {
            return !host(node).engine() && metadata().broker(broker::node_id(node))->fenced;
        };
        await(fmt::format("n{} to have stopped", node), has_left, at);
    }
}

void stage::restart(const nodes& brokers, place at) {
    for (const int node : brokers)
        host(node).start();
    for (const int node : brokers)
        await(fmt::format("n{} to serve", node), [&] { return host(node).is_serving(); }, at);
}

void stage::kill(const nodes& brokers) {
    for (const int node : brokers)
        host(node).kill(until_started);
}

const broker::controller::metadata_image& stage::metadata() {
    return host(1).engine()->member().loader().image();
}

broker::controller::partition_image stage::state_of(target log) {
    const auto* topic = metadata().topic(std::string(log.topic));
    if (topic == nullptr) return {};
    return topic->partitions.at(static_cast<std::size_t>(log.partition));
}

void stage::await_leader(target log, int node, place at) {
    const auto leads = [&] {
        const int leader = state_of(log).leader.value();
        return node == 0 ? leader > 0 : leader == node;
    };
    const auto whom = node > 0 ? fmt::format("n{} as", node) : node == 0 ? "a" : "no";
    await(fmt::format("{} leader of {}", whom, log.directory()), leads, at);
}

void stage::await_isr(target log, const nodes& members, place at) {
    const auto has_them = [&] {
        return std::ranges::is_permutation(state_of(log).isr, members, {},
                                           [](broker::node_id each) { return each.value(); });
    };
    await("another ISR of " + log.directory(), has_them, at);
}

void stage::finish() {
    for (auto& each : machines())
        each.start();
    settle(world_.now() + 2 * step_time_max);
}

}  // namespace weir::sim
