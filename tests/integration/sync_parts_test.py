"""Goal: the copy follows constraints, indexes, and columns that are hidden, generated or replaced.
Method: short scenarios (sync_pair.py)."""
import json

from sync_follow import EVENTS, ROWS, follow, in_one_backlog, wait_for_problem
from sync_pair import DEBEZIUM, EVOLVING, LARGE, full_scenario, main, scenario
from sync_schemas import BOOKS, MIRROR, PARTS, SHELF


@full_scenario
def parts_move_to_a_column_that_takes_a_name(sync):
    parts = """alter table t add constraint u unique (b), add constraint c check (b > 0),
        add constraint f foreign key (b) references p, add g bigint generated always as (-b) stored;
        create unique index i on t (b, id);"""
    sync.source("create table p(id int primary key); create table t(id int primary key, b int);"
                "insert into p values (1), (2); insert into t values (1, 1);" + parts)
    sync.start(MIRROR).streaming()
    follow(sync, "insert into t values (2, 2)",
           """alter table t rename b to former; drop index i; alter table t add b int, drop g,
           drop constraint u, drop constraint c, drop constraint f;""" + parts)
    sync.expect("select pg_get_indexdef(to_regclass('i'), 1, true)", "b")
    sync.expect_same("select g from t")


@scenario
def a_mirror_gets_constraints_and_indexes(sync):
    sync.source(BOOKS + SHELF)
    sync.start(MIRROR).expect_same(PARTS)
    for each in ("alter table book drop constraint book_pages_check, add check (pages < 99)",
                 "drop index book_title; create unique index on book (pages)",
                 "alter table book alter pages type bigint using pages * 2"):
        sync.apply("author book", each)
        sync.expect_same(PARTS)
    sync.streaming()
    text = sync.verb("cutover", 1)
    assert "no sequence public.author_id_seq" in text and "lacks the default of id" in text, text


@full_scenario
def a_mirror_renames_parts_and_keeps_what_uses_them(sync):
    sync.both("""create table a(id int primary key, code int constraint u unique,
            g int generated always as (id * 2) stored, h int generated always as (id * 3) stored);
        create index i on a (h); create table b(id int primary key, code int references a(code));
        create view v as select g from a""")
    sync.source("insert into a values (1, 1); insert into b values (1, 1)")
    sync.start(MIRROR).streaming()
    sync.apply("a", """alter table a rename constraint u to w; alter table a rename g to f;
        alter index i rename to j; insert into a values (2, 2)""",
               "alter table a alter h drop expression; insert into a(id, h) values (3, 77)")
    sync.expect_same(PARTS)
    sync.equal("v")


@full_scenario
def hidden_columns_have_no_parts(sync):
    sync.source("""create table t(id int primary key, r int4range, secret text,
            exclude using gist (r with &&) where (secret <> 'planted'));
        create table u(id int primary key, mail text unique,
            token text generated always as (md5(id::text || 'planted')) stored,
            twice int generated always as (id * 2) stored); insert into u values (1, 'm')""")
    sync.start({**MIRROR, "field.exclude.list": ["mail", "twice"]},
               {"columns.exclude": ["public.t.secret", "public.u.token"]}).streaming()
    sync.until(lambda: "the sink does not write column mail" in sync.weir.log(), "the warning")
    assert list(sync.target.columns("u")) == ["id"]
    assert not sync.target("select from weir.tables where definition::text ~ 'planted'")


@full_scenario
def a_redefined_constraint_is_no_problem(sync):
    sync.both("create table t(id int primary key, n int constraint positive check (n > 0))")
    sync.start(EVOLVING).streaming()
    sync.apply("t", """alter table t drop constraint positive, add constraint positive
        check (n > -10); insert into t values (2, -3)""")
    sync.until(lambda: "no longer has the constraint positive" in sync.weir.log(), "the warning")


@full_scenario
def a_constraint_of_the_target_outlasts_a_rename(sync):
    sync.both("create table t(id int primary key, n int)")
    sync.target("alter table t add constraint mine check (n > 0)")
    sync.source("insert into t values (1, -1)")
    sync.start({"from": ["nothing"]}).captured("t", '"n":-1')
    sync.source("alter table t rename to u")
    sync.captured("t", "renamed")
    sync.reload(sync.components())
    assert "mine" in sync.failure()
    assert sync.target("select from pg_constraint where conname = 'mine'")


@full_scenario
def a_hidden_column_keeps_no_values_in_silence(sync):
    sync.source("create table t(id int primary key, a text, b text);"
                "insert into t values (1, 2, 3)")
    sync.start().streaming()
    sync.reload(sync.components({"field.exclude.list": ["b"]}, {"columns.exclude": ["public.t.a"]}))
    for column in "ab":
        wait_for_problem(sync, f"column {column} of table public.t is now hidden")
        sync.target(f"update t set {column} = null")
    sync.until(lambda: "hidden" not in sync.weir.page("/health"), "the problem ends")


