#include "broker/controller/controller.hpp"

#include "base/log.hpp"
#include "broker/controller/core/controller_core.hpp"
#include "broker/controller/core/refusals.hpp"

namespace weir::broker::controller {
namespace {

constexpr int checks_per_session = 8;
constexpr int checks_per_silence = 24;
constexpr io::duration check_pause_min = std::chrono::milliseconds(1);

}  // namespace

controller::controller(raft::quorum& quorum, metadata_loader& loader, const rpc::dialer& dialer,
                       controller_settings settings, std::uint64_t seed)
    : quorum_(quorum),
      loader_(loader),
      settings_(std::move(settings)),
      core_(std::make_unique<controller_core>(settings_.rules, seed)),
      watch_(dialer, settings_.rules.self, settings_.inter_broker_listener, settings_.silence_max,
             [this] { loader_.changed().notify_all(); }),
      tasks_(quorum.home()) {}

controller::~controller() = default;

void controller::start() {
    tasks_.spawn(run());
}

io::task<void> controller::stop() {
    is_stopping_ = true;
    loader_.changed().notify_all();
    co_await tasks_.join();
    co_await watch_.stop();
}

bool controller::is_active_in(leader_epoch epoch) const {
    return !is_stopping_ && quorum_.is_leader() && quorum_.epoch() == epoch;
}

controller_counts controller::counts() const {
    return {.elections = core_->elections().all, .unclean_elections = core_->elections().unclean};
}

io::task<void> controller::run() {
    while (!is_stopping_) {
        watch_.update(loader_.image());
        const bool has_history = loader_.end() > quorum_.core().epoch_start();
        if (!is_active() && quorum_.is_leader() && has_history) activate();
        if (is_active()) check_brokers();
        if (is_active()) {
            (void)co_await loader_.changed().wait_until(std::min(check_due_, review_due_));
        } else {
            co_await loader_.changed().wait();
        }
    }
}

void controller::activate() {
    const auto now = quorum_.home().now();
    epoch_ = quorum_.epoch();
    check_due_ = now;
    patient_until_ = now + settings_.silence_max / 5;
    review_due_ = now + settings_.review_interval;
    core_->activate(loader_.image(), io::to_ms(now));
    if (loader_.is_in_transaction()) (void)quorum_.append(epoch_, {encode_abort_transaction()});
    if (core_->image().features().empty()) append(core_now().initial_features());
    loader_.changed().notify_all();
}

void controller::check_brokers() {
    for (const auto& [broker, epoch] : watch_.take_gone())
        fence(broker, epoch, "its connection was reset and it accepts no new one");
    const auto now = quorum_.home().now();
    if (now >= check_due_) check_sessions();
    if (watch_.has_pinged_brokers())
        check_due_ = std::min(check_due_, now + std::max(settings_.silence_max / checks_per_silence,
                                                         check_pause_min));
    if (now >= review_due_) {
        review_due_ = now + settings_.review_interval;
        if (core_->image().brokers().size() > 1) {
            append(core_now().review_leaders(settings_.rebalances_leaders));
        }
    }
}

void controller::check_sessions() {
    const auto now = quorum_.home().now();
    const io::duration session = std::chrono::milliseconds(settings_.rules.session_timeout_ms);
    const auto silence = settings_.silence_max;
    // After a pause of this process, heartbeats and answers may be waiting in its sockets.
    if (now - check_due_ > session / 4) core_now().extend_sessions();
    if (now - check_due_ > silence / 5) patient_until_ = now + silence / 5;
    check_due_ = now + std::max(session / checks_per_session, check_pause_min);
    for (const auto& [broker, epoch] : core_now().expired_brokers())
        fence(broker, epoch, "it sent no heartbeat within broker.session.timeout.ms");
    if (now < patient_until_) return;
    for (const auto& [broker, epoch] : watch_.silent()) {
        if (core_->has_heartbeat_since(broker, io::to_ms(now - silence))) continue;
        fence(broker, epoch, "it gave no sign of life within weir.broker.silence.timeout.ms");
    }
}

void controller::fence(node_id broker, std::int64_t epoch, std::string_view reason) {
    const auto records = core_now().fence(broker, epoch);
    if (!records.empty()) base::log_warn("fencing broker {}: {}", broker, reason);
    append(records);
}

controller_core& controller::core_now() {
    core_->set_position(io::to_ms(quorum_.home().now()), quorum_.log().tip().end);
    return *core_;
}

// A failed append ends the epoch, and the next activation starts from the committed image.
void controller::append(const std::vector<metadata_record>& records) {
    if (records.empty()) return;
    const auto level = core_->image().feature_level(metadata_version_feature);
    std::vector<base::bytes> values;
    values.reserve(records.size());
    for (const auto& record : records) {
        values.push_back(encode_metadata_record(record, level));
        const auto* change = std::get_if<protocol::partition_change_record>(&record);
        const auto* topic = change ? core_->image().topic(change->topic_id) : nullptr;
        if (!topic || change->leader_recovery_state <= 0) continue;
        base::log_warn("unclean election of broker {} for {}-{}: acknowledged records may be lost",
                       change->leader, topic->name, change->partition_id);
    }
    (void)quorum_.append(epoch_, values);
}

failure controller::why_inactive() const {
    const auto& log = quorum_.log();
    if (log.is_offline() && quorum_.is_only_voter()) {
        return {.code = error_code::kafka_storage_error, .message = log.failure()};
    }
    return {.code = error_code::not_controller,
            .message = "This is not the correct controller for this cluster."};
}

// A response without records waits too, because it may depend on earlier ones.
io::task<failure> controller::committed() {
    const auto epoch = epoch_;
    const auto end = quorum_.log().tip().end;
    while (is_active_in(epoch) && loader_.end() < end)
        co_await loader_.changed().wait();
    co_return is_active_in(epoch) ? failure{} : why_inactive();
}

#define X(name)                                                                                 \
    io::task<protocol::name##_response> controller::serve(                                      \
        const protocol::name##_request& request) {                                              \
        using response = protocol::name##_response;                                             \
        if (!is_active()) co_return refusal_of<response>(request, why_inactive());              \
        auto planned = core_now().name(request);                                                \
        append(std::exchange(planned.records, {}));                                             \
        const auto outcome = co_await committed();                                              \
        if (outcome.code != error_code::none) co_return refusal_of<response>(request, outcome); \
        co_return std::move(planned.response);                                                  \
    }
#include "broker/controller/core/controller_calls.tbl"
#undef X

}  // namespace weir::broker::controller
