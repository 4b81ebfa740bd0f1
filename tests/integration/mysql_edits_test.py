"""Goal: the options that choose tables, rows and keys, and their edits, leave a right copy or a
problem. Method: compare the copy in Postgres with the server, and read /health."""
from mysql_pipeline import GATE, ITEMS, main, numbers, only_on
from postgres_capture import component
from sync_edits import problem, reset
from sync_pair import EVOLVING, scenario


@scenario
def tables_of_two_databases_do_not_merge_in_silence(shop):
    shop.source(ITEMS + """drop database if exists other; create database other;
        create table other.items like items; insert into other.items values (1, 0, 'z')""")
    shop.cleanup.callback(shop.server.sql, "drop database other")
    shop.capture = {"format": "debezium", "tables": ["shop.*", "other.*"]}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.until(lambda: "shares table public.items" in shop.weir.page("/health"), "the problem")
    shop.more = shop.sink("copy", {**EVOLVING, "table": "{topic}"})
    shop.restart()
    reset(shop, "copy")
    shop.expect("select count(*) from shop_shop_items", 3)
    shop.expect("select s from shop_other_items", "z")
    shop.until(lambda: "shares table" not in shop.weir.page("/health"), "the problem has ended")


def second_source(shop):
    other = shop.add_server()
    other.sql("create database shop; use shop;" + ITEMS + "update items set id = id + 10")
    shop.source(ITEMS)
    return component("source", "west", {"dsn": other.dsn(), "format": "exact"}, "mysql")


@scenario
def two_sinks_do_not_merge_tables_in_silence(shop):
    shop.more = (second_source(shop) + shop.sink("copy", EVOLVING) +
                 shop.sink("other", {**EVOLVING, "from": ["west.*"]}))
    shop.run()
    shop.expect("select id from shop.items", 1, 2, 3, 11, 12, 13)
    shop.restart()
    shop.until(lambda: "shares table shop.items with the sink" in shop.weir.page("/health"),
               "the problem")


@scenario
def tables_of_two_servers_do_not_merge_in_silence(shop):
    west = second_source(shop)
    sink = {**EVOLVING, "from": ["shop.*", "west.*"]}
    shop.more = west + shop.sink("copy", sink)
    shop.run()
    shop.until(lambda: "shares table shop.items" in shop.weir.page("/health"), "the problem")
    shop.more = west + shop.sink("copy", {**sink, "table": "{schema}.{table}"})
    shop.restart()
    reset(shop, "copy")
    shop.expect("select id from shop.items", 1, 2, 3, 11, 12, 13)
    shop.until(lambda: "shares table" not in shop.weir.page("/health"), "the problem has ended")


@scenario
def a_source_with_another_prefix_is_no_second_source(shop):
    shop.source(ITEMS)
    shop.start_copy("items", **{"from": ["shop.*", "store.*"]})
    shop.capture = {"topic.prefix": "store"}
    shop.restart()
    shop.apply("items", "update items set n = 5")
    assert "shares table" not in shop.weir.page("/health")


