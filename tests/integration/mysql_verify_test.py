"""Goal: for a MySQL source, `weir verify` lists exactly the rows that differ, and `weir cutover`
leaves a copy that programs can write to. Method: damage the copy behind the sink's back, or change
MySQL without a binlog, and run both verbs."""
import contextlib
import os
import re
import threading

from mysql_pipeline import ITEMS, main, numbers, only_on
from mysql_server import execute
from node import WEIR
from pipeline_process import weir
from postgres_capture import component
from sync_edits import problem
from sync_pair import EVOLVING, Database, full_scenario, scenario

TYPED = """create table typed(id bigint unsigned primary key, doc json, price decimal(8, 3),
        ratio float, exact double, span time(3), day date, at datetime(3), stamp timestamp(6) null,
        bits bit(5), bytes varbinary(9), kind enum('a', 'b'), latin char(5) character set latin1);
    insert into typed values (18446744073709551615, '{"bb": 1.50, "a": [1e2, "\\u00e9"]}', 1.5, 0.1,
        1e100, '-838:59:58.5', '2024-02-29', '2024-01-01 10:00:00.100', '2024-01-01 10:00:00',
        b'101', x'00ff', 'b', 'é\\"');
    insert into typed(id) values (1);"""


def verb(shop, name, code, *options, sink="copy"):
    done = weir(name, sink, "--file", shop.weir.file, *options)
    assert done.returncode == code, (done.returncode, done.stdout[-3000:], done.stderr)
    return done.stdout + done.stderr


def expect_findings(shop, code, *lines, sink="copy"):
    text = verb(shop, "verify", code, sink=sink)
    found = [line.removeprefix("shop.") for line in text.splitlines()
             if line.split()[1].rstrip(":") in ("missing", "extra", "different", "incomplete")]
    assert sorted(found) == sorted(lines), text[-3000:]
    return text


def unlogged(shop, statements):
    shop.server.sql(f"set sql_log_bin = 0, sql_mode = ''; {statements}", "shop")


@contextlib.contextmanager
def writing(shop, statements):
    """Repeats the statements during the block."""
    stop = threading.Event()

    def write():
        with shop.source.connect() as session:
            while not stop.wait(0.005):
                execute(session, statements)
    thread = threading.Thread(target=write)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


@scenario
def finds_differences_and_moves_to_the_copy(shop):
    shop.source(TYPED + """create table bare(a int, b text);
        insert into bare values (1, ''), (1, '');
        create table orders(id int auto_increment primary key, typed bigint unsigned,
            state varchar(9) not null default 'it''s', at datetime default current_timestamp,
            key by_state(state), constraint of_type foreign key (typed) references typed(id));
        insert into orders(typed) values (1), (1), (1); delete from orders where id = 3;
        create table large(id bigint unsigned auto_increment primary key)""")
    shop.start_copy("orders", "bare")
    shop.target("""update shop.typed set ratio = 0.2, doc = null where id > 1;
        insert into shop.typed(id) values (2); insert into shop.bare values (1, null)""")
    unlogged(shop, "insert into typed(id, day) values (3, '2024-02-00')")
    expect_findings(shop, 1, "typed: different id=18446744073709551615: doc, ratio",
                    "typed: extra id=2", "typed: missing id=3", "bare: extra (1,)")
    shop.target("delete from shop.typed where id = 2; delete from shop.bare where b is null")
    unlogged(shop, "delete from typed where id = 3")
    shop.source("update typed set price = 2 where id > 1")
    text = verb(shop, "cutover", 0)
    assert "shop.typed: 2 rows, 0 differences" in text and "It is safe" in text, text
    statements = [line.split("run: ")[1] for line in text.splitlines() if "run: " in line]
    assert sum("CREATE INDEX" in each or "FOREIGN KEY" in each for each in statements) == 3, text
    shop.target("".join(statements))
    assert shop.target("insert into shop.orders default values returning id, state, at is null"
                       ) == [(4, "it's", False)]
    assert shop.target("insert into shop.large default values returning id") == [(1,)]


