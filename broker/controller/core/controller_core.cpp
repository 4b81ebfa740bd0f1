#include "broker/controller/core/controller_core.hpp"

#include <algorithm>
#include <charconv>
#include <limits>

#include "broker/controller/core/topic_guards.hpp"

namespace weir::broker::controller {
namespace {

constexpr const char* min_isr_name = "min.insync.replicas";
constexpr const char* unclean_name = "unclean.leader.election.enable";

config_resource all_brokers() {
    return {.type = resource_type::broker};
}

metadata_record record_of_config(const config_resource& resource, const config_change& change) {
    return protocol::config_record{.resource_type = static_cast<std::int8_t>(resource.type),
                                   .resource_name = resource.name,
                                   .name = change.name,
                                   .value = change.value};
}

// With an ELR, the minimum is the same for all brokers.
failure check_min_isr(const config_resource& resource, const std::vector<config_change>& changes) {
    const auto found = std::ranges::find(changes, min_isr_name, &config_change::name);
    if (resource.type != resource_type::broker || found == changes.end()) return {};
    if (resource.name.empty() == found->value.has_value()) return {};
    return {.code = error_code::invalid_config,
            .message =
                resource.name.empty()
                    ? "Cluster-level min.insync.replicas cannot be removed while ELR is enabled."
                    : "Broker-level min.insync.replicas cannot be altered while ELR is enabled."};
}

}  // namespace

controller_core::controller_core(controller_options options, std::uint64_t seed)
    : options_(std::move(options)), ids_(seed) {}

std::expected<void, std::string> controller_core::replay(const metadata_record& record) {
    if (!image_.fits(record)) {
        return std::unexpected("metadata log: duplicate topic, or partition records out of order");
    }
    image_.apply(record);
    return {};
}

void controller_core::activate(const metadata_image& committed, std::int64_t now_ms) {
    image_ = committed;
    now_ms_ = now_ms;
    sessions_.clear();
    for (const auto& [id, broker] : image_.brokers()) {
        if (!broker.fenced) sessions_[id].heard_at_ms = now_ms;
    }
}

void controller_core::apply(const metadata_records& records) {
    for (const auto& record : records)
        image_.apply(record);
}

// Applies the records of a request, or drops them all if they do not fit into one batch.
failure controller_core::apply_bounded(metadata_records& records) {
    constexpr std::size_t bytes_max = 7UL * 1024 * 1024;  // Kafka's nodes read batches of 8 MiB
    std::size_t bytes = 0;
    for (const auto& record : records)
        bytes += encode_metadata_record(record).size();
    if (records.size() <= records_per_request_max && bytes <= bytes_max) {
        apply(records);
        return {};
    }
    records.clear();
    return {.code = error_code::policy_violation,
            .message = "A request may write at most 10000 records or 7 MiB; split it."};
}

void controller_core::add(metadata_record record, metadata_records& into) {
    image_.apply(record);
    into.push_back(std::move(record));
}

bool controller_core::is_active(node_id node) const {
    const auto* broker = image_.broker(node);
    return broker && broker->is_active();
}

change_rules controller_core::rules_of(const std::string& topic) const {
    change_rules rules{.min_insync_replicas = options_.min_insync_replicas,
                       .allows_unclean = options_.unclean_leader_election};
    for (const auto* values : {&image_.configs(all_brokers()), &image_.configs({.name = topic})}) {
        if (const auto found = values->find(min_isr_name); found != values->end()) {
            const auto text = std::string_view(found->second)
                                  .substr(std::min(found->second.size(),
                                                   found->second.find_first_not_of(" \t+")));
            (void)std::from_chars(text.data(), text.data() + text.size(),
                                  rules.min_insync_replicas);
        }
        if (const auto found = values->find(unclean_name); found != values->end()) {
            rules.allows_unclean = found->second.find_first_of("tT") != std::string::npos;
        }
    }
    return rules;
}

// False if the edit changes nothing.
bool controller_core::change(const topic_id& topic, partition_index index,
                             const partition_edit& edit, metadata_records& into) {
    const auto& current = *image_.partition(topic, index);
    auto wanted = current;
    auto rules = rules_of(image_.topic(topic)->name);
    edit(wanted, rules);
    auto record = change_partition(image_, current, std::move(wanted), rules);
    if (!record) return false;
    record->topic_id = topic;
    record->partition_id = index;
    elections_.all += record->leader > no_node && record->leader != current.leader ? 1 : 0;
    elections_.unclean += record->leader_recovery_state > 0 ? 1 : 0;
    add(std::move(*record), into);
    return true;
}

void controller_core::change_each(const std::function<bool(const partition_image&)>& is_affected,
                                  const partition_edit& edit, metadata_records& into) {
    std::vector<std::pair<topic_id, partition_index>> affected;
    image_.for_each_topic([&](const auto& topic) {
        for (std::size_t at = 0; at < topic->partitions.size(); ++at) {
            if (!is_affected(topic->partitions[at])) continue;
            affected.emplace_back(topic->id, partition_index(static_cast<std::int32_t>(at)));
        }
    });
    std::ranges::sort(affected);
    for (const auto& [topic, index] : affected)
        change(topic, index, edit, into);
}

// An ELR ends where the settings now let the high watermark advance without its members.
void controller_core::review_elrs(metadata_records& into) {
    change_each([](const partition_image& each) { return !each.elr.empty(); },
                [](partition_image&, change_rules&) {}, into);
}

// The ELR is safe only if the controller and all leaders use the same minimum.
void controller_core::unify_min_isr(metadata_records& into) {
    if (image_.feature_level(elr_feature) == 0) return;
    if (!image_.configs(all_brokers()).contains(min_isr_name)) {
        add(record_of_config(
                all_brokers(),
                {.name = min_isr_name, .value = std::to_string(options_.min_insync_replicas)}),
            into);
    }
    for (const auto& name : image_.configured(resource_type::broker)) {
        const config_resource broker{.type = resource_type::broker, .name = name};
        if (name.empty() || !image_.configs(broker).contains(min_isr_name)) continue;
        add(record_of_config(broker, {.name = min_isr_name}), into);
    }
}

topic_id controller_core::next_topic_id() {
    // Ids with a first character '-' confuse command lines: Kafka avoids them too.
    for (;;) {
        const auto high = ids_.next();
        const auto id = topic_id::from_random(high, ids_.next());
        if (!image_.topic(id) && id.to_text().front() != '-') return id;
    }
}

metadata_records controller_core::change_configs(const config_resource& resource,
                                                 const std::vector<config_change>& changes) {
    metadata_records records;
    for (const auto& change : changes)
        add(record_of_config(resource, change), records);
    if (std::ranges::count(changes, min_isr_name, &config_change::name) > 0) review_elrs(records);
    return records;
}

// The API handler has validated the values, and has turned every operation into SET or DELETE.
plan<protocol::incremental_alter_configs_response> controller_core::incremental_alter_configs(
    const protocol::incremental_alter_configs_request& request) {
    plan<protocol::incremental_alter_configs_response> out;
    for (const auto& wanted : request.resources) {
        const config_resource resource{.type = static_cast<resource_type>(wanted.resource_type),
                                       .name = wanted.resource_name};
        std::vector<config_change> changes;
        changes.reserve(wanted.configs.size());
        for (const auto& each : wanted.configs)
            changes.push_back({.name = each.name, .value = each.value});
        auto refusal =
            image_.feature_level(elr_feature) > 0 ? check_min_isr(resource, changes) : failure{};
        for (const auto& each : changes) {
            if (!refusal && resource.type == resource_type::topic)
                refusal = guard_config(resource.name, each);
        }
        if (resource.type == resource_type::topic && !image_.topic(resource.name)) {
            refusal = {.code = error_code::unknown_topic_or_partition,
                       .message = "The topic '" + resource.name + "' does not exist."};
        }
        auto& answer = out.response.responses.emplace_back();
        answer.resource_type = wanted.resource_type;
        answer.resource_name = wanted.resource_name;
        set_failure(answer, refusal);
        if (refusal.code != error_code::none || request.validate_only) continue;
        std::ranges::move(change_configs(resource, changes), std::back_inserter(out.records));
    }
    return out;
}

// KIP-730.
plan<protocol::allocate_producer_ids_response> controller_core::allocate_producer_ids(
    const protocol::allocate_producer_ids_request& request) {
    constexpr std::int32_t block_size = 1000;
    constexpr producer_id last{std::numeric_limits<std::int64_t>::max() - block_size};
    plan<protocol::allocate_producer_ids_response> out;
    if (!has_epoch(request.broker_id, request.broker_epoch)) {
        out.response.error_code = error_code::stale_broker_epoch;
    } else if (image_.next_producer_id() > last) {
        out.response.error_code = error_code::unknown_server_error;
    } else {
        out.response.producer_id_start = image_.next_producer_id();
        out.response.producer_id_len = block_size;
        add(protocol::producer_ids_record{.broker_id = request.broker_id,
                                          .broker_epoch = request.broker_epoch,
                                          .next_producer_id =
                                              image_.next_producer_id() + block_size},
            out.records);
    }
    return out;
}

}  // namespace weir::broker::controller
