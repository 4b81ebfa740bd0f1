#!/usr/bin/env bash
# jars.sh NAME: installs the jars that NAME.xml lists from Maven, below ${WEIR_PEERS:-build/peers},
# and prints their directory. Does nothing when it is there. Exits with 77 (skipped, for ctest)
# where Java or Maven is absent.
set -euo pipefail
name=$1
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
peers=${WEIR_PEERS:-$PWD/build/peers}
jars=$peers/$name-$(sha256sum "tests/peers/$name.xml" | cut -c1-8)
mkdir -p "$peers"
exec 9> "$peers/$name.lock"
flock 9
if [ -e "$jars/ready" ]; then echo "$jars"; exit 0; fi
for program in java mvn; do
  command -v $program > /dev/null || { echo "SKIPPED: $program is not installed" >&2; exit 77; }
done
rm -rf "$jars"
mvn -B -q -f "tests/peers/$name.xml" dependency:copy-dependencies -DincludeScope=runtime \
  -DoutputDirectory="$jars" >&2
touch "$jars/ready"
echo "$jars"
