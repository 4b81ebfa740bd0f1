"""Goal: each cascade is reported or read again, even if the catalog no longer shows its key.
Method: change keys and parents, also while Weir is stopped, and compare /health and the copy."""
import json

from mysql_pipeline import (
    FAMILY,
    ITEMS,
    SWAP,
    binlog_end,
    logs_cascades,
    main,
    only_on,
    return_to,
    take_over,
)
from mysql_server import PASSWORD
from pipeline_process import weir
from reading import read_to_end
from sync_pair import scenario


def start_family(shop, **options):
    shop.source(FAMILY)
    shop.capture = {"on_cascade": "reread", **options}
    shop.start_copy("children")


@scenario
def a_cascade_counts_although_its_key_was_dropped_since(shop):
    start_family(shop)
    shop.weir.stop()
    shop.source("delete from parents where id = 1; alter table children drop foreign key belongs")
    shop.run()
    shop.equal("children")


@scenario
def a_cascade_counts_after_the_drop_of_another_constraint(shop):
    shop.source(FAMILY + "alter table children add constraint positive check (id > 0)")
    shop.capture = {"on_cascade": "reread"}
    shop.start_copy("children")
    shop.settle()
    shop.weir.stop()
    shop.source("""alter table children drop constraint positive; delete from parents where id = 1;
        alter table children drop foreign key belongs""")
    shop.run()
    shop.equal("children")


@scenario
@only_on("mariadb")
def a_versioned_parent_cascades_too(shop):
    shop.source(FAMILY.replace("primary key);", "primary key) with system versioning;", 1))
    shop.capture = {"tables": ["shop.*", "!shop.parents"], "on_cascade": "reread"}
    shop.start_copy("children")
    shop.apply("children", "delete from parents where id = 1")


@scenario
@only_on("mariadb")
def a_versioned_parent_cascades_with_a_partial_image_too(shop):
    shop.source(FAMILY.replace("primary key);", "primary key) with system versioning;", 1)
                .replace("on update set null", ""))
    shop.capture = {"tables": ["shop.*", "!shop.parents"], "on_cascade": "reread"}
    shop.start_copy("children")
    shop.apply("children", "set binlog_row_image = minimal; delete from parents where id = 1")


@scenario
@only_on("9")
def a_cascade_counts_if_the_server_logs_them_only_now(shop):
    server = shop.use_own_server("--innodb-native-foreign-keys=ON")
    shop.source(FAMILY)
    shop.start_copy("children")
    shop.settle()
    shop.weir.stop()
    shop.source("delete from parents where id = 1; shutdown")
    shop.source.close()
    server.process.wait()
    server.options = []
    server.start()
    shop.weir.start()
    shop.reports("belongs", "children")


@scenario
def a_cascade_follows_a_renamed_column_of_its_parent(shop):
    start_family(shop)
    shop.source("alter table parents rename column id to number")
    shop.apply("children", "update parents set number = 9 where number = 1")


@scenario
def a_logged_statement_cascades_too(shop):
    start_family(shop, on_gap="resnapshot")
    shop.apply("parents children", """set binlog_format = statement;
        delete from parents where id = 1; set binlog_format = row""")


@scenario
def a_cascade_counts_although_its_key_came_and_went_meanwhile(shop):
    shop.source(FAMILY + "alter table children drop foreign key belongs")
    shop.capture = {"on_cascade": "reread"}
    shop.start_copy("children")
    shop.weir.stop()
    shop.source("""alter table children add constraint brief foreign key (parent)
            references parents(id) on delete cascade;
        delete from parents where id = 1; alter table children drop foreign key brief""")
    shop.run()
    shop.equal("children")


@scenario
def a_snapshot_at_each_start_keeps_the_truncate_of_a_cascade(shop):
    shop.source(FAMILY)
    shop.capture = {"format": "debezium", "snapshot.mode": "always", "on_cascade": "reread"}
    shop.start_copy()
    for parent in 1, 2:
        shop.source(f"delete from parents where id = {parent}")
        shop.settle()
        if parent == 2:  # The second read would wait for a minute.
            shop.restart()
        shop.expect("select id from public.children", *shop.source("select id from children"))


