"""Goal: `weir verify` and `weir cutover` say that all is well only if it is. Method: short
scenarios (sync_pair.py) whose copy differs from the source in one way."""
import json
import re

from sync_edits import reset
from sync_pair import full_scenario, main, scenario
from sync_schemas import BOOKS, MIRROR, SHELF


@full_scenario
def cutover_compares_the_schemas(sync):
    sync.both("""create type size as enum ('s', 'm'); create sequence free;
        create table t(id int primary key, a text default 'old', b text, c size)""")
    sync.source("""alter table t alter a set default 'new', alter b type text collate "C",
        add unique (a); alter type size rename value 's' to 'x'; alter sequence free increment 10;
        create view v as table t; alter table t enable row level security""")
    sync.target("alter table t add own int not null")
    sync.both("create table c(id int primary key, t int references t deferrable)")
    sync.target("alter table c disable trigger all")
    sync.start().streaming()
    text = sync.verb("cutover", 1)
    for part in ("missing: the target's public.t lacks the default of a", "the collation of b",
                 "the enum labels of c", "INCREMENT 10", "constraint t_a_key", "view public.v",
                 "row security", "only the target's public.t has the required column own",
                 "disabled trigger that should enforce c_t_fkey"):
        assert part in text, (part, text)


@full_scenario
def cutover_compares_what_a_collation_means(sync):
    table = """create collation sorted (provider = icu, locale = '{}');
        create collation equal (provider = icu, locale = 'und', deterministic = {});
        create table t(id int primary key, a text collate sorted, b text collate equal)"""
    sync.source(table.format("sv", "false"))
    sync.target(table.format("en", "true"))
    sync.start().streaming()
    text = sync.verb("cutover", 1)
    assert "the locale of a" in text and "the collation of b" in text, text


@full_scenario
def cutover_compares_domain_defaults_and_names(sync):
    sync.source("""create domain state as text default 'new';
        create table t(id int constraint own_name primary key, a state);
        insert into t values (1)""")
    sync.start().streaming()
    text = sync.verb("cutover", 1)
    for part in ("missing: the target's public.t lacks the default of a",
                 "lacks the source's name of constraint own_name"):
        assert part in text, (part, text)
    sync.target("alter table t alter a set default 'new'")
    sync.verb("cutover", 0)


@full_scenario
def cutover_finds_views_and_grants_that_a_swap_left_behind(sync):
    sync.both("""create table a(id int primary key); create table b(id int primary key);
        create view of_a as table a; grant select on a to public;
        create view joined as select a.id from a left join b using (id)""")
    sync.source("insert into a values (1); insert into b values (2)")
    sync.start(MIRROR).streaming()
    assert "grant" not in sync.verb("cutover", 0)
    sync.source("""alter table a rename to x; alter table b rename to a; alter table x rename to b;
        insert into a values (3); insert into b values (4)""")
    sync.equal("a")
    sync.equal("b")
    text = sync.verb("cutover", 1)
    for part in ("view public.of_a reads public.a instead of public.b",
                 "view public.joined reads public.a, public.b instead of public.b, public.a",
                 "only the target has the grant SELECT ON public.a TO PUBLIC"):
        assert part in text, (part, text)
    sync.target("create or replace view of_a as table b")
    sync.verb("cutover", 0)


@full_scenario
def a_later_schema_keeps_its_views_and_grants(sync):
    sync.source("""create table t(id int primary key, x text, y text, n int);
        create table p(like t including all) partition by list (id);
        create table p1 partition of p for values in (1); create table p2 partition of p default;
        insert into t values (1, 'secret', 'open', 5); insert into p table t""")
    sync.start(MIRROR).streaming()
    objects = ""
    for name in "tp":
        for each in (f"alter table {name} rename x to z; alter table {name} rename y to x;"
                     f"alter table {name} rename z to y", f"alter table {name} rename n to m",
                     f"alter table {name} add n int default 7"):
            sync.source(f"{each}; insert into {name} select max(id) + 1, 'secret' from {name}")
            sync.equal(name)
        objects += f"""create view of_{name} as select id, x, n from {name};
            grant select (x, n) on {name} to public;"""
    sync.source(objects)
    sync.weir.kill()
    columns = "(id int primary key, y text, x text, m int, n int default 7)"
    sync.target(f"""drop table t, p; drop schema weir cascade; create table t{columns};
        create table p{columns} partition by list (id);
        create table p1 partition of p for values in (1); create table p2 partition of p default;
        {objects}""")
    sync.weir.start()
    for name in "tp":
        sync.equal(name)
        sync.expect_same(f"table of_{name} order by id")
    assert "grant" not in sync.verb("cutover", 0)
    sync.target("revoke select (n) on t from public")
    assert "lacks the source's grant SELECT (n) ON public.t" in sync.verb("cutover", 0)


