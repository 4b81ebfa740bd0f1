"""Goal: a swap by gh-ost or pt-osc that drops rows leaves none of them in a copy.
Method: run pt-osc or the tools' statements, and compare the copy in Postgres with the server."""
import itertools
import subprocess
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

import pymysql
from mysql_pipeline import ITEMS, SWAP, main, mysql_only, numbers, only_on
from sync_pair import scenario


@scenario
def an_online_schema_change_may_drop_rows(shop):
    shop.source("""create table items(id int primary key, n int, m int, at datetime unique,
            s varchar(9) collate utf8mb4_bin unique);
        insert into items values (1, 1, 1, '2020-01-01', 'a'), (2, 1, 2, null, 'b'),
            (3, 3, 1, null, 'c'), (4, 4, 4, null, 'A'), (5, 5, 5, '2020-01-01 10:00', 'e'),
            (6, 6, 6, null, 'f');
        create table known(id int primary key); insert into known values (1), (5)""")
    shop.start_copy("items")
    for change in ("add unique(n)", "modify m int unique",
                   "convert to character set utf8mb4 collate utf8mb4_general_ci",
                   "add foreign key (n) references known(id)", "change at day date"):
        shop.apply("items", f"""create table _items_gho like items; alter table _items_gho {change};
            insert ignore into _items_gho select * from items;
            rename table items to _items_del, _items_gho to items; drop table _items_del""")


@scenario
def an_online_schema_change_may_shorten_a_unique_key(shop):
    shop.source("""create table items(id int primary key, a int, b int, c int, d int,
            unique(a, b, c));
        insert into items values (1, 1, 1, 1, 1), (2, 1, 1, 2, 2), (3, 1, 2, 3, 3)""")
    shop.start_copy("items")
    # MariaDB drops such a column only together with its key.
    for column, key in ("c", "a, b"), ("b", "a"):
        change = f"drop {column}"
        if shop.server.is_mariadb:
            change += f", drop key a, add unique a({key})"
        shop.apply("items", f"""create table _items_gho like items; alter table _items_gho {change};
            insert ignore into _items_gho(id, {key}, d) select id, {key}, d from items;
            rename table items to _items_del, _items_gho to items; drop table _items_del""")


@scenario
def an_online_schema_change_may_merge_computed_values(shop):
    """MODIFY resets the collation, by which `s` and so the generated column is compared."""
    shop.source("""create table items(id int primary key, s varchar(9) collate utf8mb4_bin,
            place int as (if(s = 'a', 0, id)) stored unique);
        insert into items(id, s) values (1, 'a'), (2, 'A')""")
    shop.start_copy("items")
    shop.apply("items", """create table _items_gho like items;
        alter table _items_gho modify s varchar(20);
        insert ignore into _items_gho(id, s) select id, s from items;
        rename table items to _items_del, _items_gho to items; drop table _items_del""")
    assert len(shop.source("select * from items")) == 1


@scenario
def online_schema_changes_that_renumber_or_narrow_leave_no_row(shop):
    def swap(change):
        shop.source(f"""create table _items_gho like items; alter table _items_gho {change};
            insert ignore into _items_gho select * from items order by id desc;
            rename table items to _items_del, _items_gho to items; drop table _items_del""")
    shop.source("""create table items(id int primary key, s varchar(9) unique);
        insert into items values (0, 'x'), (1, 'ab'), (2, 'ac')""")
    shop.start_copy("items")
    swap("modify id int auto_increment")
    shop.equal("items")
    shop.weir.stop()
    swap("modify s varchar(1)")
    swap("modify s varchar(9)")
    shop.run()
    shop.equal("items")


@scenario
def a_swap_that_resets_a_collation_leaves_no_row(shop):
    shop.source("""create table items(id int primary key,
        s varchar(9) collate utf8mb4_bin unique) charset utf8mb4;
        insert into items values (1, 'a'), (2, 'A')""")
    shop.after_backlog("""create table _items_gho like items;
        alter table _items_gho modify s varchar(40);""" + SWAP, "items")


@scenario
def a_swap_that_began_before_the_source_leaves_no_row(shop):
    shop.source("""create table items(id int primary key, n int);
        insert into items values (1, 7), (2, 7);
        create table _items_gho like items; alter table _items_gho add unique(n)""")
    shop.after_backlog(SWAP, "items")


