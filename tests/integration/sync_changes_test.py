"""Goal: the Postgres sink applies change events correctly, whatever constraints the target has.
Method: short scenarios between two private servers (sync_pair.py)."""
import contextlib

from postgres_server import PASSWORD
from sync_pair import DEBEZIUM, LARGE, change, exchange, full_scenario, main, scenario

ITEMS = "create table items(id int primary key, n int);"
ROWS = "insert into items values (1, 10), (2, 20);"
FAMILY = """create table parents(id int primary key, name text unique);
    create table children(id int primary key, parent int references parents {0});
    create table toys(id int primary key, parent int references parents {0});"""
MEMBERS = """insert into parents values (1, 'a'), (2, 'b');
    insert into children values (1, 1), (2, 2); insert into toys values (1, 1), (2, 2);"""
AUDIT = """create table audit(id int);
    create function note() returns trigger language plpgsql as
        $$ begin insert into audit values (new.id); return new; end $$;
    create trigger note after insert on parents for each row execute function note()"""


def keeps_large_values(sync, sink, source):
    sync.both("""create table items(id int primary key, n int, t text not null, j jsonb not null,
        b bytea, a text[], i int[])""")
    insert = """insert into items select g, 0, large(g), to_jsonb(large(g)), large(g)::bytea,
        array[large(g)], array(select hashint4(g + h) from generate_series(1, 900) h)
        from generate_series({}, {}) g;"""
    sync.source(LARGE + insert.format(1, 4))
    sync.start(sink, source).streaming()
    sync.apply("items", "update items set n = 1", "update items set id = 9 where id = 4",
               exchange("items", "id", 1, 2, 99),
               "update items set t = large(50) where id = 1; update items set n = 2",
               insert.format(5, 5) + "update items set id = 6 where id = 5; update items set n = 3",
               "delete from items where id = 1; update items set id = 1 where id = 3;"
               + insert.format(3, 3))


@scenario
def unchanged_large_values(sync):
    keeps_large_values(sync, {}, {"partitions": 3})


@scenario
def placeholders_with_one_record_per_batch(sync):
    keeps_large_values(sync, {"batch.size": 1}, DEBEZIUM | {"partitions": 3})


@scenario
def updates_of_missing_rows_write_each_row_once(sync):
    sync.source(ITEMS + "insert into items select g, 0 from generate_series(1, 200) g")
    sync.start().streaming()
    sync.apply("items", "update items set n = 1")
    sync.target("delete from items where id in (7, 200)")
    sync.target("select pg_create_logical_replication_slot('watch', 'test_decoding', true)")
    sync.apply("items", "update items set n = 2")
    sync.target("select pg_logical_emit_message(true, 'flush', '')")
    written = sync.target("""select split_part(data, ': ', 2), count(*)
        from pg_logical_slot_get_changes('watch', null, null)
        where data like 'table public.items:%' group by 1""")
    assert dict(written) == {"UPDATE": 198, "INSERT": 2}, written


@full_scenario
def omitted_large_values(sync):
    keeps_large_values(sync, {"batch.size": 2}, DEBEZIUM | {"toast": "omit"})


@full_scenario
def unchanged_values_in_large_batches(sync):
    sync.source(LARGE + """create table items(id int primary key, n int, t text);
        insert into items select g, 0, large(g) from generate_series(1, 700) g""")
    sync.start().streaming()
    sync.apply("items", "update items set n = 1",
               "update items set id = -id; update items set id = 701 + id", "delete from items")


@full_scenario
def unchanged_value_of_a_missing_row_is_bad(sync):
    sync.source(LARGE + """create table items(id int primary key, n int, t text);
        insert into items values (1, 0, large(1)), (2, 0, large(2))""")
    sync.start({"dlq": "bad"}).streaming()
    sync.target("delete from items where id = 1")
    sync.source("update items set n = 1")
    sync.expect("select id, n from items", (2, 1))
    assert [each.key() for each in sync.records("bad", 1)] == [b'{"id":1}']


