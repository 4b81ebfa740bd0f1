// topic_maker: creates topics that are not there, once each, and knows what brokers refuse of their
// records. Belongs to the thread of its run.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "connect/kafka/producer.hpp"
#include "connect/worker/task/worker_options.hpp"

namespace weir::connect::worker {

class topic_maker {
  public:
    explicit topic_maker(const worker_options& options)
        : topic_maker(options, options.request_timeout) {}
    topic_maker(const worker_options& options, kafka::milliseconds timeout)
        : timeout_(timeout), replication_min_(options.replication_min) {}

    // Unless it says otherwise, it is on three brokers, or on as many as there are. A topic that is
    // there stays as it is. A cluster that lets us create nothing but has the topic is fine.
    kafka::client_result<void> create(kafka::producer& with, kafka::topic_spec topic) {
        if (known_.contains(topic.name)) return {};
        const auto brokers = with.broker_count(timeout_);
        if (!brokers) return std::unexpected(brokers.error());
        if (topic.replication < 1)
            topic.replication = std::max(replication_min_, std::clamp(*brokers, 1, 3));
        auto made = with.create_topic(topic, timeout_);
        if (!made) {
            if (made.error().code == kafka::topic_denied)
                made.error().text =
                    "access is denied; the task needs Create and Write on the topic " + topic.name;
            const auto there = with.topic(topic.name, timeout_);
            if (!there || there->error_code != 0) return std::unexpected(made.error());
        }
        known_[topic.name] = {topic,
                              with.rules_of(topic.name, timeout_).value_or(kafka::topic_rules{})};
        return {};
    }
    // Creates the known topics again that `existing` lacks. Call it again if that fails.
    void restore(kafka::producer& with, const std::vector<kafka::topic_info>& existing) {
        std::set<std::string_view> names;
        for (const auto& each : existing)
            names.insert(each.name);
        for (const auto& [name, topic] : known_) {
            if (!names.contains(name) && !with.create_topic(topic.spec, timeout_)) return;
        }
    }
    bool is_known(std::string_view name) const { return known_.contains(name); }
    // Of a known topic; nothing is forbidden where the cluster does not say.
    kafka::topic_rules rules_of(std::string_view name) const {
        const auto found = known_.find(name);
        return found == known_.end() ? kafka::topic_rules{} : found->second.rules;
    }

  private:
    struct known_topic {
        kafka::topic_spec spec;
        kafka::topic_rules rules;
    };

    kafka::milliseconds timeout_;
    std::int32_t replication_min_;
    std::map<std::string, known_topic, std::less<>> known_;
};

}  // namespace weir::connect::worker
