"""Goal: a change of what partitions and children share reaches the tables that it reached in the
source. Method: short scenarios (sync_pair.py)."""
from sync_follow import EVENTS, ROWS, THIRD, follow, in_one_backlog
from sync_pair import full_scenario, main, scenario
from sync_schemas import MIRROR, PARTS


@full_scenario
def a_detached_partition_keeps_its_columns(sync):
    sync.source(EVENTS + ROWS + f"""alter table events add n numeric default 1.5, add gone int
        default 7; create table events_3 partition of events {THIRD[:-1]} partition by hash (id);
        create table events_4 partition of events_3 for values with (modulus 1, remainder 0);
        insert into events values (20, 20)""")
    sync.start(MIRROR).streaming()
    follow(sync, """alter table events detach partition events_2;
        alter table events detach partition events_3;
        alter table events alter n type int, drop gone; update events set v = 'new'""")
    assert not sync.weir.trace("copy")


@full_scenario
def a_dropped_parent_takes_its_childless_partitions_along(sync):
    sync.source(EVENTS + ROWS + f"""
        create table events_3 partition of events {THIRD[:-1]} partition by hash (id);
        create table events_4 partition of events_3 for values with (modulus 1, remainder 0)""")
    sync.start(MIRROR).streaming()
    tables = "select relname from pg_class where relname ~ '^events(_.)?$'"
    for each in ("events_4", "events"):
        sync.source(f"drop table {each}")
        sync.expect_same(tables)


@full_scenario
def a_partition_first_meets_a_column_with_its_second_type(sync):
    sync.source(EVENTS + ROWS)
    sync.start(MIRROR).streaming()
    follow(sync, """alter table events add n int; insert into events values (50, 1, '', 1);
        alter table events alter n type text; insert into events values (51, 11, '', 'text')""")


@full_scenario
def uncertain_columns_of_one_partition_repair_all(sync):
    sync.source(EVENTS + "alter table events add w text;"
                "insert into events values (1, 1, 'v', 'w'), (2, 11, 'v', 'w')")
    sync.start(MIRROR).streaming()
    sync.weir.kill()
    for each in ("alter table events drop v; alter table events rename w to v",
                 "alter table events add n int default 2; update events set n = 3 where id = 2",
                 "alter table events rename v to x"):
        sync.source(each)
    sync.weir.start()
    sync.equal("events")
    sync.until(lambda: not sync.weir.trace("copy"), "no problem remains")


@scenario
def a_briefly_detached_partition_is_altered_by_itself(sync):
    sync.source(EVENTS + ROWS)
    sync.start(MIRROR).streaming()
    detach = "alter table events detach partition events_2;"
    attach = "; alter table events attach partition events_2 for values from (10) to (20)"
    follow(sync, detach + """alter table events_2 add w text; update events_2 set w = v || '!';
        alter table events_2 drop v; alter table events_2 rename w to v""" + attach,
           detach + """alter table events rename v to x; alter table events add v text default 'a';
        update events set x = 'b'; alter table events_2 add x text default 'c'""" + attach)
    sync.until(lambda: not sync.weir.trace("copy"), "no problem remains")


@scenario
def a_new_partition_shows_a_change_before_its_siblings(sync):
    sync.source(EVENTS + ROWS + "alter table events add n int default 1")
    sync.start(MIRROR).streaming()
    follow(sync, f"""alter table events drop v, add v text default 'old';
        create table events_3 partition of events {THIRD}
        insert into events values (20, 20, 2, 'new')""", """alter table events alter n type text;
        create table events_0 partition of events for values from (30) to (40);
        insert into events values (30, 30, 'text', 'new')""")
    assert not sync.weir.trace("copy")


@full_scenario
def an_ordinary_table_replaces_a_partition(sync):
    sync.source(EVENTS + ROWS)
    sync.start(MIRROR).streaming()
    follow(sync, """update events set v = 'changed'; drop table events_2;
        create table events_2 (like events including all);
        insert into events_2 values (1, 1, 'own'); alter table events rename v to w""")


@full_scenario
def columns_change_before_a_partition_is_read(sync):
    sync.source(EVENTS + ROWS)
    sync.start(MIRROR).streaming()
    follow(sync, """alter table events rename v to w; update events_1 set w = 'late';
        drop table events_1""", f"""create table events_3 partition of events {THIRD}
        insert into events values (20, 20, 'first');
        alter table events drop w, add w text default 'second'""")
    assert not sync.weir.trace("copy")


@full_scenario
def an_inherited_column_is_replaced(sync):
    sync.source("""create table meter(id int primary key, a text); insert into meter values (1, 1);
        create table gas(primary key (id)) inherits (meter); insert into gas values (2, 2);
        create table oil(primary key (id)) inherits (meter); insert into oil values (3, 3)""")
    sync.start(MIRROR).streaming()
    follow(sync, "alter table meter rename a to b; update oil set b = 4; drop table oil",
           "alter table meter drop b, add b int default 5; insert into meter values (6, 6)")
    assert not sync.weir.trace("copy")


@full_scenario
def a_new_child_is_the_first_to_lose_a_column(sync):
    sync.source("create table meter(id int primary key, a text, b text)")
    sync.start(MIRROR).streaming()
    follow(sync, """create table gas(primary key (id)) inherits (meter);
        create table biogas(primary key (id)) inherits (gas);
        insert into biogas values (1, 1, 1)""",
           "alter table meter drop b; insert into biogas values (2, 2)")
    sync.identical("meter", "gas", "biogas")