@full_scenario
def a_hidden_column_without_definitions(sync):
    sync.source("create table t(id int primary key, a text, gone text, own text);"
                "insert into t values (1, 2, 3, 4)")
    sync.target("create table t(id int primary key, a text, gone text, own text default 'x')")
    sync.start(source={**DEBEZIUM, "columns.exclude": ["public.t.own"]}).streaming()
    sync.source("alter table t drop gone; update t set a = 5")
    sync.expect("select a from t", "5")
    sync.reload(sync.components(source={**DEBEZIUM,
                                        "columns.exclude": ["public.t.a", "public.t.own"]}))
    wait_for_problem(sync, "column a of table public.t is now hidden")
    sync.reload(sync.components(source={**DEBEZIUM, "columns.exclude": ["public.t.own"]}))
    sync.until(lambda: not sync.weir.trace("copy"), "the problem ends")


@full_scenario
def an_ordinary_column_replaces_a_generated_one(sync):
    sync.source("""create table t(id int primary key, a int generated always as (id * 2) stored,
        b int generated always as (id * 3) stored); insert into t values (1), (2)""")
    sync.start(MIRROR).equal("t")
    sync.apply("t", "alter table t drop a, add a int", "alter table t alter b drop expression",
               "insert into t values (3, 4, 5)",
               "alter table t add c int generated always as (id) stored")
    sync.apply("t", "alter table t drop c, add c text default '007'; insert into t values (4)")


@full_scenario
def a_hidden_column_under_former_names(sync):
    sync.source("create table t(id int primary key, a text); insert into t values (1, 'clear')")
    sync.start().streaming()
    sync.apply("u", "alter table t rename to u")
    sync.apply("u", "alter table u rename a to b; insert into u values (2, 'x')")
    sync.reload(sync.components(source={"columns.mask": ["public.u.b"]}))
    for table in "tu":
        wait_for_problem(sync, f"column a of table public.{table} is now hidden")
        sync.target(f"alter table {table} drop a")
    sync.until(lambda: "hidden" not in sync.weir.page("/health"), "the problem ends")


PREVENTED = ("alter table a drop constraint a_x_check; drop index low;"
             "alter table a alter x type int using x::int",
             "alter table b drop constraint b_a_fkey;"
             "alter table a alter id type uuid using md5(id::text)::uuid;"
             "alter table b alter a type uuid using md5(a::text)::uuid;"
             "alter table b add foreign key (a) references a")
LINKED = """create table a(id int primary key, x text check (x <> ''), n int not null unique);
    create index low on a (lower(x)); create table b(id int primary key, a int references a, v int,
    twice int generated always as (v * 2) stored);"""
LINKED_ROWS = "insert into a values (1, '1', 1); insert into b values (1, 1, 1)"


@full_scenario
def a_mirror_drops_the_parts_that_prevent_a_change(sync):
    sync.source(LINKED + LINKED_ROWS)
    sync.start(MIRROR).expect_same(PARTS)
    for each in (*PREVENTED,
                 "alter table b drop twice; alter table b alter v type bigint;"
                 "alter table b add twice bigint generated always as (v * 2) stored",
                 "alter table a drop constraint a_pkey cascade; alter table a add primary key (x)"):
        follow(sync, each)
        sync.expect_same(PARTS)


@full_scenario
def a_dump_loses_the_parts_that_prevent_a_change(sync):
    sync.both(LINKED)
    sync.source(LINKED_ROWS)
    sync.start({**EVOLVING, "triggers": "skip"}).streaming()
    follow(sync, *PREVENTED)
    sync.expect_same(PARTS)
    sync.source("alter table b drop twice, add twice int generated always as (v * 3) stored")
    text = json.loads(wait_for_problem(sync, "is not computed as in the source"))["problems"][0]
    sync.run_remedy(text)
    sync.equal("b")
    sync.until(lambda: "computed" not in sync.weir.page("/health"), "the problem ends")


@full_scenario
def a_forced_change_keeps_the_other_parts(sync):
    sync.both("""create table a(id int primary key, x text check (x <> ''), n int check (n > 0),
        s varchar(9) check (s <> '')) partition by range (id); create index on a (lower(s));
        create index on a (n); create table a1 partition of a default""")
    sync.start(EVOLVING).streaming()
    in_one_backlog(sync, "a1", "alter table a drop constraint a_x_check, alter s type text, "
                   "alter x type int using x::int; insert into a values (1, 1, 1, 'first')",
                   "alter table a rename n to m; insert into a values (2, 2, 2, 'last')")
    sync.equal("a")
    sync.expect_same("""select conname from pg_constraint where conrelid = 'a'::regclass
        union all select indexname from pg_indexes where tablename = 'a'""")


