"""Goal: a rolling migration of Postgres shards keeps their common copy right, or is a problem.
Method: merge two databases through two sinks or one topic, and alter one after the other."""
import contextlib
import itertools

from postgres_capture import component
from sync_edits import problem, reset
from sync_pair import EVOLVING, Database, main, scenario

ITEMS = "create table items(id int primary key, a text); insert into items values ({}, 'a')"
PARTITIONED = """
    create table items(id int primary key, a text, n numeric(10, 2) not null default 0)
        partition by range (id);
    create table items_all partition of items default;
    insert into items values ({}, 'a')"""
REUSE = "alter table items rename a to former; alter table items add a text"
BASIC = {"schema.evolution": "basic"}


@contextlib.contextmanager
def two_shards(sync, sink, shares_topic=False, schema=ITEMS, source=()):
    """Returns a function that runs a statement on a shard, and waits until the copy has it."""
    capture = dict(source, topic="all.{table}") if shares_topic else dict(source)
    sink = {**sink, "from": ["all.*"]} if shares_topic else sink
    keys = itertools.count(1000)

    def run(index, statement):
        key = next(keys)
        shards[index](statement)
        shards[index](f"insert into items(id) values ({key})")
        sync.expect(f"select id from items where id = {key}", key)
    with contextlib.closing(Database(sync.source.server, sync.name + "_east")) as east:
        shards = sync.source, east
        for key, each in enumerate(shards):
            each(schema.format(key))
        more = component("source", "east", {"dsn": east.dsn, "format": "exact",
                                            "slot.name": sync.name + "_east", **capture})
        if not shares_topic:
            more += sync.sink("east_copy", {**sink, "from": ["east.*"]})
        sync.start(sink, capture, more=more)
        sync.expect("select count(*) from items", 2)
        yield run
        sync.weir.stop()


def migrate(run, statement):
    run(0, statement)
    run(1, "select")
    run(1, statement)


@scenario
def equal_defaults_fill_all_rows(sync):
    with two_shards(sync, EVOLVING) as run:
        run(0, "alter table items add b boolean not null default true, add c int")
        run(0, "update items set b = false, c = 7 where id = 0")
        run(1, "select")
        run(1, "alter table items add b boolean not null default true, add c int")
        sync.expect("select id, b, c from items where b is not true or c is not null",
                    (0, False, 7))
        assert "wrong values" not in sync.weir.page("/health")


@scenario
def different_defaults_are_a_problem(sync):
    with two_shards(sync, EVOLVING) as run:
        migrate(run, "alter table items add at timestamptz default now()")
        problem(sync, "east_copy", "column at of .* may have wrong values")


@scenario
def a_second_copy_of_a_renamed_column_is_a_problem(sync):
    with two_shards(sync, BASIC) as run:
        migrate(run, "alter table items rename a to b")
        problem(sync, "east_copy", "column b of .* may have wrong values")


@scenario
def a_rename_in_a_shared_topic_is_a_problem(sync):
    with two_shards(sync, BASIC, shares_topic=True) as run:
        run(0, "alter table items rename a to b")
        problem(sync, "copy", "column b of .* may have wrong values")


@scenario
def a_kept_column_whose_name_returns_is_a_problem(sync):
    with two_shards(sync, BASIC) as run:
        run(0, "alter table items drop a")
        run(0, "alter table items add a text")
        problem(sync, "copy", "column a of .* may have wrong values")


@scenario
def a_default_fills_the_rows_of_each_source_of_a_topic(sync):
    with two_shards(sync, EVOLVING, shares_topic=True) as run:
        migrate(run, "alter table items add b boolean not null default true")
        sync.expect("select distinct b from items", True)
        assert "wrong values" not in sync.weir.page("/health")


@scenario
def a_default_that_may_overwrite_a_null_is_a_problem(sync):
    with two_shards(sync, EVOLVING) as run:
        run(0, "alter table items add n int default 5")
        run(0, "update items set n = null where id = 0")
        run(1, "alter table items add n int default 5")
        problem(sync, "east_copy", "column n of .* may have wrong values")


