"""Goal: after an edit of a Postgres source, its topics equal their tables, or a problem names a
remedy that makes them so; and a harmless edit is no problem.
Method: short scenarios (sync_pair.py) that compare a copy with the source's own tables."""
import re

from pipeline_process import weir
from postgres_capture import component
from sync_edits import PLAIN, await_idle_slots, effects, problem, refused_reset, reset, stopped
from sync_pair import EVOLVING, full_scenario, main

TABLES = """create table items(id int primary key, n int); insert into items values (1), (2), (3);
    create table other(id int primary key); insert into other values (1), (2);"""
NO_REPAIR = PLAIN | {"snapshot.repair": False}


def start(sync, source, sink=None):
    sync.source(TABLES)
    sync.start(sink, source).equal("items", "other")


def tool(sync, *arguments):
    return weir(*arguments, "--file", sync.weir.file)


def is_right(sync, name="shop"):
    """A change that arrives shows that the source streams, so it has decided about problems."""
    sync.apply("other items", "insert into other select max(id) + 1 from other")
    sync.until(lambda: not sync.weir.trace(name), f"{name} has no problem")


def reset_mends(sync, name="shop"):
    reset(sync, name)
    is_right(sync, name)


def edit(sync, source, sink=None):
    sync.reload(sync.components(sink, source))


@full_scenario
def successor_with_another_spelling_of_the_host_reports_the_gap(sync):
    start(sync, PLAIN)
    sync.reload(sync.sink("copy", {}))
    sync.source("delete from items where id = 1")
    dsn = sync.source.dsn.replace("127.0.0.1", "localhost")
    assert dsn != sync.source.dsn
    sync.reload(component("source", "next", {"dsn": dsn, "topic.prefix": "shop"}) +
                sync.sink("copy", {}))
    problem(sync, "next", "had records before.*weir reset next")
    reset_mends(sync, "next")


def partial_snapshots_skip_nothing(sync, source):
    start(sync, source)
    for row, partial in enumerate(({"snapshot.include.collection.list": ["public.other"]},
                                   {"snapshot.filter": {"public.other": "true"}}), 1):
        edit(sync, source | partial | {"snapshot.mode": "always"})
        is_right(sync)
        sync.weir.kill()
        sync.source(f"insert into items values ({row + 10}); update items set n = {row};"
                    f"delete from items where id = {row}; delete from other where id = {row}")
        sync.target("delete from other where id = 3")  # only a snapshot brings it back
        sync.weir.start()
        is_right(sync)
    sync.until(lambda: len(sync.source("select from pg_replication_slots")) == 1, "one slot")


@full_scenario
def partial_snapshot_at_each_start_skips_nothing(sync):
    partial_snapshots_skip_nothing(sync, PLAIN)


@full_scenario
def partial_exact_snapshot_at_each_start_skips_nothing(sync):
    partial_snapshots_skip_nothing(sync, {})


@full_scenario
def gap_is_a_problem_without_repairs_until_it_is_accepted(sync):
    start(sync, NO_REPAIR)
    for row in (1, 2):
        with stopped(sync, "shop"):
            await_idle_slots(sync)
            sync.source(f"delete from items where id = {row}")
            sync.weir.ask("DELETE", "/connectors/shop/offsets")
        problem(sync, "shop",
                'deleted before a new snapshot.*weir reset shop.*on_difference = "accept"')
        if row == 1:
            reset_mends(sync)
    sync.target("delete from items where id = 2")
    for options in ({"on_difference": "accept"}, {}):
        edit(sync, NO_REPAIR | options)
        is_right(sync)


@full_scenario
def rows_that_changed_without_events_are_a_problem_without_repairs(sync):
    start(sync, NO_REPAIR, EVOLVING)
    remedy = "weir snapshot shop public.items`, or set snapshot.repair = true"
    sync.source("alter table items add a int default 7")
    problem(sync, "shop", remedy)
    assert tool(sync, "snapshot", "shop", "public.items", "--where", "id = 1").returncode == 0
    sync.crash_weir()
    problem(sync, "shop", remedy)
    assert tool(sync, "snapshot", "shop", "public.items").returncode == 0
    is_right(sync)
    sync.source("alter table items add b int default 8")
    problem(sync, "shop", remedy)
    edit(sync, PLAIN, EVOLVING)
    is_right(sync)
    edit(sync, NO_REPAIR, EVOLVING)
    is_right(sync)
    sync.source("alter table items alter id type bigint using id + 10")
    problem(sync, "shop", "public.items may have changed without events.*weir reset shop")
    reset_mends(sync)


