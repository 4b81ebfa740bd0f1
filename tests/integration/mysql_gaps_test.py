"""Goal: a replaced binlog, or one that lacks changes, stops the source or is a problem.
Method: restore, reset and replace real servers, and log statements in place of rows."""
import os
import shutil
import signal
import tempfile
import time

from mysql_pipeline import ITEMS, main, mysql_only, only_on
from mysql_server import execute
from node import wait_for
from sync_pair import EVOLVING, SECONDS, full_scenario, scenario


@scenario
def a_binlog_that_was_reset_and_purged_is_a_gap(shop):
    server = shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.settle()
    shop.weir.stop()
    is_renamed = server.version in ("8.4", "9")
    shop.source("reset binary logs and gtids" if is_renamed else "reset master")
    shop.source("delete from items where id = 1" + "; flush local binary logs" * 3)
    server.purge_binlogs()
    shop.source("update items set n = n + 1;" * 30)
    shop.weir.start()
    shop.stops("reset or restored", "on_gap")


@scenario
def a_logged_statement_may_reach_a_table_indirectly(shop):
    shop.source(ITEMS + "create table other(n int); create view shown as select * from items")
    shop.capture = {"tables": ["items", "marks"]}
    shop.start_copy("items")
    shop.source("set binlog_format = statement; insert into other values (1)")
    shop.reports("shop.other", "triggers")
    shop.source("update shown set n = 0")
    shop.stops("shop.shown", "on_gap")


@scenario
def the_triggers_of_a_logged_statement_are_repaired(shop):
    shop.source(ITEMS + """create table audit(id int primary key);
        create trigger logs after insert on items for each row insert into audit values (new.id)""")
    shop.capture = {"on_gap": "resnapshot"}
    shop.start_copy("items", "audit")
    shop.apply("items audit", """set binlog_format = statement; insert into items(id) values (4);
        set binlog_format = row""")


