"""Goal: the source follows keys, cascades and swaps by the statements in a backlog, although the
catalog no longer shows them. Method: stop Weir, migrate, and compare the copy with the server."""
import json
import threading

from mysql_pipeline import FAMILY, GATE, ITEMS, logs_cascades, main, mysql_only, only_on
from mysql_server import PASSWORD
from node import wait_for
from reading import read_to_end
from sync_pair import SECONDS, scenario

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


@scenario
def a_cascade_passes_through_a_key_that_is_gone_again(shop):
    shop.source(FAMILY + """create table toys(id int primary key);
        insert into toys select id from children""")
    shop.capture = {"on_cascade": "reread", "tables": ["toys", "marks"]}
    after_backlog(shop, """alter table toys add constraint owned foreign key (id)
            references children(id) on delete cascade;
        delete from parents where id = 1; alter table toys drop foreign key owned""", "toys")


@scenario
def an_added_table_begins_with_its_snapshot(shop):
    shop.source(FAMILY)
    shop.capture = {"tables": ["marks", "fresh*"]}
    shop.start_copy()
    shop.settle()
    shop.weir.stop()
    shop.source("""insert into children values (9, 3); delete from parents where id = 3;
        rename table parents to second; create table if not exists fresh(id int primary key);
        insert into fresh values (1); delete from fresh""")
    shop.capture["tables"].append("children")
    shop.run()
    shop.settle()
    shop.equal("children")
    assert not shop.events("children", "c")
    assert [each["op"] for each in shop.events("fresh")] == ["c", "d"]


@scenario
def a_swap_to_a_signed_column_may_drop_rows(shop):
    shop.source("""create table items(id int primary key, n int unsigned unique);
        insert into items values (1, 3000000000), (2, 3000000001)""")
    after_backlog(shop, """create table _items_gho like items;
        alter table _items_gho modify n int;""" + SWAP, "items")


@scenario
def a_swap_to_a_serial_column_may_drop_rows(shop):
    shop.source("""create table items(id int primary key, n bigint unsigned not null);
        insert into items values (1, 7), (2, 7)""")
    after_backlog(shop, """create table _items_gho like items;
        alter table _items_gho modify n serial;""" + SWAP, "items")


@scenario
def keys_that_are_clipped_or_renumbered_leave_no_row(shop):
    shop.source("""create table a(id int unsigned primary key); insert into a values (3000000000);
        create table b(id decimal(5, 2) primary key); insert into b values (-1), (2);
        create table c(id int primary key, n int not null unique); insert into c values (1, 0)""")
    shop.capture = {"message.key.columns": "shop.c:n"}
    after_backlog(shop, """alter table c modify n int not null auto_increment; set sql_mode = '';
        alter table a modify id int; alter table b modify id decimal(5, 2) unsigned""",
                  "a", "b", "c")
    assert all(shop.events(each, "t") for each in "abc")


@scenario
def a_primary_key_that_is_gone_again_has_replaced_nulls(shop):
    shop.source("create table items(id int primary key, n int); insert into items values (1, null)")
    after_backlog(shop, """set sql_mode = '';
        alter table items drop primary key, add primary key(id, n);
        alter table items drop primary key, add primary key(id)""", "items")


@scenario
@only_on("mariadb")
def a_sequence_replaces_a_table(shop):
    shop.source(ITEMS)
    after_backlog(shop, """create or replace sequence items; drop sequence items;
        create table if not exists items(id int primary key, n int, s varchar(20));
        insert into items(id) values (7)""", "items")


@scenario
def a_key_with_other_bytes_follows_a_truncate(shop):
    """With `exact`, a BIGINT is a number in JSON, and a BIGINT UNSIGNED is a string."""
    shop.source("""create table a(id int unsigned primary key); create table b like a;
        insert into a values (1); insert into b values (1)""")
    after_backlog(shop, """alter table a modify id bigint unsigned; insert into a values (2);
        alter table b modify id bigint; insert into b values (2)""", "a", "b")
    assert shop.events("a", "t") and not shop.events("b", "t")


