#include "broker/client/producer.hpp"

#include "base/time/clock.hpp"
#include "broker/client/connections.hpp"
#include "broker/client/core/client_core.hpp"

namespace weir::broker::client {

struct producer::state {
    client_core core;
    report_function on_report;
    std::uint64_t reports = 0;
    bool is_stale = true;  // the time
    connections network;

    state(client_settings settings, report_function tell)
        : core(std::move(settings)),
          on_report(std::move(tell)),
          network(core, [this](effects& step, const auto&) { report_all(step); }) {}

    void report_all(effects& step) {
        for (auto& each : std::exchange(step.reports, {})) {
            ++reports;
            on_report(each);
        }
    }
    outcome<topic_answer> answer(time_us timeout);
    outcome<void> finish(time_us timeout);
};

outcome<void> producer::state::finish(time_us timeout) {
    if (!network.drive(timeout, [this] { return core.done().has_value(); })) {
        return std::unexpected(core.timeout_failure());
    }
    return *core.done();
}

outcome<topic_answer> producer::state::answer(time_us timeout) {
    std::optional<outcome<topic_answer>> taken;
    const auto done = [&] {
        taken = core.take_answer();
        return taken.has_value();
    };
    const auto ended = network.await(timeout, done);
    if (ended) return std::move(*taken);
    core.forget_question();
    return std::unexpected(ended.error());
}

producer::producer(client_settings settings, report_function on_report)
    : state_(std::make_unique<state>(std::move(settings), std::move(on_report))) {}
producer::~producer() = default;

append_result producer::append(const outgoing& what, std::optional<failure>& why) {
    if (std::exchange(state_->is_stale, false)) state_->network.look_at_clock();
    return state_->core.append(what, state_->network.now(), why);
}

void producer::settle() {
    auto& network = state_->network;
    state_->is_stale = true;
    network.look_at_clock();
    network.settle();
    if (!state_->core.is_under_way()) return;
    network.wait(0);
    network.settle();
}

void producer::poll(time_us timeout) {
    const auto before = state_->reports;
    const auto known_since = state_->core.metadata_at();
    (void)state_->network.drive(timeout, [&] {
        return state_->reports != before || state_->core.metadata_at() != known_since;
    });
}

bool producer::flush(time_us timeout) {
    state_->core.set_flushing(true);
    const bool done =
        state_->network.drive(timeout, [this] { return state_->core.batches_left() == 0; });
    state_->core.set_flushing(false);
    return done;
}

outcome<void> producer::init_transactions(time_us timeout) {
    state_->core.init(base::steady_us());
    return state_->finish(timeout);
}

outcome<void> producer::begin_transaction() {
    return state_->core.begin();
}

outcome<void> producer::add_offsets(group_offsets offsets) {
    return state_->core.add_offsets(std::move(offsets));
}

outcome<void> producer::commit_transaction(time_us timeout) {
    state_->core.commit(base::steady_us());
    return state_->finish(timeout);
}

outcome<void> producer::abort_transaction(time_us timeout) {
    effects out;
    state_->core.abort(base::steady_us(), out);
    state_->network.carry_out(out);
    return state_->finish(timeout);
}

const std::optional<failure>& producer::fatal() const {
    return state_->core.fatal();
}

bool producer::is_busy() const {
    return state_->core.is_under_way() || state_->core.batches_left() > 0;
}

void producer::limit_memory(std::size_t bytes) {
    state_->core.limit_memory(bytes);
}

void producer::release_memory() {
    state_->core.release_memory();
}

outcome<topic_answer> producer::topic(const std::string& name, time_us timeout) {
    state_->core.ask_topic(name, base::steady_us());
    return state_->answer(timeout);
}

outcome<topic_answer> producer::cluster(time_us timeout) {
    state_->core.ask_topic(std::nullopt, base::steady_us());
    return state_->answer(timeout);
}

outcome<void> producer::create_topic(topic_wish what, time_us timeout) {
    state_->core.create_topic(std::move(what), base::steady_us());
    auto created = state_->answer(timeout);
    if (!created) return std::unexpected(created.error());
    return {};
}

outcome<topic_answer> producer::configs(const std::string& topic, time_us timeout) {
    state_->core.ask_configs(topic, base::steady_us());
    return state_->answer(timeout);
}

}  // namespace weir::broker::client