@full_scenario
def snapshot_of_a_partitioned_table_ends_its_problem(sync):
    sync.source("""create table parts(id int primary key) partition by range (id);
        create table low partition of parts for values from (0) to (9);
        create table high partition of parts default; insert into parts values (1), (11)""")
    start(sync, NO_REPAIR | {"publish.via.partition.root": True}, EVOLVING)
    sync.source("alter table parts add a int default 7")
    problem(sync, "shop", "weir snapshot shop public.parts")
    assert tool(sync, "snapshot", "shop", "public.parts").returncode == 0
    sync.equal("parts")
    is_right(sync)


@full_scenario
def harmless_statements_are_no_problem_without_repairs(sync):
    start(sync, NO_REPAIR | {"publication.mode": "all_tables", "skipped.operations": "none"},
          EVOLVING)
    for each in ("alter table items add note text; insert into items values (4)",
                 "vacuum full", "truncate items",
                 "alter table items replica identity full", "create index on items (n)",
                 "create table later(id int primary key); insert into later values (1)"):
        sync.source(each)
        sync.crash_weir()
        is_right(sync)


@full_scenario
def reset_keeps_a_slot_that_another_consumer_has_recreated(sync):
    start(sync, PLAIN)
    drop = f"pg_drop_replication_slot('{sync.name}')"
    place = "select confirmed_flush_lsn from pg_replication_slots"
    with stopped(sync, "shop"):
        await_idle_slots(sync)
        sync.source(f"select {drop}")
        sync.source("delete from items where id = 1")
        sync.source(f"select pg_create_logical_replication_slot('{sync.name}', 'pgoutput')")
        before = sync.source(place)
    problem(sync, "shop", f"recreated or advanced.*{re.escape(drop)}.*weir reset")
    assert drop in refused_reset(sync, "shop")
    assert sync.source(place) == before
    edit(sync, PLAIN | {"slot.name": "second"})
    reset_mends(sync)
    assert sync.source(f"{place} where slot_name = '{sync.name}'") == before


@full_scenario
def reset_of_a_busy_source_drops_its_own_slot(sync):
    start(sync, PLAIN)
    for _ in range(3):
        sync.source("insert into other select max(id) + 1 from other")
        reset_mends(sync)


@full_scenario
def undone_edit_is_no_problem_if_no_row_was_affected(sync):
    start(sync, PLAIN)
    # A repair would write rows without the column, if it ran before the edit is undone.
    for options in ({"skipped.operations": "d"},
                    {"columns.exclude": ["public.items.n"], "snapshot.repair": False},
                    {"message.key.columns": "public.items:n,id"}):
        edit(sync, PLAIN | options)
        sync.apply("other", "insert into other select max(id) + 1 from other")
        if "message.key.columns" in options:
            problem(sync, "shop", "record keys of public.items")
        edit(sync, PLAIN)
        is_right(sync)
        # A back-fill that was still running would write rows under the next edit.
        if "columns.exclude" in options:
            sync.until(lambda: "back-filled" in sync.weir.log().rsplit("reload: done", 1)[1],
                       "the back-fill ends")
            is_right(sync)


@full_scenario
def undone_edit_of_the_keys_is_a_problem_after_a_change(sync):
    start(sync, NO_REPAIR)
    edit(sync, NO_REPAIR | {"key_converter": "json_schema"})
    sync.apply("items", "insert into items values (4)")
    sync.weir.kill()
    sync.weir.write(sync.components(source=NO_REPAIR))
    sync.weir.start()
    problem(sync, "shop", "record keys of public.items.*weir reset shop")
    reset_mends(sync)


