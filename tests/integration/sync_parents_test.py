"""Goal: a partitioned table of the copy follows its OID through renames, with its views.
Method: short scenarios (sync_pair.py)."""
import re

from sync_edits import reset
from sync_follow import EVENTS, ROWS, THIRD, follow, in_one_backlog, stop_sink, wait_for_problem
from sync_pair import change, full_scenario, main, scenario
from sync_schemas import MIRROR

TOTAL = "create view total as select count(*) from events;"
OTHER = """create table other(id int primary key, n int) partition by range (id);
    create table other_1 partition of other default; insert into other values (1, 1);"""
SWAP = """alter table events rename to spare; alter table other rename to events;
    alter table spare rename to other"""
COLUMNS = """select attrelid::regclass::text, attname from pg_attribute
    where attrelid::regclass::text ~ '^(events|other)(_.)?$' and attnum > 0"""


def renames_parents_at_a_new_partition(sync, mode):
    sync.both(EVENTS + f"""
        create table events_3 partition of events {THIRD[:-1]} partition by list (id);
        create table events_4 partition of events_3 for values in (1);
        create view total as select count(*) from events;
        create view part as select count(*) from events_3""")
    sync.start({**MIRROR, "schema.evolution": mode}).streaming()
    for each in ("""alter table events rename to log; alter table events_3 rename to log_3;
            create table log_5 partition of log_3 for values in (2);
            insert into log values (2, 20)""", "alter table log rename to events",
                 """alter table events rename to former;
            create table events(id int, day int, v text, primary key (id, day))
                partition by range (day);
            create table late partition of events for values from (50) to (60);
            insert into events values (3, 50); insert into former values (4, 1)"""):
        follow(sync, each)
        sync.expect_same("table total union all table part")
    sync.expect_same("select attname from pg_attribute where attrelid = 'former'::regclass")
    sync.verb("verify", 0)


@scenario
def a_mirror_renames_parents_at_a_new_partition(sync):
    renames_parents_at_a_new_partition(sync, "mirror")


@full_scenario
def basic_renames_parents_at_a_new_partition(sync):
    renames_parents_at_a_new_partition(sync, "basic")


@full_scenario
def parents_exchange_their_names(sync):
    sync.both(EVENTS + TOTAL)
    sync.source(ROWS + OTHER)
    sync.start(MIRROR).streaming()
    follow(sync, SWAP)
    sync.expect("table total", 19)
    sync.expect_same(COLUMNS)
    reset(sync, "copy")
    follow(sync, "insert into other values (20, 1)")
    sync.expect("table total", 20)
    sync.expect_same(COLUMNS)


def a_successor_gets_its_own_table(sync, mode, is_stopped=False, source=None):
    sync.both(EVENTS + TOTAL + "alter table events add n numeric(12, 4) check (n > 0)")
    sync.source(ROWS + "update events set n = 1.2345")
    sync.start({**MIRROR, "schema.evolution": mode}, source).equal("events")
    replace = f"""alter table events rename to other;
        create table events(id int, day int, v text, n numeric(10, 2), primary key (id, day))
            partition by range (day);
        create table events_3 partition of events {THIRD}
        insert into events values (1, 20, 'last', -1)"""
    if is_stopped:
        in_one_backlog(sync, "events_3", replace)
    follow(sync, "select" if is_stopped else replace)
    sync.expect("table total", 19)


def a_successor_is_withdrawn(sync, mode):
    a_successor_gets_its_own_table(sync, mode)
    follow(sync, "alter table events rename to failed; alter table other rename to events")
    sync.expect("table total", 19)


@full_scenario
def full_gives_a_successor_its_own_table(sync):
    a_successor_is_withdrawn(sync, "full")


@full_scenario
def a_successor_gets_its_own_table_in_a_backlog(sync):
    a_successor_gets_its_own_table(sync, "mirror", is_stopped=True)


@full_scenario
def a_successor_gets_its_own_table_without_an_order(sync):
    a_successor_gets_its_own_table(sync, "full", source={"delivery": "at_least_once"})


@full_scenario
def a_parent_that_is_left_without_an_order_is_a_problem(sync):
    sync.source(EVENTS + ROWS)
    sync.target("create table other(id int, day int, v text) partition by range (day)")
    sync.start(source={"delivery": "at_least_once"}).equal("events")
    sync.source("alter table events rename to other")
    sync.target(re.search("DROP TABLE .*?;", sync.problem("whose copy is now empty"))[0])
    follow(sync, "update other set v = 'x'")


