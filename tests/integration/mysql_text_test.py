"""Goal: a value or key that records cannot show is a problem, and names in any character set reach
the right table. Method: store such values, and compare the copy and /health with the server."""
import json

import pymysql
from mysql_pipeline import GATE, ITEMS, main, mysql_only, numbers, only_on
from node import free_port
from pipeline_process import weir
from reading import read_to_end
from sync_pair import EVOLVING, scenario


def as_client(shop, charset, *statements):
    with pymysql.connect(host="127.0.0.1", port=shop.server.port, user="root", database="shop",
                         charset=charset, autocommit=True) as session, session.cursor() as cursor:
        for each in statements:
            cursor.execute(each)


@scenario
def characters_that_unicode_lacks_are_a_problem(shop):
    """81 is unassigned in cp1250, and UCS-2 has no surrogate pairs."""
    shop.source("""create table known(id int primary key, s varchar(9) charset cp1250);
        create table fine like known; create table masked like known;
        create table streamed(id int primary key, s varchar(9) charset ucs2);
        insert into known values (1, x'4181'); insert into masked values (1, x'4181');
        insert into fine values (1, x'3f8a')""")
    shop.capture = {"columns.mask": ["shop.masked.s"]}
    shop.start_copy("fine")
    shop.reports("shop.known has characters in column s that Unicode lacks")
    shop.source("insert into streamed values (1, x'd83dde00'); insert into fine values (2, x'8a')")
    shop.reports("shop.streamed")
    done = weir("verify", "copy", "--file", shop.weir.file)
    found = [line for line in done.stdout.splitlines() if "different" in line]
    assert sorted(found) == ["shop.known: different id=1: s", "shop.streamed: different id=1: s"]
    shop.source("update known set s = 'A'; delete from streamed")
    done = weir("snapshot", "shop", "shop.known", "shop.streamed", "--file", shop.weir.file)
    assert done.returncode == 0, done
    shop.until(lambda: not shop.source_problems(), "the problems have ended")


@scenario
def a_value_that_becomes_null_is_a_problem(shop):
    shop.source("""set sql_mode = ''; create table known(id int primary key, born date);
        create table fine like known; create table streamed(id int primary key, n bigint unsigned);
        insert into known values (1, '2024-02-00'); insert into fine values (1, '0000-00-00')""")
    shop.capture = {"format": "debezium", "event.converting.failure.handling.mode": "warn"}
    shop.run()
    shop.reports("shop.known has records that lack the value of column born")
    shop.source(f"insert into streamed values (1, {2 ** 63})")
    shop.reports("shop.streamed has records that lack the value of column n")
    assert "shop.fine" not in shop.source_problems()
    shop.source("update known set born = '2024-02-01'; update streamed set n = 1")
    shop.settle()
    done = weir("snapshot", "shop", "shop.known", "shop.streamed", "--file", shop.weir.file)
    assert done.returncode == 0, done
    shop.until(lambda: not shop.source_problems(), "the problems have ended")
    shop.capture["event.converting.failure.handling.mode"] = "skip"
    shop.restart()
    shop.source("insert into known values (2, '2024-02-00')")
    shop.settle()
    shop.settle()
    assert not shop.source_problems()


@scenario
def a_zero_date_beside_the_epoch_in_a_key_is_a_problem(shop):
    shop.source("""set sql_mode = ''; create table mixed(at datetime(3) primary key);
        create table fine like mixed; insert into fine values (0), ('1970-01-01 00:00:00.1');
        insert into mixed values ('1970-01-01')""")
    shop.capture = {"format": "debezium"}
    shop.run()
    shop.await_events("mixed", 1)
    shop.restart()
    shop.source("insert into mixed values (0)")
    shop.reports("shop.mixed", "both 0000-00-00 and 1970-01-01")
    assert "shop.fine" not in shop.source_problems()


@scenario
def an_invalid_enum_beside_an_empty_label_is_a_problem(shop):
    shop.source("""set sql_mode = ''; create table known(e enum('', 'a') primary key);
        create table fine like known; create table streamed like known;
        insert into known values ('other'); insert into fine values (1)""")
    shop.run()
    shop.reports("shop.known", "ENUM")
    shop.source("delete from fine; insert into streamed values ('other')")
    shop.reports("shop.streamed")
    assert "shop.fine" not in shop.source_problems()


@scenario
@only_on("mariadb")
def the_servers_own_statements_are_in_utf8(shop):
    server = shop.use_own_server()
    shop.source("""create table `café`(id int primary key); insert into `café` values (1), (2);
        create table `thé`(id int primary key) engine = memory; insert into `thé` values (1)""")
    shop.capture = {"topic.naming.strategy": "io.debezium.schema.SchemaUnicodeTopicNamingStrategy"}
    shop.start_copy("café", "thé")
    as_client(shop, "latin1", "create or replace table `café`(primary key(id)) select 5 as id")
    shop.equal("café")
    shop.source.close()
    server.kill()
    server.start()
    as_client(shop, "latin1", "insert into `thé` values (3)")
    shop.equal("thé")