@full_scenario
def a_replay_into_a_later_schema_gets_every_value(sync):
    first, second, third, fourth = (f"create table p{n} partition of p for values in ({n}, -{n});"
                                    for n in (1, 2, 3, 4))
    partitions = first + second
    sync.source(f"""create table p(id int primary key, n int, a int) partition by list (id);
        {partitions}
        create table t(id int primary key, x int not null);
        create table s(id int primary key, n int); create table w(id int, x date, y timestamp);
        alter table w replica identity full; insert into w values (1, '2020-01-01', now());
        insert into p values (1, 1); insert into t values (1, 1); insert into s values (1, 5)""")
    sync.start(MIRROR).streaming()
    sync.source(f"""{fourth} insert into p values (4, 44, 4);
        alter table p rename n to m; {third} insert into p values (3, 42, 3);
        alter table p rename a to b;
        insert into p values (2, 2); alter table t drop x, add x int; insert into t values (2, 2);
        alter table s rename n to m; insert into s values (2, 6); alter table w rename x to z;
        alter table w rename y to x; alter table w rename z to y; insert into w values (2)""")
    sync.equal("s")
    sync.source("alter table s add n serial; insert into s values (3, 7)")
    for name in "ptsw":
        sync.equal(name)
    sync.weir.kill()
    sync.target(f"""drop table p, t, s, w; drop schema weir cascade;
        create table p(id int primary key, m int, b int) partition by list (id); {partitions}
        {third} {fourth}
        create table t(id int primary key, x int not null, own int);
        create table s(id int primary key, m int, n serial);
        create table w(id int, y timestamp, x date)""")
    sync.weir.start()
    for columns, name in (("m, b", "p"), ("x", "t"), ("m, n", "s"), ("x, y", "w")):
        sync.expect_same(f"select id, {columns} from {name} order by id")
    assert list(sync.target.columns("p")) == ["id", "m", "b"]


def replay_partitions(sync, migration, columns):
    """A second partition is created within `migration`, and the target gets the last schema."""
    table = "create table p(id int primary key, {}) partition by list (id);" \
            "create table p1 partition of p for values in (1, 2);"
    second = "create table p3 partition of p for values in (3, 4);"
    sync.source(table.format("a int, b int") + "insert into p values (1, 10, 11)")
    sync.start(MIRROR).streaming()
    sync.source(migration.format(second + "insert into p values (3, 30, 31)") +
                "; insert into p values (2, 20, 21), (4, 40, 41)")
    sync.equal("p")
    sync.weir.kill()
    sync.target("drop table p; drop schema weir cascade;" + table.format(columns) + second)
    sync.weir.start()


@full_scenario
def a_partition_under_an_intermediate_name_is_replayed(sync):
    replay_partitions(sync, "alter table p rename a to m; {}; alter table p rename m to k",
                      "k int, b int")
    sync.equal("p")


@full_scenario
def a_partition_after_a_replayed_swap_is_a_problem(sync):
    replay_partitions(sync, "alter table p rename a to m; alter table p rename b to a;"
                            "alter table p rename m to b; {}", "b int, a int")
    sync.problem("weir snapshot")


@full_scenario
def a_default_hides_the_nulls_of_inheriting_tables(sync):
    tables = """create table p(id int primary key, {} int default 7);
        create table c(primary key (id)) inherits (p)"""
    sync.source(tables.format("a") + "; insert into p values (1, null); insert into c table p")
    sync.start(MIRROR).streaming()
    sync.source("alter table p rename a to b; insert into p values (2); insert into c values (3)")
    sync.equal("p")
    sync.weir.kill()
    sync.target("drop table p cascade; drop schema weir cascade;" + tables.format("b"))
    sync.weir.start()
    sync.expect("select target_table from weir.notes where definition->>'flaw' ~ 'column b'",
                "c", "p")


