// Goal: the databases whose grants the source tests stand for all that a pattern may match.
// Method: patterns as users of Weir and of Debezium write them.
#include "connectors/mysql/source/pattern_scope.hpp"

#include <gtest/gtest.h>

namespace weir::connectors::mysql {
namespace {

using pattern_language = connect::cdc::name_pattern::language;

std::string scope_of(const std::string& text, pattern_language language, bool of_schema = false) {
    std::string out;
    for (const auto& each :
         sample_tables({*connect::cdc::name_pattern::compile(text, language), of_schema}, "X"))
        out += (out.empty() ? "" : " ") + each.database + "." + each.table;
    return out;
}

TEST(mysql_pattern_scope, a_star_may_match_nothing) {
    constexpr auto glob = pattern_language::dotted_glob;
    EXPECT_EQ(scope_of("shop.orders", glob), "shop.orders");
    EXPECT_EQ(scope_of("shop*.*", glob), "shopX.X shop.X");
    EXPECT_EQ(scope_of("*.orders", glob), "X.orders");
    EXPECT_EQ(scope_of("s*p*.*", glob), "X.X");
    EXPECT_EQ(scope_of("shop?.*", glob), "X.X");
}

TEST(mysql_pattern_scope, a_database_must_pass_both_lists) {
    connect::cdc::table_filter filter;
    const auto add = [&](const std::string& text, bool of_schema, bool exclude) {
        filter.add(
            {*connect::cdc::name_pattern::compile(text, pattern_language::regular_expression),
             of_schema, exclude});
    };
    EXPECT_TRUE(may_match_database(filter, "logs"));
    add("logs", true, true);
    add(".*\\.ord.*", false, false);
    EXPECT_FALSE(may_match_database(filter, "logs"));
    EXPECT_TRUE(may_match_database(filter, "stock"));
    add("shop|crm", true, false);
    EXPECT_FALSE(may_match_database(filter, "stock"));
    EXPECT_TRUE(may_match_database(filter, "CRM"));
    EXPECT_TRUE(may_match_database(filter, "my.db"));
    add("tenant_.*", true, false);
    add("tenant_0\\..*", false, true);
    EXPECT_TRUE(may_match_database(filter, "tenant_1"));
    EXPECT_FALSE(may_match_database(filter, "tenant_0"));
    EXPECT_FALSE(may_match_database(filter, "stock"));
}

TEST(mysql_pattern_scope, an_expression_for_databases_has_no_table) {
    constexpr auto expression = pattern_language::regular_expression;
    EXPECT_EQ(scope_of("shop", expression, true), "shop.X");
    EXPECT_EQ(scope_of("shop.*", expression, true), "shopX.X shop.X");
    EXPECT_EQ(scope_of("shop.eu", expression, true), "X.X");
    EXPECT_EQ(scope_of("shop|crm", expression, true), "shop.X crm.X");
}

TEST(mysql_pattern_scope, an_expression_for_tables_is_split_at_the_dot_between_the_names) {
    constexpr auto expression = pattern_language::regular_expression;
    EXPECT_EQ(scope_of("shop.orders", expression), "shop.orders");
    EXPECT_EQ(scope_of("orders", expression), "orders.X");
    EXPECT_EQ(scope_of("shop\\.orders", expression), "shop.orders");
    EXPECT_EQ(scope_of("shop..*", expression), "shop.X");
    EXPECT_EQ(scope_of("shop\\.(a|b)", expression), "shop.a shop.b");
    EXPECT_EQ(scope_of("tenant_.*\\..*", expression), "tenant_X.X tenant_.X");
    EXPECT_EQ(scope_of("tenant_.*.orders", expression), "tenant_X.orders tenant_.orders");
    EXPECT_EQ(scope_of("shop.*", expression), "shopX.X shop.X");
    EXPECT_EQ(scope_of("shop.orders|crm.people", expression), "shop.orders crm.people");
    EXPECT_EQ(scope_of("^shop\\.orders$", expression), "shop.orders");
    EXPECT_EQ(scope_of("shop\\.a\\$", expression), "shop.X");
    EXPECT_EQ(scope_of("(shop|crm)\\.orders", expression), "shop.orders crm.orders");
    EXPECT_EQ(scope_of("shop_(eu|us)[.].*", expression), "shop_eu.X shop_us.X");
    EXPECT_EQ(scope_of("shop(_eu)*\\.orders", expression), "X.orders");
    EXPECT_EQ(scope_of("(shop\\.a|crm\\.b)", expression), "shop.a crm.b");
    EXPECT_EQ(scope_of("^(?:shop\\.a|crm\\.b)$", expression), "shop.a crm.b");
    EXPECT_EQ(scope_of("my\\-db\\..*", expression), "my-db.X");
}

TEST(mysql_pattern_scope, only_a_name_before_a_final_wildcard_is_a_prefix) {
    const auto prefix_of = [](const char* text, pattern_language language) {
        return database_prefix({*connect::cdc::name_pattern::compile(text, language)});
    };
    EXPECT_EQ(prefix_of("shop.*", pattern_language::regular_expression), "shop");
    EXPECT_EQ(prefix_of("shop\\..*", pattern_language::regular_expression), "");
    EXPECT_EQ(prefix_of("shop.*", pattern_language::dotted_glob), "");
}

}  // namespace
}  // namespace weir::connectors::mysql
