"""Goal: if a copy keeps deleted rows, each change that damages or exposes them is a problem.
Method: skip deletes in the source or the sink, change tables and options, and read /health."""
import re

from mysql_pipeline import ITEMS, main
from sync_edits import effects, problem, reset
from sync_pair import scenario


@scenario
def a_repair_that_removes_kept_rows_is_a_problem(shop):
    shop.source("""create table t(a int not null, b int, c int);
        insert into t values (1, 1, 1), (2, 2, 2)""")
    shop.capture = {"message.key.columns": "shop.t:a", "skipped.operations": "d"}
    shop.start_copy("t")
    shop.source("delete from t where a = 1; alter table t drop c")
    shop.settle()
    assert not shop.events("t", "t") and not shop.source_problems()
    shop.source("alter table t modify b bigint")
    shop.reports("shop.t had", "may have removed the deleted rows")
    shop.source("""create table u(id int primary key); insert into u values (1);
        create table spare like u; drop table u; rename table spare to u""")
    shop.reports("shop.u had")


@scenario
def a_truncate_that_removes_rows_kept_by_smt_is_a_problem(shop):
    shop.source(ITEMS)
    shop.capture = {"format": "debezium", "skipped.operations": "none", "on_gap": "resnapshot",
                    "smt": [{"type": "ExtractNewRecordState",
                             "delete.tombstone.handling.mode": "rewrite"}]}
    shop.run()
    shop.await_events("items", 3)
    shop.source("delete from items where id = 1")
    shop.await_events("items", 4)
    assert not shop.source_problems()
    shop.source("set binlog_format = statement; update items set n = 0")
    shop.reports("shop.items had", "may have removed the deleted rows")


@scenario
def a_renamed_column_keeps_the_values_of_kept_rows(shop):
    shop.source(ITEMS)
    shop.start_copy("items", **{"delete.enabled": False})
    shop.source("""delete from items where id = 1; alter table items add z int;
        alter table items rename column n to m""")
    for _ in range(2):
        shop.expect("select id, n, m from shop.items where id = 1", (1, 10, None))
        shop.expect("select id, m from shop.items where id > 1", (2, 20), (3, 30))
        problem(shop, "copy", "shop.items keeps rows .* dropped or renamed n,")
        reset(shop, "copy")
    shop.expect("select m from shop.items", None, 20, 30)
    shop.target("update shop.items set m = n where m is null; alter table shop.items drop n")
    shop.restart()
    shop.source("update items set m = 21 where id = 2")
    shop.expect("select m from shop.items", 10, 21, 30)
    shop.until(lambda: not shop.weir.trace("copy"), "the problem has ended")


@scenario
def a_renamed_column_is_a_problem_if_deletes_are_skipped(shop):
    shop.source(ITEMS)
    shop.capture = {"skipped.operations": "d"}
    shop.start_copy("items")
    shop.source("delete from items where id = 1; alter table items change s s varchar(30)")
    shop.settle()
    assert not shop.source_problems()
    shop.expect("select s from shop.items where id = 1", "a")
    shop.source("alter table items rename column s to S")
    shop.reports("renames column s of table shop.items to S")
    shop.source("alter table items change n m int")
    shop.reports("renames column n of table shop.items to m")


@scenario
def ddl_that_alters_or_leaves_kept_rows_is_a_problem(shop):
    shop.source(ITEMS + "alter table items add d decimal(6, 2), add at datetime")
    shop.capture = {"skipped.operations": "d"}
    shop.start_copy("items")
    shop.apply("items", """alter table items modify s varchar(30), modify n bigint not null,
        modify d decimal(10, 3), modify at datetime(6)""")
    shop.settle()
    assert not shop.source_problems()
    shop.source("alter table items modify s varchar(3)")
    shop.reports("column s of table shop.items has a new type")
    shop.source("rename table items to goods")
    shop.reports("shop.items was renamed")


