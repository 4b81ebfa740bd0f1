"""Goal: the source follows tables and keys by the statements in a backlog, although the catalog no
longer shows them. Method: stop Weir, migrate, and compare the copy with the server."""
import json
import threading

from mysql_pipeline import FAMILY, GATE, ITEMS, SWAP, main, mysql_only, only_on
from node import wait_for
from reading import read_to_end
from sync_pair import SECONDS, scenario


@scenario
def a_key_whose_values_change_within_its_type_leaves_no_row(shop):
    shop.source("""create table a(id double primary key); insert into a values (1.26);
        create table b(id set('x', 'y') primary key); insert into b values ('x,y');
        create table c(id varbinary(9) primary key); insert into c values ('abc')""")
    shop.after_backlog("""alter table a modify id double(5, 1), algorithm = copy;
        alter table b modify id set('y', 'x');
        set sql_mode = ''; alter table c modify id varbinary(2)""", "a", "b")
    shop.expect("select encode(id, 'escape') from shop.c", "ab")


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
def keys_that_are_clipped_or_renumbered_leave_no_row(shop):
    shop.source("""create table a(id int unsigned primary key); insert into a values (3000000000);
        create table b(id decimal(5, 2) primary key); insert into b values (-1), (2);
        create table c(id int primary key, n int not null unique); insert into c values (1, 0)""")
    shop.capture = {"message.key.columns": "shop.c:n"}
    shop.after_backlog("""alter table c modify n int not null auto_increment; set sql_mode = '';
        alter table a modify id int; alter table b modify id decimal(5, 2) unsigned""",
                  "a", "b", "c")
    assert all(shop.events(each, "t") for each in "abc")


@scenario
def a_primary_key_that_is_gone_again_has_replaced_nulls(shop):
    shop.source("create table items(id int primary key, n int); insert into items values (1, null)")
    shop.after_backlog("""set sql_mode = '';
        alter table items drop primary key, add primary key(id, n);
        alter table items drop primary key, add primary key(id)""", "items")


@scenario
@only_on("mariadb")
def a_sequence_replaces_a_table(shop):
    shop.source(ITEMS)
    shop.after_backlog("""create or replace sequence items; drop sequence items;
        create table if not exists items(id int primary key, n int, s varchar(20));
        insert into items(id) values (7)""", "items")


