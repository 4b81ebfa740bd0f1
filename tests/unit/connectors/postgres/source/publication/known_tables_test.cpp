// Goal: rows are owed of a table exactly when some of its changes may not have been in the stream,
// and never of a table that was streamed from its first row on. Method: tables of situations.
#include "connectors/postgres/source/publication/known_tables.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir::connectors::postgres {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

class owed_rows : public testing::Test {
  protected:
    owed_rows() {
        for (const auto* name : {"a", "b", "c"})
            add(name, static_cast<oid>(101 + all_.size()));
        now_ = {.tables = {}, .listed_at = 900, .filter = "f", .added = {}};
        history_.known = {
            .tables = {{"public.a", 101, 700}}, .listed_at = 800, .filter = "f", .added = {}};
        history_.wants_rows = true;
    }
    table_facts& add(const std::string& name, oid id) {
        table_facts each;
        each.of.id = id;
        each.of.schema = "public";
        each.of.table = name;
        each.can_select = true;
        each.published_since = 700;
        each.made_by = 600;
        return all_.emplace_back(std::move(each));
    }
    table_facts& a() { return all_[0]; }
    owed_tables find(bool via_root = false) const {
        return find_owed(all_, via_root, now_, history_);
    }
    static std::vector<std::string> names(const backfill_state& of) {
        std::vector<std::string> out;
        out.reserve(of.tables.size());
        for (const auto& each : of.tables)
            out.push_back(each.name);
        return out;
    }
    // Only table a is there.
    std::vector<std::string> owed_of_a() {
        all_.resize(1);
        return names(find().to_read);
    }

    std::vector<table_facts> all_;
    known_tables now_;
    capture_history history_;
};

TEST_F(owed_rows, are_read_behind_those_that_a_run_before_was_reading) {
    history_.left.tables = {{"public", "c", {"7"}}};
    const auto got = find();
    EXPECT_THAT(names(got.to_read), ElementsAre("c", "b"));
    EXPECT_THAT(got.to_read.tables[0].after, ElementsAre("7"));
    EXPECT_THAT(got.known.tables, SizeIs(3));
    EXPECT_EQ(got.known.listed_at, 900U);
}

TEST_F(owed_rows, need_a_reset_only_if_the_publication_may_have_left_out_deletes) {
    all_.resize(1);
    a().versions = {{.name = "id", .number = 1}};
    const auto needs_reset = [&](std::uint32_t since, const std::string& filter = "") {
        a().published_since = since;
        a().published_filter = filter;
        const auto got = find();
        history_.known = got.known;
        return got.unrepaired.contains("public.a");
    };
    EXPECT_FALSE(needs_reset(700));
    EXPECT_FALSE(needs_reset(0));
    EXPECT_FALSE(needs_reset(0));
    EXPECT_TRUE(needs_reset(710));
    EXPECT_TRUE(needs_reset(720));
    EXPECT_TRUE(needs_reset(730, "id > 2"));
    EXPECT_TRUE(needs_reset(740, "id > 3"));
    EXPECT_FALSE(needs_reset(750));
    a().has_column_list = true;
    EXPECT_FALSE(needs_reset(760));
    EXPECT_TRUE(needs_reset(765));
    a().has_column_list = false;
    EXPECT_FALSE(needs_reset(770));
    // A table that was empty when it appeared is published later.
    history_.known->tables.clear();
    EXPECT_FALSE(needs_reset(0));
    a().bytes = 8192;
    EXPECT_FALSE(needs_reset(0));
    EXPECT_FALSE(needs_reset(780));
    // It is created again.
    a().of.id = 200;
    a().bytes = 0;
    EXPECT_FALSE(needs_reset(0));
    EXPECT_TRUE(needs_reset(790));
}

TEST_F(owed_rows, replace_the_topic_only_if_it_may_have_other_rows) {
    all_.resize(1);
    history_.truncates = true;
    history_.owed = {"public.a"};
    EXPECT_THAT(find().whole, ElementsAre("public.a"));
    EXPECT_THAT(find().stale, IsEmpty());
    a().published_since = 850;
    EXPECT_THAT(find().stale, ElementsAre("public.a"));
}

TEST_F(owed_rows, are_none_where_nobody_wants_them) {
    history_.only = [](auto, auto table) { return table == "c"; };
    EXPECT_THAT(names(find().to_read), ElementsAre("c"));
    EXPECT_THAT(find().known.tables, SizeIs(3));
    history_.wants_rows = false;
    EXPECT_THAT(names(find().to_read), IsEmpty());
    EXPECT_THAT(find().known.tables, SizeIs(3));
}

TEST_F(owed_rows, stay_owed_where_the_server_cannot_give_them) {
    history_.can_read = false;
    const auto got = find();
    EXPECT_THAT(names(got.to_read), IsEmpty());
    EXPECT_THAT(got.known.tables, SizeIs(1));
    EXPECT_THAT(got.unread, ElementsAre("public.b", "public.c"));
    // At the first stream a snapshot has them all.
    history_.known.reset();
    EXPECT_THAT(find().unread, IsEmpty());
}

