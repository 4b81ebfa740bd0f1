// Goal: messages of pgoutput are decoded as the manual says, damaged ones are refused, and a row
// has the columns and the key of its own time.
// Method: bytes made by hand, and those that a Postgres 15 sent.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "connectors/postgres/source/pgoutput/decoder.hpp"
#include "connectors/postgres/source/pgoutput/relation_cache.hpp"
#include "tests/unit/connectors/postgres/source/recorded_stream.hpp"

namespace weir::connectors::postgres::pgoutput {
namespace {

using namespace std::string_view_literals;

template <class Wanted>
Wanted decoded(decoder& by, std::string_view bytes, bool in_stream = false) {
    auto what = by.decode(bytes, in_stream);
    EXPECT_TRUE(what.has_value()) << what.error();
    return std::get<Wanted>(*what);
}

TEST(pgoutput, begin_and_commit_have_their_places_and_time) {
    decoder by;
    const auto began = decoded<begin>(by,
                                      "B\0\0\0\0\x01\x92\xd7\xc8\0\x03\x04\x88\xc5\x83\x2d\xa8"
                                      "\0\0\x02\xdb"sv);
    EXPECT_EQ(to_text(began.commit), "0/192D7C8");
    EXPECT_EQ(began.transaction, 0x2dbU);
    EXPECT_EQ(began.committed_us, 946'684'800'000'000 + 0x30488c5832da8);
    const auto ended = decoded<commit>(by,
                                       "C\0\0\0\0\0\x01\x92\xd7\xc8\0\0\0\0\x01\x92\xd7\xf8"
                                       "\0\0\0\0\0\0\0\0"sv);
    EXPECT_EQ(to_text(ended.at), "0/192D7C8");
    EXPECT_EQ(to_text(ended.end), "0/192D7F8");
}

TEST(pgoutput, rows_have_nulls_unchanged_values_texts_and_bytes) {
    decoder by;
    const auto made = decoded<change>(by,
                                      "I\0\0\0\x07N\0\x04nut\0\0\0\x01"
                                      "1b\0\0\0\x02\0\x01"sv);
    EXPECT_EQ(made.op, operation::create);
    EXPECT_EQ(made.relation, 7U);
    ASSERT_EQ(made.after.size(), 4U);
    EXPECT_EQ(made.after[0].is, cell::kind::null);
    EXPECT_EQ(made.after[1].is, cell::kind::unchanged);
    EXPECT_EQ(made.after[2].data, "1");
    EXPECT_EQ(made.after[3].is, cell::kind::binary);
    EXPECT_EQ(made.after[3].data, "\0\x01"sv);
}

TEST(pgoutput, updates_have_the_row_before_as_far_as_it_is_known) {
    decoder by;
    EXPECT_EQ(decoded<change>(by, "U\0\0\0\x07N\0\x01n"sv).has_before, before_image::none);
    EXPECT_EQ(decoded<change>(by, "U\0\0\0\x07K\0\x01nN\0\x01n"sv).has_before,
              before_image::key_only);
    const auto whole = decoded<change>(by, "U\0\0\0\x07O\0\x01t\0\0\0\x01oN\0\x01t\0\0\0\x01n"sv);
    EXPECT_EQ(whole.has_before, before_image::whole);
    EXPECT_EQ(whole.before[0].data, "o");
    EXPECT_EQ(whole.after[0].data, "n");
    EXPECT_EQ(decoded<change>(by, "D\0\0\0\x07K\0\x01n"sv).op, operation::remove);
}

TEST(pgoutput, messages_in_a_stream_have_the_part_before) {
    decoder by;
    const auto bytes = "I\0\0\0\x63\0\0\0\x07N\0\x01n"sv;
    EXPECT_EQ(part_of(bytes), 0x63U);
    EXPECT_EQ(decoded<change>(by, bytes, true).relation, 7U);
    EXPECT_EQ(decoded<stream_start>(by, "S\0\0\0\x63\x01"sv).transaction, 0x63U);
    EXPECT_EQ(decoded<stream_abort>(by, "A\0\0\0\x63\0\0\0\x64"sv).part, 0x64U);
}

TEST(pgoutput, a_message_that_was_cut_anywhere_is_refused) {
    decoder by;
    for (const auto& each : recorded_stream("protocol_1.txt")) {
        EXPECT_TRUE(by.decode(each.bytes, false)) << each.bytes[0];
        const auto ends = each.bytes[0] == 'I' ? std::size_t{12} : each.bytes.size();
        for (std::size_t size = 0; size < std::min(ends, each.bytes.size()); ++size)
            EXPECT_FALSE(by.decode(each.bytes.substr(0, size), false)) << each.bytes[0] << size;
    }
}

TEST(pgoutput, counts_beyond_the_message_are_refused_without_memory) {
    decoder by;
    EXPECT_FALSE(by.decode("I\0\0\0\x07N\xff\xff"sv, false));
    EXPECT_FALSE(by.decode("T\xff\xff\xff\xff\0"sv, false));
    EXPECT_FALSE(by.decode("I\0\0\0\x07N\0\x01t\xff\xff\xff\xff"sv, false));
    EXPECT_FALSE(by.decode("R\0\0\0\x07p\0t\0d\xff\xff"sv, false));
    EXPECT_FALSE(by.decode("", false));
    EXPECT_FALSE(by.decode("?"sv, false));
}

relation_message table(const std::vector<relation_column>& columns, char identity = 'd') {
    return {.id = 5, .schema = "public", .table = "t", .identity = identity, .columns = columns};
}

TEST(relation_cache, the_same_again_is_the_same_version) {
    relation_cache cache;
    const std::vector<relation_column> columns = {{true, "id", 23, -1}, {false, "a", 25, -1}};
    const auto& first = cache.update(table(columns), {});
    cache.forget();
    EXPECT_EQ(cache.find(5), nullptr);
    EXPECT_EQ(&cache.update(table(columns), {}), &first);
    EXPECT_EQ(cache.find(5), &first);
    EXPECT_TRUE(first.columns[0].in_key);
}

TEST(relation_cache, another_column_is_another_version_and_the_one_before_stays) {
    relation_cache cache;
    const std::vector<relation_column> columns = {{true, "id", 23, -1}};
    const std::vector<relation_column> more = {{true, "id", 23, -1}, {false, "b", 25, -1}};
    const auto& first = cache.update(table(columns), {});
    const auto& second = cache.update(table(more), {});
    EXPECT_NE(first.version, second.version);
    EXPECT_EQ(first.columns.size(), 1U);
    EXPECT_EQ(cache.find(5), &second);
}

relation catalogue_table(const std::vector<std::pair<std::string, oid>>& columns) {
    relation out;
    for (const auto& [name, type] : columns)
        out.columns.push_back({.name = name, .type = type, .not_null = true});
    return out;
}

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(relation_cache, a_whole_identity_takes_the_primary_key_of_the_catalogue) {
    relation_cache cache;
    const std::vector<relation_column> columns = {{true, "id", 23, -1}, {true, "a", 25, -1}};
    const std::string key[] = {"id"};
    const auto& first = cache.update(table(columns, 'f'), {.primary_key = key});
    EXPECT_TRUE(first.columns[0].in_key);
    EXPECT_FALSE(first.columns[1].in_key);
    // The catalogue is ahead of the row: the key is that of the version before.
    const std::string renamed[] = {"number"};
    const std::vector<relation_column> more = {
        {true, "id", 23, -1}, {true, "a", 25, -1}, {true, "b", 25, -1}};
    const auto& second = cache.update(table(more, 'f'), {.primary_key = renamed});
    EXPECT_TRUE(second.columns[0].in_key);
    EXPECT_FALSE(second.columns[2].in_key);
    EXPECT_THAT(second.key, ElementsAre(0));
}

TEST(relation_cache, a_key_has_the_order_of_its_index) {
    const std::vector<relation_column> columns = {{true, "id", 23, -1}, {true, "tenant", 23, -1}};
    const std::string key[] = {"tenant", "id"};
    relation_cache cache;
    EXPECT_THAT(cache.update(table(columns), {.primary_key = key}).key, ElementsAre(1, 0));
    // The table is gone meanwhile: as it was.
    cache.forget();
    EXPECT_THAT(cache.update(table(columns), {}).key, ElementsAre(1, 0));
    EXPECT_THAT(relation_cache().update(table(columns), {}).key, ElementsAre(0, 1));
    EXPECT_THAT(relation_cache().update(table(columns, 'i'), {.identity_key = key}).key,
                ElementsAre(1, 0));
}

TEST(relation_cache, rows_from_before_a_rename_have_the_same_key) {
    const auto live =
        catalogue_table({{"number", 23}, {"a", 25}, {"city", 25}, {"zone", 25}, {"more", 16}});
    const std::string key[] = {"zone", "number"};
    const std::vector<relation_column> columns = {
        {true, "id", 23, -1}, {true, "a", 25, -1}, {true, "town", 25, -1}, {true, "zip", 25, -1}};
    for (const char identity : {'f', 'n'}) {
        const auto of =
            relation_cache().update(table(columns, identity), {.table = &live, .primary_key = key});
        EXPECT_THAT(of.key, ElementsAre(3, 0)) << identity;
        EXPECT_TRUE(of.columns[3].not_null);
    }
}

TEST(relation_cache, what_was_dropped_is_not_taken_for_a_rename) {
    const auto live = catalogue_table({{"a", 25}, {"number", 23}});
    const std::string key[] = {"number"};
    const std::vector<relation_column> columns = {
        {true, "a", 25, -1}, {true, "gone", 23, -1}, {true, "id", 23, -1}};
    EXPECT_THAT(
        relation_cache().update(table(columns, 'f'), {.table = &live, .primary_key = key}).key,
        IsEmpty());
}

TEST(relation_cache, a_unique_index_is_the_key_of_a_table_without_another) {
    const std::string code[] = {"code"};
    const std::vector<relation_column> columns = {{false, "id", 23, -1}, {false, "code", 23, -1}};
    for (const char identity : {'d', 'f', 'n'}) {
        const auto of = relation_cache().update(table(columns, identity), {.unique_key = code});
        EXPECT_THAT(of.key, ElementsAre(1)) << identity;
        EXPECT_FALSE(of.columns[1].in_key);
    }
}

}  // namespace
}  // namespace weir::connectors::postgres::pgoutput
