"""What the scenarios on the structure of a copy share."""
import re

EVENTS = """create table events(id int, day int, v text, primary key (id, day))
        partition by range (day);
    create table events_1 partition of events for values from (0) to (10);
    create table events_2 partition of events for values from (10) to (20);"""
ROWS = "insert into events select g, g, g from generate_series(1, 19) g;"
THIRD = "for values from (20) to (30);"
TREE = """select inhrelid::regclass::text, inhparent::regclass::text, pg_get_expr(relpartbound, oid)
    from pg_inherits join pg_class on oid = inhrelid where relkind in ('r', 'p')"""
TABLES = "select oid::regclass::text from pg_class where relkind in ('r', 'p') and " \
         "relnamespace::regnamespace::text !~ '^(pg_|information_schema$|weir$)'"


def follow(sync, *transactions):
    """After each transaction, the copy gets the source's tables, tree and rows."""
    for each in transactions:
        sync.source(each)
        sync.expect_same(TABLES)
        sync.expect_same(TREE)
        sync.equal(*(name for name, in sync.source(TABLES)))
        sync.streaming()


def stop_sink(sync):
    sync.weir.ask("PUT", "/connectors/copy/stop")
    sync.until(lambda: not sync.target("""select from pg_stat_activity
        where application_name = 'weir sink copy'"""), "the sink stops")


def in_one_backlog(sync, table, *transactions):
    """The last transaction writes `last` to the table."""
    stop_sink(sync)
    for each in transactions:
        sync.source(each)
    sync.captured(table, "last")
    sync.weir.ask("PUT", "/connectors/copy/resume")


def wait_for_problem(sync, pattern):
    return sync.until(lambda: re.search(pattern, sync.weir.page("/health")), pattern).string