def last_position(shop, table):
    records = read_to_end(shop.weir.address, "connect-offsets", 1, fetch_wait_max_ms=10)
    values = [each.value() for each in records if table.encode() in each.key()]
    return json.loads(values[-1]) if values else {}


@scenario
def a_cascade_follows_a_parent_that_is_renamed_twice(shop):
    shop.source(FAMILY)
    shop.capture = {"on_cascade": "reread"}
    shop.after_backlog("""rename table parents to second; delete from second where id = 1;
        rename table second to third""", "children")


@scenario
def a_cascade_follows_a_column_that_is_renamed_twice(shop):
    shop.source("""create table parents(id int primary key, a int unique);
        create table children(id int primary key, a int,
            foreign key (a) references parents(a) on update cascade);
        insert into parents values (1, 1); insert into children values (1, 1)""")
    shop.capture = {"on_cascade": "reread"}
    shop.after_backlog("""alter table parents rename column A to b; update parents set b = 2;
        alter table parents rename column b to c""", "children")


@scenario
def a_cascade_passes_through_a_table_that_is_not_captured(shop):
    shop.source(FAMILY + """create table toys(id int primary key, child int,
            foreign key (child) references children(id) on delete cascade);
        insert into toys select id, id from children""")
    shop.capture = {"on_cascade": "reread", "tables": ["toys", "marks"]}
    shop.after_backlog("""delete from parents where id = 1;
        alter table children drop foreign key belongs""", "toys")


@scenario
def a_new_table_follows_the_cascades_of_its_parent(shop):
    shop.source(FAMILY)
    shop.capture = {"on_cascade": "reread", "tables": ["toys", "marks"]}
    shop.start_copy()
    shop.apply("toys", """create table toys(id int primary key, child int,
            foreign key (child) references children(id) on delete cascade);
        insert into toys select id, id from children""")
    shop.apply("toys", "delete from parents where id = 1")


@scenario
def an_unnamed_key_outlasts_the_drop_of_another_constraint(shop):
    shop.source("""create table parents(id int primary key); insert into parents values (1), (2);
        create table children(id int primary key, constraint positive check (id > 0));
        insert into children values (1), (2)""")
    shop.capture = {"on_cascade": "reread"}
    shop.after_backlog("""
        alter table children add foreign key (id) references parents(id) on delete cascade;
        alter table children drop constraint positive; delete from parents where id = 1;
        alter table children drop foreign key children_ibfk_1""", "children")


@scenario
def a_key_that_the_server_lacks_is_forgotten(shop):
    shop.source("create table parents(id int primary key); insert into parents values (1), (2)")
    shop.start_copy("parents")
    shop.apply("children", """create table children(id int primary key,
            foreign key (id) references parents(id) on delete cascade) engine = myisam;
        insert into children values (1), (2)""")
    shop.until(lambda: last_position(shop, "children").get("foreign_keys") == [], "it is gone")
    shop.apply("parents", "delete from parents where id = 1")
    shop.settle()
    assert not shop.source_problems()


@scenario
def a_cascade_follows_the_key_of_a_swapped_table(shop):
    shop.source("""create table parents(id int primary key); insert into parents values (1), (2);
        create table items(id int primary key); insert into items values (1), (2)""")
    shop.capture = {"on_cascade": "reread"}
    shop.start_copy("items")
    shop.source("""create table _items_gho(id int primary key,
        constraint belongs foreign key (id) references parents(id) on delete cascade)""")
    shop.until(lambda: last_position(shop, "_items_gho").get("foreign_keys"), "its key is stored")
    shop.weir.stop()
    shop.source(SWAP + """; delete from parents where id = 1;
        alter table items drop foreign key belongs""")
    shop.run()
    shop.equal("items")


