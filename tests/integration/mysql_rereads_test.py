"""Goal: a read that repairs missing changes leaves the copy equal, or the source shows a problem.
Method: mix whole rows with partial rows and logged statements, and compare the copy."""
from mysql_pipeline import FAMILY, GATE, ITEMS, main, numbers, only_on
from sync_pair import scenario

FILTERED = {"snapshot.filter": {"shop.items": "n > 100"}}  # matches no row of ITEMS


@scenario
def a_resnapshot_removes_the_whole_rows_of_its_transaction(shop):
    shop.source(ITEMS)
    shop.capture = {"on_gap": "resnapshot"}
    shop.start_copy("items")
    shop.apply("items", """set binlog_row_image = minimal; begin;
        insert into items values (100, 1, 'gone'); delete from items where id = 100;
        update items set n = 77; commit; set binlog_row_image = full""")


@scenario
@only_on("mariadb")  # With GTIDs, MySQL refuses such a transaction.
def a_logged_statement_is_a_gap_at_xa_prepare(shop):
    shop.source(ITEMS + "create table plain(id int primary key) engine = myisam")
    shop.start_copy("items", "plain")
    shop.source("""set binlog_format = statement; xa start 'x'; insert into items(id) values (4);
        insert into plain values (1); xa end 'x'; xa prepare 'x'""")
    try:
        shop.stops("was logged as a statement", "on_gap")
    finally:
        shop.source("xa rollback 'x'")
    shop.weir.stop()
    shop.capture = {"on_gap": "resnapshot"}
    shop.run()
    shop.equal("items", "plain")


@scenario
def a_resnapshot_reads_a_table_that_its_transaction_creates(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.capture = {"on_gap": "resnapshot"}
    shop.start_copy("items")
    shop.source("""set global binlog_row_metadata = minimal;
        create table more(primary key(id)) as select id, n from items;
        set global binlog_row_metadata = full""")
    shop.equal("more")


@scenario
@only_on("mariadb", "8.0", "8.4")  # MySQL 9.6 logs cascades.
def a_missing_delete_cascades_to_the_rows_before_it(shop):
    shop.source(FAMILY + "delete from children; alter table parents add n int")
    shop.capture = {"on_gap": "resnapshot", "on_cascade": "reread"}
    shop.start_copy("parents", "children")
    shop.apply("parents children", """set binlog_row_image = minimal; begin;
        insert into children values (1, 1), (2, 2); delete from parents where id = 1; commit;
        set binlog_row_image = full""")


@scenario
def gaps_that_keep_restarting_a_read_are_a_problem(shop):
    shop.source(f"""create table items(id int primary key, n int);
        create table other(id int primary key); do get_lock('gate', 60);
        insert into items select g, 0 from {numbers(500)}""")
    shop.capture = {"on_gap": "resnapshot", "snapshot.chunk_rows": 100,
                    "snapshot.filter": {"shop.items": GATE}}
    shop.run()
    shop.await_events("items", 200)
    shop.source("set binlog_format = statement; insert into other values (1);"
                "insert into other values (2); insert into other values (3);"
                "set binlog_format = row")
    shop.reports("shop.items is incomplete")
    shop.source("do release_lock('gate')")
    shop.until(lambda: shop.ids("items")[-500:] == list(range(1, 501)), "a whole read")
    shop.until(lambda: "is incomplete" not in shop.source_problems(), "the problem ends")


@scenario
def a_truncate_before_a_repair_repeats_no_row_without_a_key(shop):
    shop.source("create table log(n int); insert into log values (1)")
    shop.capture = {"format": "debezium", "skipped.operations": "none"}
    shop.run()
    shop.await_events("log", 1)
    shop.settle()
    shop.weir.stop()
    shop.source("""alter table log add m int not null default 0; truncate log;
        insert into log values (2, 2)""")
    shop.run()
    shop.until(lambda: len(shop.events("log", "r")) == 2, "the repair")
    shop.settle()
    assert [each["op"] for each in shop.events("log")] == ["r", "t", "r"]


@scenario
def a_filtered_resnapshot_of_an_empty_topic_is_a_problem(shop):
    shop.source(ITEMS)
    shop.capture = {"on_gap": "resnapshot", **FILTERED}
    shop.run()
    shop.settle()
    assert not shop.source_problems()
    shop.source("""set binlog_format = statement; insert into items values (4, 40, 'd');
        set binlog_format = row""")
    shop.reports("shop.items", "snapshot.filter may skip rows")


@scenario
def a_filtered_read_after_an_unknown_xa_is_a_problem(shop):
    shop.source(ITEMS + "xa start 'x'; insert into items(id) values (4); xa end 'x';"
                "xa prepare 'x'")
    try:
        shop.capture = dict(FILTERED)
        shop.run()
        shop.settle()
        assert not shop.source_problems()
    finally:
        shop.source("xa commit 'x'")
    shop.reports("shop.items", "snapshot.filter may skip rows")


@scenario
@only_on("mariadb")
def a_resnapshot_reads_a_table_that_its_transaction_replaces(shop):
    shop.use_own_server()
    shop.source(ITEMS + "create table other like items; insert into other values (7, 7, 'x')")
    shop.capture = {"on_gap": "resnapshot"}
    shop.start_copy("items")
    shop.settle()
    shop.source("""set global binlog_row_metadata = minimal;
        create or replace table items(primary key(id)) as select * from other;
        set global binlog_row_metadata = full""")
    shop.equal("items")


main()