@scenario
def a_swap_that_narrows_a_unique_column_leaves_no_row(shop):
    shop.source("""create table items(id int primary key, s varbinary(9) unique);
        insert into items values (1, 'abc'), (2, 'abd')""")
    shop.start_copy()
    shop.expect("select id from shop.items", 1, 2)
    shop.weir.stop()
    shop.source("""create table _items_gho like items;
        alter table _items_gho change s t varbinary(2);""" + SWAP)
    shop.run()
    shop.expect("select id from shop.items", 1)


@scenario
def a_dry_run_of_another_tool_does_not_hide_a_new_unique_key(shop):
    shop.source("""create table items(id int primary key, n int);
        insert into items values (1, 7), (2, 7)""")
    shop.after_backlog("""create table _items_gho like items; alter table _items_gho add unique(n);
        create table _items_new like items; drop table _items_new;""" + SWAP, "items")


@scenario
def a_swap_that_renames_and_narrows_a_column_leaves_no_row(shop):
    shop.source("""create table items(id int primary key, n decimal(5, 2) unique);
        insert into items values (1, 1.21), (2, 1.22)""")
    shop.after_backlog("""create table _items_gho like items;
        alter table _items_gho change n m decimal(5, 1), add z int;"""
                  + SWAP.replace("*", "*, 0"), "items")


@scenario
def a_swap_to_a_signed_column_may_drop_rows(shop):
    shop.source("""create table items(id int primary key, n int unsigned unique);
        insert into items values (1, 3000000000), (2, 3000000001)""")
    shop.after_backlog("""create table _items_gho like items;
        alter table _items_gho modify n int;""" + SWAP, "items")


@scenario
def a_swap_to_a_serial_column_may_drop_rows(shop):
    shop.source("""create table items(id int primary key, n bigint unsigned not null);
        insert into items values (1, 7), (2, 7)""")
    shop.after_backlog("""create table _items_gho like items;
        alter table _items_gho modify n serial;""" + SWAP, "items")


@scenario
@only_on("mariadb")
def a_swap_to_json_may_drop_rows(shop):
    shop.source("""create table items(id int primary key, s text);
        insert into items values (1, '{}'), (2, '')""")
    shop.after_backlog("""create table _items_gho like items;
        alter table _items_gho modify s json;""" + SWAP, "items")


@scenario
def a_swap_that_cuts_a_checked_text_may_drop_rows(shop):
    shop.source("""create table items(id int primary key, s text, check (right(s, 1) = '.'));
        insert into items values (1, 'a.'), (2, concat(repeat('a', 300), '.'))""")
    shop.after_backlog("""create table _items_gho like items;
        alter table _items_gho modify s tinytext;""" + SWAP, "items")


@scenario
@only_on("mariadb")
def a_swap_that_adds_a_period_may_drop_rows(shop):
    shop.source("""create table items(id int primary key, a date not null, b date not null);
        insert into items values (1, '2020-01-02', '2020-01-01')""")
    shop.after_backlog("""create table _items_gho like items;
        alter table _items_gho add period for p(a, b);""" + SWAP, "items")


@scenario
def a_view_that_replaces_a_table_is_a_problem(shop):
    shop.source(ITEMS + "create view first as select 1 as id")
    shop.start_copy("items")
    shop.source("rename table first to second")
    shop.settle()
    shop.source("rename table items to stock, second to items")
    shop.reports("has replaced table shop.items")
    assert "second" not in shop.source_problems()


@scenario
@mysql_only
def an_online_schema_change_converts_a_black_hole(shop):
    shop.source("create table items(id int primary key) engine = BLACKHOLE")
    shop.start_copy()
    shop.source("insert into items values (1)")
    shop.expect("select id from shop.items", 1)
    shop.apply("items", """create table _items_gho like items;
        alter table _items_gho engine = InnoDB;""" + SWAP)


@scenario
def a_reset_collation_may_violate_a_check(shop):
    shop.source("""create table items(id int primary key, s varchar(9) collate utf8mb4_bin,
        check (s <> 'x')); insert into items values (1, 'X'), (2, 'y')""")
    shop.start_copy("items")
    shop.apply("items", """create table _items_gho like items;
        alter table _items_gho modify s varchar(20);""" + SWAP)
    shop.expect("select id from shop.items", 2)