@full_scenario
def a_replayed_swap_in_inheriting_tables_is_a_problem(sync):
    child = "create table c(primary key (id)) inherits (p);"
    sync.source("create table p(id int primary key, a int, b int); insert into p values (1, 2, 3)")
    sync.start(MIRROR).streaming()
    sync.source(f"""alter table p rename a to m; alter table p rename b to a;
        alter table p rename m to b; {child} insert into c values (3, 4, 5);
        insert into p values (2, 6, 7)""")
    sync.equal("p")
    sync.weir.kill()
    sync.target("drop table p cascade; drop schema weir cascade;"
                "create table p(id int primary key, b int, a int);" + child)
    sync.weir.start()
    sync.problem("weir snapshot")


@full_scenario
def a_child_that_kept_a_replaced_column_is_a_problem(sync):
    sync.source("""create table p(id int primary key, a int); insert into p values (2, 2);
        create table c(primary key (id)) inherits (p); insert into c values (1, 1)""")
    sync.start(MIRROR).streaming()
    sync.source("alter table only p drop a; alter table p add a int default 9")
    sync.problem("public.c lacks the values of column a")


@full_scenario
def a_later_schema_with_another_key_names_the_remedy(sync):
    sync.source("create table t(h int primary key); insert into t values (1)")
    sync.start(MIRROR).streaming()
    sync.source("alter table t rename h to id; insert into t values (2)")
    sync.equal("t")
    sync.weir.kill()
    sync.target("drop table t; drop schema weir cascade; create table t(id int primary key)")
    sync.weir.start()
    sync.problem("lacks a key column of the first records")


@full_scenario
def a_reset_keeps_the_later_columns(sync):
    sync.source("""create table t(id int primary key, a int, gone int);
        insert into t values (1, 1, 1)""")
    sync.start(MIRROR).streaming()
    for each in ("add n int not null default 3", "rename a to b", "add a int", "drop gone",
                 "add draft int default 8", "rename draft to c", "add d text default 'x'",
                 "alter d drop default, alter d type int using length(d)"):
        sync.source(f"alter table t {each}; insert into t select max(id) + 1, 5 from t")
        sync.equal("t")
    sync.target("""alter table t alter n set default 3; create index own on t (d);
        create view v as select a, b, c, n from t""")
    numbers = "select attname::text, attnum from pg_attribute where attrelid = 't'::regclass " \
              "and not attisdropped order by 2"
    before = sync.target(numbers)
    reset(sync, "copy")
    sync.source("insert into t select max(id) + 1 from t")
    sync.equal("t")
    assert sync.target(numbers) == before
    sync.expect("select to_regclass('own')::text", "own")


@full_scenario
def verify_finds_a_lost_xml_declaration(sync):
    sync.source("""create table t(id int primary key, v xml, a xml[]); insert into t values
        (1, '<a/>', '{<a/>}'), (2, '<?xml version="1.0"?><a/>', null),
        (3, null, array[E'\\n<a/>'::xml])""")
    assert "without its XML declaration" in sync.check(sync.components(), "--connect")[1]
    sync.start().streaming()
    text = sync.verb("verify", 1)
    assert "id=2: v" in text and "id=3: a" in text and "id=1" not in text, text


@full_scenario
def composite_types_have_other_attributes(sync):
    sync.source("create type spot as (lat int, lon int)")
    sync.target("create type spot as (lon int, lat int)")
    sync.both("""create type place as (at spot); create type same as (n int, gone int, m int[]);
        create table t(id int primary key, a spot, b spot[], c place, d same)""")
    sync.source("""alter type same drop attribute gone;
        insert into t values (1, '(1,2)', '{"(1,2)"}', '("(1,2)")', '(1,)')""")
    sync.target("alter type same drop attribute gone")
    sync.start().streaming()
    text = sync.verb("verify", 2)
    assert "column c is not compared: its type has the attributes (at, at.lat, at.lon)" in text
    assert re.findall(r"column (\w) is not compared", text) == ["a", "b", "c"], text
    assert re.findall(r"the attributes of (\w)", sync.verb("cutover", 1)) == ["a", "b", "c"]


