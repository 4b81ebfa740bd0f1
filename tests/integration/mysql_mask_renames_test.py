"""Goal: the source reports the clear values that a rename brings under a column rule.
Method: deliver a column in clear, and give it a hidden name in one or more steps."""
from mysql_masked import start_masked
from mysql_pipeline import GATE, main, numbers
from sync_pair import scenario

ANY_EMAIL = {"columns.mask": ["shop.*.email"]}
MAILS = "create table t(id int primary key, mail text); insert into t values (1, 'private-1')"


@scenario
def a_clear_column_that_takes_the_rules_name_is_a_problem(shop):
    start_masked(shop)
    shop.source("""alter table users add next varchar(40); update users set next = email;
        alter table users drop email, rename column next to email""")
    shop.reports("a rule hides shop.users.email", "in clear as shop.users.next")


@scenario
def a_clear_table_that_takes_the_rules_name_is_a_problem(shop):
    start_masked(shop)
    shop.source("""create table next(id int primary key, email varchar(40));
        insert into next select * from users; drop table users; rename table next to users""")
    shop.reports("a rule hides shop.users.email", "in clear as shop.next.email")
    shop.source("""create table other(id int primary key, mail varchar(40));
        insert into other values (1, 'private-1'); drop table users;
        alter table other rename column mail to email, rename to users""")
    shop.reports("in clear as shop.next.email", "in clear as shop.other.mail")


@scenario
def several_renames_in_a_backlog_bring_values_under_a_rule(shop):
    tables = "first", "second", "third"
    shop.source(";".join(f"""create table {each}(id int primary key, mail text);
        insert into {each} values (1, 'private-1')""" for each in tables))
    start_masked(shop, **{"columns.mask": ["shop.users*.email"]})
    shop.equal(*tables)
    shop.weir.stop()
    shop.source("""alter table first rename column mail to email; rename table first to users1;
        rename table second to users2; alter table users2 rename column mail to email;
        rename table third to next; alter table next rename column mail to email;
        rename table next to users3""")
    shop.run()
    shop.reports(*(f"in clear as shop.{each}.mail" for each in tables))


@scenario
def a_rename_under_an_inherited_rule_is_a_problem(shop):
    shop.source("""create table plain(id int primary key, n int); insert into plain values (1, 1);
        create table staging(id int primary key, contact text);
        insert into staging values (1, 'a');
        create table users0(id int primary key, pin int)""")
    start_masked(shop, **{"columns.mask": ["shop.*.email", "shop.users*.pin"]})
    shop.equal("plain", "staging")
    shop.source("""rename table plain to users2; alter table users2 add pin text;
        alter table users rename column email to contact; rename table staging to _users_gho""")
    shop.settle()
    assert "in clear" not in shop.source_problems()
    shop.restart()
    shop.source("""rename table users to _users_del, _users_gho to users;
        rename table users2 to other; alter table other drop pin, rename column n to pin""")
    shop.reports("in clear as shop.staging.contact", "in clear as shop.plain.n")


@scenario
def a_column_that_an_edit_has_shown_again_is_a_problem(shop):
    shop.source(MAILS + "; create table other(id int primary key, contact text)")
    start_masked(shop, **ANY_EMAIL)
    shop.equal("t")
    shop.source("alter table t rename column mail to email")
    shop.reports("in clear as shop.t.mail")
    shop.capture = {"columns.mask": ["shop.users.email", "shop.*.contact"]}
    shop.restart()
    shop.equal("t")
    shop.source("alter table t rename column email to contact")
    shop.reports("in clear as shop.t.email")


@scenario
def a_rename_in_a_table_that_returns_is_a_problem(shop):
    shop.source(MAILS + "; create table t2 like t; insert into t2 select * from t")
    start_masked(shop, **ANY_EMAIL)
    shop.equal("t", "t2")
    shop.capture = {**ANY_EMAIL, "tables": ["shop.*", "!shop.t*"]}
    shop.restart()
    shop.source("alter table t2 rename column mail to email")
    shop.settle()
    shop.weir.stop()
    shop.source("alter table t rename column mail to email")
    shop.capture = ANY_EMAIL
    shop.run()
    shop.reports("in clear as shop.t.mail", "in clear as shop.t2.mail")


@scenario
def a_rename_back_under_a_new_rule_is_a_problem(shop):
    shop.source(MAILS)
    start_masked(shop)
    shop.equal("t")
    shop.source("rename table t to backup")
    shop.equal("backup")
    shop.capture = {"columns.mask": ["shop.users.email", "shop.t.mail"]}
    shop.restart()
    shop.source("rename table backup to t")
    shop.reports("a rule hides shop.t.mail")


@scenario
def a_swap_is_a_problem_only_if_the_original_has_records(shop):
    tables = "filled", "unused"
    shop.source(";".join(f"create table {each}(id int primary key, mail text)" for each in tables))
    start_masked(shop, **ANY_EMAIL)
    for each in tables:
        shop.source(f"""create table _{each}_gho like {each};
            alter table _{each}_gho change mail email text""")
    shop.source("insert into filled values (1, 'private-1')")
    for each in reversed(tables):
        shop.source(f"rename table {each} to _{each}_del, _{each}_gho to {each}")
    shop.reports("in clear as shop.filled.mail")
    assert "in clear as shop.unused" not in shop.source_problems()