@full_scenario
def cutover_names_what_postgres_does_differently(shop):
    shop.source("""create table posts(id int primary key, body longtext, slug varchar(50),
            at datetime default current_timestamp, short float default 1.25,
            fine float default 1.2345678, kind varbinary(9) default 'any',
            round float default 1000001, pad binary(3) default 'a',
            key(body(10)), unique key(slug(3), id));
        insert into posts(id) values (7);
        create table grouped(g int, id int auto_increment, primary key(g, id)) engine = myisam""")
    shop.start_copy("grouped")
    shop.expect("select id from shop.posts", 7)
    text = verb(shop, "cutover", 1)
    for each in ('on (substr("body", 1, 10))', 'on (substr("slug", 1, 3), "id")',
                 "unique index slug covers only a prefix", "time zone",
                 "column short the default '1.25'", "column fine lacks the source's default",
                 "column round lacks the source's default",
                 "column id lacks the source's counter for each group"):
        assert each in text, (each, text)
    assert "INDEX ON" not in text, text
    assert f"See the findings above: {text.count(': missing: ')} `missing`." in text, text
    assert shop.target("""insert into shop.posts(id) values (1)
        returning kind = 'any', encode(pad, 'hex')""") == [(True, "610000")]


@full_scenario
def cutover_keeps_the_meaning_of_times_steps_and_actions(shop):
    shop.use_own_server("--auto-increment-increment=2")
    shop.source("""create table p(id int auto_increment primary key); insert into p values (1);
        create table t(id int primary key, at timestamp(6) default current_timestamp(6), p int,
            foreign key (p) references p(id) on delete set default);
        insert into t(id, p) values (1, 1)""")
    assert shop.source("delete ignore from p; select count(*) from p") == [(1,)]
    shop.start_copy("p")
    text = verb(shop, "cutover", 0)
    assert "in steps of 2" in text and "FOREIGN KEY" in text, text
    assert "DELETE SET DEFAULT" not in text and "differs" not in verb(shop, "cutover", 0), text
    shop.target("begin; insert into shop.t(id) values (2)")
    shop.target("insert into shop.t(id) values (3); commit")
    assert shop.target("select count(distinct at) from shop.t where id > 1") == [(2,)]


@full_scenario
def cutover_names_columns_that_the_copy_treats_differently(shop):
    exact = "utf8mb4_nopad_bin" if shop.server.is_mariadb else "utf8mb4_0900_bin"
    shop.source(f"""create table t(id int primary key, n int unsigned, z int(4) zerofill,
        padded varchar(9) collate utf8mb4_bin, caseless text collate utf8mb4_general_ci,
        exact varchar(9) collate {exact}, bytes varbinary(9), price double(8, 2), ratio double,
        hidden int invisible)""")
    shop.start_copy("t")
    text = verb(shop, "cutover", 0)
    for each in ("accents, when it compares caseless;", "spaces when it compares padded, caseless;",
                 "rejects negative numbers in n, z;", "decimal places in price;",
                 "without column names skip hidden;"):
        assert each in text, (each, text)


@full_scenario
def cutover_lists_constraints_that_only_the_copy_has(shop):
    shop.source("""create table p(id int primary key, code int unique);
        create table t(id int primary key, u int not null, f int, unique key k(u), key (f),
            g int, constraint other foreign key (g) references p(id),
            constraint owner foreign key (f) references p(id) on update restrict)""")
    shop.start_copy("p", "t")
    lines = verb(shop, "cutover", 0).splitlines()
    shop.target("".join(line.partition("in the target, run: ")[2] for line in lines))
    assert "shop.t: note" not in verb(shop, "cutover", 0)
    shop.source("""alter table t drop index k, add unique k(u, f), drop foreign key owner;
        alter table t add constraint owner foreign key (f) references p(id) on delete cascade,
            drop foreign key other;
        alter table t add constraint other foreign key (g) references p(code)""")
    shop.target("""alter table shop.t add constraint positive check (u > 0), alter f set not null;
        create unique index part on shop.t(u, f) where u > 0""")
    text = verb(shop, "cutover", 0)
    for each in ("has the unique index shop.t_u_idx", "has the foreign key t_f_fkey",
                 "lacks the foreign key owner", "has the CHECK constraint positive",
                 "has the foreign key t_g_fkey", "has the unique index shop.part",
                 "lacks the unique index k", "f is NOT NULL only in the copy"):
        assert each in text, (each, text)