@full_scenario
def check_names_a_hash_of_an_enum(sync):
    sync.source("""create type e as enum ('a');
        create table t(v e primary key) partition by hash (v);
        create table t0 partition of t for values with (modulus 1, remainder 0)""")
    assert "set publish.via.partition.root" in sync.check(sync.components(), "--connect")[1]


@full_scenario
def check_names_topics_that_collide(sync):
    sync.source('create table "a.b"(id int primary key); create table a_b(id int primary key)')
    assert "differ only in a dot" in sync.check(sync.components(), "--connect")[1]


@full_scenario
def verify_finds_a_double_that_a_real_has_rounded(sync):
    sync.source("create table t(id int primary key, a float8); insert into t values (1, 0.5)")
    sync.target("create table t(id int primary key, a real)")
    sync.start().streaming()
    sync.verb("verify", 0)
    sync.source("insert into t values (2, 0.1)")
    sync.expect("select id from t", 1, 2)
    sync.verb("verify", 1)


@full_scenario
def cutover_compares_definitions_of_the_same_name(sync):
    sync.both("""create type mood as enum ('a'); create type pair as (x mood);
        create sequence a as int; create sequence b; create sequence c cycle;
        create table t(id int primary key default nextval('a'), n int constraint ck check (n > 0),
            p pair, s serial, v varchar(5));
        create index un on t(n);
        create function f() returns trigger language plpgsql as 'begin return new; end';
        create trigger tg before insert on t for each row execute function f()""")
    sync.source("alter table t add constraint restored check (v in ('x', 'y'))")
    [(sql,)] = sync.source("select pg_get_constraintdef(oid) from pg_constraint "
                           "where conname = 'restored'")
    sync.target("alter table t add constraint restored " + sql)
    sync.start({"triggers": "skip"}).streaming()
    assert "lacks" not in sync.verb("cutover", 0)
    sync.source("""alter table t alter id set default nextval('b'), drop constraint ck,
            add constraint ck check (n >= 0);
        alter sequence a as bigint; alter sequence c minvalue 3 start 3 restart;
        alter type mood add value 'b'; drop index un; create unique index un on t(n);
        drop trigger tg on t;
        create trigger tg before insert or update on t for each row execute function f();
        insert into t(id) values (1)""")
    sync.equal("t")
    sync.streaming()
    text = sync.verb("cutover", 1)
    for part in ("missing: the target's public.t lacks the default of id", "the enum labels of p",
                 "definition of constraint ck", "definition of index un",
                 "definition of trigger tg", "a counts differently", "c counts differently"):
        assert part in text, (part, text)
    for statement in re.findall("run: (ALTER SEQUENCE .*;)", text):
        sync.target(statement)
    assert "counts differently" not in sync.verb("cutover", 1)


@full_scenario
def cutover_follows_sequences_to_their_columns(sync):
    partitioned = """create table {}(id serial primary key) partition by hash (id);
        create table part partition of {} for values with (modulus 1, remainder 0);"""
    sync.source(partitioned.format("old", "old") + "alter table old rename to e")
    sync.target(partitioned.format("e", "e"))
    sync.start().streaming()
    assert "sequence public.old_id_seq in the source, but public.e_id" in sync.verb("cutover", 0)
    sync.target("""create table a(id serial primary key); create table b(id serial primary key,
        x bool, y bool, constraint ck check (x or (y and id > 0)))""")
    sync.source("""create sequence g; create table a(id int primary key default nextval('g'));
        create table b(id int primary key default nextval('g'), x bool, y bool,
            constraint ck check ((x or y) and id > 0));
        insert into a default values; insert into b(x) values (true)""")
    sync.equal("a", "b")
    sync.streaming()
    text = sync.verb("cutover", 1)
    assert "missing: the target's public.b lacks the default of id" in text, text
    assert "definition of constraint ck" in text, text


@full_scenario
def cutover_refuses_a_column_that_has_changed_its_sequence(sync):
    sync.both("create sequence ids; create table a(id bigserial primary key)")
    sync.source("""select setval('ids', 1000); alter table a alter id set default nextval('ids');
        insert into a default values""")
    sync.start().streaming()
    assert "missing: column id of public.a uses the sequence public.ids" in sync.verb("cutover", 1)
    sync.target("alter table a alter id set default nextval('ids')")
    sync.verb("cutover", 0)
    assert sync.target.value("insert into a default values returning id") == 1002