TEST_F(owed_rows, are_those_of_a_table_that_is_another_or_was_published_again) {
    EXPECT_THAT(owed_of_a(), IsEmpty());
    a().of.id = 500;  // dropped and made again
    EXPECT_THAT(owed_of_a(), ElementsAre("a"));
    a().of.id = 101;
    a().published_since = 850;  // taken out of the publication, and added again
    EXPECT_THAT(owed_of_a(), ElementsAre("a"));
    a().published_since = 0;  // taken out: it will be another transaction when it comes again
    EXPECT_THAT(owed_of_a(), IsEmpty());
    EXPECT_EQ(find().known.tables[0].since, 0U);
    a().published_since = 700;
    a().of.table = "other";  // renamed: nobody has read a topic of that name
    EXPECT_THAT(owed_of_a(), ElementsAre("other"));
}

TEST_F(owed_rows, are_those_of_a_table_whose_rows_changed_without_events) {
    a().of.columns = {{.name = "id", .number = 1}};
    a().of.key = {0};
    a().versions = {{"id", 1, 600}};
    a().versions_file = a().toast = 50;
    a().label_writers = {500, 500};
    all_.resize(1);
    history_.known->tables = list_tables(all_, false).tables;
    const auto original = a();
    const auto add_column = [](table_facts& table, bool has_default) {
        table.of.columns.push_back({.name = "plan", .number = 2});
        table.versions.push_back({"plan", 2, 850, has_default});
    };
    struct situation {
        std::function<void(table_facts&)> change;
        std::string warning;  // empty: the table is not read
    };
    const situation situations[] = {
        {[&](table_facts& table) { add_column(table, false); }, ""},
        {[&](table_facts& table) { add_column(table, true); }, "new column plan"},
        {[](table_facts& table) { table.versions[0].written_by = 850; }, ""},  // SET NOT NULL
        {[](table_facts& table) { table.versions_file = 51; }, ""},            // VACUUM FULL
        {[](table_facts& table) {
             table.versions_file = table.toast = table.versions[0].written_by = 850;
         },
         "rewritten by ALTER TABLE"},
        // VACUUM FULL of a table with a column that was added with a default.
        {[](table_facts& table) { table.versions_file = table.versions[0].written_by = 850; }, ""},
        {[&](table_facts& table) {
             add_column(table, false);
             table.versions_file = 51;
         },
         "rewritten by ALTER TABLE"},
        {[](table_facts& table) { table.label_writers[0] = table.versions[0].written_by = 850; },
         "renamed label"},
        {[](table_facts& table) { table.of.key.clear(); }, "old keys"},
        {[](table_facts& table) { table.of.columns[0].name = "uid"; }, "old keys"},
        {[](table_facts& table) { table.versions_file = table.toast = 51; }, "UNLOGGED"},
        {[](table_facts& table) { table.label_writers.push_back(850); }, ""},
        {[](table_facts& table) { table.label_writers[0] = 850; }, "renamed label"},
        {[](table_facts& table) { table.published_since = 850; }, "not published for a while"}};
    for (const auto& [change, warning] : situations) {
        a() = original;
        change(a());
        for (const bool repairs : {true, false}) {
            history_.repairs = repairs;
            const auto got = find();
            EXPECT_EQ(got.to_read.empty(), warning.empty() || !repairs) << warning;
            const bool lacks_deletes = a().published_since != original.published_since;
            EXPECT_EQ(got.unrepaired.empty(), warning.empty() || (repairs && !lacks_deletes))
                << warning;
            ASSERT_EQ(got.warnings.size(), warning.empty() ? 0U : 1U) << warning;
            EXPECT_THAT(got.warnings, testing::Each(testing::HasSubstr(warning)));
        }
    }
}

TEST_F(owed_rows, are_none_after_a_column_lost_its_name_but_there_is_one_warning) {
    all_.resize(1);
    a().versions_file = 50;
    const std::vector<table_facts::column_version> dropped = {{"x", 1, 600}};
    const std::vector<table_facts::column_version> replaced = {{"x", 1, 600}, {"y", 3, 850}};
    const std::vector<table_facts::column_version> swapped = {{"y", 1, 850}, {"x", 2, 850}};
    for (const auto& columns : {dropped, replaced, swapped}) {
        a().versions = {{"x", 1, 600}, {"y", 2, 600}};
        history_.known->tables = list_tables(all_, false).tables;
        a().versions = columns;
        const auto got = find();
        EXPECT_TRUE(got.to_read.empty());
        EXPECT_THAT(got.warnings, ElementsAre(testing::HasSubstr("dropped or renamed column")));
        history_.known = got.known;
        EXPECT_THAT(find().warnings, IsEmpty());
    }
}

