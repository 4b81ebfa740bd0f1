#include "connect/stores/own_topic_watch.hpp"

#include <algorithm>

#include "base/bounded_file.hpp"
#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/builtin/admin.hpp"
#include "connect/stores/position_store.hpp"
#include "connect/stores/private_file.hpp"

namespace weir::connect::stores {
namespace {

constexpr kafka::milliseconds survey_interval{1000};
constexpr std::uintmax_t ledger_bytes_max = 4U << 20;

}  // namespace

own_topic_watch::own_topic_watch(options given)
    : options_(std::move(given)), thread_(&own_topic_watch::run, this) {}

own_topic_watch::~own_topic_watch() {
    {
        const std::lock_guard lock(mutex_);
        is_closed_ = true;
    }
    closed_.notify_all();
    thread_.join();
}

std::vector<std::string> own_topic_watch::problems() const {
    const std::lock_guard lock(mutex_);
    return problems_;
}

bool own_topic_watch::pause() {
    std::unique_lock lock(mutex_);
    return !closed_.wait_for(lock, survey_interval, [this] { return is_closed_; });
}

void own_topic_watch::publish(std::vector<std::string> problems) {
    const std::lock_guard lock(mutex_);
    for (const auto& each : problems) {
        if (std::ranges::count(problems_, each) == 0) base::log_warn("{}", each);
    }
    problems_ = std::move(problems);
}

void own_topic_watch::run() {
    if (!kafka::builtin::supports_admin(options_.client.settings)) return;
    kafka::builtin::topic_survey survey(options_.client);
    const auto file = options_.directory / "topics.json";
    auto saved = base::read_bounded(file, ledger_bytes_max).value_or("");
    own_topic_ledger ledger(options_.tools_bootstrap);
    if (!saved.empty() && !ledger.load(saved)) {
        base::log_warn("ignoring {}, which is damaged or of a later release", file.string());
    }
    while (pause()) {
        const auto used = options_.list();
        auto topics = used.value_or(std::vector<own_topic>());
        // A source that is created again would need its positions.
        const bool is_listed = std::ranges::count(topics, positions_topic, &own_topic::name) > 0;
        if (used && !is_listed && ledger.knows(positions_topic))
            topics.push_back({.name = std::string(positions_topic)});
        if (topics.empty()) {
            publish({});
            continue;
        }
        std::vector<std::string> names(topics.size());
        std::ranges::transform(topics, names.begin(), &own_topic::name);
        // The tasks report a cluster that does not answer.
        const auto found = survey.describe(names);
        if (!found) continue;
        for (std::size_t index = 0; index < topics.size(); ++index)
            topics[index].facts = found->topics[index];
        publish(ledger.review(found->cluster_id, topics, base::wall_ms()));
        const auto text = ledger.save();
        if (std::exchange(saved, text) == text) continue;
        const auto failure = replace_private_file(file, text);
        if (!failure.empty()) base::log_warn("{}", failure);
    }
}

}  // namespace weir::connect::stores
