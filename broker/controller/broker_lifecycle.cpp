#include "broker/controller/broker_lifecycle.hpp"

#include "base/log.hpp"
#include "broker/controller/core/controller_messages.hpp"
#include "broker/controller/core/features.hpp"

namespace weir::broker::controller {
namespace {

// A label travels as a supported feature, which Kafka's controller stores without knowing it.
constexpr std::string_view label_prefix = "weir.label.";
constexpr std::string_view default_prefix = "weir.default.";
constexpr auto call_time_max = std::chrono::seconds(2);
constexpr auto short_pause = std::chrono::milliseconds(20);
constexpr auto registration_pause = std::chrono::milliseconds(250);
// A stopping broker waits this long for a controller, and for the whole handover.
constexpr auto silence_max = std::chrono::seconds(3);
constexpr auto leaving_time_max = std::chrono::seconds(30);

template <class Request>
Request registration_of(const node_profile& profile) {
    Request request;
    request.incarnation_id = profile.incarnation;
    for (const auto& each : profile.endpoints)
        request.listeners.push_back({.name = each.listener,
                                     .host = each.host,
                                     .port = each.port,
                                     .security_protocol = each.security_protocol});
    for (const auto& each : known_features()) {
        request.features.push_back({.name = each.name,
                                    .min_supported_version = each.min_level,
                                    .max_supported_version = each.max_level});
    }
    for (const auto& each : profile.labels)
        request.features.push_back({.name = std::string(label_prefix) + each});
    for (const auto& each : profile.defaults)
        request.features.push_back({.name = std::string(default_prefix) + each});
    return request;
}

std::vector<std::string> features_with(std::string_view prefix, const broker_image& broker) {
    std::vector<std::string> found;
    for (const auto& each : broker.registration.features) {
        if (each.name.starts_with(prefix)) found.push_back(each.name.substr(prefix.size()));
    }
    return found;
}

}  // namespace

std::vector<std::string> labels_of(const broker_image& broker) {
    return features_with(label_prefix, broker);
}

bool has_label(const broker_image& broker, std::string_view label) {
    return std::ranges::any_of(broker.registration.features, [label](const auto& each) {
        return each.name.starts_with(label_prefix) &&
               std::string_view(each.name).substr(label_prefix.size()) == label;
    });
}

std::vector<std::string> defaults_of(const broker_image& broker) {
    return features_with(default_prefix, broker);
}

io::task<bool> register_controller(controller_gateway& gateway, node_profile profile) {
    auto request = registration_of<protocol::controller_registration_request>(profile);
    request.controller_id = profile.id;
    auto calling = gateway.call(std::move(request), {});
    const auto response = co_await std::move(calling);
    co_return response.error_code != error_code::request_timed_out;
}

broker_lifecycle::broker_lifecycle(controller_gateway& gateway, metadata_loader& loader,
                                   io::shard& home, lifecycle_times times, lifecycle_hooks hooks)
    : gateway_(gateway),
      loader_(loader),
      home_(home),
      times_(times),
      hooks_(std::move(hooks)),
      tasks_(home) {}

void broker_lifecycle::start(node_profile profile) {
    profile_ = std::move(profile);
    tasks_.spawn(run());
}

io::task<void> broker_lifecycle::stop() {
    is_stopping_ = true;
    gateway_.close();
    co_await tasks_.join();
}

const broker_image* broker_lifecycle::own_entry() const {
    const auto* entry = loader_.image().broker(profile_.id);
    return entry && entry->registration.incarnation_id == profile_.incarnation ? entry : nullptr;
}

bool broker_lifecycle::has_joined() const {
    const auto* entry = own_entry();
    return entry && reported_ >= offset(entry->epoch) && (!entry->fenced || is_unfit_);
}

void broker_lifecycle::wake() {
    ++wakes_;
    loader_.changed().notify_all();
}

void broker_lifecycle::report_loss(const topic_id& topic, partition_index index) {
    if (profile_.loss.partitions.emplace(topic, index).second) has_unsent_loss_ = true;
}

void broker_lifecycle::set_cordoned(bool is_cordoned) {
    if (std::exchange(is_cordoned_, is_cordoned) != is_cordoned) wake();
}

io::task<void> broker_lifecycle::flush() {
    const auto wanted = wakes_;
    const auto deadline = home_.now() + call_time_max;
    while (wakes_confirmed_ < wanted && !is_stopping_ && home_.now() < deadline)
        (void)co_await loader_.changed().wait_until(deadline);
}

io::task<error_code> broker_lifecycle::amend(node_profile profile) {
    profile_ = std::move(profile);
    return send_registration();
}

io::task<void> broker_lifecycle::leave() {
    if (epoch_ < 0 || loader_.image().brokers().size() < 2) co_return;
    is_leaving_ = true;
    wake();
    const auto began = home_.now();
    while (!has_left_) {
        const auto deadline =
            std::min(std::max(began, confirmed_at_) + silence_max, began + leaving_time_max);
        if (home_.now() >= deadline) {
            base::log_warn("stopping without a handover: the controller has not confirmed it");
            break;
        }
        (void)co_await loader_.changed().wait_until(deadline);
    }
}

// The controller is waiting for this broker's metadata offset, or has fenced it by mistake.
bool broker_lifecycle::is_heartbeat_due() const {
    if (wakes_ != wakes_sent_) return true;
    if (loader_.image().applied_offset == reported_) return false;
    const auto* entry = own_entry();
    if (entry && entry->fenced) return true;
    return std::ranges::any_of(loader_.image().brokers(), [](const auto& each) {
        return each.second.is_stopping && !each.second.fenced;
    });
}

io::task<void> broker_lifecycle::pause(io::duration time) {
    const auto deadline = home_.now() + time;
    while (!is_stopping_ && home_.now() < deadline && (epoch_ < 0 || !is_heartbeat_due()))
        (void)co_await loader_.changed().wait_until(deadline);
}

io::task<void> broker_lifecycle::run() {
    while (!is_stopping_ && !has_left_ && rejection_.empty()) {
        if (epoch_ >= 0) {
            co_await send_heartbeat();
            if (has_unsent_loss_ && own_entry() != nullptr)
                has_unsent_loss_ = co_await send_registration() != error_code::none;
            co_await pause(is_leaving_ ? io::duration(short_pause) : times_.heartbeat_interval);
            continue;
        }
        const auto error = co_await send_registration();
        if (error != error_code::duplicate_broker_registration) {
            duplicate_id_.clear();
        } else if (duplicate_id_.empty()) {
            duplicate_id_ = fmt::format(
                "another running broker has node.id {}; waiting for it to stop", profile_.id);
            base::log_warn("{}", duplicate_id_);
        }
        if (error != error_code::none) co_await pause(registration_pause);
    }
    loader_.changed().notify_all();
}

io::task<error_code> broker_lifecycle::send_registration() {
    auto request = registration_of<protocol::broker_registration_request>(profile_);
    request.broker_id = profile_.id;
    request.cluster_id = profile_.cluster_id;
    request.rack = profile_.rack;
    request.log_dirs = {profile_.directory};
    write_loss(profile_.loss, request);
    auto calling = gateway_.call(std::move(request), {.timeout = call_time_max});
    const auto response = co_await std::move(calling);
    const auto error = response.error_code;
    if (error == error_code::inconsistent_cluster_id || error == error_code::unsupported_version ||
        error == error_code::invalid_registration) {
        rejection_ = fmt::format("the controller rejects this broker: {}", error);
    }
    if (error != error_code::none || epoch_ == response.broker_epoch) co_return error;
    epoch_ = response.broker_epoch;
    hooks_.on_registered();
    co_return error;
}

io::task<void> broker_lifecycle::await_confirmation() {
    using namespace std::chrono_literals;
    while (!is_leaving_ && home_.now() - confirmed_at_ >= times_.fenced_after) {
        if (awaited_since_ < confirmed_at_ + times_.fenced_after) awaited_since_ = home_.now();
        if (home_.now() - awaited_since_ >= 2s) break;
        co_await io::sleep_until(home_, home_.now() + 10ms);
    }
}

// The controller has answered a heartbeat.
io::task<void> broker_lifecycle::confirm(io::time_point sent_at) {
    // After missed heartbeats, this broker may have been fenced without knowing it yet.
    const auto pause_max = std::min(2 * times_.heartbeat_interval, times_.fenced_after);
    const bool is_late = confirmed_at_ != io::time_point() && sent_at - confirmed_at_ > pause_max &&
                         loader_.image().brokers().size() > 1;
    const bool may_be_behind = (is_late || has_stepped_down_) && !is_leaving_;
    // A paused controller answers its own broker before it has read the messages of its successor.
    if (is_late && may_be_behind && gateway_.local() != nullptr && gateway_.local()->is_active())
        co_await io::sleep_until(home_, home_.now() + std::chrono::milliseconds(250));
    const bool is_current = !may_be_behind || co_await gateway_.catch_up_with_leader();
    if (is_current) confirmed_at_ = sent_at;
    if (is_leaving_) co_return;
    if (is_current && !is_unfit_) has_stepped_down_ = false;
    const bool is_deposed = has_stepped_down_ && !is_current;
    if (std::exchange(is_deposed_, is_deposed) == is_deposed) co_return;
    if (is_deposed) {
        base::log_warn("sending clients to other brokers until this one can read the metadata");
    }
    co_await hooks_.on_deposed(is_deposed);
}

io::task<void> broker_lifecycle::send_heartbeat() {
    const auto wakes = wakes_sent_ = wakes_;
    const auto reason = co_await hooks_.why_unfit();
    const bool is_unfit = !reason.empty();
    if (is_unfit && !is_unfit_) {
        base::log_warn("asking the controller to fence this broker: {}", reason);
    }
    is_unfit_ = is_unfit;
    has_stepped_down_ = has_stepped_down_ || is_unfit;
    protocol::broker_heartbeat_request request;
    request.broker_id = profile_.id;
    request.broker_epoch = epoch_;
    request.current_metadata_offset = reported_ = loader_.image().applied_offset;
    request.want_fence = is_unfit || own_entry() == nullptr;
    request.want_shut_down = is_leaving_;
    request.cordoned_log_dirs.emplace(is_cordoned_ ? 1 : 0, profile_.directory);
    const auto sent_at = home_.now();
    auto calling = gateway_.call(std::move(request), {.timeout = call_time_max});
    const auto response = co_await std::move(calling);
    if (response.error_code == error_code::none) {
        wakes_confirmed_ = wakes;
        has_left_ = response.should_shut_down;
        co_await confirm(sent_at);
    } else if (response.error_code == error_code::request_timed_out) {
        ++wakes_;  // the call has taken its time already
    } else if (response.error_code == error_code::stale_broker_epoch) {
        co_await gateway_.catch_up();
        const auto* entry = loader_.image().broker(profile_.id);
        if (!entry) epoch_ = -1;  // it was unregistered
        const bool is_displaced = entry && entry->epoch > epoch_ && own_entry() == nullptr;
        if (is_displaced && entry->registration.log_dirs == std::vector{profile_.directory}) {
            base::log_warn(
                "a registration from an earlier process or a copy of this data directory has "
                "replaced this broker's; registering again");
            epoch_ = -1;
        } else if (is_displaced) {
            rejection_ = fmt::format("another process has registered with node.id {}", profile_.id);
            base::log_error("{}; this broker serves no partitions any more", rejection_);
        }
    }
    loader_.changed().notify_all();
}

}  // namespace weir::broker::controller
