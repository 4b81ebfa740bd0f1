"""Goal: a column rule holds through renames and copies, also while the catalog is ahead of
the stream. Method: look for the clear values in the topic and in the copy in Postgres."""
from mysql_masked import LIMIT, MASK, RENAME, USERS, start_masked, stays_hidden
from mysql_pipeline import GATE, ITEMS, SWAP, main, numbers, only_on
from pipeline_process import weir
from reading import read_to_end
from sync_pair import scenario


@scenario
def a_misspelled_mask_delivers_nothing(shop):
    shop.source(USERS)
    shop.capture = {"columns.mask": ["shop.users.emial"]}
    status, output = shop.check(shop.text(), "--connect")
    assert status != 0 and "shop.columns.mask: the column rule" in output, output
    shop.run()
    shop.reports("emial", "matches no column")
    assert "streaming from" not in shop.weir.log()


@scenario
def a_misspelled_mask_does_not_replace_one_that_worked(shop):
    start_masked(shop)
    shop.capture = {"columns.mask": ["shop.users.emial"]}
    shop.source("insert into users values (2, 'private-2')")
    shop.restart()
    shop.reports("emial", "matches no column")
    shop.capture = MASK
    shop.restart()
    shop.expect("select id, email from shop.users", (1, "****"), (2, "****"))
    assert "private" not in str(shop.events("users"))


@scenario
def a_mask_is_not_edited_before_its_rename_is_delivered(shop):
    start_masked(shop)
    shop.weir.stop()
    shop.source(f"insert into users values (2, 'private-2'); alter table users {RENAME}")
    edited = {"columns.mask": ["shop.users.address"]}
    shop.capture = edited
    shop.run()
    shop.reports("shop.users.email", "keep its rule")
    for shop.capture in MASK, edited:
        shop.restart()
        shop.settle()
    shop.expect("select id, address from shop.users", (1, "****"), (2, "****"))
    assert "private" not in str(shop.events("users"))


@scenario
def a_mask_is_not_edited_early_if_its_name_is_used_again(shop):
    start_masked(shop)
    shop.weir.stop()
    shop.source(f"""insert into users values (2, 'private-2');
        alter table users {RENAME}, add email bool""")
    shop.capture = {"columns.mask": ["shop.users.address"]}
    shop.run()
    shop.reports("shop.users.email", "keep its rule")


@scenario
def a_mask_follows_an_online_schema_change(shop):
    start_masked(shop)
    shadow = "__users_new"
    shop.source(f"""create table {shadow} like users; alter table {shadow} {RENAME};
        insert into {shadow} select * from users;
        rename table users to _users_del, {shadow} to users""")
    stays_hidden(shop)
    shop.restart()
    shop.settle()
    assert not shop.source_problems()


@scenario
def a_mask_follows_a_rename_in_a_table_that_is_not_captured(shop):
    start_masked(shop, tables=["shop.users", "shop.marks"])
    shop.source(f"""rename table users to away; alter table away {RENAME};
        rename table away to users""")
    stays_hidden(shop)
    assert not shop.source_problems()


@scenario
def a_mask_follows_a_column_whose_case_changes(shop):
    start_masked(shop)
    shop.source("alter table users modify Email varchar(50)")
    shop.expect('select id, "Email" from shop.users', (1, "****"))
    shop.await_events("users", 4)
    shop.settle()
    assert "private" not in str(shop.events("users"))


@scenario
def a_mask_follows_a_table_that_is_captured_later(shop):
    start_masked(shop, tables=["users", "marks"])
    shop.source("""create table backup like users; insert into backup select * from users;
        rename table users to away; rename table away to members""")
    shop.settle()
    shop.capture = MASK
    shop.restart()
    for table in "backup", "members":
        shop.expect(f"select id, email from shop.{table}", (1, "****"))


@scenario
def a_mask_stays_with_the_table_that_a_schema_change_leaves(shop):
    start_masked(shop)
    shop.source("create table _users_gho like users; alter table _users_gho drop email")
    shop.settle()
    shop.restart()
    shop.source("""update users set id = 2; insert into _users_gho select id from users;
        rename table users to _users_del, _users_gho to users; rename table _users_del to backup""")
    shop.expect("select id, email from shop.backup", (2, "****"))
    assert not shop.source_problems()