@full_scenario
def a_parent_is_renamed_in_a_backlog_beside_a_partition_of_the_user(sync):
    sync.both(EVENTS + TOTAL)
    sync.target("create table own partition of events for values from (90) to (99)")
    sync.start(MIRROR).streaming()
    in_one_backlog(sync, "log_3", f"""alter table events rename to log;
        create table log_3 partition of log {THIRD} insert into log values (20, 20, 'last')""")
    sync.expect("table total", 1)
    sync.streaming()


SUBTREE = EVENTS + ROWS + f"""alter table events add n numeric(12, 4) default 1.2345;
    create table other(like events including all) partition by range (day);
    create table other_1 partition of other for values from (0) to (10);
    create table events_3 partition of events {THIRD[:-1]} partition by list (id);
    create table events_4 partition of events_3 for values in (1)"""
DETACH = "drop table events_4; alter table events detach partition events_3;"
FIFTH = "create table events_5 partition of events_3 for values in (2);"


@full_scenario
def a_moved_subtree_follows_at_its_next_partition(sync):
    sync.source(SUBTREE)
    sync.start().streaming()
    sync.source(DETACH + "alter table other attach partition events_3 for values from (30) to (40);"
                + FIFTH + "insert into other values (2, 30)")
    sync.equal("other", "events")


@full_scenario
def a_moved_subtree_follows_once_its_last_partition_is_detached(sync):
    sync.source(SUBTREE)
    sync.start().streaming()
    follow(sync, f"""alter table events_3 detach partition events_4;
        alter table events detach partition events_3;
        alter table other attach partition events_3 {THIRD} {FIFTH}
        insert into other values (2, 20)""")


@full_scenario
def a_dropped_partition_leaves_the_key_of_its_siblings(sync):
    sync.source("""create table t(a int, e text, k text generated always as (lower(e)) stored,
        primary key (a, k)) partition by list (a)""")
    for each in (1, 2):
        sync.source(f"""create table t{each} partition of t for values in ({each});
            alter table t{each} replica identity full""")
    keys = "select conrelid::regclass::text from pg_constraint where conname ~ '^t.?_pkey'"
    sync.start(MIRROR).expect_same(keys)
    follow(sync, "insert into t1 values (1, 'x'); drop table t1")
    sync.expect_same(keys)


@full_scenario
def a_detached_subtree_leaves_the_types_of_its_root(sync):
    sync.source(SUBTREE)
    sync.start({"schema.evolution": "full"}).streaming()
    sync.source(DETACH + "alter table events_3 alter n type numeric(10, 2);" + FIFTH
                + "insert into events_3 values (2, 20)")
    wait_for_problem(sync, "events_3 lacks the rows of public.events_5")
    sync.equal("events", "events_5")


@full_scenario
def a_truncate_of_the_root_needs_no_definition(sync):
    sync.source(EVENTS + ROWS)
    sync.start().equal("events")
    truncate = change("t", None)[1]
    # With a null txId, the truncate begins a snapshot.
    for transaction in 7, None:
        truncate["source"].update(table="events", txId=transaction)
        sync.produce((None, truncate), topic="shop.public.events")
        sync.expect("select count(*) from events", (0,))
        sync.target("insert into events values (1, 1)")


@full_scenario
def the_root_replaces_the_rows_of_its_partitions(sync):
    sync.source(EVENTS + ROWS)
    sync.start().streaming()
    sync.weir.ask("PUT", "/connectors/shop/stop")
    sync.source("delete from events where id > 1")
    sync.reload(sync.components(source={"publish.via.partition.root": True}))
    reset(sync, "shop")
    sync.weir.ask("PUT", "/connectors/shop/resume")
    sync.equal("events")


@full_scenario
def an_ordinary_table_takes_its_name_back(sync):
    sync.source("create table t(id int primary key); insert into t values (1)")
    sync.start(MIRROR).streaming()
    follow(sync, """alter table t rename to p; create table t(like p) partition by range (id);
        alter table t attach partition p default""",
           "alter table t rename to u; create table t(like p including all); insert into t table u")
    assert not sync.weir.trace("copy")


@full_scenario
def basic_gives_a_successor_its_own_table(sync):
    a_successor_is_withdrawn(sync, "basic")