@scenario
def a_table_like_a_temporary_one_has_its_name_in_utf8(shop):
    shop.source("create table `café`(id int primary key); insert into `café` values (1)")
    shop.capture = {"topic.naming.strategy": "io.debezium.schema.SchemaUnicodeTopicNamingStrategy"}
    shop.start_copy("café")
    as_client(shop, "latin1", "create temporary table model(id int primary key)",
              "drop table `café`", "create table `café` like model")
    shop.equal("café")


@scenario
def a_read_does_not_end_the_problem_of_a_later_change(shop):
    shop.source("""create table items(id int primary key, e enum('a', x'4181') charset cp1250);
        insert into items values (1, 1), (300, 1); do get_lock('gate', 60)""")
    shop.capture = {"snapshot.filter": {"shop.items": GATE}}
    shop.run()
    shop.until(lambda: shop.source("""select 1 from information_schema.processlist
        where user = 'weir' and state = 'User lock'"""), "the read waits")
    shop.source("update items set e = 2 where id = 1")
    shop.reports("column e that Unicode lacks")
    shop.source("do release_lock('gate')")
    shop.until(lambda: shop.ids("items", "r") == [300], "the read has ended")
    shop.settle()
    assert "Unicode lacks" in shop.source_problems()


@scenario
def keys_that_records_round_or_blur_are_a_problem(shop):
    shop.source("""create table times(at datetime(6), n decimal(30, 9), primary key(at, n));
        create table digits like times; create table fine like times;
        create table labels(e set('', 'a') primary key); insert into labels values (1);
        insert into times values ('2024-01-01 00:00:00.0001', 1);
        insert into digits values ('2024-01-01', 9007199254740993);
        insert into fine values ('2024-01-01 00:00:00.001', 12345678901234.5)""")
    shop.capture = {"format": "debezium", "time.precision.mode": "connect",
                    "decimal.handling.mode": "double"}
    shop.run()
    shop.reports("time.precision.mode", "decimal.handling.mode", "empty label")
    assert "shop.fine" not in shop.source_problems()


@scenario
def sql_reads_a_bit_string_as_binary(shop):
    shop.source("""create table items(id int primary key, b bit(8), wide bit(64));
        insert into items values (1, 200, ~0), (2, 3, 2), (3, null, 1)""")
    shop.add("sums", "id", """select id, sum(b::int & 15) b, max(wide::bigint) wide, max(b::text) s
        from "shop.shop.items" group by id""")
    shop.more = shop.sink("copy", {**EVOLVING, "from": ["sums"]})
    shop.run()
    shop.expect("select b, wide, s from sums", (8, -1, "11001000"), (3, 2, "00000011"),
                (None, 1, None))
    assert "only Postgres knows" not in shop.weir.log()
    done = weir("sql", "--bootstrap", shop.weir.address, "-q",
                'select b::numeric from "shop.shop.items"')
    assert done.returncode != 0 and "cannot cast type bit to numeric" in done.stderr, done


@scenario
def a_new_column_with_a_former_ones_field_name_is_read(shop):
    shop.source("create table items(id int primary key, `имя` text);"
                "insert into items values (1, 'a')")
    shop.capture = {"format": "debezium", "field.name.adjustment.mode": "avro"}
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.expect("select id, ___ from items", (1, "a"))
    shop.source("alter table items drop `имя`, add `код` text")
    shop.expect("select id, ___ from items", (1, None))


@scenario
def a_repeated_label_in_a_key_is_a_problem(shop):
    shop.source("""set sql_mode = ''; create table items(e enum('a', 'a') primary key);
        insert into items values (1), (2)""")
    shop.run()
    shop.reports("shop.items", "lists twice")


@scenario
def a_filtered_read_does_not_end_a_problem(shop):
    shop.source("create table items(id int primary key, s varchar(9) charset cp1250)")
    shop.capture = {"snapshot.filter": {"shop.items": "id > 5"}}
    shop.start_copy("items")
    shop.source("insert into items values (1, x'4181')")
    shop.reports("Unicode lacks")
    assert weir("snapshot", "shop", "shop.items", "--file", shop.weir.file).returncode == 0
    shop.reports("snapshot.filter may skip rows")


