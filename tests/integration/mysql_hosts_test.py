"""Goal: the source and `weir cutover` notice another server that takes writes while their own stays
up. Method: write to a second host of `dsn`, or move a proxy to another server."""
import json

from mysql_pair import create_pair, refuses_cutover, start_behind_proxy
from mysql_pipeline import FAMILY, GATE, ITEMS, main, numbers, only_on
from pipeline_process import weir
from sync_pair import EVOLVING, full_scenario, scenario


@scenario
def a_switchover_behind_one_name_is_followed(shop):
    primary, replica = create_pair(shop)
    proxy = start_behind_proxy(shop)
    primary.sql("set global read_only = 1")
    replica.catch_up(primary)
    replica.promote()
    proxy.target = ("127.0.0.1", replica.port)
    shop.use(replica)
    shop.apply("items", "insert into items(id) values (4)")
    assert shop.ids("items") == [1, 2, 3, 4]


@scenario
@only_on("mariadb")
def a_successor_behind_one_name_has_its_own_transactions(shop):
    primary, replica = create_pair(shop)
    proxy = start_behind_proxy(shop)
    for each in primary, replica:
        each.sql("set global gtid_strict_mode = 0")
    replica.sql("insert into shop.items(id) values (8)")
    shop.source("insert into items(id) values (4); insert into items(id) values (5)")
    shop.settle()
    shop.until(lambda: replica.sql("select 1 from shop.marks"), "the replica has caught up")
    primary.sql("set global read_only = 1; set global gtid_slave_pos = @@gtid_binlog_pos")
    replica.promote()
    primary.follow(replica)
    proxy.target = ("127.0.0.1", replica.port)
    replica.sql("insert into shop.items(id) values (9)")
    shop.reports("before the failover")


@scenario
def cutover_refuses_if_a_promoted_host_has_more(shop):
    primary, replica = create_pair(shop)
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.start_copy("items")
    replica.promote()
    primary.sql("create database heartbeat")
    replica.sql("insert into shop.items(id) values (9)")
    refuses_cutover(shop, "is writable too")


@scenario
def a_replica_with_writes_or_without_the_user_is_a_problem(shop):
    primary, replica = create_pair(shop)
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.start_copy("items")
    replica.sql("set global read_only = 0; insert into shop.items(id) values (9)")
    refuses_cutover(shop, "is writable too")
    replica.sql("alter user weir account lock")
    refuses_cutover(shop, "cannot see whether")


@scenario
@only_on("mariadb")
def a_host_with_the_same_server_id_is_a_problem(shop):
    first, second = shop.use_own_server("--server-id=1"), shop.add_server("--server-id=1")
    shop.source(ITEMS)
    shop.capture = {"dsn": first.dsn(second)}
    shop.start_copy("items")
    refuses_cutover(shop, "is writable too")


@scenario
@only_on("mariadb")
def a_writable_host_without_a_binlog_is_a_problem(shop):
    first, second = shop.use_own_server(), shop.add_server("--skip-log-bin")
    shop.source(ITEMS)
    shop.capture = {"dsn": first.dsn(second, database="")}
    shop.start_copy("items")
    refuses_cutover(shop, "is writable too")


@scenario
def a_name_that_moves_to_a_server_without_the_user_is_reported(shop):
    _, replica = create_pair(shop)
    proxy = start_behind_proxy(shop)
    replica.promote()
    replica.sql("drop user weir")
    proxy.target = ("127.0.0.1", replica.port)
    shop.reports("cannot log in again")


@scenario
def a_name_that_moves_to_an_expired_password_is_reported(shop):
    _, replica = create_pair(shop)
    proxy = start_behind_proxy(shop)
    replica.promote()
    replica.sql("alter user weir password expire")
    proxy.target = ("127.0.0.1", replica.port)
    shop.reports("cannot log in again")


