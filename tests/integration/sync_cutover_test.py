"""Goal: `weir verify` judges copies behind smt and views by the source's own rows, and a database
moves by the steps of docs/SYNC.md. Method: short scenarios (sync_pair.py)."""
import json
import os
import subprocess

from pipeline_process import weir
from postgres_capture import component
from sync_pair import DEBEZIUM, LARGE, full_scenario, main, scenario

SHOP = """create table person(id serial primary key, name text, mail text, note text);
    create table sale(id int generated always as identity primary key,
        person int references person, price numeric(8, 2) check (price > 0));
    insert into person(name, mail) select 'p' || g % 3, g from generate_series(1, 9) g;
    insert into sale(person, price) select 1 + g % 9, g / 4.0 from generate_series(1, 40) g;"""
UNWRAP = {"type": "ExtractNewRecordState"}
UPSERT = {"insert.mode": "upsert", "primary.key.mode": "record_key"}


def view(name, sql):
    return component("transform", name, {"sql": sql, "to": name}, None)


@scenario
def steps_rename_and_mask(sync):
    sync.source(SHOP)
    sync.target("create table crm_person(id int primary key, label text, mail text)")
    route = {"type": "RegexRouter", "regex": r"shop\.public\.(.*)", "replacement": "crm_$1"}
    people = {"type": "TopicNameMatches", "pattern": "crm_person"}
    steps = [UNWRAP,
             {"type": "ReplaceField$Value", "renames": "name:label", "exclude": "note",
              "predicate": people},
             {"type": "MaskField$Value", "fields": "mail", "replacement": "a@b",
              "predicate": people}]
    sync.start({**UPSERT, "from": ["crm_*"], "smt": steps}, {**DEBEZIUM, "smt": [route]})
    sync.expect("select count(*) from crm_sale", 40)
    assert "public.person: 9 rows, 0 differences" in sync.verb("verify", 0)
    sync.target("update crm_person set label = 'x' where id = 2;"
                "update crm_person set mail = 'clear' where id = 3")
    text = sync.verb("verify", 1)
    assert "different id=2: name" in text and "different id=3: mail" in text, text


def copy_with_renamed_fields(sync, source):
    sync.source(LARGE + """create table t(id int primary key, a text, b date, c numeric(30, 10));
        insert into t values (1, large(1), '2020-02-03', 12345678901234567890.0123456789)""")
    rename = {"type": "ReplaceField$Value", "renames": "a:doc,b:day,c:price"}
    sync.start({**UPSERT, "smt": [UNWRAP, rename]}, source)
    for change in ("select", "update t set b = b + 1"):
        sync.source(change)
        sync.expect("select doc, day, price from shop_public_t",
                    *sync.source("select a, b, c from t"))


@full_scenario
def renamed_fields_keep_their_types(sync):
    copy_with_renamed_fields(sync, {**DEBEZIUM, "decimal.handling.mode": "string"})
    sync.verb("verify", 0)


@full_scenario
def renamed_fields_of_exact_rows(sync):
    copy_with_renamed_fields(sync, {})


@full_scenario
def a_rename_of_another_topic_changes_no_type(sync):
    sync.source("create table t(id int primary key, made int, at date);"
                "insert into t values (1, 5, '2020-01-01')")
    rename = {"type": "ReplaceField$Value", "renames": "made:at",
              "predicate": {"type": "TopicNameMatches", "pattern": "other"}}
    sync.start({**UPSERT, "smt": [UNWRAP, rename]}, DEBEZIUM)
    sync.expect("select made, at::text from shop_public_t", (5, "2020-01-01"))


@full_scenario
def a_renamed_field_fits_its_earlier_json_column(sync):
    sync.source("create table t(id int primary key, a text); insert into t values (1, 'x y')")
    sync.target("create table shop_public_t(id int primary key, doc jsonb)")
    rename = {"type": "ReplaceField$Value", "renames": "a:doc"}
    sync.start({**UPSERT, "smt": [UNWRAP, rename]}, DEBEZIUM)
    sync.expect("select doc::text from shop_public_t", '"x y"')


@full_scenario
def generated_columns_are_in_snapshots_and_back_filled(sync):
    sync.source("""create table t(id int primary key, twice int generated always as (id * 2) stored,
        n int); insert into t values (1, default, 5)""")
    sync.start(source={**DEBEZIUM, "snapshot.generated_columns": True}).streaming()
    sync.source("insert into t values (2, default, 6)")
    sync.records("shop.public.t", 2)
    assert weir("snapshot", "shop", "public.t", "--file", sync.weir.file).returncode == 0
    rows = [json.loads(each.value())["after"] for each in sync.records("shop.public.t", 4)]
    first, second = {"id": 1, "twice": 2, "n": 5}, {"id": 2, "n": 6}
    assert rows == [first, second, first, {**second, "twice": 4}], rows


@full_scenario
def null_becomes_only_a_default_that_debezium_has(sync):
    sync.source("""create table t(id int primary key, a numeric default 0, b int default 7,
        c numeric(9, 2) default 0); insert into t values (1, null, null, null)""")
    sync.start(source={**DEBEZIUM, "value.converter.replace.null.with.default": True})
    row = json.loads(sync.records("shop.public.t", 1)[0].value())["after"]
    assert row == {"id": 1, "a": None, "b": 7, "c": "AA=="}, row
    sync.reload(sync.components(source={**DEBEZIUM, "decimal.handling.mode": "string",
                                        "value.converter.replace.null.with.default": True}))
    sync.source("insert into t values (2, 1, 1, null)")
    assert json.loads(sync.records("shop.public.t", 2)[1].value())["after"]["c"] == "0.00"


