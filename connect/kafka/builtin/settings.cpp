#include "connect/kafka/builtin/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <string_view>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "broker/client/core/assignors.hpp"
#include "config/units.hpp"
#include "connect/kafka/builtin/security.hpp"

namespace weir::connect::kafka::builtin {
namespace {

using broker::client::client_settings;
using broker::client::fetch_settings;
using broker::client::group_settings;
using broker::client::server_address;
using broker::client::time_us;
using broker::client::us_per_ms;
using broker::protocol::compression::codec;

// Takes a value; false when it is none that is served.
using taker = bool (*)(std::string_view value, translated_settings& into);

std::optional<double> number_of(std::string_view text) {
    const auto number = base::parse_number<double>(text);
    return number && std::isfinite(*number) ? number : std::nullopt;
}

std::optional<std::int64_t> whole_of(std::string_view text, std::int64_t low, std::int64_t high) {
    const auto number = number_of(text);
    if (!number || *number < static_cast<double>(low) || *number > static_cast<double>(high)) {
        return std::nullopt;
    }
    return static_cast<std::int64_t>(*number);
}

template <class T>
T& field_of(translated_settings& in, T client_settings::* field) {
    return in.client.*field;
}
template <class T>
T& field_of(translated_settings& in, T fetch_settings::* field) {
    return in.fetch.*field;
}
template <class T>
T& field_of(translated_settings& in, T group_settings::* field) {
    return in.group.*field;
}

template <auto Field, std::int64_t Low, std::int64_t High, std::int64_t Scale = 1>
bool take_number(std::string_view value, translated_settings& into) {
    const auto number = whole_of(value, Low, High);
    if (!number) return false;
    auto& field = field_of(into, Field);
    field = static_cast<std::remove_reference_t<decltype(field)>>(*number * Scale);
    return true;
}

// A smaller buffer could not overlap fetches, and a larger one is no faster.
bool take_queue_size(std::string_view value, translated_settings& into) {
    const auto kbytes = whole_of(value, 1, INT32_MAX);
    if (!kbytes) return false;
    into.fetch.buffer_bytes = std::clamp(static_cast<std::size_t>(*kbytes) * 1024,
                                         std::size_t{8} << 20, fetch_settings().buffer_bytes);
    return true;
}

bool take_linger(std::string_view value, translated_settings& into) {
    const auto number = number_of(value);
    if (!number || *number < 0 || *number > 900'000) return false;
    // Below a millisecond nothing is waited for: records go together that come together.
    into.client.linger = *number < 1 ? 0 : static_cast<time_us>(*number * us_per_ms);
    return true;
}

std::optional<server_address> address_of(std::string_view text) {
    const auto colon = text.rfind(':');
    auto host = text.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    const auto port = colon == std::string_view::npos ? std::optional<std::int64_t>(9092)
                                                      : whole_of(text.substr(colon + 1), 1, 65535);
    if (host.empty() || !port) return std::nullopt;
    return server_address{.host = std::string(host), .port = static_cast<std::uint16_t>(*port)};
}

bool take_bootstrap(std::string_view value, translated_settings& into) {
    into.client.bootstrap = parse_bootstrap(value);
    return !into.client.bootstrap.empty();
}

bool take_codec(std::string_view value, translated_settings& into) {
    for (int number = 0; number < broker::protocol::compression::codec_count; ++number) {
        const auto which = static_cast<codec>(number);
        if (broker::protocol::compression::codec_name(which) != value) continue;
        into.client.codec = which;
        return true;
    }
    return false;
}

bool take_client_id(std::string_view value, translated_settings& into) {
    into.client.client_id = value;
    return true;
}

bool take_transactional_id(std::string_view value, translated_settings& into) {
    if (!value.empty()) into.client.transactional_id = value;
    return true;
}

bool take_topic_creation(std::string_view value, translated_settings& into) {
    into.client.allows_topic_creation = config::parse_boolean(value).value_or(true);
    return true;
}

bool take_isolation(std::string_view value, translated_settings& into) {
    into.fetch.committed_only = value == "read_committed";
    return into.fetch.committed_only || value == "read_uncommitted";
}

bool take_reset(std::string_view value, translated_settings& into) {
    constexpr std::array first{"earliest", "beginning", "smallest"};
    constexpr std::array last{"latest", "end", "largest"};
    const auto is = [&](const char* each) { return value == each; };
    const bool begins = std::ranges::any_of(first, is);
    into.fetch.begin = begins ? broker::client::at_beginning : broker::client::at_end;
    return begins || std::ranges::any_of(last, is);
}

bool take_group(std::string_view value, translated_settings& into) {
    into.group.group = value;
    return !value.empty();
}

bool take_assignor(std::string_view value, translated_settings& into) {
    using enum broker::client::assignor;
    into.group.strategy = value == name_of(range) ? range : roundrobin;
    return value == name_of(into.group.strategy);
}

bool is_all(std::string_view value, translated_settings&) {
    return value == "all" || value == "-1";
}
bool is_true(std::string_view value, translated_settings&) {
    return config::parse_boolean(value).value_or(false);
}
bool is_murmur2(std::string_view value, translated_settings&) {
    return value == "murmur2_random";
}
// Of no meaning here: how librdkafka treats its sockets, queues and log.
bool is_harmless(std::string_view, translated_settings&) {
    return true;
}

constexpr std::int64_t int_max = INT32_MAX;
constexpr std::int64_t answer_max = 90'000'000;

enum class used_by : std::uint8_t { all, producers, readers };

struct served_setting {
    std::string_view name;
    taker take;
    used_by whom = used_by::producers;
};

using settings = client_settings;
constexpr std::array served{
    served_setting{"acks", is_all},
    served_setting{"request.required.acks", is_all},
    served_setting{"allow.auto.create.topics", take_topic_creation},
    served_setting{"batch.size", take_number<&settings::batch_bytes, 1, int_max>},
    served_setting{"bootstrap.servers", take_bootstrap, used_by::all},
    served_setting{"metadata.broker.list", take_bootstrap, used_by::all},
    served_setting{"client.id", take_client_id, used_by::all},
    served_setting{"compression.codec", take_codec},
    served_setting{"compression.type", take_codec},
    served_setting{"compression.level", take_number<&settings::compression_level, 0, 22>},
    served_setting{"delivery.timeout.ms",
                   take_number<&settings::delivery_timeout, 1, int_max, us_per_ms>},
    served_setting{"message.timeout.ms",
                   take_number<&settings::delivery_timeout, 1, int_max, us_per_ms>},
    served_setting{"enable.idempotence", is_true},
    served_setting{"linger.ms", take_linger},
    served_setting{"queue.buffering.max.ms", take_linger},
    served_setting{"max.in.flight.requests.per.connection",
                   take_number<&settings::in_flight_max, 1, 5>},
    served_setting{"max.in.flight", take_number<&settings::in_flight_max, 1, 5>},
    served_setting{"message.max.bytes",
                   take_number<&settings::record_bytes_max, 1000, 1'000'000'000>},
    served_setting{"queue.buffering.max.kbytes",
                   take_number<&settings::buffer_bytes, 1, int_max, 1024>},
    served_setting{"request.timeout.ms",
                   take_number<&settings::request_timeout, 1, 900'000, us_per_ms>, used_by::all},
    served_setting{"socket.timeout.ms",
                   take_number<&settings::request_timeout, 1, 900'000, us_per_ms>, used_by::all},
    served_setting{"retries", take_number<&settings::retries_max, 1, int_max>},
    served_setting{"message.send.max.retries", take_number<&settings::retries_max, 1, int_max>},
    served_setting{"retry.backoff.ms", take_number<&settings::retry_backoff, 1, 300'000, us_per_ms>,
                   used_by::all},
    served_setting{"reconnect.backoff.ms",
                   take_number<&settings::retry_backoff, 1, 300'000, us_per_ms>, used_by::all},
    served_setting{"reconnect.backoff.max.ms",
                   take_number<&settings::retry_backoff_max, 1, 300'000, us_per_ms>, used_by::all},
    served_setting{"topic.metadata.refresh.interval.ms",
                   take_number<&settings::metadata_max_age, 10, 3'600'000, us_per_ms>},
    served_setting{"transaction.timeout.ms",
                   take_number<&settings::transaction_timeout_ms, 1000, int_max>},
    served_setting{"transactional.id", take_transactional_id},
    served_setting{"partitioner", is_murmur2},
    served_setting{"socket.nagle.disable", is_harmless, used_by::all},
    served_setting{"socket.keepalive.enable", is_harmless, used_by::all},
    served_setting{"socket.send.buffer.bytes", is_harmless, used_by::all},
    served_setting{"socket.receive.buffer.bytes", is_harmless, used_by::all},
    served_setting{"socket.connection.setup.timeout.ms",
                   take_number<&settings::setup_timeout, 1000, int_max, us_per_ms>, used_by::all},
    served_setting{"connections.max.idle.ms", is_harmless, used_by::all},
    served_setting{"log.connection.close", is_harmless, used_by::all},
    served_setting{"log_level", is_harmless, used_by::all},
    served_setting{"queue.buffering.max.messages", is_harmless},
    served_setting{"sticky.partitioning.linger.ms", is_harmless},
    served_setting{"statistics.interval.ms", is_harmless, used_by::all},
    served_setting{"auto.offset.reset", take_reset, used_by::readers},
    served_setting{"queued.max.messages.kbytes", take_queue_size, used_by::readers},
    served_setting{"isolation.level", take_isolation, used_by::readers},
    served_setting{"fetch.wait.max.ms",
                   take_number<&fetch_settings::wait_max, 0, 300'000, us_per_ms>, used_by::readers},
    served_setting{"fetch.min.bytes", take_number<&fetch_settings::bytes_min, 1, 100'000'000>,
                   used_by::readers},
    served_setting{"fetch.max.bytes", take_number<&fetch_settings::answer_bytes, 1, answer_max>,
                   used_by::readers},
    served_setting{"fetch.message.max.bytes",
                   take_number<&fetch_settings::partition_bytes, 1, answer_max>, used_by::readers},
    served_setting{"max.partition.fetch.bytes",
                   take_number<&fetch_settings::partition_bytes, 1, answer_max>, used_by::readers},
};

constexpr std::int64_t hour_ms = 3'600'000;
// The bounds are librdkafka's.
constexpr std::array served_for_members{
    served_setting{"group.id", take_group},
    served_setting{"partition.assignment.strategy", take_assignor},
    served_setting{"session.timeout.ms",
                   take_number<&group_settings::session_timeout, 1, hour_ms, us_per_ms>},
    served_setting{"heartbeat.interval.ms",
                   take_number<&group_settings::heartbeat_interval, 1, hour_ms, us_per_ms>},
    served_setting{"max.poll.interval.ms",
                   take_number<&group_settings::poll_interval_max, 1, 24 * hour_ms, us_per_ms>},
    served_setting{"topic.metadata.refresh.interval.ms",
                   take_number<&settings::metadata_max_age, 10, hour_ms, us_per_ms>},
    served_setting{"api.version.request.timeout.ms", is_harmless},
    served_setting{"coordinator.query.interval.ms", is_harmless},
    served_setting{"enable.auto.commit", is_harmless},
    served_setting{"enable.auto.offset.store", is_harmless},
    served_setting{"enable.partition.eof", is_harmless},
    served_setting{"fetch.error.backoff.ms", is_harmless},
    served_setting{"queued.min.messages", is_harmless},
};

// A reader leaves these to the group's member.
bool is_of_groups(std::string_view name) {
    constexpr std::array prefixes{"fetch.", "auto.", "group.", "heartbeat.", "session.", "queued."};
    constexpr std::array names{"check.crcs",
                               "coordinator.query.interval.ms",
                               "max.poll.interval.ms",
                               "enable.auto.commit",
                               "enable.auto.offset.store",
                               "enable.partition.eof",
                               "partition.assignment.strategy",
                               "topic.blacklist"};
    return std::ranges::any_of(prefixes,
                               [&](const char* each) { return name.starts_with(each); }) ||
           std::ranges::any_of(names, [&](const char* each) { return name == each; });
}

}  // namespace

std::vector<server_address> parse_bootstrap(std::string_view text) {
    std::vector<server_address> out;
    for (const auto each : base::split(text, ',')) {
        auto one = base::trim(each, " ");
        if (const auto end = one.find("://"); end != one.npos) one.remove_prefix(end + 3);
        if (one.empty()) continue;
        auto address = address_of(one);
        if (!address) return {};
        out.push_back(std::move(*address));
    }
    return out;
}

std::expected<translated_settings, std::string> translate_settings(client_role role,
                                                                   const setting_list& given) {
    const auto other = role == client_role::producer ? used_by::readers : used_by::producers;
    if (const auto setting = unsupported_security(given); !setting.empty())
        return std::unexpected(setting + " is not supported");
    translated_settings out;
    for (const auto& [name, value] : given) {
        const auto found = std::ranges::find(served, name, &served_setting::name);
        if (found == served.end()) {
            if (is_of_groups(name) || is_security_setting(name)) continue;
            return std::unexpected(fmt::format("{} is not supported", name));
        }
        if (found->whom == other || found->take(value, out)) continue;
        return std::unexpected(fmt::format("{} = {} is not supported", name, value));
    }
    auto& client = out.client;
    client.batch_bytes = std::min(client.batch_bytes, client.record_bytes_max);
    client.retry_backoff_max = std::max(client.retry_backoff_max, client.retry_backoff);
    if (client.bootstrap.empty()) return std::unexpected("bootstrap.servers is not set");
    return out;
}

std::expected<translated_settings, std::string> translate_member_settings(
    const setting_list& given) {
    setting_list common;
    setting_list own;
    for (const auto& each : given) {
        const auto is_in = [&](const auto& table) {
            return std::ranges::find(table, each.first, &served_setting::name) != table.end();
        };
        if (is_of_groups(each.first) && !is_in(served_for_members) && !is_in(served))
            return std::unexpected(each.first + " is not supported");
        (is_in(served_for_members) ? own : common).push_back(each);
    }
    auto out = translate_settings(client_role::consumer, common);
    if (!out) return out;
    for (const auto& [name, value] : own) {
        if (!std::ranges::find(served_for_members, name, &served_setting::name)->take(value, *out))
            return std::unexpected(fmt::format("{} = {} is not supported", name, value));
    }
    if (out->group.poll_interval_max < out->group.session_timeout)
        return std::unexpected("max.poll.interval.ms below session.timeout.ms is not supported");
    // The session would expire before each heartbeat.
    if (out->group.heartbeat_interval >= out->group.session_timeout)
        out->group.heartbeat_interval = out->group.session_timeout / 3;
    out->group.requires_stable_offsets = out->fetch.committed_only;
    return out;
}

}  // namespace weir::connect::kafka::builtin
