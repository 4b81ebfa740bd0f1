#!/usr/bin/env bash
# Installs Apache Flink's jars (from Maven, flink.xml) below ${WEIR_PEERS:-build/peers} and prints
# their directory. Does nothing when it is there. Exits with 77 (skipped, for ctest) where Java or
# Maven is absent.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
peers=${WEIR_PEERS:-$PWD/build/peers}
flink=$peers/flink-$(sha256sum tests/peers/flink.xml | cut -c1-8)
mkdir -p "$peers"
exec 9> "$peers/flink.lock"
flock 9
if [ -e "$flink/ready" ]; then echo "$flink"; exit 0; fi
for program in java mvn; do
  command -v $program > /dev/null || { echo "SKIPPED: $program is not installed" >&2; exit 77; }
done
rm -rf "$flink"
mvn -B -q -f tests/peers/flink.xml dependency:copy-dependencies -DincludeScope=runtime \
  -DoutputDirectory="$flink" >&2
touch "$flink/ready"
echo "$flink"
