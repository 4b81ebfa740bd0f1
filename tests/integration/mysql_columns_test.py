"""Goal: a column of the copy that alters values is a problem, and the remedy corrects them.
Method: create the copy with other types, or change the source's, and read the sink's problem."""
import re

from mysql_pipeline import ITEMS, main, mysql_only, only_on
from pipeline_process import weir
from postgres_capture import component
from sync_edits import problem, reset
from sync_pair import EVOLVING, scenario


@scenario
def a_type_that_the_copys_column_would_misread_is_a_problem(shop):
    changes = {"a": ("text", "blob", "'abcd'"), "b": ("bigint", "datetime", "20240102030405"),
               "c": ("bit(8)", "int", "5")}
    for name, (before, _, value) in changes.items():
        shop.source(f"""create table {name}(id int primary key, x {before});
            insert into {name} values (1, {value})""")
    shop.capture = {"format": "debezium"}
    shop.start_copy()
    for name, (_, after, _) in changes.items():
        shop.expect(f"select id from public.{name}", 1)
        shop.source(f"alter table {name} modify x {after}")
    problem(shop, "copy", "column x of table public.a .* alters its new values.*and 2 more tables")
    assert all(f"column x of table public.{name} " in shop.weir.log() for name in "bc")


@scenario
@mysql_only  # MariaDB's JSON is a text.
def the_advice_after_a_new_type_keeps_the_values(shop):
    shop.source("""create table t(id int primary key, doc text, flag bit(1));
        insert into t values (1, '{"a": 1}', 1)""")
    shop.capture = {"format": "debezium"}
    shop.start_copy()
    shop.expect("select id from public.t", 1)
    shop.source("alter table t modify doc json, modify flag tinyint")

    def advice():
        return set(re.findall(r"to follow, run: (ALTER TABLE [^;]*;)", shop.weir.log()))

    shop.until(lambda: len(advice()) == 2, "advice for both columns")
    shop.target("".join(advice()))
    shop.expect("select (doc ->> 'a')::int + flag from public.t", 2)


@scenario
def flat_records_that_are_appended_give_a_warning(shop):
    shop.source(ITEMS)
    shop.capture = {"format": "flat", "tables": ["items"]}
    shop.more = shop.sink("copy", {})
    shop.run()
    shop.until(lambda: "items gets a row for each change" in shop.weir.log(), "the warning")


@scenario
def a_type_that_an_exact_copy_does_not_follow_is_a_problem(shop):
    shop.source("""create table a(id int primary key, x varchar(20));
        insert into a values (1, 'abc');
        create table b(id int primary key, x int); insert into b values (1, 10)""")
    shop.start_copy("a", "b", **{"schema.evolution": "basic"})
    shop.source("alter table a modify x varbinary(20); alter table b modify x bit(8)")
    problem(shop, "copy", "column x of table shop.a .* alters its new values.*and 1 more tables")


@scenario
def spaces_that_a_short_column_cuts_off_are_a_problem(shop):
    shop.source("create table items(id int primary key, s varchar(3))")
    shop.start_copy("items", **{"schema.evolution": "basic"})
    shop.apply("items", """alter table items modify s varchar(9);
        insert into items values (1, 'éé ')""")
    assert not shop.weir.trace("copy")
    shop.source("insert into items values (2, 'éé  ')")
    problem(shop, "copy", "column s of table shop.items .* trailing spaces")
    shop.target("alter table shop.items alter s type varchar(9)")
    reset(shop, "copy")
    shop.equal("items")
    shop.until(lambda: not shop.weir.trace("copy"), "the problem has ended")


