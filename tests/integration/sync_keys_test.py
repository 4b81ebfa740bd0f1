"""Goal: the copy keeps its rows and constraints while the source's keys change.
Method: short scenarios (sync_pair.py)."""
from sync_follow import EVENTS, wait_for_problem
from sync_pair import EVOLVING, full_scenario, main, scenario
from sync_schemas import MIRROR, PARTS

TWO_KEYS = """create table t(id int primary key, u int not null, v text);
    create unique index t_u on t(u);"""
CHILD = "create table c(id int primary key, t int references t deferrable);"
ROWS = "insert into t values (1, 10, 'a'), (2, 20, 'b');"
BY_INDEX = "alter table t replica identity using index t_u;"
BY_DEFAULT = "alter table t replica identity default;"


def migrate(sync, *transactions):
    """After each transaction and a further change, the copy has the source's rows and parts."""
    for number, each in enumerate(transactions):
        sync.source(each)
        sync.apply("t", f"update t set v = '{number}'")
        sync.streaming()
        sync.expect_same(PARTS)
    assert "problems" not in sync.weir.page("/health")


@scenario
def a_mirror_gets_a_primary_key_that_records_lack(sync):
    sync.source(TWO_KEYS + CHILD + ROWS + BY_INDEX)
    sync.start(MIRROR).streaming()
    migrate(sync, "insert into c values (1, 1)", BY_DEFAULT, BY_INDEX)


@full_scenario
def a_dump_keeps_its_keys_when_the_identity_changes(sync):
    sync.both(TWO_KEYS + CHILD + "alter table t add unique using index t_u")
    sync.source(ROWS)
    sync.start({"triggers": "skip"}).streaming()
    migrate(sync, BY_INDEX, BY_DEFAULT, BY_INDEX)


@full_scenario
def a_mirror_follows_a_primary_key_beside_the_identity(sync):
    sync.source(TWO_KEYS + ROWS + BY_INDEX)
    sync.start(MIRROR).streaming()
    migrate(sync, "alter table t drop constraint t_pkey, add primary key (v, id)",
            "alter table t rename id to number", "alter table t drop constraint t_pkey",
            "alter table t add primary key (u)", "alter table t drop constraint t_pkey")


@full_scenario
def a_dump_gets_the_next_primary_key(sync):
    sync.both(TWO_KEYS + BY_INDEX)
    sync.source(ROWS)
    sync.start(EVOLVING).streaming()
    migrate(sync, "alter table t drop constraint t_pkey", "alter table t add primary key (id)",
            "alter table t drop constraint t_pkey, add primary key (v, id)")


def violate_primary_key(sync, sink):
    sync.both(TWO_KEYS + CHILD + BY_INDEX)
    sync.source(ROWS)
    sync.start(sink).streaming()
    sync.weir.kill()
    # The rename keeps the sink from merging the insert with the update.
    for each in ("alter table t drop constraint t_pkey cascade",
                 "insert into t values (1, 30, 'twin')", "alter table t rename id to n",
                 "update t set n = 3 where u = 30", "alter table t add primary key (n)",
                 "alter table c add foreign key (t) references t deferrable"):
        sync.source(each)
    sync.weir.start()
    migrate(sync, "select")
    assert 'DROP CONSTRAINT "t_pkey"' in sync.weir.log()


@full_scenario
def rows_violate_the_primary_key_of_a_dump(sync):
    violate_primary_key(sync, EVOLVING)


@full_scenario
def rows_violate_the_primary_key_of_a_mirror(sync):
    violate_primary_key(sync, MIRROR)


@full_scenario
def a_mirror_gets_the_primary_key_with_other_key_columns(sync):
    sync.source("""create table t(id int primary key, u int not null, v text);
        alter table t replica identity full;""" + ROWS)
    sync.start(MIRROR, {"message.key.columns": "public.t:u"}).streaming()
    wait_for_problem(sync, "no unique index of public.t covers its record key")
    sync.expect("select pg_get_constraintdef(oid) from pg_constraint where conrelid = 't'::regclass"
                " and contype <> 'n'", "PRIMARY KEY (id)", "UNIQUE (u)")
    sync.source("create unique index t_u on t (u)")
    sync.until(lambda: "problems" not in sync.weir.page("/health"), "the problem ends")
    sync.reload(sync.components(MIRROR))
    migrate(sync, "select")


