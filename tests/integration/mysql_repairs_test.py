"""Goal: cascades hold when the catalog is ahead of the stream, and unusual DDL or a replaced binlog
leaves no wrong row. Method: compare the copy in Postgres with the server."""
import contextlib
import json
import os
import shutil
import urllib.error

import pymysql
from mysql_pipeline import FAMILY, GATE, ITEMS, main, mysql_only, numbers, only_on
from mysql_server import execute
from sync_edits import problem, reset
from sync_pair import EVOLVING, scenario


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
def keys_that_are_equal_in_unicode_are_a_problem(shop):
    """In cp932, 81E6 and 879A are one character, and the server writes it as the first."""
    shop.source("""create table known(id varchar(9) charset cp932 collate cp932_bin primary key);
        create table fine like known; create table streamed like known;
        insert into fine values (x'5C81E6'); insert into known values (x'81E6'), (x'879A')""")
    shop.run()
    shop.reports("shop.known", "Unicode")
    shop.source("insert into fine values (x'81E6'); insert into streamed values (x'879A')")
    shop.reports("shop.streamed")
    assert "shop.fine" not in shop.source_problems()


@scenario
def a_key_that_has_had_another_type_leaves_no_second_row(shop):
    shop.source("""create table items(id varchar(9) charset latin1 primary key);
        insert into items values (_latin1 x'636166c3a9')""")
    shop.start_copy("items")
    shop.weir.stop()
    shop.source("""alter table items modify id varbinary(9) not null;
        alter table items modify id varchar(9) charset utf8mb4 not null""")
    shop.run()
    shop.equal("items")


@scenario
def an_integer_key_that_was_clamped_leaves_no_second_row(shop):
    shop.source("create table items(id int primary key); insert into items values (1), (300)")
    shop.start_copy("items")
    shop.weir.stop()
    shop.source("""set sql_mode = ''; alter table items modify id tinyint;
        set sql_mode = 'strict_all_tables'; alter table items modify id int""")
    shop.run()
    shop.equal("items")


@scenario
def a_binlog_that_was_reset_and_purged_is_a_gap(shop):
    server = shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.settle()
    shop.weir.stop()
    is_renamed = server.version in ("8.4", "9")
    shop.source("reset binary logs and gtids" if is_renamed else "reset master")
    shop.source("delete from items where id = 1" + "; flush local binary logs" * 3)
    server.purge_binlogs()
    shop.source("update items set n = n + 1;" * 30)
    shop.weir.start()
    shop.stops("reset or restored", "on_gap")


@scenario
def a_logged_statement_may_reach_a_table_indirectly(shop):
    shop.source(ITEMS + "create table other(n int); create view shown as select * from items")
    shop.capture = {"tables": ["items", "marks"]}
    shop.start_copy("items")
    shop.source("set binlog_format = statement; insert into other values (1)")
    shop.reports("shop.other", "triggers")
    shop.source("update shown set n = 0")
    shop.stops("shop.shown", "on_gap")


@scenario
def the_triggers_of_a_logged_statement_are_repaired(shop):
    shop.source(ITEMS + """create table audit(id int primary key);
        create trigger logs after insert on items for each row insert into audit values (new.id)""")
    shop.capture = {"on_gap": "resnapshot"}
    shop.start_copy("items", "audit")
    shop.apply("items audit", """set binlog_format = statement; insert into items(id) values (4);
        set binlog_format = row""")