@scenario
def a_view_whose_times_lose_their_zone_is_a_problem(shop):
    shop.source("""set time_zone = '+09:00';
        create table terms(id int primary key, due timestamp null);
        insert into terms values (1, '2030-01-01 09:00:00')""")
    shop.add("latest", "id", 'select id, max(due) as due from "shop.shop.terms" group by id')
    shop.start_copy(**{"from": ["latest"]})
    shop.expect("select id from public.latest where due = '2030-01-01 00:00:00+00'", 1)
    assert not shop.weir.trace("copy")
    shop.source("alter table terms modify due datetime")
    problem(shop, "copy", "public.latest has a time zone in due")
    shop.source("alter table terms modify due timestamp null")
    shop.until(lambda: not shop.weir.trace("copy"), "the undo has ended the problem")
    shop.expect("select id from public.latest where due = '2030-01-01 00:00:00+00'", 1)
    shop.source("alter table terms modify due datetime")
    problem(shop, "copy", "public.latest has a time zone in due")
    shop.target("alter table public.latest alter due type timestamp")
    reset(shop, "copy")
    shop.expect("select due::text from public.latest", "2030-01-01 09:00:00")
    shop.until(lambda: not shop.weir.trace("copy"), "the problem has ended")


@scenario
def an_audit_table_keeps_the_problem_of_a_lost_zone(shop):
    shop.source("""create table terms(id int primary key, due timestamp null);
        insert into terms values (1, '2030-01-01 09:00:00')""")
    shop.more = component("transform", "audit", {
        "sql": 'select id, due, _op as op from "shop.shop.terms"', "to": "audit"}, None)
    shop.more += shop.sink("copy", {**EVOLVING, "from": ["audit"], "insert.mode": "insert",
                                    "primary.key.mode": "none", "delete.enabled": False})
    shop.run()
    for count, change in enumerate(("datetime", "timestamp null"), 1):
        shop.expect("select count(*) from public.audit", count)
        shop.source(f"alter table terms modify due {change}")
        shop.expect("select count(*) from public.audit", count + 1)
        shop.restart()
        problem(shop, "copy", "public.audit has a time zone in due")


@scenario
def the_remedy_for_an_unrelated_type_leaves_a_right_copy(shop):
    shop.source("create table t(id int primary key, v int); insert into t values (1, 20200102)")
    shop.capture = {"format": "debezium"}
    shop.start_copy()
    shop.expect("select v from t", 20200102)
    shop.source("alter table t modify v date")
    shop.run_remedy(shop.problem("delete the table's topic"))
    with shop.client() as client:
        assert client.delete_topics(["shop.shop.t"]) == {"shop.shop.t": 0}
    done = weir("snapshot", "shop", "shop.t", "--file", shop.weir.file)
    assert done.returncode == 0, done
    reset(shop, "copy")
    shop.expect("select v::text from t", "2020-01-02")
    shop.until(lambda: not shop.weir.trace("copy"), "no problem")


@scenario
def the_remedy_for_another_type_works_for_the_key_of_a_view(shop):
    shop.source(ITEMS + "update items set s = 'a'")
    shop.add("totals", "s", 'select s, sum(n) as total from "shop.shop.items" group by s')
    # The test's own reader of views would take the new topic for a repetition.
    view = shop.views.pop("totals").text()
    shop.more = view + shop.sink("copy", {"from": ["totals"], **EVOLVING})
    shop.run()
    shop.expect("select s, total from totals", ("a", 60))
    shop.source("alter table items modify s varbinary(20)")
    advice = shop.problem("empty the table; .*; delete the view's topic; reset the view")
    shop.target("delete from totals")
    shop.run_remedy(advice)
    with shop.client() as client:
        assert client.delete_topics(["totals"]) == {"totals": 0}
    reset(shop, "totals")
    reset(shop, "copy")
    shop.expect("select encode(s, 'hex'), total from totals", ("61", 60))
    shop.until(lambda: not shop.weir.trace("copy"), "no problem")


@scenario
@only_on("8.0", "8.4", "9")
def json_that_becomes_text_is_a_problem_without_exact(shop):
    shop.source("""create table t(id int primary key, doc json); insert into t values (1, '{}')""")
    shop.capture = {"format": "debezium"}
    shop.start_copy(**{"schema.evolution": "basic"})
    shop.expect("select id from t", 1)
    shop.source("""alter table t modify doc longtext; insert into t values (2, '{"z":1,"b":2}')""")
    shop.run_remedy(shop.problem("column doc .* rounds or alters its new values"))
    reset(shop, "copy")
    shop.expect("select doc from t where id = 2", '{"z":1,"b":2}')