@scenario
def a_rolling_schema_change_is_found_at_the_failover(shop):
    primary, replica = create_pair(shop)
    shop.source("""create table tags(id int primary key, s text); insert into tags values (1, null);
        create table kept(id int primary key); insert into kept values (1)""")
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.start_copy("items", "tags", "kept")
    shop.weir.stop()
    shop.source("""update items set n = 11 where id = 1; alter table kept add spare int;
        create table fresh like kept; insert into fresh(id) values (1)""")
    replica.catch_up(primary)
    replica.sql("""set sql_log_bin = 0, sql_mode = ''; alter table shop.tags modify s text not null;
        alter table shop.items add z int as (n * 2) stored;
        alter table shop.fresh add z int default 7""")
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.source("alter table items add index (n); alter table fresh add index (spare)")
    shop.run()
    shop.equal("items", "tags", "kept", "fresh")
    shop.settle()
    assert shop.ids("kept") == [1]


@scenario
def a_rolling_change_of_a_character_set_or_labels_is_found(shop):
    primary, replica = create_pair(shop)
    shop.source("""create table notes(id int primary key, s text charset latin1);
        insert into notes values (1, x'c3a9');
        create table orders(id int primary key, state enum('new', 'paid'));
        create table pairs(id int primary key, a int, b int); insert into pairs values (1, 2, 3)""")
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.start_copy("notes", "pairs")
    replica.catch_up(primary)
    replica.sql("""set sql_log_bin = 0; alter table shop.notes modify s blob;
        alter table shop.notes modify s text charset utf8mb4;
        alter table shop.orders modify state enum('new', 'held', 'paid')""")
    shop.apply("orders", "insert into orders values (1, 'paid')")
    shop.weir.stop()
    replica.catch_up(primary)
    replica.sql("set sql_log_bin = 0; alter table shop.pairs change a b int, change b a int")
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.source("alter table pairs add index (a)")
    shop.run()
    shop.equal("notes", "orders", "pairs")


@scenario
def a_read_starts_over_on_a_successor_with_other_columns(shop):
    primary, replica = create_pair(shop)
    shop.source(f"""create table many(id int primary key);
        insert into many select g from {numbers(1000)}; select get_lock('gate', 1)""")
    shop.capture = {"dsn": primary.dsn(replica), "snapshot.chunk_rows": 100,
                    "snapshot.filter": {"shop.many": GATE}}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.await_events("many", 200)
    replica.catch_up(primary)
    replica.sql("set sql_log_bin = 0; alter table shop.many add z int default 7")
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.equal("many")


@scenario
def a_mask_follows_a_query_after_a_rolling_schema_change(shop):
    primary, replica = create_pair(shop)
    shop.capture = {"dsn": primary.dsn(replica), "columns.mask": ["shop.items.*secret"]}
    shop.source("alter table items add secret text")
    shop.start_copy()
    shop.expect("select distinct secret from shop.items", "****")
    shop.settle()
    shop.weir.stop()
    replica.catch_up(primary)
    replica.sql("""set sql_log_bin = 0;
        alter table shop.items add new_secret varchar(9) default 'private'""")
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.source("create table backup as select id, new_secret from items")
    shop.run()
    shop.expect("select distinct new_secret from shop.backup", "****")
    assert "private" not in str(shop.events("backup"))


@scenario
@only_on("mariadb")
def a_successor_that_ignores_a_domain_is_a_problem(shop):
    primary, replica = create_pair(shop)
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.start_copy("items")
    replica.catch_up(primary)
    replica.sql("stop replica; change master to ignore_domain_ids = (5)")
    primary.kill()
    replica.sql("set global read_only = 0")
    shop.reports("has set replicate_ignore_domain_ids;")


@scenario
@only_on("mariadb")
def check_names_a_filter_of_marked_events(shop):
    primary = shop.use_own_server()
    replica = shop.add_server("--replicate-events-marked-for-skip=FILTER_ON_MASTER")
    replica.follow(primary)
    shop.source(ITEMS + "grant slave monitor on *.* to weir")
    replica.catch_up(primary)
    shop.capture = {"dsn": replica.dsn()}
    assert "replicate_events_marked_for_skip" in shop.check(shop.text(), "--connect")[1]