@scenario
def a_chunk_may_end_at_an_invalid_date(shop):
    shop.source(f"""set sql_mode = 'ALLOW_INVALID_DATES';
        create table items(day date, id int, primary key(day, id));
        insert into items select if(g <= 100, '2020-02-31', '2021-01-01'), g from {numbers(150)}""")
    shop.capture = {"snapshot.chunk_rows": 100}
    shop.run()
    shop.until(lambda: sorted(shop.ids("items")) == list(range(1, 151)), "all rows are read")


@scenario
@mysql_only
def json_above_the_packet_limit_is_not_read_as_empty(shop):
    shop.use_own_server()
    shop.source("""create table items(id int primary key, doc json);
        insert into items values (1, json_array(repeat('"', 600000)));
        set global max_allowed_packet = 1048576""")
    shop.more = shop.sink("copy", EVOLVING)
    shop.run()
    shop.reports("shop.items", "max_allowed_packet")
    assert not shop.events("items")
    shop.source("set global max_allowed_packet = 67108864")
    shop.expect("select length(doc->>0) from shop.items", 600000)
    shop.source("set global max_allowed_packet = 1048576")
    done = weir("verify", "copy", "--file", shop.weir.file)
    assert done.returncode == 2 and "max_allowed_packet" in done.stdout, done


@scenario
def columns_with_one_adjusted_name_are_a_problem(shop):
    shop.source("create table people(id int primary key, `姓名` text, `地址` text)")
    shop.capture = {"format": "debezium", "field.name.adjustment.mode": "avro"}
    shop.run()
    shop.reports("shop.people has the columns 姓名 and 地址", "avro_unicode")


@scenario
def avro_names_the_option_for_columns_with_one_adjusted_name(shop):
    shop.more = f'[registry]\nlisten = "127.0.0.1:{free_port()}"\n'
    shop.capture = {"format": "debezium", "converter": "avro"}
    shop.run()
    shop.source("insert into marks values (1)")
    shop.await_events("marks", 1)
    shop.source("""create table people(id int primary key, `姓名` text, `地址` text);
        insert into people values (1, 'a', 'b')""")
    shop.stops("occurs twice", "avro_unicode")
    shop.capture["field.name.adjustment.mode"] = "avro_unicode"
    shop.restart()
    shop.await_events("people", 1)


@scenario
def defaults_in_schemas_are_those_of_debezium(shop):
    shop.source(r"""set time_zone = '+09:00';
        create table t(at timestamp(3) default current_timestamp(3),
            fixed timestamp(3) default '2001-01-01', name varbinary(4) default 'ab',
            cut varbinary(4) default 'a\0b', primary key (at, fixed, name, cut));
        insert into t values ()""")
    shop.capture = {"format": "debezium", "key_converter": "json_schema"}
    shop.run()
    shop.await_events("t", 1)
    record = next(iter(read_to_end(shop.weir.address, "shop.shop.t", 1)))
    found = [each.get("default") for each in json.loads(record.key())["schema"]["fields"]]
    assert found == ["1970-01-01T00:00:00Z", "2000-12-31T15:00:00.000Z", "YWI=", None], found


@scenario
def a_replaced_nul_is_a_problem_until_it_is_accepted(shop):
    shop.source(ITEMS)
    shop.start_copy("items")
    shop.source("update items set s = x'610062' where id = 1")
    shop.problem("shop.items has had U.FFFD in place of the character NUL")
    shop.restart()
    shop.problem("accept_nul")
    shop.more = shop.sink("copy", {**EVOLVING, "accept_nul": True})
    shop.restart()
    shop.source("update items set s = x'610063' where id = 1")
    shop.expect("select s from shop.items where id = 1", "a\ufffdc")
    assert not shop.weir.trace("copy")


@scenario
def binary_labels_are_the_same_in_snapshot_and_stream(shop):
    shop.source("""create table flags(id int primary key, e enum('a', 'b') charset binary,
        s set('x', 'y') charset binary); insert into flags values (1, 'b', 'x,y')""")
    shop.start_copy()
    shop.expect("select e, s from shop.flags", ("b", "x,y"))
    shop.source("insert into flags values (2, 'a', 'y')")
    shop.expect("select e, s from shop.flags", ("b", "x,y"), ("a", "y"))
    assert shop.ids("flags") == [1, 2] and not shop.source_problems()


@scenario
def a_column_named_like_a_hidden_one_is_kept_or_refused(shop):
    create = "create table t(id int primary key, DB_ROW_HASH_1 bigint); insert into t values (1, 7)"
    shop.after_backlog(create + "; drop table t")
    if shop.server.is_mariadb:
        shop.reports("shop.t has a name that begins with DB_ROW_HASH_")
        shop.source(create)
        assert "like MariaDB's internal columns" in shop.check(shop.text(), "--connect")[1]
    else:
        assert [each["after"] for each in shop.events("t", "c")] == [{"id": 1, "DB_ROW_HASH_1": 7}]