@full_scenario
def only_steps_that_change_keys_are_a_problem(sync):
    start(sync, PLAIN)
    step = {"transforms": "t", "transforms.t.type": "InsertHeader", "transforms.t.header": "h",
            "transforms.t.value.literal": "v"}
    edit(sync, PLAIN | step)
    is_right(sync)
    edit(sync, PLAIN | {"transforms": "t", "transforms.t.type": "Cast$Key",
                        "transforms.t.spec": "id:string"})
    problem(sync, "shop", "record keys of public.items.*weir reset shop")


@full_scenario
def step_counts_only_for_the_topics_of_its_predicate(sync):
    start(sync, PLAIN)
    step = {"transforms": "t", "transforms.t.type": "io.debezium.transforms.outbox.EventRouter",
            "transforms.t.predicate": "p", "predicates": "p",
            "predicates.p.type": "TopicNameMatches", "predicates.p.pattern": ".*outbox"}
    edit(sync, PLAIN | step)
    is_right(sync)
    edit(sync, PLAIN | step | {"predicates.p.pattern": ".*items"})
    problem(sync, "shop", "record keys of public.items")


@full_scenario
def later_repairs_do_not_hide_an_edit_of_exact_keys(sync):
    sync.source(TABLES + "update items set n = 10 * id; alter table items replica identity full")
    sync.start(EVOLVING, {"snapshot.repair": False}).equal("items", "other")
    keys = {"message.key.columns": "public.items:n"}
    edit(sync, keys | {"snapshot.repair": False}, EVOLVING)
    sync.expect("select pg_get_constraintdef(oid) from pg_constraint "
                "where conrelid = 'items'::regclass", "PRIMARY KEY (id)", "UNIQUE (n)")
    edit(sync, keys, EVOLVING)
    sync.apply("other", "insert into other values (3)")
    problem(sync, "shop", "record keys of public.items.*weir reset shop")
    sync.source("create unique index on items (n)")
    reset_mends(sync)


UNWRAP = {"transforms": "u", "transforms.u.type": "ExtractNewRecordState"}
ROWS = {"table": "items", "from": ["*.public.items"], "insert.mode": "upsert"}
MASK = {"transforms": "u,m", "transforms.m.type": "MaskField$Value", "transforms.m.fields": "n",
        "transforms.m.replacement": "7", "transforms.m.predicate": "p", "predicates": "p",
        "predicates.p.type": "TopicNameMatches", "predicates.p.pattern": "shop.public.items"}


def start_rows(sync, source, sink=ROWS):
    sync.source(TABLES + "update items set n = id")
    sync.start(sink, PLAIN | source).expect("select id from items", 1, 2, 3)


@full_scenario
def removed_mask_step_is_a_problem_and_an_added_one_is_not(sync):
    start_rows(sync, UNWRAP)
    edit(sync, PLAIN | UNWRAP | MASK, ROWS)
    sync.source("update items set n = 5 where id = 1")
    sync.expect("select n from items", 7, 2, 3)
    assert not sync.weir.trace("shop")
    edit(sync, PLAIN | UNWRAP, ROWS)
    problem(sync, "shop", "public.items lacks values.*former step.*weir reset shop")


@full_scenario
def dropped_deletes_are_a_problem_only_if_one_occurred(sync):
    drops = UNWRAP | {"transforms.u.delete.tombstone.handling.mode": "drop"}
    start_rows(sync, drops)
    edit(sync, PLAIN | UNWRAP, ROWS)
    sync.apply("items", "insert into items values (4, 4)")
    assert not sync.weir.trace("shop")
    edit(sync, PLAIN | drops, ROWS)
    sync.source("delete from items where id = 1; insert into items values (5, 5)")
    sync.expect("select id from items", 1, 2, 3, 4, 5)
    edit(sync, PLAIN | UNWRAP, ROWS)
    problem(sync, "shop", "public.items lacks the changes that `smt`")


@full_scenario
def undone_rounding_is_a_problem(sync):
    sync.source(TABLES + "alter table items alter n type numeric; update items set n = 0.1")
    sync.start(None, PLAIN | {"decimal.handling.mode": "double"})
    sync.expect("select id from items", 1, 2, 3)
    assert "former decimal.handling.mode" in effects(sync, sync.components(source=PLAIN))["shop"]
    edit(sync, PLAIN)
    problem(sync, "shop", "public.items.*has rounded.*weir reset shop")