@scenario
def a_replaced_table_keeps_the_values_of_kept_rows(shop):
    shop.source(ITEMS)
    shop.start_copy("items", **{"truncate.enabled": False})
    shop.source("""drop table items; create table items(id int primary key, m int, s varchar(20));
        insert into items values (4, 40, 'd')""")
    shop.expect("select n, m from shop.items", (10, None), (20, None), (30, None), (None, 40))
    assert shop.weir.trace("copy")


@scenario
def a_kept_column_whose_name_returns_is_a_problem(shop):
    shop.source(ITEMS)
    shop.start_copy("items", **{"delete.enabled": False})
    shop.source("""delete from items where id = 1;
        alter table items rename column n to m, modify s varchar(30);
        update items set s = repeat('x', 30) where id = 2""")
    shop.expect("select m, length(s) from shop.items where id = 2", (20, 30))
    shop.source("alter table items rename column m to n")
    problem(shop, "copy", "column n of table shop.items may have lost values")


@scenario
def a_narrower_type_for_kept_rows_is_a_problem(shop):
    shop.source(ITEMS + "alter table items add price decimal(6, 2)")
    shop.start_copy("items", **{"delete.enabled": False})
    shop.source("""delete from items where id = 1; alter table items modify n bigint,
        modify s varchar(21), modify price decimal(8, 3); insert into items(id) values (4)""")
    shop.expect("select count(*) from shop.items", 4)
    shop.restart()
    shop.source("insert into items(id) values (5)")
    shop.expect("select count(*) from shop.items", 5)
    assert not shop.weir.trace("copy")
    shop.source("alter table items modify price decimal(8, 1)")
    problem(shop, "copy", "column price of table shop.items may have lost values")


@scenario
def only_a_type_that_alters_kept_rows_is_a_problem(shop):
    shop.source("""create table items(id int primary key, a int unsigned, b int, c int, d date,
        bits bit(4), bytes varbinary(4), at timestamp null);
        insert into items values (1, 7, 7, 7, '2020-01-02', 5, 'ab', now())""")
    shop.start_copy(**{"delete.enabled": False})
    shop.expect("select a from shop.items", 7)
    shop.source("""delete from items; alter table items modify a bigint unsigned,
        modify b decimal(12, 2), modify c varchar(11), modify d datetime;
        insert into items(id) values (2)""")
    shop.expect("select a, b, c, d::text from shop.items", (7, 7, "7", "2020-01-02 00:00:00"),
                (None,) * 4)
    shop.restart()
    shop.source("insert into items(id) values (3)")
    shop.expect("select count(*) from shop.items", 3)
    assert not shop.weir.trace("copy")
    shop.source("alter table items modify bits bit(8), modify bytes text, modify at text")
    for name in "bits", "bytes", "at":
        problem(shop, "copy", f"column {name} of table shop.items may have lost values")


@scenario
def another_spelling_of_a_column_with_kept_rows_is_a_problem(shop):
    shop.source("""create table t(id int primary key, price decimal(8, 3), цена int, n int, a int);
        insert into t values (1, 1.234, 11, 7, 8)""")
    shop.capture = {"skipped.operations": "d"}
    shop.start_copy("t")
    shop.source("delete from t; alter table t modify N int; insert into t(id) values (2)")
    shop.expect('select "N" from shop.t', 7, None)
    assert not shop.source_problems()
    shop.source("alter table t modify PRICE decimal(8, 1)")
    shop.reports("column price of table shop.t has a new type")
    shop.source("alter table t modify Цена int")
    shop.reports("renames column цена of table shop.t to Цена")
    shop.source("""set sql_log_bin = 0; alter table t rename column a to b; set sql_log_bin = 1;
        insert into t(id) values (3)""")
    shop.reports("column a of table shop.t is gone without a statement")


@scenario
def modify_renames_a_kept_column_in_debeziums_format(shop):
    shop.source(ITEMS)
    shop.capture = {"skipped.operations": "d", "format": "debezium"}
    shop.run()
    shop.await_events("items", 3)
    shop.source("delete from items where id = 1; alter table items modify N int")
    shop.reports("renames column n of table shop.items to N")


