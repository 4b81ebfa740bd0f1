#include "connect/kafka/builtin/choice.hpp"

#include <fmt/format.h>

#include <random>

#include "base/log.hpp"

namespace weir::cli {
namespace {

namespace client = broker::client;
using namespace connect::kafka;

client_errc kind_of(client::failure_kind kind) {
    switch (kind) {
        case client::failure_kind::from_broker:
            return client_errc::from_broker;
        case client::failure_kind::timed_out:
            return client_errc::timed_out;
        case client::failure_kind::record_timed_out:
            return client_errc::record_timed_out;
        case client::failure_kind::queue_full:
            return client_errc::queue_full;
        case client::failure_kind::unreachable:
            return client_errc::unreachable;
        case client::failure_kind::unknown_topic:
            return client_errc::unknown_topic;
        case client::failure_kind::unknown_partition:
            return client_errc::unknown_partition;
        case client::failure_kind::fatal:
            return client_errc::fatal;
        case client::failure_kind::other:
            break;
    }
    return client_errc::other;
}

std::string who_of(const client_options& options) {
    std::string who = "a client";
    for (const auto& [name, value] : options.settings) {
        if (name == "client.id") who = value;
    }
    return who;
}

}  // namespace

client::time_us us_of(milliseconds given) {
    if (given.count() > INT32_MAX) return client::never;
    return given.count() * client::us_per_ms;
}

client_error error_from(const client::failure& from) {
    return {.kind = kind_of(from.kind),
            .code = static_cast<std::int16_t>(from.code),
            .text = from.text,
            .retriable = from.retriable,
            .needs_abort = from.needs_abort,
            .fenced = from.fenced};
}

client_result<std::optional<own_settings>> choose_client(own_client kind, const std::string& wanted,
                                                         const client_options& options) {
    const auto who = who_of(options);
    const bool reads = kind == own_client::reader;
    const auto* key = reads ? "node.consumer" : "node.producer";
    const auto* what = reads ? "consumer" : "producer";
    if (wanted == "librdkafka") {
        base::log_debug("{}: using the librdkafka {} because of {}", who, what, key);
        return std::nullopt;
    }
    auto settings = own_settings_of(kind, options.settings);
    if (settings) {
        base::log_debug("{}: using the built-in Kafka {}", who, what);
        settings->client.seed = std::random_device{}();
        return std::move(*settings);
    }
    if (wanted == "own") {
        return std::unexpected(
            client_error{.kind = client_errc::bad_setting,
                         .text = fmt::format("{} = \"own\", but {}", key, settings.error())});
    }
    base::log_info("{}: using the librdkafka {}: {} by the built-in client", who, what,
                   settings.error());
    return std::nullopt;
}

}  // namespace weir::cli
