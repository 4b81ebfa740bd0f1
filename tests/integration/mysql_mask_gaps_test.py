"""Goal: a column rule holds, or a problem is reported, if the source has missed a rename.
Method: change tables in a purged binlog or before a reset, and look for the clear values."""
from mysql_masked import LIMIT, MASK, RENAME, USERS, start_masked, stays_hidden
from mysql_pipeline import main
from sync_pair import scenario


@scenario
def a_mask_follows_a_table_that_is_renamed_in_a_purged_binlog(shop):
    start_masked(shop, on_gap="resnapshot")
    shop.weir.stop()
    shop.source("rename table users to members; alter table members add n int")
    shop.server.purge_binlogs()
    shop.run()
    shop.expect("select id, email from shop.members", (1, "****"))
    assert "may have the rows of shop.users" in shop.weir.log()


@scenario
def a_mask_follows_only_a_similar_table_in_a_purged_binlog(shop):
    start_masked(shop, on_gap="resnapshot")
    shop.weir.stop()
    shop.source(f"""rename table users to former; create table users like former;
        alter table former {RENAME}; create table shops(id int primary key, n int, email text);
        insert into shops values (1, 1, 'public')""")
    shop.server.purge_binlogs()
    shop.run()
    shop.expect("select id, address from shop.former", (1, "****"))
    shop.equal("shops")


@scenario
def a_mask_follows_a_rename_in_a_purged_binlog(shop):
    start_masked(shop, on_gap="resnapshot")
    shop.weir.stop()
    shop.source(f"alter table users {RENAME}")
    shop.server.purge_binlogs()
    shop.run()
    stays_hidden(shop)
    shop.reports("email to address")


@scenario
def a_limit_does_not_mislead_the_guess_after_a_gap(shop):
    shop.source("create table zones(id int primary key, address varchar(9))")
    start_masked(shop, on_gap="resnapshot", **LIMIT)
    shop.settle()
    shop.weir.stop()
    shop.source(f"""rename table users to members; alter table members {RENAME};
        create table stock(sku int primary key, n int); insert into stock values (5, 7)""")
    shop.server.purge_binlogs()
    shop.run()
    shop.expect("select id, address from shop.members", (1, "****"))
    shop.equal("stock")
    assert "private" not in str(shop.events("members"))


@scenario
def a_rule_for_a_whole_table_follows_its_copy_in_a_gap(shop):
    shop.source(USERS)
    shop.capture = {"columns.truncate": {"shop.users.*": 3}, "on_gap": "resnapshot"}
    shop.start_copy()
    shop.settle()
    shop.weir.stop()
    shop.source(f"""create table members like users; insert into members select * from users;
        alter table members {RENAME};
        create table stock(sku int primary key, title text);
        insert into stock values (1, 'long')""")
    shop.server.purge_binlogs()
    shop.run()
    shop.expect("select address from shop.members", "pri")
    shop.equal("stock")


@scenario
def a_hidden_column_that_a_gap_has_lost_is_a_problem(shop):
    start_masked(shop, on_gap="resnapshot")
    shop.settle()
    shop.weir.stop()
    shop.source(f"rename table users to members; alter table members {RENAME}, add n int")
    shop.server.purge_binlogs()
    shop.run()
    shop.reports("shop.members is new to the source", "hidden values in clear")


@scenario
def a_table_that_a_query_creates_in_a_gap_is_a_problem(shop):
    start_masked(shop, on_gap="resnapshot")
    shop.settle()
    shop.weir.stop()
    shop.source("create table backup as select email from users")
    shop.server.purge_binlogs()
    shop.run()
    shop.reports("shop.backup is new to the source", "hidden values in clear")


def reset_after(shop, statements):
    shop.settle()
    shop.weir.ask("PUT", "/connectors/shop/stop")
    shop.until(lambda: shop.weir.state("shop") == "STOPPED", "the stop")
    shop.source(statements)
    shop.weir.ask("DELETE", "/connectors/shop/offsets")
    shop.weir.ask("PUT", "/connectors/shop/resume")


@scenario
def a_table_that_is_new_after_a_reset_is_a_problem(shop):
    shop.source("create table staff(id int primary key, email text, n int, m int)")
    start_masked(shop, **{"columns.mask": ["shop.*.email"]})
    reset_after(shop, f"rename table users to members; alter table members {RENAME}, add n int")
    shop.reports("shop.members is new to the source", "shop.users is gone")


