"""Goal: unusual DDL and keys leave no wrong row.
Method: compare the copy in Postgres with the server."""
import concurrent.futures
import contextlib
import itertools

import pymysql
from mysql_pipeline import GATE, ITEMS, main, mysql_only, numbers, only_on
from mysql_server import execute
from sync_edits import problem
from sync_pair import EVOLVING, scenario


@scenario
def keys_that_are_equal_in_unicode_are_a_problem(shop):
    """In cp932, 81E6 and 879A are one character, and the server writes it as the first."""
    shop.source("""create table known(id varchar(9) charset cp932 collate cp932_bin primary key);
        create table fine like known; create table streamed like known;
        insert into fine values (x'5C81E6'); insert into known values (x'81E6'), (x'879A')""")
    shop.run()
    shop.reports("shop.known", "Unicode")
    shop.source("insert into fine values (x'81E6'); insert into streamed values (x'879A')")
    shop.reports("shop.streamed")
    assert "shop.fine" not in shop.source_problems()


@scenario
def a_key_that_has_had_another_type_leaves_no_second_row(shop):
    shop.source("""create table items(id varchar(9) charset latin1 primary key);
        insert into items values (_latin1 x'636166c3a9')""")
    shop.start_copy("items")
    shop.weir.stop()
    shop.source("""alter table items modify id varbinary(9) not null;
        alter table items modify id varchar(9) charset utf8mb4 not null""")
    shop.run()
    shop.equal("items")


@scenario
def an_integer_key_that_was_clamped_leaves_no_second_row(shop):
    shop.source("create table items(id int primary key); insert into items values (1), (300)")
    shop.start_copy("items")
    shop.weir.stop()
    shop.source("""set sql_mode = ''; alter table items modify id tinyint;
        set sql_mode = 'strict_all_tables'; alter table items modify id int""")
    shop.run()
    shop.equal("items")


