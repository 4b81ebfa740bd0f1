// Goal: a sink's verify() learns what a table has, and which of its cells cannot be compared.
// Method: texts of SHOW CREATE TABLE in the forms of both servers, and small definitions.
#include <gtest/gtest.h>

#include "connectors/mysql/values/relation_of.hpp"
#include "connectors/mysql/verify/create_text.hpp"
#include "connectors/mysql/verify/table_outline.hpp"

namespace weir::connectors::mysql::verify {
namespace {

TEST(create_text, reads_counters_defaults_indexes_and_foreign_keys) {
    constexpr auto text = R"sql(CREATE TABLE `t` (
      `id` int(11) NOT NULL AUTO_INCREMENT COMMENT 'default, update)',
      `a` varchar(9) DEFAULT 'x,y',
      `b` datetime(3) DEFAULT current_timestamp(3) ON UPDATE current_timestamp(3),
      `c` text DEFAULT (concat('a', 'b')),
      PRIMARY KEY (`id`),
      UNIQUE KEY `both` (`b`,`a` DESC),
      UNIQUE KEY `start` (`c`(10),`a` DESC),
      KEY `lowered` ((lower(`a`))),
      CONSTRAINT `up` FOREIGN KEY (`a`) REFERENCES `p` (`k`) ON DELETE SET NULL
    ) ENGINE=InnoDB AUTO_INCREMENT=42 DEFAULT CHARSET=utf8mb4)sql";
    const table_definition table = {.columns = {{.name = "id"},
                                                {.name = "a", .initial = "x,y"},
                                                {.name = "b", .kind = column_kind::datetime},
                                                {.name = "c"}}};
    const auto read = read_create_text(token_reader(text, 0, "shop"), table);
    const auto columns = read["columns"].items();
    ASSERT_EQ(columns.size(), 4U);
    EXPECT_EQ(columns[0]["next_value"].string(), "42");
    EXPECT_EQ(columns[1]["default"].string(), "x,y");
    EXPECT_TRUE(columns[2]["defaults_to_now"].is_true());
    EXPECT_TRUE(columns[3]["expression"].is_string());
    ASSERT_EQ(read["indexes"].items().size(), 2U);
    EXPECT_EQ(read["indexes"].items()[1]["columns"].dump(), R"(["b","a"])");
    ASSERT_EQ(read["foreign_keys"].items().size(), 1U);
    EXPECT_EQ(read["foreign_keys"].items()[0]["schema"].string(), "shop");
    EXPECT_EQ(read["foreign_keys"].items()[0]["on_delete"].string(), "SET NULL");
    ASSERT_EQ(read["remarks"].items().size(), 3U);
    EXPECT_TRUE(read["remarks"].items()[0].string().contains("time zone"));
    ASSERT_EQ(read["prefix_indexes"].items().size(), 1U);
    const auto& prefixed = read["prefix_indexes"].items()[0];
    EXPECT_EQ(prefixed["name"].string(), "start");
    EXPECT_TRUE(prefixed["is_unique"].is_true());
    EXPECT_EQ(prefixed["columns"].dump(), R"(["c","a"])");
    EXPECT_EQ(prefixed["lengths"].dump(), R"({"c":10})");
}

TEST(table_outline, names_the_columns_that_another_format_reshapes) {
    const table_definition table = {
        .columns = {{"id", column_kind::integer, 4}, {"span", column_kind::time}}, .key = {0}};
    for (const auto format : {cdc::event_format::exact, cdc::event_format::debezium}) {
        const cdc::event_options events = {.prefix = "a", .format = format};
        const auto outline = outline_table(relation_of({"s", "t"}, table, format), table, {events});
        const bool is_exact = format == cdc::event_format::exact;
        EXPECT_EQ(outline.cells.size(), is_exact ? 2U : 1U);
        EXPECT_EQ(outline.description["uncompared"].items().empty(), is_exact);
        EXPECT_TRUE(outline.description["has_key"].is_true());
    }
}

TEST(table_outline, truncates_by_characters_and_keeps_null_apart_from_empty_text) {
    const cell_rule rule = {.characters_max = 2};
    EXPECT_EQ(rule.shown({cdc::cell::kind::text, "äöü"}), "äö");
    EXPECT_NE(rule.shown({cdc::cell::kind::text, {}}).data(), nullptr);
    EXPECT_EQ(rule.shown({}).data(), nullptr);
}

}  // namespace
}  // namespace weir::connectors::mysql::verify
