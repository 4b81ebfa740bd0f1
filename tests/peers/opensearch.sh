#!/usr/bin/env bash
# Installs OpenSearch (without plugins, from Maven) below ${WEIR_PEERS:-build/peers}
# and prints its directory. Does nothing when it is there. Exits with 77 (skipped, for ctest) where
# Java or Maven is absent.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
version=2.19.6
peers=${WEIR_PEERS:-$PWD/build/peers}
opensearch=$peers/opensearch-$version
mkdir -p "$peers"
exec 9> "$peers/opensearch.lock"
flock 9
if [ -e "$opensearch/ready" ]; then echo "$opensearch"; exit 0; fi
for program in java mvn; do
  command -v $program > /dev/null || { echo "SKIPPED: $program is not installed" >&2; exit 77; }
done
rm -rf "$opensearch"
mvn -B -q dependency:copy -DoutputDirectory="$peers" \
  -Dartifact="org.opensearch.distribution.integ-test-zip:opensearch:$version:zip" >&2
python3 -m zipfile -e "$opensearch.zip" "$peers"
rm "$opensearch.zip"
chmod +x "$opensearch"/bin/*
touch "$opensearch/ready"
echo "$opensearch"
