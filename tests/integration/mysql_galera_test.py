"""Goal: the source follows a failover within a Galera cluster, and notices a node with other rows.
Method: isolate, hold up, bootstrap and kill the two nodes of a real cluster."""
import time

from mysql_pair import refuses_cutover
from mysql_pipeline import ITEMS, main, only_on
from mysql_server import execute, galera_pair
from pipeline_process import weir
from postgres_capture import component
from sync_pair import EVOLVING, scenario


def use_galera(shop):
    """Returns two nodes. The source is the first."""
    first, second = shop.cleanup.enter_context(galera_pair())
    shop.use(first)
    shop.source.create()
    return first, second


def start_on_cluster(shop, index, *options):
    """Returns the node with this index, which the source reads, and then the other."""
    nodes = shop.cleanup.enter_context(galera_pair(*options))
    own, other = nodes[index], nodes[1 - index]
    shop.use(own)
    shop.source.create()
    shop.source(ITEMS)
    shop.capture = {"dsn": own.dsn(other)}
    shop.start_copy("items")
    shop.settle()
    return own, other


def split_off(shop, node):
    """Makes the node a cluster of its own."""
    with node.connect() as session:
        def await_status(name, value):
            shop.until(lambda: execute(session, f"show status like '{name}'")[0][1] == value, name)
        execute(session, "set global wsrep_provider_options = 'gmcast.isolate=1'")
        await_status("wsrep_cluster_status", "non-Primary")
        execute(session, "set global wsrep_provider_options = 'pc.bootstrap=YES'")
        await_status("wsrep_ready", "ON")


@scenario
@only_on("mariadb")
def a_galera_node_that_leaves_its_cluster_is_noticed(shop):
    first, second = use_galera(shop)
    shop.source(ITEMS)
    shop.capture = {"dsn": first.dsn(second)}
    shop.more = shop.sink("copy", EVOLVING)
    shop.more += component("source", "alone", {"dsn": first.dsn()}, "mysql")
    shop.run()
    shop.equal("items")
    first.sql("set global wsrep_provider_options = 'gmcast.isolate=1'")
    shop.use(second)
    shop.apply("items", "insert into items(id) values (9)")
    shop.until(lambda: "not in the primary component" in shop.weir.trace("alone"), "a problem")
    assert not shop.source_problems()


@scenario
@only_on("mariadb")
def the_other_half_of_a_split_galera_cluster_is_a_problem(shop):
    second, first = start_on_cluster(shop, 1)
    split_off(shop, first)
    # The source's node has the higher sequence number.
    shop.apply("items", "insert into items(id) values (10); insert into items(id) values (11)")
    first.sql("insert into shop.items(id) values (99)")
    refuses_cutover(shop, "is writable too")


@scenario
@only_on("mariadb")
def a_virtual_column_on_galera_is_reported(shop):
    _, second = use_galera(shop)
    shop.source(ITEMS + "alter table items add v int as (n + 1) virtual")
    shop.start_copy("items")
    second.sql("set wsrep_sync_wait = 7, binlog_row_image = minimal; update shop.items set n = 5")
    shop.reports("the virtual columns of shop.items (v)")


@scenario
@only_on("mariadb")
def an_outdated_node_that_was_bootstrapped_is_a_gap(shop):
    own, other = start_on_cluster(shop, 1)
    split_off(shop, other)
    shop.apply("items", "insert into items(id) values (10); insert into items(id) values (11)")
    second = int(time.time())
    shop.weir.stop()
    own.kill()
    shop.use(other)
    shop.until(lambda: int(time.time()) > second, "the next second")
    for key in range(20, 25):
        shop.source(f"insert into items(id) values ({key})")
    shop.run()
    shop.stops("other transactions than the source has delivered", "on_gap")
    shop.capture["on_gap"] = "resnapshot"
    shop.restart()
    shop.equal("items")


def fail_over_after(shop, *statements):
    own, other = start_on_cluster(shop, 0)
    for each in statements:
        shop.source(each)
    last = own.executed_gtids()[0][0]
    shop.until(lambda: last in shop.weir.page("/connectors/shop/offsets"), "the position is stored")
    own.shut_down()
    shop.use(other)
    shop.apply("items", "insert into items(id) values (5)")
    assert not shop.source_problems()


@scenario
@only_on("mariadb")
def a_slow_commit_is_the_same_on_both_nodes(shop):
    fail_over_after(shop, "begin", "insert into items(id) values (4)", "do sleep(1.2)", "commit")


@scenario
@only_on("mariadb")
def ddl_is_the_same_on_both_nodes(shop):
    fail_over_after(shop, "alter table items add index (s)")


@scenario
@only_on("mariadb")
def the_source_waits_for_a_node_that_lags(shop):
    own, other = start_on_cluster(shop, 0)
    with other.connect() as session:
        execute(session, "flush tables with read lock")
        shop.apply("items", "insert into items(id) values (4)")
        own.kill()
        waiting = "select 1 from information_schema.processlist where info = 'SELECT 1'"
        shop.until(lambda: execute(session, waiting), "the source waits")
    shop.use(other)
    shop.apply("items", "insert into items(id) values (5)")
    assert shop.ids("items") == [1, 2, 3, 4, 5] and not shop.source_problems()


@scenario
@only_on("mariadb")
def the_gtids_of_one_node_mean_nothing_on_the_other(shop):
    own, other = start_on_cluster(shop, 0, "--skip-wsrep-gtid-mode")
    shop.weir.stop()
    own.shut_down()
    other.sql("set global wsrep_gtid_mode = on; insert into shop.items(id) values (4)")
    shop.run()
    shop.stops("wsrep_gtid_mode is OFF", "on_gap")


@scenario
@only_on("mariadb")
def cutover_sees_the_writes_of_another_node(shop):
    def cutover(code, words):
        done = weir("cutover", "copy", "--file", shop.weir.file)
        assert done.returncode == code and words in done.stdout + done.stderr, done
    own, other = start_on_cluster(shop, 0)
    with other.connect("shop") as session:
        execute(session, "begin; update items set n = 0 where id = 1")
        cutover(2, "an open transaction has written")
        shop.capture = {}
        shop.restart()
        shop.settle()
        shop.source("""set global wsrep_provider_options = 'repl.causal_read_timeout=PT1S';
            flush tables with read lock""")
        execute(session, "commit")
    cutover(2, "has yet to apply")
    own.sql("set global wsrep_provider_options = 'repl.causal_read_timeout=PT30S'")
    shop.source("unlock tables; set wsrep_sync_wait = 1")
    shop.equal("items")
    cutover(0, "only on the nodes of the cluster that dsn lists")


main()
