"""Goal: an edit of the form of records, or a skipped change, leaves a right copy or a problem.
Method: deliver a table in Debezium's format, edit one option, and read the copy and /health."""
from mysql_pipeline import GATE, ITEMS, main, numbers
from pipeline_process import weir
from reading import read_to_end
from sync_edits import effects, problem, reset
from sync_pair import EVOLVING, scenario


def has_header(shop, table, name):
    """For each record of the table's topic."""
    records = read_to_end(shop.weir.address, f"shop.shop.{table}", 1, fetch_wait_max_ms=10)
    return [name in dict(each.headers() or []) for each in records]


def edit(shop, table, before, after):
    shop.capture = {"format": "debezium", **before}
    shop.run()
    shop.await_events(table, 1)
    shop.weir.stop()
    shop.capture |= after
    shop.run()


def reports_former_keys(shop, table):
    shop.reports(f"shop.{table} has records that were written with other options",
                 "keeps the earlier rows")


@scenario
def a_table_is_read_again_under_other_field_names(shop):
    shop.source("""create table t(id int primary key, `first-name` text);
        insert into t values (1, 'a')""")
    edit(shop, "t", {}, {"field.name.adjustment.mode": "avro"})
    shop.await_events("t", 2)
    assert shop.events("t")[1]["after"] == {"id": 1, "first_name": "a"}


@scenario
def another_format_of_a_decimal_key_is_a_problem(shop):
    shop.source(ITEMS + "create table t(id decimal(10) primary key); insert into t values (1)")
    edit(shop, "t", {}, {"decimal_format": "NUMERIC"})
    reports_former_keys(shop, "t")
    assert "shop.items" not in shop.source_problems()


@scenario
def another_name_of_a_key_schema_is_a_problem(shop):
    shop.source("create table `t-1`(id int primary key); insert into `t-1` values (1)")
    edit(shop, "t-1", {"key_converter": "json_schema"}, {"schema.name.adjustment.mode": "avro"})
    reports_former_keys(shop, "t-1")


@scenario
def deletes_that_lacked_their_tombstones_are_a_problem(shop):
    shop.source(ITEMS)
    unwrap = [{"type": "ExtractNewRecordState", "drop.tombstones": "false"}]
    edit(shop, "items", {"smt": unwrap, "tombstones.on.delete": False},
         {"tombstones.on.delete": True})
    reports_former_keys(shop, "items")


@scenario
def a_new_snapshot_announces_an_excluded_column(shop):
    shop.source(ITEMS)
    shop.capture = {"format": "debezium", "snapshot.mode": "always"}
    shop.start_copy()
    shop.expect("select s from public.items where id = 1", "a")
    shop.capture["columns.exclude"] = ["shop.items.s*"]
    shop.restart()
    problem(shop, "copy", "public.items")


@scenario
def a_skipped_key_change_during_a_read_is_a_problem(shop):
    shop.source(f"""create table many(id int primary key, code int not null unique);
        insert into many select g, g from {numbers(400)}; select get_lock('gate', 1)""")
    shop.capture = {"format": "debezium", "snapshot.filter": {"shop.many": GATE},
                    "snapshot.chunk_rows": 100, "message.key.columns": "shop.many:code",
                    "columns.exclude": ["shop.many.id"], "skip.messages.without.change": True}
    shop.run()
    shop.await_events("many", 200)
    shop.source("update many set id = 0 where id = 400; select release_lock('gate')")
    shop.reports("shop.many may lack a row")


@scenario
def rewritten_deletes_are_a_problem_under_another_mode(shop):
    shop.source(ITEMS)
    before, after = ({"smt": [{"type": "ExtractNewRecordState",
                               "delete.tombstone.handling.mode": each}]}
                     for each in ("rewrite", "tombstone"))
    edit(shop, "items", before, after)
    reports_former_keys(shop, "items")


@scenario
def another_form_of_a_key_that_a_step_makes_is_a_problem(shop):
    shop.source("""create table t(id int primary key, code binary(2));
        insert into t values (1, 'ab')""")
    step = {"type": "ValueToKey", "fields": "code",
            "predicate": {"type": "TopicNameMatches", "pattern": r"shop\.shop\.t"}}
    edit(shop, "t", {"format": "flat", "smt": [step]}, {"binary.handling.mode": "hex"})
    reports_former_keys(shop, "t")


@scenario
def another_converter_for_a_table_without_a_key_is_a_problem(shop):
    shop.source("create table t(id int); insert into t values (1)")
    edit(shop, "t", {"format": "flat", "smt": [{"type": "ValueToKey", "fields": "id"}]},
         {"key_converter": "json_schema"})
    reports_former_keys(shop, "t")


@scenario
def a_table_must_not_move_out_of_the_reach_of_a_mask(shop):
    shop.source(ITEMS)
    mask = {"type": "MaskField$Value", "fields": "s",
            "predicate": {"type": "TopicNameMatches", "pattern": r"shop\.shop\.items"}}
    shop.capture = {"format": "flat", "smt": [mask]}
    shop.run()
    shop.await_events("items", 3)
    shop.capture["topic"] = "{prefix}.{table}"
    assert "matches shop.shop.items but not shop.items" in effects(shop, shop.text())["shop"]
    shop.restart()
    shop.stops("matches shop.shop.items but not shop.items")


@scenario
def a_read_after_changes_does_not_announce_the_reset(shop):
    """A sink discards its rows at the header, so a later read must not have it."""
    shop.source("create table t(id int primary key); insert into t values (1)")
    shop.capture = {"format": "debezium", "tombstones.on.delete": False}
    shop.run()
    shop.await_events("t", 1)
    shop.source("delete from t")
    shop.settle()
    reset(shop, "shop")
    shop.until(lambda: len(shop.events("marks", "r")) > 0, "the new snapshot")
    shop.source("insert into t values (1), (2)")
    shop.settle()
    done = weir("snapshot", "shop", "shop.t", "--where", "id = 1", "--file", shop.weir.file)
    assert done.returncode == 0, done
    assert [each["op"] for each in shop.events("t")][-4:] == ["t", "c", "c", "r"]
    assert not any(has_header(shop, "t", "__weir.reloaded"))
    assert any(has_header(shop, "marks", "__weir.reloaded"))


@scenario
def each_further_snapshot_of_a_table_without_a_key_is_marked(shop):
    shop.source("create table t(id int); insert into t values (1)")
    edit(shop, "t", {"snapshot.mode": "always"}, {})
    shop.await_events("t", 2)
    assert has_header(shop, "t", "__weir.keyless") == [False, True]


@scenario
def a_repeated_snapshot_is_a_problem_without_the_key(shop):
    shop.source(ITEMS)
    shop.capture = {"format": "debezium", "snapshot.mode": "always"}
    shop.more = shop.sink("copy", {**EVOLVING, "primary.key.mode": "none"})
    shop.run()
    shop.expect("select id from public.items", 1, 2, 3)
    assert not shop.weir.trace("copy")
    shop.restart()
    problem(shop, "copy", "may have repeated rows of table public.items")


@scenario
def a_truncate_without_an_order_is_a_problem(shop):
    shop.source(ITEMS + "create table stage like items")
    shop.capture = {"delivery": "at_least_once", "topic.creation.default.partitions": 4,
                    "topic.creation.default.replication.factor": 1}
    shop.start_copy("items", "stage")
    assert not shop.source_problems()
    shop.source("truncate stage; alter table items drop primary key, add primary key(n)")
    shop.reports("the truncate event of table shop.stage", "the truncate event of table shop.items")


main()