@full_scenario
def omitted_column_of_an_unknown_type_is_a_problem(sync):
    sync.source(TABLES + "alter table items add words tsquery default 'a'")
    sync.start(EVOLVING, PLAIN | {"include.unknown.datatypes": False})
    sync.expect("select id from items", 1, 2, 3)
    edit(sync, PLAIN | {"include.unknown.datatypes": True}, EVOLVING)
    problem(sync, "shop", "public.items.*former include.unknown.datatypes.*weir reset shop")


@full_scenario
def undone_adjustment_of_field_names_is_a_problem(sync):
    sync.source(TABLES + 'alter table items add "unit price" int default 5')
    sync.start(EVOLVING, PLAIN | {"field.name.adjustment.mode": "avro"})
    sync.expect("select unit_price from items", 5, 5, 5)
    edit(sync, PLAIN, EVOLVING)
    problem(sync, "shop", "public.items.*former field.name.adjustment.mode.*weir reset shop")


@full_scenario
def undone_cast_is_a_problem(sync):
    cast = UNWRAP | {"transforms": "u,c", "transforms.c.type": "Cast$Value",
                     "transforms.c.spec": "n:int8"}
    start_rows(sync, {}, ROWS | cast)
    edit(sync, PLAIN, ROWS | UNWRAP)
    problem(sync, "copy", "changes or values of.*weir reset copy")
    edit(sync, PLAIN | cast, ROWS)
    sync.source("insert into items values (4, 257)")
    sync.expect("select n from items where id = 4", 1)
    edit(sync, PLAIN | UNWRAP, ROWS)
    problem(sync, "shop", "public.items lacks values.*former step")


def step_is_undone_after_a_change(sync, name, step, change):
    def text(steps):
        options = {name: steps}
        return sync.components(ROWS | options.get("copy", {}),
                               PLAIN | {"skipped.operations": "none"} | options.get("shop", {}))
    sync.source(TABLES)
    sync.weir.write(text(step))
    sync.weir.start()
    sync.expect("select id from items", 1, 2, 3)
    sync.source(change + "; insert into items values (4, 4)")
    sync.expect("select id from items where id = 4", 4)
    sync.reload(text({}))
    problem(sync, name, f"left out.*weir reset {name}")


@full_scenario
def truncate_that_a_source_has_unwrapped_is_a_problem_afterwards(sync):
    step_is_undone_after_a_change(sync, "shop", UNWRAP, "truncate items")


@full_scenario
def truncate_that_a_sink_has_unwrapped_is_a_problem_afterwards(sync):
    step_is_undone_after_a_change(sync, "copy", UNWRAP, "truncate items")


@full_scenario
def rewritten_delete_is_a_problem_afterwards(sync):
    rewrite = UNWRAP | {"transforms.u.delete.tombstone.handling.mode": "rewrite"}
    step_is_undone_after_a_change(sync, "shop", rewrite, "delete from items where id = 1")


@full_scenario
def field_moved_to_a_header_is_a_problem_afterwards(sync):
    move = UNWRAP | {"transforms": "u,h", "transforms.h.type": "HeaderFrom$Value",
                     "transforms.h.fields": "n", "transforms.h.headers": "n",
                     "transforms.h.operation": "move"}
    step_is_undone_after_a_change(sync, "copy", move, "select 1")


def miss_a_delete_in_another_publication(sync, source):
    sync.source("create publication given for all tables with (publish = 'insert, update')")
    start(sync, source)
    edit(sync, source | {"publication": {"mode": "existing", "name": "given"}})
    sync.until(lambda: sync.weir.log().count("streaming from") > 1, "the restart")
    if source == PLAIN:
        is_right(sync)
    else:
        sync.apply("other items", "insert into other select max(id) + 1 from other")
        problem(sync, "shop", "does not publish all of insert, update, delete and truncate")
    sync.source("delete from items where id = 1; insert into items values (4)")
    sync.expect("select id from items", 1, 2, 3, 4)
    edit(sync, source)


@full_scenario
def publication_that_has_left_out_deletes_is_a_problem_afterwards(sync):
    miss_a_delete_in_another_publication(sync, PLAIN)
    problem(sync, "shop", "changed without events.*weir reset shop")
    reset_mends(sync)


