// Goal: a column rule keeps applying to its column, whatever the column and its table are called.
// Method: definitions by hand, in the order in which surveys and the stream would see them.
#include "connectors/postgres/source/publication/column_memory.hpp"

#include <gtest/gtest.h>

#include "connectors/postgres/source/slot/position.hpp"

namespace weir::connectors::postgres {
namespace {

class followed_columns : public testing::Test {
  protected:
    followed_columns() { use_rule("public.users.email"); }

    // Restarts with another rule, from the stored position.
    void use_rule(const std::string& pattern) {
        rules_.excluded = {*name_pattern::compile(pattern, name_pattern::language::glob)};
        stored_position stored;
        if (memory_) (void)take_position(columns_partition, offset_of(memory_->state()), stored);
        memory_.emplace(rules_, stored.columns);
    }
    static table_facts table(oid id, const std::string& name, const std::string& second) {
        table_facts out;
        out.of = {.id = id, .schema = "public", .table = name, .columns = {}};
        out.of.columns = {{.name = "id", .number = 1}, {.name = second, .number = 2}};
        return out;
    }
    static table_facts partition(oid id, const std::string& second) {
        auto out = table(id, "users_" + std::to_string(id), second);
        out.root = 1;
        out.ancestors = {{1, "public", "users", {{"id", 1}, {second, 5}}}};
        return out;
    }
    std::string hidden_in(const relation& of) const {
        std::string out;
        for (const auto& each : of.columns)
            out += rules_.captures(of, each) ? "" : each.name;
        return out;
    }
    std::string hidden(table_facts facts) {
        memory_->follow(facts);
        return hidden_in(facts.of);
    }
    // As the stream describes a table whose columns the catalog cannot identify.
    std::string hidden_in_stream(table_facts facts) {
        for (auto& each : facts.of.columns)
            each.number = 0;
        memory_->follow_streamed(facts.of, nullptr);
        return hidden_in(facts.of);
    }

    column_rules rules_;
    std::optional<column_memory> memory_;
};

TEST_F(followed_columns, stay_hidden_after_renames_and_restarts_until_the_rule_is_removed) {
    EXPECT_EQ(hidden(table(1, "users", "email")), "email");
    use_rule("public.users.email");
    EXPECT_FALSE(memory_->has_changed());
    EXPECT_EQ(hidden(table(1, "people", "mail")), "mail");
    EXPECT_EQ(hidden(table(2, "other", "email")), "");
    use_rule("public.users.ssn");
    EXPECT_EQ(hidden(table(1, "people", "mail")), "");
    EXPECT_TRUE(memory_->state().names.empty());
}

TEST_F(followed_columns, stay_hidden_in_new_and_detached_partitions) {
    EXPECT_EQ(hidden(partition(2, "email")), "email");
    EXPECT_EQ(hidden(partition(3, "mail")), "mail");
    EXPECT_EQ(hidden(table(2, "archive", "address")), "address");
}

TEST_F(followed_columns, of_one_partition_are_hidden_in_all_if_they_share_a_topic) {
    use_rule("public.users_3.email");
    std::vector tables = {partition(2, "email"), partition(3, "email")};
    memory_->follow_all(tables, false);
    EXPECT_EQ(hidden_in(tables[0].of), "");
    memory_->follow_all(tables, true);
    EXPECT_EQ(hidden_in(tables[0].of), "email");
}

TEST_F(followed_columns, are_hidden_in_the_stream_of_a_dropped_table) {
    EXPECT_EQ(hidden(table(1, "users", "email")), "email");
    memory_->note_dropped({}, {});
    EXPECT_EQ(hidden_in_stream(table(1, "people", "email")), "email");
    EXPECT_EQ(hidden_in_stream(table(7, "users_7", "email")), "email");
    EXPECT_EQ(hidden_in_stream(table(1, "users", "mail")), "idmail") << "either may be it";
    memory_->forget_dropped();
    EXPECT_TRUE(memory_->state().names.empty());
}

}  // namespace
}  // namespace weir::connectors::postgres
