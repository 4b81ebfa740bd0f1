"""Goal: after a takeover, DDL on tables that the source has never seen is followed or reported.
Method: start the source at an offset before a backlog of statements, and read its topics."""
import json

from mysql_pipeline import ITEMS, binlog_end, main, mysql_only, only_on, take_over
from mysql_server import execute
from sync_pair import scenario

TAKEN_TABLES = ITEMS + """create table log(n int); insert into log values (1);
    create table pairs(a int not null, b int not null, unique u(a));
    create table parts(a int, b int, primary key(a, b));
    create table ids(a int primary key, b int)"""


@scenario
def a_takeover_reads_a_column_that_its_backlog_replaces(shop):
    take_over(shop, TAKEN_TABLES, """alter table items drop s; alter table items add s text;
        alter table log add note text; create unique index by_n on items(n)""")
    shop.await_events("items", 3)
    assert [each["after"]["s"] for each in shop.events("items", "r")] == [None] * 3
    if shop.server.is_mariadb:
        assert not shop.source_problems()
    else:
        shop.reports("shop.items may have another key")
        assert "shop.log" not in shop.source_problems()


@scenario
def a_takeover_reports_a_dropped_key_column(shop):
    table = "ids" if shop.server.is_mariadb else "parts"
    take_over(shop, TAKEN_TABLES, f"alter table {table} drop a")
    shop.reports(f"shop.{table} may have another key")


@scenario
def a_takeover_reports_each_loss_of_a_unique_key(shop):
    tables = ";".join(f"create table {each}(a int not null, b int not null, unique u(a), unique(b))"
                      for each in ("dropped", "nullable", "swapped"))
    take_over(shop, tables, """alter table dropped drop constraint u;
        alter table nullable modify a int null;
        create table _swapped_gho like swapped; alter table _swapped_gho drop index u;
        rename table swapped to _swapped_del, _swapped_gho to swapped""")
    shop.reports("shop.dropped may have", "shop.nullable may have another key",
                 "shop.swapped was altered by an online")


@scenario
def a_takeover_reports_a_converted_key(shop):
    take_over(shop, "create table texts(s varchar(9) primary key)",
              "alter table texts convert to character set binary")
    shop.reports("shop.texts may have another key")


@scenario
def a_takeover_distrusts_a_primary_key_that_comes_later(shop):
    changes = {"added": "add primary key(b)", "modified": "modify b int not null primary key"}
    tables = ";".join(f"create table {each}(a int not null, b int not null, unique u(a), unique(b))"
                      for each in changes)
    take_over(shop, tables, ";".join(
        f"alter table {table} drop index u; insert into {table} values (1, 1);"
        f"alter table {table} {change}" for table, change in changes.items()))
    shop.reports("shop.added was altered", "shop.modified was altered")


@scenario
def a_takeover_follows_tables_that_its_backlog_drops(shop):
    take_over(shop, TAKEN_TABLES, """insert into log values (2), (3); drop table log, items;
        rename table ids to renamed""")
    assert [each["after"]["n"] for each in shop.events("log", "c")] == [2, 3]
    assert not shop.source_problems(), shop.source_problems()
    shop.source("""drop table if exists items; create table items(id int primary key);
        create table ids(id int primary key)""")
    shop.reports("shop.items was replaced", "shop.ids was replaced")


@scenario
def a_takeover_reports_the_loss_of_a_chosen_key(shop):
    take_over(shop, "create table t(id int primary key, code int not null unique)",
              "alter table t rename column code to sku", {"message.key.columns": "shop.t:code"})
    shop.reports("shop.t may have another key")


@scenario
def a_takeover_reports_a_dropped_table_in_a_shared_topic(shop):
    take_over(shop, "create table `a b`(id int primary key); create table a_b like `a b`",
              "drop table `a b`")
    shop.reports("shop.a_b has a topic with rows of shop.a b")


