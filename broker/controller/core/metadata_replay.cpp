#include "broker/controller/core/metadata_replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "broker/controller/core/features.hpp"

namespace weir::broker::controller {
namespace {

// Features of Kafka that change nothing in what is served here.
constexpr std::array<std::string_view, 3> idle_features = {"eligible.leader.replicas.version",
                                                           "share.version", "streams.version"};
constexpr std::int16_t idle_level_max = 1;

std::int16_t level_max(std::string_view feature) {
    const auto served = served_features();
    const auto found = std::ranges::find(served, feature, &feature_range::name);
    if (found != served.end()) return found->max_level;
    return std::ranges::find(idle_features, feature) == idle_features.end() ? 0 : idle_level_max;
}

std::string credential(const std::string& user, std::int8_t mechanism) {
    return fmt::format("credential of {} {}", user, mechanism);
}

}  // namespace

std::expected<void, std::string> metadata_replay::take(base::bytes_view value) {
    auto record = decode_any_record(value);
    if (!record) return std::unexpected(record.error());
    if (const auto* kafka = std::get_if<kafka_record>(&*record)) return take_kafka(*kafka);
    auto& ours = std::get<metadata_record>(*record);
    if (!transaction_) return pass(ours);
    transaction_->push_back(std::move(ours));
    return {};
}

std::expected<void, std::string> metadata_replay::pass(const metadata_record& record) {
    if (const auto* feature = std::get_if<protocol::feature_level_record>(&record)) {
        if (auto known = note(*feature); !known) return known;
    }
    if (const auto* broker = std::get_if<protocol::register_broker_record>(&record)) {
        brokers_.insert(broker->broker_id);
        with_several_directories_.erase(broker->broker_id);
        if (broker->log_dirs.size() > 1) with_several_directories_.insert(broker->broker_id);
    }
    if (const auto* broker = std::get_if<protocol::unregister_broker_record>(&record)) {
        brokers_.erase(broker->broker_id);
    }
    return each_(record);
}

std::expected<void, std::string> metadata_replay::note(
    const protocol::feature_level_record& record) {
    const auto newest = level_max(record.name);
    if (record.feature_level <= newest) return {};
    return std::unexpected(
        fmt::format("feature {} has level {}, but this Weir supports only levels up to {}; use the "
                    "newer program that wrote it",
                    record.name, record.feature_level, newest));
}

std::expected<void, std::string> metadata_replay::take_kafka(const kafka_record& record) {
    using namespace protocol;
    if (std::holds_alternative<begin_transaction_record>(record)) transaction_.emplace();
    if (std::holds_alternative<abort_transaction_record>(record)) transaction_.reset();
    if (std::holds_alternative<end_transaction_record>(record)) return end_transaction();
    if (const auto* added = std::get_if<access_control_entry_record>(&record))
        guards_.insert(added->id.to_text());
    if (const auto* removed = std::get_if<remove_access_control_entry_record>(&record))
        guards_.erase(removed->id.to_text());
    if (const auto* added = std::get_if<user_scram_credential_record>(&record))
        guards_.insert(credential(added->name, added->mechanism));
    if (const auto* removed = std::get_if<remove_user_scram_credential_record>(&record))
        guards_.erase(credential(removed->name, removed->mechanism));
    if (const auto* added = std::get_if<delegation_token_record>(&record))
        guards_.insert("token " + added->token_id);
    if (const auto* removed = std::get_if<remove_delegation_token_record>(&record))
        guards_.erase("token " + removed->token_id);
    return {};
}

std::expected<void, std::string> metadata_replay::end_transaction() {
    const auto records = std::exchange(transaction_, std::nullopt);
    if (!records) return {};
    for (const auto& each : *records) {
        if (auto passed = pass(each); !passed) return passed;
    }
    return {};
}

std::expected<void, std::string> metadata_replay::check_end(node_id self) const {
    if (transaction_) {
        return std::unexpected(
            "Kafka's controller has not finished a metadata change; start Kafka again and stop it "
            "cleanly");
    }
    const bool is_alone = std::ranges::all_of(brokers_, [self](auto each) { return each == self; });
    if (!is_alone) {
        return std::unexpected(fmt::format(
            "the directory belongs to a Kafka cluster with the brokers {}, but Weir supports only "
            "one broker; reassign all partitions to node {} and unregister the other brokers",
            fmt::join(brokers_, ", "), self));
    }
    if (with_several_directories_.contains(self)) {
        return std::unexpected(
            "the Kafka broker that wrote the directory has several log.dirs, which Weir does not "
            "support; move all partitions to one directory and remove the others from log.dirs");
    }
    if (!guards_.empty()) {
        return std::unexpected(
            "the Kafka cluster that wrote the directory has ACLs, SCRAM credentials or delegation "
            "tokens, which Weir does not enforce; if every client that can connect may have full "
            "access, remove them with Kafka's tools first");
    }
    return {};
}

}  // namespace weir::broker::controller