@full_scenario
def exact_format_repairs_what_a_publication_has_left_out(sync):
    miss_a_delete_in_another_publication(sync, {})
    is_right(sync)


@full_scenario
def text_does_not_erase_the_columns_of_a_typed_row(sync):
    start_rows(sync, UNWRAP)
    edit(sync, PLAIN | UNWRAP, ROWS | {"converter": "string"})
    sync.source("update items set n = 5 where id = 1")
    problem(sync, "copy", "the row would lose its values")
    edit(sync, PLAIN | UNWRAP, ROWS)
    sync.expect("select n from items where id = 1", 5)


def using(publication):
    return PLAIN | {"publication": {"mode": "existing", "name": publication}}


@full_scenario
def table_that_was_not_published_is_a_problem_afterwards(sync):
    sync.source(TABLES + "create publication given for table items, other")
    sync.start(None, using("given")).equal("items", "other")
    sync.source("alter publication given drop table items; delete from items where id = 1")
    problem(sync, "shop", "public.items")
    sync.source("alter publication given add table items")
    problem(sync, "shop", "changed without events.*weir reset shop")
    reset_mends(sync)


@full_scenario
def new_publication_without_a_table_is_a_problem_afterwards(sync):
    sync.source(TABLES + """create publication whole for table items, other;
        create publication part for table other""")
    sync.start(None, using("whole")).equal("items", "other")
    edit(sync, using("part"))
    problem(sync, "shop", "public.items")
    sync.until(lambda: sync.weir.log().count("streaming from") > 2, "the hand-over")
    sync.source("delete from items where id = 1; alter publication part add table items")
    problem(sync, "shop", "changed without events.*weir reset shop")


@full_scenario
def longer_column_list_is_no_problem(sync):
    sync.source(TABLES + "create publication given for table items (id, n), other")
    sync.start(EVOLVING, using("given")).equal("items", "other")
    sync.source("""alter table items add m int; update items set m = 5;
        alter publication given set table items (id, n, m), other""")
    sync.until(lambda: "column list changed" in sync.weir.log(), "the survey")
    sync.expect("select sum((to_jsonb(i) ->> 'm')::int) from items i", 15)
    is_right(sync)


@full_scenario
def narrower_publication_is_a_problem(sync):
    sync.source(TABLES + """create publication wide for table items, other;
        create publication narrow for table items where (id > 2), other""")
    sync.start(None, using("wide")).equal("items", "other")
    assert "may keep rows" in effects(sync, sync.components(None, using("narrow")))["shop"]
    edit(sync, using("narrow"))
    problem(sync, "shop", "changed without events.*weir reset shop")
    sync.source("delete from items where id = 1")
    edit(sync, using("wide"))
    sync.until(lambda: sync.weir.log().count("streaming from") > 3, "the second hand-over")
    problem(sync, "shop", "changed without events.*weir reset shop")
    reset_mends(sync)


@full_scenario
def wider_publication_is_back_filled(sync):
    sync.source(TABLES + """update items set n = 7;
        create publication narrow for table items (id) where (id > 2), other;
        create publication wide for table items, other""")
    sync.start(EVOLVING, using("narrow"))
    sync.source("insert into items values (0, 7), (4, 7)")
    sync.expect("select id from items where id = 4", 4)
    assert "public.items" in effects(sync, sync.components(EVOLVING, using("wide")))["shop"]
    edit(sync, using("wide"), EVOLVING)
    sync.expect("select id, n from items", *((each, 7) for each in range(5)))
    is_right(sync)


@full_scenario
def another_salt_is_a_problem(sync):
    hashed = PLAIN | {"columns.hash": ["public.items.n"]}
    start_rows(sync, hashed | {"columns.hash_salt": "first"}, {})
    edit(sync, hashed | {"columns.hash_salt": "second"})
    problem(sync, "shop", "hidden them in another way.*weir reset shop")
    reset(sync, "shop")
    sync.source("insert into items values (4, 1)")
    sync.expect("select count(*), count(distinct n) from items", (4, 3))
    assert not sync.weir.trace("shop")


