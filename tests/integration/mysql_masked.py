"""A table with a masked column, for the tests of column rules on MySQL."""
MASK = {"columns.mask": ["shop.users.email"]}
LIMIT = {"columns.truncate": {"shop.*.*": 1000}}
USERS = """create table users(id int primary key, email varchar(40));
    insert into users values (1, 'private-1')"""
RENAME = "rename column email to address"


def start_masked(shop, **options):
    shop.source(USERS)
    shop.capture = {**MASK, **options}
    shop.start_copy()
    shop.expect("select id, email from shop.users", (1, "****"))


def stays_hidden(shop):
    shop.expect("select id, address from shop.users", (1, "****"))
    assert "private" not in str(shop.events("users"))
