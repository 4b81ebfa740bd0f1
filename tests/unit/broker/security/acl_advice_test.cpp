// Goal: a rule that cannot match gets advice, and an unusual but working one gets none.
// Method: examples of both.
#include "broker/security/core/acl_advice.hpp"

#include <gtest/gtest.h>

namespace weir::broker::security {
namespace {

TEST(acl_advice, principals_that_no_client_has) {
    for (const char* each : {"alice", "Group:ops", "User:", "User:app*", "User: a", "User:a;User:b",
                             "User:CN=a, O=b", "User:CN = a", "User:/O=b/CN=a"}) {
        EXPECT_NE(advice_on_principal(each), "") << each;
    }
    for (const char* each : {"User:*", "User:Jane Doe", "User:CN=a b,O=b", "User:CN=*.shop,O=b",
                             R"(User:CN=a,O=Shop\, Inc.)", R"(User:CN=a\ ,O=b)", "User:dG9rZW4="}) {
        EXPECT_EQ(advice_on_principal(each), "") << each;
    }
}

TEST(acl_advice, names_that_no_resource_has) {
    using enum pattern_type;
    const auto advice = [](resource_type type, pattern_type pattern, std::string_view name) {
        return advice_on_resource(type, pattern, name, acl_operation::all);
    };
    for (const auto type : {resource_type::topic, resource_type::group}) {
        EXPECT_TRUE(advice(type, prefixed, "*").ends_with("pattern type literal"));
        EXPECT_TRUE(advice(type, literal, "pay*").ends_with("pattern type prefixed"));
        EXPECT_NE(advice(type, literal, "*.log"), "");
        EXPECT_EQ(advice(type, literal, "*"), "");
        EXPECT_EQ(advice(type, prefixed, "pay.v1_a-"), "");
    }
    EXPECT_NE(advice(resource_type::topic, literal, "a,b"), "");
    EXPECT_EQ(advice(resource_type::group, literal, "a,b"), "");
}

TEST(acl_advice, operations_that_the_resource_lacks) {
    const auto on_group = [](acl_operation operation) {
        return advice_on_resource(resource_type::group, pattern_type::literal, "g", operation);
    };
    EXPECT_NE(on_group(acl_operation::write), "");
    EXPECT_EQ(on_group(acl_operation::read), "");
    EXPECT_EQ(on_group(static_cast<acl_operation>(100)), "");
}

}  // namespace
}  // namespace weir::broker::security
