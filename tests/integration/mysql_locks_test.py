"""Goal: the rows that MySQL logs wrongly under LOCK TABLES are read again or reported.
Method: let statements fail in such transactions, and compare the copy with the server."""
import contextlib

import pymysql
from mysql_pipeline import main, mysql_only, only_on
from sync_pair import scenario

WITHOUT_GTIDS = "--gtid-mode=OFF", "--enforce-gtid-consistency=OFF"
TABLES = """create table parents(id int primary key); insert into parents values (1);
    create table children(id int primary key, parent int,
        foreign key (parent) references parents(id));
    create table log(id int); create table audited(id int primary key);
    create trigger audit after insert on audited for each row insert into log values (new.id)"""


def run_locked(shop, tables, *statements):
    """Commits the statements that succeed."""
    shop.source(f"set autocommit = 0; lock tables {tables}")
    for each in statements:
        with contextlib.suppress(pymysql.IntegrityError):
            shop.source(each)
    shop.source("commit; unlock tables; set autocommit = 1")


def add_children(*ids):
    return "insert into children values " + ", ".join(f"({each}, 1)" for each in ids)


@scenario
def rows_around_a_failed_statement_reach_the_copy(shop):
    shop.source(TABLES)
    shop.start_copy("parents", "children", "audited", "log")
    run_locked(shop, "children write", add_children(1), add_children(1))
    shop.equal("children")
    # The binlog keeps the first rows of a large statement that fails.
    run_locked(shop, "children write", add_children(2), add_children(*range(3, 1500), 1))
    shop.equal("children")
    run_locked(shop, "children write", "delete from children where id = 1", add_children(2))
    shop.equal("children")
    run_locked(shop, "audited write", *(f"insert into audited values ({id})" for id in (1, 1, 2)))
    shop.equal("audited", "log")
    assert not shop.source_problems()


@scenario
def locked_statements_that_succeed_need_no_read(shop):
    shop.source(TABLES)
    shop.start_copy("parents", "children", "audited")
    run_locked(shop, "children write, audited write", add_children(1), "savepoint s",
               add_children(2), "rollback to s", "insert into audited values (1)")
    shop.equal("children", "audited", "log")
    assert not shop.events("children", "t") and not shop.source_problems()


@scenario
@mysql_only
def lost_rows_between_repeated_maps_are_a_problem(shop):
    shop.use_own_server()
    shop.source(TABLES)
    shop.start_copy("parents", "children")
    opens_twice = "insert into parents select max(id) + 1 from parents for update"
    shop.apply("parents", opens_twice)
    assert not shop.source_problems()
    for first, on_locked_write in (10, "warn"), (20, "warn"), (30, "ignore"):
        shop.capture = {"on_difference": "accept"}
        shop.restart()
        shop.settle()
        shop.capture = {"on_locked_write": on_locked_write}
        shop.restart()
        shop.settle()
        assert not shop.source_problems()
        run_locked(shop, "parents write",
                   *(f"insert into parents values ({id})" for id in (first, first, first + 1)))
        if on_locked_write == "warn":
            shop.reports("may have wrong changes of table shop.parents", "on_locked_write")
    shop.settle()
    assert not shop.source_problems()


@scenario
@only_on("8.0", "8.4")
def without_gtids_a_statement_without_an_end_is_only_reported(shop):
    shop.use_own_server(*WITHOUT_GTIDS)
    shop.source(TABLES + """; grant lock tables on *.* to weir; alter table log engine = MyISAM;
        create trigger touch after update on audited for each row insert into log values (0)""")
    shop.start_copy("parents", "children", "audited")
    shop.apply("audited log",
               "begin; insert into audited values (1); update audited set id = id; commit")
    assert not shop.events("audited", "t")
    run_locked(shop, "children write", add_children(1), add_children(1))
    shop.reports("may have wrong changes of table shop.children")


@scenario
@mysql_only
def rows_without_a_table_map_are_a_gap(shop):
    shop.use_own_server(*WITHOUT_GTIDS)
    shop.source(TABLES + """; grant lock tables on *.* to weir;
        create table notes(id int primary key) engine = MyISAM""")
    shop.start_copy("parents")
    run_locked(shop, "children write, notes write", add_children(1), "insert into notes values (1)")
    shop.stops("without a table map", "on_gap")
    shop.capture = {"on_gap": "resnapshot"}
    shop.restart()
    shop.equal("children", "notes")


main()