@scenario
def cutover_waits_for_a_quiet_source(sync):
    sync.both(BOOKS + "create sequence invoice; create table docs(id int primary key, body oid)")
    sync.source(SHELF + "select setval('invoice', 70), nextval('author_id_seq');"
                "insert into docs values (1, lo_from_bytea(7000, 'text'))")
    sync.start({"triggers": "skip"}).streaming()
    sync.source("begin; set local application_name = 'weir sink upstream'; delete from book")
    assert "uncommitted writes" in sync.verb("cutover", 2)
    sync.source("rollback")
    assert "the large object of body" in sync.verb("verify", 1)
    sync.target("select lo_from_bytea(7000, 'text')")
    assert "It is safe to switch" in sync.verb("cutover", 0)
    values = "select nextval('invoice'), nextval('author_id_seq'), nextval('book_id_seq')"
    assert sync.target(values) == sync.source(values)


@full_scenario
def verify_finds_spaces_that_char_has_lost(sync):
    sync.source("create table t(id int primary key, a text); insert into t values (1, 'a')")
    sync.target("create table t(id int primary key, a char(5))")
    sync.start().streaming()
    sync.verb("verify", 0)
    sync.source("insert into t values (2, 'a ')")
    sync.expect("select id from t", 1, 2)
    sync.verb("verify", 1)


@full_scenario
def verify_names_what_another_type_hides(sync):
    sync.source("""create table t(id int primary key, a real, b json);
        insert into t values (1, 0.1, '{"a": 1, "a": 2}')""")
    sync.target("create table t(id int primary key, a float8, b jsonb)")
    sync.start().streaming()
    text = sync.verb("verify", 2)
    assert "column a is double precision in the copy" in text and "duplicate keys" in text, text


@full_scenario
def a_publication_that_leaves_something_out_is_named(sync):
    sync.source("""create table t(id int primary key, v text); insert into t values (1, 'a');
        create publication listed for table t(id, v)""")
    sync.start(MIRROR, {"publication.mode": "existing", "publication.name": "listed"}).streaming()
    sync.verb("verify", 0)
    sync.source("alter table t add z int; update t set z = 1")
    assert "column list leaves out z" in sync.verb("verify", 2)
    sync.until(lambda: "column list for public.t leaves out z" in sync.weir.log(), "the warning")
    sync.source("alter publication listed set (publish = 'insert, update, delete')")
    sync.until(lambda: "does not publish all" in sync.weir.page("/health"), "the problem")


@full_scenario
def cutover_misses_rows_and_large_objects_that_are_not_copied(sync):
    sync.both("create table t(id int primary key); create table other(id int primary key)")
    sync.source("insert into other values (1); select lo_from_bytea(7000, 'text')")
    sync.start({"from": ["shop.public.t"]}).streaming()
    text = sync.verb("cutover", 2)
    assert "other is not copied, and is empty" in text and "large object 7000" in text, text
    sync.target("insert into other values (1); select lo_from_bytea(7000, 'next')")
    assert "large object 7000" in sync.verb("cutover", 2)
    sync.target("select lo_put(7000, 0, 't')")
    sync.both("create table outbox(id int)")
    sync.source("alter table outbox replica identity full; insert into outbox values (1);"
                "delete from outbox")
    sync.verb("cutover", 0)


@full_scenario
def cutover_sets_a_sequence_back_only_if_the_rows_are_equal(sync):
    sync.both("create table t(id serial primary key)")
    sync.source("insert into t default values; insert into t values (2147483647)")
    sync.start().streaming()
    sync.verb("cutover", 0)
    assert sync.target.value("insert into t default values returning id") == 2
    assert "stays ahead of the source's 1" in sync.verb("cutover", 1)
    assert sync.target.value("select nextval('t_id_seq')") == 3