def swap(name, change, columns):
    return f"""create table _{name}_gho like {name}; alter table _{name}_gho {change};
        insert ignore into _{name}_gho({columns}) select {columns} from {name} order by id;
        rename table {name} to _{name}_del, _{name}_gho to {name}"""


@scenario
def a_modified_or_replaced_column_may_violate_a_constraint(shop):
    cases = {"a": ("check (length(n) = 5)", "modify n bigint unsigned"),
             "b": ("g int as (n) stored unique", "drop g, add g int as (n % 2) stored")}
    for name, (constraint, _) in cases.items():
        shop.source(f"""create table {name}(id int primary key, n int(5) zerofill, {constraint});
            insert into {name}(id, n) values (1, 1), (2, 3)""")
    shop.start_copy()
    for name, (_, change) in cases.items():
        shop.expect(f"select id from shop.{name}", 1, 2)
        shop.apply(name, swap(name, change, "id, n"))
        assert len(shop.source(f"select id from {name}")) < 2


@scenario
def a_unique_key_is_dropped_before_the_source_reads_the_swap(shop):
    cases = {"a": "drop index s on a", "b": "alter table b drop s"}
    for name in cases:
        shop.source(f"""create table {name}(id int primary key,
            s varchar(9) collate utf8mb4_bin unique);
            insert into {name} values (1, 'X'), (2, 'x')""")
    swaps = (f"{swap(name, 'modify s varchar(20)', 'id, s')}; {drop}"
             for name, drop in cases.items())
    shop.after_backlog(";".join(swaps), *cases)


@scenario
def a_swap_leaves_a_unique_column_out_of_its_copy(shop):
    cases = {"a": "rename column n to m", "b": "drop n, add n int not null",
             "c": "modify N bigint not null"}
    for name in cases:
        shop.source(f"""create table {name}(id int primary key, n int not null unique);
            insert into {name} values (1, 1), (2, 2)""")
    shop.start_copy(*cases)
    for name, change in cases.items():
        shop.source(swap(name, change, "id"))
        shop.expect(f"select id from shop.{name}", 1)


@scenario
def a_json_column_does_not_make_a_swap_truncate(shop):
    shop.source("""create table items(id int primary key, doc json,
        s varchar(9) comment 'see CHECK (x)'); insert into items values (1, null, 'a')""")
    shop.start_copy()
    shop.expect("select id from shop.items", 1)
    shop.source("create table _items_gho like items; alter table _items_gho modify s varchar(20)")
    shop.apply("items", SWAP, "alter table items add index(s); drop index s on items")
    shop.settle()
    assert not shop.events("items", "t")


@scenario
def the_checkpoint_table_of_gh_ost_is_not_captured(shop):
    shop.start_copy()
    shop.source("""create table _items_ghk(id int primary key, email_min text);
        insert into _items_ghk values (1, 'a@example.com');""" + ITEMS)
    shop.equal("items")
    assert not shop.target("select 1 from pg_tables where tablename = '_items_ghk'")


@scenario
def the_original_loses_a_unique_key_during_the_copy(shop):
    shop.source("""create table items(id int primary key, n int unique);
        insert into items values (1, 1), (2, 2)""")
    shop.start_copy("items")
    shop.apply("items", """create table _items_gho like items;
        alter table _items_gho add index(id, n);
        alter table items drop index n; update items set n = 7""", SWAP)
    shop.expect("select id from shop.items", 1)


def run_pt_osc(shop, table, change, *options):
    """Without the first two options, the tool may contact other hosts."""
    return subprocess.run(
        ["pt-online-schema-change", "--no-version-check", "--recursion-method=none", "--execute",
         "--chunk-size=200", "--alter", change, *options,
         f"h=127.0.0.1,P={shop.server.port},u=root,D=shop,t={table}"],
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)


