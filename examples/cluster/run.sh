#!/usr/bin/env bash
# Runs the three nodes of cluster.toml on this machine until Ctrl-C. Their data is removed on exit,
# unless WEIR_DATA names its directory.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
weir=${WEIR_BIN:-build/release/bin/weir}
place=$(mktemp -d "${TMPDIR:-/tmp}/weir-cluster.XXXXXX")
export WEIR_DATA=${WEIR_DATA:-$place}
pids=()
stop() {
  local code=$?
  trap '' INT TERM
  kill "${pids[@]}" 2> /dev/null || true
  wait
  rm -rf "$place"
  exit $code
}
trap stop EXIT
trap 'exit 0' INT TERM

set -m  # Only this script receives Ctrl-C.
for id in 1 2 3; do
  NODE_ID=$id "$weir" run examples/cluster/cluster.toml 2> >(sed -u "s/^/node $id: /" >&2) &
  pids+=($!)
  echo "node $id is process $!, at 127.0.0.$id:${WEIR_PORT:-9092}"
done
set +m
echo "the data is in $WEIR_DATA; press Ctrl-C to stop"
wait "${pids[@]}" || true
echo "run.sh: all nodes have exited" >&2
exit 1