@full_scenario
def cutover_finds_types_and_defaults_that_have_changed(shop):
    shop.source("""create table t(id int primary key, lang varchar(5) default 'it''s',
        price decimal(6, 2) default 1.5, at datetime(3) default '2020-01-01', n int default -1,
        made timestamp default current_timestamp, flag bit(2) default 1, spare int);
        insert into t(id) values (1)""")
    shop.start_copy(**{"schema.evolution": "basic"})
    shop.expect("select id from shop.t", 1)
    verb(shop, "cutover", 0)
    assert "shop.t: note: column" not in verb(shop, "cutover", 0)
    shop.source("""alter table t modify id bigint, modify lang varchar(16) default 'de',
        modify price decimal(10, 4) default 1.5, alter n drop default, drop spare""")
    shop.until(lambda: len(shop.events("t")) == 2, "the table was read again")
    text = verb(shop, "cutover", 1)
    for each in ("numeric(6,2), which rounds the source's numeric(10,4)", "and in the source 'de'",
                 "id has the type integer, and in the source bigint", "spare is only in the copy",
                 "n has the default '-1'::integer only in the copy"):
        assert each in text, (each, text)
    shop.target("".join(line.partition("in the target, run: ")[2] for line in text.splitlines()))
    shop.source("update t set price = 2")
    assert "has the type" not in verb(shop, "cutover", 0)
    assert shop.target("insert into shop.t(id) values (5000000000) returning lang") == [("de",)]
    shop.target("delete from shop.t where id > 1")
    shop.source("alter table t alter lang set default 'a\\n\\\\b\x85'")
    shop.target(verb(shop, "cutover", 1).partition("in the target, run: ")[2].splitlines()[0])
    verb(shop, "cutover", 0)
    assert shop.target("insert into shop.t(id) values (6) returning lang") == [("a\n\\b\x85",)]
    shop.target("delete from shop.t where id > 1")
    shop.source("alter table t alter price set default (2 + 3)")
    assert "cannot be compared with the source's" in verb(shop, "cutover", 0)


@full_scenario
def local_times_are_not_taken_for_utc_in_silence(shop):
    shop.source("""create table t(id int primary key, own datetime default '2020-01-01 10:00',
        later timestamp null); insert into t(id, later) values (1, '2020-01-01 10:00')""")
    shop.target("create schema shop; create table shop.t(id int primary key, own timestamptz)")
    shop.start_copy(**{"schema.evolution": "basic"})
    shop.expect("select id from shop.t", 1)
    shop.source("alter table t modify later datetime")
    shop.until(lambda: "a time zone in later, own" in shop.weir.page("/health"), "the problem")
    text = verb(shop, "cutover", 1)
    shop.more = shop.sink("copy", {"datetime_is_utc": True})
    shop.restart()
    verb(shop, "cutover", 0)
    assert "time zone" not in shop.weir.page("/health")
    shop.target("".join(line.partition("in the target, run: ")[2] for line in text.splitlines()))
    shop.equal("t")
    verb(shop, "cutover", 0)
    assert shop.target("""set timezone = 'Asia/Tokyo'; insert into shop.t(id) values (2)
        returning own::text""") == [("2020-01-01 10:00:00",)]