@full_scenario
def a_null_key_gets_a_value(sync):
    sync.both("create table t(id int primary key, u int unique);"
              "alter table t replica identity full")
    sync.source("insert into t values (1, 1), (2, null), (3, null)")
    sync.start(source={"message.key.columns": "public.t:u"}).streaming()
    sync.apply("t", "update t set u = 2 where id = 2", "update t set u = null where id = 1",
               "update t set u = id + 10; update t set u = null where id = 3")
    assert "problems" not in sync.weir.page("/health")


@full_scenario
def deletes_without_the_key_of_the_root_are_a_problem(sync):
    sync.source("""create table t(id int primary key, u int not null) partition by list (id);
        create table t1 partition of t default; create unique index u1 on t1(u);
        alter table t1 replica identity using index u1""")
    sync.start(source={"publish.via.partition.root": True})
    wait_for_problem(sync, "the replica identity of public.t1 lacks a part of the record key")


@full_scenario
def a_generated_primary_key_is_a_problem(sync):
    sync.source("create table t(e text, k text generated always as (lower(e)) stored primary key)")
    sync.start()
    wait_for_problem(sync, "the key of public.t .k. has a generated column")


@full_scenario
def a_partly_generated_key_is_a_problem_without_exact(sync):
    sync.source("""create table t(a int, e text not null,
        k text generated always as (lower(e)) stored, primary key (a, k))""")
    plain = {"format": "debezium", "columns.exclude": ["public.t.k"]}
    sync.start(source=plain)
    wait_for_problem(sync, "the key of public.t .a, k. has a generated column")
    sync.source("alter table t replica identity full")
    sync.reload(sync.components(source={**plain, "message.key.columns": "public.t:a,e"}))
    sync.source("insert into t values (1, 'a'), (1, 'b'); update t set e = 'c' where e = 'a'")
    sync.expect_same("select a, e from t")
    sync.until(lambda: "generated column" not in sync.weir.page("/health"), "the problem ends")


@full_scenario
def a_full_identity_replaces_a_partly_generated_key(sync):
    sync.source("""create table t(a int not null, e text not null,
        k text not null generated always as (lower(e)) stored, unique (a, k), unique (a, e));
        alter table t replica identity using index t_a_k_key;
        create table fine(a int primary key, k int not null generated always as (a) stored,
        unique (a, k)); alter table fine replica identity using index fine_a_k_key""")
    sync.start(MIRROR)
    wait_for_problem(sync, "the key of public.t .a, k. has a generated column")
    sync.apply("t", "insert into t values (1, 'a')", "alter table t replica identity full",
               "insert into t values (1, 'b'); update t set e = 'c' where e = 'a'")
    sync.until(lambda: "generated column" not in sync.weir.page("/health"), "the problem ends")


@full_scenario
def a_mirror_builds_a_generated_primary_key(sync):
    sync.source("""create table t(a int, e text, k text generated always as (lower(e)) stored,
        primary key (a, k)); alter table t replica identity full; insert into t values (1, 'A')""")
    sync.start(MIRROR).expect_same(PARTS)
    sync.apply("t", "insert into t values (1, 'b'); update t set e = 'c' where e = 'A'")


@full_scenario
def a_back_fill_without_a_key_is_a_problem_without_exact(sync):
    sync.source("""create table t(v int); alter table t replica identity full;
        insert into t values (1)""")
    sync.start(source={"format": "debezium"}).equal("t")
    sync.source("alter table t alter v type int using v * 10")
    wait_for_problem(sync, "has rows without a key, which a load may have repeated")


@full_scenario
def a_back_fill_of_null_keys_is_a_problem_without_exact(sync):
    sync.both("create table t(u int unique, v int); alter table t replica identity full")
    sync.source("insert into t values (1, 1), (null, 2), (null, 3)")
    sync.start(source={"format": "debezium"}).equal("t")
    assert "problems" not in sync.weir.page("/health")
    sync.source("alter table t alter v type int using v * 10")
    wait_for_problem(sync, "has rows without a key")


@full_scenario
def a_second_snapshot_of_null_keys_is_a_problem_without_exact(sync):
    sync.both("create table t(u int unique); alter table t replica identity full")
    sync.source("insert into t values (1), (null), (null), (2)")
    sync.start(source={"format": "debezium", "snapshot.mode": "always"}).equal("t")
    assert "problems" not in sync.weir.page("/health")
    sync.crash_weir()
    wait_for_problem(sync, "has rows without a key")


