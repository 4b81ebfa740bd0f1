"""Goal: a value or key that records cannot show is a problem, and names in any character set reach
the right table. Method: store such values, and compare the copy and /health with the server."""
import pymysql
from mysql_pipeline import main, only_on
from pipeline_process import weir
from sync_pair import scenario


def as_client(shop, charset, statement):
    with pymysql.connect(host="127.0.0.1", port=shop.server.port, user="root", database="shop",
                         charset=charset, autocommit=True) as session, session.cursor() as cursor:
        cursor.execute(statement)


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
def a_zero_date_beside_the_epoch_in_a_key_is_a_problem(shop):
    shop.source("""set sql_mode = ''; create table mixed(at datetime(3) primary key);
        create table fine like mixed; insert into fine values (0), ('1970-01-01 00:00:00.1');
        insert into mixed values ('1970-01-01')""")
    shop.capture = {"format": "debezium"}
    shop.run()
    shop.await_events("mixed", 1)
    shop.restart()
    shop.source("insert into mixed values (0)")
    shop.reports("shop.mixed has both 0000-00-00 and 1970-01-01")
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


main()
