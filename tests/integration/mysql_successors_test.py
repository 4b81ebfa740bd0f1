"""Goal: a change that the source cannot get from a successor or a replica is a gap or a problem,
and an orderly switchover is neither. Method: change the roles and settings of two real servers."""
from mysql_pair import create_pair, refuses_cutover, start_behind_proxy, switch_over
from mysql_pipeline import ITEMS, main, only_on
from node import wait_for
from sync_pair import SECONDS, scenario


def await_row(server, key):
    wait_for(lambda: server.sql(f"select 1 from shop.items where id = {key}"), SECONDS,
             f"the server has row {key}")


def restart_with(server, *options):
    server.shut_down()
    server.options = list(options)
    server.start()


def await_move(shop, count):
    shop.until(lambda: shop.weir.log().count("streaming from") > count, "the source has moved")


def diverge(shop, replica):
    """The replica gets an update of its own, which the primary's then overwrites."""
    if replica.is_mariadb:
        for each in shop.server, replica:
            each.sql("set global gtid_strict_mode = 0")
    replica.sql("update shop.items set n = 7 where id = 1")
    shop.source("update items set n = 0 where id = 1; insert into items(id) values (4)")
    await_row(replica, 4)


def reports_divergence(shop):
    shop.reports("before the failover",
                 "may lack changes" if shop.server.is_mariadb else "shop.items may have outdated")


def move_name_late(shop, has_own_write, has_backlog=False, first_write="do 0"):
    """The source reads the successor's first change through the former primary."""
    primary, replica = create_pair(shop)
    proxy = start_behind_proxy(shop)
    shop.settle()
    if has_backlog:
        shop.weir.stop()
    replica.catch_up(primary)
    replica.sql(first_write)
    if has_own_write:
        diverge(shop, replica)
    switch_over(primary, replica)
    shop.use(replica)
    shop.source("insert into items(id) values (9)")
    # The XA PREPAREs must not look like further switchovers.
    for key in range(30, 35):
        shop.source(f"""xa start 'x'; insert into items(id) values ({key}); xa end 'x';
            xa prepare 'x'; xa commit 'x'""")
    # Nor may a third server that takes turns with the successor displace the switchover.
    for key in range(40, 50) if primary.is_mariadb else ():
        replica.sql(f"set server_id = 9; insert into shop.items(id) values ({key})")
        shop.source(f"delete from items where id = {key}")
    await_row(primary, 34)
    if has_backlog:
        shop.run()
    shop.settle()
    shop.restart()
    shop.settle()
    count = shop.weir.log().count("streaming from")
    proxy.target = ("127.0.0.1", replica.port)
    await_move(shop, count)


@scenario
def a_name_that_moves_late_hides_no_own_write_of_the_successor(shop):
    move_name_late(shop, has_own_write=True)
    reports_divergence(shop)


@scenario
def a_backlog_hides_no_own_write_of_the_successor(shop):
    move_name_late(shop, has_own_write=True, has_backlog=True)
    reports_divergence(shop)


@scenario
def a_name_that_moves_late_is_no_problem(shop):
    move_name_late(shop, has_own_write=False)
    shop.apply("items", "update items set n = 5")
    shop.settle()
    assert not shop.source_problems()


@scenario
def a_second_switchover_hides_no_own_write_of_the_successor(shop):
    primary, replica = create_pair(shop)
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.start_copy("items")
    shop.settle()
    shop.weir.stop()
    replica.catch_up(primary)
    switch_over(primary, replica)
    replica.sql("insert into shop.items(id) values (20)")
    primary.catch_up(replica)
    switch_over(replica, primary)
    shop.run()
    shop.settle()
    replica.catch_up(primary)
    diverge(shop, replica)
    shop.settle()
    switch_over(primary, replica)
    shop.use(replica)
    shop.source("insert into items(id) values (9)")
    reports_divergence(shop)


def fail_over_while_prepared(shop, own_writes):
    primary, replica = create_pair(shop)
    shop.source("create database other; create table other.t(n int)")
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.start_copy("items")
    primary.sql("""xa start 'x'; insert into shop.items(id) values (50); xa end 'x';
        xa prepare 'x'""")
    replica.catch_up(primary)
    replica.sql("set global gtid_strict_mode = 0;" + own_writes * "insert into other.t values (1);")
    shop.apply("items", "insert into items(id) values (4); insert into items(id) values (5)")
    await_row(replica, 5)
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.apply("items", "xa commit 'x'")
    assert shop.ids("items") == [1, 2, 3, 4, 5, 50]