TEST_F(owed_rows, are_none_after_a_change_of_a_key_that_records_do_not_use) {
    history_.known->tables[0].shape.key = 77;
    EXPECT_THAT(owed_of_a(), ElementsAre("a"));
    history_.uses_table_key = [](const relation&) { return false; };
    EXPECT_THAT(owed_of_a(), IsEmpty());
}

TEST_F(owed_rows, come_with_one_lasting_warning_on_postgres_13) {
    all_.resize(1);
    a().published_since = 850;
    history_.can_read = false;
    const auto got = find();
    EXPECT_THAT(got.lasting_warnings, ElementsAre(testing::HasSubstr("upgrade to Postgres 14")));
    EXPECT_THAT(got.warnings, IsEmpty());
    EXPECT_THAT(got.unread, IsEmpty());
}

TEST_F(owed_rows, are_all_after_operations_may_not_have_been_published) {
    history_.known->publication = {.id = 9, .written_by = 700, .operations = 7, .others = 1};
    const std::pair<publication_shape, bool> cases[] = {{{9, 700, 7, 1}, false},
                                                        {{9, 850, 7, 1}, true},    // off and on
                                                        {{9, 850, 7, 2}, false},   // another owner
                                                        {{9, 850, 1, 1}, false},   // still off
                                                        {{8, 850, 7, 1}, false}};  // a handover
    for (const auto& [shape, is_read] : cases) {
        now_.publication = shape;
        EXPECT_EQ(owed_of_a().size(), is_read ? 1U : 0U);
    }
    history_.known->publication.operations = 1;
    now_.publication = {9, 850, 7, 2};
    EXPECT_THAT(owed_of_a(), ElementsAre("a"));
}

TEST_F(owed_rows, come_with_a_warning_if_a_partition_has_left) {
    all_.resize(1);
    history_.known->tables.push_back({"public.a", 102, 700});
    EXPECT_THAT(find().warnings, ElementsAre(testing::HasSubstr("detached or dropped")));
    now_.filter = "another";
    EXPECT_THAT(find().warnings, IsEmpty());
}

TEST_F(owed_rows, of_the_first_release_are_known_by_name) {
    history_.known = {.tables = {{"public.a", 0, 0}, {"public.b", 0, 0}},
                      .listed_at = 0,
                      .filter = "",
                      .added = {}};
    EXPECT_THAT(names(find().to_read), ElementsAre("c"));
    EXPECT_EQ(find().known.tables[0], (known_table{"public.a", 101, 700}));
}

TEST_F(owed_rows, are_none_of_a_table_that_was_streamed_from_its_first_row_on) {
    all_.resize(1);
    auto& made = add("fresh", 300);
    made.made_by = made.published_since = 850;
    made.is_published_whole = true;
    EXPECT_THAT(names(find().to_read), IsEmpty());
    EXPECT_THAT(find().known.tables, SizeIs(2));
    // Made before the tables were listed: it was there, and not captured.
    made.made_by = made.published_since = 799;
    EXPECT_THAT(names(find().to_read), ElementsAre("fresh"));
    made.made_by = made.published_since = 850;
    now_.filter = "another";
    EXPECT_THAT(names(find().to_read), ElementsAre("fresh"));
    now_.filter = "f";
    made.is_published_whole = false;  // published, attached or renamed later
    EXPECT_THAT(names(find().to_read), ElementsAre("fresh"));
    made.is_published_whole = true;
    history_.known->listed_at = 0;  // behind a gap
    EXPECT_THAT(names(find().to_read), ElementsAre("fresh"));
    // Transactions are numbered in a circle.
    history_.known->listed_at = 4'294'967'290U;
    EXPECT_THAT(names(find().to_read), IsEmpty());
}

TEST_F(owed_rows, begin_anew_when_a_table_is_replaced_while_it_is_read) {
    all_.resize(1);
    history_.left.tables = {{"public", "a", {"7"}}};
    EXPECT_THAT(find().to_read.tables[0].after, ElementsAre("7"));
    a().of.id = 500;
    EXPECT_THAT(find().to_read.tables[0].after, IsEmpty());
}

TEST_F(owed_rows, of_a_partition_are_read_under_the_name_of_its_root) {
    all_.clear();
    add("sales", 200).kind = 'p';
    for (const oid id : {201, 202}) {
        auto& part = add("sales_" + std::to_string(id), id);
        part.root = 200;
        part.is_leaf = true;
    }
    history_.known->tables = {{"public.sales", 201, 700}};
    EXPECT_THAT(names(find(true).to_read), ElementsAre("sales_202"));
    const auto roots = roots_of(all_);
    EXPECT_EQ(roots.at("public.sales_202").table, "sales");
    // Where the partitions cannot be read one by one, or none was known, the table is read as one.
    all_[2].can_select = false;
    EXPECT_THAT(names(find(true).to_read), ElementsAre("sales"));
    all_[2].can_select = true;
    history_.known->tables.clear();
    EXPECT_THAT(names(find(true).to_read), ElementsAre("sales"));
    EXPECT_THAT(find(true).known.tables, SizeIs(2));
}

}  // namespace
}  // namespace weir::connectors::postgres