@full_scenario
def cutover_keeps_the_moment_of_a_default_and_skips_views(shop):
    shop.source("""set time_zone = '+09:00'; create table terms(id int primary key,
        ends timestamp(3) not null default '2030-01-01 00:00:00.5'); set time_zone = '+00:00';
        insert into terms(id) values (1)""")
    shop.add("total", "", 'select count(*) as n from "shop.shop.terms"')
    shop.start_copy(**{"from": ["shop.*", "total"]})
    shop.expect("select n from public.total", 1)
    assert "the view total is not compared" in verb(shop, "cutover", 0)
    shop.target("insert into shop.terms(id) values (2)")
    shop.expect("select id from shop.terms where ends = '2029-12-31 15:00:00.5+00'", 1, 2)


@full_scenario
def cutover_refuses_a_source_that_changes(shop):
    shop.source(ITEMS + "create table counted(id int auto_increment primary key)")
    shop.start_copy("items")
    with writing(shop, "update items set n = n + 1 where id = 1"):
        assert "the source still changes" in verb(shop, "cutover", 2)
    with writing(shop, "begin; insert into counted values (); rollback"):
        assert "the source still changes" in verb(shop, "cutover", 2)
    shop.source("begin; update items set s = 'open' where id = 3")
    assert "an open transaction has written" in verb(shop, "cutover", 2)
    shop.source("rollback")
    shop.target("delete from shop.items where id = 2")
    assert "once all rows are equal" in verb(shop, "cutover", 1)
    shop.target("insert into shop.items values (2, 20, 'b')")
    shop.source("create table derived(id int primary key, twice int as (id * 2))")
    shop.source("insert into derived(id) values (1)")
    assert "column twice lacks the source's generation expression" in verb(shop, "cutover", 1)
    shop.source("alter table derived drop twice; insert into derived values (2)")
    verb(shop, "cutover", 0)
    verb(shop, "cutover", 0)
    shop.source("insert into counted values (1)")
    shop.equal("counted")


@full_scenario
def concurrent_writes_are_no_differences(shop):
    shop.source(f"""create table busy(id int primary key, n int, at datetime(6));
        insert into busy select g, 0, now(6) from {numbers(20000)}""")
    shop.start_copy()
    shop.expect("select count(*) from shop.busy", 20000)
    with writing(shop, """set @id = 1 + floor(rand() * 19000);
            update busy set n = n + 1, at = now(6) where id = @id;
            delete from busy where id = @id + 1; replace into busy values (@id - 1, 0, null)"""):
        expect_findings(shop, 0)
        shop.target("delete from shop.busy where id = 20000;"
                    "update shop.busy set n = 1 where id = 19999")
        expect_findings(shop, 1, "busy: missing id=20000", "busy: different id=19999: n")


@full_scenario
def says_what_it_has_not_compared(shop):
    shop.source(ITEMS + "create table people(id int primary key, a text, b text, c text, d text);"
                "insert into people values (1, 'äbc', 'äbc', 'äbc', 'äbc'), "
                "(2, null, null, '', '')")
    shop.capture = {"columns.mask": ["shop.people.a"], "columns.exclude": ["shop.people.b"],
                    "columns.hash": ["shop.people.c"], "columns.hash_salt": "some salt",
                    "column.truncate.to.2.chars": "shop.people.d"}
    shop.add("total", "", 'select count(*) as n from "shop.shop.items"')
    shop.start_copy("items", **{"from": ["shop.*", "total"]})
    text = expect_findings(
        shop, 2,
        "people: incomplete: column c is not compared: its hidden values cannot be computed",
        "public.total: incomplete: it is a view, which MySQL cannot compute")
    assert "people: 2 rows, 0 differences" in text and "leave out b" in text, text
    shop.weir.ask("PUT", "/connectors/copy/pause")
    shop.until(lambda: shop.weir.state("copy") == "PAUSED", "the pause")
    shop.source("delete from items where id = 1")
    assert "has not caught up" in verb(shop, "verify", 2, "--wait", "3s")
    shop.weir.stop()
    text = verb(shop, "verify", 1)
    assert "items: extra id=1" in text and "source shop is not running" in text, text


