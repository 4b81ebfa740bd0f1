#include "connect/kafka/builtin/producer.hpp"

#include <random>

#include "base/time/clock.hpp"
#include "broker/client/producer.hpp"
#include "connect/kafka/builtin/conversions.hpp"
#include "connect/kafka/builtin/settings.hpp"

namespace weir::connect::kafka::builtin {
namespace {

namespace client = broker::client;

// How soon this client wants to be called again while something is under way.
constexpr milliseconds busy_patience{5};

client_result<void> result_from(const client::outcome<void>& from) {
    if (from) return {};
    return std::unexpected(error_from(from.error()));
}

class producer_adapter final : public producer {
  public:
    producer_adapter(client::client_settings settings, delivery_function on_delivery, reports which)
        : on_delivery_(std::move(on_delivery)),
          which_(which),
          client_(std::move(settings), [this](const auto& each) { report(each); }) {}

    client_result<void> send(const record& what, std::uint64_t tag) override {
        std::optional<client_error> error;
        const auto taken = send_all({&what, 1}, tag, error);
        if (error) return std::unexpected(*error);
        if (taken == 1) return {};
        return std::unexpected(
            client_error{.kind = client_errc::queue_full, .text = "the queue is full"});
    }

    std::size_t send_all(std::span<const record> records, std::uint64_t tag,
                         std::optional<client_error>& error) override {
        client::outgoing out{.timestamp_ms = base::wall_ms(), .tag = tag};
        const auto now_ms = out.timestamp_ms;
        std::size_t taken = 0;
        for (const auto& each : records) {
            out.topic = each.topic;
            out.partition = each.partition;
            out.key = each.key;
            out.value = each.value;
            out.timestamp_ms = each.timestamp_ms.value_or(now_ms);
            headers_.clear();
            for (const auto& header : each.headers)
                headers_.push_back({.key = header.key, .value = header.value});
            out.headers = headers_;
            auto how = client_.append(out, why_);
            if (how == client::append_result::full) {
                // Full batches may go now, and make room.
                client_.settle();
                how = client_.append(out, why_);
            }
            if (how == client::append_result::failed) error = error_from(*why_);
            if (how != client::append_result::taken) break;
            ++taken;
        }
        client_.settle();
        return taken;
    }

    void poll(milliseconds timeout) override {
        timeout.count() == 0 ? client_.settle() : client_.poll(us_of(timeout));
    }
    milliseconds patience() const override {
        return client_.is_busy() ? busy_patience : milliseconds::max();
    }
    bool flush(milliseconds timeout) override { return client_.flush(us_of(timeout)); }
    client_result<void> init_transactions(milliseconds timeout) override {
        return result_from(client_.init_transactions(us_of(timeout)));
    }
    client_result<void> begin_transaction() override {
        return result_from(client_.begin_transaction());
    }
    client_result<void> send_offsets(const membership& of, const std::vector<group_offset>& offsets,
                                     milliseconds) override {
        client::group_offsets out{
            .group = of.group, .member = of.member, .generation = of.generation};
        for (const auto& each : offsets)
            out.entries.push_back({each.topic, each.partition, each.offset, each.metadata});
        return result_from(client_.add_offsets(std::move(out)));
    }
    client_result<void> commit_transaction(milliseconds timeout) override {
        return result_from(client_.commit_transaction(us_of(timeout)));
    }
    client_result<void> abort_transaction(milliseconds timeout) override {
        return result_from(client_.abort_transaction(us_of(timeout)));
    }
    std::optional<client_error> fatal_error() const override {
        if (!client_.fatal()) return std::nullopt;
        return error_from(*client_.fatal());
    }
    void abandon() override {}  // it has no threads
    void limit_memory(std::size_t bytes) override { client_.limit_memory(bytes); }
    void release_memory() override { client_.release_memory(); }

    client_result<topic_info> topic(const std::string& name, milliseconds timeout) override {
        const auto answer = client_.topic(name, us_of(timeout));
        if (!answer) return std::unexpected(error_from(answer.error()));
        return topic_info{.name = name,
                          .error_code = static_cast<std::int16_t>(answer->error),
                          .partitions = answer->partitions};
    }
    client_result<std::int32_t> broker_count(milliseconds timeout) override {
        const auto answer = client_.cluster(us_of(timeout));
        if (!answer) return std::unexpected(error_from(answer.error()));
        return answer->brokers;
    }
    client_result<void> create_topic(const topic_spec& topic, milliseconds timeout) override {
        return result_from(
            client_.create_topic({.name = topic.name,
                                  .partitions = topic.partitions,
                                  .replication = static_cast<std::int16_t>(topic.replication),
                                  .configs = topic.configs},
                                 us_of(timeout)));
    }
    client_result<topic_rules> rules_of(const std::string& topic, milliseconds timeout) override {
        const auto answer = client_.configs(topic, us_of(timeout));
        if (!answer) return std::unexpected(error_from(answer.error()));
        topic_rules out;
        for (const auto& [name, value] : answer->configs)
            take_rule(out, name, value);
        return out;
    }

  private:
    void report(const client::report& what) {
        if (which_ == reports::failures && !what.error) return;
        delivery out{.tag = what.tag,
                     .error = {},
                     .partition = what.partition,
                     .offset = what.first_offset,
                     .topic = what.topic};
        if (what.error) out.error = error_from(*what.error);
        if (which_ == reports::batch_ends && !what.error) {
            if (out.offset >= 0) out.offset += what.count - 1;
            return on_delivery_(out);
        }
        for (std::uint32_t index = 0; index < what.count; ++index) {
            on_delivery_(out);
            if (out.offset >= 0) ++out.offset;
        }
    }

    delivery_function on_delivery_;
    reports which_;
    std::vector<broker::protocol::header_view> headers_;
    std::optional<client::failure> why_;
    client::producer client_;
};

}  // namespace

std::expected<std::unique_ptr<producer>, std::string> make_producer(
    const client_options& options, producer::delivery_function on_delivery, reports which) {
    auto translated = translate_settings(client_role::producer, options.settings);
    if (!translated) return std::unexpected(translated.error());
    translated->client.security = options.security;
    translated->client.seed = std::random_device{}();
    return std::make_unique<producer_adapter>(std::move(translated->client), std::move(on_delivery),
                                              which);
}

}  // namespace weir::connect::kafka::builtin
