#!/usr/bin/env bash
# Installs the readers of Parquet and Iceberg and the S3 server of lake-requirements.txt below
# ${WEIR_PEERS:-build/peers} and prints their interpreter, which also has Debian's Python packages.
# With --spark, it adds Apache Spark, and exits with 77 (skipped) if Java is not installed.
# With --clickhouse, it adds ClickHouse as a library.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
peers=${WEIR_PEERS:-$PWD/build/peers}
mkdir -p "$peers"
exec 9> "$peers/lake.lock"
flock 9
pip=("$peers/lake/bin/pip" install -q --disable-pip-version-check)
wanted=$(sha256sum < tests/peers/lake-requirements.txt)
if [ "$(cat "$peers/lake/ready" 2> /dev/null)" != "$wanted" ]; then
  rm -rf "$peers/lake"
  /usr/bin/python3 -m venv --system-site-packages "$peers/lake"
  "${pip[@]}" --only-binary :all: -r tests/peers/lake-requirements.txt >&2
  echo "$wanted" > "$peers/lake/ready"
fi
if [ "${1:-}" = --spark ]; then
  command -v java > /dev/null || { echo "SKIPPED: java is not installed" >&2; exit 77; }
  "${pip[@]}" pyspark==4.1.4 >&2 # 4.1, as in iceberg-spark.xml
elif [ "${1:-}" = --clickhouse ]; then
  "${pip[@]}" --only-binary :all: chdb-core==26.9.0 >&2
fi
echo "$peers/lake/bin/python"
