#include "connect/kafka/builtin/member.hpp"

#include <random>

#include "base/time/clock.hpp"
#include "broker/client/reader.hpp"
#include "connect/kafka/builtin/conversions.hpp"
#include "connect/kafka/builtin/heartbeat_thread.hpp"
#include "connect/kafka/builtin/settings.hpp"

namespace weir::connect::kafka::builtin {
namespace {

namespace client = broker::client;

constexpr std::int64_t outage_log_interval_ms = 30'000;

std::vector<assignment> assignments_in(const client::topic_partitions& partitions) {
    std::vector<assignment> out;
    for (const auto& [topic, indexes] : partitions) {
        for (const auto index : indexes)
            out.push_back({.topic = topic, .partition = index, .offset = -1});
    }
    return out;
}

class member_adapter final : public group_member {
  public:
    member_adapter(translated_settings settings, const client_options& options, events handlers)
        : settings_(std::move(settings)),
          on_log_(options.on_log),
          events_(std::move(handlers)),
          member_(std::make_shared<shared_member>(settings_.client, settings_.group)) {
        heartbeats_->add(member_);
    }
    ~member_adapter() override {
        try {
            if (!is_closed_) member_->lock()->leave();
        } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): the session expires
        }
    }

    client_result<void> subscribe(const std::vector<std::string>& topics) override {
        member_->lock()->subscribe(topics);
        return {};
    }

    void serve() override {
        for (;;) {
            const auto news = member_->lock()->serve();
            for (const auto& each : news.problems)
                report(each);
            if (!news.change) return;
            if (news.change->what == client::group_change::kind::assigned) {
                assigned_ = assignments_in(news.change->partitions);
                events_.on_assigned(*assigned_);
            } else {
                revoke();
                member_->lock()->release();
            }
        }
    }

    milliseconds patience() const override {
        return std::chrono::ceil<milliseconds>(
            std::chrono::microseconds(member_->lock()->patience()));
    }

    client_result<std::vector<assignment>> committed(const std::vector<assignment>& partitions,
                                                     milliseconds timeout) override {
        client::offset_entries wanted;
        for (const auto& each : partitions)
            wanted.push_back({each.topic, each.partition, -1, {}});
        const auto found = member_->lock()->fetch_offsets(std::move(wanted), us_of(timeout));
        if (!found) return std::unexpected(error_from(found.error()));
        std::vector<assignment> out;
        for (const auto& each : *found)
            out.push_back({each.topic, each.partition, each.offset});
        return out;
    }

    client_result<void> commit(const std::vector<group_offset>& next, milliseconds timeout,
                               const std::function<bool()>& gives_up) override {
        client::offset_entries offsets;
        for (const auto& each : next)
            offsets.push_back({each.topic, each.partition, each.offset, each.metadata});
        const auto done = member_->lock()->commit(std::move(offsets), us_of(timeout), gives_up);
        if (!done) return std::unexpected(error_from(done.error()));
        return {};
    }

    // This is rare, so it does not keep its connections.
    client_result<std::vector<assignment>> find_offsets(std::vector<assignment> partitions,
                                                        milliseconds timeout) override {
        std::vector<client::reader::position> wanted;
        wanted.reserve(partitions.size());
        for (const auto& each : partitions)
            wanted.push_back({each.topic, each.partition, each.offset});
        client::reader reader(settings_.client, settings_.fetch, {});
        const auto found = reader.find_offsets(wanted, us_of(timeout));
        if (!found) return std::unexpected(error_from(found.error()));
        for (std::size_t index = 0; index < partitions.size(); ++index)
            partitions[index].offset = (*found)[index];
        return partitions;
    }

    std::string id() const override { return member_->lock()->id(); }
    std::int32_t generation() const override { return member_->lock()->generation(); }

    void close() override {
        revoke();
        is_closed_ = true;
        member_->lock()->leave();
    }

  private:
    void revoke() {
        const auto partitions = std::exchange(assigned_, std::nullopt);
        // The event may commit, so the member must be unlocked by then.
        const bool is_lost = member_->lock()->is_lost();
        if (partitions) events_.on_revoked(*partitions, is_lost);
    }

    void report(const client::group_problem& problem) {
        const auto now_ms = base::steady_ms();
        if (problem.is_repeated && on_log_ && now_ms >= outage_log_at_ms_) {
            outage_log_at_ms_ = now_ms + outage_log_interval_ms;
            on_log_({.level = log_level::error, .facility = "FAIL", .text = problem.error.text});
        }
        events_.on_problem({.error = error_from(problem.error), .topic = problem.topic});
    }

    translated_settings settings_;
    std::function<void(const log_event&)> on_log_;
    events events_;
    std::shared_ptr<heartbeat_thread> heartbeats_ = heartbeat_thread::shared();
    std::shared_ptr<shared_member> member_;
    std::optional<std::vector<assignment>> assigned_;
    std::int64_t outage_log_at_ms_ = 0;
    bool is_closed_ = false;
};

}  // namespace

std::expected<std::unique_ptr<group_member>, std::string> make_member(
    const client_options& options, const group_member::events& events) {
    auto translated = translate_member_settings(options.settings);
    if (!translated) return std::unexpected(translated.error());
    translated->client.security = options.security;
    translated->client.seed = std::random_device{}();
    return std::make_unique<member_adapter>(std::move(*translated), options, events);
}

}  // namespace weir::connect::kafka::builtin
