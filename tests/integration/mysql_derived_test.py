"""Goal: the source reports a column that the server computes from hidden values.
Method: mask a column, and use it in generated columns and defaults."""
from mysql_masked import LIMIT, MASK, USERS, start_masked
from mysql_pipeline import main
from sync_pair import scenario

LOW = "alter table users add low varchar(40) as (lower(email))"


def accept(shop):
    for action in ("accept", "report"):
        shop.settle()
        shop.weir.stop()
        shop.capture["on_difference"] = action
        shop.run()


@scenario
def check_and_health_name_each_revealing_column(shop):
    shop.source("""set sql_quote_show_create = 0;
        create table users(id int primary key, email varchar(40), `电话` varchar(40), n int,
            low varchar(40) as (lower(EMAIL)), phone varchar(40) as (trim(`电话`)) stored,
            login varchar(40) default (upper(email)), label varchar(40) as (concat('email', n)),
            masked varchar(40) as (upper(email)));
        set sql_quote_show_create = 1""")
    shop.capture = {"columns.mask": ["users.email", "users.电话", "users.masked"]}
    warnings = [f"shop.users.{each} is computed from" for each in ("low", "phone", "login")]
    found = shop.check(shop.text(), "--connect")[1]
    assert all(each in found for each in warnings) and found.count("is computed") == 3, found
    shop.run()
    shop.reports(*warnings)
    assert shop.source_problems().count("is computed") == 3


@scenario
def an_accepted_column_is_reported_only_if_it_changes(shop):
    start_masked(shop)
    shop.source("alter table users add head varchar(40) as (left(email, 1))")
    shop.reports("shop.users.head is computed from hidden values (email)")
    shop.until(lambda: len(shop.events("users", "r")) == 2, "the repair")
    accept(shop)
    shop.source("alter table users add n int not null default 7")
    shop.expect("select n from shop.users", (7,))
    shop.source(shop.source("show create table users")[0][1].replace("`users`", "_users_gho"))
    shop.settle()
    assert not shop.source_problems()
    shop.source("""set sql_log_bin = 0;
        alter table users modify head varchar(40) as (left(email, 40)); set sql_log_bin = 1;
        alter table users add m int""")
    shop.reports("shop.users.head is computed")


@scenario
def a_column_that_exists_only_in_a_backlog_is_reported(shop):
    start_masked(shop)
    shop.weir.stop()
    shop.source(f"""{LOW}; insert into users(id, email) values (2, 'private-2');
        alter table users drop low""")
    shop.run()
    shop.reports("shop.users.low is computed")


@scenario
def a_new_rule_is_checked_without_a_read_of_rows(shop):
    shop.source(f"{USERS}; {LOW}")
    shop.start_copy("users")
    shop.weir.stop()
    shop.capture = {**MASK, "snapshot.repair": False}
    shop.run()
    shop.reports("shop.users.low is computed")


@scenario
def a_column_that_a_list_leaves_out_counts_as_hidden(shop):
    shop.source(f"{USERS}; {LOW}")
    shop.capture = {"columns.include": ["marks.id", "users.id", "users.low"]}
    shop.run()
    shop.reports("shop.users.low is computed from hidden values (email)")


@scenario
def a_default_of_an_online_schema_change_is_reported(shop):
    start_masked(shop)
    shop.weir.stop()
    shop.source("""create table _users_gho like users;
        alter table _users_gho add login varchar(40) default (lower(email));
        insert into _users_gho(id, email) select * from users;
        rename table users to _users_del, _users_gho to users;
        alter table users alter login drop default""")
    shop.run()
    shop.reports("login is computed from hidden values (email)")


@scenario
def a_computed_key_is_reported_even_if_it_is_not_included(shop):
    shop.source("""create table users(email varchar(40), n int,
        login varchar(40) default (lower(email)) primary key)""")
    shop.capture = {**MASK, "columns.include": ["marks.id", "users.email", "users.n"]}
    assert "users.login is computed" in shop.check(shop.text(), "--connect")[1]
    shop.run()
    shop.reports("shop.users.login is computed")


@scenario
def constants_and_keywords_are_no_hidden_columns(shop):
    shop.capture = {"columns.include": ["marks.id", "t.id", "t.n", "t.at", "t.m", "t.b"], **LIMIT}
    shop.start_copy("marks")
    shop.source("""create table t(id int primary key, n int default 0,
            at timestamp default current_timestamp, m int as (case when n > 1 then 2 end));
        alter table t add b bit default b'1', alter n set default 1;
        insert into t(id) values (1)""")
    shop.expect("select id from shop.t", 1)
    assert "is computed" not in shop.source_problems()


@scenario
def a_default_of_a_table_without_a_definition_is_reported(shop):
    shop.capture = {"columns.include": ["marks.id", "users.id", "users.login"]}
    shop.start_copy("marks")
    shop.weir.stop()
    shop.source("""create table users(id int primary key, email varchar(40));
        alter table users add login varchar(40) default (lower(email));
        insert into users(id, email) values (1, 'x'); alter table users alter login drop default""")
    shop.run()
    shop.reports("shop.users.login is computed from hidden values (email)")


@scenario
def a_rule_for_the_whole_table_does_not_cover_the_rest(shop):
    shop.source("""create table cards(id int primary key, pan varchar(19), code char(3),
        num bigint as (cast(pan as signed)), head varchar(19) as (lower(pan)),
        twice int as (id * 2), low char(3) as (lower(code)),
        doc json, size int as (json_length(doc)))""")
    shop.capture = {"columns.truncate": {"shop.cards.*": 4, "shop.cards.head": 4}}
    assert "cards.num is computed" in shop.check(shop.text(), "--connect")[1]
    shop.run()
    shop.reports("shop.cards.num is computed", "shop.cards.size is computed")
    assert shop.source_problems().count("is computed") == 2
    shop.weir.stop()
    shop.source("""drop table cards; create table cards(id int primary key, pan varchar(19),
        brief bigint as (cast(pan as signed))); alter table cards drop brief""")
    shop.run()
    shop.reports("shop.cards.brief is computed")


@scenario
def a_default_of_a_replacement_is_reported_at_its_swap(shop):
    start_masked(shop, tables=["users", "marks"])
    shop.source("alter table users add login varchar(40)")
    shop.source("""create table stage like users;
        alter table stage alter login set default (lower(email));
        insert into stage(id, email) select id, email from users;
        alter table stage alter login drop default""")
    shop.settle()
    assert not shop.source_problems()
    shop.restart()
    shop.source("rename table users to former, stage to users")
    shop.reports("has had a computed column under its former name shop.stage")
    shop.source("""create table _users_gho(id int primary key, email varchar(40),
        login varchar(40) default (lower(email)))""")
    shop.reports("shop.users.login is computed")


main()
