#include "broker/replication/offline_reporter.hpp"

#include "broker/controller/core/features.hpp"
#include "broker/controller/core/partition_change.hpp"
#include "broker/protocol/messages/assign_replicas_to_dirs_request.hpp"
#include "broker/protocol/messages/assign_replicas_to_dirs_response.hpp"

namespace weir::broker::replication {
namespace {

constexpr auto report_pause = std::chrono::milliseconds(100);
constexpr auto call_time_max = std::chrono::seconds(2);

}  // namespace

bool can_report_offline(const controller::metadata_image& image) {
    return image.feature_level(controller::metadata_version_feature) >=
           controller::level_with_directories;
}

void offline_reporter::review() {
    is_due_ = true;
    changed_.notify_all();
}

io::task<void> offline_reporter::stop() {
    is_stopping_ = true;
    changed_.notify_all();
    co_await tasks_.join();
}

io::task<void> offline_reporter::run() {
    while (!is_stopping_) {
        if (!std::exchange(is_due_, false)) {
            co_await changed_.wait();
            continue;
        }
        // Until the metadata shows the result.
        if (co_await report()) is_due_ = true;
        const auto until = home_.now() + report_pause;
        while (!is_stopping_ && home_.now() < until)
            (void)co_await changed_.wait_until(until);
    }
}

// False if the metadata is right about every replica.
io::task<bool> offline_reporter::report() {
    const auto& image = replicas_.image();
    const auto* self = image.broker(replicas_.self());
    // Until this process is registered, the entry has the epoch of the previous one.
    if (replicas_.acting_as() == no_node || !can_report_offline(image)) co_return false;
    if (!self || self->registration.log_dirs.empty()) co_return false;
    protocol::assign_replicas_to_dirs_request request{.broker_id = self->id,
                                                      .broker_epoch = self->epoch};
    request.directories = {{.id = controller::lost_directory},
                           {.id = self->registration.log_dirs.front()}};
    replicas_.for_each([&](const partition_ref& each) {
        const auto* state = image.partition(each->id(), each->index());
        if (!state || each->is_unfit() != controller::is_online(image, *state, self->id)) return;
        auto& topics = request.directories[each->is_unfit() ? 0 : 1].topics;
        if (topics.empty() || topics.back().topic_id != each->id()) {
            topics.push_back({.topic_id = each->id()});
        }
        topics.back().partitions.push_back({.partition_index = each->index()});
    });
    std::erase_if(request.directories, [](const auto& each) { return each.topics.empty(); });
    if (request.directories.empty()) co_return false;
    auto calling = gateway_.call(std::move(request), {.timeout = call_time_max});
    (void)co_await io::run_on(home_, gateway_shard_, std::move(calling));
    co_return true;
}

}  // namespace weir::broker::replication