@scenario
def a_table_whose_keys_the_user_may_not_read_is_a_problem(shop):
    shop.cleanup.callback(shop.server.sql, "drop user narrow")
    shop.source(FAMILY + f"""create user narrow identified by '{PASSWORD}';
        grant replication slave, replication client on *.* to narrow;
        grant select on shop.marks to narrow; grant select on shop.children to narrow""")
    shop.capture = {"dsn": shop.server.dsn(user="narrow")}
    shop.start_copy("children")
    if shop.server.version != "9":  # which logs cascades
        shop.reports("may not read the foreign keys of shop.parents")
    shop.source("grant select on shop.parents to narrow")
    shop.restart()
    shop.settle()
    assert not shop.source_problems()


@scenario
def a_cascade_passes_through_a_key_that_is_gone_again(shop):
    shop.source(FAMILY + """create table toys(id int primary key);
        insert into toys select id from children""")
    shop.capture = {"on_cascade": "reread", "tables": ["toys", "marks"]}
    shop.after_backlog("""alter table toys add constraint owned foreign key (id)
            references children(id) on delete cascade;
        delete from parents where id = 1; alter table toys drop foreign key owned""", "toys")


def take_over_family(shop, backlog):
    take_over(shop, FAMILY, backlog)
    if not logs_cascades(shop):
        shop.reports("shop.children", "before Weir took over")


@scenario
def a_takeover_reports_a_key_that_its_backlog_drops(shop):
    take_over_family(shop, """create table fresh(id int primary key); insert into fresh values (1);
        delete from parents where id = 1; alter table children drop foreign key belongs""")
    assert shop.ids("fresh", "c") == [1] and "shop.fresh" not in shop.source_problems()


@scenario
def a_takeover_reports_a_parents_renamed_column(shop):
    take_over_family(shop, """update parents set id = 7 where id = 1;
        alter table parents rename column id to code""")


@scenario
def a_takeover_reports_a_cascade_through_a_dropped_table(shop):
    toys = """create table toys(id int primary key, child int,
        foreign key (child) references children(id) on delete cascade)"""
    take_over(shop, FAMILY + toys, """delete from parents where id = 1; set foreign_key_checks = 0;
        drop table children; set foreign_key_checks = 1""")
    if not logs_cascades(shop):
        shop.reports("shop.toys", "before Weir took over")


@scenario
def an_earlier_offset_reports_a_key_that_is_gone(shop):
    shop.source(FAMILY)
    shop.start_copy("children")
    offsets = binlog_end(shop)
    shop.source("alter table children drop foreign key belongs")
    return_to(shop, offsets)
    if not logs_cascades(shop):
        shop.reports("shop.children", "before Weir took over")


@scenario
def an_earlier_offset_revives_no_child_of_a_swapped_table(shop):
    shop.source(FAMILY)
    shop.capture = {"on_cascade": "reread"}
    shop.start_copy("children")
    offsets = binlog_end(shop)
    shop.apply("children", """insert into parents values (9); insert into children values (90, 9);
        delete from parents where id = 9""")
    shop.apply("children", """create table _children_gho like children;
        insert into _children_gho select * from children;
        rename table children to _children_del, _children_gho to children;
        drop table _children_del""")
    return_to(shop, offsets)
    shop.equal("children")


@scenario
def a_cascade_counts_if_the_child_was_never_read(shop):
    if logs_cascades(shop):
        return
    shop.source(FAMILY)
    shop.capture = {"snapshot.mode": "no_data"}
    shop.run()
    shop.until(lambda: "streaming from" in shop.weir.log(), "the source has a position")
    shop.source("delete from parents where id = 1")
    shop.reports("shop.children", "belongs")
    shop.source("truncate children")
    shop.until(lambda: not shop.source_problems(), "the truncate event has ended the problem")


