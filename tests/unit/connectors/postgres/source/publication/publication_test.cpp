// Goal: Weir adds what it captures to a publication, takes out what it added, and leaves alone what
// others made. Method: tables of situations.
#include "connectors/postgres/source/publication/publication_plan.hpp"
#include "connectors/postgres/source/publication/topic_naming.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir::connectors::postgres {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class plan_of_publication : public testing::Test {
  protected:
    plan_of_publication() {
        settings_ = {.name = "p", .is_named_by_slot = false};
        tables_ = {table(1, "a"), table(2, "B")};
    }
    static table_facts table(oid id, const std::string& name) {
        table_facts out;
        out.of = {.id = id, .schema = "public", .table = name, .columns = {}};
        out.owned = true;
        out.primary_key = {"id"};
        return out;
    }
    void find_it() {
        found_.emplace();
        found_->name = "p";
        found_->owned = true;
    }
    publication_plan plan() const {
        return plan_publication(settings_, {.captured = tables_,
                                            .found = found_,
                                            .listed = listed_,
                                            .added = added_,
                                            .known = known_});
    }

    publication_settings settings_;
    std::vector<table_facts> tables_;
    std::optional<publication_facts> found_;
    published_list listed_;
    std::vector<oid> added_;
    std::vector<known_table> known_;
};

TEST_F(plan_of_publication, leaves_tables_and_options_that_another_slot_may_need) {
    find_it();
    settings_.name = "p";
    settings_.slot = "mine";
    settings_.is_named_by_slot = false;
    settings_.via_partition_root = true;
    tables_.clear();
    found_->is_weirs = true;
    found_->members = added_ = {7};
    found_->slots = {"mine", "other"};
    listed_.tables = {{.id = 7, .schema = "public", .name = "former"}};
    EXPECT_TRUE(plan().statements.empty());
    EXPECT_EQ(plan().added, added_);
    found_->slots = {"mine"};
    EXPECT_EQ(plan().statements.size(), 2U);
}

TEST(topic_naming, finds_the_tables_whose_topics_change_or_return) {
    table_facts orders;
    orders.of = {.schema = "public", .table = "orders"};
    known_tables known = {.tables = {{.name = "public.orders"}}};
    event_options events = {.prefix = "a"};
    EXPECT_TRUE(find_moved(known, {&orders}, events).empty());
    known.namings = namings_with(events, &known);
    events.topic = "a.public.{table}";
    EXPECT_TRUE(find_moved(known, {&orders}, events).empty());
    events = {.prefix = "b"};
    EXPECT_EQ(find_moved(known, {&orders}, events).at(0).former_topic, "a.public.orders");
    EXPECT_FALSE(find_moved(known, {&orders}, events).at(0).returns);
    known.namings = namings_with(events, &known);
    EXPECT_TRUE(find_moved(known, {&orders}, {.prefix = "a"}).at(0).returns);
}

TEST_F(plan_of_publication, makes_one_of_the_captured_tables) {
    EXPECT_THAT(plan().statements,
                ElementsAre(R"(CREATE PUBLICATION "p" FOR TABLE "public"."B", "public"."a")",
                            R"(COMMENT ON PUBLICATION "p" IS 'made by Weir')"));
    EXPECT_THAT(plan().added, ElementsAre(2, 1));
    tables_[1].owned = false;
    EXPECT_THAT(plan().added, ElementsAre(1));  // only the owner can publish the other one
    settings_.mode = publication_mode::existing;
    EXPECT_THAT(plan().statements, IsEmpty());
}

TEST_F(plan_of_publication, adds_what_it_lacks_and_nothing_else) {
    find_it();
    tables_[0].published_since = 700;
    EXPECT_THAT(plan().statements, ElementsAre(R"(ALTER PUBLICATION "p" ADD TABLE "public"."B")"));
    tables_[1].published_since = 1;
    EXPECT_THAT(plan().statements, IsEmpty());
    tables_[1].published_since = 0;
    found_->owned = false;
    EXPECT_THAT(plan().statements, IsEmpty());
}

TEST_F(plan_of_publication, adds_a_partitioned_table_once) {
    find_it();
    tables_ = {table(1, "sales"), table(2, "sales_1"), table(3, "sales_2")};
    tables_[0].kind = 'p';
    tables_[1].root = tables_[2].root = 1;
    EXPECT_THAT(plan().statements,
                ElementsAre(R"(ALTER PUBLICATION "p" ADD TABLE "public"."sales")"));
}

TEST_F(plan_of_publication, takes_nothing_that_breaks_updates) {
    find_it();
    tables_[0].has_children = true;
    tables_[1].primary_key.clear();
    EXPECT_THAT(plan().statements,
                ElementsAre(R"(ALTER PUBLICATION "p" ADD TABLE ONLY "public"."a")"));
    tables_ = {table(1, "sales"), table(2, "sales_1"), table(3, "sales_2")};
    tables_[0].kind = 'p';
    tables_[1].root = tables_[2].root = 1;
    tables_[2].of.identity = replica_identity::nothing;
    EXPECT_THAT(plan().added, ElementsAre(2));
    // Without a key in the root, the next partition would have no identity.
    tables_[0].primary_key.clear();
    tables_[2].of.identity = replica_identity::full;
    EXPECT_THAT(plan().added, ElementsAre(2, 3));
}

TEST_F(plan_of_publication, takes_out_a_table_that_lost_its_identity) {
    find_it();
    tables_ = {table(1, "a")};
    tables_[0].published_since = 700;
    tables_[0].primary_key.clear();
    added_ = found_->members = {1};
    listed_.tables = {{.id = 1, .schema = "public", .name = "a"}};
    known_ = {{.name = "public.a", .id = 1, .since = 700, .shape = {.has_identity = true}}};
    EXPECT_THAT(plan().statements, ElementsAre(R"(ALTER PUBLICATION "p" DROP TABLE "public"."a")"));
    known_[0].shape = {};  // published like this by an earlier release
    EXPECT_THAT(plan().statements, IsEmpty());
}

TEST_F(plan_of_publication, takes_out_only_what_weir_added) {
    find_it();
    tables_ = {table(1, "a")};
    tables_[0].published_since = 700;
    found_->members = {1, 2, 3};
    listed_.tables = {{.id = 2, .schema = "public", .name = "ours"},
                      {.id = 3, .schema = "public", .name = "theirs"}};
    EXPECT_THAT(plan().statements, IsEmpty());
    added_ = {1, 2, 9};
    EXPECT_THAT(plan().statements,
                ElementsAre(R"(ALTER PUBLICATION "p" DROP TABLE "public"."ours")"));
    EXPECT_THAT(plan().added, ElementsAre(1));
}

TEST_F(plan_of_publication, sets_the_option_of_its_own_alone) {
    find_it();
    for (auto& each : tables_)
        each.published_since = 700;
    found_->via_root = true;
    EXPECT_THAT(plan().statements, IsEmpty());
    found_->is_weirs = true;
    EXPECT_THAT(plan().statements,
                ElementsAre(R"(ALTER PUBLICATION "p" SET (publish_via_partition_root = false))"));
    found_->is_weirs = false;
    settings_.is_named_by_slot = true;
    EXPECT_THAT(plan().statements, testing::SizeIs(1));
    settings_.mode = publication_mode::existing;
    EXPECT_THAT(plan().statements, IsEmpty());
}

}  // namespace
}  // namespace weir::connectors::postgres
