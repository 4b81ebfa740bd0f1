"""Goal: no setting or state of the server makes the source lose or reveal rows in silence.
Method: start a server with it, and read the source's problems."""
import contextlib
import os
import socket

import pymysql
from mysql_pipeline import ITEMS, main, only_on
from sync_pair import scenario


@scenario
@only_on("mariadb")  # MySQL fixes the setting when it creates its data directory.
def a_server_whose_files_ignore_case_is_refused(shop):
    server = shop.add_server()
    server.shut_down()
    # The server takes this for a file system that ignores case.
    os.mkdir(f"{server.directory}/data/{socket.gethostname().split('.')[0]}.LOWER-TEST")
    server.options.append("--lower-case-table-names=2")
    shop.use(server.start())
    shop.source.create()
    shop.run()
    shop.reports("lower_case_table_names is 2")


@scenario
@only_on("mariadb")
def an_exclusion_with_a_capital_outside_ascii_is_refused(shop):
    shop.use_own_server("--lower-case-table-names=1")
    shop.capture = {"tables": ["shop.*", "!shop.Ärzte*"]}
    shop.run()
    shop.reports("write !shop.ärzte*")


@scenario
def a_binlog_that_an_error_has_closed_is_a_lasting_problem(shop):
    options = [] if shop.server.is_mariadb else ["--binlog-error-action=IGNORE_ERROR"]
    server = shop.use_own_server(*options)
    shop.source(ITEMS)
    shop.start_copy("items")
    obstacle = f"{server.directory}/data/binlog.~rec~"  # written for each new file
    os.mkdir(obstacle)
    with contextlib.suppress(pymysql.MySQLError):
        shop.source("flush binary logs")
    shop.source("delete from items")
    shop.reports("has stopped writing its binlog")
    assert "GRANT" not in shop.source_problems()
    os.rmdir(obstacle)
    shop.source.close()
    server.shut_down()
    server.start()
    shop.settle()
    shop.reports("has not logged all of them")


@scenario
@only_on("mariadb")
def a_replica_must_log_what_its_triggers_write(shop):
    primary = shop.use_own_server()
    replica = shop.add_server("--slave-run-triggers-for-rbr=YES")
    shop.source(ITEMS + "create table audit(id int primary key)")
    replica.follow(primary)
    replica.catch_up(primary)
    replica.sql("""set sql_log_bin = 0; create trigger shop.audits after insert on shop.items
        for each row insert into shop.audit values (new.id)""")
    shop.capture = {"dsn": replica.dsn()}
    shop.run()
    shop.reports("SET GLOBAL slave_run_triggers_for_rbr = LOGGING")
    replica.sql("set global slave_run_triggers_for_rbr = LOGGING")
    shop.await_events("items", 3)
    shop.source("insert into items(id) values (4)")
    shop.settle()
    assert set(shop.ids("audit")) == {4} and not shop.source_problems(), shop.source_problems()
    replica.sql("set global slave_run_triggers_for_rbr = YES")
    shop.reports("SET GLOBAL slave_run_triggers_for_rbr = LOGGING")
    replica.sql("set global slave_run_triggers_for_rbr = NO")
    shop.reports("has not logged all of them")


@scenario
def a_misspelled_database_is_found_despite_skip_show(shop):
    shop.use_own_server("--skip-show-database")
    shop.capture = {"tables": ["*.*", "!privat.*"]}
    shop.run()
    shop.reports("the exclusion privat.* matches no table")


main()
