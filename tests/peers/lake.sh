#!/usr/bin/env bash
# Installs the readers of Parquet and Iceberg and the S3 server of lake-requirements.txt below
# ${WEIR_PEERS:-build/peers} and prints their interpreter, which also has those of requirements.txt.
# With --spark, it adds Apache Spark, and exits with 77 (skipped) if Java is not installed.
# With --clickhouse, it adds ClickHouse as a library.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
python=$(tests/peers/venv.sh lake tests/peers/{,lake-}requirements.txt)
exec 9> "${python%/bin/python}.lock"
flock 9
pip=("$python" -m pip install -q --disable-pip-version-check)
if [ "${1:-}" = --spark ]; then
  command -v java > /dev/null || { echo "SKIPPED: java is not installed" >&2; exit 77; }
  "${pip[@]}" pyspark==4.1.4 >&2 # 4.1, as in iceberg-spark.xml
  hadoop=$(tests/peers/jars.sh hadoop)
  jars=$("$python" -c 'import pyspark; print(pyspark.__path__[0])')/jars
  for part in api runtime; do
    for jar in "$hadoop/hadoop-client-$part"-*.jar; do
      [ ! -e "$jars/${jar##*/}" ] || continue
      rm "$jars/hadoop-client-$part"-*.jar
      cp "$jar" "$jars"
    done
  done
elif [ "${1:-}" = --clickhouse ]; then
  "${pip[@]}" --only-binary :all: chdb-core==26.12.0 >&2
fi
echo "$python"