@scenario
def an_include_list_follows_renames(shop):
    shop.source(ITEMS)
    shop.capture = {"columns.include": ["items.id", "items.n", "marks.id", "items.x"]}
    assert "items.x matches no column" in shop.check(shop.text(), "--connect")[1]
    shop.start_copy()
    shop.source("alter table items rename column n to m; rename table items to things")
    shop.expect("select * from shop.things", (1, 10), (2, 20), (3, 30))


@scenario
def a_mask_applies_to_the_copy_of_a_table_that_has_had_no_rows(shop):
    start_masked(shop, **{"columns.mask": ["shop.user*.email"]})
    shop.weir.stop()
    shop.source("""create table users2(id int primary key, email text);
        create table if not exists backup like users2;
        insert into backup values (1, 'private')""")
    shop.run()
    shop.expect("select id, email from shop.backup", (1, "****"))


@scenario
def a_mask_applies_to_a_table_that_is_created_like_its_own(shop):
    start_masked(shop)
    shop.source("create table backup like users; insert into backup select * from users")
    shop.expect("select id, email from shop.backup", (1, "****"))


@scenario
def a_mask_follows_a_column_that_ddl_spells_differently(shop):
    shop.source("""create table users(id int primary key, prénom text, né int);
        insert into users values (1, 'private-1', 5)""")
    shop.capture = {"columns.mask": ["shop.users.prénom"]}
    shop.start_copy()
    shop.expect("select prénom from shop.users", "****")
    table = "users." if shop.server.is_mariadb else ""
    shop.source(f"""alter table users change {table}PRÉNOM address text, add prénom text;
        alter table users drop {table}NÉ, add né int""")
    stays_hidden(shop)
    shop.expect("select count(né) from shop.users", 0)


@scenario
@only_on("mariadb")
def a_mask_follows_a_partition_that_becomes_a_table(shop):
    shop.source(USERS + """; alter table users partition by range (id)
        (partition early values less than (9), partition late values less than maxvalue)""")
    shop.capture = MASK
    shop.start_copy()
    shop.source("alter table users convert partition early to table archive")
    shop.expect("select id, email from shop.archive", (1, "****"))


@scenario
@only_on("mariadb")
def a_mask_follows_a_table_that_is_named_with_a_leading_dot(shop):
    start_masked(shop)
    shop.source(f"alter table .users {RENAME}, add email int")
    stays_hidden(shop)
    shop.apply("users", "truncate table .users")


@scenario
def a_mask_follows_a_rename_that_the_binlog_lacks(shop):
    start_masked(shop)
    shop.source("""set sql_log_bin = 0; rename table users to people; set sql_log_bin = 1;
        insert into people values (2, 'private-2')""")
    shop.expect("select id, email from shop.people", (1, "****"), (2, "****"))
    shop.reports("shop.people has appeared without a statement")


@scenario
def a_mask_follows_a_table_that_a_query_creates(shop):
    start_masked(shop)
    shop.source("create table ids as select id from users")
    shop.equal("ids")
    assert not shop.source_problems()
    shop.source("create table backup as select email, 7 as n from users")
    shop.expect("select email, n from shop.backup", ("****", 7))
    shop.reports("shop.backup was created by a query", "shop.users.email")
    shop.restart()
    shop.source("insert into backup values ('private-2', 8)")
    shop.expect("select email, n from shop.backup", ("****", 7), ("****", 8))
    assert "private" not in str(shop.events("backup"))


@scenario
def a_mask_follows_a_query_before_the_snapshot_has_its_table(shop):
    shop.source(f"""{USERS}; create table big(id int primary key);
        insert into big select g from {numbers(500)}; select get_lock('gate', 1)""")
    shop.capture = {**MASK, "snapshot.filter": {"shop.big": GATE}, "snapshot.chunk_rows": 100}
    shop.run()
    shop.await_events("big", 100)
    shop.source(f"create table backup as select * from users; alter table users {RENAME}")
    shop.reports("shop.backup was created by a query")
    shop.source("select release_lock('gate')")
    shop.settle()
    assert [each["after"]["email"] for each in shop.events("backup", "c")] == ["****"]


@scenario
def a_weaker_rule_does_not_replace_the_mask_of_a_copy(shop):
    start_masked(shop, **{"column.truncate.to.30.chars": r"shop\..*\.email"})
    shop.source("create table backup as select * from users")
    shop.expect("select email from shop.backup", "****")