@scenario
@mysql_only  # MariaDB allows no such key.
def a_takeover_reports_new_values_in_a_generated_key(shop):
    take_over(shop, "create table t(a decimal(5, 2), k int as (a * 100) stored primary key)",
              "alter table t modify a decimal(5, 1)")
    shop.reports("shop.t may have another key")


@scenario
@mysql_only
def a_takeover_reports_a_rebuilt_generated_key(shop):
    take_over(shop, """create table t(id int, ts timestamp, d date as (date(ts)) stored,
        primary key(id, d))""", "optimize table t")
    shop.reports("shop.t was rebuilt", "keeps the earlier rows")


@scenario
def a_mask_follows_from_a_table_that_a_takeover_never_lists(shop):
    take_over(shop, ITEMS, """create table backup like items;
        create table if not exists spare like items;
        insert into backup select * from items where id = 1; insert into spare select * from backup;
        create table copied select * from items; alter table items rename column s to t;
        rename table items to goods""", {"columns.mask": ["shop.items.s"]})
    shop.await_events("goods", 3)
    for table, column in ("backup", "s"), ("spare", "s"), ("goods", "t"):
        assert {each["after"][column] for each in shop.events(table)} <= {"****", None}, table
    assert shop.events("backup") and shop.events("spare")
    shop.reports("shop.copied was created by a query")


@scenario
def a_takeover_reports_a_query_after_a_use_of_the_mask(shop):
    take_over(shop, ITEMS, """create table backup like items; insert into backup values (1, 1, 'a');
        drop table backup; create table copied select * from items; rename table items to goods""",
              {"columns.mask": ["shop.items.s"]})
    shop.reports("shop.copied was created by a query")


@scenario
def a_takeover_remembers_a_table_that_is_swapped_and_dropped(shop):
    take_over(shop, ITEMS + "create table successor like items",
              "rename table items to retired, successor to items; drop table items")
    shop.source("create table items(id int primary key)")
    shop.reports("shop.items was replaced")


@scenario
def a_takeover_remembers_a_table_despite_create_if_not_exists(shop):
    take_over(shop, ITEMS, "create table if not exists items(id int); drop table items")
    shop.source("create table items(id int primary key)")
    shop.reports("shop.items was replaced")


@scenario
def a_takeover_delivers_all_changes_of_a_table_that_is_gone(shop):
    shop.use_own_server("--binlog-ignore-db=scratch")
    take_over(shop, TAKEN_TABLES, "truncate log; insert into log values (9); drop table log",
              {"skipped.operations": "none"})
    assert [each["op"] for each in shop.events("log")] == ["t", "c"]


@scenario
def a_takeover_with_limited_grants_delivers_a_table_that_is_gone(shop):
    shop.use_own_server()
    shop.source("revoke select on *.* from weir; grant select on shop.* to weir")
    take_over(shop, TAKEN_TABLES, "insert into log values (9); drop table log",
              {"table.include.list": "shop.*", "on_difference": "accept"})
    assert [each["after"]["n"] for each in shop.events("log")] == [9]


@scenario
def a_takeover_reports_a_rotation_but_no_temporary_name(shop):
    rotate = """; create procedure rotate() begin drop table if exists archive;
        rename table items to archive; create table items like archive; end"""
    take_over(shop, TAKEN_TABLES + rotate, "call rotate(); rename table ids to tmp, tmp to ids")
    shop.source("create table tmp(id int primary key)")
    shop.settle()
    shop.reports("shop.items was replaced")
    assert "shop.tmp" not in shop.source_problems()


@scenario
def a_takeover_reports_new_keys_and_repeated_rows(shop):
    take_over(shop, TAKEN_TABLES, """alter table items drop primary key, add primary key(n);
        alter table log add m int default 5; alter table pairs drop index u, add unique u(a, b)""")
    shop.reports("shop.items may have another key", "shop.log was altered",
                 "shop.pairs may have another key")


