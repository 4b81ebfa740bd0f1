"""Goal: a read misses no commit that the server logs before it is visible, and no DDL comes
between its marks and its rows. Method: hold a commit while the binlog rotates, write without a
pause, or hold a query, and compare the copy."""
import threading
from concurrent.futures import ThreadPoolExecutor

from mysql_pair import watched_dsn
from mysql_pipeline import ITEMS, main, mysql_only, only_on
from mysql_server import execute
from node import wait_for
from sync_pair import EVOLVING, SECONDS, scenario


@scenario
@only_on("mariadb")
def a_read_awaits_the_commit_that_has_filled_the_binlog(shop):
    server = shop.use_own_server("--rpl-semi-sync-master-wait-point=AFTER_SYNC",
                                 "--rpl-semi-sync-master-timeout=600000")
    shop.source(ITEMS + "create table log(n int, s text)")
    server.sql("set global max_binlog_size = 4096, global rpl_semi_sync_master_enabled = 1")
    with ThreadPoolExecutor() as pool:
        commit = pool.submit(server.sql, """begin; update shop.items set n = 0;
            insert into shop.log values (1, repeat('x', 5000)); commit""")
        try:
            wait_for(lambda: server.sql("show status like '%master_wait_sessions'")[0][1] == "1",
                     SECONDS, "the commit waits for a replica")
            shop.more = shop.sink("copy", EVOLVING)
            shop.run()
            shop.reports("is not visible yet")
        finally:
            server.sql("set global rpl_semi_sync_master_enabled = 0")
        commit.result()
    shop.equal("items", "log")


@scenario
@only_on("mariadb")
def a_busy_table_without_a_key_is_read_whole(shop):
    shop.use_own_server("--max-binlog-size=16384")
    shop.source(ITEMS + "create table log(n int)")
    is_read = threading.Event()

    def write(statement):
        with shop.source.connect() as session:
            while not is_read.is_set():
                execute(session, statement)
    with ThreadPoolExecutor() as pool:
        writers = [pool.submit(write, each) for each in (
            "insert into log values (rand() * 1e6)", "update items set n = n + 1",
            "show global status like 'Slave%'")]
        try:
            wait_for(lambda: shop.source("select count(*) from log")[0][0] > 100, SECONDS, "rows")
            shop.more = shop.sink("copy", EVOLVING)
            shop.run()
            shop.expect("select count(*) > 100 from shop.log", True)
        finally:
            is_read.set()
        for each in writers:
            each.result()
    shop.equal("items", "log")


def swap_before(shop, request):
    """Tries to rename a masked table to one without a key, just before the source's request."""
    shop.source("""create table people(id int, email text); insert into people values (1, 'public');
        create table staged like people; insert into staged values (2, 'private')""")
    pool = shop.cleanup.enter_context(ThreadPoolExecutor())
    swaps = []
    waiting = "select 1 from information_schema.processlist where state like '%metadata lock'"

    def swap(piece):
        if request in piece and not swaps:
            swaps.append(pool.submit(shop.server.sql,
                                     "rename table people to former, staged to people", "shop"))
            wait_for(lambda: swaps[0].done() or shop.server.sql(waiting), SECONDS, "the swap")
    shop.capture = {"dsn": watched_dsn(shop, swap), "columns.mask": ["shop.staged.email"]}
    shop.start_copy()
    shop.expect("select id, email from shop.people", (2, "****"))
    assert "private" not in str(shop.events("people"))


@scenario
def a_swap_before_a_keyless_query_shows_no_hidden_value(shop):
    swap_before(shop, b"`people` WHERE (TRUE)")


@scenario
@only_on("mariadb")
def a_swap_that_is_queued_during_the_view_holds_nothing_up(shop):
    swap_before(shop, b"lock_wait_timeout = 0 FOR SELECT 1 FROM `shop`.`people`")
    assert "cannot read table" not in shop.weir.log()


@scenario
@only_on("mariadb")
def the_source_does_not_use_the_query_cache(shop):
    """An answer from the cache would take no lock."""
    server = shop.use_own_server("--query-cache-type=ON", "--query-cache-size=16M")
    shop.source("create table log(n int); insert into log values (1)")
    shop.run()
    shop.await_events("log", 1)
    assert server.sql("show global status like 'Qcache_inserts'")[0][1] == "0"


def awaits_a_concurrent_insert(shop, table):
    shop.source(f"create table log{table}; insert into log values (1)")
    with shop.source.connect() as writer:
        execute(writer, "lock tables log write concurrent; insert into log values (2)")
        shop.more = shop.sink("copy", EVOLVING)
        shop.run()
        shop.reports("shop.log", "not visible yet", "LOCK TABLES")
    shop.equal("log")


@scenario
@only_on("mariadb")
def a_read_awaits_a_concurrent_insert_into_myisam(shop):
    awaits_a_concurrent_insert(shop, "(id int primary key) engine = myisam")


@scenario
@only_on("mariadb")
def a_read_awaits_a_concurrent_insert_into_aria(shop):
    awaits_a_concurrent_insert(shop, "(id int) engine = aria")


@scenario
@only_on("8.4")
def a_read_awaits_a_myisam_insert_that_waits_for_a_replica(shop):
    server = shop.use_own_server()
    shop.source("""install plugin rpl_semi_sync_source soname 'semisync_source.so';
        create table log(id int primary key) engine = myisam; insert into log values (1);
        set global rpl_semi_sync_source_wait_point = after_commit,
        global rpl_semi_sync_source_timeout = 600000, global rpl_semi_sync_source_enabled = 1""")
    with ThreadPoolExecutor() as pool:
        insert = pool.submit(server.sql, "insert into shop.log values (2)")
        try:
            wait_for(lambda: server.sql("show status like '%source_wait_sessions'")[0][1] == "1",
                     SECONDS, "the insert waits for a replica")
            shop.more = shop.sink("copy", EVOLVING)
            shop.run()
            shop.reports("shop.log", "not visible yet")
        finally:
            server.sql("set global rpl_semi_sync_source_enabled = 0")
        insert.result()
    shop.equal("log")


@scenario
def with_a_grant_a_read_does_not_wait_for_readers(shop):
    shop.use_own_server().sql("grant lock tables on *.* to weir")
    shop.source("create table log(id int) engine = myisam; insert into log values (1)")
    with shop.source.connect() as reader:
        execute(reader, "lock tables log read")
        shop.start_copy("log")


@scenario
@mysql_only  # Debian's MariaDB has this engine only as a plugin.
def an_archive_is_not_read_during_an_insert(shop):
    server = shop.use_own_server()
    shop.source("""create table log(n int) engine = archive; insert into log values (1);
        do get_lock('gate', 60)""")
    with ThreadPoolExecutor() as pool:
        insert = pool.submit(server.sql,
                             "insert into shop.log values (2), (3), (get_lock('gate', 600))")
        try:
            wait_for(lambda: "User lock" in str(server.sql("show processlist")), SECONDS,
                     "the insert waits")
            assert len(shop.source("select n from log")) == 3
            shop.more = shop.sink("copy", EVOLVING)
            shop.run()
            shop.reports("shop.log", "Access denied", "LOCK TABLES")
            server.sql("grant lock tables on *.* to weir")
            shop.reports("shop.log", "Lock wait timeout")
        finally:
            shop.source("do release_lock('gate')")
        insert.result()
    shop.apply("log", "insert into log values (3)")


main()