@scenario
def a_table_with_the_name_of_a_masked_copy_is_a_problem(shop):
    start_masked(shop)
    shop.source("create table report like users; insert into report select * from users")
    shop.expect("select id, email from shop.report", (1, "****"))
    assert not shop.source_problems()
    shop.source("""drop table report; create table report(id int primary key, email text);
        insert into report values (2, 'private-2')""")
    shop.expect("select id, email from shop.report", (2, "****"))
    shop.reports("the new table shop.report gets the column rules of shop.users")


@scenario
def a_new_mask_follows_a_query_in_the_backlog(shop):
    shop.source(USERS)
    shop.start_copy("users")
    shop.weir.stop()
    shop.source("create table backup as select * from users")
    shop.capture = MASK
    shop.run()
    shop.expect("select email from shop.backup", "****")


@scenario
def a_query_gets_no_mask_for_a_column_that_only_it_has(shop):
    start_masked(shop, **{"columns.mask": ["shop.users.e*"]})
    shop.weir.stop()
    shop.source("""alter table users add (n decimal(3, 1), extra int);
        create table report as select 7 as errors; create table part as select 'a' as extra""")
    shop.run()
    shop.expect("select extra from shop.part", "****")
    shop.equal("report")


@scenario
def a_truncated_column_that_is_no_text_is_a_problem(shop):
    shop.source(USERS)
    shop.source("alter table users add code binary(16)")
    rules = {"shop.users.*": 20, "shop.users.email": 3}
    shop.capture = {"columns.truncate": rules, "on_difference": "accept"}
    shop.start_copy()
    shop.expect("select email from shop.users", "pri")
    shop.source("rename table users to people")
    shop.expect("select email from shop.people", "pri")
    assert not shop.source_problems()
    shop.source("alter table people modify email varbinary(40)")
    shop.reports("shop.people have the whole values of email;")
    rules["shop.people.id"] = 30
    assert "whole values of id" in shop.check(shop.text(), "--connect")[1]
    shop.restart()
    shop.reports("shop.people have the whole values of id, email;")


@scenario
def a_limit_for_all_columns_does_not_replace_a_mask(shop):
    start_masked(shop, **LIMIT)
    shop.weir.stop()
    shop.source(f"insert into users values (2, 'private-2'); alter table users {RENAME}")
    shop.capture = {"columns.mask": ["shop.users.address"], **LIMIT}
    shop.run()
    shop.reports("shop.users.email", "keep its rule")
    shop.capture = {**MASK, **LIMIT}
    shop.restart()
    shop.expect("select id, address from shop.users", (1, "****"), (2, "****"))
    shop.settle()
    shop.capture = {"columns.mask": ["shop.users.adress"], **LIMIT}
    shop.restart()
    shop.reports("adress", "matches no column")
    shop.capture = {**MASK, **LIMIT}
    shop.restart()
    shop.settle()
    assert "private" not in str(shop.events("users"))


@scenario
def a_limit_for_all_columns_does_not_replace_a_shorter_one(shop):
    shop.source(USERS)
    shop.capture = {"columns.truncate": {"shop.users.email": 3, "shop.*.*": 1000}}
    shop.start_copy()
    shop.expect("select email from shop.users", "pri")
    shop.source("create table backup as select * from users")
    shop.expect("select email from shop.backup", "pri")
    shop.reports("shop.backup was created by a query")


@scenario
def a_limited_column_that_gets_a_mask_is_a_problem(shop):
    start_masked(shop, **LIMIT)
    shop.source("""alter table users add next varchar(40); update users set next = email;
        alter table users drop email, rename column next to email""")
    shop.reports("a rule hides shop.users.email", "in clear as shop.users.next")


@scenario
def hashes_of_columns_with_different_lengths_join(shop):
    shop.source("""create table users(id char(2) primary key); insert into users values ('ab');
        create table orders(n int primary key, buyer varchar(50));
        insert into orders values (1, 'ab')""")
    shop.capture = {"columns.hash": ["shop.users.id", "shop.orders.buyer"],
                    "columns.hash_salt": "salt"}
    shop.start_copy()
    shop.expect("select n, length(id) from shop.orders join shop.users on id = buyer", (1, 64))
    assert not shop.source_problems()