@scenario
@only_on("mariadb")
def a_due_reread_is_a_problem_after_an_edit_to_flat(shop):
    shop.source(FAMILY)
    shop.capture = {"format": "debezium", "on_cascade": "reread"}
    shop.run()
    shop.await_events("children", 4)
    shop.source("delete from parents where id = 1")
    shop.await_events("children", 7)
    # The next read is due only a minute later.
    shop.source("delete from parents where id = 2")
    shop.settle()
    shop.capture = {"format": "flat"}
    shop.restart()
    shop.reports("table shop.children")
    shop.settle()


@scenario
def a_view_that_takes_the_name_of_a_table_needs_no_grant(shop):
    shop.source(ITEMS)
    shop.after_backlog("rename table items to stock; create view items as select * from stock")
    shop.equal("stock")
    assert not shop.source_problems()


@scenario
def a_trigger_may_switch_foreign_key_checks_on(shop):
    shop.source(FAMILY + "create table audit(id int primary key)")
    shop.source("""create trigger note before delete on parents for each row begin
        set foreign_key_checks = 1; insert into audit values (old.id); end""")
    shop.capture = {"on_cascade": "reread"}
    shop.start_copy("children")
    shop.source("set foreign_key_checks = 0; delete from parents where id = 1")
    # MySQL 9.6 decides before the trigger runs, and so keeps the children.
    assert len(shop.source("select id from children")) == (4 if logs_cascades(shop) else 2)
    shop.settle()
    shop.equal("children")


@scenario
def a_key_spells_its_parents_column_in_another_case(shop):
    shop.source("""set foreign_key_checks = 0; create table c(id int primary key, p int,
        foreign key(p) references p(NUMÉRO) on update cascade);
        create table p(numéro int primary key); set foreign_key_checks = 1;
        insert into p values (1); insert into c values (1, 1)""")
    shop.capture = {"on_cascade": "reread"}
    shop.start_copy("c")
    shop.apply("c", "update p set numéro = 2")


@scenario
@only_on("9")
def a_delete_shows_what_its_own_cascades_have_changed(shop):
    """A transform with WHERE decides by `before` whether it writes a tombstone."""
    for name, key, action in (("a", "primary key", "set null"), ("b", "primary key", "cascade"),
                              ("c", "unique", "set null")):
        shop.source(f"""create table {name}(id int {key}, boss int, n int,
                foreign key (boss) references {name}(id) on delete {action});
            insert into {name}(id, boss) values (1, null), (2, 2), (3, null)""")
    # The server adds a cascade's rows to the event of the preceding change.
    shop.source("""create function purge_a() returns int deterministic begin
        update a set n = 5 where id = 3; delete from a where id = 2; return 1; end""")
    shop.start_copy("a", "b", "c")
    shop.apply("a b c", "do purge_a(); delete from b where id < 3; delete from c where id = 2")
    assert [each["before"]["boss"] for each in shop.events("a", "d")] == [None]
    assert len(shop.events("b", "d")) == 2


@scenario
def a_delete_of_an_equal_row_is_not_taken_for_an_outdated_one(shop):
    shop.source("""create table parents(id int primary key); insert into parents values (1);
        create table items(parent int, n int,
            foreign key (parent) references parents(id) on delete cascade);
        insert into items values (1, 1), (1, 1), (1, 2), (1, 2)""")
    shop.source("""create function split() returns int deterministic begin
        update items set n = 3 where n = 1 limit 1; delete from items where n = 1;
        update items set parent = null where n = 2 limit 1;
        delete from items where n = 2 and parent = 1; return 1; end""")
    shop.start_copy("items")
    shop.apply("items", "set foreign_key_checks = 0; do split()")


@scenario
@only_on("9")
def an_update_whose_trigger_cascades_to_its_row_is_repaired(shop):
    for name, action in ("a", "set null"), ("b", "cascade"):
        shop.source(f"""create table {name}_parents(id int primary key);
            create table {name}(id int primary key, parent int, n int,
                foreign key (parent) references {name}_parents(id) on delete {action});
            insert into {name}_parents values (1);
            insert into {name} values (1, 1, 0), (2, null, 0);
            create trigger {name}_orphan before update on {name} for each row
                delete from {name}_parents where id = old.parent""")
    shop.start_copy("a", "b")
    shop.apply("a b", "update a set n = 7", "update b set n = 7")


