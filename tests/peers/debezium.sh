#!/usr/bin/env bash
# Installs Debezium's Postgres connector as published (the plugin archive, from Maven) below
# ${WEIR_PEERS:-build/peers} and prints the directory that is a plugin.path of Kafka Connect. Does
# nothing when it is there. Ends with 77 (skipped, as ctest knows it) where Java or Maven is absent.
# `debezium.sh jdbc` installs the JDBC sink instead.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
connector=${1:-postgres}
case $connector in
  postgres) version=3.7.0.Final ;;
  jdbc) version=3.3.1.Final ;;
  *) echo "usage: debezium.sh [postgres | jdbc]" >&2; exit 2 ;;
esac
peers=${WEIR_PEERS:-$PWD/build/peers}
debezium=$peers/debezium-$connector-$version
mkdir -p "$peers"
exec 9> "$peers/debezium.lock"
flock 9
if [ -e "$debezium/ready" ]; then echo "$debezium"; exit 0; fi
for program in java mvn; do
  command -v $program > /dev/null || { echo "SKIPPED: $program is not installed" >&2; exit 77; }
done
rm -rf "$debezium"
mkdir -p "$debezium"
mvn -B -q dependency:copy -Dmdep.useBaseVersion=true -DoutputDirectory="$debezium" \
  -Dartifact="io.debezium:debezium-connector-$connector:$version:tar.gz:plugin" >&2
tar xzf "$debezium"/*.tar.gz -C "$debezium"
rm "$debezium"/*.tar.gz
touch "$debezium/ready"
echo "$debezium"