@full_scenario
def compares_debeziums_format(shop):
    shop.source(TYPED.replace("18446744073709551615", "7").replace("-838", "10"))
    shop.capture = {"format": "debezium"}
    shop.start_copy()
    shop.settle()  # Without `exact`, the first row of `marks` creates its table.
    text = verb(shop, "verify", 2)
    assert "typed: 2 rows, 0 differences" in text and "column span is not compared" in text, text


@full_scenario
def follows_steps_and_an_existing_table(shop):
    shop.source("""create table Mixed(Id int auto_increment primary key, doc json, hidden text,
        price decimal(5, 2)); insert into Mixed values (1, '{"b": 1, "a": 2}', 'x', 1.5)""")
    shop.target("""create schema shop; create table shop."Mixed"("Id" serial primary key, doc text,
        hidden text, price float8); select setval('shop."Mixed_Id_seq"', 50)""")
    shop.start_copy()
    verb(shop, "cutover", 0)
    assert shop.target('insert into shop."Mixed" default values returning "Id"') == [(51,)]
    shop.more += shop.sink("flat", {"table": "public.{topic}", "smt": [
        {"type": "io.debezium.transforms.ExtractNewRecordState"},
        {"type": "org.apache.kafka.connect.transforms.MaskField$Value", "fields": "hidden",
         "replacement": "?"}], "from": ["shop.shop.Mixed"]})
    shop.run()
    assert "Mixed: 1 row, 0 differences" in expect_findings(shop, 0, sink="flat")


@full_scenario
def compares_a_postgres_source_in_the_same_sink(shop):
    shop.source(ITEMS)
    with contextlib.closing(Database(shop.target.server, shop.name + "_crm")) as crm:
        crm("create table people(id int primary key); insert into people values (1)")
        shop.more = component("source", "crm", {
            "dsn": crm.dsn, "format": "exact", "slot.name": shop.name
        }) + shop.sink("copy", {"from": ["shop.*", "crm.*"]})
        shop.run()
        shop.equal("items")
        shop.expect("select id from people", 1)
        shop.target("delete from people; delete from shop.items where id = 1")
        expect_findings(shop, 1, "public.people: missing id=1", "items: missing id=1")