@scenario
def pt_osc_alters_a_table_under_writes(shop):
    shop.source(f"""create table items(id int auto_increment primary key, n int);
        insert into items select g, g from {numbers(3000)}; update items set id = 0 where id = 1""")
    shop.start_copy("items")
    stop = threading.Event()

    def write():
        for step in itertools.takewhile(lambda _: not stop.wait(0.01), itertools.count(2)):
            try:
                shop.server.sql(f"""update items set n = n + 1 where id = {3001 - step};
                    delete from items where id = {step}; insert into items(n) values (0)""", "shop")
            except pymysql.OperationalError as error:
                # The tool's triggers and its copying may lock the same rows in opposite orders.
                if error.args[0] != pymysql.constants.ER.LOCK_DEADLOCK:
                    raise
    with ThreadPoolExecutor() as pool:
        writer = pool.submit(write)
        try:
            done = run_pt_osc(shop, "items", "add s varchar(9) not null default 'x'")
        finally:
            stop.set()
        writer.result()
    assert done.returncode == 0, done.stdout
    shop.equal("items")
    shop.settle()
    assert not shop.events("items", "t") and not shop.source_problems()


@scenario
def pt_osc_alters_a_parent_table(shop):
    shop.source(ITEMS + """create table parts(id int primary key, item int,
        foreign key (item) references items(id)); insert into parts values (1, 1)""")
    shop.start_copy("items", "parts")
    done = run_pt_osc(shop, "items", "add m int default 5",
                      "--alter-foreign-keys-method=rebuild_constraints")
    assert done.returncode == 0, done.stdout
    shop.apply("items parts", "update items set n = 0; update parts set item = 2")
    assert not shop.source_problems()


@scenario
def pt_osc_does_not_drop_a_row_without_a_parent(shop):
    """The source relies on this, and writes no truncate event for a table with a foreign key."""
    shop.source(ITEMS + """create table parts(id int primary key, item int,
        foreign key (item) references items(id)); set foreign_key_checks = 0;
        insert into parts values (1, 1), (2, 99); set foreign_key_checks = 1""")
    shop.start_copy("parts")
    assert "`parts` was not altered" in run_pt_osc(shop, "parts", "add n int").stdout
    shop.apply("parts", "insert into parts values (3, 2)")


@scenario
def a_mask_covers_the_table_of_pt_osc_under_any_name(shop):
    long_name = "u" * 60
    for name in "users", long_name:
        shop.source(f"""create table {name}(id int primary key, email text);
            insert into {name} values (1, 'private')""")
    shop.capture = {"columns.mask": ["shop.users.email", f"shop.{long_name}.email"]}
    shop.run()
    shop.await_events(long_name, 1)
    for name, *options in [long_name], ["users", "--new-table-name=copy"]:
        done = run_pt_osc(shop, name, "change email address text", "--no-check-alter",
                          "--no-swap-tables", *options)
        assert done.returncode == 0, done.stdout
    shop.settle()
    # The ALTER starts a read, which may deliver the row again.
    assert {each["after"]["address"] for each in shop.events("copy")} == {"****"}
    assert "shop._u" not in shop.weir.page("/metrics") + shop.weir.log()


@scenario
def a_later_alter_does_not_hide_the_rows_that_a_swap_dropped(shop):
    cases = {"a": ("modify n tinyint", "modify n int"), "b": ("modify n tinyint", "drop n"),
             "c": ("modify m int not null", "modify m int")}
    for name in cases:
        shop.source(f"""create table {name}(id int primary key, n int unique, m int unique);
            insert into {name}(id, n) values (1, 200), (2, 300)""")
    shop.start_copy(*cases)
    scripts = {name: swap(name, change, "id, n").split("insert")
               for name, (change, _) in cases.items()}
    shop.source("".join(prepare for prepare, _ in scripts.values()))
    shop.settle()
    shop.weir.stop()
    for name, (_, later) in cases.items():
        shop.source(f"insert {scripts[name][1]}; alter table {name} {later}")
    shop.run()
    for name in cases:
        shop.expect(f"select id from shop.{name}", 1)


@scenario
@mysql_only
def a_dropped_part_of_a_unique_key_is_added_again(shop):
    shop.source("""create table items(id int primary key, a int, b int, unique(a, b));
        insert into items values (1, 1, 1), (2, 1, 2)""")
    shop.after_backlog(swap("items", "drop b", "id, a") + "; alter table items add b int", "items")


