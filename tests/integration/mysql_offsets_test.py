"""Goal: an offset that a user sets takes effect, or is refused or reported with the cause.
Method: stop the source, alter its offset over REST, and resume it."""
import json
import urllib.error

from mysql_pipeline import ITEMS, binlog_end, main, only_on, resume_at, return_to, take_over
from sync_pair import EVOLVING, scenario


def stop_at_offset(shop):
    shop.settle()
    shop.weir.ask("PUT", "/connectors/shop/stop")
    shop.until(lambda: shop.weir.state("shop") == "STOPPED", "the stop")
    return json.loads(shop.weir.page("/connectors/shop/offsets"))["offsets"][0]


def resume_at_offset(shop, stored):
    shop.weir.ask("PATCH", "/connectors/shop/offsets", {"offsets": [stored]})
    shop.weir.ask("PUT", "/connectors/shop/resume")


@scenario
def an_offset_that_cannot_work_is_refused(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    stored = stop_at_offset(shop)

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
    refuses({"file": file, "pos": 4, "server_id": 4_000_000}, "the server with id 4000000")
    # As the offset of a replica, which has the id of this server but its own files.
    shop.source("create table a(n int); create table b(n int); flush binary logs")
    later = {"file": shop.source("show binary logs")[-1][0], "pos": 4,
             "server_id": shop.source("select @@server_id")[0][0]}
    shop.source("insert into items(id) values (5)")
    refuses({**stored["offset"], **later}, "do not fit")
    refuses({**stored["offset"], **later, "pos": 30}, "do not fit")


@scenario
def an_offset_after_ddl_may_lack_its_gtid(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    stored = stop_at_offset(shop)
    shop.source("create index by_n on items(n)")
    file, size = shop.source("show binary logs")[-1][:2]
    stored["offset"].update(file=file, pos=size, server_id=shop.source("select @@server_id")[0][0])
    shop.source("insert into items(id) values (4)")
    resume_at_offset(shop, stored)
    shop.equal("items")


@scenario
def an_offset_that_lacks_an_earlier_gtid_is_a_problem(shop):
    server = shop.use_own_server()
    shop.source(ITEMS)
    other = "5" if server.is_mariadb else "00000000-0000-0000-0000-000000000005"
    setting, usual = (("gtid_domain_id = 5", "gtid_domain_id = 0") if server.is_mariadb else
                      (f"gtid_next = '{other}:1'", "gtid_next = automatic"))
    shop.source(f"set {setting}; update items set n = 50; set {usual}; update items set n = 100")
    shop.start_copy("items")
    stored = stop_at_offset(shop)
    stored["offset"]["gtids"] = ",".join(
        each for each in stored["offset"]["gtids"].split(",") if not each.startswith(other))
    resume_at_offset(shop, stored)
    shop.reports("shop.items may have outdated rows", "the offset's gtids lack")


@scenario
@only_on("8.4", "9")
def an_offset_within_a_compressed_transaction_names_its_cause(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    stored = stop_at_offset(shop)
    file, start, _, _, gtids = shop.source("show binary log status")[0]
    shop.source("""set binlog_transaction_compression = on;
        insert into items select id + 3, n, repeat('a', 20) from items""")
    [payload] = [each for each in shop.source(f"show binlog events in '{file}' from {start}")
                 if each[2] == "Transaction_payload"]
    # Debezium counts the rows of an event, but not the events within a payload.
    stored["offset"] = {"file": file, "pos": payload[1], "gtids": gtids, "row": 2,
                        "server_id": payload[3]}
    resume_at_offset(shop, stored)
    shop.stops("binlog_transaction_compression")


@scenario
def deleted_offsets_empty_no_copy_that_is_not_read_again(shop):
    shop.source("create table t(id int primary key)")
    shop.capture = {"snapshot.mode": "no_data"}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.until(lambda: "streaming from" in shop.weir.log(), "the source has a position")
    shop.apply("t", "insert into t values (1)")
    shop.weir.ask("PUT", "/connectors/shop/stop")
    shop.until(lambda: shop.weir.state("shop") == "STOPPED", "the stop")
    shop.weir.ask("DELETE", "/connectors/shop/offsets")
    shop.weir.ask("PUT", "/connectors/shop/resume")
    shop.reports("shop.t", "do not allow reading it")
    shop.apply("t", "insert into t values (2)")


TAKEN_TABLES = ITEMS + """create table log(n int); insert into log values (1);
    create table pairs(a int not null, b int not null, unique u(a));
    create table parts(a int, b int, primary key(a, b));
    create table ids(a int primary key, b int)"""


@scenario
def a_takeover_reads_a_column_that_its_backlog_replaces(shop):
    take_over(shop, TAKEN_TABLES, """alter table items drop s; alter table items add s text;
        alter table log add note text; create unique index by_n on items(n)""")
    shop.await_events("items", 3)
    assert [each["after"]["s"] for each in shop.events("items", "r")] == [None] * 3
    if shop.server.is_mariadb:
        assert not shop.source_problems()
    else:
        shop.reports("shop.items may have another key")
        assert "shop.log" not in shop.source_problems()


@scenario
def a_takeover_reports_a_dropped_key_column(shop):
    table = "ids" if shop.server.is_mariadb else "parts"
    take_over(shop, TAKEN_TABLES, f"alter table {table} drop a")
    shop.reports(f"shop.{table} may have another key")


@scenario
def a_takeover_reports_each_loss_of_a_unique_key(shop):
    tables = ";".join(f"create table {each}(a int not null, b int not null, unique u(a), unique(b))"
                      for each in ("dropped", "nullable", "swapped"))
    take_over(shop, tables, """alter table dropped drop constraint u;
        alter table nullable modify a int null;
        create table _swapped_gho like swapped; alter table _swapped_gho drop index u;
        rename table swapped to _swapped_del, _swapped_gho to swapped""")
    shop.reports("shop.dropped may have", "shop.nullable may have another key",
                 "shop.swapped was altered by an online")


@scenario
def a_takeover_reports_a_converted_key(shop):
    take_over(shop, "create table texts(s varchar(9) primary key)",
              "alter table texts convert to character set binary")
    shop.reports("shop.texts may have another key")


@scenario
def a_takeover_distrusts_a_primary_key_that_comes_later(shop):
    changes = {"added": "add primary key(b)", "modified": "modify b int not null primary key"}
    tables = ";".join(f"create table {each}(a int not null, b int not null, unique u(a), unique(b))"
                      for each in changes)
    take_over(shop, tables, ";".join(
        f"alter table {table} drop index u; insert into {table} values (1, 1);"
        f"alter table {table} {change}" for table, change in changes.items()))
    shop.reports("shop.added was altered", "shop.modified was altered")


@scenario
def a_takeover_follows_tables_that_its_backlog_drops(shop):
    take_over(shop, TAKEN_TABLES, """insert into log values (2), (3); drop table log, items;
        rename table ids to renamed""")
    assert [each["after"]["n"] for each in shop.events("log", "c")] == [2, 3]
    assert not shop.source_problems(), shop.source_problems()
    shop.source("""drop table if exists items; create table items(id int primary key);
        create table ids(id int primary key)""")
    shop.reports("shop.items was replaced", "shop.ids was replaced")


@scenario
def a_takeover_reports_the_loss_of_a_chosen_key(shop):
    take_over(shop, "create table t(id int primary key, code int not null unique)",
              "alter table t rename column code to sku", {"message.key.columns": "shop.t:code"})
    shop.reports("shop.t may have another key")


@scenario
def a_takeover_reports_a_dropped_table_in_a_shared_topic(shop):
    take_over(shop, "create table `a b`(id int primary key); create table a_b like `a b`",
              "drop table `a b`")
    shop.reports("shop.a_b has a topic with rows of shop.a b")


@scenario
@only_on("8.0", "8.4", "9")  # MariaDB allows no such key.
def a_takeover_reports_new_values_in_a_generated_key(shop):
    take_over(shop, "create table t(a decimal(5, 2), k int as (a * 100) stored primary key)",
              "alter table t modify a decimal(5, 1)")
    shop.reports("shop.t may have another key")


@scenario
@only_on("8.0", "8.4", "9")
def a_takeover_reports_a_rebuilt_generated_key(shop):
    take_over(shop, """create table t(id int, ts timestamp, d date as (date(ts)) stored,
        primary key(id, d))""", "optimize table t")
    shop.reports("shop.t was rebuilt", "keeps the earlier rows")


@scenario
def an_earlier_offset_keeps_the_copy_of_a_dropped_table(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    offsets = binlog_end(shop)
    shop.source("""create table if not exists items(id int primary key, n int, s varchar(20));
        update items set n = 11 where id = 1; drop table items""")
    return_to(shop, offsets)
    assert len(shop.events("items", "u")) == 2 and not shop.events("items", "t")
    shop.expect("select sum(n) from shop.items", 61)
    shop.reports("shop.items, which was dropped")


@scenario
def an_earlier_offset_reports_the_rename_of_a_dropped_table(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    offsets = binlog_end(shop)
    shop.apply("archive", "rename table items to archive")
    stop_at_offset(shop)
    shop.source("drop table archive")
    resume_at(shop, offsets)
    shop.reports("shop.archive, which was dropped")


@scenario
def an_earlier_offset_reports_an_emptied_copy_without_repairs(shop):
    shop.source(ITEMS)
    shop.capture = {"snapshot.repair": False}
    shop.start_copy("items")
    offsets = binlog_end(shop)
    shop.source("""rename table items to archive; insert into archive(id) values (9);
        drop table archive""")
    return_to(shop, offsets)
    shop.reports("requires a read of table shop.archive")


@scenario
def a_new_offset_accepts_a_scratch_table_that_returns(shop):
    shop.start_copy()
    stop_at_offset(shop)
    offsets = binlog_end(shop)
    shop.source("create table t(id int primary key); insert into t values (1); drop table t;" * 2)
    shop.source("""create table u(id int primary key); insert into u values (1);
        alter table u add n int default 1; drop table u; create table u(id int primary key)""")
    resume_at(shop, offsets)
    shop.settle()
    assert len(shop.events("t", "c")) == 2 and not shop.source_problems(), shop.source_problems()


@scenario
def a_mask_follows_from_a_table_that_a_takeover_never_lists(shop):
    take_over(shop, ITEMS, """create table backup like items;
        create table if not exists spare like items;
        insert into backup select * from items where id = 1; insert into spare select * from backup;
        create table copied select * from items; alter table items rename column s to t;
        rename table items to goods""", {"columns.mask": ["shop.items.s"]})
    shop.await_events("goods", 3)
    for table, column in ("backup", "s"), ("spare", "s"), ("goods", "t"):
        assert {each["after"][column] for each in shop.events(table)} <= {"****", None}, table
    assert shop.events("backup") and shop.events("spare")
    shop.reports("shop.copied was created by a query")


@scenario
def a_takeover_reports_a_query_after_a_use_of_the_mask(shop):
    take_over(shop, ITEMS, """create table backup like items; insert into backup values (1, 1, 'a');
        drop table backup; create table copied select * from items; rename table items to goods""",
              {"columns.mask": ["shop.items.s"]})
    shop.reports("shop.copied was created by a query")


@scenario
def a_takeover_remembers_a_table_that_is_swapped_and_dropped(shop):
    take_over(shop, ITEMS + "create table successor like items",
              "rename table items to retired, successor to items; drop table items")
    shop.source("create table items(id int primary key)")
    shop.reports("shop.items was replaced")


@scenario
def a_takeover_remembers_a_table_despite_create_if_not_exists(shop):
    take_over(shop, ITEMS, "create table if not exists items(id int); drop table items")
    shop.source("create table items(id int primary key)")
    shop.reports("shop.items was replaced")


@scenario
def a_create_without_an_effect_passes_no_rule_after_a_new_offset(shop):
    shop.source(ITEMS + "create table archive like items; insert into archive values (1, 1, 'a')")
    shop.capture = {"columns.mask": ["shop.items.s"]}
    shop.start_copy("archive")
    stop_at_offset(shop)
    offsets = binlog_end(shop)
    shop.source("""create table if not exists archive like items;
        insert into archive values (2, 2, 'b')""")
    resume_at(shop, offsets)
    shop.equal("archive")


@scenario
def a_mask_follows_into_a_table_that_is_gone_after_a_new_offset(shop):
    shop.source(ITEMS)
    shop.capture = {"columns.mask": ["shop.items.s"]}
    shop.start_copy()
    shop.source("create table reused(id int primary key); insert into reused values (7)")
    shop.source("drop table reused")
    stop_at_offset(shop)
    shop.source("create table staging like items; create table former like items")
    offsets = binlog_end(shop)
    shop.source("create table if not exists reused like items; truncate staging")
    shop.source("rename table former to renamed")
    for each in "reused", "staging", "renamed":
        shop.source(f"insert into {each} select * from items where id = 1; drop table {each}")
    resume_at(shop, offsets)
    shop.settle()
    for each in "reused", "staging", "renamed":
        row = shop.events(each, "c")[-1]["after"]
        assert str(row["id"]) == "1" and row["s"] != "a", (each, row)


@scenario
def a_takeover_delivers_all_changes_of_a_table_that_is_gone(shop):
    shop.use_own_server("--binlog-ignore-db=scratch")
    take_over(shop, TAKEN_TABLES, "truncate log; insert into log values (9); drop table log",
              {"skipped.operations": "none"})
    assert [each["op"] for each in shop.events("log")] == ["t", "c"]


@scenario
def a_takeover_with_limited_grants_delivers_a_table_that_is_gone(shop):
    shop.use_own_server()
    shop.source("revoke select on *.* from weir; grant select on shop.* to weir")
    take_over(shop, TAKEN_TABLES, "insert into log values (9); drop table log",
              {"table.include.list": "shop.*", "on_difference": "accept"})
    assert [each["after"]["n"] for each in shop.events("log")] == [9]


@scenario
def a_takeover_reports_a_rotation_but_no_temporary_name(shop):
    rotate = """; create procedure rotate() begin drop table if exists archive;
        rename table items to archive; create table items like archive; end"""
    take_over(shop, TAKEN_TABLES + rotate, "call rotate(); rename table ids to tmp, tmp to ids")
    shop.source("create table tmp(id int primary key)")
    shop.settle()
    shop.reports("shop.items was replaced")
    assert "shop.tmp" not in shop.source_problems()


@scenario
def a_second_takeover_delivers_the_changes_of_new_tables(shop):
    shop.capture = {"format": "debezium"}
    shop.run()
    stop_at_offset(shop)
    shop.source(TAKEN_TABLES)
    offsets = binlog_end(shop)
    shop.source("delete from items where id = 1; create table later(n int)")
    resume_at(shop, offsets)
    shop.reports("shop.log was altered or is new")
    shop.settle()
    assert [each["before"]["id"] for each in shop.events("items", "d")] == [1]
    assert shop.source_problems().count("table shop.") == 1, shop.source_problems()


@scenario
def a_later_offset_forgets_a_default_that_it_has_skipped(shop):
    shop.source("create table t(id int primary key, state varchar(9) default 'new')")
    shop.capture = {"format": "debezium", "value.converter.replace.null.with.default": True}
    shop.run()
    shop.source("insert into t values (1, null)")
    stop_at_offset(shop)
    shop.source("alter table t alter state drop default")
    resume_at(shop, binlog_end(shop))
    shop.source("insert into t values (2, null)")
    shop.settle()
    states = {each["after"]["id"]: each["after"]["state"] for each in shop.events("t", "c")}
    assert states[2] is None, states


@scenario
def a_new_offset_keeps_the_first_load_of_an_added_table(shop):
    shop.source("create table items(id int primary key)")
    shop.target("""create schema shop; create table shop.items(id int primary key);
        insert into shop.items values (5)""")
    shop.capture = {"tables": ["marks"]}
    shop.start_copy(**{"schema.evolution": "mirror"})
    stop_at_offset(shop)
    shop.capture = {"tables": ["marks", "items"]}
    shop.restart()
    resume_at(shop, binlog_end(shop))
    shop.equal("items")


@scenario
def a_takeover_reports_new_keys_and_repeated_rows(shop):
    take_over(shop, TAKEN_TABLES, """alter table items drop primary key, add primary key(n);
        alter table log add m int default 5; alter table pairs drop index u, add unique u(a, b)""")
    shop.reports("shop.items may have another key", "shop.log was altered",
                 "shop.pairs may have another key")


main()