@scenario
def a_limit_leaves_a_key_until_it_can_cut_it(shop):
    shop.source("create table tags(id varchar(9) primary key); insert into tags values ('a')")
    shop.capture = {"columns.truncate": {"shop.tags.id": 20}}
    shop.start_copy("tags")
    assert not shop.source_problems()
    shop.source("alter table tags modify id varchar(30)")
    shop.reports("shop.tags.id has a hash in record keys", "narrow that rule")
    shop.expect("select length(id) from shop.tags", 64)


@scenario
def rules_that_spoil_record_keys_are_reported(shop):
    shop.source("create table tags(id varchar(9) primary key); insert into tags values ('a')")
    shop.capture = {"columns.mask": ["shop.tags.id"]}
    assert "the Iceberg sink rejects" in shop.check(shop.text(), "--connect")[1]
    shop.capture = {"columns.include": ["shop.marks.id"]}
    assert "shop.tags.id is not among the included" in shop.check(shop.text(), "--connect")[1]
    for shop.capture, words in (
            ({"columns.mask": ["shop.tags.id"], "columns.distinct_keys": False}, "one record key"),
            ({"columns.exclude": ["shop.tags.id"], "columns.distinct_keys": False, **LIMIT},
             "is excluded"),
            ({"column.mask.hash.SHA-256.with.salt.a": "shop.tags.id"}, "has a longer hash")):
        assert words in shop.check(shop.text(), "--connect")[1]
        shop.run()
        shop.reports("the key column", words)
        shop.weir.stop()


@scenario
def a_key_whose_hash_gets_longer_leaves_no_second_row(shop):
    shop.source("create table tags(id varchar(36) primary key); insert into tags values ('a')")
    shop.capture = {"column.mask.hash.SHA-256.with.salt.a": "shop.tags.id"}
    shop.start_copy()
    shop.expect("select length(id) from shop.tags", 36)
    shop.source("alter table tags modify id varchar(40)")
    shop.expect("select length(id) from shop.tags", 40)
    shop.source("alter table tags modify id varchar(64)")
    shop.expect("select length(id) from shop.tags", 64)
    shop.source("alter table tags modify id varchar(200)")
    shop.settle()
    assert len(shop.events("tags", "t")) == 2


@scenario
def a_limit_does_not_hide_the_columns_that_fit_it(shop):
    shop.source(ITEMS + """alter table items modify id bigint unsigned,
        add day date default '2020-01-02', add price decimal(4, 2) default 1.5""")
    shop.start_copy("items")
    shop.capture = LIMIT
    shop.run()
    shop.settle()
    for command in (("verify", "copy", "--file", shop.weir.file),
                    ("snapshot", "shop", "shop.items", "--where", "id = 1 and s = 'a'",
                     "--http", f"127.0.0.1:{shop.weir.http_port}")):
        done = weir(*command)
        assert done.returncode == 0, done
    shop.source("""create table spare like items; drop table spare;
        create table spare(id int primary key)""")
    shop.settle()
    assert not shop.events("items", "t") and not shop.source_problems()


@scenario
def a_mask_ignores_the_case_of_all_letters(shop):
    shop.source("""create table users(id int primary key, `ПАРОЛЬ` text, `TÉL` text);
        insert into users values (1, 'private-1', 'private-2')""")
    shop.capture = {"columns.mask": ["shop.*.пароль", "shop.users.tél"]}
    shop.start_copy()
    shop.expect("select * from shop.users", (1, "****", "****"))
    shop.source("create table backup as select пароль, tél from users")
    shop.expect("select * from shop.backup", ("****", "****"))


@scenario
def a_mask_follows_a_query_that_is_logged_as_a_statement(shop):
    start_masked(shop)
    shop.weir.stop()
    shop.source(f"""set binlog_format = statement; create table first as select * from users;
        create table next as select * from users; rename table next to second;
        create table third as select * from users; alter table third {RENAME}""")
    shop.run()
    for table in "first", "second":
        shop.expect(f"select id, email from shop.{table}", (1, "****"))
        assert "private" not in str(shop.events(table))
    shop.expect("select id, address from shop.third", (1, "****"))
    shop.reports("shop.first was created by a query")