@full_scenario
def cutover_notes_indexes_locales_and_column_orders(sync):
    sync.both("create table t(id int primary key, v text); create unique index t_v on t(v)")
    sync.target("""update pg_index set indisvalid = false where indexrelid = 't_v'::regclass;
        update pg_database set daticulocale = 'en-US' where datname = current_database()""")
    sync.source("create table u(id int primary key, a int, b int); insert into t values (1, 'a')")
    sync.target("create unlogged table u(id int primary key, b int, a int)")
    sync.start().streaming()
    text = sync.verb("cutover", 0)
    assert "persistence UNLOGGED" in text and "another order: id, b, a" in text, text
    assert "lacks the source's index t_v" in text and "invalid index t_v" in text, text
    assert "with the locale en-US" in text, text


@full_scenario
def ddl_before_a_given_offset_is_followed(sync):
    tables = {"added": "alter table added add c int default 3",
              "rewritten": "alter table rewritten alter n type bigint using n + 1",
              "renamed": "alter type size rename value 's' to 'm'",
              "rekeyed": "alter table rekeyed alter id type bigint using id + 1",
              "same": "alter table same add c int, alter n set not null"}
    sync.source("create type size as enum ('s')")
    for name in tables:
        more = ", e size default 's'" if name == "renamed" else ""
        sync.source(f"create table {name}(id int primary key, n int{more});"
                    f"insert into {name} values (1, 1)")
    sync.source("vacuum full same")
    sync.source("create publication given for all tables")
    at = sync.source.value(
        f"select lsn from pg_create_logical_replication_slot('{sync.name}', 'pgoutput')")
    earlier = sync.source.connect().cursor()
    earlier.execute("begin; select txid_current()")
    sync.source("; ".join(tables.values()))
    offsets = [{"partition": {"server": "shop"}, "offset": {"lsn": at}}]
    sync.start(source={"format": "debezium", "start_offsets": json.dumps(offsets),
                       "publication": {"mode": "existing", "name": "given"}})
    sync.until(lambda: "streaming from" in sync.weir.log(), "the first survey")
    earlier.connection.close()
    sync.equal("added", "rewritten", "renamed", "rekeyed")
    assert "public.same has a new or altered column n" in sync.weir.log()
    assert "back-filled public.same" not in sync.weir.log()


@full_scenario
def cutover_refuses_another_primary_key(sync):
    sync.source("""create table t(id int primary key, u int not null); insert into t values (1, 2);
        create unique index t_u on t(u); alter table t replica identity using index t_u""")
    sync.start().streaming()
    assert "missing: column id of public.t is in the primary key only in the source" in \
        sync.verb("cutover", 1)


@full_scenario
def an_unlogged_source_table_is_a_problem(sync):
    sync.source("create table t(id int primary key); create unlogged table u(id int primary key)")
    sync.start()
    sync.until(lambda: "public.u is UNLOGGED" in sync.weir.page("/health"), "a problem")
    sync.source("alter table u set logged; insert into u values (1)")
    sync.equal("u")
    sync.until(lambda: "problems" not in sync.weir.page("/health"), "the problem ends")


@full_scenario
def tables_with_the_same_dotted_name_are_a_problem(sync):
    sync.source("""create schema "a.b"; create table "a.b".c(id int primary key);
        create schema a; create table a."b.c"(id int primary key);
        insert into "a.b".c values (1); insert into a."b.c" values (2)""")
    sync.start(MIRROR)
    sync.until(lambda: "same name without quotes" in sync.weir.page("/health"), "a problem")
    sync.source('alter table "a.b".c rename to d')
    sync.expect('table "a.b".d', 1)
    sync.expect('table a."b.c"', 2)


@full_scenario
def verify_finds_what_the_default_format_loses(sync):
    sync.both("create table t(id int primary key, i interval, n numeric)")
    sync.source("insert into t values (1, '1 day', 1), (2, '1 hour', 1.500), (3, '24 hours', 1.5)")
    sync.start(source={"format": "debezium"}).expect("select id from t", 1, 2, 3)
    text = sync.verb("verify", 1)
    assert "id=1: i" in text and "id=2: n" in text and "id=3" not in text, text


@full_scenario
def verify_does_not_compare_a_table_with_itself(sync):
    sync.source("create table t(id int primary key); insert into t values (1)")
    sync.start({"dsn": sync.source.dsn}).problem("the table that the source")
    assert "is this table itself" in sync.verb("verify", 2)


if __name__ == "__main__":
    main()