@scenario
def a_later_mask_misses_the_rows_of_skipped_deletes(shop):
    shop.source(ITEMS)
    shop.capture = {"skipped.operations": "d"}
    shop.start_copy("items")
    shop.source("delete from items where id = 1")
    shop.settle()
    shop.capture["columns.mask"] = ["shop.items.s"]
    assert "clear values of s stay in the topic of shop.items" in str(effects(shop, shop.text()))
    shop.restart()
    shop.reports("an edit may hide a column of table shop.items", "clear values")


@scenario
def a_later_mask_misses_the_rows_of_a_skipped_truncate(shop):
    shop.source(ITEMS)
    shop.capture = {"format": "debezium"}
    shop.run()
    shop.await_events("items", 3)
    shop.source("truncate items")
    shop.settle()
    shop.capture["columns.truncate"] = {"shop.*.*": 100}
    shop.restart()
    shop.settle()
    assert not shop.source_problems()
    shop.capture["columns.mask"] = ["shop.items.s"]
    shop.restart()
    shop.reports("an edit may hide a column of table shop.items")


@scenario
def a_later_mask_misses_the_rows_that_a_sink_keeps(shop):
    shop.source(ITEMS)
    shop.capture = {"format": "debezium"}
    shop.start_copy(**{"delete.enabled": False})
    shop.more += shop.sink("mirror", {"table": "mirror", "from": ["shop.shop.items"],
                                      "schema.evolution": "full"})
    shop.expect("select id from items", 1, 2, 3)
    shop.source("delete from items")
    shop.settle()
    shop.capture["columns.mask"] = ["shop.items.s"]
    shop.restart()
    shop.source("insert into items values (4, 40, 'd')")
    shop.expect("select s from mirror", "****")
    problem(shop, "copy", "column s .* may keep their clear values")
    assert not shop.weir.trace("mirror")


@scenario
def a_later_mask_misses_the_rows_of_a_truncate_in_the_backlog(shop):
    shop.source(ITEMS + "create table other like items; insert into other select * from items")
    shop.capture = {"format": "debezium"}
    shop.run()
    shop.await_events("items", 3)
    shop.await_events("other", 3)
    shop.weir.stop()
    shop.source("truncate items")
    shop.capture["columns.mask"] = ["shop.*.s"]
    shop.run()
    shop.reports("an edit may hide a column of table shop.items")
    shop.await_events("other", 6)
    shop.source("truncate other")
    shop.settle()
    assert "shop.other" not in shop.source_problems()


@scenario
def a_later_mask_misses_the_values_under_a_former_name(shop):
    names = "by_column", "by_case", "by_table", "by_other"
    shop.source(ITEMS)
    for each in names:
        shop.source(f"create table {each} like items; insert into {each} select * from items")
    shop.start_copy(*names)
    shop.source("""alter table by_column rename column s to t; alter table by_case modify S text;
        rename table by_table to by_name; alter table by_other rename column n to m""")
    shop.equal("by_column", "by_name", "by_other")
    shop.capture["columns.mask"] = ["shop.*.s", "shop.by_column.t"]
    shop.restart()
    shop.reports("shop.by_column, but", "shop.by_case, but", "shop.by_name, but", "a former name")
    assert "by_other" not in shop.source_problems() and "items" not in shop.source_problems()


@scenario
def a_later_step_misses_kept_rows(shop):
    shop.source(ITEMS)
    unwrap = {"type": "ExtractNewRecordState", "delete.tombstone.handling.mode": "rewrite"}
    shop.capture = {"format": "debezium", "smt": [unwrap]}
    shop.start_copy(**{"from": ["shop.shop.items"], "table": "items", "delete.enabled": False})
    shop.expect("select id from items", 1, 2, 3)
    shop.capture["smt"] = [unwrap, {"type": "MaskField$Value", "fields": "s", "replacement": "*"}]
    shop.restart()
    shop.reports("an edit may hide a column of table shop.items")
    problem(shop, "copy", "a column of .* may keep their clear values")