@scenario
def a_logged_create_brings_its_rows(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    query = "values (1, 2), (3, 4)" if shop.server.is_mariadb else "table items"
    shop.server.sql(f"set binlog_format = statement; create table more as {query}", "shop")
    shop.equal("more")


@scenario
@only_on("mariadb")
def gtids_may_go_back(shop):
    shop.use_own_server("--gtid-strict-mode=0")
    shop.source(ITEMS)
    shop.start_copy("items")
    with shop.source.connect() as prepared:
        shop.source("set gtid_seq_no = 1000; insert into items(id) values (4)")
        execute(prepared, """xa start 'a'; insert into items(id) values (9); xa end 'a';
            xa prepare 'a'""")
        shop.apply("items", """
            set server_id = 9, gtid_seq_no = 5000; insert into items(id) values (5);
            set server_id = 8, gtid_seq_no = 7; insert into items(id) values (6)""")
        shop.weir.stop()
        shop.source("set server_id = 7, gtid_seq_no = 2; insert into items(id) values (7)")
        shop.run()
        shop.equal("items")
        execute(prepared, "xa rollback 'a'")
    shop.apply("items", """insert into items(id) values (8);
        set gtid_seq_no = 2; insert into items(id) values (9)""")
    shop.restart()
    shop.settle()
    assert shop.ids("items") == list(range(1, 10)), shop.ids("items")


@scenario
@only_on("mariadb")
def a_server_with_the_same_id_and_fewer_files_is_a_gap(shop):
    successor = shop.add_server()
    primary = shop.use_own_server()
    successor.follow(primary)
    shop.source(ITEMS + "flush binary logs; flush binary logs")
    shop.capture = {"dsn": primary.dsn(successor)}
    shop.start_copy("items")
    shop.apply("items", "insert into items(id) values (4)")
    successor.catch_up(primary)
    primary.kill()
    successor.sql(f"stop replica; set global server_id = {primary.port}")
    successor.promote()
    shop.use(successor)
    shop.stops("reset or restored", "on_gap")


@scenario
@only_on("mariadb")
def a_successor_that_was_loaded_from_a_later_dump_is_a_gap(shop):
    successor = shop.add_server()
    primary = shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.weir.stop()
    shop.source("delete from items where id = 1")
    successor.sql(f"""set sql_log_bin = 0; create database shop; use shop; {ITEMS}
        set global gtid_slave_pos = '{primary.executed_gtids()[0][0]}'""")
    successor.follow(primary)
    shop.source("delete from items where id = 2")
    successor.catch_up(primary)
    successor.promote()
    shop.use(successor)
    shop.source("create table more like items")  # A new table makes the source store its position.
    for _ in range(2):
        shop.run()
        shop.stops("changes are missing", "on_gap")
        shop.weir.stop()


@scenario
def a_restored_backup_stays_a_gap(shop):
    server = shop.use_own_server()
    data, backup = (f"{server.directory}/{each}" for each in ("data", "backup"))
    shop.source(ITEMS)
    shop.source.close()
    server.kill()
    shutil.copytree(data, backup, ignore=shutil.ignore_patterns("socket"))
    server.start()
    started = int(time.time())
    shop.start_copy("items")
    shop.apply("items", "delete from items where id = 1")
    shop.weir.stop()
    shop.source.close()
    server.kill()
    shutil.rmtree(data)
    os.rename(backup, data)
    # The source tells two binlog files of one name apart by the second of their creation.
    wait_for(lambda: time.time() >= started + 1, SECONDS, "the next second")
    server.start()
    shop.source("update items set n = n + 1;" * 20 + "flush binary logs")
    for _ in range(2):
        shop.run()
        shop.stops("reset or restored", "on_gap")
        shop.weir.stop()


@scenario
def a_period_without_a_binlog_is_a_problem(shop):
    server = shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    for options, word in (["--binlog-ignore-db=shop"], "binlog_ignore_db"), ([], "may lack"):
        server.kill()
        server.options = options
        server.start()
        shop.reports(word)


@scenario
def changes_that_a_replica_does_not_log_are_a_gap(shop):
    primary = shop.add_server()
    primary.sql("set sql_log_bin = 0; create database shop; use shop;" + ITEMS)
    replica = shop.use_own_server("--log-slave-updates=OFF")
    shop.source(ITEMS)
    shop.start_copy("items")
    replica.follow(primary)
    primary.sql("update shop.items set n = 0")
    shop.until(lambda: shop.source("select 1 from items where n = 0"), "the replica has the rows")
    replica.promote()
    shop.stops("changes are missing", "on_gap")


@scenario
@mysql_only
def a_restored_dump_is_a_gap(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source("""set sql_log_bin = 0; update items set n = 0;
        set global gtid_purged = '+11111111-1111-1111-1111-111111111111:1-9'""")
    shop.stops("changes are missing", "on_gap")


@scenario
def a_finished_snapshot_needs_no_binlog(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.capture = {"snapshot.mode": "initial_only", "tables": ["items"]}
    shop.run()
    shop.await_events("items", 3)
    shop.weir.stop()
    shop.source("update items set n = 1; flush binary logs")

    def is_purged():
        shop.source(f"purge binary logs to '{shop.source('show binary logs')[-1][0]}'")
        return len(shop.source("show binary logs")) == 1
    wait_for(is_purged, SECONDS, "the binlog is purged")
    shop.run()
    shop.until(lambda: "has read all tables" in shop.weir.log(), "the source has ended")
    assert shop.weir.state("shop") == "RUNNING" and not shop.source_problems()
    shop.capture["snapshot.mode"] = "initial"
    shop.restart()
    shop.stops("changes are missing")


@scenario
def minimal_metadata_loses_no_label_and_no_signal(shop):
    shop.use_own_server()
    shop.source("""create table votes(id int primary key, e enum('a👍', 'b👎') charset utf8mb4);
        create table signals(id varchar(42) primary key, type varchar(32), data text)""")
    shop.capture = {"tables": ["votes", "marks"], "signal.data.collection": "shop.signals"}
    shop.start_copy("votes")
    shop.source("""set global binlog_row_metadata = MINIMAL;
        insert into signals values ('a', 'log', '{}')""")
    shop.reports("a signal in shop.signals was skipped")
    shop.source("insert into votes values (1, 2)")
    shop.stops("binlog_row_metadata")


@scenario
def a_reset_of_the_first_binlog_file_is_a_gap(shop):
    server = shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.settle()
    shop.source("reset binary logs and gtids" if server.version in ("8.4", "9") else "reset master")
    shop.stops("changes are missing")


@scenario
def a_finished_snapshot_refuses_another_server(shop):
    shop.source(ITEMS)
    shop.capture = {"snapshot.mode": "initial_only", "tables": ["items"]}
    shop.run()
    shop.await_events("items", 3)
    shop.weir.stop()
    shop.use_own_server()
    shop.source(ITEMS)
    shop.run()
    shop.stops("changes are missing")


@scenario
def a_missing_signal_table_is_a_problem(shop):
    shop.capture = {"signal.data.collection": "shop.signals"}
    shop.run()
    shop.reports("the signal table shop.signals does not exist")
    shop.source("create table signals(id varchar(42) primary key, type varchar(32), data text)")
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@scenario
def a_restart_empties_the_copy_of_a_memory_table(shop):
    server = shop.use_own_server()
    shop.source("create table hot(id int primary key) engine = memory; insert into hot values (1)")
    shop.start_copy("hot")
    shop.weir.stop()
    shop.source("""insert into hot values (2); create table fresh like hot;
        insert into fresh values (2)""")
    shop.source.close()
    server.kill()
    server.start()
    shop.source("insert into hot values (3)")
    shop.run()
    shop.settle()
    shop.expect("select id from shop.hot", 3)
    shop.equal("fresh")
    shop.apply("hot", "insert into hot values (4)")


@scenario
def a_table_from_within_a_gap_is_read_whatever_the_mode(shop):
    server = shop.use_own_server()
    shop.capture = {"snapshot.mode": "no_data", "on_gap": "resnapshot"}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.until(lambda: "streaming from" in shop.weir.log(), "the source has a position")
    shop.settle()
    shop.weir.stop()
    shop.source(ITEMS)
    server.purge_binlogs()
    shop.run()
    shop.equal("items")


@scenario
def the_options_of_a_schema_history_give_a_warning(shop):
    assert "no effect" not in shop.check(shop.text())[1]
    shop.capture = {"schema.history.internal.kafka.topic": "history"}
    status, text = shop.check(shop.text())
    assert status == 0 and "schema.history.internal: has no effect" in text, text


@scenario
def on_gap_must_not_contradict_when_needed(shop):
    shop.capture = {"snapshot.mode": "when_needed"}
    assert shop.check(shop.text())[0] == 0
    shop.capture["on_gap"] = "resnapshot"
    assert shop.check(shop.text())[0] == 0
    shop.capture["on_gap"] = "refuse"
    status, text = shop.check(shop.text())
    assert status == 2 and "contradicts snapshot.mode" in text, text


@scenario
@only_on("8.0")
def a_transaction_that_an_encrypted_binlog_has_lost_is_a_gap(shop):
    keys = shop.cleanup.enter_context(tempfile.TemporaryDirectory())
    server = shop.use_own_server("--early-plugin-load=keyring_file.so", "--binlog-encryption=ON",
                                 f"--keyring-file-data={keys}/keyring", "--sync-binlog=1")
    data, backup = (f"{server.directory}/{each}" for each in ("data", "backup"))
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.settle()
    server.process.send_signal(signal.SIGSTOP)
    shutil.copytree(data, backup, ignore=shutil.ignore_patterns("socket*"))
    server.process.send_signal(signal.SIGCONT)
    shop.apply("items", "insert into items(id) values (4)")
    shop.source.close()
    server.kill()
    shutil.rmtree(data)
    os.rename(backup, data)
    server.start()
    shop.stops("changes are missing", "on_gap")


def start_with_function(shop):
    shop.use_own_server("--log-bin-trust-function-creators")
    shop.source(ITEMS + "create database app; create table app.log(n int)")
    shop.source("""create function add_item(x int) returns int deterministic
        begin insert into items(id) values (x); return 1; end""")
    shop.start_copy("items")
    shop.source("set binlog_format = statement; insert into app.log(n) values (abs(1))")
    shop.settle()
    assert not shop.source_problems()


@scenario
def the_function_of_a_logged_statement_is_a_problem(shop):
    start_with_function(shop)
    shop.source("insert into app.log values (`ADD_item` (4))")
    shop.reports("the stored function add_item")
    shop.source("create function app.log() returns int deterministic return 1")
    shop.source("insert into app.log values (app.log())")
    shop.reports("the stored function log")


@scenario
@only_on("mariadb")
def the_query_of_a_logged_create_is_a_problem(shop):
    start_with_function(shop)
    shop.source("create temporary table app.spare select shop.add_item(4) as n")
    shop.reports("the stored function add_item")
    shop.source("create view adding as select add_item(5) as n")
    shop.source("create table made select * from adding")
    shop.reports("It writes shop.made", "stored functions")
    shop.equal("made")


def restart_with(shop, *options):
    shop.source.close()
    shop.server.kill()
    shop.server.options = options
    shop.server.start()


@full_scenario
@mysql_only
def a_restored_backup_with_another_binlog_name_is_a_gap(shop):
    server = shop.use_own_server()
    data, backup = (f"{server.directory}/{each}" for each in ("data", "backup"))
    shop.source(ITEMS)
    shop.source.close()
    server.shut_down()
    shutil.copytree(data, backup, ignore=shutil.ignore_patterns("socket*", "binlog.*"))
    server.start()
    shop.start_copy("items")
    shop.apply("items", "delete from items where id = 1")
    shop.weir.stop()
    server.kill()
    shutil.rmtree(data)
    os.rename(backup, data)
    restart_with(shop, "--log-bin=other")
    shop.source("update items set n = n + 1;" * 3)
    shop.run()
    shop.stops("reset or restored", "on_gap")


@full_scenario
def a_renamed_binlog_is_a_gap_only_with_a_backlog(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.settle()
    restart_with(shop, "--log-bin=second", "--log-bin-index=binlog.index")
    shop.apply("items", "update items set n = 1")
    shop.weir.stop()
    shop.source("update items set n = 2")
    restart_with(shop, "--log-bin=third", "--log-bin-index=binlog.index")
    shop.run()
    shop.stops("renamed to third.000001", "on_gap")
    shop.capture = {"on_gap": "resnapshot"}
    shop.restart()
    shop.equal("items")


@full_scenario
@mysql_only
def a_renamed_binlog_hides_no_period_without_gtids(shop):
    shop.use_own_server()
    shop.source(ITEMS + "flush binary logs;" * 3)
    shop.start_copy("items")
    shop.weir.stop()
    for mode in ("OFF", "ON"):
        restart_with(shop, "--log-bin=next", "--log-bin-index=binlog.index", f"--gtid-mode={mode}")
        shop.source("update items set n = n + 1")
    shop.run()
    shop.stops("gtid_mode", "on_gap")


@scenario
def a_memory_table_is_emptied_and_then_converted(shop):
    server = shop.use_own_server()
    shop.source("create table hot(id int primary key) engine = memory; insert into hot values (1)")
    shop.start_copy("hot")
    shop.weir.stop()
    shop.source.close()
    server.kill()
    server.start()
    # After this query, MySQL does not log that the table is empty.
    shop.source("show table status; alter table hot engine = InnoDB; insert into hot values (2)")
    shop.run()
    shop.settle()
    shop.equal("hot")


@scenario
def only_a_crash_starts_the_repair_of_a_myisam_table(shop):
    server = shop.use_own_server("--myisam-recover-options=FORCE")
    shop.source("""create table m(id int primary key, n int) engine = MyISAM;
        insert into m values (1, 0), (2, 0); flush binary logs""")
    shop.start_copy("m")
    shop.source.close()
    server.shut_down()
    server.start()
    shop.apply("m", "flush binary logs; insert into m values (3, 0)")
    shop.restart()
    shop.settle()
    # A crash within a statement leaves such a change.
    shop.source("set sql_log_bin = 0; delete from m where id = 1; flush tables")
    shop.source.close()
    shop.weir.stop()
    server.kill()
    server.start()
    shop.run()
    shop.equal("m")
    assert len(shop.events("m", "t")) == 1


@scenario
def a_crash_starts_a_repair_if_innodb_flushes_lazily(shop):
    server = shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source("set global innodb_flush_log_at_trx_commit = 0")
    shop.restart()
    shop.settle()
    # The crash may undo a logged insert in the same way.
    shop.source("set sql_log_bin = 0; delete from items where id = 1; flush engine logs")
    shop.source.close()
    server.kill()
    server.start()
    shop.equal("items")


@scenario
def a_crash_hits_a_table_that_the_source_has_yet_to_see(shop):
    server = shop.use_own_server("--myisam-recover-options=FORCE")
    shop.start_copy()
    shop.weir.stop()
    shop.source("""create table m(id int primary key) engine = MyISAM;
        insert into m values (1), (2); set sql_log_bin = 0; delete from m where id = 1;
        flush tables""")
    shop.source.close()
    server.kill()
    server.start()
    shop.source("alter table m engine = InnoDB")
    shop.run()
    shop.settle()
    shop.equal("m")


@scenario
def the_search_for_a_crash_survives_a_large_event(shop):
    server = shop.use_own_server("--max-allowed-packet=1M")
    shop.source("create table m(id int primary key, s longblob) engine = MyISAM")
    shop.start_copy("m")
    shop.weir.stop()
    shop.source("""insert into m values (1, repeat('x', 700000)); update m set id = 2;
        update m set s = null; flush tables""")
    shop.source.close()
    server.kill()
    server.start()
    shop.run()
    shop.settle()
    shop.equal("m")


@full_scenario
def a_column_renamed_in_an_accepted_gap_is_read_again(shop):
    server = shop.use_own_server()
    shop.source(ITEMS + "create table other(id int primary key); insert into other values (1)")
    shop.start_copy("items", "other")
    shop.settle()
    shop.weir.stop()
    shop.source("alter table items rename column n to m")
    server.purge_binlogs()
    shop.capture = {"on_gap": "accept"}
    shop.run()
    shop.equal("items")
    shop.settle()
    assert shop.ids("other") == [1]


@full_scenario
@only_on("mariadb")
def a_repeated_gtid_neither_skips_nor_repeats_changes(shop):
    server = shop.use_own_server()
    shop.source(ITEMS + "set global gtid_strict_mode = 0")

    def insert(*rows):
        for number, key in rows:
            server.sql(f"""set gtid_domain_id = 5, gtid_seq_no = {number};
                insert into shop.items(id) values ({key})""")

    insert((8, 11), (7, 12), (8, 13))
    shop.source("delete from items where id > 10")
    shop.start_copy("items")
    insert((17, 14), (18, 15))
    shop.settle()
    shop.weir.stop()
    insert((16, 16), (17, 17), (18, 18))
    shop.source("flush binary logs")
    shop.run()
    shop.settle()
    assert shop.ids("items", "c") == [14, 15, 16, 17, 18]


@full_scenario
@only_on("mariadb")
def a_torn_end_of_a_binlog_file_is_no_gap(shop):
    shop.use_own_server("--binlog-checksum=NONE")
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source.close()
    shop.server.crash_within_an_event()
    shop.apply("items", "insert into items(id) values (4)")
    shop.weir.stop()
    shop.source("insert into items(id) values (5)")
    shop.source("xa start 'x'; insert into items(id) values (6); xa end 'x'; xa prepare 'x'")
    shop.source.close()
    shop.server.crash_within_an_event()
    shop.run()
    shop.settle()
    shop.restart()
    shop.source("xa commit 'x'")
    shop.settle()
    assert shop.ids("items") == [1, 2, 3, 4, 5, 6] and not shop.source_problems()


@full_scenario
@only_on("mariadb")
def a_file_that_was_cut_within_its_transactions_is_a_gap(shop):
    server = shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.settle()
    shop.weir.stop()
    shop.source("insert into items(id) values (4)")
    file, end = server.sql("show master status")[0][:2]
    shop.source("flush binary logs; insert into items(id) values (5)")
    os.truncate(f"{server.directory}/data/{file}", end - 5)
    shop.run()
    shop.stops("changes are missing")


@full_scenario
@only_on("mariadb")
def a_crash_without_sync_binlog_is_a_problem(shop):
    server = shop.use_own_server("--innodb-flush-log-at-trx-commit=1", "--sync-binlog=1")
    shop.source(ITEMS + "set global sync_binlog = 0")
    shop.start_copy("items")
    shop.source.close()
    server.shut_down()
    server.start()
    shop.settle()
    assert not shop.source_problems()
    shop.source("set global sync_binlog = 0")
    shop.restart()
    shop.settle()
    shop.weir.stop()
    file, end = server.sql("show master status")[0][:2]
    server.sql("insert into shop.items(id) values (4)")
    server.kill()
    os.truncate(f"{server.directory}/data/{file}", end)
    server.start()
    shop.run()
    shop.reports("sync_binlog was not 1")


@full_scenario
@only_on("mariadb")
def a_repeated_gtid_follows_a_file_that_ends_in_zeros(shop):
    server = shop.use_own_server("--skip-gtid-strict-mode")

    def insert(number, key):
        server.sql(f"""set gtid_domain_id = 5, gtid_seq_no = {number};
            insert into shop.items(id) values ({key})""")

    shop.source(ITEMS)
    shop.start_copy("items")
    shop.settle()
    shop.weir.stop()
    insert(8, 4)
    shop.source.close()
    server.crash_within_an_event(has_header=False)
    for number, key in (7, 5), (8, 6), (9, 7):
        insert(number, key)
    shop.run()
    shop.settle()
    assert shop.ids("items", "c") == [4, 5, 6, 7] and not shop.source_problems()


def prepare(shop, statement):
    session = shop.cleanup.enter_context(shop.source.connect())
    execute(session, f"xa start 'x'; {statement}; xa end 'x'; xa prepare 'x'")
    return session


@scenario
@only_on("mariadb")
def an_xid_is_used_again_after_an_unlogged_end(shop):
    server = shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    prepare(shop, "insert ignore into items(id) values (1)")
    shop.settle()
    shop.source.close()
    server.shut_down()
    server.start()
    for key, end in (5, "commit"), (6, "rollback"), (7, "commit"):
        execute(prepare(shop, f"insert into items(id) values ({key})"), f"xa {end} 'x'")
    shop.settle()
    assert shop.ids("items", "c") == [5, 7]


@scenario
def an_accepted_purge_of_a_prepare_keeps_the_later_changes(shop):
    server = shop.use_own_server(*([] if shop.server.is_mariadb else ["--gtid-mode=OFF"]))
    shop.source(ITEMS + "grant lock tables on *.* to weir")
    shop.start_copy("items")
    prepared = prepare(shop, "insert into items(id) values (9)")
    newest = shop.source("flush binary logs; show binary logs")[-1][0]
    shop.apply("items", "insert into items(id) values (4)")
    shop.weir.stop()
    server.disconnect("weir")
    shop.source("insert into items(id) values (5)")
    execute(prepared, "xa rollback 'x'")
    wait_for(lambda: shop.source(f"purge binary logs to '{newest}'; show binary logs")[0][0]
             == newest, 120, "the prepare is purged")
    shop.run()
    shop.stops("XA RECOVER")
    shop.capture = {"on_gap": "accept"}
    shop.restart()
    shop.streaming()
    shop.settle()
    assert shop.ids("items", "c") == [4, 5]


main()
