// Goal: only the event sequences that MySQL logs after a failed statement under LOCK TABLES raise
// a doubt. Method: sequences from real servers, with one letter for each event.
#include "connectors/mysql/binlog/statement_maps.hpp"

#include <gtest/gtest.h>

#include "base/text/lists.hpp"

namespace weir::connectors::mysql {
namespace {

// A letter is the map of that table, and x is not wanted. "." is a row event, and "!" the last one
// of its statement. Returns the damaged tables, a slash and the suspected ones.
std::string doubts_after(std::string_view events, bool has_gtid = true) {
    statement_maps maps;
    for (const char each : events) {
        if (each == '.' || each == '!') {
            (void)maps.find_for_rows('t', each == '!');
            continue;
        }
        const table_name name = {"db", std::string(1, each)};
        maps.add(static_cast<std::uint64_t>(each),
                 std::make_shared<const table_interest>(name, each != 'x'));
    }
    const auto doubts = maps.take_doubts(has_gtid);
    const auto table_of = [](const table_name& each) { return each.table; };
    return base::join(doubts.damaged, "", table_of) + "/" +
           base::join(doubts.suspected, "", table_of);
}

TEST(mysql_statement_maps, ended_statements_raise_no_doubt) {
    for (const auto* each : {"", "t!", "t..!t!", "tu.!ut!", "tuu.!", "tut!", "xx!"})
        EXPECT_EQ(doubts_after(each), "/") << each;
}

TEST(mysql_statement_maps, a_statement_without_an_end_names_its_wanted_tables) {
    EXPECT_EQ(doubts_after("t"), "t/");
    EXPECT_EQ(doubts_after("a!txu."), "tu/");
    EXPECT_EQ(doubts_after("tu.tu.!"), "tu/");
    EXPECT_EQ(doubts_after("tt."), "t/");
    EXPECT_EQ(doubts_after("t!t", false), "/t");
}

TEST(mysql_statement_maps, repeated_maps_name_their_wanted_tables) {
    EXPECT_EQ(doubts_after("tt!"), "/t");
    EXPECT_EQ(doubts_after("a!tuutuutuu.!"), "/tu");
}

}  // namespace
}  // namespace weir::connectors::mysql
