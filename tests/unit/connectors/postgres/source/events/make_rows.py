"""Makes rows.jsonl: the rows of the golden cases (tests/golden/postgres) as a Postgres server
writes them as text, with the tables' columns and types. golden_test.cpp feeds them to the event
writer.

  make_rows.py > rows.jsonl      a server is made for it and goes again (PG_BIN: where Postgres is)
"""
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

CASES = ["types_arrays", "types_bits", "types_composite", "types_enum", "types_geometric",
         "types_hstore_json", "types_network", "types_numeric_precise", "types_ranges",
         "types_temporal_adaptive", "types_temporal_connect", "types_text", "defaults",
         "bytea_base64"]
GOLDEN = Path(__file__).resolve().parents[5] / "golden/postgres"
BIN = Path(os.environ.get("PG_BIN", "/usr/lib/postgresql/15/bin"))

# As the connector asks for them.
SETTINGS = "-c datestyle=ISO -c intervalstyle=postgres -c timezone=UTC -c extra_float_digits=3"

TABLES = """
SELECT json_build_object('id', c.oid::int8, 'schema', n.nspname, 'table', c.relname, 'columns',
  (SELECT json_agg(json_build_object('name', a.attname, 'type', a.atttypid::int8,
     'modifier', a.atttypmod, 'not_null', a.attnotnull,
     'in_key', coalesce(a.attnum = ANY(i.indkey), false),
     'initial', pg_get_expr(d.adbin, d.adrelid)) ORDER BY a.attnum)
   FROM pg_attribute a LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
   LEFT JOIN pg_index i ON i.indrelid = a.attrelid AND i.indisprimary
   WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped))
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind = 'r' AND n.nspname = 'public' ORDER BY c.relname"""
TYPES = """
WITH RECURSIVE used(id) AS (SELECT DISTINCT a.atttypid FROM pg_attribute a
  JOIN pg_class c ON c.oid = a.attrelid JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind = 'r' AND n.nspname = 'public' AND a.attnum > 0
  UNION SELECT unnest(ARRAY[t.typbasetype, t.typelem]) FROM used JOIN pg_type t ON t.oid = used.id)
SELECT json_agg(json_build_object('id', t.oid::int8, 'schema', n.nspname, 'name', t.typname,
  'kind', t.typtype, 'category', t.typcategory, 'base', t.typbasetype::int8,
  'modifier', t.typtypmod, 'element', t.typelem::int8,
  'labels', (SELECT json_agg(e.enumlabel ORDER BY e.enumsortorder) FROM pg_enum e
             WHERE e.enumtypid = t.oid)) ORDER BY t.oid)
FROM used JOIN pg_type t ON t.oid = used.id JOIN pg_namespace n ON n.oid = t.typnamespace"""


class Server:
    def __init__(self, directory):
        self.directory = Path(directory)
        self.as_postgres = ["runuser", "-u", "postgres", "--"] if os.geteuid() == 0 else []
        if self.as_postgres:
            subprocess.run(["chown", "postgres", directory], check=True)
        self.run("initdb", "-D", f"{directory}/data", "-U", "postgres", "-E", "UTF8",
                 "--locale=C.UTF-8", "--auth=trust")
        self.run("pg_ctl", "-D", f"{directory}/data", "-w", "-l", f"{directory}/log", "-o",
                 f"-c listen_addresses='' -c unix_socket_directories={directory} {SETTINGS}",
                 "start")

    def run(self, program, *arguments):
        subprocess.run([*self.as_postgres, str(BIN / program), *arguments], check=True,
                       stdout=subprocess.DEVNULL, cwd=self.directory)

    def sql(self, database, text):
        done = subprocess.run(
            [str(BIN / "psql"), "-h", str(self.directory), "-U", "postgres", "-d", database,
             "-qAtX", "-v", "ON_ERROR_STOP=1"], input=text, capture_output=True, text=True)
        if done.returncode != 0:
            sys.exit(done.stderr)
        return done.stdout.strip("\n")

    def stop(self):
        self.run("pg_ctl", "-D", f"{self.directory}/data", "-m", "immediate", "stop")


def rows_of(server, case, table):
    # Each value as its type's output function writes it: a cast would take the blanks of char(n).
    texts = ", ".join(f"""CASE WHEN "{each['name']}" IS NOT NULL THEN format('%s', "{each['name']}")
                          END""" for each in table["columns"])
    return server.sql(case, f"""SELECT json_build_array({texts}) FROM "{table['table']}"
                                ORDER BY id;""").split("\n")


def main():
    with tempfile.TemporaryDirectory() as directory:
        server = Server(directory)
        try:
            for case in CASES:
                server.sql("postgres", f"CREATE DATABASE {case};")
                for part in ("setup.sql", "stream.sql"):
                    server.sql(case, (GOLDEN / case / part).read_text())
                table = json.loads(server.sql(case, TABLES))
                types = json.loads(server.sql(case, TYPES))
                rows = [json.loads(row) for row in rows_of(server, case, table)]
                print(json.dumps({"case": case, "table": table, "types": types, "rows": rows},
                                 ensure_ascii=False))
        finally:
            server.stop()


main()
