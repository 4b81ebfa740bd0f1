#include "connect/kafka/builtin/reader.hpp"

#include <random>

#include "broker/client/reader.hpp"
#include "connect/kafka/builtin/conversions.hpp"
#include "connect/kafka/builtin/settings.hpp"

namespace weir::connect::kafka::builtin {
namespace {

namespace client = broker::client;

std::vector<header> headers_of(const message::native_headers& from) {
    const broker::protocol::record_view record{
        .headers = {static_cast<const std::byte*>(from.data), from.size},
        .header_count = from.count};
    std::vector<header> out;
    const auto parsed = record.parse_headers();
    if (!parsed) return out;
    for (const auto& each : *parsed)
        out.push_back({.key = each.key, .value = each.value});
    return out;
}

class reader_adapter final : public partition_reader {
  public:
    reader_adapter(translated_settings settings, consumer::problem_function on_problem)
        : on_problem_(std::move(on_problem)),
          client_(std::move(settings.client), settings.fetch,
                  {.on_end = [this](const auto& of, auto end) { tell_end(of, end); },
                   .on_failure =
                       [this](const auto& of, const auto& why) {
                           tell({.error = error_from(why),
                                 .topic = of.topic,
                                 .partition = of.index,
                                 .offset = why.offset});
                       }}) {}

    void add(const std::vector<assignment>& partitions) override {
        for (const auto& each : partitions)
            client_.add(each.topic, each.partition, each.offset);
    }
    void remove(const std::vector<assignment>& partitions) override {
        for (const auto& each : partitions)
            client_.forget(each.topic, each.partition);
    }
    void set_paused(const std::vector<assignment>& partitions, bool paused) override {
        for (const auto& each : partitions)
            client_.set_paused(each.topic, each.partition, paused);
    }
    void limit_memory(std::size_t bytes, const base::borrow_function& borrow) override {
        client_.limit_memory(bytes, borrow);
    }

    std::size_t poll(milliseconds wait, int wake, std::size_t count_max,
                     message_batch& into) override {
        const auto add = [&into](const client::read_partition& of,
                                 const client::fetched_record& from) {
            message made{.topic = of.topic,
                         .partition = of.index,
                         .offset = from.offset,
                         .key = from.key,
                         .value = from.value,
                         .kind = from.is_log_append_time ? timestamp_kind::log_append_time
                                                         : timestamp_kind::create_time,
                         .timestamp_ms = from.timestamp_ms,
                         .native = {}};
            if (from.header_count > 0) {
                made.native = {.data = from.headers.data(),
                               .size = from.headers.size(),
                               .count = from.header_count,
                               .parse = headers_of};
            }
            into.add(made);
        };
        return client_.poll(us_of(wait), wake, count_max, add, into.kept());
    }

    std::optional<std::int64_t> end_offset(const std::string& topic,
                                           std::int32_t partition) const override {
        return client_.end_of(topic, partition);
    }

    std::optional<std::int64_t> first_gap(const std::string& topic,
                                          std::int32_t partition) const override {
        return client_.first_gap(topic, partition);
    }

    [[gnu::cold]] client_result<std::int64_t> find_end(const std::string& topic,
                                                       std::int32_t partition,
                                                       milliseconds timeout) override {
        const client::reader::position wanted{topic, partition, client::at_end};
        const auto ends = client_.find_offsets({&wanted, 1}, us_of(timeout));
        if (!ends) return std::unexpected(error_from(ends.error()));
        return ends->front();
    }

  private:
    void tell(const consumer::problem& what) const {
        if (on_problem_) on_problem_(what);
    }
    void tell_end(const client::read_partition& of, std::int64_t end) const {
        tell({.error = {.kind = client_errc::end_of_partition},
              .topic = of.topic,
              .partition = of.index,
              .offset = end});
    }

    consumer::problem_function on_problem_;
    client::reader client_;
};

}  // namespace

std::expected<std::unique_ptr<partition_reader>, std::string> make_reader(
    const client_options& options, consumer::problem_function on_problem) {
    auto translated = translate_settings(client_role::consumer, options.settings);
    if (!translated) return std::unexpected(translated.error());
    translated->client.security = options.security;
    translated->client.seed = std::random_device{}();
    return std::make_unique<reader_adapter>(std::move(*translated), std::move(on_problem));
}

}  // namespace weir::connect::kafka::builtin