@scenario
@only_on("9")
def a_cascading_column_is_renamed_twice_in_a_backlog(shop):
    shop.source("""create table items(id int primary key, boss int,
        foreign key (boss) references items(id) on delete set null);
        insert into items values (1, 1), (2, 2)""")
    shop.after_backlog("""alter table items rename column boss to chief;
        delete from items where id = 1; alter table items rename column chief to boss""", "items")
    assert [each["before"]["chief"] for each in shop.events("items", "d")] == [None]


@scenario
@only_on("9")
def a_repeated_delete_in_a_table_without_a_key_is_repaired(shop):
    shop.source("""create table items(id int unique, boss int,
        foreign key (boss) references items(id) on delete cascade);
        insert into items values (1, 1), (2, null)""")
    shop.start_copy("items")
    shop.apply("items", "delete from items where id = 1")
    shop.until(lambda: shop.events("items", "t"), "a truncate event")


@scenario
@only_on("9")
def an_outdated_update_may_repeat_the_first_cascade(shop):
    shop.source("""create table parents(id int primary key); insert into parents values (1), (2);
        create table items(id int primary key, a int, b int,
            foreign key (a) references parents(id) on delete set null,
            foreign key (b) references parents(id) on delete set null);
        insert into items values (1, 1, 2);
        create trigger orphan before update on items for each row
            delete from parents where id in (old.a, old.b)""")
    shop.start_copy("items")
    shop.source("update items set a = null")
    shop.settle()
    shop.equal("items")


def misses_a_cascade(shop, tables, backlog):
    shop.source("""create table p(id int primary key); insert into p values (1), (2);
        create table c(n int primary key, id int); insert into c values (1, 1);""" + tables)
    shop.start_copy("c")
    shop.settle()
    shop.weir.stop()
    shop.source(backlog)
    shop.run()
    shop.reports("shop.c may have changed without events")


@scenario
@only_on("mariadb")
def a_passing_key_may_omit_the_columns_of_its_parent(shop):
    misses_a_cascade(shop, "", """
        alter table c add constraint f foreign key(id) references p on update cascade;
        update p set id = 5 where id = 1; alter table c drop foreign key f""")


@scenario
@only_on("mariadb")
def a_cascade_passes_a_key_in_the_definition_of_a_column(shop):
    misses_a_cascade(shop, "", """
        create table m(k int primary key references p(id) on update cascade);
        insert into m values (1);
        alter table c add constraint f foreign key(id) references m(k) on update cascade;
        update p set id = 5 where id = 1; alter table c drop foreign key f; drop table m""")


def misses_a_cascade_through_a_new_parent(shop, last):
    shop.capture = {"tables": ["shop.c", "shop.marks"]}
    misses_a_cascade(shop, """create table m(k int primary key,
        constraint f foreign key(k) references p(id) on delete cascade); insert into m values (1)
        """, """alter table c add constraint g foreign key(id) references m(k) on delete cascade;
        delete from p where id = 1;""" + last)


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_new_parent_outside_the_capture_has_lost_its_key(shop):
    misses_a_cascade_through_a_new_parent(shop, "alter table m drop foreign key f")


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_new_parent_outside_the_capture_is_dropped(shop):
    misses_a_cascade_through_a_new_parent(shop, "alter table c drop foreign key g; drop table m")


