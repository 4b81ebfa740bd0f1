// The life of a broker: registration, heartbeats, fencing and controlled shutdown (KIP-631).
//
//   registered -> fenced <-> unfenced -> stopping -> fenced
//
// A broker is unfenced only after it has applied its own registration, and that batch takes all
// leaderships from its previous process. A restarted broker therefore never continues an epoch.
#include "broker/controller/core/controller_core.hpp"
#include "broker/controller/core/partial_loss.hpp"

namespace weir::broker::controller {
namespace {

// Copies the listeners and features of a registration request into its record.
template <class Request, class Record>
void copy_addresses(const Request& request, Record& record) {
    record.incarnation_id = request.incarnation_id;
    for (const auto& each : request.listeners) {
        record.end_points.push_back({.name = each.name,
                                     .host = each.host,
                                     .port = each.port,
                                     .security_protocol = each.security_protocol});
    }
    for (const auto& each : request.features) {
        record.features.push_back({.name = each.name,
                                   .min_supported_version = each.min_supported_version,
                                   .max_supported_version = each.max_supported_version});
    }
}

}  // namespace

bool controller_core::has_epoch(node_id broker, std::int64_t epoch) const {
    const auto* known = image_.broker(broker);
    return known && known->epoch == epoch;
}

error_code controller_core::check_registration(
    const protocol::broker_registration_request& request) const {
    if (request.cluster_id != options_.cluster_id) return error_code::inconsistent_cluster_id;
    if (request.is_migrating_zk_broker) return error_code::broker_id_not_registered;
    if (request.broker_id < node_id(0)) return error_code::invalid_registration;
    for (const auto& [name, level] : image_.features()) {
        if (!supports_level(request.features, name, level)) return error_code::unsupported_version;
    }
    const auto* known = image_.broker(request.broker_id);
    if (!known || known->registration.incarnation_id == request.incarnation_id) return {};
    // The lock of the data directory proves that the previous process is gone.
    const auto& directories = known->registration.log_dirs;
    const bool has_same_disk = directories.empty() || directories == request.log_dirs;
    const auto live = sessions_.find(request.broker_id);
    const bool is_alive =
        live != sessions_.end() && now_ms_ - live->second.heard_at_ms < options_.session_timeout_ms;
    const bool is_duplicate = is_alive && !has_same_disk && request.broker_id != options_.self;
    return is_duplicate ? error_code::duplicate_broker_registration : error_code::none;
}

plan<protocol::broker_registration_response> controller_core::broker_registration(
    const protocol::broker_registration_request& request) {
    plan<protocol::broker_registration_response> out;
    out.response.error_code = check_registration(request);
    if (out.response.error_code != error_code::none) return out;
    const auto id = request.broker_id;
    const auto* known = image_.broker(id);
    const bool is_same = known && known->registration.incarnation_id == request.incarnation_id;
    // Later registrations that were never unfenced do not count: they acknowledged no records.
    auto [previous, lost] = read_loss(request);
    const bool has_all = known && known->served_epoch <= previous && previous <= known->epoch;
    protocol::register_broker_record record;
    record.broker_id = id;
    record.broker_epoch = is_same ? known->epoch : next_offset_.value();
    record.fenced = !is_same || known->fenced;
    record.in_controlled_shutdown = is_same && known->is_stopping;
    record.rack = request.rack;
    record.log_dirs = request.log_dirs;
    copy_addresses(request, record);
    out.response.broker_epoch = record.broker_epoch;
    // A running broker adds a loss that it finds later. It may have recovered from earlier ones.
    if (is_same) {
        for (const auto& each : read_loss(known->registration).partitions)
            lost.erase(each);
    }
    if (!is_same || record != known->registration) add(std::move(record), out.records);
    const auto drop = [id](partition_image& wanted, change_rules& rules) {
        std::erase(wanted.isr, id);
        rules.lost_data = id;
    };
    for (const auto& [topic, index] : lost) {
        if (image_.partition(topic, index)) change(topic, index, drop, out.records);
    }
    if (is_same) return out;
    sessions_[id] = {.heard_at_ms = now_ms_};
    remove_from_isrs(id, !has_all, out.records);
    return out;
}

plan<protocol::controller_registration_response> controller_core::controller_registration(
    const protocol::controller_registration_request& request) {
    plan<protocol::controller_registration_response> out;
    out.response.error_message.reset();
    if (image_.feature_level(metadata_version_feature) < level_with_controllers) {
        out.response.error_code = error_code::unsupported_version;
        return out;
    }
    protocol::register_controller_record record;
    record.controller_id = request.controller_id;
    copy_addresses(request, record);
    add(std::move(record), out.records);
    return out;
}

plan<protocol::unregister_broker_response> controller_core::unregister_broker(
    const protocol::unregister_broker_request& request) {
    plan<protocol::unregister_broker_response> out;
    out.response.error_message.reset();
    const auto* known = image_.broker(request.broker_id);
    if (!known) {
        out.response.error_code = error_code::broker_id_not_registered;
        out.response.error_message = "Broker ID " + std::to_string(request.broker_id.value()) +
                                     " is not currently registered";
        return out;
    }
    const protocol::unregister_broker_record record{.broker_id = known->id,
                                                    .broker_epoch = known->epoch};
    if (!known->fenced) set_fenced(record.broker_id, true, out.records);
    remove_from_isrs(record.broker_id, true, out.records);
    add(record, out.records);
    sessions_.erase(record.broker_id);
    return out;
}

void controller_core::remove_from_isrs(node_id broker, bool has_lost_data, metadata_records& into) {
    change_each(
        [broker](const partition_image& each) {
            return each.is_eligible(broker) || each.leader == broker;
        },
        [=](partition_image& wanted, change_rules& rules) {
            std::erase(wanted.isr, broker);
            if (has_lost_data) rules.lost_data = broker;
        },
        into);
}

void controller_core::set_fenced(node_id broker, bool is_fenced, metadata_records& into) {
    add(protocol::broker_registration_change_record{.broker_id = broker,
                                                    .broker_epoch = image_.broker(broker)->epoch,
                                                    .fenced = static_cast<std::int8_t>(
                                                        is_fenced ? 1 : -1)},
        into);
    if (is_fenced) return remove_from_isrs(broker, false, into);
    change_each([](const partition_image& each) { return each.leader == no_node; },
                [](partition_image&, change_rules&) {}, into);
}

// A broker may stop when it leads nothing and all active brokers know that.
bool controller_core::may_shut_down(node_id broker, metadata_records& into) {
    if (!image_.broker(broker)->is_stopping) {
        add(protocol::broker_registration_change_record{.broker_id = broker,
                                                        .broker_epoch =
                                                            image_.broker(broker)->epoch,
                                                        .in_controlled_shutdown = 1},
            into);
    }
    auto& since = sessions_[broker].stopping_since;
    if (since == no_offset) {
        remove_from_isrs(broker, false, into);
        since = next_offset_ + std::ssize(into) - 1;
    }
    return std::ranges::all_of(sessions_, [&](const auto& each) {
        return !is_active(each.first) || each.second.metadata_offset >= since;
    });
}

plan<protocol::broker_heartbeat_response> controller_core::broker_heartbeat(
    const protocol::broker_heartbeat_request& request) {
    plan<protocol::broker_heartbeat_response> out;
    auto& answer = out.response;
    const auto id = request.broker_id;
    if (!has_epoch(id, request.broker_epoch)) {
        answer.error_code = error_code::stale_broker_epoch;
        return out;
    }
    auto& live = sessions_[id];
    live.heartbeat_at_ms = live.heard_at_ms = now_ms_;
    live.metadata_offset = request.current_metadata_offset;
    const auto cordoned = request.cordoned_log_dirs ? request.cordoned_log_dirs->size() : 0;
    live.is_cordoned = cordoned > 0 && cordoned >= image_.broker(id)->registration.log_dirs.size();
    answer.is_caught_up = request.current_metadata_offset >= offset(request.broker_epoch);
    const bool was_fenced = image_.broker(id)->fenced;
    answer.is_fenced = request.want_fence || (was_fenced && !answer.is_caught_up);
    if (request.want_shut_down) {
        answer.should_shut_down =
            was_fenced || request.want_fence || may_shut_down(id, out.records);
        answer.is_fenced = answer.should_shut_down;
    }
    if (answer.is_fenced != was_fenced) set_fenced(id, answer.is_fenced, out.records);
    if (answer.should_shut_down) sessions_.erase(id);
    return out;
}

metadata_records controller_core::fence(node_id broker, std::int64_t epoch) {
    metadata_records records;
    if (!has_epoch(broker, epoch) || image_.broker(broker)->fenced) return records;
    sessions_.erase(broker);
    set_fenced(broker, true, records);
    return records;
}

std::vector<std::pair<node_id, std::int64_t>> controller_core::expired_brokers() const {
    std::vector<std::pair<node_id, std::int64_t>> expired;
    for (const auto& [id, live] : sessions_) {
        const auto* broker = image_.broker(id);
        const bool is_late = now_ms_ - live.heard_at_ms >= options_.session_timeout_ms;
        // The only broker of a cluster has nobody to take over.
        const bool is_alone = id == options_.self && image_.brokers().size() == 1;
        if (broker && !broker->fenced && is_late && !is_alone)
            expired.emplace_back(id, broker->epoch);
    }
    return expired;
}

bool controller_core::has_heartbeat_since(node_id broker, std::int64_t time_ms) const {
    const auto live = sessions_.find(broker);
    return live != sessions_.end() && live->second.heartbeat_at_ms > time_ms;
}

void controller_core::extend_sessions() {
    for (auto& [id, live] : sessions_)
        live.heard_at_ms = now_ms_;
}

}  // namespace weir::broker::controller