@scenario
def a_stricter_rule_misses_the_rows_that_a_sink_keeps(shop):
    shop.source(ITEMS)
    shop.capture = {"columns.truncate": {"shop.*.*": 1000}}
    shop.start_copy("items", **{"delete.enabled": False})
    shop.capture["columns.mask"] = ["shop.items.s"]
    shop.restart()
    problem(shop, "copy", "column s .* may keep their clear values")


@scenario
def a_later_mask_misses_the_names_that_the_backlog_removes(shop):
    names = "renamed", "altered", "dropped"
    shop.source(ITEMS)
    for each in names:
        shop.source(f"create table {each} like items; insert into {each} select * from items")
    shop.start_copy(*names)
    shop.settle()
    shop.weir.stop()
    shop.source("""rename table renamed to goods; alter table altered rename column s to t;
        drop table dropped; alter table items add z int""")
    shop.capture["columns.mask"] = ["shop.*.s"]
    shop.run()
    shop.reports(*(f"shop.{each}, but the table or a column was renamed" for each in names))
    assert "shop.items" not in shop.source_problems()


def mask_after_exclusion(shop, table):
    shop.settle()
    shop.capture = {"tables": ["shop.*", f"!shop.{table}"]}
    shop.restart()
    shop.settle()
    shop.capture = {"columns.mask": [f"shop.{table}.s"]}
    shop.restart()


@scenario
def a_returning_tables_mask_reports_its_former_name(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source("rename table items to goods")
    shop.equal("goods")
    mask_after_exclusion(shop, "goods")
    shop.reports("shop.goods", "under a former name")


@scenario
def a_returning_tables_mask_reports_the_rows_of_a_sink(shop):
    shop.source(ITEMS)
    shop.start_copy("items", **{"delete.enabled": False, "truncate.enabled": False})
    shop.source("delete from items where id = 1")
    mask_after_exclusion(shop, "items")
    shop.until(lambda: "clear" in shop.weir.page("/health"), "the sink reports its rows")


@scenario
def a_recreated_tables_mask_reports_the_rows_of_a_sink(shop):
    shop.source(ITEMS + "create table others like items")
    shop.start_copy("items", **{"delete.enabled": False, "truncate.enabled": False})
    shop.source("drop table items")
    shop.settle()
    shop.capture = {"columns.mask": ["shop.*.s"]}
    shop.restart()
    shop.settle()
    shop.source("create table items like others; insert into items values (9, 9, 'z')")
    shop.until(lambda: re.search(r"shop\.items[^\"]*clear", shop.weir.page("/health")),
               "the sink reports its rows")


@scenario
def skipped_operations_apply_to_each_part_of_a_key_change(shop):
    shop.source("create table t(id int primary key); insert into t values (1)")
    shop.capture = {"format": "debezium", "skipped.operations": "d"}
    shop.run()
    shop.await_events("t", 1)
    shop.source("update t set id = 2")
    shop.settle()
    shop.capture |= {"skipped.operations": "c", "snapshot.repair": False}
    shop.restart()
    shop.reports("shop.t has had changes that skipped.operations left out")
    shop.source("update t set id = 3")
    shop.await_events("t", 4)
    found = [(each["op"], (each["after"] or each["before"])["id"]) for each in shop.events("t")]
    assert found == [("r", 1), ("c", 2), ("d", 2)], found


def skip_key_change(shop):
    shop.source(ITEMS)
    shop.capture = {"skipped.operations": "u"}
    shop.start_copy("items")
    shop.source("update items set id = 4 where id = 1")
    shop.settle()


@scenario
def a_skipped_key_change_is_repaired_with_the_updates(shop):
    skip_key_change(shop)
    shop.capture = {}
    shop.restart()
    shop.equal("items")
    assert not shop.source_problems(), shop.source_problems()


@scenario
def a_later_mask_misses_the_row_of_a_skipped_key_change(shop):
    skip_key_change(shop)
    shop.capture |= {"columns.mask": ["shop.items.s"]}
    shop.restart()
    shop.reports("an edit may hide a column of table shop.items", "have its clear values")


main()
