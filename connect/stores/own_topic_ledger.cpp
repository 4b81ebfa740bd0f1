#include "connect/stores/own_topic_ledger.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/json/value.hpp"

namespace weir::connect::stores {
namespace {

using json = base::json::value;
using presence = kafka::topic_facts::presence;

constexpr std::int64_t ledger_version = 1;
// A broker that lags may not know a topic yet.
constexpr std::int64_t deleted_after_ms = 2000;
constexpr std::int64_t loss_shown_ms = 3'600'000;
// A worker that starts or stops has no tasks for a while, and must not forget their topics.
constexpr int unused_reviews_max = 30;
constexpr std::int64_t message_bytes_min = 8192;

// What is lost, and how to recover.
std::string_view consequence_of(topic_content content) {
    switch (content) {
        case topic_content::positions:
            return "the positions of sources are lost. At its next start, a source reads again "
                   "what it has stored no position for since, and a Postgres source may take a new "
                   "snapshot. To prevent that, stop the source and set its offsets by REST";
        case topic_content::cuts:
            return "the ends of earlier transactions are lost. No record is lost, but a sink or "
                   "view may show a part of a transaction until it has caught up";
        case topic_content::state:
            return "the state of its transform is lost. Unless you have done so, compute the "
                   "result again with `weir reset`";
        case topic_content::configs:
            return "the connectors created by REST and all pauses are lost, at the latest after a "
                   "restart. Create the connectors again; their offsets remain";
        case topic_content::schemas:
            return "its schemas are lost unless a running node writes them back, and their ids "
                   "may be assigned again. Restore the topic, or delete the Avro topics too";
    }
    return {};
}

// The herder and the registry follow these topics, and report retention themselves.
bool is_followed(topic_content content) {
    return content == topic_content::configs || content == topic_content::schemas;
}

}  // namespace

bool own_topic_ledger::load(std::string_view text) {
    const auto content = json::parse(text).value_or(json());
    if (content["version"].integer() != ledger_version) return false;
    cluster_id_ = content["cluster"].string();
    for (const auto& [name, each] : content["topics"].members()) {
        entries_[name] = {.exists = each["exists"].is_true(),
                          .id = static_cast<std::uint32_t>(each["id"].integer().value_or(0)),
                          .first_offset = each["first_offset"].integer().value_or(-1),
                          .deleted_ms = each["deleted_ms"].integer().value_or(0),
                          .truncated_ms = each["truncated_ms"].integer().value_or(0)};
    }
    return true;
}

std::string own_topic_ledger::save() const {
    auto topics = json::object();
    for (const auto& [name, each] : entries_) {
        if (!each.exists && each.deleted_ms == 0) continue;
        topics.set(name, json::object({{"exists", each.exists},
                                       {"id", each.id},
                                       {"first_offset", each.first_offset},
                                       {"deleted_ms", each.deleted_ms},
                                       {"truncated_ms", each.truncated_ms}}));
    }
    if (topics.members().empty()) return {};
    return json::object({{"version", ledger_version}, {"cluster", cluster_id_}, {"topics", topics}})
        .dump();
}

void own_topic_ledger::compare(entry& known, const own_topic& topic, std::int64_t now_ms) {
    const auto& facts = topic.facts;
    if (facts.state != presence::missing) known.missing_since_ms = 0;
    if (facts.state == presence::missing && known.missing_since_ms == 0)
        known.missing_since_ms = now_ms;
    const bool is_gone =
        facts.state == presence::missing && now_ms - known.missing_since_ms >= deleted_after_ms;
    const bool is_replaced = facts.id != 0 && known.id != 0 && facts.id != known.id;
    if (known.exists && (is_gone || is_replaced)) {
        const bool is_written_back = known.is_seen && topic.content == topic_content::schemas;
        if (!is_written_back) known.deleted_ms = now_ms;
        known.exists = false;
        known.id = 0;
        known.first_offset = -1;
    }
    if (facts.state != presence::present) return;
    // Compaction never moves the first offset.
    if (known.first_offset >= 0 && facts.first_offset > known.first_offset)
        known.truncated_ms = now_ms;
    known.first_offset = std::max(known.first_offset, facts.first_offset);
    known.id = facts.id;
    known.exists = known.is_seen = true;
}

void own_topic_ledger::describe_settings(const own_topic& topic,
                                         std::vector<std::string>& into) const {
    const auto advise = [&](std::string_view fault, std::string_view setting) {
        into.push_back(
            fmt::format("the topic {0} {1}; run: kafka-configs.sh --bootstrap-server {2} --alter "
                        "--topic {0} --add-config {3}",
                        topic.name, fault, tools_bootstrap_, setting));
    };
    if (const auto& rules = topic.facts.rules) {
        if (!is_followed(topic.content) && rules->has_delete_policy)
            advise("loses records to retention", "cleanup.policy=compact");
        if (rules->batch_bytes_max > 0 && rules->batch_bytes_max < message_bytes_min)
            advise("rejects Weir's records as too large", "max.message.bytes=1048588");
    }
    if (topic.content == topic_content::schemas && topic.facts.partitions > 1) {
        into.push_back(fmt::format(
            "the topic {} has several partitions, so no schema can be registered after a restart. "
            "Delete it while this node runs; Weir then writes the records of partition 0 back",
            topic.name));
    }
}

std::vector<std::string> own_topic_ledger::review(const std::string& cluster_id,
                                                  const std::vector<own_topic>& topics,
                                                  std::int64_t now_ms) {
    if (!cluster_id.empty() && std::exchange(cluster_id_, cluster_id) != cluster_id)
        entries_.clear();
    for (auto& [name, known] : entries_)
        ++known.unused_reviews;
    std::vector<std::string> problems;
    for (const auto& topic : topics) {
        auto& known = entries_[topic.name];
        known.unused_reviews = 0;
        compare(known, topic, now_ms);
        auto& lost_ms =
            known.deleted_ms >= known.truncated_ms ? known.deleted_ms : known.truncated_ms;
        // Running sources still know their positions, so the loss takes effect at the next start.
        // The problem lasts until then, and for a while afterwards.
        known.is_lost_in_this_run |= topic.content == topic_content::positions && lost_ms == now_ms;
        if (known.is_lost_in_this_run && now_ms - lost_ms >= loss_shown_ms / 2) lost_ms = now_ms;
        if (lost_ms != 0 && now_ms - lost_ms < loss_shown_ms) {
            problems.push_back(fmt::format("the topic {} was {}: {}", topic.name,
                                           lost_ms == known.deleted_ms ? "deleted" : "truncated",
                                           consequence_of(topic.content)));
        }
        describe_settings(topic, problems);
    }
    // The topic of a component that has left may be deleted.
    std::erase_if(entries_,
                  [](const auto& each) { return each.second.unused_reviews > unused_reviews_max; });
    return problems;
}

}  // namespace weir::connect::stores