@scenario
def a_takeover_masks_a_copy_of_a_table_outside_the_capture(shop):
    take_over(shop, ITEMS, """create table stage like items; insert into stage select * from items;
        alter table stage rename column s to t""",
              {"columns.mask": ["shop.items.s"], "tables": ["shop.*", "!shop.stage"]})
    shop.reports("renames or copies table shop.items")
    shop.source("create table copied select * from stage where id = 1")
    shop.settle()
    assert [each["after"]["t"] for each in shop.events("copied", "c")] == ["****"]


@scenario
def a_takeover_reports_a_query_although_its_rule_is_in_use(shop):
    take_over(shop, """create table users(id int primary key, email text);
        create table users_2020(id int primary key, mail text);
        insert into users_2020 values (1, 'private')""", """insert into users values (1, 'x');
        create table copied select * from users_2020; drop table users_2020""",
              {"columns.mask": ["shop.user*.*mail"]})
    shop.reports("shop.copied was created by a query")


@scenario
def a_takeover_reports_clear_values_under_a_former_name(shop):
    take_over(shop, ITEMS, "rename table items to goods", {"columns.mask": ["shop.goods.s"]})
    shop.reports("renames or copies table shop.items", "check the column rules")


@scenario
def a_takeover_reports_a_new_key_of_a_table_that_is_gone(shop):
    take_over(shop, "create table t(a int primary key, b int); insert into t values (1, 5)", """
        alter table t drop primary key, add primary key(b); update t set a = 2; drop table t""")
    shop.reports("requires a read of table shop.t")


@scenario
def a_takeover_reports_a_dropped_database_that_it_captures(shop):
    take_over(shop, "create database stock; create database scratch; create table stock.t(n int)",
              "drop database stock; drop database scratch", {"tables": ["shop.*", "stock.*"]})
    shop.reports("the drop of database stock")
    assert "scratch" not in shop.source_problems()


@scenario
def a_takeover_reports_keys_that_debezium_writes_differently(shop):
    take_over(shop, """create table fine(at timestamp(3) not null primary key);
        create table whole(at timestamp not null primary key, ratio float);
        create table reals(ratio float primary key)""", "do 0")
    shop.reports("column at of table shop.fine is in the key", "column ratio of table shop.reals")
    assert "shop.whole" not in shop.source_problems()


def take_over_within(shop, transaction, rows_event, options=None, members=None):
    """Starts the source as if Debezium had delivered the first row of this Write_rows event."""
    offsets = binlog_end(shop)
    offset = offsets[0]["offset"]
    shop.source(transaction)
    shown = shop.source(f"show binlog events in '{offset['file']}' from {offset['pos']}")
    events = [(at, kind, text) for _, at, kind, _, _, text in shown if kind != "Annotate_rows"]
    last = [at for at, each in enumerate(events) if each[1].startswith("Write_rows")][rows_event]
    first = max(at for at in range(last) if events[at][2].startswith(("BEGIN", "XA START")))
    offset |= {"pos": events[first][0], "event": last - first, "row": 1} | (members or {})
    shop.capture = {"format": "debezium", "start_offsets": json.dumps(offsets), **(options or {})}
    shop.run()


@scenario
@only_on("mariadb")  # With GTIDs, MySQL refuses such a transaction.
def a_takeover_after_undone_rows_delivers_the_rest(shop):
    shop.source("create table t(id int primary key); create table m(id int) engine = myisam")
    take_over_within(shop, """begin; insert into t values (0); savepoint s;
        insert into t values (1); insert into m values (1); rollback to s;
        insert into t values (2); insert into t values (3); commit""", -2)
    shop.settle()
    assert shop.ids("t") == [3] and not shop.source_problems()