@scenario
@only_on("mariadb", "8.0", "8.4")
def the_parent_of_a_new_parent_is_renamed(shop):
    misses_a_cascade_through_a_new_parent(shop, "rename table p to q")


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_restart_falls_between_a_new_parent_and_its_change(shop):
    shop.capture = {"tables": ["shop.c", "shop.marks"]}
    shop.source("""create table p(id int primary key); insert into p values (1);
        create table m(k int primary key,
            constraint f foreign key(k) references p(id) on delete cascade);
        create table c(n int primary key, id int);
        insert into m values (1); insert into c values (1, 1)""")
    shop.start_copy("c")
    shop.settle()
    shop.weir.stop()
    shop.source("""alter table c add foreign key(id) references m(k) on delete cascade;
        insert into c(n) values (2);
        set binlog_format = statement; insert into marks values (-1); set binlog_format = row;
        delete from p; alter table m drop foreign key f""")
    shop.run()
    shop.stops("statement")
    assert shop.events("c", "c"), "the source has not passed the new key"
    shop.capture["on_gap"] = "accept"
    shop.restart()
    shop.reports("shop.c may have changed without events")


CHAIN = """create table m(k int primary key,
        constraint f foreign key(k) references p(id) on delete cascade on update cascade);
    insert into m values (1);"""
NEW_PARENT = """alter table c add foreign key(id) references m(k)
    on delete cascade on update cascade;"""


@scenario
@only_on("mariadb", "8.0", "8.4")
def the_captured_parent_of_a_new_parent_is_renamed(shop):
    shop.capture = {"tables": ["shop.*", "!shop.m"]}
    misses_a_cascade(shop, CHAIN, NEW_PARENT + "delete from p where id = 1; rename table p to q")


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_column_of_that_captured_parent_is_renamed(shop):
    shop.capture = {"tables": ["shop.*", "!shop.m"]}
    misses_a_cascade(shop, CHAIN, NEW_PARENT + """update p set id = 7 where id = 1;
        alter table p rename column id to code""")


def misses_a_cascade_of_a_replaced_parent(shop, renames):
    misses_a_cascade(shop, CHAIN + """rename table m to x; create table m(k int primary key);
        insert into m values (1);""" + NEW_PARENT, f"""
        set foreign_key_checks = 0; drop table m; {renames}; set foreign_key_checks = 1;
        delete from p where id = 1; alter table m drop foreign key f""")


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_rename_replaces_a_parent_outside_the_capture(shop):
    shop.capture = {"tables": ["shop.c", "shop.marks"]}
    misses_a_cascade_of_a_replaced_parent(shop, "rename table x to m")


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_chain_of_renames_replaces_a_parent(shop):
    shop.capture = {"tables": ["shop.*", "!shop.x"]}
    misses_a_cascade_of_a_replaced_parent(shop, "rename table x to stage, stage to m")


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_parent_is_replaced_under_the_name_of_a_shadow(shop):
    shop.capture = {"tables": ["shop.*", "!shop.x"]}
    misses_a_cascade_of_a_replaced_parent(shop,
                                          "rename table x to _m_gho; rename table _m_gho to m")


@scenario
@only_on("mariadb", "8.0", "8.4")
def the_database_of_a_new_parent_is_dropped(shop):
    shop.capture = {"tables": ["shop.c", "shop.marks"]}
    misses_a_cascade(shop, """create database other; create table other.m(k int primary key,
        foreign key(k) references shop.p(id) on delete cascade); insert into other.m values (1)
        """, """alter table c add foreign key(id) references other.m(k) on delete cascade;
        delete from p where id = 1;
        set foreign_key_checks = 0; drop database other; set foreign_key_checks = 1""")


def misses_a_cascade_of_a_renamed_table(shop, renames):
    shop.capture = {"tables": ["shop.c*", "shop.p", "shop.marks"]}
    misses_a_cascade(shop, """create table x(n int primary key, id int,
        constraint g foreign key(id) references p(id) on delete cascade);""", renames + """;
        insert into c values (2, 1); delete from p where id = 1;
        alter table c drop foreign key g""")


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_table_from_outside_the_capture_has_lost_its_key(shop):
    misses_a_cascade_of_a_renamed_table(shop, "rename table c to old, x to c")