@full_scenario
def only_the_second_back_fill_without_a_key_is_a_problem(sync):
    sync.source("""create table first(v int); alter table first replica identity full;
        insert into first select generate_series(1, 5000)""")
    sync.start(source={"format": "debezium"}).equal("first")
    sync.source("""create table t(v int); alter table t replica identity full;
        insert into t select generate_series(1, 5000); delete from t where v < 4000""")
    sync.equal("t")
    sync.streaming()
    assert "problems" not in sync.weir.page("/health")
    sync.source("alter table t add w int default 1")
    wait_for_problem(sync, "table public.t has rows without a key")


@full_scenario
def partitions_get_a_key_beside_their_primary_key(sync):
    sync.source("create table t(id int primary key, u int not null, v text) partition by list (id)")
    for each in (1, 2):
        sync.source(f"""create table t{each} partition of t for values in ({each});
            create unique index u{each} on t{each}(u);
            alter table t{each} replica identity using index u{each}""")
    sync.source(ROWS)
    sync.start(MIRROR).streaming()
    migrate(sync, "select", "alter table t drop constraint t_pkey, add primary key (id, v)")


@full_scenario
def a_new_partition_gets_the_unique_key_once(sync):
    partition = """create table t{0} partition of t for values in ({0});
        alter table t{0} replica identity full;"""
    sync.both("create table t(id int not null unique, v text) partition by list (id);"
              + partition.format(1))
    sync.start(MIRROR).streaming()
    migrate(sync, partition.format(2) + "insert into t values (1), (2)")


@full_scenario
def a_key_without_a_cast_meets_a_row(sync):
    sync.source("create table t(id int primary key, n int); insert into t values (1, 1), (2, 2)")
    sync.start(MIRROR).streaming()
    sync.apply("t", "alter table t alter id type uuid using md5(id::text)::uuid;"
                    "update t set n = 5 where n = 1")
    sync.streaming()
    assert "problems" not in sync.weir.page("/health")


@full_scenario
def a_key_without_a_cast_spares_rows_that_the_source_lacks(sync):
    sync.source("create table t(id int primary key, n int); insert into t values (1, 1), (2, 2)")
    sync.start({**EVOLVING, "delete.enabled": False}).streaming()
    sync.source("delete from t where id = 2; update t set n = 5")
    sync.expect("select n from t", 5, 2)
    sync.source("alter table t alter id type uuid using md5(id::text)::uuid; update t set n = 6")
    wait_for_problem(sync, "primary key")
    sync.expect("select n from t", 5, 2)


KEY_GAPS = {
    "renumbered": ("primary key", """alter table {0} drop constraint {0}_pkey;
        update {0} set id = id + 1; alter table {0} add primary key (id)"""),
    "deferred": ("primary key", """alter table {0} drop constraint {0}_pkey,
        add primary key (id) deferrable; update {0} set id = id + 1;
        alter table {0} drop constraint {0}_pkey, add primary key (id)"""),
    "deduplicated": ("unique", """alter table {0} drop constraint {0}_id_key;
        insert into {0} values (1, 'twin'); delete from {0} where v = 'twin';
        alter table {0} add unique (id)"""),
}


@full_scenario
def rows_share_a_key_while_it_is_dropped(sync):
    for name, (key, _) in KEY_GAPS.items():
        sync.source(f"""create table {name}(id int not null {key}, v text);
            alter table {name} replica identity full;
            insert into {name} select g, g from generate_series(1, 5) g""")
    sync.start(MIRROR).streaming()
    for name, (_, migration) in KEY_GAPS.items():
        sync.apply(name, migration.format(name))
    sync.weir.kill()
    for name, (_, migration) in KEY_GAPS.items():
        sync.source(migration.format(name).replace("(1, 'twin')", "(2, 'twin')"))
    sync.weir.start()
    sync.equal(*KEY_GAPS)


@full_scenario
def rows_share_a_key_before_a_new_table_gets_it(sync):
    sync.source("create table first(id int primary key); create publication every for all tables")
    sync.start(MIRROR, {"publication.name": "every"}).streaming()
    sync.weir.kill()
    steps = ["create table {0}(id int, v text unique); alter table {0} replica identity full",
             "insert into {0} values (1, 'a'), (1, 'twin'); delete from {0} where v = 'twin'",
             "alter table {0} add primary key (id)"]
    for each in steps:
        sync.source(each.format("t"))
    sync.source("; ".join(steps).format("u"))
    sync.weir.start()
    sync.equal("t", "u")