@scenario
def a_temporary_table_does_not_empty_its_namesake(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.server.sql("""set binlog_format = statement; create temporary table items(id int);
        truncate items; drop table items""", "shop")
    shop.apply("items", "insert into items(id) values (4)")


@scenario
def a_logged_create_brings_its_rows(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    query = "values (1, 2), (3, 4)" if shop.server.is_mariadb else "table items"
    shop.server.sql(f"set binlog_format = statement; create table more as {query}", "shop")
    shop.equal("more")


@scenario
@only_on("mariadb")
def gtids_may_go_back(shop):
    shop.use_own_server("--gtid-strict-mode=0")
    shop.source(ITEMS)
    shop.start_copy("items")
    with shop.source.connect() as prepared:
        shop.source("set gtid_seq_no = 1000; insert into items(id) values (4)")
        execute(prepared, """xa start 'a'; insert into items(id) values (9); xa end 'a';
            xa prepare 'a'""")
        shop.apply("items", """
            set server_id = 9, gtid_seq_no = 5000; insert into items(id) values (5);
            set server_id = 8, gtid_seq_no = 7; insert into items(id) values (6)""")
        shop.weir.stop()
        shop.source("set server_id = 7, gtid_seq_no = 2; insert into items(id) values (7)")
        shop.run()
        shop.equal("items")
        execute(prepared, "xa rollback 'a'")
    shop.apply("items", """insert into items(id) values (8);
        set gtid_seq_no = 2; insert into items(id) values (9)""")
    shop.restart()
    shop.settle()
    assert shop.ids("items") == list(range(1, 10)), shop.ids("items")


@scenario
@only_on("mariadb")
def a_server_with_the_same_id_and_fewer_files_is_a_gap(shop):
    successor = shop.add_server()
    primary = shop.use_own_server()
    successor.follow(primary)
    shop.source(ITEMS + "flush binary logs; flush binary logs")
    shop.capture = {"dsn": primary.dsn(successor)}
    shop.start_copy("items")
    shop.apply("items", "insert into items(id) values (4)")
    successor.catch_up(primary)
    primary.kill()
    successor.sql(f"stop replica; set global server_id = {primary.port}")
    successor.promote()
    shop.use(successor)
    shop.stops("reset or restored", "on_gap")


@scenario
@only_on("mariadb")
def a_successor_that_was_loaded_from_a_later_dump_is_a_gap(shop):
    successor = shop.add_server()
    primary = shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.weir.stop()
    shop.source("delete from items where id = 1")
    successor.sql(f"""set sql_log_bin = 0; create database shop; use shop; {ITEMS}
        set global gtid_slave_pos = '{primary.executed_gtids()[0][0]}'""")
    successor.follow(primary)
    shop.source("delete from items where id = 2")
    successor.catch_up(primary)
    successor.promote()
    shop.use(successor)
    shop.source("create table more like items")  # A new table makes the source store its position.
    for _ in range(2):
        shop.run()
        shop.stops("changes are missing", "on_gap")
        shop.weir.stop()


@scenario
def a_restored_backup_stays_a_gap(shop):
    server = shop.use_own_server()
    data, backup = (f"{server.directory}/{each}" for each in ("data", "backup"))
    shop.source(ITEMS)
    shop.source.close()
    server.kill()
    shutil.copytree(data, backup, ignore=shutil.ignore_patterns("socket"))
    server.start()
    shop.start_copy("items")
    shop.apply("items", "delete from items where id = 1")
    shop.weir.stop()
    shop.source.close()
    server.kill()
    shutil.rmtree(data)
    os.rename(backup, data)
    server.start()
    shop.source("update items set n = n + 1;" * 20 + "flush binary logs")
    for _ in range(2):
        shop.run()
        shop.stops("reset or restored", "on_gap")
        shop.weir.stop()


@scenario
def a_period_without_a_binlog_is_a_problem(shop):
    server = shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    for options, word in (["--binlog-ignore-db=shop"], "binlog_ignore_db"), ([], "may lack"):
        server.kill()
        server.options = options
        server.start()
        shop.reports(word)


@scenario
def cutover_needs_to_see_all_tables(shop):
    shop.source(ITEMS + """create table unseen like items; drop user if exists narrow;
        create user narrow identified by 'x'; grant select on shop.items to narrow;
        grant replication slave, replication client on *.* to narrow""")
    shop.capture = {"dsn": shop.server.dsn(user="narrow", password="x")}
    shop.start_copy("items")
    assert "only some tables" in shop.verb("verify", 0)
    assert "only some tables" in shop.verb("cutover", 2)


@scenario
def changes_that_a_replica_does_not_log_are_a_gap(shop):
    primary = shop.add_server()
    primary.sql("set sql_log_bin = 0; create database shop; use shop;" + ITEMS)
    replica = shop.use_own_server("--log-slave-updates=OFF")
    shop.source(ITEMS)
    shop.start_copy("items")
    replica.follow(primary)
    primary.sql("update shop.items set n = 0")
    shop.until(lambda: shop.source("select 1 from items where n = 0"), "the replica has the rows")
    replica.promote()
    shop.stops("changes are missing", "on_gap")


@scenario
@mysql_only
def a_restored_dump_is_a_gap(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source("""set sql_log_bin = 0; update items set n = 0;
        set global gtid_purged = '+11111111-1111-1111-1111-111111111111:1-9'""")
    shop.stops("changes are missing", "on_gap")


def start_family(shop, **options):
    shop.source(FAMILY)
    shop.capture = {"on_cascade": "reread", **options}
    shop.start_copy("children")


@scenario
def a_cascade_counts_although_its_key_was_dropped_since(shop):
    start_family(shop)
    shop.weir.stop()
    shop.source("delete from parents where id = 1; alter table children drop foreign key belongs")
    shop.run()
    shop.equal("children")


@scenario
def a_cascade_counts_after_the_drop_of_another_constraint(shop):
    shop.source(FAMILY + "alter table children add constraint positive check (id > 0)")
    shop.capture = {"on_cascade": "reread"}
    shop.start_copy("children")
    shop.settle()
    shop.weir.stop()
    shop.source("""alter table children drop constraint positive; delete from parents where id = 1;
        alter table children drop foreign key belongs""")
    shop.run()
    shop.equal("children")


@scenario
@only_on("mariadb")
def a_versioned_parent_cascades_too(shop):
    shop.source(FAMILY.replace("primary key);", "primary key) with system versioning;", 1))
    shop.capture = {"tables": ["shop.*", "!shop.parents"], "on_cascade": "reread"}
    shop.start_copy("children")
    shop.apply("children", "delete from parents where id = 1")


@scenario
@only_on("9")
def a_cascade_counts_if_the_server_logs_them_only_now(shop):
    server = shop.use_own_server("--innodb-native-foreign-keys=ON")
    shop.source(FAMILY)
    shop.start_copy("children")
    shop.settle()
    shop.weir.stop()
    shop.source("delete from parents where id = 1; shutdown")
    shop.source.close()
    server.process.wait()
    server.options = []
    server.start()
    shop.weir.start()
    shop.reports("belongs", "children")


@scenario
def a_cascade_follows_a_renamed_column_of_its_parent(shop):
    start_family(shop)
    shop.source("alter table parents rename column id to number")
    shop.apply("children", "update parents set number = 9 where number = 1")


@scenario
def a_logged_statement_cascades_too(shop):
    start_family(shop, on_gap="resnapshot")
    shop.apply("parents children", """set binlog_format = statement;
        delete from parents where id = 1; set binlog_format = row""")


@scenario
@only_on("mariadb")
def a_key_that_loses_its_blanks_leaves_no_second_row(shop):
    shop.source("create table codes(id varchar(5) primary key); insert into codes values ('a ')")
    shop.start_copy("codes")
    shop.apply("codes", "alter table codes modify id char(5)")


@scenario
def a_read_starts_over_when_the_order_of_its_key_changes(shop):
    shop.source(f"""create table many(id int primary key);
        insert into many select g from {numbers(1000)}; select get_lock('gate', 1)""")
    shop.capture = {"snapshot.chunk_rows": 100, "snapshot.filter": {"shop.many": GATE}}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.await_events("many", 200)
    shop.weir.stop()
    shop.server.disconnect("weir")
    shop.source("""select release_lock('gate');
        alter table many drop primary key, add primary key(id desc)""")
    shop.run()
    shop.equal("many")


@scenario
def a_key_with_a_prefix_of_a_long_text_orders_all_rows(shop):
    shop.source(f"""create table notes(t mediumtext, id int, primary key(t(10), id));
        insert into notes select concat(repeat('x', 70000), 999 - g), g from {numbers(150)}""")
    shop.capture = {"snapshot.chunk_rows": 100, "message.key.columns": "shop.notes:id"}
    shop.start_copy()
    shop.expect("select count(*) from shop.notes", 150)


@scenario
def a_key_that_the_server_rewrites_leaves_no_second_row(shop):
    shop.source("""create table zeros(id int primary key); insert into zeros values (0);
        create table codes(id varbinary(4) primary key); insert into codes values ('a')""")
    shop.start_copy("zeros")
    shop.apply("zeros", "alter table zeros modify id int auto_increment")
    shop.source("alter table codes modify id binary(4)")
    shop.expect("select length(id) from shop.codes", 4)


@scenario
def a_cascade_counts_although_its_key_came_and_went_meanwhile(shop):
    shop.source(FAMILY + "alter table children drop foreign key belongs")
    shop.capture = {"on_cascade": "reread"}
    shop.start_copy("children")
    shop.weir.stop()
    shop.source("""alter table children add constraint brief foreign key (parent)
            references parents(id) on delete cascade;
        delete from parents where id = 1; alter table children drop foreign key brief""")
    shop.run()
    shop.equal("children")


@scenario
def a_skipped_update_does_not_remove_its_row_from_a_chunk(shop):
    shop.source(f"""create table many(id int primary key, n int);
        insert into many select g, 0 from {numbers(300)}; select get_lock('gate', 1)""")
    shop.capture = {"snapshot.filter": {"shop.many": GATE}, "skipped.operations": "u"}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.until(lambda: shop.source("""select 1 from information_schema.processlist
        where user = 'weir' and state = 'User lock'"""), "the read waits")
    shop.source("update many set n = 1 where id = 7; select release_lock('gate')")
    shop.expect("select count(*) from shop.many", 300)


@scenario
def a_view_accepts_a_column_in_the_middle(shop):
    shop.source(ITEMS)
    shop.capture = {"format": "debezium", "topic": "{table}", "skipped.operations": "none"}
    view = shop.add("sums", "s", "select s, sum(n) as total from items group by s")
    shop.run()
    shop.agree(view)
    shop.source("alter table items add c int after id; insert into items values (4, 1, 5, 'a')")
    shop.agree(view)
    assert "another column" not in shop.weir.log()


@scenario
def an_empty_table_is_replaced_like_any_other(shop):
    shop.source("create table t(id int not null, n int); create table model like t")
    shop.start_copy("t", "model")
    shop.settle()
    shop.source("drop table t")
    shop.settle()
    shop.restart()
    shop.source("create table t like model; insert into t values (1, 1), (2, 2)")
    shop.equal("t")
    shop.apply("t", "truncate t; insert into t values (3, 3)")
    shop.apply("t", "alter table t add c int default 4")
    assert "several sources" not in shop.weir.page("/health")


@scenario
@only_on("mariadb")
def history_rows_are_not_delivered(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source("alter table items add system versioning; delete from items where id = 1")
    shop.stops("system-versioned")
    assert shop.ids("items", "rcud") == [1, 2, 3]


@scenario
def an_offset_that_cannot_work_is_refused(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.settle()
    shop.weir.ask("PUT", "/connectors/shop/stop")
    shop.until(lambda: shop.weir.state("shop") == "STOPPED", "the stop")
    stored = json.loads(shop.weir.page("/connectors/shop/offsets"))["offsets"][0]

    def refuses(offset, cause):
        try:
            shop.weir.ask("PATCH", "/connectors/shop/offsets",
                          {"offsets": [{**stored, "offset": offset}]})
        except urllib.error.HTTPError as error:
            answer = error.read().decode()
        else:
            answer = "accepted"
        assert cause in answer, (offset, answer)
    file = stored["offset"]["file"]
    refuses({**stored["offset"], "pos": 4}, "would have no effect")
    refuses({"file": file, "pos": -5}, "must be null")
    refuses({"file": file, "pos": 10 ** 9}, "ends before")


@scenario
def keys_with_nul_and_with_its_replacement_are_a_problem(shop):
    shop.source("""create table words(id varchar(9) character set utf8mb4 collate utf8mb4_bin
        primary key); insert into words values (_utf8mb4 x'610062')""")
    shop.start_copy()
    shop.expect("select id from shop.words", "a\ufffdb")
    assert not shop.weir.trace("copy")
    shop.source("insert into words values (_utf8mb4 x'61efbfbd62')")
    problem(shop, "copy", "shop.words may have one row for two")


@scenario
def a_chosen_key_that_is_ambiguous_in_unicode_is_a_problem(shop):
    for name in "known", "later":
        shop.source(f"""create table {name}(id int primary key,
            word varchar(9) character set cp932 not null unique)""")
    shop.source("insert into known values (1, _cp932 x'8790')")
    shop.source("""create table own(id varchar(9) charset cp932 primary key, n int not null unique);
        insert into own values (x'8790', 1)""")
    shop.capture = {"message.key.columns": "shop.known:word;shop.later:word;shop.own:n"}
    shop.start_copy()
    shop.reports("shop.known", "shop.own", "Unicode")
    shop.source("insert into later values (1, _cp932 x'8790')")
    shop.reports("shop.later", "Unicode")


@scenario
def a_key_that_was_a_float_in_between_leaves_no_second_row(shop):
    shop.source(ITEMS + "insert into items(id) values (16777217)")
    shop.start_copy("items")
    shop.weir.stop()
    shop.source("alter table items modify id float; alter table items modify id int")
    shop.run()
    shop.equal("items")


@scenario
@only_on("mariadb")
def an_alter_in_two_phases_counts_only_if_it_commits(shop):
    shop.source(ITEMS)
    shop.start_copy("items", **{"schema.evolution": "mirror"})
    shop.source("update items set n = 1; set session binlog_alter_two_phase = 1")
    with contextlib.suppress(pymysql.IntegrityError):
        shop.source("alter table items add unique(n), rename to other")
    shop.settle()
    shop.expect("select count(*) > 0 from shop.marks", True)
    shop.equal("items")
    shop.apply("items", "alter table items add k int not null default 7, algorithm = copy")


@scenario
def a_type_that_the_copys_column_would_misread_is_a_problem(shop):
    changes = {"a": ("text", "blob", "'abcd'"), "b": ("bigint", "datetime", "20240102030405")}
    for name, (before, _, value) in changes.items():
        shop.source(f"""create table {name}(id int primary key, x {before});
            insert into {name} values (1, {value})""")
    shop.capture = {"format": "debezium"}
    shop.start_copy()
    for name, (_, after, _) in changes.items():
        shop.expect(f"select id from public.{name}", 1)
        shop.source(f"alter table {name} modify x {after}")
    problem(shop, "copy", "column x of table public.a .* alters its new values.*and 1 more tables")


@scenario
def a_key_with_another_schema_in_its_bytes_is_a_problem(shop):
    shop.source(ITEMS)
    shop.capture = {"format": "debezium", "key_converter": "json_schema"}
    shop.run()
    shop.await_events("items", 3)
    shop.source("alter table items modify n bigint; insert into items(id) values (4)")
    shop.await_events("items", 7)
    assert not shop.source_problems()
    shop.source("alter table items modify id bigint")
    shop.reports("shop.items has another record key")


@scenario
@only_on("8.0", "8.4", "9")
def a_generated_key_follows_the_column_that_it_is_made_of(shop):
    shop.source("""create table pages(url varchar(50) charset latin1,
            hash char(32) charset ascii as (hex(url)) stored, primary key(hash));
        insert into pages(url) values ('café')""")
    shop.start_copy("pages")
    shop.apply("pages", "alter table pages modify url varchar(50) charset utf8mb4")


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
def a_snapshot_at_each_start_keeps_the_truncate_of_a_cascade(shop):
    shop.source(FAMILY)
    shop.capture = {"format": "debezium", "snapshot.mode": "always", "on_cascade": "reread"}
    shop.start_copy()
    for parent in 1, 2:
        shop.source(f"delete from parents where id = {parent}")
        shop.settle()
        if parent == 2:  # The second read would wait for a minute.
            shop.restart()
        shop.expect("select id from public.children", *shop.source("select id from children"))


@scenario
@only_on("8.0", "8.4", "9")
def a_generated_key_that_the_catalog_hides_is_the_tables_key(shop):
    shop.use_own_server("--show-gipk-in-create-table-and-information-schema=OFF")
    shop.source("""set sql_generate_invisible_primary_key = 1;
        create table log(n int); insert into log values (1)""")
    shop.start_copy()
    shop.expect("select n from shop.log", 1)
    shop.source("insert into log values (2)")
    shop.expect("select n from shop.log", 1, 2)
    assert not shop.events("log", "t")


@scenario
def a_type_that_an_exact_copy_does_not_follow_is_a_problem(shop):
    shop.source("""create table a(id int primary key, x varchar(20));
        insert into a values (1, 'abc');
        create table b(id int primary key, x int); insert into b values (1, 10)""")
    shop.start_copy("a", "b", **{"schema.evolution": "basic"})
    shop.source("alter table a modify x varbinary(20); alter table b modify x bit(8)")
    problem(shop, "copy", "column x of table shop.a .* alters its new values.*and 1 more tables")


@scenario
def spaces_that_a_short_column_cuts_off_are_a_problem(shop):
    shop.source("create table items(id int primary key, s varchar(3))")
    shop.start_copy("items", **{"schema.evolution": "basic"})
    shop.apply("items", """alter table items modify s varchar(9);
        insert into items values (1, 'éé ')""")
    assert not shop.weir.trace("copy")
    shop.source("insert into items values (2, 'éé  ')")
    problem(shop, "copy", "column s of table shop.items .* trailing spaces")
    shop.target("alter table shop.items alter s type varchar(9)")
    reset(shop, "copy")
    shop.equal("items")
    shop.until(lambda: not shop.weir.trace("copy"), "the problem has ended")


@scenario
@only_on("mariadb")
def a_char_key_without_padding_is_read_whole(shop):
    shop.source(f"""create table items(id char(9) collate utf8mb4_nopad_bin primary key);
        insert into items select concat(1000 + g) from {numbers(150)};
        insert into items values ('1100\\t')""")
    shop.capture = {"snapshot.chunk_rows": 100}
    shop.start_copy("items")
    assert len(shop.events("items")) == 151


@scenario
@only_on("mariadb", "8.0", "8.4")  # MySQL 9.6 logs cascades.
def a_cascade_lets_the_running_read_finish(shop):
    """Without `n`, MySQL may read the foreign key's index, and so meet the gate at once."""
    shop.source(f"""create table parents(id int primary key); insert into parents values (0), (1);
        create table items(id int primary key, parent int, n int,
            foreign key (parent) references parents(id) on delete cascade);
        insert into items select g, g = 1, 0 from {numbers(500)}""")
    shop.capture = {"on_cascade": "reread", "snapshot.chunk_rows": 100,
                    "snapshot.filter": {"shop.items": GATE}}
    shop.source("do get_lock('gate', 60)")
    shop.run()
    shop.await_events("items", 200)
    shop.source("delete from parents where id = 1")
    shop.settle()
    shop.source("do release_lock('gate')")
    shop.await_events("items", 999)
    shop.until(lambda: "".join(each["op"] for each in shop.events("items")) ==
               500 * "r" + "t" + 499 * "r", "two whole reads")


main()
