// Goal: recorded binlogs become the right transactions, from any point of resumption, and
// statements are classified by what they do to rows. Method: golden events; lists of statements.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/compress/crc32.hpp"
#include "base/text/lists.hpp"
#include "connectors/mysql/binlog/constraints.hpp"
#include "tests/unit/connectors/mysql/binlog_rig.hpp"

namespace weir::connectors::mysql {
namespace {

using testing::HasSubstr;

class recorded : public testing::TestWithParam<std::string> {
  protected:
    bool is_mariadb() const { return GetParam() == "mariadb"; }
    std::vector<std::string> expected() const {
        const std::string partial =
            "shop.t has partial rows, because its session had another binlog_row_image than FULL";
        const std::string logged =
            "shop.t was logged as a statement, because its session had another binlog_format than "
            "ROW";
        const auto row = [](const std::string& first) {
            return "|1|255|-1234567.001|1.2345678|1000000001|é|\\x010000|b|p,q|-00:00:01.5|"
                   "2024-02-29 01:02:03.04|2038-01-19 03:14:07.999999+00|{\"a\": [" +
                   first + R"(, 2.5], "long": "0123456789012345678901234567890123456789"})";
        };
        return {"ddl shop.t", "end", "c" + row("1"), "end",   "c|2", "d|2",  "end", "u" + row("7"),
                "end",        "c|4", "end",          partial, "end", logged, "end"};
    }

