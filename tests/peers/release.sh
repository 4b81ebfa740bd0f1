#!/usr/bin/env bash
# release.sh COMMIT: builds an earlier release of Weir from the Git history, below
# ${WEIR_PEERS:-build/peers}, and prints the path of its program. Does nothing if it is there.
# Ends with 77 (skipped) if the history does not have the commit.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
peers=${WEIR_PEERS:-$PWD/build/peers}
program=$peers/weir-$1
mkdir -p "$peers"
exec 9> "$program.lock"
flock 9
if [ ! -x "$program" ]; then
  git cat-file -e "$1^{commit}" 2> /dev/null ||
    { echo "SKIPPED: the Git history does not have $1" >&2; exit 77; }
  rm -rf "$program.source"
  mkdir "$program.source"
  git archive "$1" | tar -x -C "$program.source"
  (cd "$program.source" && cmake --preset release && cmake --build --preset release -t weir) >&2
  mv "$program.source/build/release/bin/weir" "$program"
  rm -rf "$program.source"
fi
echo "$program"