@scenario
def a_name_that_returns_in_a_shared_topic_is_a_problem(sync):
    with two_shards(sync, EVOLVING, shares_topic=True) as run:
        migrate(run, "alter table items add n int")
        for index in 0, 1:
            run(index, "alter table items drop a")
        assert "wrong values" not in sync.weir.page("/health")
        run(0, "alter table items add a text")
        problem(sync, "copy", "column a.* may have wrong values")


@scenario
def a_copy_keeps_a_type_without_a_limit(sync):
    with two_shards(sync, EVOLVING) as run:
        migrate(run, "alter table items add n numeric")
        run(1, "update items set n = 1.2345 where id = 1")
        run(0, "alter table items alter n type numeric(10, 2)")
        sync.expect("select n::text from items where id = 1", "1.2345")


@scenario
def a_default_replaces_no_null_of_a_shard_that_allows_it(sync):
    with two_shards(sync, EVOLVING, shares_topic=True) as run:
        migrate(run, "alter table items add n int not null default 5")
        run(1, "alter table items alter n drop not null")
        run(1, "update items set n = null where id = 1")
        run(0, "alter table items add other int")
        sync.expect("select id from items where n is null", 1)


@scenario
def a_name_that_moves_in_a_shared_topic_is_a_problem(sync):
    with two_shards(sync, EVOLVING, shares_topic=True) as run:
        migrate(run, "alter table items add n int")
        assert "wrong values" not in sync.weir.page("/health")
        run(0, REUSE)
        problem(sync, "copy", "column a, former of .* may have wrong values")


@scenario
def a_name_that_moves_in_one_of_two_sinks_is_a_problem(sync):
    with two_shards(sync, BASIC) as run:
        run(0, REUSE)
        problem(sync, "copy", "column a of .* may have wrong values")


@scenario
def a_lagging_shard_does_not_narrow_a_partitioned_copy(sync):
    with two_shards(sync, {"schema.evolution": "mirror"}, True, PARTITIONED) as run:
        run(0, "alter table items alter n type numeric(12, 4)")
        run(0, "update items set n = 1.2345 where id = 0")
        run(1, "alter table items add other int")
        sync.expect("select n::text from items where id = 0", "1.2345")


@scenario
def a_second_rename_without_an_order_is_a_problem(sync):
    unordered = {"delivery": "at_least_once"}
    with two_shards(sync, EVOLVING, schema=PARTITIONED, source=unordered) as run:
        migrate(run, "alter table items rename a to b")
        problem(sync, "east_copy", "column b of .* may have wrong values")


@scenario
def defaults_from_before_the_capture_are_no_problem(sync):
    schema = ITEMS + "; alter table items add at timestamptz default now(), add n int default 5"
    with two_shards(sync, EVOLVING, True, schema) as run:
        run(0, "update items set n = null where id = 0")
        migrate(run, "alter table items add other int")
        run(0, "alter table items add last int")
        sync.expect("select id from items where n is null", 0)
        assert "wrong values" not in sync.weir.page("/health")


@scenario
def a_reset_after_a_new_column_is_no_problem(sync):
    with two_shards(sync, BASIC) as run:
        migrate(run, "alter table items add c int")
        reset(sync, "copy")
        run(0, "update items set c = 7 where id = 0")
        sync.expect("select id from items where c = 7", 0)
        assert "wrong values" not in sync.weir.page("/health")


@scenario
def shards_may_differ_only_in_their_oids(sync):
    """The target's database has the name of the source's, so it serves as the second shard."""
    oid = "select 'items'::regclass::oid"
    sync.source(ITEMS.format(0))
    sync.target(ITEMS.format(1))
    if sync.source(oid) == sync.target(oid):
        sync.target("drop table items;" + ITEMS.format(1))
    sync.start({"table": "merged"}, more=component("source", "east", {
        "dsn": sync.target.dsn, "format": "exact", "topic.prefix": "shop",
        "slot.name": sync.name + "_east", "tables": ["public.items"]}))
    sync.expect("select count(*) from merged", 2)
    for key, shard in enumerate((sync.source, sync.target) * 2, 10):
        shard(f"alter table items add c{key // 2} int not null default {key if key > 11 else 0}")
        shard(f"insert into items(id) values ({key})")
        sync.expect(f"select id from merged where id = {key}", key)
    problem(sync, "copy", "column c6 of .* may have wrong values")


main()