def prefix_does_not_take_a_mask_off(sync, name):
    def file(prefix, **more):
        steps = {name: UNWRAP | MASK | more}
        sink = ROWS | {"from": [f"{prefix}.public.items"]} | steps.get("copy", {})
        return sync.components(sink, PLAIN | {"topic.prefix": prefix} | steps.get("shop", {}))
    sync.source(TABLES + "update items set n = id")
    sync.weir.write(file("shop"))
    sync.weir.start()
    sync.expect("select n from items", 7, 7, 7)
    assert "refusal: the predicate" in effects(sync, file("next"))[name]
    sync.reload(file("next"))
    problem(sync, name, "only if they had another prefix")
    sync.crash_weir()
    problem(sync, name, "only if they had another prefix")
    sync.source("insert into items values (4, 4)")
    sync.reload(file("next", **{"predicates.p.pattern": "next.public.items"}))
    sync.expect("select n from items", 7, 7, 7, 7)


@full_scenario
def prefix_does_not_take_off_the_mask_of_a_source(sync):
    prefix_does_not_take_a_mask_off(sync, "shop")


@full_scenario
def prefix_does_not_take_off_the_mask_of_a_sink(sync):
    prefix_does_not_take_a_mask_off(sync, "copy")


@full_scenario
def new_source_name_does_not_take_a_mask_off(sync):
    start_rows(sync, UNWRAP | MASK)
    renamed = component("source", "next", {"dsn": sync.source.dsn} | PLAIN | UNWRAP | MASK)
    assert "refusal: the predicate" in effects(sync, renamed)["next"]
    sync.reload(renamed)
    problem(sync, "next", "only if they had another prefix")


@full_scenario
def other_topic_names_do_not_take_a_mask_off(sync):
    start_rows(sync, UNWRAP | MASK)
    edit(sync, PLAIN | UNWRAP | MASK | {"topic": "{prefix}.{table}"}, ROWS)
    problem(sync, "shop", "matches shop.public.items but not shop.items")
    edit(sync, PLAIN | UNWRAP | MASK, ROWS)
    sync.source("insert into items values (4, 4)")
    sync.expect("select n from items", 7, 7, 7, 7)


@full_scenario
def mask_that_a_filter_keeps_from_streamed_rows_is_a_problem(sync):
    only_low = {"snapshot.filter": {"public.items": "id < 9"}}
    start(sync, only_low, EVOLVING)
    sync.apply("items", "insert into items values (10, 7)")
    edit(sync, only_low | {"columns.mask": ["public.items.n"]}, EVOLVING)
    problem(sync, "shop", "public.items had to be read again.*filter")
    reset(sync, "shop")
    sync.expect("select id from items", 1, 2, 3)
    sync.until(lambda: not sync.weir.trace("shop"), "no problem")


@full_scenario
def column_that_flat_also_writes_is_a_problem(sync):
    flat = {"format": "flat"}
    sync.source(TABLES + "alter table items add __op text")
    sync.start(None, flat)
    problem(sync, "shop", "public.items has the column __op")
    edit(sync, flat | {"columns.exclude": ["public.items.__op"]})
    sync.until(lambda: "has the column" not in sync.weir.trace("shop"), "the problem has ended")


@full_scenario
def plan_says_that_snapshot_options_start_no_snapshot(sync):
    start_rows(sync, {"snapshot.filter": {"public.items": "id < 9"}}, {})
    assert "public.items that the former" in effects(sync, sync.components(source=PLAIN))["shop"]


@full_scenario
def sink_that_has_merged_rows_under_a_former_key_is_a_problem(sync):
    def keyed(field):
        return {"from": ["shop.public.items"], "primary.key.mode": "record_value",
                "primary.key.fields": [field]}
    sync.source(TABLES + "update items set n = id % 2; alter table items replica identity full")
    sync.start(keyed("n"), PLAIN).expect("select id from items", 2, 3)
    edit(sync, PLAIN, keyed("id"))
    problem(sync, "copy", "primary.key.fields has left out.*weir reset copy")
    sync.target("alter table items drop constraint items_pkey, add primary key (id)")
    reset(sync, "copy")
    sync.equal("items")
    sync.until(lambda: not sync.weir.trace("copy"), "no problem")


if __name__ == "__main__":
    main()