@full_scenario
def rows_share_a_key_while_the_identity_is_full(sync):
    sync.source("create table t(id int primary key); insert into t values (1), (2), (3)")
    sync.start(MIRROR).streaming()
    sync.apply("t", f"""alter table t replica identity full;
        {KEY_GAPS["renumbered"][1].format("t")}; alter table t replica identity default""")


@full_scenario
def a_rebuilt_key_causes_no_back_fill(sync):
    sync.source("""create table t(id varchar(5) primary key); insert into t values ('a');
        alter table t replica identity full; create table u(id int primary key)""")
    sync.start(MIRROR).streaming()
    sync.apply("u", """create unique index fresh on u (id); insert into u values (1);
        alter table u drop constraint u_pkey, add primary key using index fresh""")
    for number, each in enumerate(("reindex table concurrently t", "vacuum full t",
                                   "alter table t alter id type varchar(9)")):
        sync.source(each)
        sync.apply("t", f"alter table t add c{number} int; insert into t values ('{number}')")
        sync.expect_same("select count(*) from pg_attribute where attrelid = 't'::regclass")
    assert "had its key replaced" not in sync.weir.log()


@full_scenario
def a_new_key_column_takes_the_former_name(sync):
    sync.source("create table t(id int primary key, v text); insert into t values (1, 1), (2, 2)")
    sync.start(MIRROR).streaming()
    sync.apply("t", """alter table t add n bigint; update t set n = id + 100; alter table t drop id;
        alter table t rename n to id; alter table t add primary key (id)""")


@full_scenario
def a_mirror_has_the_names_of_primary_keys(sync):
    names = """select conrelid::regclass::text, conname::text from pg_constraint
        where contype = 'p' and connamespace = 'public'::regnamespace"""
    sync.source(EVENTS + """alter table events rename constraint events_pkey to "Event key";
        create table a(id int constraint b_pkey primary key);
        create table b(id int constraint a_pkey primary key)""")
    sync.start(MIRROR).expect_same(names)
    for each in ('alter table events rename constraint "Event key" to events_key',
                 "alter index a_pkey rename to spare; alter index b_pkey rename to a_pkey",
                 "alter table a rename to former; create table a(id int primary key)"):
        sync.source(each)
        sync.expect_same(names)
    assert not sync.weir.trace("copy")


@full_scenario
def a_primary_key_keeps_its_name_while_the_new_one_is_taken(sync):
    sync.source("create table t(id int constraint k primary key); insert into t values (1)")
    sync.target("create table t(id int constraint own primary key); create index k on t(id)")
    sync.start(MIRROR).problem('"k" already exists')
    sync.expect("select conname::text from pg_constraint where contype = 'p' and "
                "conrelid = 't'::regclass", "own")


def replace_serial(sync, source=None):
    sync.source("create table t(id int primary key, v text); insert into t values (7, 1), (8, 2)")
    sync.start(MIRROR, source).streaming()
    sync.source("alter table t drop id, add id serial primary key; update t set v = 3 where id = 1")


@full_scenario
def a_key_column_is_replaced_by_a_serial(sync):
    replace_serial(sync)
    sync.identical("t")
    sync.until(lambda: "problems" not in sync.weir.page("/health"), "no problem remains")


@full_scenario
def without_repairs_a_replaced_key_column_is_a_problem(sync):
    replace_serial(sync, {"snapshot.repair": False})
    sync.problem("contains null values")
    sync.expect("select id from t", 7, 8)


@full_scenario
def parts_follow_a_renamed_label(sync):
    sync.source("""create type state as enum ('open', 'done');
        create table t(id int primary key, s state check (s in ('open', 'done')),
                       is_open bool generated always as (s = 'open') stored);
        insert into t values (1, 'open')""")
    sync.start(MIRROR).expect_same(PARTS)
    sync.source("alter type state rename value 'open' to 'active';"
                "insert into t values (2, 'active')")
    sync.expect("select id, s::text, is_open from t", (1, "active", True), (2, "active", True))
    sync.expect_same(PARTS)
    sync.expect("select count(*) from weir.notes where definition::text ~ 'suspended'", 0)


@full_scenario
def a_new_label_is_renamed_at_once(sync):
    sync.source("""create type mood as enum ('a'); create table t(id int primary key, m mood);
        insert into t values (1, 'a')""")
    sync.start(MIRROR).streaming()
    sync.weir.kill()
    for each in ("alter type mood add value 'typo'", "update t set m = 'typo'",
                 "alter type mood rename value 'typo' to 'z'"):
        sync.source(each)
    sync.weir.start()
    sync.equal("t")


if __name__ == "__main__":
    main()