@scenario
def a_copy_that_is_renamed_into_the_capture_is_a_problem(shop):
    start_masked(shop, tables=["shop.*", "!shop.stage_*"])
    shop.source(ITEMS)
    shop.equal("items")
    shop.source("""create table stage_a like items;
        rename table items to stage_first, stage_a to items""")
    shop.equal("items")
    assert not shop.source_problems()
    shop.restart()
    shop.source("""create table stage_c like items; alter table stage_c add email text;
        rename table items to stage_second, stage_c to items""")
    shop.reports("shop.items was replaced", "unknown origin (email)")
    shop.weir.stop()
    shop.source(f"""create table stage_b select * from users; drop table users;
        rename table stage_b to backup; alter table backup {RENAME}""")
    shop.run()
    shop.reports("shop.backup was not captured", "copies of hidden columns")


@scenario
def a_logged_query_gets_no_mask_of_an_unrelated_table(shop):
    shop.source("create table vault(secret text); insert into vault values ('private')")
    start_masked(shop, **{"columns.mask": ["shop.users.email", "shop.vault.*"]})
    shop.expect("select secret from shop.vault", "****")
    shop.source("set binlog_format = statement; create table report select 'public' as title")
    shop.equal("report")
    shop.weir.stop()
    shop.source("create table next select * from vault; rename table next to backup")
    shop.run()
    shop.expect("select secret from shop.backup", "****")


@scenario
def a_renamed_table_is_judged_by_the_columns_it_delivers(shop):
    start_masked(shop, tables=["shop.*", "!shop.stage_*"])
    shop.source(ITEMS)
    shop.equal("items")
    swap = "rename table items to stage_b, stage_a to items; drop table stage_b;"
    refresh = "create table stage_a like items;" + swap
    shop.weir.stop()
    shop.source(f"""alter table items add k int; {refresh} {refresh} alter table items add m int;
        insert into items(id) values (1)""")
    shop.run()
    shop.equal("items")
    assert not shop.source_problems()
    shop.weir.stop()
    shop.source(f"""create table stage_a select id, email from users; {swap}
        alter table items {RENAME}; update items set id = 2; alter table items drop address""")
    shop.run()
    shop.reports("shop.items was replaced", "unknown origin (address)")


@scenario
def a_logged_query_is_a_problem_while_a_rule_hides_a_table(shop):
    shop.source("create table vault(secret text); insert into vault values ('private')")
    shop.capture = {"columns.mask": ["shop.vault.*"]}
    shop.start_copy()
    shop.expect("select secret from shop.vault", "****")
    shop.source("set binlog_format = statement; create table report select secret as s from vault")
    shop.reports("shop.report was created by a logged query", "copies of hidden columns")


@scenario
def a_renamed_copy_is_a_problem_while_no_column_is_hidden(shop):
    start_masked(shop, tables=["shop.*", "!shop.stage_*"])
    shop.source("""create table stage_a select id, email from users; alter table users drop email;
        rename table stage_a to contacts""")
    shop.reports("shop.contacts was not captured")


@scenario
def a_swap_with_an_unexplained_column_is_a_problem(shop):
    start_masked(shop)
    shop.source(ITEMS)
    shop.equal("items")
    shop.source("create table _items_gho like items; alter table _items_gho add m int")
    shop.settle()
    shop.restart()
    shop.source(SWAP.replace("*", "*, 1"))
    shop.equal("items")
    assert not shop.source_problems()
    shop.source("""create table _items_gho(primary key(id))
            select items.*, email from items left join users using (id);
        rename table items to _items_del, _items_gho to items""")
    shop.reports("shop.items was replaced", "unknown origin (email)")


@scenario
def inherited_rules_do_not_excuse_an_unexplained_column(shop):
    shop.source("create table cards(id int primary key, pan text)")
    start_masked(shop, **{"columns.mask": ["shop.users.email", "shop.cards.pan"]})
    shop.source("""create table _users_gho select id, email, pan from users join cards using (id);
        alter table _users_gho add primary key(id);
        rename table users to _users_del, _users_gho to users""")
    shop.reports("shop.users was replaced", "unknown origin (pan)")


@scenario
@only_on("mariadb")
def a_mask_follows_names_that_begin_with_a_dot(shop):
    start_masked(shop)
    shop.source("alter table users change .email .address varchar(40), add email text")
    shop.expect("select address from shop.users", "****")