@scenario
@only_on("mariadb")
def a_dropped_period_is_no_column(shop):
    shop.source("""create table t(id int primary key, period int, s date, e date,
        period for p(s, e)); insert into t values (1, 8, '2020-01-01', '2021-01-01')""")
    shop.capture = {"skipped.operations": "d"}
    shop.start_copy("t")
    shop.source("""delete from t; alter table t drop period for p;
        insert into t values (2, 9, '2020-01-01', '2021-01-01')""")
    shop.expect("select id, period from shop.t order by id", (1, 8), (2, 9))


@scenario
def a_negative_zero_is_one_key_in_snapshot_and_stream(shop):
    shop.source("create table f(k float primary key); insert into f values (-1e-60)")
    shop.start_copy("f")
    shop.apply("f", "delete from f")
    read, deleted = shop.events("f", "rd")
    assert read["after"] == deleted["before"]


@scenario
@mysql_only
def a_surrogate_in_json_is_a_problem(shop):
    shop.source("""set sql_mode = ''; create table known(id int primary key, j json);
        create table streamed like known;
        insert into known values (1, json_array(_ucs2 x'd83d'))""")
    shop.run()
    shop.reports("shop.known has characters in column j that Unicode lacks")
    shop.settle()
    shop.source("insert into streamed select * from known")
    shop.reports("shop.streamed has characters in column j")


@scenario
def sql_warns_that_it_orders_an_enum_by_bytes(shop):
    shop.source("""create table items(id int primary key, e enum('low', 'mid', 'high'));
        insert into items values (1, 'high'), (2, 'low'), (3, 'mid')""")

    def ordered(by):
        return weir("sql", "--bootstrap", shop.weir.address, "-q",
                    f"select e from {form}_items order by {by}")

    for form in "exact", "debezium":
        shop.capture = {"format": form, "topic": form + "_{table}"}
        shop.run()
        shop.until(lambda: "3 rows" in ordered("e").stdout, "all rows")
        assert "positions of its labels" in ordered("e").stderr
        done = ordered("array_position(array['low', 'mid', 'high'], e)")
        assert done.stdout.split()[2:5] == ["low", "mid", "high"], done
        assert "labels" not in done.stderr


@scenario
def debeziums_placeholder_as_data_is_a_problem_until_a_read(shop):
    shop.source("""create table t(id int primary key, s text, n int);
        insert into t values (1, 'a', 1)""")
    shop.capture = {"format": "debezium"}
    shop.start_copy()
    shop.expect("select s from public.t", "a")
    shop.source("update t set s = '__debezium_unavailable_value'")
    shop.reports("shop.t", "column s to Debezium's placeholder")
    assert weir("snapshot", "shop", "shop.t", "--file", shop.weir.file).returncode == 0
    shop.source("update t set n = 2")
    shop.expect("select s, n from public.t", ("__debezium_unavailable_value", 2))
    shop.until(lambda: not shop.source_problems(), "the problem ends")


@scenario
def the_placeholder_counts_in_a_blob_and_during_a_read(shop):
    shop.source(f"""create table t(id int primary key, b blob, secret text, n int);
        insert into t select g, '__debezium_unavailable_value', '', 0 from {numbers(500)};
        do get_lock('gate', 60)""")
    shop.capture = {"format": "debezium", "snapshot.chunk_rows": 100,
                    "snapshot.filter": {"shop.t": GATE}, "columns.mask": ["t.secret"]}
    shop.run()
    shop.await_events("t", 200)
    shop.source("update t set b = '', secret = '__debezium_unavailable_value' where id = 1")
    shop.settle()
    assert not shop.source_problems()
    shop.source("update t set n = 1 where id = 260")
    shop.reports("shop.t", "column b to Debezium's placeholder")


@scenario
def the_end_of_a_field_collision_reads_the_table_again(shop):
    shop.source("""create table t(id int primary key, 姓名 text, 地址 text);
        insert into t values (1, 'name', 'address')""")
    shop.target("create table t(id int primary key, __ text)")
    shop.capture = {"format": "debezium", "field.name.adjustment.mode": "avro"}
    shop.start_copy()
    shop.reports("姓名")
    shop.source("alter table t drop 地址")
    shop.expect("select __ from t", "name")


@scenario
def a_shared_topic_stays_a_problem_after_the_drop_of_a_table(shop):
    shop.source("""create table 注文(id int primary key); create table 顧客 like 注文;
        insert into 注文 values (1); insert into 顧客 values (1)""")
    shop.capture = {"format": "debezium"}
    shop.run()
    shop.await_events("__", 2)
    shop.reports("share the topic")
    shop.source("drop table 顧客")
    shop.reports("shop.注文 has a topic with rows of shop.顧客")


main()