def changes_one_equal_row(sync, source):
    sync.source(LARGE + """create table items(n int, t text, j json);
        alter table items replica identity full;
        insert into items select 1, null, '{"a": 1}' from generate_series(1, 4);
        insert into items values (null, null, null), (7, large(1), null)""")
    sync.start(source=source | {"partitions": 3}).streaming()
    one = "where ctid = (select min(ctid) from items where n = 1);"
    sync.apply("items", f"update items set t = 'x' {one}", f"delete from items {one}" * 2,
               "delete from items where n is null", "update items set n = 8 where n = 7",
               """insert into items values (3), (3); update items set n = 4 where n = 3;
               delete from items where n = 4; insert into items values (4)""",
               "insert into items values (5); truncate items; insert into items values (6)")


@scenario
def keyless_duplicates(sync):
    changes_one_equal_row(sync, {})


@full_scenario
def keyless_duplicates_in_the_default_format(sync):
    changes_one_equal_row(sync, DEBEZIUM)


@full_scenario
def keyless_rows_in_a_partitioned_target(sync):
    """Rows of different partitions can have the same ctid."""
    sync.source("""create table items(n int); alter table items replica identity full;
        insert into items values (1), (2)""")
    sync.target("""create table items(n int) partition by list (n);
        create table one partition of items for values in (1);
        create table rest partition of items default""")
    sync.start().streaming()
    sync.apply("items", "delete from items where n = 1")


@full_scenario
def compacted_topics(sync):
    changes_one_equal_row(sync, {"compact": True})


@full_scenario
def replica_identity_is_not_the_key(sync):
    sync.source("""create table items(id int primary key, n int not null unique);
        alter table items replica identity using index items_n_key;""" + ROWS)
    sync.start().streaming()
    sync.apply("items", "update items set n = n + 1", "delete from items where id = 1",
               "update items set id = 5")


@full_scenario
def deferrable_key_is_back_filled(sync):
    sync.source("""create table items(id int primary key deferrable, n int);
        alter table items replica identity full;""" + ROWS)
    sync.start().streaming()
    sync.apply("items", "update items set id = id + 1")


@full_scenario
def keys_of_other_types(sync):
    sync.source("""create table items(a numeric, b bytea, c timestamptz, d char(3), e int[],
        primary key (d, c, b, a, e)); insert into items values (1.0, '\\x00', now(), 'ab', '{1}')
        """)
    sync.start().identical("items")
    sync.apply("items", "update items set a = 1.00", "update items set d = 'abc'",
               "update items set a = 1.000; update items set a = 1", "delete from items")


@scenario
def skipped_triggers_and_truncates(sync):
    sync.both(FAMILY.format("on delete cascade on update cascade"))
    sync.target(AUDIT)
    sync.source(MEMBERS)
    sync.start({"triggers": "skip"}, {"partitions": 3}).streaming()
    tables = "parents children toys"
    sync.apply(tables, exchange("parents", "name", "'a'", "'b'", "'c'"),
               "update parents set id = 3 where id = 1", "delete from parents where id = 2")
    with contextlib.closing(sync.target.connect()) as session, session.cursor() as older:
        older.execute("begin isolation level repeatable read; select 1")
        sync.apply(tables, "insert into parents values (8); truncate parents cascade;" + MEMBERS)
        older.execute("select id from parents")
        assert older.fetchall() == [(3,)], "an older snapshot has lost its rows"
    sync.expect("select id from audit")


@scenario
def fired_triggers_and_deferrable_foreign_keys(sync):
    sync.both(FAMILY.format("deferrable"))
    sync.target(AUDIT)
    sync.start().streaming()
    tables = "parents children toys"
    sync.apply(tables, MEMBERS)
    sync.expect("select id from audit", 1, 2)
    sync.apply(tables, exchange("parents", "name", "'a'", "'b'", "'c'"),
               "delete from children; delete from toys; delete from parents")


def exchanges_unique_values(sync, sink, source):
    sync.both("create table items(id int primary key, n int unique, t text not null)")
    sync.target("alter table items add own int")
    sync.source(LARGE + """insert into items select g, g, case when g < 3 then large(g) else '' end
        from generate_series(1, 600) g""")
    sync.start(sink, source).streaming()
    sync.target("update items set own = id")
    sync.apply("items", exchange("items", "n", 1, 2, 0),
               "update items set n = -n; update items set n = 601 + n")
    sync.expect("select count(*) from items where own = id", 600)