@scenario
@only_on("mariadb")
def a_swap_leaves_a_json_column_out_of_its_copy(shop):
    shop.source("""create table items(id int primary key, doc json not null);
        insert into items values (1, '1')""")
    shop.after_backlog(swap("items", "rename column doc to d", "id"), "items")


@scenario
def usual_migrations_swap_without_a_truncate_event(shop):
    cases = {"a": "modify id bigint not null auto_increment, modify n bigint",
             "b": "modify s varchar(3) not null", "c": "drop s", "d": "change s t text",
             "e": "convert to character set utf8mb4"}
    for name in cases:
        shop.source(f"""create table {name}(id int auto_increment primary key, n int unique,
            m int check (m > 0), s varchar(9)) charset latin1;
            insert into {name} values (1, 1, 1, 'long text')""")
    swaps = (f"{swap(name, change, 'id, n, m')}; drop index n on {name}"
             for name, change in cases.items())
    shop.after_backlog(";".join(swaps), *cases)
    assert not [name for name in cases if shop.events(name, "t")]


@scenario
def a_swap_meets_a_constraint_that_is_hard_to_see(shop):
    cases = {"a": "modify u int default 0", "b": "modify n tinyint", "c": "modify n tinyint"}
    shop.source("""create table a(id int primary key, n int, u int as (n * 2) stored, unique(u));
        create table b(id int primary key, n int); set sql_quote_show_create = 0;
        create table c(id int primary key, n int, check (n = 1 or n > 200))""")
    shop.source("set sql_quote_show_create = 1;" + "".join(
        f"insert into {name}(id, n) values (1, {first}), (2, 300);"
        for name, first in zip(cases, (1, 200, 1))))
    shop.after_backlog("set sql_log_bin = 0; alter table b add unique(n); set sql_log_bin = 1;" +
                       ";".join(swap(*case, "id, n") for case in cases.items()), *cases)
    for name in cases:
        shop.expect(f"select id from shop.{name}", 1)


@scenario
def a_swap_drops_rows_for_a_reason_outside_its_types(shop):
    shop.source("""create table a(id int primary key, n int not null unique);
        insert into a values (1, 1), (2, 2), (3, 0), (4, 3);
        create table b(id int primary key, n timestamp null check (n >= '2020-01-01'));
        insert into b values (1, '2020-01-01 01:00');
        create table c(id int primary key, n int); insert into c values (1, 7), (2, 7)""")
    shop.start_copy("a", "c")
    shop.expect("select id from shop.b", 1)
    shop.apply("a", swap("a", "modify n bigint not null auto_increment", "id, n"))
    shop.apply("b", "set time_zone = '-08:00';" + swap("b", "add x int", "id, n"))
    detour = "rename to d; alter table d add unique(n), rename to _c_gho"
    shop.apply("c", swap("c", detour, "id, n"))
    for name, count in ("a", 3), ("b", 0), ("c", 1):
        shop.expect(f"select count(*) from shop.{name}", count)


@scenario
@mysql_only
def mysql_does_not_skip_invalid_json_in_a_swap(shop):
    """The source relies on this, and writes no truncate event for a new JSON type."""
    shop.source("create table items(id int primary key, s text); insert into items values (1, '')")
    with unittest.TestCase().assertRaisesRegex(pymysql.Error, "Invalid JSON"):
        shop.source(swap("items", "modify s json", "id, s"))


@scenario
@only_on("mariadb")
def a_swap_gives_a_new_json_column_an_invalid_default(shop):
    shop.source(ITEMS)
    change = "add j json; alter table _items_gho alter j set default 'x'"
    shop.after_backlog(swap("items", change, "id, n, s"), "items")
    assert not shop.source("select * from items")


@scenario
def only_an_inclusion_that_names_a_helper_table_captures_it(shop):
    shop.source(ITEMS + """create table _a_del like items; insert into _a_del select * from items;
        create table _b_del like items; insert into _b_del select * from items""")
    for tables in ({"table.include.list": "shop.(.*|_a_del)"},
                   {"tables": ["shop.*", "shop._a_del", "!other._b_del"]}):
        shop.capture = tables
        shop.start_copy("_a_del", "items")
        assert shop.target("select to_regclass('shop._b_del')") == [(None,)]
        shop.weir.stop()


main()
