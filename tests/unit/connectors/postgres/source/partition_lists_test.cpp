// Goal: a list of partitions counts only once the stream has reached the survey that changed it.
// Method: hand-made surveys of one partitioned table.
#include "connectors/postgres/source/partition_lists.hpp"

#include <gtest/gtest.h>

namespace weir::connectors::postgres {
namespace {

class surveyed_partitions : public testing::Test {
  protected:
    surveyed_partitions() {
        survey_.tables.resize(2);
        survey_.tables[0].of = {.id = 1, .schema = "public", .table = "p"};
        survey_.tables[0].kind = 'p';
        partition().of = {.id = 2, .schema = "public", .table = "p1"};
        partition().kind = 'r';
        partition().ancestors = {{.id = 1}};
        partition().links = {700};
    }

    table_facts& partition() { return survey_.tables[1]; }
    bool survey_at(std::uint64_t position) {
        survey_.server.now = {position};
        return lists_.follow(survey_, {.topic = "{table}"});
    }
    std::string described(std::string_view member) const {
        auto all = base::json::value::object();
        lists_.describe(all);
        return all[member].dump();
    }

    surveyed_tables survey_;
    partition_lists lists_;
};

TEST_F(surveyed_partitions, are_unsettled_until_the_stream_reaches_the_change) {
    EXPECT_TRUE(survey_at(10));
    EXPECT_EQ(described("partitions"), R"({"p":["p1"]})");
    EXPECT_FALSE(survey_at(20));
    EXPECT_FALSE(lists_.reach({9}));
    EXPECT_EQ(described("unsettled"), R"(["p"])");
    EXPECT_TRUE(lists_.reach({10}));
    EXPECT_EQ(described("unsettled"), "[]");

    partition().links = {701};
    EXPECT_TRUE(survey_at(30));
    EXPECT_FALSE(lists_.reach({29}));
    EXPECT_FALSE(survey_at(5));  // of another server
    EXPECT_TRUE(lists_.reach({5}));
}

TEST_F(surveyed_partitions, are_not_listed_if_one_is_missing) {
    partition().captured = false;
    survey_at(10);
    EXPECT_EQ(described("partitions"), R"({"p":[]})");
    partition().captured = partition().ancestors[0].has_foreign_partition = true;
    survey_at(20);
    EXPECT_EQ(described("partitions"), R"({"p":[]})");
}

}  // namespace
}  // namespace weir::connectors::postgres