@full_scenario
def a_default_of_null_is_no_default(sync):
    sync.both('create domain "U" as bigint; create table t(id int primary key)')
    sync.start({"schema.evolution": "mirror"}).streaming()
    sync.apply("t", """alter table t add a "U" default null, add b varchar(5) default null,
        add c numeric(5, 2)[] default null; insert into t values (1)""")
    sync.verb("cutover", 0)


@full_scenario
def keys_can_keep_clear_values(sync):
    sync.source("create table t(mail text primary key); insert into t values ('ann'), ('bob')")
    sync.start(source={**DEBEZIUM, "column.mask.with.4.chars": "public.t.mail",
                       "columns.distinct_keys": False, "columns.plain_keys": True})
    found = [(json.loads(each.key())["mail"], json.loads(each.value())["after"]["mail"])
             for each in sync.records("shop.public.t", 2)]
    assert found == [("ann", "****"), ("bob", "****")], found


@full_scenario
def hidden_columns_can_keep_their_defaults(sync):
    """As in Debezium 3.7, where an excluded key column is also optional."""
    sync.source("""create table t(id int, k int default 5, s text default 'none',
        n text not null default 'new', primary key (id, k))""")
    sync.start({"from": ["unused"]}, {
        **DEBEZIUM, "column.truncate.to.2.chars": "public.t.s,public.t.n",
        "column.exclude.list": "public.t.k", "columns.distinct_keys": False,
        "columns.plain_keys": True, "columns.fill_deletes": True, "key_converter": "json_schema",
        "converter": "json", "value.converter.replace.null.with.default": True})
    sync.until(lambda: "streaming from" in sync.weir.log(), "the stream")
    sync.source("insert into t values (1, 1, null, 'abc'); delete from t")
    added, removed = sync.records("shop.public.t", 2)[:2]
    assert json.loads(added.key())["schema"]["fields"][1] == {
        "type": "int32", "optional": True, "field": "k"}
    assert json.loads(added.value())["after"] == {"id": 1, "s": "none", "n": "ab"}
    assert json.loads(removed.value())["before"] == {"id": 1, "s": "none", "n": "ne"}


@full_scenario
def soft_deletes_and_filters(sync):
    sync.source(SHOP)
    rewrite = {**UNWRAP, "delete.tombstone.handling.mode": "rewrite"}
    some = {"type": "Filter$Value", "filter.condition": "$[?(@.id > 1)]", "filter.type": "include",
            "predicate": {"type": "TopicNameMatches", "pattern": ".*person"}}
    sync.start({**UPSERT, "smt": [rewrite, some]}, {**DEBEZIUM, "columns.fill_deletes": True})
    sync.expect("select count(*) from shop_public_sale", 40)
    sync.source("delete from sale where id = 1")
    sync.expect("select id from shop_public_sale where __deleted::text ~ 'true'", 1)
    text = sync.verb("verify", 2)
    assert "sale: 39 rows, 0 differences" in text and "the step Filter$Value" in text, text
    assert "sale: incomplete: rows of the copy that __deleted marks" in sync.verb("cutover", 1)


@scenario
def postgres_judges_views(sync):
    sync.source(SHOP)
    views = (view("totals", """SELECT person.name, count(*) AS n, sum(s.price) AS total -- per name
                 FROM shop.public.person JOIN "shop.public.sale" s ON s.person = person.id
                 WHERE person.name <> 'shop.public.sale' GROUP BY 1;""") +
             view("sizes", "SELECT n, max(total) AS most FROM totals GROUP BY n"))
    sync.start({"from": ["totals", "sizes"]}, {"compact": True}, views)
    sync.expect("select sum(n) from totals", 40)
    sync.source("update person set name = 'new' where id < 3; delete from sale where id = 7")
    assert "public.totals: 4 rows, 0 differences" in sync.verb("verify", 0)
    assert "copies only views" in sync.verb("cutover", 2)
    sync.target("update totals set total = total + 0.01 where name = 'new'; delete from sizes")
    text = sync.verb("verify", 1)
    assert "totals: different name=new: total" in text and "sizes: missing n=" in text, text


@full_scenario
def a_step_renames_a_column_of_a_view(sync):
    sync.source(SHOP)
    rename = {"type": "ReplaceField$Value", "renames": "n:sales"}
    sync.start({"from": ["totals"], "smt": [rename]}, {"compact": True},
               view("totals", "SELECT person, count(*) AS n FROM shop.public.sale GROUP BY 1"))
    sync.expect("select sum(sales) from totals", 40)
    sync.verb("verify", 0)


@full_scenario
def a_database_moves(sync):
    sync.source(SHOP + """create table log(day int primary key) partition by range (day);
        create table log_1 partition of log default; insert into log values (1);
        create view spent as select person, sum(price) from sale group by 1""")
    dump = subprocess.run(
        [os.path.join(sync.source.server.programs, "pg_dump"), "--schema-only",
         "--no-publications", sync.source.dsn], check=True, capture_output=True, text=True).stdout
    # A dump of a newer server has a setting that older ones lack.
    subprocess.run([os.path.join(sync.target.server.programs, "psql"), "-q", sync.target.dsn],
                   input=dump, check=True, capture_output=True, text=True)
    sync.start({"schema.evolution": "mirror", "triggers": "skip"}).streaming()
    sync.source("""insert into person(name) values ('last'); delete from sale where id > 30;
        insert into log values (2); select nextval('sale_id_seq')""")
    assert "It is safe to switch" in sync.verb("cutover", 0)
    sync.reload("")
    for query in ("insert into sale(person, price) values (10, 1) returning id",
                  "insert into person(name) values ('next') returning id",
                  "table spent order by 1", "table log order by 1"):
        assert sync.target(query) == sync.source(query), query


if __name__ == "__main__":
    main()