@scenario
def a_rebuild_computes_a_column_in_another_time_zone(shop):
    shop.source("""create table items(id int primary key, at timestamp null,
            day date as (date(at)) stored);
        insert into items(id, at) values (1, '2024-01-01 01:00:00');
        create table plain(id int primary key, n int, twice int as (2 * n) stored);
        insert into plain(id, n) values (1, 1)""")
    shop.start_copy()
    shop.expect("select day::text from shop.items", "2024-01-01")
    shop.equal("plain")
    shop.source("""set time_zone = '-03:30'; alter table plain add index(n), algorithm = copy;
        alter table items add index(day), algorithm = copy""")
    shop.expect("select day::text from shop.items", "2023-12-31")
    shop.settle()
    assert len(shop.events("plain")) == 1


@scenario
@only_on("mariadb")
def bytes_that_become_a_uuid_later_are_still_bytes(shop):
    shop.source("create table items(id int primary key, u varbinary(36))")
    after_backlog(shop, """create index by_u on items(u); insert into items values (1, uuid());
        alter table items modify u char(36); alter table items modify u uuid""")
    shop.expect("select u::text from shop.items", *shop.source("select u from items"))


@scenario
@mysql_only
def an_added_table_gets_a_commit_that_is_under_way(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.capture = {"tables": ["marks"]}
    shop.start_copy()
    shop.settle()
    shop.weir.stop()
    shop.source("""install plugin rpl_semi_sync_source soname 'semisync_source.so';
        set global rpl_semi_sync_source_timeout = 3600000, rpl_semi_sync_source_enabled = 1""")
    writer = threading.Thread(target=shop.server.sql, args=("update items set n = 0", "shop"))
    writer.start()
    wait_for(lambda: shop.source("""select 1 from information_schema.processlist
        where state like '%semi-sync%'"""), SECONDS, "the commit waits for a replica")
    shop.capture["tables"].append("items")
    shop.run()
    shop.until(lambda: shop.weir.log().count("streaming from") == 2, "the source has connected")
    shop.source("set global rpl_semi_sync_source_enabled = 0")
    writer.join()
    shop.equal("items")


@scenario
def an_added_table_gets_the_changes_after_the_edit(shop):
    """The read of `early` keeps that of `items` waiting, which then leaves the changed row out."""
    shop.source(ITEMS + """create table early(id int primary key); insert into early values (300);
        do get_lock('gate', 60)""")
    shop.capture = {"tables": ["marks"]}
    shop.start_copy()
    shop.capture = {"snapshot.filter": {"shop.early": GATE, "shop.items": "id >= 3"}}
    shop.restart()
    shop.settle()
    shop.weir.stop()
    shop.source("update items set n = 0 where id = 1; do release_lock('gate')")
    shop.run()
    shop.expect("select id from shop.items", 1, 3)


@scenario
@only_on("mariadb")
def a_swap_to_json_may_drop_rows(shop):
    shop.source("""create table items(id int primary key, s text);
        insert into items values (1, '{}'), (2, '')""")
    after_backlog(shop, """create table _items_gho like items;
        alter table _items_gho modify s json;""" + SWAP, "items")


@scenario
def keys_that_lose_nulls_or_characters_leave_no_row(shop):
    shop.source("""create table a(s text, primary key(s(9)));
        insert into a values (repeat('a', 300));
        create table b(id int primary key, n int unique); insert into b values (1, null)""")
    shop.capture = {"message.key.columns": "shop.b:n"}
    after_backlog(shop, """alter table b modify n int not null auto_increment; set sql_mode = '';
        alter table a modify s tinytext not null""", "a", "b")


@scenario
@mysql_only
def optimize_computes_a_column_in_another_time_zone(shop):
    shop.source("""create table items(id int primary key, s text, at timestamp null,
            day date as (date(at)) stored, fulltext(s));
        insert into items(id, at) values (1, '2024-01-01 01:00:00')""")
    shop.start_copy()
    shop.expect("select day::text from shop.items", "2024-01-01")
    shop.source("set time_zone = '-03:30'; optimize table marks, items")
    shop.expect("select day::text from shop.items", "2023-12-31")


@scenario
def a_swap_that_cuts_a_checked_text_may_drop_rows(shop):
    shop.source("""create table items(id int primary key, s text, check (right(s, 1) = '.'));
        insert into items values (1, 'a.'), (2, concat(repeat('a', 300), '.'))""")
    after_backlog(shop, """create table _items_gho like items;
        alter table _items_gho modify s tinytext;""" + SWAP, "items")


@scenario
@only_on("mariadb")
def a_swap_that_adds_a_period_may_drop_rows(shop):
    shop.source("""create table items(id int primary key, a date not null, b date not null);
        insert into items values (1, '2020-01-02', '2020-01-01')""")
    after_backlog(shop, """create table _items_gho like items;
        alter table _items_gho add period for p(a, b);""" + SWAP, "items")


@scenario
def keys_that_lose_a_label_or_gain_padding_leave_no_row(shop):
    shop.source("""create table a(e enum('a', 'why?') primary key); insert into a values (1), (2);
        create table b(id char(4) primary key); insert into b values ('a')""")
    after_backlog(shop, """set sql_mode = 'PAD_CHAR_TO_FULL_LENGTH';
        alter table a modify e enum('a', 'b'); alter table b modify id varchar(9)""", "a", "b")


@scenario
def a_rebuild_reads_a_column_of_an_unknown_function_again(shop):
    shop.source("""create table items(id int primary key, s varchar(9) as (soundex(id)) stored);
        create table plain(id int primary key, s varchar(9) as (lower(concat(id, 'A'))) stored);
        insert into items(id) values (1); insert into plain(id) values (1)""")
    shop.start_copy("items", "plain")
    shop.source("alter table plain add index(s); alter table items add index(s)")
    shop.until(lambda: len(shop.events("items")) == 2, "the table is read again")
    shop.settle()
    assert len(shop.events("plain")) == 1


@scenario
def a_rebuild_computes_a_column_with_other_digits(shop):
    shop.source("""create table items(id int primary key, third decimal(20, 15) as (id / 3),
            kept decimal(20, 15) as (third) stored); insert into items(id) values (1)""")
    shop.start_copy("items")
    shop.source("""set div_precision_increment = 15;
        alter table items add index(kept), algorithm = copy""")
    shop.expect("select kept::text from shop.items", "0.333333333333333")


@scenario
@only_on("mariadb")
def the_rename_of_a_temporary_table_keeps_its_namesake(shop):
    shop.source(ITEMS)
    shop.start_copy("items", **{"schema.evolution": "mirror"})
    shop.server.sql("""set binlog_format = mixed; create temporary table items(id int);
        alter table items rename to work""", "shop")
    shop.settle()
    assert "removed" not in str(shop.events("items", "s"))
    shop.equal("items")


@scenario
def repair_table_may_drop_rows_except_in_innodb(shop):
    shop.source(ITEMS + """create table old(id int primary key) engine = myisam;
        insert into old values (1)""")
    after_backlog(shop, "repair table items, old", "items", "old")
    assert shop.events("old", "t") and not shop.events("items", "t")


def binlog_end(shop):
    status = "master" if shop.server.version in ("mariadb", "8.0") else "binary log"
    file, offset = shop.source(f"show {status} status")[0][:2]
    return [{"partition": {"server": "shop"}, "offset": {"file": file, "pos": offset}}]


def take_over(shop, backlog):
    shop.source(FAMILY)
    shop.capture = {"format": "debezium", "start_offsets": json.dumps(binlog_end(shop))}
    shop.source(backlog)
    shop.run()
    shop.settle()
    if not logs_cascades(shop):
        shop.reports("shop.children", "before Weir took over")


@scenario
def a_takeover_reports_a_key_that_its_backlog_drops(shop):
    take_over(shop, """create table fresh(id int primary key); insert into fresh values (1);
        delete from parents where id = 1; alter table children drop foreign key belongs""")
    assert shop.ids("fresh", "c") == [1] and "shop.fresh" not in shop.source_problems()


@scenario
def a_takeover_reports_a_parents_renamed_column(shop):
    take_over(shop, """update parents set id = 7 where id = 1;
        alter table parents rename column id to code""")


@scenario
def an_earlier_offset_reports_a_key_that_is_gone(shop):
    shop.source(FAMILY)
    shop.start_copy("children")
    offsets = binlog_end(shop)
    shop.source("alter table children drop foreign key belongs")
    shop.settle()
    shop.weir.ask("PUT", "/connectors/shop/stop")
    shop.until(lambda: shop.weir.state("shop") == "STOPPED", "the source stops")
    shop.weir.ask("PATCH", "/connectors/shop/offsets", {"offsets": offsets})
    shop.weir.ask("PUT", "/connectors/shop/resume")
    shop.settle()
    if not logs_cascades(shop):
        shop.reports("shop.children", "before Weir took over")


@scenario
def a_procedure_rotates_a_table(shop):
    """After its DROP, the server marks the statements like those on temporary tables."""
    shop.source(ITEMS + """create procedure rotate() begin drop table if exists archive;
        rename table items to archive; create table if not exists items like archive; end""")
    after_backlog(shop, "call rotate(); insert into items(id) values (9)", "items")


@scenario
def a_table_that_a_procedure_renames_keeps_its_copy(shop):
    shop.source(ITEMS + """create procedure retire() begin drop table if exists archive;
        rename table items to archive; end""")
    shop.capture = {"tables": ["items", "marks"]}
    shop.start_copy("items")
    shop.source("call retire()")
    shop.until(lambda: "renamed" in str(shop.events("items", "s")), "the table is gone")
    assert not shop.events("items", "t")


@scenario
def an_earlier_repair_of_an_innodb_table_does_not_count(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    for each in "repair table items", "alter table items engine = innodb":
        shop.source(each)
        shop.settle()
    assert not shop.events("items", "t")


@scenario
@mysql_only
def a_rebuild_rounds_a_computed_time_in_another_way(shop):
    shop.source("""create table items(id int primary key, t datetime(3), g datetime as (t) stored);
        insert into items(id, t) values (1, '2024-01-01 00:00:00.9')""")
    shop.start_copy("items")
    shop.apply("items", """set sql_mode = 'TIME_TRUNCATE_FRACTIONAL';
        alter table items add index(g), algorithm = copy""")


@scenario
def a_repair_counts_if_the_table_becomes_innodb_later(shop):
    shop.source("create table old(id int primary key) engine = myisam; insert into old values (1)")
    after_backlog(shop, "repair table old; alter table old engine = innodb", "old")
    assert shop.events("old", "t")


@scenario
def a_key_with_another_emoji_leaves_no_row(shop):
    shop.source("create table a(e enum('a', '😀') primary key); insert into a values (1), (2)")
    after_backlog(shop, "set sql_mode = ''; alter table a modify e enum('a', '😂')", "a")


@scenario
@mysql_only
def a_rebuild_computes_a_column_with_padding(shop):
    shop.source("""create table items(id int primary key, c char(5),
        n int as (char_length(c)) stored); insert into items(id, c) values (1, 'a')""")
    shop.start_copy("items")
    shop.source("""set sql_mode = 'PAD_CHAR_TO_FULL_LENGTH';
        alter table items add index(n), algorithm = copy""")
    shop.expect("select n from shop.items", 5)


main()
