// Goal: the built-in client is chosen only if it supports every setting, and it receives the values
// in its own units. Method: lists of settings are translated; no broker is contacted.
#include <gtest/gtest.h>

#include "connect/kafka/builtin/admin.hpp"
#include "connect/kafka/builtin/security.hpp"
#include "connect/kafka/builtin/settings.hpp"
#include "connect/kafka/client_choice.hpp"

namespace weir::connect::kafka::builtin {
namespace {

using addresses = std::vector<broker::client::server_address>;

std::expected<translated_settings, std::string> translated(client_role role, setting_list given) {
    given.emplace_back("bootstrap.servers", "127.0.0.1:9092");
    return translate_settings(role, given);
}

std::string refusal(client_role role, const setting_list& given) {
    const auto made = translated(role, given);
    return made ? "" : made.error();
}

TEST(builtin_settings, values_are_converted_and_later_ones_win) {
    const auto made = translated(client_role::producer, {{"request.timeout.ms", "1"},
                                                         {"socket.timeout.ms", "250"},
                                                         {"queue.buffering.max.kbytes", "2"},
                                                         {"linger.ms", "0.5"},
                                                         {"compression.type", "zstd"},
                                                         {"transactional.id", "t"}});
    ASSERT_TRUE(made);
    EXPECT_EQ(made->client.request_timeout, 250'000);
    EXPECT_EQ(made->client.buffer_bytes, 2048U);
    EXPECT_EQ(made->client.linger, 0);
    EXPECT_EQ(made->client.codec, broker::protocol::compression::codec::zstd);
    EXPECT_EQ(made->client.transactional_id, "t");
}

TEST(builtin_settings, a_member_takes_only_the_group_settings_that_it_implements) {
    const auto member_with = [](setting_list given) {
        given.insert(given.begin(), {{"bootstrap.servers", "127.0.0.1:9092"},
                                     {"group.id", "g"},
                                     {"session.timeout.ms", "6000"},
                                     {"partition.assignment.strategy", "roundrobin"}});
        return translate_member_settings(given);
    };
    const auto made = member_with({{"topic.metadata.refresh.interval.ms", "1000"}}).value();
    EXPECT_EQ(made.group.session_timeout, 6'000'000);
    EXPECT_EQ(made.group.strategy, broker::client::assignor::roundrobin);
    EXPECT_EQ(made.client.metadata_max_age, 1'000'000);
    EXPECT_TRUE(made.group.requires_stable_offsets);
    EXPECT_EQ(member_with({{"heartbeat.interval.ms", "9000"}})->group.heartbeat_interval,
              2'000'000);
    for (const auto& each : setting_list{{"group.instance.id", "a"},
                                         {"topic.blacklist", "a"},
                                         {"session.timeout", "1"},
                                         {"max.poll.interval.ms", "5000"},
                                         {"partition.assignment.strategy", "cooperative-sticky"}})
        EXPECT_FALSE(member_with({each})) << each.first;
}

TEST(builtin_settings, dependent_limits_are_made_consistent) {
    const auto made = translated(client_role::producer,
                                 {{"message.max.bytes", "2000"}, {"retry.backoff.ms", "5000"}});
    ASSERT_TRUE(made);
    EXPECT_EQ(made->client.batch_bytes, 2000U);
    EXPECT_EQ(made->client.retry_backoff_max, 5'000'000);
}

TEST(builtin_settings, a_reader_takes_fetch_settings_and_ignores_those_of_groups_and_producers) {
    const auto made = translated(client_role::consumer, {{"isolation.level", "read_uncommitted"},
                                                         {"auto.offset.reset", "latest"},
                                                         {"fetch.wait.max.ms", "7"},
                                                         {"session.timeout.ms", "6000"},
                                                         {"acks", "1"}});
    ASSERT_TRUE(made);
    EXPECT_FALSE(made->fetch.committed_only);
    EXPECT_EQ(made->fetch.begin, broker::client::at_end);
    EXPECT_EQ(made->fetch.wait_max, 7000);
}

TEST(builtin_settings, an_unsupported_name_or_value_is_reported) {
    using enum client_role;
    EXPECT_EQ(refusal(producer, {{"acks", "1"}}), "acks = 1 is not supported");
    EXPECT_EQ(refusal(producer, {{"max.in.flight", "6"}}), "max.in.flight = 6 is not supported");
    EXPECT_EQ(refusal(producer, {{"linger.ms", "nan"}}), "linger.ms = nan is not supported");
    EXPECT_EQ(refusal(consumer, {{"client.rack", "a"}}), "client.rack is not supported");
    EXPECT_EQ(refusal(consumer, {{"security.protocol", "SASL_SSL"}}),
              "sasl.mechanism = GSSAPI is not supported");
    const auto empty = translate_settings(producer, {});
    ASSERT_FALSE(empty);
    EXPECT_EQ(empty.error(), "bootstrap.servers is not set");
}

TEST(builtin_settings, bootstrap_addresses_may_have_a_scheme_brackets_or_no_port) {
    EXPECT_EQ(parse_bootstrap(" PLAINTEXT://a:1 ,, [::1]:2,b,plaintext://c:3"),
              (addresses{{"a", 1}, {"::1", 2}, {"b", 9092}, {"c", 3}}));
    for (const auto* invalid : {"", ":1", "a:0", "a:65536", "a:1,b:x"})
        EXPECT_TRUE(parse_bootstrap(invalid).empty()) << invalid;
}

TEST(builtin_settings, admin_calls_need_only_a_supported_login) {
    EXPECT_TRUE(supports_admin({{"security.protocol", "SASL_SSL"}, {"sasl.mechanism", "PLAIN"}}));
    EXPECT_TRUE(supports_admin({{"acks", "1"}, {"security.protocol", "plaintext"}}));
    EXPECT_FALSE(supports_admin({{"security.protocol", "SASL_SSL"}}));
}

TEST(client_security, librdkafka_keeps_only_what_the_relay_cannot_do) {
    const auto left = [](setting_list settings, bool is_relayed) {
        client_options options{.settings = std::move(settings)};
        EXPECT_EQ(take_security(options).value() != nullptr, is_relayed);
        return options.settings;
    };
    EXPECT_EQ(left({{"security.protocol", "sasl_ssl"},
                    {"bootstrap.servers", "SASL_SSL://a:1,b:2"},
                    {"sasl.mechanisms", "PLAIN"},
                    {"sasl.username", "ann"},
                    {"sasl.password", "secret"}},
                   true),
              (setting_list{{"security.protocol", "PLAINTEXT"}, {"bootstrap.servers", "a:1,b:2"}}));
    EXPECT_EQ(
        left({{"security.protocol", "SASL_SSL"}, {"sasl.kerberos.keytab", "k"}}, true),
        (setting_list{{"security.protocol", "SASL_PLAINTEXT"}, {"sasl.kerberos.keytab", "k"}}));
    EXPECT_EQ(
        left({{"security.protocol", "SSL"},
              {"ssl.crl.location", "c"},
              {"ssl.truststore.location", "t"},
              {"ssl.truststore.password", "p"}},
             false),
        (setting_list{
            {"security.protocol", "SSL"}, {"ssl.crl.location", "c"}, {"ssl.ca.location", "t"}}));
}

TEST(client_security, an_error_names_the_setting_and_no_secret) {
    const setting_list wrong = {{"security.protocol", "TLS"},
                                {"sasl.mechanism", "OAUTHBEARER"},
                                {"sasl.mechanism", "GSSAPI"},
                                {"sasl.username", ""},
                                {"sasl.jaas.config", "password=\"hunter2"},
                                {"ssl.truststore.location", "missing.jks"},
                                {"ssl.endpoint.identification.algorithm", "yes"}};
    for (const auto& each : wrong) {
        const auto made = make_security({.settings = {{"security.protocol", "SASL_SSL"},
                                                      {"sasl.mechanism", "PLAIN"},
                                                      {"sasl.username", "ann"},
                                                      {"sasl.password", "hunter2"},
                                                      each}});
        ASSERT_FALSE(made) << each.first;
        EXPECT_TRUE(made.error().text.contains(each.first)) << made.error().text;
        EXPECT_FALSE(made.error().text.contains("hunter2"));
    }
}

TEST(client_choice, an_unsupported_setting_selects_librdkafka_unless_the_built_in_one_is_required) {
    client_options options{.settings = {{"bootstrap.servers", "127.0.0.1:9092"}}, .on_log = {}};
    const auto is_builtin = [&](client_choice wanted) {
        return choose_reader(wanted, options, {}).value() != nullptr;
    };
    EXPECT_TRUE(is_builtin(client_choice::automatic));
    EXPECT_TRUE(is_builtin(client_choice::builtin));
    EXPECT_FALSE(is_builtin(client_choice::librdkafka));
    options.settings.emplace_back("client.rack", "a");
    EXPECT_FALSE(is_builtin(client_choice::automatic));
    const auto refused = choose_reader(client_choice::builtin, options, {});
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().kind, client_errc::bad_setting);
    EXPECT_EQ(refused.error().text, "node.consumer = \"own\", but client.rack is not supported");
}

}  // namespace
}  // namespace weir::connect::kafka::builtin