@scenario
def a_takeover_at_an_excluded_table_delivers_the_next_row(shop):
    shop.source("""create table t(id int primary key); create table audit like t;
        create trigger audits after insert on t for each row insert into audit values (new.id)""")
    take_over_within(shop, "insert into t values (1), (2)", 1, {"tables": ["*", "!audit"]})
    shop.settle()
    assert shop.ids("t") == [2]


@scenario
@only_on("mariadb")  # On MySQL, Debezium's offset is the end of the row event.
def a_takeover_within_an_xa_transaction_names_the_cause(shop):
    shop.source("create table t(id int primary key)")
    take_over_within(shop, """xa start 'x'; insert into t values (1); xa end 'x'; xa prepare 'x';
        xa commit 'x'""", 0)
    shop.stops("within an XA transaction")


@scenario
@mysql_only
def a_takeover_keeps_the_id_of_an_interrupted_transaction(shop):
    shop.source("create table t(id int primary key)")
    gtid = "11111111-1111-1111-1111-111111111111:7"
    take_over_within(shop, "insert into t values (1), (2)", 0,
                     {"provide.transaction.metadata": True}, {"transaction_id": gtid})
    shop.settle()
    assert [(each["source"]["gtid"], each["transaction"]["id"]) for each in shop.events("t")] == [
        (gtid, gtid)]


@scenario
def a_takeover_reports_the_rollback_of_delivered_rows(shop):
    shop.source(ITEMS)
    with shop.source.connect() as session:
        execute(session, """xa start 'x'; insert into items(id) values (4); xa end 'x';
            xa prepare 'x'""")
        take_over(shop, "do 0", "do 0")
        assert not shop.source_problems()
        execute(session, "xa rollback 'x'")
    shop.reports("a rollback has undone changes")


@scenario
@only_on("mariadb")  # MySQL does not log these transactions.
def a_takeover_reports_a_whole_rollback(shop):
    shop.source("create table t(id int primary key)")
    take_over_within(shop, """begin; insert into t values (1), (2);
        create temporary table scratch(n int); rollback""", 0)
    shop.reports("a rollback has undone changes")


@scenario
@only_on("mariadb")
def a_takeover_reports_a_rollback_to_a_savepoint(shop):
    shop.source("create table t(id int primary key); create table m(id int) engine = myisam")
    take_over_within(shop, """begin; insert into t values (0); savepoint s;
        insert into t values (1); insert into m values (1); rollback to s; commit""", -1)
    shop.reports("a rollback has undone changes")


@scenario
@mysql_only
def a_takeover_ignores_the_id_of_an_earlier_transaction(shop):
    shop.source("create table t(id int primary key)")
    stale = {"transaction_id": "11111111-1111-1111-1111-111111111111:7"}
    take_over_within(shop, "insert into t values (1), (2)", 0, {}, stale)
    shop.settle()
    assert [each["source"]["gtid"] for each in shop.events("t")] == [None]


@scenario
@mysql_only
def a_takeover_ignores_an_id_among_the_offsets_gtids(shop):
    shop.source("create table t(id int primary key)")
    uuid, gtids, server_id = shop.source("select @@server_uuid, @@gtid_executed, @@server_id")[0]
    stale = {"transaction_id": f"{uuid}:1", "gtids": gtids, "server_id": server_id}
    take_over_within(shop, "insert into t values (1), (2)", 0,
                     {"provide.transaction.metadata": True}, stale)
    shop.settle()
    assert [each["source"]["gtid"] for each in shop.events("t")] == [None]


@scenario
@only_on("mariadb")
def a_takeover_accepts_an_offset_that_stays_at_ddl(shop):
    shop.source(ITEMS)
    offsets = binlog_end(shop)
    offsets[0]["offset"]["event"] = 1
    shop.source("create index by_n on items(n); insert into items(id) values (4)")
    shop.capture = {"format": "debezium", "start_offsets": json.dumps(offsets)}
    shop.run()
    shop.settle()
    assert shop.ids("items") == [4]


main()