@scenario
def a_column_of_money_that_rounds_is_a_problem(shop):
    shop.source("create table t(id int primary key, v decimal(10, 4)); insert into t values (1, 1)")
    shop.target("create schema shop; create table shop.t(id int primary key, v money)")
    shop.start_copy()
    shop.problem("column v .* money, which rounds")


@scenario
@only_on("8.0", "8.4", "9")
def json_that_becomes_text_is_a_problem_in_flat_rows(shop):
    shop.source("create table t(id int primary key, doc json); insert into t values (1, '{}')")
    shop.capture = {"format": "flat", "tables": ["shop.t"]}
    shop.start_copy(**{"schema.evolution": "basic"})
    shop.expect("select id from shop_shop_t", 1)
    shop.source("alter table t modify doc longtext; insert into t values (2, '{}')")
    shop.problem("column doc .* rounds or alters its new values")


@scenario
def values_that_are_rounded_are_a_problem_without_exact(shop):
    # The types in MySQL and in the copy, a value that fits, and one that is rounded.
    cases = (("decimal(10, 4)", "numeric(10, 2)", "1.25", "1.2345"),
             ("decimal(10, 4)", "money", "1.25", "1.2345"),
             ("decimal(10, 4)", "numeric(10, -2)", "1200", "1234"),
             ("decimal(12, 4)", "real", "0.1", "1234567.8912"),
             ("decimal(20, 4)", "float8", "1234567.8912", "1234567890123456.7891"),
             ("double", "numeric(10, 2)", "1.25", "1.2345"),
             ("double", "numeric(30, 2)", "1.2345e20", "1e-10"),
             ("time(6)", "interval(0)", "'01:00:01'", "'01:00:00.7'"),
             ("datetime", "date", "'2020-01-02'", "'2020-01-02 12:00'"))

    def columns(side):
        return ", ".join(f"c{number} {each[side]}" for number, each in enumerate(cases))

    def insert(key, side):
        shop.source(f"insert into t values ({key}, {', '.join(each[side] for each in cases)})")
        shop.expect("select max(id) from t", key)

    shop.source(f"create table t(id int primary key, {columns(0)})")
    shop.target(f"create table t(id int primary key, {columns(1)})")
    shop.capture = {"format": "flat", "decimal.handling.mode": "string", "tables": ["shop.t"]}
    shop.start_copy(**{"table": "t", "insert.mode": "upsert", "primary.key.mode": "record_key",
                       "schema.evolution": "basic"})
    insert(1, 2)
    insert(2, 2)
    assert "rounded" not in shop.weir.trace("copy"), shop.weir.trace("copy")
    insert(3, 3)
    shop.problem(".*".join(f"column c{number} [^;]*rounded" for number in range(len(cases))))


@scenario
def spaces_that_a_padded_column_loses_are_a_problem(shop):
    shop.source("""create table t(id int primary key, s varchar(5));
        insert into t values (1, 'a')""")
    shop.target("create schema shop; create table shop.t(id int primary key, s char(5))")
    shop.start_copy(**{"schema.evolution": "basic"})
    shop.expect("select s::text from shop.t", "a")
    assert not shop.weir.trace("copy")
    shop.source("insert into t values (2, 'a ')")
    shop.problem("column s of table shop.t .* trailing spaces .*change it to text")
    shop.target("alter table shop.t alter s type text")
    reset(shop, "copy")
    shop.equal("t")
    shop.until(lambda: not shop.weir.trace("copy"), "the problem has ended")


@scenario
def rounding_is_found_under_folded_names(shop):
    shop.source("""create table t(id int primary key, DueAt datetime, Share float);
        insert into t values (1, '2020-01-02', 0.1)""")
    shop.target("create table t(id int primary key, dueat date, share float8)")
    shop.capture = {"format": "flat", "tables": ["shop.t"]}
    shop.start_copy(**{"table": "t", "insert.mode": "upsert", "primary.key.mode": "record_key",
                       "schema.evolution": "basic", "quote.identifiers": False})
    shop.expect("select dueat::text from t", "2020-01-02")
    assert not shop.weir.trace("copy")
    shop.source("insert into t values (2, '2020-01-02 12:00', 0.1)")
    shop.problem("column dueat .* rounded a value")


main()