@scenario
@only_on("mariadb")
def a_virtual_column_on_a_replica_is_reported_once(shop):
    primary, replica = create_pair(shop)
    shop.source("alter table items add v int as (n + 1) virtual, add w int as (n + 2) stored")
    replica.catch_up(primary)
    shop.capture = {"dsn": replica.dsn()}
    shop.start_copy("items")
    assert not shop.source_problems()
    shop.source("set binlog_row_image = minimal; update items set n = 5")
    shop.reports("the virtual columns of shop.items (v)", "weir snapshot shop shop.items")
    shop.settle()
    shop.capture["on_difference"] = "accept"
    shop.restart()
    shop.settle()
    del shop.capture["on_difference"]
    shop.restart()
    shop.source("set binlog_row_image = full")
    shop.apply("items", "update items set n = 6")
    assert not shop.source_problems()


def fail_over_after_own_writes(shop, *statements, later="update items set n = 0", more=""):
    """Runs the statements on the replica before the primary runs `later`."""
    primary, replica = create_pair(shop)
    shop.source(FAMILY + "create table notes(id int primary key);" + more)
    shop.capture = {**shop.capture, "dsn": primary.dsn(replica), "on_cascade": "reread"}
    shop.start_copy("items")
    replica.catch_up(primary)
    for each in statements:
        replica.sql(("set gtid_domain_id = 9;" if replica.is_mariadb else "") + each)
    shop.apply("items", later + "; insert into items(id) values (4)")
    shop.until(lambda: replica.sql("select 1 from shop.items where id = 4"), "the replica has it")
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.source("flush binary logs; insert into items(id) values (5)")
    shop.settle()


@scenario
def a_late_transaction_of_the_replica_is_a_problem(shop):
    shop.capture = {"on_difference": "accept"}  # It ends only earlier problems.
    fail_over_after_own_writes(shop, "insert into shop.notes values (1)",
                               "update shop.items set n = 7", "flush local binary logs")
    shop.reports("the topic of shop.items may have outdated rows")
    assert "shop.notes" not in shop.source_problems()


@scenario
def a_late_transaction_is_followed_through_renames_and_keys(shop):
    fail_over_after_own_writes(
        shop, "insert into shop.notes values (1)", "insert into shop.children values (9, 1)",
        later="rename table notes to memos; delete from parents where id = 1")
    shop.reports("any topic may have", "the topic of shop.children may have")


@scenario
def a_late_drop_of_a_database_is_a_problem(shop):
    fail_over_after_own_writes(shop, "drop database if exists app")
    shop.reports("any topic may have outdated rows")


@full_scenario
def a_late_foreign_key_is_a_problem(shop):
    fail_over_after_own_writes(
        shop, "alter table shop.notes add foreign key (id) references items(id) on delete cascade")
    shop.reports("any topic may have outdated rows")


@full_scenario
def a_late_change_on_the_path_of_a_cascade_is_a_problem(shop):
    shop.capture = {"tables": ["shop.*", "!shop.children"]}
    fail_over_after_own_writes(shop, "update shop.children set parent = 3", more="""create table
        toys(id int primary key, foreign key (id) references children(id) on delete cascade)""")
    shop.reports("the topic of shop.toys may have")


@scenario
def a_late_transaction_on_another_table_is_no_problem(shop):
    shop.capture = {"tables": ["shop.*", "!shop.beats"]}
    fail_over_after_own_writes(
        shop, "insert into shop.notes values (1)", "insert into shop.beats values (1)",
        "create index k on shop.items(n)", "flush local binary logs",
        more="create table beats(id int primary key)")
    shop.equal("items", "notes")
    shop.until(lambda: not shop.source_problems(), "the source has no problem")


@scenario
@only_on("mariadb")
def a_deleted_domain_can_leave_the_offset(shop):
    shop.use_own_server()
    shop.source("set gtid_domain_id = 5;" + ITEMS + "set gtid_domain_id = 0")
    shop.start_copy("items")
    shop.server.purge_binlogs()
    # The purge disconnects the source, which must connect again before the domain is gone.
    shop.settle()
    shop.source("flush binary logs delete_domain_id = (5)")
    shop.settle()
    shop.restart()
    shop.stops("the server lacks transactions")
    shop.weir.ask("PUT", "/connectors/shop/stop")
    shop.until(lambda: shop.weir.state("shop") == "STOPPED", "the stop")
    body = json.loads(shop.weir.page("/connectors/shop/offsets"))
    offset = body["offsets"][0]["offset"]
    offset["gtids"] = offset["gtids"].split(",")[0]
    shop.weir.ask("PATCH", "/connectors/shop/offsets", body)
    shop.weir.ask("PUT", "/connectors/shop/resume")
    shop.apply("items", "delete from items where id = 1")


