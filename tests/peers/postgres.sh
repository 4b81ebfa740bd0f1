#!/usr/bin/env bash
# postgres.sh MAJOR installs that version of Postgres from conda-forge below
# ${WEIR_PEERS:-build/peers} and prints the directory of its programs. Exits with 77 (skipped) if
# micromamba is not installed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
major=${1:?a major version}
peers=${WEIR_PEERS:-$PWD/build/peers}
postgres=$peers/postgres-$major
mkdir -p "$peers"
exec 9> "$peers/postgres.lock"
flock 9
if [ ! -e "$postgres/ready" ]; then
  command -v micromamba > /dev/null || { echo "SKIPPED: micromamba is not installed" >&2; exit 77; }
  rm -rf "$postgres"
  micromamba create -q -y -p "$postgres" --override-channels -c conda-forge "postgresql=$major" >&2
  touch "$postgres/ready"
fi
echo "$postgres/bin"