@full_scenario
def a_mirror_follows_parts_that_keep_their_oid(sync):
    sync.source("""create type e as enum ('a'); create table p(id int primary key);
        create table t(id int primary key, k int not null unique, e e, p int references p);
        create unique index one on t (p) where e = 'a'; insert into t values (1, 1, 'a')""")
    sync.start(MIRROR).expect_same(PARTS)
    for each in ("alter table t drop id, add primary key (k), drop constraint t_k_key",
                 "alter table t alter constraint t_p_fkey deferrable",
                 "alter type e rename value 'a' to 'b'"):
        sync.source(each)
        sync.expect_same(PARTS)
    follow(sync, "insert into t values (2, 'b')")


@full_scenario
def basic_reports_columns_that_it_cannot_follow(sync):
    sync.both("""create table t(id int primary key, at time);
        create table u(id int primary key, n int, twice int generated always as (n * 2) stored)""")
    sync.start().streaming()
    sync.source("alter table t alter at type timestamp using current_date + at;"
                "insert into t values (1, now())")
    wait_for_problem(sync, "column at of table public.t .* rounds or alters")
    sync.source("alter table u rename n to m; insert into u values (1, 1)")
    wait_for_problem(sync, "twice of table public.u is not computed as in the source")


@full_scenario
def a_number_that_becomes_text_is_a_problem(sync):
    sync.source("create table t(id int primary key, zip int); insert into t values (1, 1)")
    sync.start(source=DEBEZIUM).equal("t")
    sync.source("alter table t alter zip type text; insert into t values (2, '007')")
    wait_for_problem(sync, "column zip of table public.t has the type integer, which rounds")


@full_scenario
def a_column_returns_with_another_type(sync):
    sync.source("create table t(id int primary key, x int); insert into t values (1, 5)")
    sync.start().streaming()
    sync.apply("t", "alter table t drop x; insert into t values (2)")
    sync.crash_weir()
    sync.source("alter table t add x text; insert into t values (3, '007')")
    wait_for_problem(sync, "column x of table public.t has the type integer, which rounds or")


@full_scenario
def a_rename_of_the_user_is_not_repeated(sync):
    sync.both("create table t(id int primary key, a int); create table u(like t including all);"
              "alter table u add b int")
    sync.source("insert into t values (1, 11); insert into u values (1, 11, 22)")
    sync.start(MIRROR).equal("t", "u")
    migration = """alter table t rename a to former; alter table t add a int;
        alter table u rename a to c; alter table u rename b to a; alter table u rename c to b"""
    sync.target(migration)
    sync.source(migration + "; insert into t values (2, 1, 2); insert into u values (2, 1, 2)")
    sync.equal("t", "u")
    wait_for_problem(sync, "was renamed in the target before")


@full_scenario
def an_index_has_the_name_of_a_foreign_key(sync):
    sync.source("""create table p(id int primary key);
        create table c(id int primary key, p int references p, q int references p);
        create index c_p_fkey on c (p)""")
    sync.start({**MIRROR, "triggers": "skip"}).expect_same(PARTS)
    for each in ("create index c_q_fkey on c (q)", "drop index c_p_fkey"):
        sync.source(each)
        sync.expect_same(PARTS)


FINER_DOMAIN = """alter domain amount rename to former; create domain amount as numeric(12,4);
    alter table t alter n type amount; drop domain former; insert into t values (1, 1.2345)"""
AMOUNTS = "create domain amount as numeric(10,2); create table t(id int primary key, n amount)"


@full_scenario
def a_mirror_follows_a_replaced_domain(sync):
    sync.source(AMOUNTS)
    sync.start(MIRROR).streaming()
    follow(sync, FINER_DOMAIN)


@full_scenario
def a_domain_of_the_target_that_rounds_is_a_problem(sync):
    sync.both(AMOUNTS)
    sync.start(MIRROR).streaming()
    sync.apply("t", "insert into t values (2, 1)")
    assert "may round" not in sync.weir.log()
    sync.source(FINER_DOMAIN)
    wait_for_problem(sync, r"which rounds or alters.*TYPE numeric\(12,4\)")


@full_scenario
def a_mirror_drops_parts_that_are_in_the_way(sync):
    sync.source(LARGE + """create table t(id int primary key, v text, x int,
        g int generated always as (x * 2) stored); create index i on t (v)""")
    sync.start(MIRROR).expect_same(PARTS)
    follow(sync, "drop index i; insert into t values (1, large(1))",
           "alter table t drop x cascade; insert into t values (2)")
    sync.expect_same(PARTS)
    sync.identical("t")