@scenario
def a_table_that_is_captured_again_has_no_problem(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.capture = {"tables": ["marks"]}
    shop.restart()
    shop.source("delete from items where id = 1")
    shop.settle()
    shop.capture = {}
    shop.restart()
    shop.equal("items")
    shop.settle()
    assert not shop.source_problems()


@scenario
def a_table_that_may_not_be_read_again_keeps_its_copy(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    for tables in ["marks"], ["marks", "items"]:
        shop.capture = {"tables": tables, "snapshot.mode": "never"}
        shop.restart()
        shop.settle()
    shop.reports("shop.items", "not captured for a while")
    shop.apply("items", "insert into items(id) values (4)")


@scenario
def a_delete_under_another_format_reaches_the_copy(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    for name, row, left in ("debezium", 1, "shop"), ("exact", 2, "public"):
        shop.capture = {"format": name}
        shop.restart()
        shop.source(f"delete from items where id = {row}")
        shop.settle()
        assert not shop.source_problems()
        problem(shop, "copy", f"table {left}.(items|marks) gets no more changes")
    shop.equal("items")
    shop.target("drop table public.items, public.marks")
    shop.until(lambda: not shop.weir.trace("copy"), "the problem has ended")


@scenario
def a_delete_under_another_topic_reaches_the_copy(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.capture = {"topic": "other.{table}"}
    shop.restart()
    shop.source("delete from items where id = 1")
    with shop.weir.reader(topics={"other.items"}) as reader:
        shop.until(lambda: any(b'"op":"d"' in (each.value() or b"") for each in reader.poll()),
                   "the delete")
    shop.capture = {}
    shop.restart()
    shop.equal("items")


@scenario
def a_delete_that_a_former_step_has_dropped_reaches_the_copy(shop):
    shop.source(ITEMS)
    shop.capture = {"smt": [{"type": "Filter$Value", "filter.type": "exclude",
                             "filter.condition": "$[?(@.op == 'd')]",
                             "missing.or.null.behavior": "exclude"}]}
    shop.start_copy("items")
    shop.source("delete from items where id = 1")
    shop.settle()
    shop.expect("select count(*) from shop.items", 3)
    shop.capture = {}
    shop.restart()
    shop.equal("items")


@scenario
def a_dropped_table_returns_without_its_rows(shop):
    shop.capture = {"snapshot.mode": "never"}
    shop.start_copy()
    shop.settle()
    shop.apply("items", ITEMS)
    shop.source("drop table items")
    shop.settle()
    shop.weir.stop()
    shop.source("""create table if not exists items(id int primary key);
        insert into items values (9)""")
    shop.run()
    shop.expect("select id from shop.items", 9)
    assert not shop.source_problems()


@scenario
def a_filter_that_hides_streamed_rows_from_a_repair_is_a_problem(shop):
    shop.source(ITEMS)
    shop.capture = {"snapshot.filter": {"shop.items": "id > 1"}}
    shop.start_copy()
    shop.expect("select id from shop.items", 2, 3)
    assert not shop.source_problems()
    shop.source("update items set n = 0 where id = 1; alter table items add k int default 8")
    shop.reports("shop.items", "snapshot.filter")
    shop.capture = {}
    shop.restart()
    shop.equal("items")
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@scenario
def a_filter_that_loses_streamed_rows_at_a_truncate_is_a_problem(shop):
    shop.source(ITEMS)
    shop.capture = {"snapshot.filter": {"shop.items": "id > 1"}}
    shop.start_copy()
    shop.apply("items", "update items set n = 0")
    shop.source("alter table items drop primary key, add primary key (id, n)")
    shop.reports("shop.items", "snapshot.filter")


@scenario
def a_filter_that_hides_rows_of_a_former_one_is_a_problem(shop):
    shop.source(ITEMS)
    shop.capture = {"snapshot.filter": {"shop.items": "id < 3"}}
    shop.start_copy()
    shop.expect("select id from shop.items", 1, 2)
    shop.capture = {"snapshot.filter": {"shop.items": "id = 3"}}
    shop.restart()
    shop.equal("items")
    assert not shop.source_problems()
    shop.source("alter table items add m int not null default 7")
    shop.reports("shop.items", "snapshot.filter")


@scenario
def a_filter_that_is_added_during_a_repair_is_a_problem(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source("lock tables items write; alter table items add k int not null default 7")
    shop.settle()
    shop.weir.stop()
    shop.source("unlock tables")
    shop.capture = {"snapshot.filter": {"shop.items": "id > 1"}}
    shop.run()
    shop.reports("shop.items", "snapshot.filter")
    shop.capture = {}
    shop.restart()
    shop.equal("items")


@scenario
def check_names_options_and_types_that_would_lose_values(shop):
    shop.source(ITEMS)
    shop.capture = {"snapshot.include.collection.list": "shop.items,shop.itmes"}
    text = shop.check(shop.text(), "--connect")[1]
    assert "shop.itmes matches no" in text and "shop.items matches no" not in text, text
    if shop.server.is_mariadb:
        shop.source("alter table items add born year(2)")
        assert "has the type year(2)" in shop.check(shop.text(), "--connect")[1]


@scenario
def a_topic_with_the_rows_of_a_former_table_is_a_problem(shop):
    shop.source(ITEMS + """drop database if exists other; create database other;
        create table other.items like items; insert into other.items values (7, 0, 'z')""")
    shop.cleanup.callback(shop.server.sql, "drop database other")
    shop.capture = {"topic": "shop.shop.{table}"}
    shop.start_copy("items")
    shop.capture["tables"] = ["other.*", "shop.marks"]
    shop.restart()
    shop.reports("other.items has a topic with rows of shop.items")
    reset(shop, "shop")
    shop.until(lambda: shop.events("items", "t"), "a truncate event")
    shop.until(lambda: "has a topic with" not in shop.source_problems(), "the problem has ended")


@scenario
def a_table_in_the_topic_of_a_dropped_one_is_a_problem(shop):
    shop.source("create table `a b`(id int primary key); insert into `a b` values (1)")
    shop.start_copy("a b")
    shop.source("drop table `a b`; create table a_b(id int primary key)")
    shop.reports("shop.a_b has a topic with rows of shop.a b", "weir reset")
    reset(shop, "shop")
    shop.until(lambda: shop.events("a_b", "t"), "a truncate event")
    shop.until(lambda: "has a topic with" not in shop.source_problems(), "the problem has ended")


@scenario
def two_databases_whose_names_give_one_topic_are_a_problem(shop):
    shop.cleanup.callback(shop.server.sql, "drop database t_1; drop database `t$1`")
    shop.source("create database t_1; create table t_1.items(id int primary key)")
    shop.capture = {"tables": ["t*.items", "shop.marks"]}
    shop.run()
    shop.settle()
    shop.source("create database `t$1`; create table `t$1`.items like t_1.items")
    shop.reports("share the topic")


@scenario
def two_sources_that_write_one_table_to_one_topic_are_a_problem(shop):
    def twin(tables):
        dsn = shop.server.dsn().replace("127.0.0.1", "localhost")
        return component("source", "twin", {"dsn": dsn, "format": "exact",
                                            "topic.prefix": "shop", "tables": tables}, "mysql")
    shop.source("create table other(n int)")
    shop.capture = {"tables": ["marks", "log"]}
    shop.more = twin(["shop.other", "shop.log"])
    shop.run()
    shop.settle()
    shop.source("create table log(n int)")
    shop.reports("source.twin writes the same table to the topic shop.shop.log")
    shop.more = twin(["shop.other"])
    shop.run()
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@scenario
def a_step_that_may_drop_a_truncate_is_a_problem(shop):
    shop.source(ITEMS + "create table other as select * from items")
    shop.capture = {"smt": [{"type": "Filter$Value", "filter.type": "exclude",
                             "filter.condition": "$[?(@.op == 't')]",
                             "missing.or.null.behavior": "exclude"}]}
    shop.start_copy("items", "other")
    assert not shop.source_problems()
    shop.source("alter table items modify id varchar(9); truncate other")
    shop.reports("shop.items", "shop.other", "may drop its truncate events")
    shop.capture = {}
    shop.restart()
    shop.equal("items", "other")
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@scenario
@only_on("mariadb")
def a_filter_that_follows_the_truncate_of_a_repair_is_a_problem(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source("lock tables items write; alter ignore table items add unique(n)")
    shop.settle()
    shop.weir.stop()
    shop.source("unlock tables")
    shop.capture = {"snapshot.filter": {"shop.items": "id > 1"}}
    shop.run()
    shop.reports("shop.items", "snapshot.filter")


@scenario
def a_new_table_whose_name_gives_a_used_topic_is_a_problem(shop):
    shop.source("create table 注文(id int primary key)")
    shop.run()
    shop.settle()
    shop.source("create table 顧客(id int primary key)")
    shop.reports("share the topic")


@scenario
def harmless_edits_and_alters_keep_the_copy(shop):
    shop.source(ITEMS)
    shop.capture = {"smt": [{"type": "MaskField$Value", "fields": "ts_ms"}]}
    shop.start_copy("items")
    shop.weir.stop()
    shop.source("""alter table items modify id bigint;
        alter table items modify id bigint auto_increment; insert into items(n) values (4)""")
    shop.capture = {}
    shop.run()
    shop.equal("items")
    assert not shop.events("items", "t")


@scenario
def a_chosen_key_whose_values_change_leaves_no_second_row(shop):
    shop.source("""create table items(id int primary key, kind enum('new', 'old') not null);
        insert into items values (1, 'new'), (2, 'old')""")
    shop.capture = {"message.key.columns": "shop.items:id,kind"}
    shop.start_copy("items")
    shop.apply("items", "alter table items modify kind enum('NEW', 'OLD', 'x') not null")


@scenario
@only_on("mariadb")
def an_exclusion_must_be_spelled_as_the_server_stores_it(shop):
    shop.use_own_server("--lower-case-table-names=1")
    shop.source("create table Secrets(id int primary key)")
    shop.capture = {"tables": ["shop.*", "!shop.Secrets"]}
    shop.run()
    shop.reports("write !shop.secrets")


@scenario
def a_table_is_read_again_when_deletes_are_no_longer_skipped(shop):
    shop.source(ITEMS)
    shop.capture = {"skipped.operations": "d"}
    shop.start_copy("items")
    shop.source("delete from items where id = 1")
    shop.settle()
    shop.capture = {}
    shop.restart()
    shop.equal("items")


@scenario
def a_table_is_read_again_when_its_filter_is_removed(shop):
    shop.source(ITEMS)
    shop.capture = {"snapshot.filter": {"shop.items": "id = 1"}}
    shop.start_copy()
    shop.expect("select id from shop.items", 1)
    shop.capture = {}
    shop.restart()
    shop.equal("items")


@scenario
def a_chosen_key_must_be_unique_and_is_followed(shop):
    shop.source(ITEMS)
    shop.capture = {"message.key.columns": "shop.items,shop.marks:id"}
    assert "does not apply to shop.marks" in shop.check(shop.text(), "--connect")[1]
    shop.capture = {"message.key.columns": "shop.items|shop.marks:id"}
    assert "only one side of its |" in shop.check(shop.text(), "--connect")[1]
    shop.capture = {"message.key.columns": "shop.(items|marks):i[d|]"}
    assert "only one side" not in shop.check(shop.text(), "--connect")[1]
    shop.capture = {"message.key.columns": "shop.items:n;shop.items:absent"}
    assert "absent" in shop.check(shop.text(), "--connect")[1]
    shop.start_copy("items")
    shop.reports("no unique index of shop.items")
    shop.source("create unique index chosen on items(n)")
    shop.settle()
    shop.reports("may be null in several rows")
    shop.source("alter table items modify n varchar(9) not null")
    shop.until(lambda: shop.events("items", "t"), "a truncate event")
    shop.until(lambda: "record key" not in shop.source_problems(), "the problem has ended")
    shop.source("drop index chosen on items")
    shop.reports("no unique index of shop.items")
    shop.source("alter table items drop primary key")
    shop.reports("shop.items has lost its key")
    assert "no primary key ensures" in shop.check(shop.text(), "--connect")[1]


@scenario
def a_record_key_that_becomes_unique_is_read_again(shop):
    shop.source("create table t(id int primary key, code int not null)")
    shop.capture = {"message.key.columns": "shop.t:code"}
    shop.start_copy("t")
    for code, is_stopped in (1, False), (2, True):
        shop.reports("no unique index of shop.t")
        shop.source(f"""insert into t values ({code}0, {code}), ({code}1, {code});
            delete from t where id = {code}1""")
        shop.settle()
        if is_stopped:
            shop.weir.stop()
        shop.source("create unique index code on t(code)")
        if is_stopped:
            shop.run()
        shop.equal("t")
        shop.source("drop index code on t")
    shop.source("alter table t add unique code(code)")
    shop.equal("t")

    def repairs_in_backlog(clause):
        shop.settle()
        shop.weir.stop()
        shop.source(f"""drop index code on t; insert into t(id, code) values (12, 1);
            delete from t where id = 12; alter table t {clause}""")
        shop.run()
        shop.settle()
        # Until the sink applies the delete, its copy is right without a repair.
        shop.until(lambda: shop.events("t")[-1]["op"] == "r", "a read follows the delete")
        shop.expect("select id from shop.t", 10, 20)

    repairs_in_backlog("add constraint code unique (code)")
    shop.apply("t", "alter table t add b int, add unique pair(code, b)")
    repairs_in_backlog("add if not exists code int unique" if shop.server.is_mariadb else "drop b")


@scenario
def a_replacement_without_a_key_is_a_problem(shop):
    shop.source("create table t(id int primary key, code int not null unique)")
    shop.capture = {"message.key.columns": "shop.t:code"}
    shop.start_copy("t")
    shop.source("create table n as select * from t; drop table t; rename table n to t")
    shop.reports("shop.t has lost its key")
    shop.restart()
    shop.reports("shop.t has lost its key")
    shop.source("alter table t add primary key (code)")
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@scenario
def a_chosen_key_lets_a_table_without_a_key_be_repaired(shop):
    shop.source("create table t(a int, b int, unique(a, b)); insert into t values (1, 1), (1, 2)")
    shop.capture = {"format": "debezium", "message.key.columns": "shop.t:a"}
    shop.start_copy()
    shop.expect("select a from t", 1)
    shop.source("delete from t where b = 2")
    shop.expect("select count(*) from t", 0)
    shop.source("create unique index one on t(a)" if shop.server.is_mariadb
                else "alter table t drop b")
    shop.expect("select a from t", 1)
    assert not shop.source_problems()


@scenario
def a_filter_needs_a_key(shop):
    shop.source("create table log(n int)")
    shop.capture = {"snapshot.filter": {"shop.log": "n > 1"}}
    shop.run()
    shop.reports("shop.log", "has no key")


@scenario
def a_projection_of_rows_that_had_no_key_is_a_problem(shop):
    shop.source(ITEMS + "create table log(n int); insert into log values (1), (2)")
    shop.more = shop.sink("copy", {**EVOLVING, "from": ["of_*"]})
    for name in "items", "log":
        shop.more += f"""[transform.of_{name}]
            sql = 'select * from "shop.shop.{name}"'
            to = "of_{name}"
            """
    shop.run()
    shop.expect("select count(*) from of_items", 3)
    shop.expect("select count(*) from of_log", 2)
    assert not shop.weir.trace("of_log")
    shop.source("delete from log where n = 1; alter table items drop primary key")
    problem(shop, "of_log", "records without a key")
    shop.await_events("items", 8)
    shop.source("alter table items add primary key(id)")
    problem(shop, "of_items", "records without a key")
    shop.restart()
    problem(shop, "of_items", "records without a key")


@scenario
def a_column_named_op_does_not_turn_a_view_into_a_log(shop):
    shop.source("""create table items(id int primary key, n int, _op varchar(9));
        insert into items values (1, 10, 'x'), (2, 20, 'y')""")
    shop.add("total", "_key", 'select count(*) c, sum(n) n from "shop.shop.items"')
    whole = shop.add("whole", "id", 'select * from "shop.shop.items"', "select id, n from items")
    shop.more = shop.sink("copy", {**EVOLVING, "from": ["total"]})
    shop.run()
    shop.expect("select c, n::int from total", (2, 30))
    # A projection has no state, so one step could otherwise write a row and its update.
    shop.until(lambda: len(whole.rows) == 2, "the projection has the snapshot")
    shop.source("update items set n = 11 where id = 1; delete from items where id = 2")
    shop.expect("select c, n::int from total", (1, 11))
    shop.until(lambda: list(whole.rows.values()) == shop.answer(whole), "the projection is right")


@scenario
def a_column_that_flat_also_writes_is_a_problem(shop):
    shop.source("""create table items(id int primary key, __op text);
        insert into items values (1, 'x')""")
    shop.capture = {"format": "flat"}
    shop.run()
    shop.await_events("items", 1)
    shop.reports("shop.items has the column __op")
    shop.restart()
    shop.reports("shop.items has the column __op")
    shop.capture["columns.exclude"] = ["shop.items.__op"]
    shop.restart()
    shop.await_events("items", 2)
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@scenario
def a_created_table_finds_the_earlier_rows_of_its_copy(shop):
    shop.start_copy()
    shop.settle()
    shop.target("create table shop.late(id int primary key); insert into shop.late values (5)")
    shop.source("create table late(id int primary key); insert into late values (1)")
    problem(shop, "copy", "had rows before its first load")


def change_before_the_load(shop, schema, sink, first="", **capture):
    """The copy of `items` has a row 5, and gets a change while `big` is being read."""
    shop.source(ITEMS + f"""create table big(id int primary key);
        insert into big select g from {numbers(500)}; do get_lock('gate', 0)""")
    shop.target(f"""create schema if not exists shop;
        create table {schema}.items(id int primary key, n int, s text);
        insert into {schema}.items values (5)""")
    shop.capture = {"snapshot.chunk_rows": 100, "snapshot.filter": {"shop.big": GATE}, **capture}
    shop.more = shop.sink("copy", sink)
    shop.run()
    shop.await_events("big", 100)
    shop.source(first + "update items set n = 7 where id = 1")
    shop.expect(f"select n from {schema}.items where id = 1", 7)
    shop.source("do release_lock('gate')")


@scenario
def a_change_before_the_load_leaves_no_earlier_rows(shop):
    change_before_the_load(shop, "shop", {"schema.evolution": "mirror"})
    shop.equal("items")


@scenario
def a_change_before_the_load_hides_no_earlier_rows(shop):
    change_before_the_load(shop, "public", {"schema.evolution": "basic"}, format="debezium",
                           delivery="at_least_once")
    problem(shop, "copy", "public.items had rows before its first load")


@scenario
def a_delete_before_the_load_hides_no_earlier_rows(shop):
    change_before_the_load(shop, "public", EVOLVING, "delete from items where id = 2;",
                           format="debezium")
    problem(shop, "copy", "public.items had rows before its first load")


@scenario
def a_new_key_before_the_load_hides_no_earlier_rows(shop):
    change_before_the_load(shop, "public", EVOLVING, "update items set id = 9 where id = 2;",
                           format="debezium")
    problem(shop, "copy", "public.items had rows before its first load")


@scenario
def a_table_from_the_backlog_finds_earlier_rows(shop):
    shop.start_copy()
    shop.settle()
    shop.weir.stop()
    shop.target("create table shop.late(id int primary key); insert into shop.late values (5)")
    shop.source("create table if not exists late(id int primary key)")
    shop.run()
    problem(shop, "copy", "had rows before its first load")


@scenario
def a_table_that_begins_with_a_change_finds_earlier_rows(shop):
    shop.source("create table stage(id int primary key); insert into stage values (1)")
    shop.target("""create table public.late(id int primary key); insert into public.late values (5);
        create table public.moved as table public.late; alter table moved add primary key(id)""")
    shop.capture = {"format": "debezium", "tables": ["shop.*", "!shop.stage"]}
    shop.start_copy()
    shop.source("rename table stage to moved; insert into moved values (2)")
    problem(shop, "copy", "public.moved had rows before its first load")
    shop.source("create table late(id int primary key); insert into late values (1)")
    problem(shop, "copy", "public.late had rows before its first load")


@scenario
def an_unused_rule_is_a_problem_until_its_column_exists(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.capture = {"columns": {"mask": ["shop.items.secret"]}}
    shop.restart()
    shop.reports("shop.items.secret matches no column")
    shop.source("alter table items add secret text; update items set secret = 'x'")
    shop.expect("select distinct secret from shop.items", "****")
    shop.until(lambda: not shop.source_problems(), "the source has no problem")


@scenario
def clear_values_before_a_truncate_count_after_a_restart(shop):
    shop.source("""create table people(id int primary key, note text);
        create table users(id int primary key, secret text); insert into people values (1, 'a')""")
    shop.capture = {"columns": {"mask": ["shop.*.secret"]}}
    shop.start_copy("people")
    shop.source("drop table people; create table people(id int primary key, note text)")
    shop.expect("select count(*) from shop.people", 0)
    shop.settle()
    shop.restart()
    shop.source("alter table people rename column note to secret")
    shop.reports("in clear as shop.people.note")


@scenario
@only_on("mariadb")
def the_rename_of_an_absent_column_is_no_leak(shop):
    shop.source(ITEMS)
    shop.capture = {"columns": {"mask": ["shop.items.s"]}}
    shop.run()
    shop.await_events("items", 3)
    shop.source("alter table items rename column if exists absent to s")
    shop.settle()
    assert not shop.source_problems()


@scenario
def check_names_options_that_would_have_no_effect(shop):
    shop.source(ITEMS + """create user if not exists narrow identified by 'x';
        grant replication slave, replication client on *.* to narrow;
        grant select on shop.* to narrow""")
    narrow = {"dsn": shop.server.dsn(user="narrow", password="x")}
    for options, words in (
            ({"columns.include": ["marks.*"]}, "leave no column of table shop.items"),
            ({"topic": "{prefix}.{table_name}"}, "{table_name} is no placeholder"),
            ({"snapshot.filter": {"items": "n > 1", "shop.items": "n < 9"}}, "has two filters"),
            ({"snapshot.chunk_rows": 100, "incremental.snapshot.chunk.size": 200}, "chunk_rows"),
            ({**narrow, "signal.data.collection": "`shop`.`s`"}, "table shop.s does not exist"),
            ({**narrow, "signal.data.collection": "shpo.s"}, "cannot see whether the signal")):
        shop.capture = options
        found = shop.check(shop.text(), "--connect")[1]
        assert words in found, (words, found)


@scenario
def debeziums_chunk_size_is_accepted_alone(shop):
    shop.source(ITEMS)
    shop.capture = {"incremental.snapshot.chunk.size": 1024}
    shop.start_copy("items")


main()