@full_scenario
def a_table_that_the_user_cannot_see_may_still_exist(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source("revoke select on *.* from weir; grant select on shop.marks to weir")
    assert "or the source's user may not read the table" in verb(shop, "verify", 1)


@full_scenario
def cutover_keeps_implicit_defaults_and_orders_its_advice(shop):
    shop.source("""create table owners(id int primary key, code int unique);
        create table items(id int primary key, e enum('x', 'y') not null, at datetime default now(),
            owner int, foreign key (owner) references owners(code))""")
    shop.start_copy("items", "owners")
    text = verb(shop, "cutover", 0)
    shop.target("".join(line.split("run: ")[1] for line in text.splitlines() if "run: " in line))
    assert shop.target("""insert into shop.items(id) values (1)
        returning e, at = date_trunc('second', localtimestamp)""") == [("x", True)]
    assert "date_trunc('second'" in text, text


@full_scenario
def cutover_does_not_guess_the_text_of_the_time(shop):
    shop.source("create table items(id int primary key, at varchar(40) default (now()))")
    shop.start_copy("items")
    assert "column at lacks the source's default" in verb(shop, "cutover", 1)


@full_scenario
def compares_iceberg_tables(shop):
    if not os.path.exists(os.path.join(os.path.dirname(WEIR), "connectors/iceberg.so")):
        return
    shop.source(ITEMS + TYPED)
    shop.source("create table `a b` like items; insert into `a b` select * from items")
    shop.more = component("sink", "lake", {"from": ["shop.*"], "commit.every": "100ms",
                                           "table": "my lake.{table}",
                                           "warehouse": shop.weir.path("lake")}, "iceberg")
    shop.run()
    shop.settle()
    assert "typed: 2 rows, 0 differences" in expect_findings(shop, 0, sink="lake")
    unlogged(shop, "delete from items where id = 1; update typed set day = null where id > 1")
    expect_findings(shop, 1, "items: extra id=1", "typed: different id=18446744073709551615: day",
                    sink="lake")


def start_into(shop, tables, **sink):
    """Starts the copy into tables that the user has created."""
    shop.target("create schema shop;" + tables)
    shop.more = shop.sink("copy", sink)
    shop.run()


@full_scenario
def existing_columns_that_alter_values_are_a_problem(shop):
    shop.source("""create table t(id int primary key, name varbinary(9), flags bit(8), code char(3),
            at datetime, price decimal(8, 3), uid char(36), state enum('a'), n int, day datetime);
        insert into t(id, name) values (1, 'Alice')""")
    start_into(shop, """create table shop.t(id bigint primary key, name text, flags bigint,
        code int, at date, price numeric(8, 1), uid uuid, state char(1), n numeric,
        day timestamp)""")
    problem(shop, "copy", "column price")
    found = set(re.findall(r"column (\w+) of table shop.t has", shop.weir.page("/health")))
    assert found == {"name", "flags", "code", "at", "price"}, found
    done = weir("verify", "copy", "--file", shop.weir.file)
    assert done.returncode and "column name is not compared" in done.stdout, done


@full_scenario
def a_name_in_lower_case_gets_no_twin(shop):
    shop.source("create table Users(id int primary key, firstName text);"
                "insert into Users values (1, 'Ann')")
    start_into(shop, "create table shop.Users(id int primary key, firstName text)")
    problem(shop, "copy", "the target has table shop.users")
    shop.target('alter table shop.users rename to "Users"')
    problem(shop, "copy", "the target has column firstname")
    shop.target('alter table shop."Users" rename to users')
    shop.more = shop.sink("copy", {"quote.identifiers": False})
    shop.restart()
    shop.expect("select * from shop.users", (1, "Ann"))


@full_scenario
def existing_columns_that_round_events_are_a_problem(shop):
    shop.source("""create table t(id int primary key, fine datetime(3), whole datetime,
            span time(6), code char(3), ratio double, big bigint, price decimal(8, 2),
            cost decimal(8, 2), x double);
        insert into t(id, fine, whole, span)
            values (1, '2020-01-01 10:00:00.5', '2020-01-01 10:00:01', '10:00:00.25')""")
    shop.capture = {"format": "debezium"}
    start_into(shop, """create table t(id int primary key, fine timestamp(0), whole timestamp(0),
        span time(1), code int, ratio numeric(10, 2), big float8, price real, cost numeric(8, 2),
        x float8)""")
    problem(shop, "copy", "column fine")
    found = set(re.findall(r"column (\w+) of table public.t has", shop.weir.trace("copy")))
    assert found == {"fine", "span", "code", "ratio", "big", "price"}, found


@full_scenario
@only_on("mariadb")
def cutover_takes_no_period_for_a_column(shop):
    shop.source("""create table t(id int auto_increment, s date, e date, period for v(s, e),
        primary key(id, v without overlaps))""")
    shop.start_copy("t")
    assert "index PRIMARY on an expression or a period" in verb(shop, "cutover", 0)


@full_scenario
def cutover_keeps_the_direction_of_an_index(shop):
    shop.source(ITEMS + "create index k on items(n desc, id)")
    shop.start_copy("items")
    assert '("n" DESC, "id");' in verb(shop, "cutover", 0)


@full_scenario
def cutover_notes_another_order_of_columns(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    assert "another order" not in verb(shop, "cutover", 0)
    shop.apply("items", "alter table items add m int after id; update items set m = 1")
    assert "another order" in verb(shop, "cutover", 0)


@full_scenario
@only_on("mariadb")
def cutover_takes_no_exponent_for_text(shop):
    shop.source("create table t(id int primary key, s text default 1e3)")
    shop.start_copy("t")
    assert "column s lacks the source's default" in verb(shop, "cutover", 1)


@full_scenario
def cutover_names_an_entry_that_matches_no_table(shop):
    shop.source(ITEMS)
    shop.capture = {"database.include.list": "shop,biling"}
    shop.start_copy("items")
    assert "biling matches no table" in verb(shop, "cutover", 0)


@full_scenario
def cutover_sets_simple_defaults_in_parentheses(shop):
    shop.source("""create table t(id int primary key, note text default (''),
        word text default ('a b'), doc json default ('{"b":1,"a":[]}'),
        at datetime(3) default (now(3)))""")
    shop.start_copy("t")
    for _ in range(2):
        verb(shop, "cutover", 0)
    assert shop.target("""insert into shop.t(id) values (1)
        returning note, word, doc::jsonb = '{"a": [], "b": 1}', at is not null""") == [
        ("", "a b", True, True)]
    shop.target("delete from shop.t")
    shop.source("""alter table t add joined text default (concat('a', 'b')),
        add later datetime default (now() + interval 1 day)""")
    shop.equal("t")
    text = verb(shop, "cutover", 1)
    assert all(f"column {each} lacks the source's default" in text for each in ("joined", "later"))


@full_scenario
def cutover_sets_the_defaults_of_labels_in_any_charset(shop):
    charsets = "binary", "latin1", "utf16", "utf8mb4 collate utf8mb4_bin"
    tables = [f"t{number}" for number in range(len(charsets))]
    for table, charset in zip(tables, charsets):
        shop.source(f"""create table {table}(id int primary key,
            kind enum('file', 'page') default 'page', several set('a', 'b') default 'a,b',
            blank set('a') default '', odd enum('A', '0x41') default '0x41') charset {charset}""")
    shop.start_copy(*tables)
    verb(shop, "cutover", 0)
    for table in tables:
        assert shop.target(f"insert into shop.{table}(id) values (1) returning *") == [
            (1, "page", "a,b", "", "0x41")], table


@full_scenario
@only_on("8.0", "8.4", "9")
def cutover_refuses_defaults_of_labels_that_are_no_text(shop):
    shop.source(r"""create table t(id int primary key, first enum(x'ff', 'c') not null,
        zero enum('a', 'a\0b') default 'a\0b') charset binary""")
    shop.start_copy("t")
    text = verb(shop, "cutover", 1)
    assert all(f"column {each} lacks the source's default" in text for each in ("first", "zero"))


@full_scenario
def cutover_sets_no_sequence_back(shop):
    shop.source("""create table a(id int auto_increment primary key); create table b like a;
        create table c like a; insert into a values (1), (5000); insert into b values (1);
        insert into c values (1)""")
    shop.target("""create schema shop; create sequence shop."All ids";
        create table shop.a(id int primary key default nextval('shop."All ids"'));
        create table shop.b(like shop.a including all)""")
    shop.start_copy("a", "b", "c")
    verb(shop, "cutover", 0)
    shop.target("alter table shop.c alter id restart with 1000000")
    verb(shop, "cutover", 0)
    for table, expected in ("a", 5001), ("c", 1000000):
        assert shop.target(f"insert into shop.{table} default values returning id") == [(expected,)]


@full_scenario
def cutover_cannot_see_the_writers_of_skipped_operations(shop):
    shop.source(ITEMS)
    shop.capture = {"skipped.operations": "u"}
    shop.start_copy("items")
    assert "shop.items: incomplete: skipped.operations" in verb(shop, "cutover", 2)


@full_scenario
def cutover_needs_no_snapshot_if_all_rows_are_equal(shop):
    shop.source("create table items(id int primary key)")
    shop.capture = {"snapshot.mode": "no_data"}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.until(lambda: "streaming from" in shop.weir.log(), "the source has a position")
    shop.apply("items", "insert into items values (1)")
    shop.apply("marks", "insert into marks values (1)")
    verb(shop, "cutover", 0)
    unlogged(shop, "insert into items values (2)")
    assert "missing id=2" in verb(shop, "cutover", 1)


main()