@scenario
def a_new_column_with_a_former_name_of_a_hidden_one(shop):
    start_masked(shop)
    shop.source(f"alter table users {RENAME}; alter table users rename column address to email")
    shop.settle()
    assert not shop.source_problems()
    shop.source("alter table users add address varchar(9) default 'street'")
    shop.reports("any new column address of table shop.users is hidden")
    shop.source("""alter table users rename column email to mail;
        alter table users rename column mail to email; insert into users(id) values (2);
        drop table users; create table users(id int primary key, mail text)""")
    shop.reports("any new column mail of table shop.users is hidden")


@scenario
def the_position_lacks_a_hidden_default(shop):
    shop.source("""create table users(id char(9) default 'private-0' primary key,
        email char(9) default 'private-1', pin char(9) default 'private-2',
        n char(9) default 'public'); insert into users() values ()""")
    shop.capture = {**MASK, "columns.exclude": ["shop.users.pin"], "format": "debezium",
                    "columns.hash": ["shop.users.id"], "columns.hash_salt": "salt",
                    "key_converter": "json_schema"}
    shop.run()
    shop.await_events("users", 1)
    shop.restart()
    shop.source("insert into users(id) values ('private-3')")
    shop.await_events("users", 2)
    stored = str([each.value() for each in
                  read_to_end(shop.weir.address, "connect-offsets", 1, fetch_wait_max_ms=10)])
    assert "public" in stored and "private" not in stored
    # The missing default must not look like a change of the keys' schema.
    assert len(shop.events("users")) == 2 and not shop.source_problems()


@scenario
def a_truncate_does_not_end_the_problem_of_a_guessed_rule(shop):
    start_masked(shop)
    shop.source("""set sql_log_bin = 0; alter table users drop email, add city text;
        set sql_log_bin = 1; insert into users values (2, 'Oslo'); truncate users""")
    shop.settle()
    shop.restart()
    shop.reports("also hides the new ones", "city")


@scenario
def only_a_hiding_rule_applies_in_all_databases(shop):
    shop.use_own_server().sql(f"create database crm; use crm; {USERS}")
    shop.server.sql("alter table crm.users add ssn int")
    start_masked(shop, tables=["shop.*", "crm.*"], **{
        "columns.mask": ["users.email"],
        "columns.include": ["users.*", "marks.*", "crm.users.id", "crm.users.email"]})
    shop.expect("select * from crm.users", (1, "****"))


def leaks_while_binary(shop, last):
    shop.source(USERS)
    shop.capture = {"columns.truncate": {"shop.users.email": 3}}
    shop.after_backlog(f"""alter table users modify email varbinary(40);
        insert into users values (2, 'private-2'); {last}""")
    shop.reports("before a change of table shop.users", "the whole values of email")


@scenario
def whole_values_stay_a_problem_if_the_column_is_text_again(shop):
    leaks_while_binary(shop, "alter table users modify email varchar(40)")


@scenario
def whole_values_stay_a_problem_if_their_table_is_dropped(shop):
    leaks_while_binary(shop, "drop table users")


@scenario
def whole_values_stay_a_problem_if_their_table_is_replaced(shop):
    leaks_while_binary(shop, """create table _users_ghk(id int primary key, email text);
        rename table users to _users_del, _users_ghk to users""")


@scenario
def a_mask_covers_a_query_of_a_new_column_outside_the_capture(shop):
    start_masked(shop, tables=["shop.*", "!shop.stage*"], **{"columns.mask": ["shop.users.*mail"]})
    shop.source("""create table stage like users; alter table stage add other_mail text;
        insert into stage values (1, null, 'private-2');
        create table report select id, other_mail from stage""")
    shop.expect("select other_mail from shop.report", "****")


@scenario
def a_mask_follows_into_the_table_of_a_query_without_rows(shop):
    start_masked(shop)
    # MySQL rejects a quote in the default of a TEXT.
    kind = "text" if shop.server.is_mariadb else "char(9)"
    shop.source(f"""set sql_quote_show_create = 0; create table bare select * from users where 0;
        set sql_quote_show_create = 1, sql_mode = 'NO_BACKSLASH_ESCAPES';
        create table quoted(a {kind} default 'it''s', b {kind} default 'a\\', id int)
            select * from users where 0""")
    for each in "bare", "quoted":
        shop.source(f"insert into {each}(id, email) select * from users")
        shop.expect(f"select email from shop.{each}", "****")
    shop.reports("shop.bare was created by a query", "shop.quoted was created by a query")


main()