@scenario
def a_reset_of_unchanged_tables_is_no_problem(shop):
    shop.source("create table shops(id int primary key, email text, city text)")
    start_masked(shop)
    shop.equal("shops")
    reset_after(shop, "insert into users values (2, 'private-2')")
    shop.expect("select id, email from shop.users", (1, "****"), (2, "****"))
    shop.settle()
    assert not shop.source_problems()


@scenario
def a_gap_is_a_problem_while_a_rule_hides_a_column(shop):
    shop.source("create table notes(id int primary key, body varchar(40))")
    start_masked(shop, on_gap="resnapshot")
    shop.equal("notes")
    shop.weir.stop()
    shop.source("""drop table notes; rename table users to notes; create table users like notes;
        alter table notes rename column email to body""")
    shop.server.purge_binlogs()
    shop.run()
    shop.reports("hidden values in clear", "check the column rules")
    reset_after(shop, "insert into users values (2, 'private-2')")
    shop.expect("select id, email from shop.users", (2, "****"))
    shop.reports("check the column rules")
    shop.capture["on_difference"] = "accept"
    shop.restart()
    shop.settle()
    shop.capture = MASK
    shop.restart()
    shop.settle()
    assert not shop.source_problems()


def rotates_before_a_reset(shop, before="", after="", **options):
    shop.source("create table former(id int primary key, email varchar(40), n int)")
    shop.source(USERS + "; alter table users add n int")
    shop.capture = {**MASK, **options}
    shop.start_copy("former")
    shop.expect("select email from shop.users", "****")
    reset_after(shop, f"""{before} drop table former; rename table users to former;
        create table users like former; {after}""")


@scenario
def a_known_table_that_may_have_been_replaced_is_a_problem(shop):
    rotates_before_a_reset(shop, **{"columns.truncate": {"shop.former.email": 20}})
    shop.reports("shop.former has columns of shop.users without its rules")


@scenario
def a_replaced_table_with_a_further_column_is_a_problem(shop):
    rotates_before_a_reset(shop, before="alter table users add m int;")
    shop.reports("shop.former has the new column m")


@scenario
def a_replaced_table_with_a_renamed_column_is_a_problem(shop):
    rotates_before_a_reset(shop, after=f"alter table former {RENAME}")
    shop.reports("shop.former has the new column address")


@scenario
def a_replaced_table_with_fewer_columns_is_a_problem(shop):
    rotates_before_a_reset(shop, before="alter table users drop n;")
    shop.reports("shop.former has lost the column n")


@scenario
def a_replaced_table_with_other_clear_names_is_a_problem(shop):
    rotates_before_a_reset(shop, before="alter table users rename column n to m;")
    shop.reports("shop.former has the new column m")


@scenario
def a_hidden_column_that_takes_a_clear_name_is_a_problem(shop):
    shop.source(USERS + "; alter table users add address text")
    shop.capture = MASK
    shop.start_copy()
    shop.expect("select email from shop.users", "****")
    reset_after(shop, f"alter table users drop address; alter table users {RENAME}")
    shop.reports("shop.users has lost the column email")


@scenario
def a_mask_follows_a_shadow_table_with_a_cascade(shop):
    columns = """(id int primary key, org int, email varchar(99),
        foreign key (org) references orgs(id) on delete cascade)"""
    shop.source(f"""create table orgs(id int primary key); create table users{columns};
        insert into users values (1, null, 'secret')""")
    shop.capture = {"columns.mask": ["shop.users.email"]}
    shop.start_copy()
    shop.source(f"""create table _users_gho{columns};
        alter table _users_gho change email former varchar(99), add email varchar(99);
        insert into _users_gho(id, former) select id, email from users;
        rename table users to _users_del, _users_gho to users""")
    shop.until(lambda: "former" in str(shop.events("users", "r")), "the table is read again")
    assert "secret" not in str(shop.events("users"))


@scenario
def a_mask_follows_a_query_of_a_table_that_has_left(shop):
    shop.source("create table t(id int primary key, s text); insert into t values (1, 'secret')")
    shop.capture = {"tables": ["shop.*", "!shop.attic"], "columns.mask": ["shop.t.s"]}
    shop.start_copy()
    shop.source("rename table t to attic; create table copied select * from attic")
    shop.reports("shop.copied was created by a query")
    shop.settle()
    assert shop.events("copied", "c") and "secret" not in str(shop.events("copied"))


main()
