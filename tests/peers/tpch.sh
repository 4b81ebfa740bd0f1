#!/usr/bin/env bash
# tpch.sh SCALE: writes the tables of TPC-H as TABLE.csv, and its queries as q1.sql to q22.sql, into
# a directory below ${WEIR_PEERS:-build/peers}, which it prints. Both come from DuckDB's extension
# tpch, which this version of its wheel contains. Exits with 77 (skipped) without python3-venv.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
peers=${WEIR_PEERS:-$PWD/build/peers}
mkdir -p "$peers"
exec 9> "$peers/tpch.lock"
flock 9
out=$peers/tpch-$1
if [ ! -f "$out/q22.sql" ]; then
  /usr/bin/python3 -c 'import venv, ensurepip' 2> /dev/null ||
    { echo "SKIPPED: python3-venv is not installed" >&2; exit 77; }
  /usr/bin/python3 -m venv "$peers/duckdb"
  "$peers/duckdb/bin/pip" install -q --disable-pip-version-check --only-binary :all: \
    duckdb==1.0.0 >&2
  mkdir -p "$out"
  "$peers/duckdb/bin/python" - "$1" "$out" >&2 <<'END'
import pathlib
import sys

import duckdb

scale, out = float(sys.argv[1]), pathlib.Path(sys.argv[2])
database = duckdb.connect(config={"autoinstall_known_extensions": False})
database.execute(f"CALL dbgen(sf = {scale})")
for table, in database.sql("SHOW TABLES").fetchall():
    database.table(table).write_csv(str(out / f"{table}.csv"), header=False)
for number, text in database.sql("FROM tpch_queries() ORDER BY 1").fetchall():
    (out / f"q{number}.sql").write_text(text)
END
fi
echo "$out"