@scenario
def exchanged_unique_values(sync):
    exchanges_unique_values(sync, {}, {})


@full_scenario
def exchanged_unique_values_across_batches(sync):
    exchanges_unique_values(sync, {"batch.size": 7}, {"partitions": 3})


@scenario
def identity_and_generated_columns(sync):
    sync.both("""create table items(id int generated always as identity primary key, n int,
        ticket bigint generated always as identity, s serial,
        twice int generated always as (n * 2) stored)""")
    sync.source("""alter table items add plain int default 1, alter id restart 50;
        insert into items(n) values (1), (2)""")
    sync.target("alter table items add plain int generated always as (1) stored")
    sync.start().streaming()
    sync.apply("items", "update items set n = n + 1", "insert into items(n) values (7)",
               "update items set id = default where n = 7", "update items set ticket = default",
               "insert into items(n) select generate_series(1, 600)")
    largest, = sync.source("select max(id), max(ticket), max(s) from items")
    following, = sync.target("insert into items(n) values (0) returning id, ticket, s")
    assert all(new > old for new, old in zip(following, largest)), (following, largest)


@scenario
def options_for_change_events(sync):
    sync.source(ITEMS + ROWS)
    sync.target("create table known(id int primary key, n int); insert into known values (2, 0)")
    url = f"jdbc:postgresql://127.0.0.1:{sync.target.server.port}/{sync.name}"
    sinks = {
        "kept": {"table": "archive.{table}", "delete.enabled": False, "truncate.enabled": False},
        "jdbc": {"dsn": None, "connection.url": url, "connection.username": "postgres",
                 "connection.password": PASSWORD, "state_schema": "Own State",
                 "collection.name.format": "${source.schema}_${source.table}"},
        "included": {"table": "${topic}", "field.include.list": ["id"]},
        "excluded": {"table": "{schema}.narrow", "field.exclude.list": ["n"]},
        "updated": {"table": "known", "insert.mode": "update"}}
    sync.start(more="".join(sync.sink(*each) for each in sinks.items())).streaming()
    sync.expect("select * from known", (2, 20))
    sync.apply("items", "delete from items where id = 1",
               "truncate items; insert into items values (3, 30)")
    sync.expect("select id from archive.items", 1, 2, 3)
    sync.expect("select * from public_items", (3, 30))
    sync.expect("select * from shop_public_items", 3)
    sync.expect("select * from narrow", 3)
    sync.expect('select sink, topic from "Own State".offsets', ("jdbc", "shop.public.items"))


@full_scenario
def envelopes_without_types(sync):
    sync.target("create table items(id int primary key, t text, j jsonb)")
    sync.start_sink()
    unchanged = "__debezium_unavailable_value"
    sync.produce(*(change("r", n, {"id": n, "t": "a", "j": "[1]"}) for n in (1, 2, 3)))
    sync.expect("select count(*) from items", 3)
    # A tombstone without its delete is what compaction leaves.
    sync.produce(({"id": 3}, None), change("u", 1, {"id": 1, "t": "b", "j": unchanged}),
                 change("d", 2, before={"id": 2}), ({"id": 2}, None))
    sync.expect("select id, t, j::text from items", (1, "b", "[1]"))


@full_scenario
def source_without_cuts(sync):
    sync.source(ITEMS + ROWS)
    sync.start(source={"delivery": "at_least_once"}).equal("items")
    sync.apply("items", "update items set id = id + 5")


@full_scenario
def large_batches_use_the_index(sync):
    sync.both(ITEMS + "insert into items select g, 0 from generate_series(1, 300000) g; analyze")
    sync.start(source={"snapshot.mode": "never"})
    sync.weir.wait_streaming(sync.source.server, sync.name)
    sync.source("update items set n = 1 where id <= 900;"
                "delete from items where id between 1001 and 1900")
    sync.expect("select n from items where id in (900, 1900)", 1)
    sync.target.disconnect_others()  # A session reports its statistics when it ends.
    query = "select {} from pg_stat_user_tables where relname = 'items'"
    sync.expect(query.format("n_tup_del"), 900)
    assert sync.target.value(query.format("seq_tup_read")) < 100_000


if __name__ == "__main__":
    main()