@full_scenario
def a_successor_continues_in_the_copy_of_a_dropped_parent(sync):
    sync.both(EVENTS)
    sync.target(TOTAL)
    sync.start().streaming()
    follow(sync, "drop table events;" + EVENTS + ROWS)
    sync.expect("table total", 19)
    reset(sync, "copy")
    follow(sync, "insert into events values (20, 1)")
    sync.expect("table total", 20)
    assert not sync.weir.trace("copy")


SUCCESSOR = f"""alter table events rename to other;
    create table events(like other including all) partition by range (day);
    create table events_0 partition of events {THIRD} insert into events values (20, 20);"""


@full_scenario
def a_parent_without_partitions_is_not_taken_for_dropped(sync):
    sync.source(EVENTS)
    sync.start().streaming()
    sync.source("drop table events_1, events_2")
    sync.until(lambda: "stays in the target" in sync.weir.log(), "the warning")
    sync.source(SUCCESSOR + """create table other_4 partition of other default;
        insert into other values (30, 30)""")
    sync.equal("events", "other")


@full_scenario
def a_restored_successor_keeps_its_name(sync):
    sync.source(EVENTS + ROWS)
    sync.start(MIRROR).streaming()
    follow(sync, SUCCESSOR, "drop table other")
    stop_sink(sync)
    sync.target(f"""drop schema weir cascade; drop table events;
        {EVENTS.split(";", maxsplit=1)[0]}; create table events_0 partition of events {THIRD}
        {TOTAL}""")
    sync.weir.ask("PUT", "/connectors/copy/resume")
    follow(sync, "insert into events values (21, 21)")
    sync.expect("table total", 2)


@full_scenario
def parents_move_between_schemas(sync):
    sync.both(EVENTS + TOTAL + "create schema archive")
    sync.source(ROWS)
    sync.start(MIRROR).streaming()
    follow(sync, """alter table events set schema archive;
        create table events(id int primary key) partition by range (id);
        create table late partition of events default; insert into events values (1)""")
    sync.expect("table total", 19)


@full_scenario
def a_view_with_the_new_name_is_a_problem(sync):
    sync.both(EVENTS + "create view other as table events")
    sync.source(ROWS)
    sync.start().streaming()
    sync.source("drop view other; alter table events rename to other")
    wait_for_problem(sync, "because another table has its name")
    sync.target("drop view other")
    follow(sync, "update other set v = 'x'")


@full_scenario
def a_parent_and_an_ordinary_table_exchange_their_names(sync):
    sync.both(EVENTS + TOTAL)
    sync.source(ROWS + "create table other(id int primary key); insert into other values (1)")
    sync.start(MIRROR).streaming()
    for each in (SWAP + "; insert into events values (2)", SWAP + "; update events set v = 'x'",
                 "drop table other; alter table events rename to other"):
        follow(sync, each)
        sync.expect("table total", 19)


@full_scenario
def a_foreign_key_moves_to_the_successor(sync):
    sync.source(EVENTS + ROWS + """create table link(id int primary key, day int,
        constraint f foreign key (id, day) references events)""")
    sync.start(MIRROR).streaming()
    sync.expect_same("select conname from pg_constraint where conname = 'f'")
    follow(sync, f"""alter table events rename to other;
        create table events(like other including all) partition by range (day);
        create table events_3 partition of events {THIRD} insert into events values (20, 20);
        alter table link drop constraint f, add constraint f foreign key (id, day)
            references events;
        insert into link values (20, 20)""")


@full_scenario
def a_reset_keeps_a_parent_that_has_replaced_another(sync):
    sync.source(EVENTS + ROWS)
    sync.start(MIRROR).streaming()
    follow(sync, """drop table events;
        create table events(id int, day int, v text, n int, primary key (id, day))
            partition by range (day);
        create table events_5 partition of events for values from (50) to (60);
        create table events_6 partition of events for values from (60) to (70);
        insert into events values (50, 50), (60, 60)""")
    sync.expect_same(COLUMNS)
    sync.target(TOTAL)
    reset(sync, "copy")
    follow(sync, "insert into events values (51, 51)")
    sync.expect("table total", 3)


@full_scenario
def basic_reports_a_dropped_parent_whose_name_is_taken(sync):
    sync.source(EVENTS + ROWS + OTHER)
    sync.start().streaming()
    sync.source("drop table events")
    sync.until(lambda: "stays in the target" in sync.weir.log(), "the warning")
    sync.source("alter table other rename to events")
    sync.equal("events")
    wait_for_problem(sync, "has dropped table public.events_.* stays in the target")


if __name__ == "__main__":
    main()
