"""Goal: an offset that a user sets takes effect, or is refused or reported with the cause.
Method: stop the source, alter its offset over REST, and resume it."""
import urllib.error

from mysql_pipeline import ITEMS, binlog_end, main, only_on, resume_at, return_to, stop_at_offset
from sync_pair import EVOLVING, scenario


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
    resume_at(shop, [stored])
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
    resume_at(shop, [stored])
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
    resume_at(shop, [stored])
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
def a_second_takeover_delivers_the_changes_of_new_tables(shop):
    shop.capture = {"format": "debezium"}
    shop.run()
    stop_at_offset(shop)
    shop.source(ITEMS + "create table log(n int); insert into log values (1)")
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


main()
