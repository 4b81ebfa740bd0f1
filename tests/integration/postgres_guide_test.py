"""Goal: the advice in docs/POSTGRES.md is safe for the application, and its table of decimals is
true. Method: run the page's SQL on a real Postgres that has tables with every kind of replica
identity, and ask the server which of them it refuses to update."""
import os
import re
import tempfile

import psycopg2.errors

from pipeline_process import weir
from postgres_capture import Capture
from postgres_server import Postgres, needs_postgres

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../..")
TABLES = """
CREATE TABLE t_keyless (id int);
CREATE TABLE t_primary (id int PRIMARY KEY);
CREATE TABLE t_deferrable (id int PRIMARY KEY DEFERRABLE);
CREATE TABLE t_unique (id int NOT NULL UNIQUE);
CREATE UNLOGGED TABLE t_unlogged (id int);
CREATE TABLE t_full (id int);
ALTER TABLE t_full REPLICA IDENTITY FULL;
CREATE TABLE t_nothing (id int PRIMARY KEY);
ALTER TABLE t_nothing REPLICA IDENTITY NOTHING;
CREATE TABLE t_index (id int NOT NULL CONSTRAINT kept UNIQUE);
ALTER TABLE t_index REPLICA IDENTITY USING INDEX kept;
CREATE TABLE t_lost_index (id int NOT NULL CONSTRAINT lost UNIQUE);
ALTER TABLE t_lost_index REPLICA IDENTITY USING INDEX lost;
ALTER TABLE t_lost_index DROP CONSTRAINT lost;
CREATE TABLE partitioned (id int) PARTITION BY LIST (id);
CREATE TABLE t_partition PARTITION OF partitioned DEFAULT;
"""


def read(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as text:
        return text.read()


def section(title):
    return read("docs/POSTGRES.md").split(f"\n## {title}\n")[1].split("\n## ")[0]


def preparation():
    return re.findall(r"```sql\n(.*?)```", section("Prepare"), re.S)


def tables_that_refuse_updates(server):
    refused = set()
    for table in set(re.findall(r"\bt_\w+", TABLES)):
        try:
            server.sql(f"UPDATE {table} SET id = id")
        except psycopg2.errors.ObjectNotInPrerequisiteState:
            refused.add(table)
    return refused


def the_query_finds_the_tables_that_publishing_would_break(server):
    listed = {row[0] for row in server.sql(preparation()[0])}
    server.sql("CREATE PUBLICATION everything FOR ALL TABLES")
    refused = tables_that_refuse_updates(server)
    assert "t_keyless" in listed and listed == refused, (listed, refused)
    with tempfile.NamedTemporaryFile("w", suffix=".toml") as file:
        print(f'[broker]\n[source.s]\ntype = "postgres"\ndsn = "{server.dsn()}"\n'
              'tables = ["public.t_*"]', file=file, flush=True)
        said = weir("check", "--connect", file.name).stdout
    # `check` advises SET LOGGED, so it must also warn about the table that results.
    server.sql("ALTER TABLE t_unlogged SET LOGGED")
    refused = tables_that_refuse_updates(server)
    server.sql("DROP PUBLICATION everything")
    assert set(re.findall(r"(\w+) has no replica identity", said)) == refused, said
    assert re.search(r"t_nothing has no .* use REPLICA IDENTITY DEFAULT", said), said


def check_names_the_option_that_the_user_wrote(server):
    with tempfile.NamedTemporaryFile("w", suffix=".toml") as file:
        pipeline = section("Migrate from Debezium").split("```")[1].removeprefix("pipeline")
        print(pipeline.replace("5432", str(server.port)), file=file, flush=True)
        said = weir("check", "--connect", file.name).stdout
    assert "source.shop.database.hostname: " in said and "dsn" not in said, said


def preparing_breaks_no_table(server, script):
    output = server.psql(script, "postgres", "-v", "password=change-me")
    assert "ERROR" not in output, output
    refused = tables_that_refuse_updates(server)
    assert not refused, refused
    server.sql("DROP PUBLICATION weir; DROP OWNED BY weir; DROP ROLE weir")


def first_event(server, option, slot):
    options = {"dsn": server.dsn(), "tables": ["public.prices"], "topic": "prices",
               "slot.name": slot}
    with Capture(options, more=option + "\n") as capture, capture.reader() as reader:
        reader.until(lambda: reader.of("prices"), 30, "the snapshot of prices")
        return reader.records["prices"][0].value().decode()


def decimals_look_as_documented(server):
    server.sql("CREATE TABLE prices (id int PRIMARY KEY, fixed numeric(10,2), free numeric);"
               "INSERT INTO prices VALUES (1, 19.99, 19.99)")
    rows = re.findall(r"^\| (?:\(default\)|`(.*?)`) \| `(.*?)` \| `(.*?)` \|$",
                      section("Decimals and dates"), re.M)
    assert len(rows) == 4, rows
    for number, (option, fixed, free) in enumerate(rows):
        event = first_event(server, option, f"decimals_{number}")
        assert f'"after":{{"id":1,"fixed":{fixed},"free":{free}}}' in event, (option, event)


def main():
    needs_postgres()
    with Postgres() as server:
        server.sql(read("examples/postgres/shop.sql") + TABLES)
        the_query_finds_the_tables_that_publishing_would_break(server)
        preparing_breaks_no_table(server, "".join(preparation()))
        preparing_breaks_no_table(server, read("examples/postgres/prepare.sql"))
        check_names_the_option_that_the_user_wrote(server)
        decimals_look_as_documented(server)


main()