@scenario
def a_table_that_returns_and_is_renamed_at_once_is_a_problem(shop):
    mask = {"columns.mask": ["shop.users*.*mail"]}
    shop.source(MAILS)
    start_masked(shop, **mask)
    shop.equal("t")
    shop.capture = {**mask, "tables": ["shop.*", "!shop.t"]}
    shop.restart()
    shop.settle()
    shop.weir.stop()
    shop.source("rename table t to users1; create table t(id int primary key)")
    shop.capture = mask
    shop.run()
    shop.reports("in clear as shop.t.mail")


@scenario
def a_later_mask_finds_a_rename_through_an_uncaptured_name(shop):
    shop.source(MAILS)
    shop.start_copy("t")
    shop.source("rename table t to _t_del; rename table _t_del to people")
    shop.equal("people")
    shop.capture = {"columns.mask": ["shop.people.mail"]}
    shop.restart()
    shop.reports("under a former name")


def include(shop, *columns):
    shop.source("""create table people(id int primary key, a text, ssn text);
        create table items like people; insert into people values (1, 'shown', 'private-1')""")
    shop.capture = {"columns.include": [
        "shop.marks.id", "shop.items.*", *(f"shop.people.{each}" for each in columns)]}
    shop.run()
    shop.await_events("people", 2)


def row_after(shop, statements, table):
    """The new row of an insert into the table after the statements and a restart."""
    shop.source(statements)
    shop.settle()
    shop.restart()
    shop.source(f"insert into {table} select id + 1, 'x', 'private-2' from {table} limit 1")
    shop.settle()
    assert "private" not in str(shop.events(table))
    return shop.events(table, "c")[-1]["after"]


@scenario
def an_inclusion_follows_a_renamed_table_and_column(shop):
    include(shop, "id", "a")
    assert row_after(shop, """alter table people rename column a to b; rename table people to p;
        create table _p_gho like p; alter table _p_gho rename column b to c;
        insert into _p_gho select * from p; rename table p to _p_del, _p_gho to p;
        drop table _p_del""", "p") == {"id": 2, "c": "x"}


@scenario
def an_inclusion_ends_with_its_column(shop):
    include(shop, "id", "a")
    assert row_after(shop, """alter table people rename column a to b;
        alter table people drop b, add other text after id;
        alter table people rename column ssn to b""", "people") == {"id": 2}


@scenario
def an_inclusion_ends_with_its_table(shop):
    include(shop, "id")
    assert row_after(shop, """create table backup like items; drop table backup;
        rename table people to backup""", "backup") == {"id": 2}


@scenario
def an_inclusion_stays_with_its_table_in_a_swap(shop):
    include(shop, "id")
    assert row_after(shop, """rename table items to next;
        rename table next to former, people to next""", "next") == {"id": 2}


@scenario
def an_inclusion_follows_if_not_exists_or_is_a_problem(shop):
    include(shop, "id", "a")
    shop.settle()
    shop.weir.stop()
    shop.source("create table if not exists copy like people")
    shop.run()
    if not shop.server.is_mariadb:
        return shop.reports("the records of shop.copy lack id, a,")
    assert row_after(shop, "insert into copy select * from people", "copy") == {"id": 2, "a": "x"}


@scenario
def leaving_a_renamed_column_out_of_a_list_is_a_problem(shop):
    include(shop, "id", "a", "ssn")
    shop.source("alter table people rename column ssn to tax")
    shop.until(lambda: any("tax" in each["after"] for each in shop.events("people", "r")), "a read")
    shop.weir.stop()
    shop.capture["columns.include"].remove("shop.people.ssn")
    shop.run()
    shop.reports("an edit may hide a column of table shop.people", "under a former name")


@scenario
def a_rename_to_an_included_name_is_a_problem(shop):
    include(shop, "id", "a")
    shop.source("""create table next(id int primary key, a text, ssn text);
        insert into next select * from people; rename table people to former, next to people""")
    shop.settle()
    assert not shop.source_problems()
    shop.source("alter table people drop a, rename column ssn to a")
    shop.reports("left out column shop.people.ssn", "new name shop.people.a")
    shop.source("""create table other(id int primary key, pin text);
        insert into other values (1, 'x'); drop table items; rename table other to items""")
    shop.reports("left out column shop.other.pin", "new name shop.items.pin")


@scenario
def a_swap_that_ends_an_inclusion_is_a_problem(shop):
    include(shop, "id", "a")
    shop.capture["tables"] = ["marks", "people"]
    shop.run()
    shop.source("""alter table people rename column a to b;
        create table next(id int primary key, b text); insert into next select id, b from people;
        rename table people to former, next to people""")
    shop.reports("the records of shop.people lack b,")


@scenario
def a_rename_into_the_capture_is_a_problem_with_a_list(shop):
    include(shop, "id", "a")
    shop.source("""alter table items drop ssn; rename table people to _people_del;
        drop table items; rename table _people_del to items""")
    shop.reports("shop.items", "may have copies of hidden columns")


@scenario
def a_rename_before_the_first_read_is_a_problem_with_a_list(shop):
    shop.source(f"""create table items(id int primary key) select g as id from {numbers(500)};
        create table secret(id int primary key, email text); do get_lock('gate', 60)""")
    shop.capture = {"columns.include": ["marks.id", "items.id", "secret.id", "pub*.*"],
                    "snapshot.chunk_rows": 100, "snapshot.filter": {"shop.items": GATE}}
    shop.run()
    shop.await_events("items", 200)
    shop.source("rename table secret to public")
    shop.reports("shop.public was renamed from shop.secret before")


main()
