"""Goal: if grants or gtid_mode keep changes from the source, it catches up or reports that.
Method: change them on a server of its own, and compare the copy and /health with the server."""
import json

from cut_proxy import CutProxy
from mysql_pipeline import FAMILY, ITEMS, binlog_end, logs_cascades, main, mysql_only, only_on
from pipeline_process import weir
from sync_pair import EVOLVING, scenario

ONLY_MARKS = "revoke select on *.* from weir; grant select on shop.marks to weir;"


def set_gtid_modes(shop, *modes):
    for each in modes:
        shop.source(f"set global gtid_mode = {each}")


def restart_with_filters(shop, *filters):
    shop.source.close()
    shop.server.shut_down()
    shop.server.options = [f"--binlog-do-db={each}" for each in filters]
    shop.server.start()


def without_gtids(shop, statement):
    shop.settle()
    shop.weir.stop()
    set_gtid_modes(shop, "ON_PERMISSIVE", "OFF_PERMISSIVE", "OFF")
    shop.source(statement)
    set_gtid_modes(shop, "OFF_PERMISSIVE", "ON_PERMISSIVE", "ON")


@scenario
@mysql_only
def transactions_without_gtids_are_a_gap(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    for change in "do 1", "delete from items where id = 1":
        without_gtids(shop, change)
        shop.run()
    shop.stops("gtid_mode was not ON", "on_gap")
    shop.capture["on_gap"] = "resnapshot"
    shop.restart()
    shop.equal("items")
    without_gtids(shop, "create database other")
    shop.source("insert into items(id) values (7)")
    shop.capture["on_gap"] = "accept"
    shop.run()
    shop.equal("items")
    del shop.capture["on_gap"]
    shop.restart()
    shop.apply("items", "insert into items(id) values (8)")


@scenario
@mysql_only
def a_gap_without_gtids_outlasts_a_restart(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    set_gtid_modes(shop, "ON_PERMISSIVE", "OFF_PERMISSIVE")
    newest = shop.source("show binary logs")[-1][0]
    shop.until(lambda: newest in shop.weir.page("/connectors/shop/offsets"),
               "the position is in the file without GTIDs")
    shop.may_fail.add("shop")
    shop.source("delete from items where id = 1")
    shop.stops("on_gap")
    set_gtid_modes(shop, "ON_PERMISSIVE", "ON")
    shop.restart()
    shop.stops("gtid_mode was not ON")


@scenario
def a_table_is_read_once_the_user_may_see_it(shop):
    shop.use_own_server()
    shop.source(ITEMS + ONLY_MARKS)
    shop.start_copy()
    shop.settle()
    shop.source("grant select on *.* to weir")
    shop.equal("items")


@scenario
def a_database_is_read_once_the_user_may_see_it(shop):
    server = shop.use_own_server()
    shop.source(ONLY_MARKS + """grant select on shop.* to weir; create database crm;
        create table crm.people(id int primary key); insert into crm.people values (1)""")
    shop.capture = {"dsn": server.dsn(database="")}
    shop.start_copy()
    shop.settle()
    assert "may read only some tables" in shop.weir.log()
    shop.source("grant select on crm.* to weir")
    shop.expect("select id from crm.people", 1)


@scenario
def check_names_the_grant_if_no_table_is_visible(shop):
    server = shop.use_own_server()
    shop.source("revoke select on *.* from weir")
    shop.capture = {"dsn": server.dsn(database="")}
    assert "GRANT SELECT ON *.* TO" in str(shop.check(shop.text(), "--connect"))


@scenario
def a_table_that_returns_before_its_grant_is_read(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.capture = {"tables": ["marks"]}
    shop.restart()
    shop.source("update items set n = 0;" + ONLY_MARKS)
    shop.settle()
    shop.capture = {}
    shop.restart()
    shop.settle()
    shop.source("grant select on *.* to weir")
    shop.equal("items")


@scenario
def a_named_table_without_its_grant_is_a_problem(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source("drop table items")
    shop.capture = {"tables": ["marks"]}
    shop.settle()
    shop.restart()
    shop.source(ITEMS + "delete from items where id = 1;" + ONLY_MARKS)
    shop.settle()
    shop.capture = {"tables": ["marks", "items"]}
    shop.restart()
    shop.reports("may not read shop.items")
    shop.source("create table if not exists items(id int primary key, n int, s varchar(20))")
    if not shop.server.is_mariadb:  # MariaDB does not log the statement.
        shop.reports("cannot read table shop.items")
    shop.source("grant select on *.* to weir")
    shop.equal("items")
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@scenario
def cutover_refuses_if_a_pattern_may_match_hidden_tables(shop):
    def refuses(**capture):
        shop.capture = capture
        shop.restart()
        shop.settle()
        done = weir("cutover", "copy", "--file", shop.weir.file)
        return "may read only some tables" in done.stdout + done.stderr

    server = shop.use_own_server()
    shop.start_copy()
    if not server.is_mariadb:
        shop.source("set global partial_revokes = on; revoke select on crm.* from weir")
        assert refuses(dsn=server.dsn(database=""))
        shop.source("grant select on crm.* to weir; set global partial_revokes = off")
    shop.source(ONLY_MARKS)
    assert refuses(**{"table.include.list": r"shop\..*"})
    assert not refuses(**{"database.include.list": "shop", "table.include.list": r"^shop\.marks$"})
    shop.source("grant select on shop.* to weir")
    assert refuses(**{"database.include.list": "shop.*"})
    assert not refuses(**{"database.include.list": "shop", "table.include.list": "shop.*"})
    shop.source("grant select on `%op`.* to weir")
    assert not refuses(tables=["*op.*"])


@scenario
def a_child_with_grants_on_columns_is_a_problem(shop):
    shop.use_own_server()
    shop.source(FAMILY + ONLY_MARKS + """grant select on shop.parents to weir;
        grant select(id, parent) on shop.children to weir""")
    if shop.server.is_mariadb:
        shop.start_copy("children")
        shop.reports("may not read the foreign keys of shop.children")
    else:  # The user could not see an invisible column.
        shop.run()
        shop.reports("may not read shop.children", "GRANT SELECT")


@scenario
def an_invisible_column_needs_a_grant(shop):
    shop.use_own_server()
    shop.source(ITEMS + "alter table items add h int invisible;" + ONLY_MARKS +
                "grant select(id, n, s) on shop.items to weir")
    for grant in "usage", "show view":
        shop.source(f"grant {grant} on *.* to weir")
        code, text = shop.check(shop.text(), "--connect")
        assert code != 0 and "may not read shop.items" in text, text


@scenario
@only_on("8.4")
def each_database_needs_the_grant_to_lock(shop):
    shop.use_own_server("--gtid-mode=OFF")
    shop.source("""create database zone; create table zone.areas(id int primary key);
        grant lock tables on shop.* to weir""")
    shop.capture = {"tables": ["shop.*", "zone.*"]}
    assert "LOCK TABLES" in shop.check(shop.text(), "--connect")[1]


@scenario
def a_database_may_be_named_like_a_system_database(shop):
    shop.use_own_server()
    shop.source("""create database SYS; create table SYS.flags(id int primary key);
        insert into SYS.flags values (1)""")
    shop.capture = {"dsn": shop.server.dsn(database="")}
    shop.start_copy()
    shop.expect('select id from "SYS".flags', 1)


@scenario
def a_database_may_be_named_like_a_system_schema_of_postgres(shop):
    shop.use_own_server().sql("""create database pg_temp_1;
        create table pg_temp_1.t(id int primary key); insert into pg_temp_1.t values (1)""")
    shop.capture = {"tables": ["pg_temp_1.*"], "topic": "shop.shop.{table}"}
    shop.run()
    shop.await_events("t", 1)


@scenario
def a_parent_that_the_binlog_lacks_is_a_problem(shop):
    shop.use_own_server("--binlog-do-db=shop")
    shop.source("""create database crm; create table crm.people(id int primary key);
        create table notes(id int primary key,
            foreign key (id) references crm.people(id) on delete cascade)""")
    shop.start_copy("notes")
    if logs_cascades(shop):
        return
    shop.reports("hides crm.people")
    restart_with_filters(shop, "shop", "crm,hr")
    shop.reports("has had a change in crm", "hides crm.people")


@scenario
def a_child_that_the_user_may_no_longer_read_is_a_problem(shop):
    shop.use_own_server()
    shop.source(FAMILY)
    shop.start_copy("children")
    shop.source(ONLY_MARKS + "grant select on shop.parents to weir")
    shop.restart()
    if not logs_cascades(shop):
        shop.reports("may not read the foreign keys of shop.children")


@scenario
def verify_needs_all_columns(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source(ONLY_MARKS + "grant select(id, n) on shop.items to weir")
    done = weir("verify", "copy", "--file", shop.weir.file)
    assert done.returncode == 2 and "all of its columns" in done.stdout, done


@scenario
def a_grant_ends_the_problem_of_a_known_table(shop):
    shop.use_own_server()
    shop.source(ITEMS)
    shop.capture = {"tables": ["marks", "items"]}
    shop.start_copy("items")
    shop.source(ONLY_MARKS)
    shop.restart()
    shop.reports("may not read shop.items")
    shop.source("grant select on *.* to weir")
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@scenario
def a_hidden_database_counts_without_a_table(shop):
    shop.use_own_server("--binlog-do-db=shop")
    shop.capture = {"tables": ["shop.*", "crm.*"]}
    status, output = shop.check(shop.text(), "--connect")
    assert status and "lacks the database crm" in output, output
    shop.capture = {"tables": ["shop.*", "c*.*"]}
    shop.start_copy("marks")
    shop.source("create database crm; use crm; create table people(id int primary key)")
    shop.reports("lacks the database crm")


@scenario
def patterns_match_a_database_with_a_dot(shop):
    shop.use_own_server()
    shop.source("""create database `shop.v2`; create table `shop.v2`.plain(id int primary key);
        create table `shop.v2`.secrets(id int)""")
    shop.capture = {"dsn": shop.server.dsn(database="shop.v2")}
    assert "shop.v2.secrets has no key" in shop.check(shop.text(), "--connect")[1]
    shop.capture["tables"] = ["!shop.v2.secrets", "!plian"]
    output = shop.check(shop.text(), "--connect")[1]
    assert "secrets" not in output and "exclusion shop.v2.plian matches no table" in output, output


@scenario
def cascades_of_a_table_that_is_granted_later_are_followed(shop):
    shop.use_own_server()
    shop.source(FAMILY + ONLY_MARKS + "grant select on shop.parents to weir")
    shop.capture = {"on_cascade": "reread"}
    shop.start_copy("parents")
    shop.source("insert into children values (5, 3)")
    shop.reports("children")
    shop.source("delete from parents where id = 3")
    shop.settle()
    shop.source("grant select on shop.children to weir")
    shop.equal("children")
    shop.apply("children", "delete from parents where id = 1")
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@scenario
def the_grant_of_a_parent_without_keys_needs_no_repair(shop):
    shop.use_own_server()
    shop.source(FAMILY + ONLY_MARKS + "grant select on shop.children to weir")
    shop.capture = {"tables": ["children", "marks"]}
    shop.start_copy("children")
    shop.source("grant select on shop.parents to weir")
    shop.restart()
    shop.apply("children", "insert into children values (5, 3)")
    assert shop.ids("children") == [1, 2, 3, 4, 5] and not shop.source_problems()


def start_with_hidden_children(shop):
    shop.use_own_server()
    shop.source(FAMILY + ONLY_MARKS + """create table toys(id int primary key, child int,
            constraint owns foreign key (child) references children(id) on delete cascade);
        insert into toys values (1, 1), (2, 4); grant select on shop.toys to weir""")
    shop.capture = {"tables": ["toys", "marks"]}
    shop.start_copy("toys")
    shop.source("delete from parents where id = 1")


@scenario
def cascades_through_a_hidden_table_outlast_their_key(shop):
    start_with_hidden_children(shop)
    shop.apply("toys", "alter table toys drop foreign key owns")
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@scenario
def cascades_outlast_the_key_of_the_hidden_table(shop):
    start_with_hidden_children(shop)
    shop.apply("toys", "alter table children drop foreign key belongs")


@scenario
def chained_transactions_leave_no_lock(shop):
    shop.use_own_server("--completion-type=CHAIN")
    shop.source(ITEMS + "set lock_wait_timeout = 20")
    shop.start_copy("items")
    for each in "ab":
        shop.apply("items", f"alter table items add {each} int default 1")


@scenario
@mysql_only
def check_warns_of_partial_json_updates(shop):
    shop.use_own_server("--binlog-row-value-options=PARTIAL_JSON")
    status, output = shop.check(shop.text(), "--connect")
    remedy = "SET PERSIST binlog_row_value_options = '';"
    assert not status and remedy in output, output
    shop.source(remedy)
    assert "binlog_row_value_options" not in shop.check(shop.text(), "--connect")[1]


@scenario
def a_list_in_one_binlog_filter_is_a_problem(shop):
    shop.use_own_server("--binlog-do-db=shop")
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.apply("items", "update items set n = 0")
    restart_with_filters(shop, "shop,crm")
    status, output = shop.check(shop.text(), "--connect")
    assert status == 0 and "in one option" in output, output
    shop.reports("binlog_do_db is shop,crm", "in one option")
    shop.source("delete from items where id = 1")
    restart_with_filters(shop, "shop")
    shop.settle()
    shop.reports("may lack changes of shop")


@scenario
def a_change_shows_that_several_binlog_filters_work(shop):
    shop.use_own_server("--binlog-do-db=shop", "--binlog-do-db=crm")
    shop.source(ITEMS)
    shop.run()
    for _ in range(2):
        shop.reports("has had a change in shop")
        shop.settle()
        shop.until(lambda: not shop.source_problems(), "a change has ended the problem")
        shop.weir.stop()
        restart_with_filters(shop, "shop", "crm")
        shop.run()


@scenario
def a_misspelled_table_is_a_problem_until_it_exists(shop):
    shop.source(ITEMS)
    shop.capture = {"tables": ["items", "marks", "shop.odrers", "shop.later_*"]}
    shop.start_copy("items")
    shop.reports("shop.odrers matches no table")
    assert "later" not in shop.source_problems()
    shop.source("create table odrers(id int primary key)")
    shop.until(lambda: not shop.source_problems(), "the problem has ended")
    # The position keeps a dropped table only if its topic has records.
    shop.apply("odrers", "insert into odrers values (1)")
    shop.source("drop table odrers")
    shop.settle()
    shop.restart()
    shop.settle()
    assert not shop.source_problems()


@scenario
def a_misspelled_database_is_a_problem_until_it_has_a_table(shop):
    shop.source(ITEMS + "drop database if exists shpo; create database if not exists vacant")
    shop.capture = {"tables": ["shop.*", "shpo.*", "vacant.*"]}
    shop.start_copy("items")
    shop.reports("shpo.* matches no table")
    assert "vacant" not in shop.source_problems()
    shop.source("create database shpo; create table shpo.t(id int primary key)")
    shop.until(lambda: not shop.source_problems(), "the problem has ended")
    shop.source("drop database shpo; drop database vacant")


@scenario
def a_misspelled_exclusion_is_a_problem_until_it_matches(shop):
    shop.source(ITEMS + "create view recent as select 1")
    shop.capture = {"tables": ["shop.*", "!shop.secrest", "!shop.load_*", "!shop.recent"]}
    shop.start_copy("items")
    shop.reports("the exclusion shop.secrest matches no table")
    assert "load_" not in shop.source_problems() and "recent" not in shop.source_problems()
    shop.source("create table secrest(id int primary key)")
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@scenario
def other_exclusions_without_an_effect_are_problems(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    for option, value, text in (("tables", ["!shpo.sec*"], "shpo.sec*"),
                                ("table.exclude.list", "secrets", "secrets"),
                                ("table.exclude.list", "shpo.*", "shpo.*"),
                                ("table.exclude.list", r"^shop\.secerts$", r"^shop\.secerts$"),
                                ("tables", ["!shop.shop.items"], "shop.shop.items"),
                                ("tables", ["!shop.items "], "shop.items ")):
        shop.capture = {option: value}
        shop.restart()
        shop.reports(f"the exclusion {text} matches no table")


@scenario
def the_rename_of_an_excluded_table_is_a_problem(shop):
    shop.source(ITEMS + "create table secrets like items; create table load_items like items")
    shop.capture = {"tables": ["shop.*", "!shop.secrets", "!shop.load_*"]}
    shop.start_copy("items")
    shop.apply("items", """rename table items to load_gone, load_items to items;
        create table _no_secrets_del like items; rename table _no_secrets_del to earlier""")
    shop.settle()
    assert not shop.source_problems()
    shop.source("rename table secrets to secrets_kept")
    shop.reports("the excluded table shop.secrets was renamed to shop.secrets_kept")
    shop.weir.stop()
    shop.source("rename table load_gone to _secrets_1_del; rename table _secrets_1_del to backup")
    shop.run()
    shop.reports("the excluded table shop._secrets_1_del was renamed to shop.backup")


@scenario
@only_on("mariadb")
def a_database_in_another_case_is_a_problem(shop):
    shop.use_own_server("--lower-case-table-names=1")
    shop.source(ITEMS + "create database Billing; create table Billing.t(id int primary key)")
    shop.capture = {"tables": ["shop.*", "Billing.*"]}
    shop.start_copy("items")
    shop.reports("Billing.* matches no table")


@scenario
def the_archives_of_excluded_tables_are_recognized(shop):
    originals = "2fa", "s" * 40
    shop.source(ITEMS + "".join(f"create table {each} like items;" for each in originals))
    shop.capture = {"tables": ["shop.*", *(f"!shop.{each}" for each in originals)]}
    shop.start_copy("items")
    for number, each in enumerate(originals):
        archive = f"lhma_2027_01_06_10_20_30_123_{each}"[:64]
        shop.source(f"rename table {each} to {archive}; rename table {archive} to kept{number}")
        shop.reports(f"the excluded table shop.{archive} was renamed")


@scenario
def a_hidden_table_is_read_despite_create_if_not_exists(shop):
    shop.use_own_server()
    shop.source(ITEMS + ONLY_MARKS)
    shop.capture = {"tables": ["shop.*"]}
    shop.start_copy()
    shop.source("create table if not exists items(id int primary key, n int, s varchar(20))")
    if not shop.server.is_mariadb:  # MariaDB does not log the statement.
        shop.reports("cannot read table shop.items")
    shop.source("grant select on *.* to weir")
    shop.equal("items")


@scenario
def a_fresh_grant_is_followed_despite_create_if_not_exists(shop):
    shop.use_own_server()
    shop.source(ITEMS + ONLY_MARKS)
    shop.capture = {"tables": ["shop.*"]}
    shop.start_copy()
    shop.source("""grant select on shop.* to weir;
        create table if not exists items(id int primary key, n int, s varchar(20))""")
    shop.equal("items")


@scenario
def a_fresh_grant_is_followed_under_a_pattern(shop):
    server = shop.use_own_server()
    shop.source(ITEMS + ONLY_MARKS)
    shop.capture = {"dsn": server.dsn(database="")}
    shop.start_copy()
    shop.source("""grant select on shop.* to weir;
        create table if not exists items(id int primary key, n int, s varchar(20))""")
    shop.equal("items")


@scenario
def a_new_table_under_a_pattern_grant_needs_no_read(shop):
    server = shop.use_own_server()
    shop.source("revoke select on *.* from weir; grant select on `sho%`.* to weir")
    shop.capture = {"dsn": server.dsn(database=""), "snapshot.repair": False}
    shop.start_copy()
    shop.source("""create database shop2; create table if not exists shop2.t(id int primary key);
        insert into shop2.t values (1)""")
    shop.settle()
    assert not shop.source_problems(), shop.source_problems()


@scenario
def a_source_that_may_read_no_table_waits(shop):
    shop.use_own_server()
    shop.source(ITEMS + "revoke select on *.* from weir")
    shop.capture = {"dsn": shop.server.dsn(database="")}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.reports("may not read *.*", "GRANT SELECT")
    shop.source("grant select on shop.* to weir")
    shop.equal("items")


@scenario
def a_database_before_a_wildcard_must_exist_but_may_be_empty(shop):
    shop.use_own_server()
    shop.source("create database fresh; revoke select on *.* from weir;"
                "grant select on fresh.* to weir; grant select on `crn%`.* to weir")
    shop.capture = {"dsn": shop.server.dsn(database=""), "table.include.list": "fresh.*,crn.*"}
    shop.run()
    shop.reports("crn.* matches no table")
    shop.until(lambda: "streaming from" in shop.weir.log(), "the source has a position")
    assert "fresh" not in shop.source_problems()


@scenario
def a_takeover_waits_while_grants_hide_tables(shop):
    shop.use_own_server()
    shop.source(ITEMS + ONLY_MARKS)
    shop.capture = {"format": "debezium", "start_offsets": json.dumps(binlog_end(shop))}
    shop.run()
    shop.reports("may read only some tables of shop", "on_difference")
    shop.source("delete from items where id = 1; grant select on shop.* to weir")
    shop.await_events("items", 1)
    assert [each["before"]["id"] for each in shop.events("items", "d")] == [1]
    assert not shop.events("items", "r")


@scenario
def a_gap_before_a_takeover_starts_a_snapshot(shop):
    server = shop.use_own_server()
    shop.source(ITEMS + ONLY_MARKS)
    shop.capture = {"format": "debezium", "start_offsets": json.dumps(binlog_end(shop)),
                    "snapshot.mode": "when_needed"}
    shop.run()
    shop.reports("may read only some tables of shop")
    shop.source("delete from items where id = 1; insert into items(id) values (9)")
    server.purge_binlogs()
    shop.source("grant select on shop.* to weir")
    shop.await_events("items", 3)
    assert shop.ids("items", "r") == [2, 3, 9]
    shop.reports("shop.items", "may keep deleted rows")


def connect_by_proxy(shop):
    """Returns a function after which the source's next probe of its grants meets a new grant."""
    def grant_before_probe(request):
        if b"`weir probe` LIMIT 0" in request:
            proxy.on_request = lambda _: None
            server.sql("grant select on shop.* to weir")

    server = shop.use_own_server()
    shop.source(ITEMS + ONLY_MARKS)
    proxy = CutProxy(server.port)
    shop.cleanup.callback(proxy.close)
    dsn = server.dsn(database="").replace(f":{server.port}", f":{proxy.port}")
    shop.capture = {"dsn": dsn + "?ssl-mode=disabled", "tables": ["shop.*"]}
    return lambda: setattr(proxy, "on_request", grant_before_probe)


@scenario
def a_grant_is_followed_while_the_source_connects(shop):
    grant_at_probe = connect_by_proxy(shop)
    grant_at_probe()
    shop.start_copy("items")


@scenario
@mysql_only
def a_grant_is_followed_while_the_source_reads_a_create(shop):
    grant_at_probe = connect_by_proxy(shop)
    shop.start_copy()
    grant_at_probe()
    shop.source("create table if not exists items(id int primary key, n int, s varchar(20))")
    shop.equal("items")


@scenario
def a_named_table_is_read_after_a_fresh_grant(shop):
    shop.use_own_server()
    shop.source(ITEMS + ONLY_MARKS)
    shop.capture = {"tables": ["marks"]}
    shop.start_copy()
    shop.capture = {"tables": ["marks", "items"]}
    shop.restart()
    shop.reports("may not read shop.items")
    shop.source("""grant select on shop.* to weir;
        create table if not exists items(id int primary key, n int, s varchar(20))""")
    shop.equal("items")


main()