@scenario
@only_on("mariadb", "8.0", "8.4")
def such_a_table_is_renamed_twice(shop):
    misses_a_cascade_of_a_renamed_table(
        shop, "drop table c; rename table x to c2; rename table c2 to c")


@scenario
def an_unrelated_drop_is_no_cascade_through_a_new_parent(shop):
    shop.capture = {"tables": ["shop.c", "shop.marks"]}
    shop.source("""create table m(k int primary key); insert into m values (1);
        create table c(n int primary key, id int); insert into c values (1, 1)""")
    shop.after_backlog(NEW_PARENT + """create table other(n int); drop table other;
        create database other; drop database other""", "c")
    assert not shop.source_problems()


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_new_grandchild_has_the_new_parent_of_its_parent(shop):
    shop.capture = {"tables": ["shop.c", "shop.hub", "shop.marks"]}
    misses_a_cascade(shop, CHAIN + """create table hub(id int primary key);
        insert into hub values (1)""", """
        alter table hub add foreign key(id) references m(k) on delete cascade;
        alter table c add constraint g foreign key(id) references hub(id) on delete cascade;
        delete from p where id = 1;
        alter table c drop foreign key g; alter table m drop foreign key f""")


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_key_cascades_although_its_text_in_unicode_stays(shop):
    column = "k varchar(5) character set cp932 collate cp932_bin"
    misses_a_cascade(shop, f"""alter table p add {column} unique; update p set k = x'8790' limit 1;
        alter table c add {column}, add foreign key(k) references p(k) on update set null;
        update c set k = x'8790'""", "update p set k = x'81e0' where k is not null")


@scenario
@only_on("mariadb", "8.0", "8.4")
def unwrapping_drops_the_truncate_of_a_cascade(shop):
    shop.source(FAMILY)
    shop.capture = {"format": "debezium", "on_cascade": "reread",
                    "smt": [{"type": "ExtractNewRecordState"}]}
    shop.run()
    shop.await_events("children", 4)
    shop.source("delete from parents")
    shop.reports("shop.children may keep outdated rows", "`weir reset shop`")
    assert weir("reset", "shop", "--file", shop.weir.file, "--yes").returncode == 0
    shop.reports("shop.shop.children had records", "delete its topics")


@scenario
@only_on("mariadb", "8.0", "8.4")
def a_grant_hides_no_key_that_was_dropped_meanwhile(shop):
    shop.use_own_server()
    shop.source(f"""create table p(id int primary key); insert into p values (1);
        create table m(k int primary key, constraint f foreign key(k) references p(id)
            on delete cascade); insert into m values (1);
        create table c(id int primary key, foreign key(id) references m(k) on delete cascade);
        insert into c values (1); create user narrow identified by '{PASSWORD}';
        grant replication slave, replication client on *.* to narrow;
        grant select on shop.c to narrow; grant select on shop.marks to narrow""")
    shop.capture = {"dsn": shop.server.dsn(user="narrow"), "tables": ["c", "marks"]}
    shop.start_copy("c")
    shop.reports("shop.m")
    shop.source("delete from p")
    shop.settle()
    shop.weir.stop()
    shop.source("grant select on shop.* to narrow; alter table m drop foreign key f")
    shop.run()
    shop.reports("shop.c may have changed without events")


@scenario
def a_newly_captured_parent_keeps_its_former_keys(shop):
    shop.source(FAMILY + """create table toys(id int primary key, child int,
        foreign key (child) references children(id) on delete cascade);
        insert into toys values (1, 1), (2, 3)""")
    shop.capture = {"tables": ["marks", "toys"], "on_cascade": "reread"}
    shop.start_copy("toys")
    shop.settle()
    shop.weir.stop()
    shop.source("delete from parents where id = 1; alter table children drop foreign key belongs")
    shop.capture["tables"].append("children")
    shop.run()
    shop.settle()
    shop.equal("toys", "children")


main()