@full_scenario
def former_children_keep_their_columns(sync):
    sync.source("""create table meter(id int primary key, n numeric);
        create table gas(primary key (id)) inherits (meter); insert into gas values (2, 2.5);
        create table oil(primary key (id)) inherits (meter); insert into oil values (3, 3)""")
    sync.start(MIRROR).streaming()
    follow(sync, """alter table gas no inherit meter; alter table meter alter n type int;
        insert into meter values (1, 1)""",
           "update oil set n = 4; drop table oil; create table oil(id int primary key)")


@full_scenario
def another_sink_reads_the_first_family_that_changes(sync):
    for name in ("other", "meter"):
        sync.source(f"""create table {name}(id int primary key, n numeric);
            create table {name}_gas(primary key (id)) inherits ({name});
            insert into {name}_gas values (2, 2.5)""")
    sync.start({**MIRROR, "from": ["shop.public.meter*"]}).equal("meter")
    sync.source("""alter table meter_gas no inherit meter;
        alter table other alter n type int; insert into other values (1, 1);
        alter table meter alter n type int; insert into meter values (1, 1)""")
    sync.identical("meter", "meter_gas")


@full_scenario
def a_parent_changes_while_it_has_no_partition(sync):
    sync.source(EVENTS + ROWS + "alter table events add n numeric(8, 2)")
    sync.start(MIRROR).streaming()
    follow(sync, "drop table events_1, events_2", f"""
        alter table events alter n type numeric(12, 5);
        create table events_3 partition of events {THIRD}
        insert into events values (1, 20, '', 1.23456)""", """drop table events_3;
        alter table events alter n type text; create table events_4 partition of events default;
        insert into events values (1, 20, '', '007')""")


@full_scenario
def a_column_of_partitions_takes_a_dropped_name(sync):
    sync.source(EVENTS + ROWS + "alter table events add w text; update events set w = 'w' || id")
    sync.start(MIRROR).streaming()
    sync.weir.kill()
    for each in ("update events_2 set v = '0'",
                 "alter table events drop w; alter table events rename v to w",
                 "alter table events add v text", "insert into events values (20, 15)",
                 "alter table events add d text default 'd'"):
        sync.source(each)
    sync.weir.start()
    follow(sync, "select")
    assert "problems" not in sync.weir.page("/health")


PARENT_PARTS = """create table kind(id int primary key); insert into kind values (1);
    alter table events add kind int default 1 references kind deferrable initially deferred,
        add constraint small check (id < 100), add constraint once unique (v, day);
    create index by_v on events (lower(v));"""


@full_scenario
def a_parent_gets_its_parts(sync):
    sync.source(EVENTS + ROWS + PARENT_PARTS)
    sync.start(MIRROR).expect_same(PARTS)
    for each in ("alter index by_v rename to by_text; alter table events rename constraint small "
                 "to low", "create table later (like events including all); alter table later "
                 f"rename to events_3; alter table events attach partition events_3 {THIRD}",
                 "drop table events_1, events_2", "alter table events drop constraint once",
                 "create unique index again on events (day, kind)"):
        follow(sync, each)
        sync.expect_same(PARTS.replace("conname::text", "(conname ~ 'pkey' or null)::text")
                         + " and indexname !~ 'pkey'")


@full_scenario
def a_new_partition_violates_a_dropped_part_of_its_parent(sync):
    sync.source(EVENTS + ROWS + PARENT_PARTS)
    sync.start(MIRROR).expect_same(PARTS)
    in_one_backlog(sync, "events_3", f"""alter table events drop constraint small,
        drop constraint once; create table events_3 partition of events {THIRD}
        insert into events values (100, 20, 'last'), (101, 20, 'last')""")
    follow(sync, "insert into events values (102, 1, '1')")
    sync.expect_same(PARTS)


@full_scenario
def a_part_of_a_parent_goes_with_its_last_partitions(sync):
    sync.source(EVENTS + ROWS + "create unique index once on events (v, day)")
    sync.start(MIRROR).expect_same(PARTS)
    follow(sync, f"""alter table events detach partition events_1; drop table events_2;
        drop index once; create table events_3 partition of events {THIRD}""",
           "insert into events values (1, 20, 'same'), (2, 20, 'same')")
    sync.expect_same(PARTS)


@full_scenario
def parts_do_not_keep_a_partition_in_or_out(sync):
    sync.source(EVENTS + ROWS + """alter table events add check (id < 99);
        create table note(id int primary key, day int); insert into note values (1, 1);
        alter table note add constraint f foreign key (id, day) references events""")
    sync.start({**MIRROR, "triggers": "skip"}).expect_same(PARTS)
    follow(sync, f"""create table events_3 partition of events {THIRD[:-1]} partition by hash (id);
        create table events_4 partition of events_3 for values with (modulus 1, remainder 0);
        insert into events values (20, 20)""", """alter table note drop constraint f;
        alter table events detach partition events_1; update events_1 set v = 'alone'""")


@full_scenario
def a_check_is_validated_in_one_partition(sync):
    sync.source(EVENTS + ROWS + "alter table events add constraint small check (id < 15) not valid")
    sync.start(MIRROR).expect_same(PARTS)
    sync.source("alter table events_1 validate constraint small")
    sync.expect_same(PARTS)


if __name__ == "__main__":
    main()
