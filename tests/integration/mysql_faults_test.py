"""Goal: the MySQL source continues exactly once after a crash or a failover, and stops with the
cause when changes are missing. `weir check --connect` names each wrong setting.
Method: private servers that are killed, replaced, purged and misconfigured."""
import re

from certificates import RSA, Authority
from cut_proxy import CutProxy
from mysql_pipeline import ITEMS, main, mysql_only, numbers, only_on
from mysql_server import PASSWORD, execute
from sync_pair import full_scenario, scenario

REMEDY = r"\b(?:SET (?:GLOBAL|PERSIST) \w+ = '?\w+'?|GRANT [^;\n]* TO [^\s;]+)"
WITHOUT_GTIDS = "--gtid-mode=OFF"


def insert(shop, *ids):
    shop.source("".join(f"insert into items(id) values ({each});" for each in ids))


def start_items(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.apply("items", "insert into items(id) values (4)")


def delivered_once(shop, last):
    shop.equal("items")
    assert shop.ids("items") == list(range(1, last + 1)), shop.ids("items")


def crash_server(shop):
    insert(shop, 5, 6)
    shop.source("begin; insert into items(id) values (99)")
    shop.server.kill()
    shop.source.close()
    shop.reports()
    shop.server.start()
    insert(shop, 7)
    delivered_once(shop, 7)
    shop.until(lambda: not shop.source_problems(), "the problem ends")


@scenario
def the_server_crashes(shop):
    shop.use_own_server()
    start_items(shop)
    crash_server(shop)


@full_scenario
def connections_are_cut(shop):
    proxy = CutProxy(shop.server.port)
    shop.cleanup.callback(proxy.close)
    shop.capture = {"dsn": shop.server.dsn().replace(f":{shop.server.port}/", f":{proxy.port}/")}
    start_items(shop)
    for first in range(5, 10005, 2000):
        shop.source(f"insert into items(id) select g + {first - 1} from {numbers(2000)} order by g")
        proxy.cut()
        shop.source("flush binary logs")
        shop.settle()
    delivered_once(shop, 10004)


def start_pair(shop):
    primary, replica = shop.use_own_server(), shop.add_server()
    replica.sql("flush local binary logs; flush local binary logs")  # other file names
    replica.follow(primary)
    shop.capture = {"dsn": replica.dsn(primary)}
    start_items(shop)
    replica.catch_up(primary)
    return primary, replica


def fail_over(shop, replica):
    shop.server.kill()
    replica.promote()
    shop.use(replica)


@full_scenario
def failover_by_gtid(shop):
    primary, replica = start_pair(shop)
    shop.weir.stop()
    insert(shop, 5, 6)
    replica.catch_up(primary)
    fail_over(shop, replica)
    insert(shop, 7)
    shop.weir.start()
    delivered_once(shop, 7)


@full_scenario
def failover_while_streaming(shop):
    _, replica = start_pair(shop)
    fail_over(shop, replica)
    insert(shop, 5)
    delivered_once(shop, 5)
    shop.settle()
    assert "lack changes" not in shop.source_problems()


@full_scenario
def the_replica_had_transactions_of_its_own(shop):
    """MySQL sends them after the failover, and MariaDB skips them."""
    _, replica = start_pair(shop)
    if replica.is_mariadb:
        replica.sql("set global gtid_strict_mode = 0")  # the default
    replica.sql("insert into shop.items(id) values (100)")
    insert(shop, 5, 6)
    shop.settle()
    shop.until(lambda: replica.sql("select 1 from shop.marks"), "the replica has caught up")
    fail_over(shop, replica)
    insert(shop, 7)
    if shop.server.is_mariadb:
        shop.reports("before the failover", "weir verify")
    else:
        shop.equal("items")


@full_scenario
def the_promoted_replica_lacks_delivered_transactions(shop):
    _, replica = start_pair(shop)
    replica.sql("stop replica")
    shop.apply("items", "insert into items(id) values (5)")
    shop.weir.stop()
    fail_over(shop, replica)
    insert(shop, 6, 7, 8)
    shop.weir.start()
    shop.stops("on_gap")


@full_scenario
def a_former_primary_is_writable_again(shop):
    primary, replica = start_pair(shop)
    shop.weir.stop()
    replica.sql("stop replica io_thread; set global read_only = 0")
    shop.use(replica)
    insert(shop, 5)
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.run()
    delivered_once(shop, 5)


@full_scenario
def a_former_primary_that_stays_writable_is_a_problem(shop):
    primary, replica = start_pair(shop)
    replica.promote()
    shop.use(replica)
    insert(shop, 5)
    shop.reports(f"{replica.port} is writable too")
    primary.sql("set global read_only = 1")
    delivered_once(shop, 5)
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@full_scenario
def a_stopped_replica_is_a_problem(shop):
    primary, replica = start_pair(shop)
    primary.sql("set global read_only = 1")
    shop.capture = {}
    assert "is a replica" not in shop.check(shop.text(), "--connect")[1]
    primary.sql("set global read_only = 0")
    shop.capture = {"dsn": replica.dsn()}
    shop.restart()
    shop.settle()
    assert not shop.source_problems()
    assert "is a replica" in shop.verb("cutover", 2)
    for thread in "sql_thread", "io_thread":
        replica.sql(f"stop replica {thread}")
        shop.reports("gets no changes from its primary")
        assert "is a replica" in shop.verb("cutover", 2)
        replica.sql("start replica")
        shop.until(lambda: not shop.source_problems(), "the problem has ended")
    replica.sql("stop replica;" + ("set global replicate_ignore_db = 'x'" if replica.is_mariadb else
                "change replication filter replicate_ignore_db = (x)") + "; start replica")
    shop.until(lambda: "replicate_ignore_db" in shop.check(shop.text(), "--connect")[1],
               "a warning")
    replica.promote()
    replica.sql("set global read_only = 1")
    if replica.is_mariadb:
        assert "grant SLAVE MONITOR" in shop.check(shop.text(), "--connect")[1]
        replica.sql("grant slave monitor on *.* to weir")
    assert "is a replica" not in shop.check(shop.text(), "--connect")[1]


@full_scenario
def a_replica_that_has_never_connected_is_a_problem(shop):
    replica = shop.use_own_server()
    primary = shop.add_server()
    primary.sql("alter user root@'127.0.0.1' identified by 'unknown'")
    replica.follow(primary)
    shop.run()
    shop.reports("gets no changes from its primary")


@full_scenario
def a_writable_replica_is_no_successor(shop):
    primary, replica = start_pair(shop)
    primary.sql("grant slave monitor on *.* to weir" if primary.is_mariadb else "do 0")
    replica.catch_up(primary)
    replica.sql("set global read_only = 0; create user own; stop replica sql_thread")
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.restart()
    shop.apply("items", "insert into items(id) values (5)")
    shop.capture = {"dsn": replica.dsn()}
    assert "gets no changes" in shop.check(shop.text(), "--connect")[1]


@full_scenario
@only_on("mariadb")
def a_switchover_reports_the_replicas_own_transactions(shop):
    primary, replica = start_pair(shop)
    for each in primary, replica:
        each.sql("set global gtid_strict_mode = 0")
    replica.sql("insert into shop.items(id) values (100)")
    insert(shop, 5, 6)
    shop.settle()
    shop.until(lambda: replica.sql("select 1 from shop.marks"), "the replica has caught up")
    primary.sql("set global gtid_slave_pos = @@gtid_binlog_pos")
    primary.follow(replica)
    replica.promote()
    shop.use(replica)
    insert(shop, 7)
    shop.reports("before the failover")


@full_scenario
def a_successor_with_a_filter_is_a_problem(shop):
    primary, replica = start_pair(shop)
    shop.settle()
    replica.catch_up(primary)
    replica.sql("stop replica;" + (
        "set global replicate_ignore_db = 'mysql', replicate_ignore_table = 'shop.items'"
        if replica.is_mariadb else """change replication filter replicate_ignore_db = (mysql),
            replicate_ignore_table = (shop.items)"""))
    primary.sql("set global read_only = 1")
    replica.promote()
    shop.reports("has set replicate_ignore_table;")


@full_scenario
@mysql_only
def a_successor_with_a_channels_filter_is_a_problem(shop):
    primary, replica = start_pair(shop)
    shop.settle()
    replica.catch_up(primary)
    primary.sql("set global read_only = 1")
    replica.sql("""stop replica; change replication filter replicate_do_db = (other) for channel '';
        set global read_only = 0""")
    shop.reports("has set replicate_do_db;")


@full_scenario
def a_lagging_replica_is_awaited(shop):
    _, replica = start_pair(shop)
    with replica.connect("shop") as session:
        execute(session, "lock tables items read")
        shop.apply("items", "insert into items(id) values (5)")
        shop.capture = {"dsn": replica.dsn()}
        shop.restart()
        shop.reports()
    insert(shop, 6)
    delivered_once(shop, 6)


def lose_changes(shop):
    """Inserts row 5 and deletes row 1 in a binlog that is purged before the source reads it."""
    start_items(shop)
    shop.weir.stop()
    shop.source("insert into items(id) values (5); delete from items where id = 1")
    shop.server.purge_binlogs()
    shop.weir.start()
    shop.stops("on_gap", "purged")


@scenario
def a_purged_binlog_needs_a_new_snapshot(shop):
    lose_changes(shop)
    shop.capture["on_gap"] = "resnapshot"
    shop.run()
    shop.equal("items")
    shop.apply("items", "insert into items(id) values (6)")


@full_scenario
def a_gap_is_accepted(shop):
    lose_changes(shop)
    shop.capture["on_gap"] = "refuse"
    shop.restart()
    shop.stops("on_gap")
    shop.weir.stop()
    insert(shop, 6)
    shop.capture["on_gap"] = "accept"
    shop.run()
    shop.expect("select id from shop.items", 1, 2, 3, 4, 6)
    del shop.capture["on_gap"]
    shop.restart()
    insert(shop, 7)
    shop.expect("select id from shop.items", 1, 2, 3, 4, 6, 7)


@full_scenario
def a_purge_of_delivered_changes_is_no_gap(shop):
    start_items(shop)
    shop.weir.stop()
    shop.server.purge_binlogs()
    insert(shop, 5)
    shop.weir.start()
    delivered_once(shop, 5)


def replace_server(shop, *options):
    """The other server has the same tables, and a longer binlog."""
    shop.weir.stop()
    shop.use_own_server(*options)
    shop.source(ITEMS)
    insert(shop, *range(20, 60))
    shop.run()
    shop.stops("on_gap")
    shop.capture["on_gap"] = "resnapshot"
    shop.restart()
    shop.equal("items")
    shop.apply("items", "delete from items where id > 30")


@full_scenario
def another_server_is_a_gap(shop):
    shop.use_own_server()
    start_items(shop)
    replace_server(shop)


@full_scenario
@mysql_only
def without_gtids(shop):
    shop.use_own_server(WITHOUT_GTIDS).sql("grant lock tables on *.* to weir")
    start_items(shop)
    shop.crash_weir()
    crash_server(shop)
    shop.weir.stop()
    shop.use_own_server(WITHOUT_GTIDS)
    shop.source(ITEMS)
    insert(shop, *range(20, 60))
    shop.run()
    shop.stops("on_gap")


def stops_after_setting(shop, name, value):
    """Changes of other databases must not stop the source."""
    shop.server.sql("drop database if exists outside; create database outside;" +
                    "use outside;" + ITEMS.replace("items", "others"))
    start_items(shop)
    shop.server.sql(f"set {name} = {value}; update others set n = 0", "outside")
    shop.apply("items", "insert into items(id) values (5)")
    shop.server.sql(f"set {name} = {value}; update items set s = 'private' where id = 1", "shop")
    insert(shop, 6)
    shop.stops("on_gap", name, "items")
    assert shop.ids("items", "rcu") == [1, 2, 3, 4, 5]
    assert "private" not in shop.weir.log(), "the log has the statement"
    shop.capture["on_gap"] = "resnapshot"
    shop.run()
    shop.equal("items")


@scenario
def a_logged_statement_is_a_gap(shop):
    stops_after_setting(shop, "binlog_format", "STATEMENT")


@full_scenario
def a_minimal_row_image_is_a_gap(shop):
    stops_after_setting(shop, "binlog_row_image", "MINIMAL")


@full_scenario
def minimal_metadata_is_a_gap_only_after_ddl(shop):
    shop.use_own_server()
    start_items(shop)
    minimal = "set global binlog_row_metadata = MINIMAL; {}; set global binlog_row_metadata = FULL"
    shop.apply("items", minimal.format("insert into items values (5, -5, 'é')"))
    shop.weir.stop()
    shop.source(minimal.format("""alter table items rename column n to m;
        insert into items(id) values (6); alter table items rename column m to k"""))
    shop.weir.start()
    shop.stops("on_gap", "binlog_row_metadata")


def check(shop, is_error, *patterns, **options):
    """Runs `weir check --connect`, whose output must match each pattern."""
    shop.capture = options
    status, output = shop.check(shop.text(), "--connect")
    assert PASSWORD not in output
    assert bool(status) == is_error, (status, output)
    missing = [each for each in patterns if not re.search(each, output, re.I)]
    assert not missing, (missing, output)
    return output


@scenario
def check_prints_the_statements_that_fix_the_server(shop):
    shop.use_own_server("--binlog-format=MIXED", "--binlog-row-image=NOBLOB",
                        "--binlog-row-metadata=MINIMAL")
    shop.source(ITEMS + "revoke replication slave on *.* from weir")
    output = check(shop, True, "binlog_format.*MIXED", "binlog_row_image.*NOBLOB",
                   "binlog_row_metadata.*MINIMAL", "GRANT .*REPLICATION SLAVE")
    shop.more = shop.sink("copy", {})
    shop.run()
    shop.reports("binlog_")
    for statement in re.findall(REMEDY, output):
        shop.server.sql(statement)
    shop.source.close()  # A session keeps the settings that it began with.
    shop.equal("items")
    shop.apply("items", "update items set n = 0")
    check(shop, False)


@full_scenario
def check_warns_of_risks(shop):
    server = shop.use_own_server("--binlog-expire-logs-seconds=3600")
    shop.source(ITEMS + """create table keyless(n int);
        create table plain(id int primary key) engine = MyISAM;
        create table counters(id int primary key, hits bigint unsigned);
        create table parts(id int primary key, item int,
            constraint belongs foreign key (item) references items(id) on delete cascade)""")
    warnings = ["keyless", "plain", "hits", "sync_binlog", "binlog_expire_logs_seconds",
                "innodb_flush_log_at_trx_commit"]
    check(shop, False, *warnings, *([] if server.version == "9" else ["belongs"]),
          format="debezium")
    server.sql("""set global sync_binlog = 1, global binlog_expire_logs_seconds = 604800,
        global innodb_flush_log_at_trx_commit = 1""")
    output = check(shop, False, tables=["shop.items"], format="debezium")
    assert not [each for each in warnings if each in output], output


@full_scenario
def check_rejects_servers_that_omit_changes(shop):
    shop.use_own_server("--skip-log-bin")
    check(shop, True, "log_bin")
    for option, name in ("ignore-db=shop", "binlog_ignore_db"), ("do-db=other", "binlog_do_db"):
        shop.use_own_server(f"--binlog-{option}")
        check(shop, True, name.replace("_", "."))
    replica = shop.add_server("--log-slave-updates=OFF")
    primary = shop.use_own_server()
    replica.follow(primary)
    check(shop, True, "log_(replica|slave)_updates", dsn=replica.dsn())


@full_scenario
def check_rejects_wrong_logins(shop):
    output = check(shop, True, "denied|password", dsn=shop.server.dsn(password="wrong-secret"))
    assert "wrong-secret" not in output
    shop.source(f"""drop user if exists odd; create user odd identified by 'p@ss:/?%';
        grant replication slave, replication client on *.* to odd; {ITEMS}""")
    dsn = shop.server.dsn(user="odd", password="p%40ss%3A%2F%3F%25")
    check(shop, True, "GRANT .*SELECT", dsn=dsn)
    shop.source("grant select on shop.* to odd")
    check(shop, False, dsn=dsn)


@full_scenario
@only_on("mariadb")
def check_rejects_a_versioned_table(shop):
    shop.source("create table dated(id int primary key) with system versioning")
    check(shop, True, "dated.*version|version.*dated")


@full_scenario
def tls_modes(shop):
    authority, stranger = (Authority(shop.weir.path("tls"), name) for name in ("ca", "other"))
    client = authority.issue("client", key_type=RSA)

    def connects(is_accepted, mode, more=""):
        check(shop, not is_accepted, dsn=f"{shop.server.dsn()}?ssl-mode={mode}{more}")

    def serve(name, names):
        identity = authority.issue(name, names=names, key_type=RSA)
        shop.use_own_server(f"--ssl-cert={identity.cert}", f"--ssl-key={identity.key}",
                            f"--ssl-ca={authority.cert}").sql("alter user weir require ssl")

    trusted = f"&ssl-ca={authority.cert}"
    shop.use_own_server("--skip-ssl" if shop.server.is_mariadb else "--tls-version=")
    connects(True, "preferred")
    proxy = CutProxy(shop.server.port)
    shop.cleanup.callback(proxy.close)
    dsn = shop.server.dsn().replace(f":{shop.server.port}/", f":{proxy.port}/")
    check(shop, True, "does not offer TLS", dsn=f"{dsn}?ssl-mode=required")
    check(shop, True, "does not offer TLS", dsn=f"{dsn}?ssl-ca={authority.cert}")
    assert proxy.accepted > 0 and proxy.client_bytes == 0, "the login was sent without TLS"
    serve("elsewhere", "DNS:elsewhere.invalid")
    connects(False, "disabled")
    connects(True, "preferred")
    connects(True, "required")
    connects(True, "verify_ca", trusted)
    connects(False, "verify_ca", f"&ssl-ca={stranger.cert}")
    check(shop, True, "ssl-ca is .*absent.pem, which cannot be read",
          dsn=f"{shop.server.dsn()}?ssl-ca={shop.weir.path('absent.pem')}")
    connects(False, "verify_identity", trusted)
    serve("server", "IP:127.0.0.1")
    connects(True, "verify_identity", trusted)
    shop.server.sql("alter user weir require x509")
    connects(False, "verify_identity", trusted)
    connects(True, "verify_identity", f"{trusted}&ssl-cert={client.cert}&ssl-key={client.key}")
    start_items(shop)


@full_scenario
def a_large_transaction_spills(shop):
    """The transaction has 250 MB, and the process must stay within 150 MiB."""
    count = 250_000
    shop.use_own_server("--innodb-buffer-pool-size=512M", "--innodb-log-file-size=512M"
                        if shop.server.is_mariadb else "--innodb-redo-log-capacity=512M")
    shop.source("create table wide(id int primary key, s text)")
    shop.capture = {"format": "debezium"}
    shop.run()
    shop.settle()
    for first in range(0, count, 10_000):
        shop.source(f"""set autocommit = 0; insert into wide select g + {first},
            rpad(g + {first}, 1000, 'x') from {numbers(10_000)} order by g""")
    shop.source("commit")
    seen = 0
    with shop.weir.reader(topics={"shop.shop.wide"}, keep=False) as reader:
        def read():
            nonlocal seen
            for record in reader.poll():
                seen += 1
                assert f'"id":{seen},"s":"{seen}x'.encode() in record.value(), record.value()[:99]
            return seen >= count
        shop.until(read, f"{count} rows", 600)
    peak = shop.weir.rss_mib("VmHWM")
    assert peak <= 150, f"{peak:.0f} MiB were resident"


@scenario
def an_xa_change_names_the_file_that_has_its_row(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    prepared = shop.source.connect()
    execute(prepared, """xa start 'a'; update items set n = 7 where id = 1; xa end 'a';
        xa prepare 'a'""")
    earlier = shop.source("show binary logs")[-1][0]
    shop.source("flush binary logs")
    execute(prepared, "xa commit 'a'")
    prepared.close()
    shop.apply("items", "update items set n = 8 where id = 1")
    assert [each["source"]["file"] for each in shop.events("items", "u")] == [
        earlier, shop.source("show binary logs")[-1][0]]


@full_scenario
@mysql_only
def an_xa_transaction_without_a_gtid_has_its_own_id(shop):
    shop.use_own_server(WITHOUT_GTIDS).sql("grant lock tables on *.* to weir")
    shop.source(ITEMS)
    shop.capture = {"provide.transaction.metadata": True}
    shop.start_copy("items")
    shop.source("""flush binary logs; update items set n = 7 where id = 1;
        xa start 'a'; update items set n = 7 where id = 2; xa end 'a'; xa prepare 'a'""")
    shop.source.close()
    shop.until(lambda: shop.source("xa recover"), "the prepared transaction")
    shop.apply("items", "flush binary logs; xa commit 'a'")
    assert len({each["transaction"]["id"] for each in shop.events("items", "u")}) == 2


main()