@full_scenario
def a_foreign_key_waits_for_its_table(sync):
    sync.source("create table j(id int primary key)")
    sync.start({**MIRROR, "triggers": "skip"}).streaming()
    sync.source("create table w(id int primary key); alter table j add w int references w;"
                "insert into j values (1)")
    sync.expect_same(PARTS)


@full_scenario
def a_changed_check_returns_to_all_partitions(sync):
    sync.both("""create table a(id int primary key, x text constraint ck check (x <> ''))
        partition by range (id); create table a1 partition of a for values from (0) to (10);
        create table a2 partition of a for values from (10) to (20)""")
    sync.source("insert into a values (1, '1'), (11, '2')")
    sync.start(EVOLVING).streaming()
    sync.source("""alter table a drop constraint ck, alter x type int using x::int,
        add constraint ck check (x > 0); insert into a values (2, 2), (12, 3)""")
    sync.equal("a")
    sync.expect("select conrelid::regclass::text from pg_constraint where conname = 'ck'",
                "a", "a1", "a2")


CASELESS = """create collation caseless (provider = icu, locale = 'und-u-ks-level2',
    deterministic = false);"""
COLLATIONS = """select attrelid::regclass::text, attname, attcollation::regcollation::text,
    attnotnull from pg_attribute where attname in ('name', 'big', 'v') and attrelid >= 16384
    and attrelid::regclass::text !~ '^weir' order by 1, 2"""


@full_scenario
def a_mirror_gets_collations(sync):
    sync.source(EVENTS + ROWS + CASELESS + """create table t(id int primary key,
            name text collate "und-x-icu",
            big text not null generated always as (upper(name)) stored);
        create table u(name text collate caseless primary key,
            big text collate "C" generated always as (name || '!') stored);
        insert into t values (1, 'straße'); insert into u values ('a')""")
    sync.start(MIRROR).expect("select big from t", "STRASSE")
    wait_for_problem(sync, "public.u does not have the source's collations: .*caseless")
    sync.target(CASELESS)
    for each in ("update u set name = 'A'", 'alter table events alter v type text collate "C"',
                 "alter table events alter v type varchar, alter v set not null",
                 "alter table t alter big drop not null; insert into t values (2, null)"):
        follow(sync, each)
        sync.expect_same(COLLATIONS)


@full_scenario
def a_generated_column_has_an_input_with_another_collation(sync):
    table = """create table t(id int primary key, k text {},
        g text generated always as (upper(k)) stored)"""
    sync.source(table.format('collate "und-x-icu"') + "; insert into t values (1, 'ß')")
    sync.target(table.format('collate "C"'))
    sync.start()
    wait_for_problem(sync, "column g of table public.t is not computed as in the source, where k")


@full_scenario
def a_mirror_has_an_ordinary_column_for_a_generated_one(sync):
    sync.source("create table t(id int primary key, g int generated always as (id * 2) stored);"
                "insert into t values (1)")
    sync.target("create table t(id int primary key, g int)")
    sync.start(MIRROR)
    wait_for_problem(sync, "column g is generated only in the source")
    sync.target("alter table t drop g")
    sync.equal("t")


@full_scenario
def keys_that_differ_in_case_stay_apart(sync):
    sync.both(CASELESS + "create table t(k text collate caseless primary key, n int)")
    sync.source("insert into t values ('a', 1)")
    sync.start().streaming()
    sync.apply("t", """alter table t alter k type text collate "default";
        insert into t values ('A', 2)""")


@full_scenario
def a_replica_trigger_is_named(sync):
    sync.both("""create table t(id int primary key); create trigger quiet before update on t
        for each row execute function suppress_redundant_updates_trigger();
        alter table t enable replica trigger quiet""")
    sync.start({"triggers": "skip"}).streaming()
    sync.apply("t", "insert into t values (1)")
    assert "has the ENABLE REPLICA trigger quiet" in sync.weir.log()


@full_scenario
def an_index_keeps_its_name_and_loses_or_gains_uniqueness(sync):
    is_unique = "select indisunique from pg_index where indexrelid = to_regclass('i')"
    sync.source("create table t(id int primary key, a int); create unique index i on t(a);"
                "insert into t values (1, 1)")
    sync.start(MIRROR).expect(is_unique, True)
    sync.apply("t", "drop index i; create index i on t(a); insert into t values (2, 1)")
    sync.expect(is_unique, False)
    sync.apply("t", "insert into t values (3, 1)")
    sync.expect("select count(*) from weir.notes where definition::text like '%CREATE UNIQUE%'", 0)
    sync.apply("t", "delete from t where id > 1; drop index i; create unique index i on t(a)")
    sync.expect(is_unique, True)


if __name__ == "__main__":
    main()
