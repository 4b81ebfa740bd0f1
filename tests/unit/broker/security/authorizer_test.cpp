// Goal: decisions follow Kafka's rules, and a denial's command is safe to paste.
// Method: small rule sets, and random ones compared with a scan of all rules.
#include "broker/security/core/authorizer.hpp"

#include <gtest/gtest.h>

#include "base/prng.hpp"
#include "broker/security/core/denial.hpp"

namespace weir::broker::security {
namespace {

acl_binding topic_rule(std::string name, acl_operation operation,
                       acl_permission permission = acl_permission::allow,
                       pattern_type pattern = pattern_type::literal) {
    return {resource_type::topic, std::move(name), pattern, "User:a", "*", operation, permission};
}

acl_request topic_request(std::string_view name, acl_operation operation = acl_operation::write) {
    return {"User:a", "10.0.0.1", operation, resource_type::topic, name};
}

acl_set acls_of(std::initializer_list<acl_binding> rules) {
    acl_set acls;
    for (const auto& rule : rules)
        acls.add({1, acls.size()}, rule);
    return acls;
}

TEST(authorizer, only_an_allow_implies_describe) {
    using enum acl_operation;
    const auto acls = acls_of({topic_rule("t", read), topic_rule("t", read, acl_permission::deny),
                               topic_rule("u", create), topic_rule("u", alter_configs)});
    EXPECT_FALSE(authorizer().allows(acls, topic_request("t", read)));
    EXPECT_TRUE(authorizer().allows(acls, topic_request("t", describe)));
    EXPECT_FALSE(authorizer().allows(acls, topic_request("u", describe)));
    EXPECT_TRUE(authorizer().allows(acls, topic_request("u", describe_configs)));
    EXPECT_TRUE(authorizer{.super_users = {"User:a"}}.allows(acls, topic_request("t", read)));
    EXPECT_FALSE(authorizer{.super_users = {"User:A"}}.allows(acls, topic_request("t", read)));
}

TEST(authorizer, some_topic_is_writable_unless_denials_cover_every_allowed_name) {
    const auto is_writable = [](std::string denied, pattern_type pattern) {
        const auto acls = acls_of(
            {topic_rule("ab", acl_operation::write, acl_permission::allow, pattern_type::prefixed),
             topic_rule(std::move(denied), acl_operation::all, acl_permission::deny, pattern)});
        return authorizer().allows_some_name(acls, topic_request(""));
    };
    EXPECT_TRUE(is_writable("ab", pattern_type::literal));
    EXPECT_TRUE(is_writable("abc", pattern_type::prefixed));
    EXPECT_FALSE(is_writable("a", pattern_type::prefixed));
    EXPECT_FALSE(is_writable("*", pattern_type::literal));
}

TEST(authorizer, only_a_rule_that_names_them_allows_the_configurations_of_connectors) {
    using enum acl_operation;
    const auto prefix = [](std::string name, acl_permission permission = acl_permission::allow) {
        return topic_rule(std::move(name), all, permission, pattern_type::prefixed);
    };
    const authorizer lenient{.allows_if_no_acl = true};
    for (const auto* topic : {"__weir-configs", "__weir-configs.blue"}) {
        for (const auto operation : {read, write, describe, remove, alter_configs}) {
            const auto request = topic_request(topic, operation);
            for (const auto& rule : {topic_rule("*", all), prefix("_"), prefix("__we")})
                EXPECT_FALSE(lenient.allows(acls_of({rule}), request)) << rule.name;
            for (const auto& rule : {topic_rule(topic, all), prefix("__weir-")}) {
                EXPECT_TRUE(lenient.allows(acls_of({topic_rule("*", all), rule}), request));
                const auto denied = acls_of({rule, prefix("_", acl_permission::deny)});
                EXPECT_FALSE(lenient.allows(denied, request));
            }
        }
    }
    EXPECT_TRUE(lenient.allows(acls_of({prefix("_")}), topic_request("__weir-configsx")));
}

TEST(authorizer, a_wildcard_still_serves_a_worker_and_an_administrator) {
    const auto rule_of = [](resource_type resource, std::string name, pattern_type pattern) {
        auto rule = topic_rule(std::move(name), acl_operation::all, acl_permission::allow, pattern);
        rule.resource = resource;
        return rule;
    };
    const auto topics = topic_rule("*", acl_operation::all);
    const auto any_id = rule_of(resource_type::transactional_id, "*", pattern_type::literal);
    const auto ids = rule_of(resource_type::transactional_id, "connect-", pattern_type::prefixed);
    const auto cluster = rule_of(resource_type::cluster, "kafka-cluster", pattern_type::literal);
    const auto request = topic_request("__weir-configs.blue", acl_operation::read);
    EXPECT_FALSE(authorizer().allows(acls_of({topics, any_id}), request));
    EXPECT_TRUE(authorizer().allows(acls_of({topics, any_id, ids}), request));
    EXPECT_TRUE(authorizer().allows(acls_of({topics, cluster}), request));
    EXPECT_FALSE(authorizer().allows(acls_of({ids, cluster}), request));
}

std::string random_resource_name(base::prng& random) {
    std::string name;
    for (auto size = 1 + random.next() % 4; size > 0; --size)
        name += "aaab*\xff"[random.next() % 6];
    return name;
}

acl_set random_acls(base::prng& random) {
    const char* principals[] = {"User:a", "User:b", "User:*", "User:!"};
    const char* hosts[] = {"*", "10.0.0.1", "10.0.0.2"};
    acl_set acls;
    for (int step = 0; step < 40; ++step) {
        const base::uuid id{1, random.next() % 40};
        if (acls.remove(id)) continue;
        auto rule = topic_rule(random_resource_name(random), acl_operation::write);
        if (random.next() % 4 == 0) rule.resource = resource_type::group;
        if (random.next() % 4 == 0) rule.permission = acl_permission::deny;
        if (random.next() % 2 == 0) rule.pattern = pattern_type::prefixed;
        rule.principal = principals[random.next() % 4];
        rule.host = hosts[random.next() % 3];
        acls.add(id, rule);
    }
    return acls;
}

TEST(authorizer, the_index_of_a_copy_decides_as_a_scan_of_all_rules) {
    base::prng random(1);
    const authorizer lenient{.allows_if_no_acl = true};
    for (int round = 0; round < 2000; ++round) {
        auto original = random_acls(random);
        const auto acls = original;
        original = {};
        const auto name = random_resource_name(random);
        bool has_rules = false;
        bool has_allow = false;
        bool has_deny = false;
        for (const auto& [id, rule] : acls.by_id()) {
            ASSERT_TRUE(acls.contains(*rule));
            if (rule->resource != resource_type::topic || !rule->covers(name)) continue;
            has_rules = true;
            if (rule->principal != "User:a" && rule->principal != "User:*") continue;
            if (rule->host == "10.0.0.2") continue;
            (rule->permission == acl_permission::allow ? has_allow : has_deny) = true;
        }
        const bool expected = has_allow && !has_deny;
        ASSERT_EQ(authorizer().allows(acls, topic_request(name)), expected) << round;
        ASSERT_EQ(lenient.allows(acls, topic_request(name)), expected || !has_rules) << round;
    }
}

TEST(authorizer, hosts_are_written_as_in_java) {
    EXPECT_EQ(acl_host("::ffff:10.0.0.1"), "10.0.0.1");
    EXPECT_EQ(acl_host("::1"), "0:0:0:0:0:0:0:1");
    EXPECT_EQ(acl_host("2001:db8::a:1"), "2001:db8:0:0:0:0:a:1");
    EXPECT_EQ(acl_host("2001:db8::"), "2001:db8:0:0:0:0:0:0");
}

TEST(authorizer, a_suggested_command_grants_only_the_denied_name) {
    EXPECT_TRUE(describe_denial(topic_request("a'; b", acl_operation::alter_configs), nullptr)
                    .ends_with("--operation AlterConfigs --topic 'a'\\''; b'"));
    for (const auto* name : {"*", " *", "--cluster", "a\nb", ""}) {
        const auto line = describe_denial(topic_request(name), nullptr);
        EXPECT_FALSE(line.contains("kafka-acls") || line.contains('\n')) << line;
    }
    const auto rule =
        topic_rule("t", acl_operation::all, acl_permission::deny, pattern_type::prefixed);
    EXPECT_TRUE(describe_denial(topic_request("tx"), &rule)
                    .ends_with("--remove --deny-principal User:a --deny-host '*' --operation All "
                               "--topic t --resource-pattern-type prefixed"));
}

}  // namespace
}  // namespace weir::broker::security
