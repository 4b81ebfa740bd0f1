"""Goal: the source follows keys, cascades and swaps by the statements in a backlog, although the
catalog no longer shows them. Method: stop Weir, migrate, and compare the copy with the server."""
import json

from mysql_pipeline import FAMILY, main
from mysql_server import PASSWORD
from reading import read_to_end
from sync_pair import scenario

SWAP = """insert ignore into _items_gho select * from items;
    rename table items to _items_del, _items_gho to items; drop table _items_del"""


def last_position(shop, table):
    records = read_to_end(shop.weir.address, "connect-offsets", 1, fetch_wait_max_ms=10)
    values = [each.value() for each in records if table.encode() in each.key()]
    return json.loads(values[-1]) if values else {}


def after_backlog(shop, statements, *tables):
    shop.start_copy(*tables)
    shop.settle()
    shop.weir.stop()
    shop.source(statements)
    shop.run()
    shop.settle()
    shop.equal(*tables)


@scenario
def a_cascade_follows_a_parent_that_is_renamed_twice(shop):
    shop.source(FAMILY)
    shop.capture = {"on_cascade": "reread"}
    after_backlog(shop, """rename table parents to second; delete from second where id = 1;
        rename table second to third""", "children")


@scenario
def a_cascade_follows_a_column_that_is_renamed_twice(shop):
    shop.source("""create table parents(id int primary key, a int unique);
        create table children(id int primary key, a int,
            foreign key (a) references parents(a) on update cascade);
        insert into parents values (1, 1); insert into children values (1, 1)""")
    shop.capture = {"on_cascade": "reread"}
    after_backlog(shop, """alter table parents rename column A to b; update parents set b = 2;
        alter table parents rename column b to c""", "children")


@scenario
def a_cascade_passes_through_a_table_that_is_not_captured(shop):
    shop.source(FAMILY + """create table toys(id int primary key, child int,
            foreign key (child) references children(id) on delete cascade);
        insert into toys select id, id from children""")
    shop.capture = {"on_cascade": "reread", "tables": ["toys", "marks"]}
    after_backlog(shop, """delete from parents where id = 1;
        alter table children drop foreign key belongs""", "toys")


@scenario
def a_key_whose_values_change_within_its_type_leaves_no_row(shop):
    shop.source("""create table a(id double primary key); insert into a values (1.26);
        create table b(id set('x', 'y') primary key); insert into b values ('x,y');
        create table c(id varbinary(9) primary key); insert into c values ('abc')""")
    after_backlog(shop, """alter table a modify id double(5, 1), algorithm = copy;
        alter table b modify id set('y', 'x');
        set sql_mode = ''; alter table c modify id varbinary(2)""", "a", "b")
    shop.expect("select encode(id, 'escape') from shop.c", "ab")


@scenario
def a_swap_that_resets_a_collation_leaves_no_row(shop):
    shop.source("""create table items(id int primary key,
        s varchar(9) collate utf8mb4_bin unique) charset utf8mb4;
        insert into items values (1, 'a'), (2, 'A')""")
    after_backlog(shop, """create table _items_gho like items;
        alter table _items_gho modify s varchar(40);""" + SWAP, "items")


@scenario
def a_swap_that_began_before_the_source_leaves_no_row(shop):
    shop.source("""create table items(id int primary key, n int);
        insert into items values (1, 7), (2, 7);
        create table _items_gho like items; alter table _items_gho add unique(n)""")
    after_backlog(shop, SWAP, "items")


@scenario
def a_new_table_follows_the_cascades_of_its_parent(shop):
    shop.source(FAMILY)
    shop.capture = {"on_cascade": "reread", "tables": ["toys", "marks"]}
    shop.start_copy()
    shop.apply("toys", """create table toys(id int primary key, child int,
            foreign key (child) references children(id) on delete cascade);
        insert into toys select id, id from children""")
    shop.apply("toys", "delete from parents where id = 1")


@scenario
def an_unnamed_key_outlasts_the_drop_of_another_constraint(shop):
    shop.source("""create table parents(id int primary key); insert into parents values (1), (2);
        create table children(id int primary key, constraint positive check (id > 0));
        insert into children values (1), (2)""")
    shop.capture = {"on_cascade": "reread"}
    after_backlog(shop, """
        alter table children add foreign key (id) references parents(id) on delete cascade;
        alter table children drop constraint positive; delete from parents where id = 1;
        alter table children drop foreign key children_ibfk_1""", "children")


@scenario
def a_key_that_the_server_lacks_is_forgotten(shop):
    shop.source("create table parents(id int primary key); insert into parents values (1), (2)")
    shop.start_copy("parents")
    shop.apply("children", """create table children(id int primary key,
            foreign key (id) references parents(id) on delete cascade) engine = myisam;
        insert into children values (1), (2)""")
    shop.until(lambda: last_position(shop, "children").get("foreign_keys") == [], "it is gone")
    shop.apply("parents", "delete from parents where id = 1")
    shop.settle()
    assert not shop.source_problems()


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
    after_backlog(shop, """create table _items_gho like items; alter table _items_gho add unique(n);
        create table _items_new like items; drop table _items_new;""" + SWAP, "items")


@scenario
def a_swap_that_renames_and_narrows_a_column_leaves_no_row(shop):
    shop.source("""create table items(id int primary key, n decimal(5, 2) unique);
        insert into items values (1, 1.21), (2, 1.22)""")
    after_backlog(shop, """create table _items_gho like items;
        alter table _items_gho change n m decimal(5, 1), add z int;"""
                  + SWAP.replace("*", "*, 0"), "items")


@scenario
def a_cascade_follows_the_key_of_a_swapped_table(shop):
    shop.source("""create table parents(id int primary key); insert into parents values (1), (2);
        create table items(id int primary key); insert into items values (1), (2)""")
    shop.capture = {"on_cascade": "reread"}
    shop.start_copy("items")
    shop.source("""create table _items_gho(id int primary key,
        constraint belongs foreign key (id) references parents(id) on delete cascade)""")
    shop.until(lambda: last_position(shop, "_items_gho").get("foreign_keys"), "its key is stored")
    shop.weir.stop()
    shop.source(SWAP + """; delete from parents where id = 1;
        alter table items drop foreign key belongs""")
    shop.run()
    shop.equal("items")


@scenario
def a_table_whose_keys_the_user_may_not_read_is_a_problem(shop):
    shop.cleanup.callback(shop.server.sql, "drop user narrow")
    shop.source(FAMILY + f"""create user narrow identified by '{PASSWORD}';
        grant replication slave, replication client on *.* to narrow;
        grant select on shop.marks to narrow; grant select on shop.children to narrow""")
    shop.capture = {"dsn": shop.server.dsn(user="narrow")}
    shop.start_copy("children")
    if shop.server.version != "9":  # which logs cascades
        shop.reports("may not read the foreign keys of shop.parents")
    shop.source("grant select on shop.parents to narrow")
    shop.restart()
    shop.settle()
    assert not shop.source_problems()


main()
