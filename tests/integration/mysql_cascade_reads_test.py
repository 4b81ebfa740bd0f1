"""Goal: a read of a child table ends, and hides no cascade that happens meanwhile.
Method: delete parent rows at chosen points of the read, and compare /health and the copy."""
import threading

from mysql_pair import watched_dsn
from mysql_pipeline import FAMILY, GATE, main, numbers, only_on
from pipeline_process import weir
from sync_pair import EVOLVING, scenario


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


def copies_among_cascades(shop, action, more=""):
    """A parent row is deleted before each query of the child table."""
    shop.source(FAMILY + f"{more} insert into parents select g + 3 from {numbers(10000)}")

    def delete(piece):
        if b"`children` WHERE" in piece:
            shop.server.sql("delete from shop.parents order by id desc limit 1")
    shop.capture = {"dsn": watched_dsn(shop, delete), "on_cascade": action}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.equal("children")


@scenario
@only_on("mariadb", "8.0", "8.4")
def steady_cascades_let_a_read_begin_and_then_queue_another(shop):
    copies_among_cascades(shop, "reread")
    shop.until(lambda: "".join(each["op"] for each in shop.events("children"))[:9] == "rrrrtrrrr",
               "two whole reads")


@scenario
@only_on("mariadb", "8.0", "8.4")
def steady_cascades_let_a_read_begin_and_then_are_a_problem(shop):
    copies_among_cascades(shop, "warn")
    shop.reports("shop.children", "belongs")


@scenario
def steady_cascades_are_no_problem_for_an_empty_table(shop):
    copies_among_cascades(shop, "warn", more="delete from children;")
    shop.streaming()
    assert not shop.source_problems()


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_keyless_read_does_not_outlast_a_cascade(shop):
    shop.source(FAMILY.replace("children(id int primary key", "children(id int"))
    threads, deleted = set(), threading.Event()

    # The delete follows the view of the second read. MariaDB's marks are late, too.
    def delete(piece):
        if b"`children` LIMIT 1" in piece and shop.events("children"):
            threads.add(threading.get_ident())
        is_due = (b"lock_wait_timeout = 0" if shop.server.is_mariadb else b"SHOW ") in piece
        if is_due and threading.get_ident() in threads and not deleted.is_set():
            deleted.set()
            shop.server.sql("delete from shop.parents where id = 1")
            shop.until(lambda: "without events" in shop.weir.log(), "the stream has the cascade")
    shop.capture = {"dsn": watched_dsn(shop, delete)}
    shop.start_copy("children")
    weir("snapshot", "shop", "shop.children", "--file", shop.weir.file)
    shop.until(deleted.is_set, "the parent is deleted")
    shop.equal("children")


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_paused_request_hides_no_cascade(shop):
    def request(table, *flags):
        done = weir("snapshot", "shop", table, "--no-wait", *flags, "--file", shop.weir.file)
        assert done.returncode == 0, done
    shop.source(FAMILY + f"""create table many(id int primary key);
        insert into many select g from {numbers(500)}""")
    shop.capture = {"snapshot.chunk_rows": 100, "snapshot.filter": {"shop.many": GATE}}
    shop.start_copy("children", "many")
    shop.source("delete from parents where id = 1; do get_lock('gate', 60)")
    shop.reports("belongs")
    request("shop.many")
    shop.await_events("many", 700)
    request("shop.children")
    request("shop.children", "--action", "pause")
    shop.source("do release_lock('gate')")
    request("shop.children")
    shop.equal("children")
    shop.until(lambda: not shop.source_problems(), "the problem ends")
    shop.source("delete from parents where id = 2")
    shop.reports("belongs")


main()