@scenario
@only_on("mariadb")
def a_prepared_transaction_hides_no_own_write_of_the_successor(shop):
    fail_over_while_prepared(shop, own_writes=3)
    reports_divergence(shop)


@scenario
@only_on("mariadb")
def a_prepared_transaction_is_no_problem_at_a_failover(shop):
    fail_over_while_prepared(shop, own_writes=0)
    assert not shop.source_problems()


@scenario
@only_on("mariadb")
def a_restart_during_the_move_hides_no_own_write_of_the_successor(shop):
    primary, replica = create_pair(shop)
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.start_copy("items")
    replica.catch_up(primary)
    # The logged statement stops the source while the server still skips the other domain.
    replica.sql("""set gtid_domain_id = 5; insert into shop.items(id) values (8);
        set binlog_format = statement; delete from shop.items where id = 99""")
    diverge(shop, replica)
    shop.settle()
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.stops("logged as a statement")
    shop.capture["on_gap"] = "accept"
    shop.restart()
    reports_divergence(shop)


@scenario
def a_successor_that_has_not_logged_is_a_problem(shop):
    primary, replica = shop.use_own_server(), shop.add_server("--binlog-ignore-db=shop")
    replica.follow(primary)
    shop.source(ITEMS)
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.start_copy("items")
    # MariaDB's position must end with a transaction that the replica logs.
    shop.source("create database other; use other; create table t(id int); use shop")
    replica.catch_up(primary)
    last = replica.executed_gtids()[0][0]
    shop.until(lambda: last in shop.weir.page("/connectors/shop/offsets"), "the position is stored")
    primary.kill()
    replica.promote()
    replica.sql("insert into shop.items(id) values (4)")
    shop.reports("binlog_ignore_db")
    shop.weir.stop()
    restart_with(replica)
    shop.run()
    shop.reports("has not logged all of them")


def apply_unlogged_and_promote(shop, reads_replica, has_change=True):
    primary, replica = create_pair(shop)
    shop.capture = {"dsn": replica.dsn() if reads_replica else primary.dsn(replica)}
    shop.start_copy("items")
    shop.settle()
    replica.catch_up(primary)
    shop.weir.stop()
    restart_with(replica, "--skip-log-slave-updates")
    if has_change:
        shop.source("insert into items(id) values (4)")
        await_row(replica, 4)
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.source("insert into items(id) values (5)")
    shop.run()


@scenario
@only_on("mariadb")
def a_replica_that_stops_logging_has_a_gap(shop):
    apply_unlogged_and_promote(shop, reads_replica=True)
    shop.stops("log_slave_updates", "on_gap")
    shop.capture["on_gap"] = "resnapshot"
    shop.restart()
    shop.equal("items")
    del shop.capture["on_gap"]
    shop.restart()
    shop.apply("items", "update items set n = 6")


@scenario
@only_on("mariadb")
def a_successor_that_stops_logging_has_a_gap(shop):
    apply_unlogged_and_promote(shop, reads_replica=False)
    shop.stops("log_slave_updates", "on_gap")
    shop.weir.stop()
    restart_with(shop.server)
    shop.run()
    shop.stops("log_slave_updates", "on_gap")


@scenario
@only_on("mariadb")
def a_successor_that_has_logged_all_has_no_gap(shop):
    apply_unlogged_and_promote(shop, reads_replica=False, has_change=False)
    shop.equal("items")
    assert not shop.source_problems()


@scenario
def a_detached_replica_is_a_problem_until_its_promotion(shop):
    _, replica = create_pair(shop)
    shop.capture = {"dsn": replica.dsn()}
    shop.start_copy("items")
    replica.sql("stop replica; reset replica all")
    shop.reports("no longer a replica")
    shop.restart()
    refuses_cutover(shop, "no longer a replica")
    replica.sql("set global read_only = 0")
    shop.until(lambda: not shop.source_problems(), "the problem ends")


@scenario
@only_on("mariadb")
def another_domain_hides_no_own_write_of_the_successor(shop):
    move_name_late(shop, has_own_write=True,
                   first_write="set gtid_domain_id = 5; optimize table shop.marks")
    reports_divergence(shop)


main()