@scenario
def a_temporary_table_does_not_empty_its_namesake(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.server.sql("""set binlog_format = statement; create temporary table items(id int);
        truncate items; drop table items""", "shop")
    shop.apply("items", "insert into items(id) values (4)")


@scenario
def cutover_needs_to_see_all_tables(shop):
    shop.source(ITEMS + """create table unseen like items; drop user if exists narrow;
        create user narrow identified by 'x'; grant select on shop.items to narrow;
        grant replication slave, replication client on *.* to narrow""")
    shop.capture = {"dsn": shop.server.dsn(user="narrow", password="x")}
    shop.start_copy("items")
    assert "only some tables" in shop.verb("verify", 0)
    assert "only some tables" in shop.verb("cutover", 2)


@scenario
@only_on("mariadb")
def a_key_that_loses_its_blanks_leaves_no_second_row(shop):
    shop.source("create table codes(id varchar(5) primary key); insert into codes values ('a ')")
    shop.start_copy("codes")
    shop.apply("codes", "alter table codes modify id char(5)")


@scenario
def a_read_starts_over_when_the_order_of_its_key_changes(shop):
    shop.source(f"""create table many(id int primary key);
        insert into many select g from {numbers(1000)}; select get_lock('gate', 1)""")
    shop.capture = {"snapshot.chunk_rows": 100, "snapshot.filter": {"shop.many": GATE}}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.await_events("many", 200)
    shop.weir.stop()
    shop.server.disconnect("weir")
    shop.source("""select release_lock('gate');
        alter table many drop primary key, add primary key(id desc)""")
    shop.run()
    shop.equal("many")


@scenario
def a_key_with_a_prefix_of_a_long_text_orders_all_rows(shop):
    shop.source(f"""create table notes(t mediumtext, id int, primary key(t(10), id));
        insert into notes select concat(repeat('x', 70000), 999 - g), g from {numbers(150)}""")
    shop.capture = {"snapshot.chunk_rows": 100, "message.key.columns": "shop.notes:id"}
    shop.start_copy()
    shop.expect("select count(*) from shop.notes", 150)


@scenario
def a_key_that_the_server_rewrites_leaves_no_second_row(shop):
    shop.source("""create table zeros(id int primary key); insert into zeros values (0);
        create table codes(id varbinary(4) primary key); insert into codes values ('a')""")
    shop.start_copy("zeros")
    shop.apply("zeros", "alter table zeros modify id int auto_increment")
    shop.source("alter table codes modify id binary(4)")
    shop.expect("select length(id) from shop.codes", 4)


@scenario
def a_skipped_update_does_not_remove_its_row_from_a_chunk(shop):
    shop.source(f"""create table many(id int primary key, n int);
        insert into many select g, 0 from {numbers(300)}; select get_lock('gate', 1)""")
    shop.capture = {"snapshot.filter": {"shop.many": GATE}, "skipped.operations": "u"}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.until(lambda: shop.source("""select 1 from information_schema.processlist
        where user = 'weir' and state = 'User lock'"""), "the read waits")
    shop.source("update many set n = 1 where id = 7; select release_lock('gate')")
    shop.expect("select count(*) from shop.many", 300)


@scenario
def a_view_accepts_a_column_in_the_middle(shop):
    shop.source(ITEMS)
    shop.capture = {"format": "debezium", "topic": "{table}", "skipped.operations": "none"}
    view = shop.add("sums", "s", "select s, sum(n) as total from items group by s")
    shop.run()
    shop.agree(view)
    shop.source("alter table items add c int after id; insert into items values (4, 1, 5, 'a')")
    shop.agree(view)
    assert "another column" not in shop.weir.log()


@scenario
def an_empty_table_is_replaced_like_any_other(shop):
    shop.source("create table t(id int not null, n int); create table model like t")
    shop.start_copy("t", "model")
    shop.settle()
    shop.source("drop table t")
    shop.settle()
    shop.restart()
    shop.source("create table t like model; insert into t values (1, 1), (2, 2)")
    shop.equal("t")
    shop.apply("t", "truncate t; insert into t values (3, 3)")
    shop.apply("t", "alter table t add c int default 4")
    assert "several sources" not in shop.weir.page("/health")


@scenario
@only_on("mariadb")
def history_rows_are_not_delivered(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source("alter table items add system versioning; delete from items where id = 1")
    shop.stops("system-versioned")
    assert shop.ids("items", "rcud") == [1, 2, 3]


@scenario
def keys_with_nul_and_with_its_replacement_are_a_problem(shop):
    shop.source("""create table words(id varchar(9) character set utf8mb4 collate utf8mb4_bin
        primary key); insert into words values (_utf8mb4 x'610062')""")
    shop.start_copy(accept_nul=True)
    shop.expect("select id from shop.words", "a\ufffdb")
    assert not shop.weir.trace("copy")
    shop.source("insert into words values (_utf8mb4 x'61efbfbd62')")
    problem(shop, "copy", "shop.words may have one row for two")


@scenario
def a_chosen_key_that_is_ambiguous_in_unicode_is_a_problem(shop):
    for name in "known", "later":
        shop.source(f"""create table {name}(id int primary key,
            word varchar(9) character set cp932 not null unique)""")
    shop.source("insert into known values (1, _cp932 x'8790')")
    shop.source("""create table own(id varchar(9) charset cp932 primary key, n int not null unique);
        insert into own values (x'8790', 1)""")
    shop.capture = {"message.key.columns": "shop.known:word;shop.later:word;shop.own:n"}
    shop.start_copy()
    shop.reports("shop.known", "shop.own", "Unicode")
    shop.source("insert into later values (1, _cp932 x'8790')")
    shop.reports("shop.later", "Unicode")


@scenario
def a_key_that_was_a_float_in_between_leaves_no_second_row(shop):
    shop.source(ITEMS + "insert into items(id) values (16777217)")
    shop.start_copy("items")
    shop.weir.stop()
    shop.source("alter table items modify id float; alter table items modify id int")
    shop.run()
    shop.equal("items")


@scenario
@only_on("mariadb")
def an_alter_in_two_phases_counts_only_if_it_commits(shop):
    shop.source(ITEMS)
    shop.start_copy("items", **{"schema.evolution": "mirror"})
    shop.source("update items set n = 1; set session binlog_alter_two_phase = 1")
    with contextlib.suppress(pymysql.IntegrityError):
        shop.source("alter table items add unique(n), rename to other")
    shop.settle()
    shop.expect("select count(*) > 0 from shop.marks", True)
    shop.equal("items")
    shop.apply("items", "alter table items add k int not null default 7, algorithm = copy")


@scenario
def a_key_with_another_schema_in_its_bytes_is_a_problem(shop):
    shop.source(ITEMS)
    shop.capture = {"format": "debezium", "key_converter": "json_schema"}
    shop.run()
    shop.await_events("items", 3)
    shop.source("alter table items modify n bigint; insert into items(id) values (4)")
    shop.await_events("items", 7)
    assert not shop.source_problems()
    shop.source("alter table items modify id bigint")
    shop.reports("shop.items has another record key")


@scenario
@only_on("8.0", "8.4", "9")
def a_generated_key_follows_the_column_that_it_is_made_of(shop):
    shop.source("""create table pages(url varchar(50) charset latin1,
            hash char(32) charset ascii as (hex(url)) stored, primary key(hash));
        insert into pages(url) values ('café')""")
    shop.start_copy("pages")
    shop.apply("pages", "alter table pages modify url varchar(50) charset utf8mb4")


@scenario
@only_on("8.0", "8.4", "9")
def a_generated_key_that_the_catalog_hides_is_the_tables_key(shop):
    shop.use_own_server("--show-gipk-in-create-table-and-information-schema=OFF")
    shop.source("""set sql_generate_invisible_primary_key = 1;
        create table log(n int); insert into log values (1)""")
    shop.start_copy()
    shop.expect("select n from shop.log", 1)
    shop.source("insert into log values (2)")
    shop.expect("select n from shop.log", 1, 2)
    assert not shop.events("log", "t")


@scenario
@only_on("mariadb")
def a_char_key_without_padding_is_read_whole(shop):
    shop.source(f"""create table items(id char(9) collate utf8mb4_nopad_bin primary key);
        insert into items select concat(1000 + g) from {numbers(150)};
        insert into items values ('1100\\t')""")
    shop.capture = {"snapshot.chunk_rows": 100}
    shop.start_copy("items")
    assert len(shop.events("items")) == 151


@scenario
def a_char_key_that_sorts_unlike_it_compares_is_read_whole(shop):
    tables = {"thai": ("tis620_thai_ci", "กเา่")}
    if shop.server.is_mariadb:
        tables["chinese"] = ("big5_chinese_nopad_ci", "中文人a")
    for name, (collation, letters) in tables.items():
        keys = ", ".join(f"('{''.join(each)}')" for length in range(1, 7)
                         for each in itertools.product(letters, repeat=length))
        shop.source(f"""create table {name}(id char(9) collate {collation} primary key);
            insert ignore into {name} values {keys}""")
    shop.capture = {"snapshot.chunk_rows": 100}
    shop.start_copy(*tables)
    for name in tables:
        assert [(len(shop.events(name)),)] == list(shop.source(f"select count(*) from {name}"))


@scenario
def text_keys_that_the_server_would_sort_are_read_whole(shop):
    tables = {"prefixed": "primary key (id(20)))", "hashed": "primary key (id)) engine = MEMORY",
              "myisam": "primary key (id)) engine = MyISAM",
              "filtered": "primary key (id), key (n), other int)"}
    expected = {}
    for charset, collation, letters in (("big5", "big5_chinese_ci", "中文人大"),
                                        ("latin1", "latin1_bin", "ab\t\n")):
        keys = ["".join(each) for length in range(1, 7)
                for each in itertools.product(letters, repeat=length)]
        rows = ", ".join(f"('{key}', {index % 20})" for index, key in enumerate(keys))
        for kind, end in tables.items():
            name = f"{kind}_{charset}"
            shop.source(f"""create table {name}(id varchar(300) collate {collation}, n int, {end};
                insert into {name}(id, n) values {rows}; analyze table {name}""")
            expected[name] = keys[1::20] if kind == "filtered" else keys
    shop.capture = {"snapshot.chunk_rows": 100, "snapshot.filter": {
        f"shop.{name}": "n = 1 or n = 20" for name in expected if name.startswith("filtered")}}
    shop.start_copy()
    for name, keys in expected.items():
        shop.expect(f"select id from shop.{name}", *keys)
        assert len(shop.events(name)) == len(keys)


@scenario
def text_keys_whose_index_is_unusable_are_read_whole(shop):
    keys = ", ".join(f"('{''.join(each)}')" for length in range(5)
                     for each in itertools.product("a \tc-.", repeat=length))
    hidden = "ignored" if shop.server.is_mariadb else "invisible"
    shop.source(f"""create table padded(id char(4), primary key using btree (id)) engine = MEMORY;
        insert into padded select concat('a', g) from {numbers(99)};
        insert into padded values ('k\t'), ('k');
        create table parted(id varchar(4) collate latin2_czech_cs primary key)
            partition by key (id) partitions 3;
        insert ignore into parted values {keys};
        create table twice(id varchar(9) not null, unique key z(id));
        insert into twice values ('a'); alter table twice add unique key a(id) {hidden}""")
    if shop.server.version == "8.4":
        shop.source("""drop table twice; create table twice(id char(9) not null, unique z(id(5)),
            unique y(id) invisible); insert into twice values ('a')""")
    shop.capture = {"snapshot.chunk_rows": 100}
    shop.start_copy("padded", "parted", "twice")


@scenario
@only_on("mariadb")
def a_sequence_is_skipped_but_a_table_with_its_columns_is_not(shop):
    shop.source("create sequence counter nocache")
    shop.start_copy()
    shop.source("""create table saved as select * from counter; select nextval(counter);
        insert into saved select * from counter""")
    shop.equal("saved")
    shop.weir.stop()
    shop.source("insert into saved select * from counter; drop table saved")
    shop.run()
    shop.expect("select count(*) from shop.saved", 3)
    shop.settle()
    assert not shop.source_problems()
    assert not shop.target("select 1 from pg_tables where tablename = 'counter'")


@scenario
def a_later_merge_table_is_refused(shop):
    shop.source("create table part(id int primary key) engine = MyISAM")
    shop.start_copy("part")
    shop.source("""create table whole(id int primary key) engine = MERGE union = (part)
        insert_method = last; insert into whole values (1)""")
    shop.stops("is a MERGE table")


@scenario
@mysql_only
def a_federated_table_is_refused(shop):
    shop.use_own_server("--federated")
    shop.source(f"""create table remote(id int primary key) engine = FEDERATED
        connection = 'mysql://root@127.0.0.1:{shop.server.port}/shop/marks'""")
    status, output = shop.check(shop.text(), "--connect")
    assert status and "has the engine FEDERATED, so its rows may change" in output, output


@scenario
@only_on("mariadb")
def a_virtual_column_follows_a_new_default(shop):
    shop.source("""create table items(id int primary key, a int default 1,
        v int as (default(a) + 1)); insert into items(id) values (1)""")
    shop.start_copy("items")
    shop.apply("items", "alter table items alter a set default 5")


@scenario
def the_first_of_two_unique_keys_orders_the_record_key(shop):
    shop.source("""create table pairs(u int not null, g int not null, n int,
        unique key ug(u, g), unique key gu(g, u)); insert into pairs values (1, 2, 0), (3, 4, 0)""")
    shop.start_copy("pairs")
    shop.apply("pairs", "update pairs set n = 1 where u = 1", "delete from pairs where u = 3")
    assert [each["op"] for each in shop.events("pairs")] == ["r", "r", "u", "d"]


@scenario
def a_key_that_keeps_changing_unlogged_is_a_problem(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    for key in ("id, n", "n, id") * 3:
        shop.source(f"""set sql_log_bin = 0; alter table items drop primary key,
            add primary key ({key}); set sql_log_bin = 1; update items set s = '{key}'""")
        shop.settle()
    shop.reports("shop.items keeps changing its key")
    shop.source("alter table items drop primary key, add primary key (id)")
    shop.until(lambda: not shop.source_problems(), "a logged change has repaired the table")
    shop.equal("items")


@scenario
def a_key_that_can_have_both_zeros_is_refused(shop):
    for options in ("engine = MEMORY", "partition by key(k) partitions 7"):
        shop.source(f"drop table if exists f; create table f(k float primary key) {options}")
        status, output = shop.check(shop.text(), "--connect")
        assert status and "may have both 0 and -0" in output, output


@scenario
def a_key_that_has_had_both_zeros_is_read_again(shop):
    shop.source("""create table f(k float primary key, n int); insert into f values (0, 1)""")
    shop.after_backlog("""alter table f partition by key(k) partitions 7;
        insert into f values (-1e-60, 2); delete from f where n = 2;
        alter table f remove partitioning""", "f")


@scenario
def a_merge_table_is_read_after_its_conversion(shop):
    shop.capture = {"tables": ["shop.*", "!shop.part"]}
    shop.source("""create table part(id int primary key) engine = MyISAM;
        insert into part values (1)""")
    shop.after_backlog("""create table whole(id int primary key) engine = MERGE union = (part);
        alter table whole engine = InnoDB""")
    shop.equal("whole")


@scenario
def a_csv_table_is_refused_and_read_after_its_conversion(shop):
    shop.start_copy()
    shop.source("create table f(k float not null) engine = CSV; insert into f values (1234567)")
    shop.stops("has the engine CSV")
    shop.source("alter table f engine = InnoDB")
    shop.restart()
    shop.settle()
    shop.expect("select k::float8 from shop.f", 1234570)


@scenario
@mysql_only
def a_table_is_read_again_when_it_stops_being_a_black_hole(shop):
    shop.source("create table a(id int primary key) engine = BLACKHOLE")
    shop.start_copy()
    shop.source("""create table b(id int primary key, engine int) engine = BLACKHOLE;
        create table c like b; set default_storage_engine = BLACKHOLE;
        create table d(id int primary key)""")
    for table in "abcd":
        shop.source(f"insert into {table}(id) values (1)")
        shop.expect(f"select id from shop.{table}", 1)
    shop.restart()
    for table in "abcd":
        shop.apply(table, f"alter table {table} engine = InnoDB")


@scenario
def a_partition_that_is_rebuilt_between_two_chunks_is_read(shop):
    shop.source(f"""create table many(id int primary key) partition by hash(id) partitions 2;
        insert into many select g from {numbers(1000)}; select get_lock('gate', 1)""")
    shop.capture = {"snapshot.chunk_rows": 100, "snapshot.filter": {"shop.many": GATE}}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()

    def await_state(state):
        shop.until(lambda: shop.source(
            f"select 1 from information_schema.processlist where state = '{state}'"), state)

    await_state("User lock")
    with concurrent.futures.ThreadPoolExecutor() as pool, shop.source.connect() as other:
        rebuilt = pool.submit(execute, other, """set sql_log_bin = 0; use shop;
            lock tables many write; alter table many rebuild partition p1; unlock tables""")
        await_state("Waiting for table metadata lock")
        shop.source("select release_lock('gate')")
        rebuilt.result()
    shop.equal("many")


@scenario
def ddl_between_two_chunks_is_no_problem(shop):
    shop.source(f"""create table many(id int primary key, a int);
        insert into many select g, g from {numbers(1000)}; select get_lock('gate', 1)""")
    shop.capture = {"snapshot.chunk_rows": 100, "snapshot.filter": {"shop.many": GATE}}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()

    def await_state(state):
        query = f"select 1 from information_schema.processlist where state = '{state}'"
        shop.until(lambda: shop.source(query), state)
    await_state("User lock")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        # Without the binlog, the read meets the change before the stream does.
        pool.submit(shop.server.sql,
                    "set sql_log_bin = 0; alter table shop.many rename column a to b")
        await_state("Waiting for table metadata lock")
        shop.source("do release_lock('gate')")
    shop.expect("select count(b) from shop.many", 1000)
    assert "cannot read table" not in shop.weir.log()


main()