@scenario
def a_key_with_other_bytes_follows_a_truncate(shop):
    """With `exact`, a BIGINT is a number in JSON, and a BIGINT UNSIGNED is a string."""
    shop.source("""create table a(id int unsigned primary key); create table b like a;
        insert into a values (1); insert into b values (1)""")
    shop.after_backlog("""alter table a modify id bigint unsigned; insert into a values (2);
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
    shop.after_backlog("""create index by_u on items(u); insert into items values (1, uuid());
        alter table items modify u char(36); alter table items modify u uuid""")
    shop.expect("select u::text from shop.items", *shop.source("select u from items"))


@scenario
@only_on("mariadb")
def uuids_that_the_catalog_has_lost_are_still_uuids(shop):
    key = "123e4567-e89b-12d3-a456-426655440000"
    shop.after_backlog(f"""create table a(id uuid primary key, ip inet6, raw binary(4));
        insert into a values ('{key}', '::1', 'abcd'); create table b like a;
        alter table b rename column ip to host, modify raw inet4;
        insert into b values ('{key}', '::1', '10.0.0.1'); drop table a, b""")
    assert [each["after"] for each in shop.events("a", "c") + shop.events("b", "c")] == [
        {"id": key, "ip": "::1", "raw": "\\x61626364"},
        {"id": key, "host": "::1", "raw": "10.0.0.1"}]


@scenario
@only_on("mariadb")
def a_change_has_the_type_that_its_column_was_declared_with(shop):
    key = "123e4567-e89b-12d3-a456-426655440000"
    as_bytes = "\\x" + b"0123456789abcdef".hex()
    # The statements before and after the insert, its value, and the value of its event.
    cases = (("drop u, add u inet6", "add z int", "::1", "::1"),
             ("modify u binary(16)", "add z int", "0123456789abcdef", as_bytes),
             ("drop u, add u binary(16)", "drop u, add u uuid", "0123456789abcdef", as_bytes),
             ("drop u; alter table {} add if not exists u uuid", "drop u", key, key))
    backlog = []
    for number, (before, after, value, _) in enumerate(cases):
        name = f"t{number}"
        shop.source(f"create table {name}(id int primary key, u uuid)")
        backlog += [f"alter table {name} {before.format(name)}",
                    f"insert into {name} values (1, '{value}')", f"alter table {name} {after}"]
    shop.after_backlog(";".join(backlog))
    for number, case in enumerate(cases):
        assert shop.events(f"t{number}", "c")[0]["after"]["u"] == case[3], case


def insert_uuid(key):
    return f"insert into items(id, u) values ({key}, uuid())"


@scenario
@only_on("mariadb")
def a_swap_turns_bytes_into_uuids(shop):
    shop.source("create table items(id int primary key, u binary(16))")
    shop.after_backlog(f"""create table _items_gho like items; alter table _items_gho modify u uuid;
        {SWAP}; {insert_uuid(1)}; alter table items add x int; {insert_uuid(2)}""")
    shop.expect("select u::text from shop.items", *shop.source("select u from items"))
    assert [len(each["after"]["u"]) for each in shop.events("items", "c")] == [36, 36]


@scenario
@only_on("mariadb")
def an_abandoned_shadow_does_not_pass_its_types_on(shop):
    shop.source("create table items(id int primary key, u binary(16))")
    shop.after_backlog(f"""create table _items_gho like items; create table _items_new like items;
        alter table _items_new modify u uuid; drop table _items_new; {SWAP};
        insert into items values (1, 'a')""")
    assert shop.events("items", "c")[0]["after"]["u"].startswith("\\x61")


@scenario
@only_on("mariadb")
def a_read_corrects_the_type_of_an_unseen_swap(shop):
    shop.source("""create table items(id int primary key, u binary(16));
        create table _items_gho(id int primary key, u uuid)""")
    shop.after_backlog(f"{SWAP}; {insert_uuid(1)}; alter table items add x int; {insert_uuid(2)}")
    shop.until(lambda: len(shop.events("items", "r")) >= 2, "the table is read again")
    for each in range(3, 9):
        shop.source(insert_uuid(each))
        shop.expect("select u::text from shop.items", *shop.source("select u from items"))
    assert [len(each["after"]["u"]) for each in shop.events("items", "c")[2:]] == [36] * 6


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
def keys_that_lose_nulls_or_characters_leave_no_row(shop):
    shop.source("""create table a(s text, primary key(s(9)));
        insert into a values (repeat('a', 300));
        create table b(id int primary key, n int unique); insert into b values (1, null)""")
    shop.capture = {"message.key.columns": "shop.b:n"}
    shop.after_backlog("""alter table b modify n int not null auto_increment; set sql_mode = '';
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
def keys_that_lose_a_label_or_gain_padding_leave_no_row(shop):
    shop.source("""create table a(e enum('a', 'why?') primary key); insert into a values (1), (2);
        create table b(id char(4) primary key); insert into b values ('a')""")
    shop.after_backlog("""set sql_mode = 'PAD_CHAR_TO_FULL_LENGTH';
        alter table a modify e enum('a', 'b'); alter table b modify id varchar(9)""", "a", "b")


@scenario
def a_rebuild_reads_a_column_of_an_unknown_function_again(shop):
    shop.source("""create table items(id int primary key, s varchar(9) as (soundex(id)) stored);
        create table plain(id int primary key, t varchar(3) default 'T',
            s varchar(9) as (concat(id, 'A', lower(t))) stored);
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
    shop.after_backlog("repair table items, old", "items", "old")
    assert shop.events("old", "t") and not shop.events("items", "t")


@scenario
def a_procedure_rotates_a_table(shop):
    """After its DROP, the server marks the statements like those on temporary tables."""
    shop.source(ITEMS + """create procedure rotate() begin drop table if exists archive;
        rename table items to archive; create table if not exists items like archive; end""")
    shop.after_backlog("call rotate(); insert into items(id) values (9)", "items")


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
    shop.after_backlog("repair table old; alter table old engine = innodb", "old")
    assert shop.events("old", "t")


@scenario
def a_key_with_another_emoji_leaves_no_row(shop):
    shop.source("create table a(e enum('a', '😀') primary key); insert into a values (1), (2)")
    shop.after_backlog("set sql_mode = ''; alter table a modify e enum('a', '😂')", "a")


@scenario
@mysql_only
def a_rebuild_computes_a_column_with_padding(shop):
    shop.source("""create table items(id int primary key, c char(5),
        n int as (char_length(c)) stored); insert into items(id, c) values (1, 'a')""")
    shop.start_copy("items")
    shop.source("""set sql_mode = 'PAD_CHAR_TO_FULL_LENGTH';
        alter table items add index(n), algorithm = copy""")
    shop.expect("select n from shop.items", 5)


def rebuild_in_another_zone(shop, columns, value):
    shop.source(f"""set time_zone = '+00:00'; create table items(id int primary key, {columns});
        insert into items values (1, '{value}', default)""")
    shop.start_copy()
    shop.expect("select day from shop.items", "2024-01-01")
    shop.source("set time_zone = '+03:00'; alter table items add index(day), algorithm = copy")
    shop.expect("select day from shop.items", "2024-01-02")


@scenario
@mysql_only
def a_rebuild_computes_a_column_from_a_name_with_accents(shop):
    rebuild_in_another_zone(
        shop, "créé timestamp null, day varchar(10) as (left(créé, 10)) stored", "2024-01-01 23:00")


@scenario
@mysql_only
def a_rebuild_computes_a_column_that_is_cast_to_a_date(shop):
    rebuild_in_another_zone(shop, "s text, day varchar(10) as (cast(s as date)) stored",
                            "2024-01-01 23:00:00+00:00")


@scenario
@mysql_only
def a_rebuild_computes_a_column_from_a_name_with_a_quote(shop):
    rebuild_in_another_zone(
        shop, "`d'a` timestamp null, day varchar(10) as (left(`d'a`, 10)) stored",
        "2024-01-01 23:00")


@scenario
@only_on("mariadb")
def a_rebuild_computes_a_column_with_other_regex_flags(shop):
    shop.source("""create table items(id int primary key, s text, n int as (s regexp 'a.b') stored);
        insert into items(id, s) values (1, 'a\\nb')""")
    shop.start_copy("items")
    shop.source("""set default_regex_flags = 'DOTALL';
        alter table items add index(n), algorithm = copy""")
    shop.expect("select n from shop.items", 1)


@scenario
def a_rebuild_keeps_columns_that_ignore_the_session(shop):
    shop.source("""create table items(id int primary key, `year` int, doc json,
        k int as (`year` * 100 + 1.5) stored,
        s varchar(20) as (cast(json_unquote(json_extract(doc, '$.date')) as char)) stored);
        insert into items(id, `year`) values (1, 2024)""")
    shop.start_copy("items")
    shop.apply("items", "alter table items add index(k), algorithm = copy; update items set id = 2")
    assert "reads its rows again" not in shop.weir.log()


@scenario
@only_on("mariadb", "8.0", "8.4")  # MySQL 9 refuses md5() in a generated column
def a_rebuild_computes_a_column_with_another_collation(shop):
    cases = {"a": ("left(md5(id), 2) = 'C4'", "collate utf8mb4_bin"),
             "b": ("md5(id) = upper(md5(id))", "collate utf8mb4_bin"),
             "c": ("md5(concat(id, id))", "charset utf16")}
    for name, (expression, default) in cases.items():
        shop.source(f"""create table {name}(id int primary key, s varchar(32) as ({expression})
            stored); insert into {name}(id) values (1); alter table {name} {default}""")
    shop.start_copy(*cases)
    for name in cases:
        before = shop.source(f"select s from {name}")
        shop.apply(name, f"alter table {name} add index(s), algorithm = copy")
        assert shop.source(f"select s from {name}") != before, name


@scenario
@mysql_only
def a_rebuild_computes_a_column_without_escapes(shop):
    shop.source(r"""create table items(id int primary key,
        s varchar(9) as (concat(id, '\n')) stored); insert into items(id) values (1)""")
    shop.start_copy("items")
    shop.source("""set sql_mode = 'NO_BACKSLASH_ESCAPES';
        alter table items add index(s), algorithm = copy""")
    shop.expect("select s from shop.items", r"1\n")


@scenario
def a_default_collation_changes_a_virtual_column(shop):
    cases = {"a": ("hex(concat(id))", "0031"),
             "b": ("char_length(convert(concat(id) using binary))", "2")}
    for name, (expression, _) in cases.items():
        shop.source(f"""create table {name}(id int primary key, s varchar(32) as ({expression}));
            insert into {name}(id) values (1)""")
    shop.start_copy(*cases)
    for name, (_, value) in cases.items():
        shop.source(f"alter table {name} comment 'wide' charset utf16")
        shop.expect(f"select s from shop.{name}", value)


@scenario
@mysql_only
def a_table_of_an_unknown_engine_is_converted(shop):
    shop.after_backlog("""set default_storage_engine = BLACKHOLE;
        create table b(id int primary key); insert into b values (1);
        alter table b engine = InnoDB; insert into b values (2)""")
    shop.equal("b")


@scenario
def a_view_follows_a_table_back_to_its_former_types(shop):
    """The records of a backlog share their timestamp, and are in several partitions."""
    def create(kind, row):
        return f"""drop table if exists items; create table items(id int primary key, v {kind});
            insert into items values {row};"""
    shop.source(create("decimal(9, 2)", (1, 1)))
    shop.capture = {"partitions": 4}
    view = shop.add("sums", "id", 'select id, sum(v) as v from "shop.shop.items" group by id')
    shop.run()
    shop.shows(view, [{"id": 1, "v": 1}])
    for key in range(2, 6):
        shop.weir.stop()
        shop.source(create("int", (1, 1)) + create("decimal(9, 2)", (key, 2.75)))
        shop.run()
        shop.shows(view, [{"id": key, "v": 2.75}])


@scenario
def a_backlog_is_committed_in_parts(shop):
    shop.source("create table items(id int primary key)")
    shop.capture = {"max.batch.size": 2, "commit_interval": "1ms"}
    shop.after_backlog("".join(f"insert into items values ({each}), ({-each});"
                               for each in range(1, 5001)))
    records = read_to_end(shop.weir.address, "connect-offsets", 1, fetch_wait_max_ms=10)
    assert sum(b"binlog" in each.key() for each in records) > 10
    assert len(shop.events("items", "c")) == 10_000


@scenario
def a_request_ahead_of_the_stream_shows_no_hidden_value(shop):
    shop.source("""create table users(id int primary key, email text);
        insert into users values (1, 'private');
        create table signals(id varchar(42) primary key, type varchar(32), data text)""")
    shop.capture = {"columns.mask": ["shop.users.email"], "signal.data.collection": "shop.signals"}
    data = json.dumps({"data-collections": ["shop.backup"]})
    shop.after_backlog(f"""insert into signals values ('a', 'execute-snapshot', '{data}');
        create table if not exists backup like users; insert into backup select * from users""")
    shop.expect("select id, email from shop.backup", (1, "****"))
    assert "private" not in str(shop.events("backup"))


@scenario
def a_condition_waits_for_the_definition_of_its_table(shop):
    shop.source("create table signals(id varchar(42) primary key, type varchar(32), data text)")
    shop.capture = {"signal.data.collection": "shop.signals", "snapshot.mode": "no_data"}
    shop.run()
    shop.until(lambda: "streaming from" in shop.weir.log(), "the source has a position")
    shop.settle()
    shop.weir.stop()
    data = json.dumps({"data-collections": ["shop.items"], "additional-conditions": [
        {"data-collection": "shop.items", "filter": "n = 20"}]})
    shop.source(f"""set sql_log_bin = 0; {ITEMS} set sql_log_bin = 1;
        insert into signals values ('a', 'execute-snapshot', '{data}')""")
    shop.run()
    shop.await_events("items", 1)
    shop.until(lambda: shop.ids("items") == [2], "the matching row")


main()