@scenario
def a_read_starts_over_if_the_successor_sorts_differently(shop):
    primary, replica = create_pair(shop)
    shop.source(f"""create table many(k char(1) collate utf8mb4_general_ci, id int,
        primary key(k, id)); insert into many select if(g <= 500, 'a', 'B'), g from {numbers(1000)};
        select get_lock('gate', 1)""")
    replica.catch_up(primary)
    replica.sql("set sql_log_bin = 0; alter table shop.many modify k char(1) collate utf8mb4_bin")
    shop.capture = {"dsn": primary.dsn(replica), "snapshot.chunk_rows": 100,
                    "snapshot.filter": {"shop.many": GATE}}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.await_events("many", 100)
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.equal("many")


@full_scenario
def a_repair_on_the_former_primary_does_not_count_later(shop):
    primary, replica = create_pair(shop)
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.start_copy("items")
    shop.source("flush local binary logs; flush local binary logs; repair table items")
    shop.settle()
    replica.catch_up(primary)
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.settle()
    shop.source("alter table items engine = innodb")
    shop.settle()
    assert not shop.events("items", "t")


@scenario
def a_record_key_is_checked_again_after_a_failover(shop):
    primary, replica = create_pair(shop)
    shop.source("create table t(id int primary key, code int not null, b int, unique one(code))")
    shop.capture = {"dsn": primary.dsn(replica), "message.key.columns": "shop.t:code"}
    shop.start_copy("t")
    replica.catch_up(primary)
    replica.sql("set sql_log_bin = 0; alter table shop.t drop index one, add unique two(code, b)")
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.reports("no unique index of shop.t")
    shop.source("insert into t values (1, 1, 1), (2, 1, 2); delete from t where id = 2")
    shop.settle()
    # MariaDB does not shorten a unique index.
    shop.source("create unique index one on t(code)" if replica.is_mariadb
                else "alter table t drop b")
    shop.expect("select id from shop.t", 1)


@scenario
@only_on("mariadb")
def a_late_transaction_before_a_torn_binlog_is_a_problem(shop):
    primary, replica = create_pair(shop)
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.start_copy("items")
    replica.catch_up(primary)
    replica.sql("set gtid_domain_id = 9; update shop.items set n = 100 where id = 1; stop replica")
    replica.crash_within_an_event()
    replica.sql("set global read_only = 1; start replica")
    shop.apply("items", "update items set n = 200 where id = 1")
    shop.until(lambda: replica.sql("select n from shop.items where id = 1") == [(200,)],
               "the replica has the update")
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.reports("shop.items may have outdated rows")


@scenario
def a_crashed_primary_that_returns_is_not_chosen_again(shop):
    primary, replica = create_pair(shop)
    shop.capture = {"dsn": primary.dsn(replica), "snapshot.mode": "when_needed"}
    shop.start_copy("items")
    replica.sql("stop replica")
    shop.apply("items", "insert into items(id) values (50)")
    primary.kill()
    replica.promote()
    shop.use(replica)
    shop.apply("items", "insert into items(id) values (60)")
    primary.start()
    shop.restart()
    shop.apply("items", "insert into items(id) values (61)")
    shop.reports(f"{primary.port} is writable too")
    done = weir("verify", "copy", "--file", shop.weir.file)
    assert done.returncode == 0, done


@scenario
def a_primary_that_repeats_its_gtids_is_a_problem(shop):
    primary, replica = create_pair(shop)
    shop.capture = {"dsn": primary.dsn(replica)}
    shop.start_copy("items")
    shop.settle()
    replica.catch_up(primary)
    shop.weir.stop()
    replica.sql("stop replica; set global read_only = 0")
    primary.disconnect("root")
    is_older = primary.version in ("mariadb", "8.0")
    primary.sql("reset master" if is_older else "reset binary logs and gtids")
    primary.sql("insert into shop.items(id) values (70)")
    shop.run()
    shop.reports(f"{primary.port} is writable too")


main()