    std::vector<std::string> events_ = recorded_binlog(GetParam());
};

TEST_P(recorded, binlog_gives_its_committed_rows_also_when_they_spill) {
    for (const std::uint64_t memory : {1U << 20U, 1U}) {
        binlog_rig rig(is_mariadb(), {}, memory);
        for (const auto& each : events_)
            ASSERT_TRUE(rig.add(each));
        EXPECT_EQ(rig.lines, expected());
        EXPECT_EQ(rig.stream.cursor().gtids.text().contains(":night:1"), !is_mariadb());
        EXPECT_TRUE(rig.spill.files.empty());
    }
}

// The server repeats what follows the point of resumption, which a prepared transaction holds back.
TEST_P(recorded, binlog_gives_each_row_once_after_a_restart_at_any_event) {
    int held_back = 0;
    for (std::size_t stop = 2; stop + 1 < events_.size(); ++stop) {
        binlog_rig first(is_mariadb(), {});
        for (const auto& each : std::span(events_).first(stop))
            ASSERT_TRUE(first.add(each));
        stream_start start = {first.stream.reached()};
        if (const auto* earlier = first.stream.earlier_start())
            start = {*earlier, first.stream.reached()};
        held_back += start.delivered ? 1 : 0;
        binlog_rig second(is_mariadb(), start);
        for (std::size_t index = 0; index < events_.size(); ++index) {
            if (index >= 2 && read_event(events_[index])->end <= start.from.offset) continue;
            ASSERT_TRUE(second.add(events_[index]));
        }
        first.lines.insert(first.lines.end(), second.lines.begin(), second.lines.end());
        EXPECT_EQ(first.lines, expected()) << "stopped before event " << stop;
    }
    EXPECT_GT(held_back, 0);
}

TEST_P(recorded, binlog_stops_at_a_damaged_or_unknown_event) {
    const auto failure_with = [&](char type, char flags, bool repairs_checksum) {
        binlog_rig rig(is_mariadb(), {});
        (void)rig.add(events_[0]);
        (void)rig.add(events_[1]);
        auto bytes = events_[2];
        bytes[4] = type;
        bytes[17] = flags;
        if (repairs_checksum) {
            bytes.resize(bytes.size() - 4);
            append_little(bytes, base::crc32(bytes), 4);
        }
        const auto added = rig.add(bytes);
        return added ? "" : added.error().text;
    };
    EXPECT_THAT(failure_with(99, 0, false), HasSubstr("wrong checksum"));
    EXPECT_THAT(failure_with(99, 0, true), HasSubstr("unknown type 99"));
    EXPECT_EQ(failure_with(99, '\x80', true), "");
}

TEST_P(recorded, binlog_never_skips_a_row_event_without_its_table_map) {
    const auto outcome = [&](bool has_rows, bool ends_statement) -> std::string {
        binlog_rig rig(is_mariadb(), {});
        for (auto bytes : events_) {
            bytes.resize(bytes.size() - 4);
            const auto next = *read_event(bytes);
            if (next.type == event_type::table_map) continue;
            if (const auto rows = read_rows_event(next)) {
                bytes.resize(bytes.size() - (has_rows ? 0 : rows->rows.size()));
                bytes[event_header_size + table_id_size] = ends_statement ? 1 : 0;
                std::string size;
                append_little(size, bytes.size() + 4, 4);
                bytes.replace(9, size.size(), size);
            }
            append_little(bytes, base::crc32(bytes), 4);
            if (const auto added = rig.add(bytes); !added) return added.error().text;
        }
        return base::join(rig.lines, "\n");
    };
    EXPECT_THAT(outcome(true, true), HasSubstr("without a table map"));
    EXPECT_EQ(outcome(true, true).contains("LOCK TABLES"), !is_mariadb());
    EXPECT_THAT(outcome(false, false), HasSubstr("damaged event"));
    EXPECT_THAT(outcome(false, true), testing::EndsWith("binlog_format than ROW\nend"));
}

INSTANTIATE_TEST_SUITE_P(mysql, recorded, testing::Values("8.4", "mariadb"));

statement parsed(std::string_view text, std::uint64_t sql_mode = 0) {
    return read_statement(token_reader(text, sql_mode, "db"));
}

TEST(mysql_statement, names_the_operands_of_computed_columns) {
    const auto computed = [](std::string_view text) {
        std::string out;
        for (const auto& each : parsed(text).computed_columns)
            out += each.name + "<" + base::join(each.operands, ",") + " ";
        return out;
    };
    EXPECT_EQ(computed("create table t(a decimal(9,2) default null, b int as (f(`a`, 'c')) stored,"
                       "key k(a, b), c int default g(t.b) comment 'x') default charset latin1"),
              "b<a c<b ");
    EXPECT_EQ(computed("create table t(a int default 0, b bool as (true and A is null))"), "b<A ");
    EXPECT_EQ(computed("alter table t add a int, add b int generated always as (a) after x,"
                       "add (c int default (b), d int), change e f int as (d),"
                       "modify g int default f, alter h set default (g), default charset latin1"),
              "b<a c<b f<d g<f h<g ");
    EXPECT_EQ(computed("alter table t add a int default db.t.b after x,"
                       "add c int default case when d then e end first"),
              "a<b c<case,d,e,end,then,when ");
    EXPECT_EQ(computed("create table t(at date, date date, year int, a date as (cast(at AS date)),"
                       "b int as (extract(year from at)), c text as (concat('as', ' as', date)))"),
              "a<at b<at c<date ");
    EXPECT_EQ(computed("create table t (select a, b as c from u)"), "");
}

std::string names_in(std::string_view text, std::uint64_t sql_mode = 0) {
    return base::join(parsed(text, sql_mode).tables, " ",
                      [](const auto& each) { return each.text(); });
}

TEST(mysql_statement, names_its_tables_in_any_spelling) {
    EXPECT_EQ(names_in("/* a */ truncate -- b\n `x``y` . # c\n t"), "x`y.t");
    EXPECT_EQ(names_in("/*!40000 ALTER TABLE t DISABLE KEYS */"), "db.t");
    EXPECT_EQ(names_in("DROP TABLE IF EXISTS \"a\", o.b /* generated by server */", 4), "db.a o.b");
    EXPECT_EQ(names_in("SET STATEMENT max_statement_time=1 FOR CREATE UNIQUE INDEX i ON t (a)"),
              "db.t");
    EXPECT_EQ(names_in("SET STATEMENT a=1 FOR SET STATEMENT b=2 FOR TRUNCATE t"), "db.t");
    EXPECT_EQ(names_in("alter table a exchange partition p with table b"), "db.a db.b");
    EXPECT_EQ(names_in("REPLACE INTO percona.sums SELECT * FROM t"), "percona.sums");
    EXPECT_EQ(names_in("update a x join b on f(x.i) = b.i, c set x.n = (select 1 from d)"),
              "db.a db.b db.c");
    EXPECT_EQ(names_in("delete from a using (a join b using (i, j)), c"), "db.a db.a db.b db.c");
    EXPECT_EQ(names_in("ANALYZE FORMAT=JSON UPDATE history h SET n = 1"), "db.history");
    EXPECT_EQ(names_in("--\u00a0a\n--\x7f'\ntruncate d.t"), "d.t");
    EXPECT_EQ(names_in("truncate [a].[b c]", 1024), "a.b c");
    EXPECT_EQ(names_in("alter table .t add n int"), "db.t");
    EXPECT_EQ(parsed("/*M!100100 truncate t */").is, verb::truncate);
    EXPECT_EQ(read_statement(token_reader("/*M!999999 x */ truncate t", 0, "db", {false})).is,
              verb::truncate);
    EXPECT_EQ(read_statement(token_reader("truncate\u00a0t", 0, "db", {.is_converted = true})).is,
              verb::truncate);
    EXPECT_TRUE(parsed("alter table t alter check c enforced").may_drop_rows);
    EXPECT_TRUE(parsed("alter table t add n tinyint auto_increment, add key (n)").may_drop_rows);
    EXPECT_FALSE(parsed("alter table t add j json default null").may_drop_rows);
    EXPECT_THAT(
        parsed("alter table t alter index i visible, alter j set default ''").defaulted_columns,
        testing::ElementsAre("j"));
    EXPECT_TRUE(parsed("alter table t add j json as (json_value(a, '$.a'))").may_drop_rows);
    EXPECT_EQ(parsed("alter table t add (period for p(a, b))").effect, row_effect::changes_values);
    for (const bool is_mariadb : {false, true}) {
        const token_reader tokens("alter table t add j json not null", 0, "db", {is_mariadb});
        EXPECT_EQ(read_statement(tokens).may_drop_rows, is_mariadb);
    }
    EXPECT_EQ(parsed("alter ignore online table t force").effect, row_effect::replaces_rows);
    EXPECT_EQ(parsed("alter table t wait +0.5e-1 rename to z").renames.size(), 1U);
    EXPECT_TRUE(parsed("alter table t engine = innodb partition by hash (a)").may_drop_rows);
    const auto keys =
        parsed(
            "alter table o.c add foreign key (a) references p (a) match simple on delete cascade")
            .foreign_keys;
    ASSERT_EQ(keys.size(), 1U);
    EXPECT_EQ(keys.front().parent.text(), "o.p");
    EXPECT_EQ(parsed("create or replace database d").is, verb::drop_database);
    EXPECT_EQ(names_in("LOAD DATA INFILE 'into table x' REPLACE INTO TABLE t"), "db.t");
    for (const auto* each :
         {"DROP /*!40005 TEMPORARY */ TABLE t", "create temporary table t (a int)",
          "CREATE USER u IDENTIFIED BY 'drop table t'", "create view t as select 1"})
        EXPECT_EQ(parsed(each).is, verb::other) << each;
    EXPECT_EQ(parsed("SELECT `db`.`f`(1)").is, verb::call);
}

TEST(mysql_statement, alter_keeps_rows_only_if_that_is_certain) {
    const auto expect = [](row_effect effect, std::initializer_list<const char*> clauses) {
        for (const auto* each : clauses)
            EXPECT_EQ(parsed(std::string("alter table t ") + each).effect, effect) << each;
    };
    expect(row_effect::none,
           {"add a decimal(9,2) default null comment 'not null', drop b",
            "add column if not exists `not` int after id", "add unique (a, b), algorithm=inplace",
            "engine=InnoDB", "alter engine set default 1", "alter a set default 1",
            "rename index a to b", "add a timestamp null", "add a timestamp(3) null default null",
            "optimize partition p0, p1", "add a int unique key", "add c int after timestamp",
            "add index (n), alter n set default 3"});
    EXPECT_EQ(parsed("alter table t add t.a int after z, add (b decimal(9,2) unique, t.`c` int)")
                  .added_columns,
              (std::vector<std::string>{"a", "b", "c"}));
    expect(row_effect::changes_values,
           {"add a int not null", "add a int default 1", "add (a int, b int as (1))",
            "add a serial", "add c int, alter c set default 5", "modify a bigint",
            "drop b, change a a text", "rename column a to b", "convert to character set latin1",
            "unheard of", "add a timestamp", "add a timestamp default null",
            "add (a timestamp, b int null)", R"(add y int comment 'C:\', add z int default 3)"});
    expect(row_effect::replaces_rows,
           {"drop partition p0, p1", "truncate partition all",
            "reorganize partition p into (partition q values in (1))",
            "reorganize partition o, p into (partition q values in (1))",
            "modify id int as (a + 1) stored", "import tablespace", "engine = blackhole",
            "add y int comment 'open, add z int default 3", "comment 'x' engine blackhole",
            "engine = innodb engine = blackhole"});
    EXPECT_EQ(parsed("alter ignore table t add unique (a)").effect, row_effect::replaces_rows);
}

TEST(mysql_statement, counts_the_clauses_that_the_logged_mode_would_hide) {
    constexpr std::uint64_t no_backslash_escapes = 1U << 20U;
    const auto between = [](const std::string& quoted, const std::string& clause) {
        return "alter table t add x int comment " + quoted + " " + clause + ", add y int comment " +
               quoted;
    };
    const std::pair<std::string, std::uint64_t> cases[] = {{R"('it\'s')", no_backslash_escapes},
                                                           {R"('C:\')", 0}};
    for (const auto& [quoted, mode] : cases) {
        EXPECT_NE(parsed(between(quoted, "default 3"), mode).effect, row_effect::none);
        const auto cascade = between(quoted, "references p (id) on delete cascade");
        EXPECT_EQ(parsed(cascade, mode).foreign_keys.size(), 1U) << quoted;
    }
    EXPECT_EQ(parsed(between(R"('a user\'s rows, import as is')", "null")).effect,
              row_effect::none);
    EXPECT_EQ(names_in(R"(SET STATEMENT sql_mode='' FOR TRUNCATE TABLE "t")"), "db.t");
}

TEST(mysql_statement, lists_the_types_that_a_table_map_hides) {
    using enum column_kind;
    EXPECT_EQ(parsed("create table t (`Id` uuid default uuid(), uuid binary(16), a inet4, b inet6)")
                  .types,
              (declared_types{{"id", uuid}, {"uuid", binary}, {"a", inet4}, {"b", inet6}}));
    EXPECT_EQ(parsed("alter table t change id uuid binary(16), change a b uuid after uuid").types,
              (declared_types{{"uuid", binary}, {"b", uuid}}));
}

TEST(mysql_statement, create_has_rows_only_with_a_query) {
    for (const auto* each : {"as select 1", "as table u", "as (values (1))"})
        EXPECT_EQ(parsed(std::string("create table t ") + each).effect, row_effect::changes_values);
    EXPECT_EQ(
        parsed("create table t (a int) partition by list (a) (partition p values in (1))").effect,
        row_effect::none);
}

TEST(mysql_statement, lists_only_the_foreign_keys_that_change_rows) {
    const auto keys = read_cascading_keys(
        token_reader("CREATE TABLE `c` (`a` int COMMENT 'CONSTRAINT', CONSTRAINT `plain` FOREIGN "
                     "KEY (`a`) REFERENCES `p` (`id`) ON DELETE NO ACTION, "
                     "CONSTRAINT `k` FOREIGN KEY (`a`, `b`) REFERENCES `o`.`p` (`x`, `y`) ON "
                     "DELETE SET NULL ON UPDATE CASCADE)",
                     0, "db"));
    const cascading_key wanted = {"k", {"a", "b"}, {"o", "p"}, {"x", "y"}, false, true, true};
    EXPECT_EQ(keys, std::vector{wanted});
}

TEST(mysql_constraints, name_the_columns_of_keys_and_checks) {
    const auto read = [](const std::string& items) {
        const auto text = "CREATE TABLE `t` (`a` int, `b` int COMMENT 'UNIQUE (`b`)', `c` int, " +
                          items + ") PARTITION BY KEY (`z`)";
        return read_constrained_columns(token_reader(text, 0, "db"));
    };
    using columns = constrained_columns;
    EXPECT_EQ(read("PRIMARY KEY (`a`(5) DESC), KEY `k` (`b`)"), (columns{{"a"}, {}}));
    EXPECT_EQ(read("UNIQUE KEY `u` (`a`, (lower(`b`)), `c`)"), (columns{{"a", "c"}, {}, true}));
    EXPECT_EQ(read("CONSTRAINT `k` CHECK ((a > b))"), (columns{{}, {"a", "b"}}));
    EXPECT_EQ(read("CONSTRAINT `f` FOREIGN KEY (`a`) REFERENCES `p` (`b`)"), (columns{{"a"}, {}}));
    EXPECT_EQ(read("`j` longtext CHECK (json_valid(`j`)), PERIOD FOR `p` (`a`, `b`)"),
              (columns{{}, {"a", "b", "j", "json_valid"}}));
    EXPECT_EQ(read("`g` int GENERATED ALWAYS AS (`a` + 1) STORED"), columns());
    EXPECT_EQ(read("`g` int GENERATED ALWAYS AS (`a` + 1) STORED, UNIQUE KEY `g` (`g`)"),
              (columns{{"g"}, {}, true}));
}

}  // namespace
}  // namespace weir::connectors::mysql
