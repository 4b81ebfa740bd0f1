// Goal: the server and a job both decide as the broker does. Method: seeded sets of ACLs.
#include "cli/client/topic_rights.hpp"

#include <gtest/gtest.h>

#include "base/prng.hpp"
#include "broker/security/core/authorizer.hpp"

namespace weir::cli {
namespace {

namespace security = broker::security;

std::shared_ptr<security::acl_set> random_acls(base::prng& random) {
    using enum security::acl_operation;
    const auto one_of = [&random](auto... choices) {
        return std::array{choices...}.at(random.below(sizeof...(choices)));
    };
    auto out = std::make_shared<security::acl_set>();
    for (std::uint64_t id = 0; id < 6; ++id) {
        out->add({.low = id},
                 {one_of(security::resource_type::topic, security::resource_type::group),
                  one_of("a", "ab", "b", "*"),
                  one_of(security::pattern_type::literal, security::pattern_type::prefixed),
                  one_of("User:ann", "User:bob", "User:*"), one_of("*", "127.0.0.1", "127.0.0.2"),
                  one_of(all, read, write, describe),
                  one_of(security::acl_permission::allow, security::acl_permission::deny)});
    }
    return out;
}

TEST(topic_rights, agree_with_the_broker_before_and_after_the_transfer) {
    using enum security::acl_operation;
    constexpr auto topic = security::resource_type::topic;
    constexpr auto group = security::resource_type::group;
    for (std::uint64_t seed = 0; seed < 500; ++seed) {
        base::prng random(seed);
        const auto acls = random_acls(random);
        const security::authorizer broker{{seed % 9 == 0 ? "User:ann" : "User:bob"}, seed % 2 == 0};
        const auto allows = [&](auto operation, auto resource) {
            return broker.allows(*acls, {"User:ann", "127.0.0.1", operation, resource, "ab"});
        };
        const auto made = topic_rights::from_acls(broker, acls, {"ann", "::ffff:127.0.0.1"});
        for (const auto& rights : {made, topic_rights::from_text(made.to_text())}) {
            EXPECT_EQ(rights.may_read("ab").has_value(), allows(read, topic)) << seed;
            EXPECT_EQ(rights.may_write("ab").has_value(), allows(write, topic)) << seed;
            EXPECT_EQ(rights.may_describe("ab"), allows(describe, topic)) << seed;
            EXPECT_EQ(rights.may_describe_group("ab"), allows(describe, group)) << seed;
        }
    }
}

TEST(topic_rights, missing_rules_deny_everything) {
    for (const std::string text : {"", "{}", "{\"problem\":"})
        EXPECT_FALSE(topic_rights::from_text(text).may_describe("a")) << text;
    EXPECT_FALSE(topic_rights::from_text(topic_rights::unknown("").to_text()).may_read("a"));
}

TEST(topic_rights, only_the_command_line_reads_secrets) {
    const auto rights = topic_rights::without_acls();
    for (const auto* topic : {"__weir-configs", "connect-configs", "connect-cluster-configs"}) {
        EXPECT_TRUE(topic_rights().may_read(topic));
        EXPECT_FALSE(rights.may_read(topic) || rights.may_write(topic)) << topic;
    }
    EXPECT_TRUE(rights.may_read("__debezium-heartbeat.shop"));
    EXPECT_FALSE(rights.may_write("connect-offsets"));
}

}  // namespace
}  // namespace weir::cli
