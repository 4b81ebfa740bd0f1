#include "connect/worker/topics/topic_watch.hpp"

#include <algorithm>

#include "base/text/numbers.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/kafka/short_timeouts.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {
namespace {

constexpr milliseconds listing_timeout{2000};

milliseconds listing_interval(const kafka::setting_list& settings) {
    const auto text = kafka::value_of(settings, "topic.metadata.refresh.interval.ms");
    const auto interval_ms = base::parse_number<std::int32_t>(text).value_or(0);
    return milliseconds(interval_ms > 0 ? interval_ms : 1000);
}

bool is_same_listing(const topic_listing& left, const topic_listing& right) {
    if (left.error || right.error || left.cluster_id != right.cluster_id) return false;
    return std::ranges::equal(left.topics, right.topics, [](const auto& one, const auto& other) {
        return one.name == other.name && one.partitions.size() == other.partitions.size();
    });
}

}  // namespace

kafka::client_options query_client_options(const worker_options& worker, std::string client_id) {
    auto out = client_options_of(worker, std::move(client_id));
    kafka::add_short_timeouts(out.settings);
    out.settings.emplace_back("allow.auto.create.topics", "false");
    out.settings.emplace_back("isolation.level", "read_uncommitted");
    return out;
}

kafka::client_result<std::vector<kafka::topic_info>> list_all_topics(
    std::unique_ptr<kafka::consumer>& client, const kafka::client_options& options) {
    if (!client) {
        auto made = kafka::consumer::create(options, {});
        if (!made) return std::unexpected(made.error());
        client = std::move(*made);
    }
    // Discards connection errors, which would pile up in the client's queue.
    client->poll(milliseconds(0), 100, {});
    return client->all_topics(listing_timeout);
}

topic_watch::topic_watch(const worker_options& options)
    : client_options_(query_client_options(options, "weir-topics")), thread_([this] { run(); }) {}

topic_watch::~topic_watch() {
    {
        const std::lock_guard lock(mutex_);
        is_ending_ = true;
    }
    ended_.notify_all();
    thread_.join();
}

topic_watch::listing topic_watch::list(const std::function<bool()>& gives_up) {
    return refresh(gives_up) ? latest() : nullptr;
}

topic_watch::listing topic_watch::latest() {
    const std::lock_guard lock(mutex_);
    is_wanted_ = true;
    return latest_;
}

void topic_watch::run() {
    const auto interval = listing_interval(client_options_.settings);
    std::unique_lock lock(mutex_);
    while (!ended_.wait_for(lock, interval, [this] { return is_ending_; })) {
        const bool is_wanted = std::exchange(is_wanted_, false);
        lock.unlock();
        if (is_wanted) {
            refresh({});
        } else {
            calls_.run([this] {
                client_.reset();
                return false;
            });
        }
        lock.lock();
    }
}

bool topic_watch::refresh(const std::function<bool()>& gives_up) {
    const auto publish = [this] {
        auto found = std::make_shared<const topic_listing>(query());
        const std::lock_guard lock(mutex_);
        if (!latest_ || !is_same_listing(*latest_, *found)) latest_ = std::move(found);
        return true;
    };
    return calls_.run(publish, gives_up);
}

topic_listing topic_watch::query() {
    auto topics = list_all_topics(client_, client_options_);
    if (!topics) return {.error = topics.error()};
    return {.topics = std::move(*topics),
            .cluster_id = kafka::cluster_id_of(*client_, listing_timeout)};
}

}  // namespace weir::connect::worker
