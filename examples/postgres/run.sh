#!/usr/bin/env bash
# Captures a database into topics and files until Ctrl-C. WEIR_DSN names a database that was set up
# with prepare.sql. Without it, the script starts a private Postgres and removes it on exit.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
weir=${WEIR_BIN:-build/release/bin/weir}
place=$(mktemp -d "${TMPDIR:-/tmp}/weir-postgres.XXXXXX")
chmod 711 "$place"
pids=()
stop() {
  local code=$?
  trap '' INT TERM
  for pid in "${pids[@]}"; do kill -- "-$pid" 2> /dev/null || true; done
  for pid in "${pids[@]}"; do wait "$pid" 2> /dev/null || true; done
  [ ! -e "$place/postgres/data" ] || examples/postgres/server.sh stop "$place/postgres" || true
  rm -rf "$place"
  exit $code
}
trap stop EXIT
trap 'exit 0' INT TERM

set -m  # Only this script receives Ctrl-C.
export WEIR_DATA=${WEIR_DATA:-$place/weir} WEIR_CHANGES=${WEIR_CHANGES:-$place/changes}
if [ -z "${WEIR_DSN:-}" ]; then
  port=$(python3 -c 'import socket
with socket.socket() as free: free.bind(("127.0.0.1", 0)); print(free.getsockname()[1])')
  PGPASSWORD=$(openssl rand -hex 12)
  export PGPASSWORD WEIR_DSN="postgresql://weir:$PGPASSWORD@127.0.0.1:$port/shop"
  export WEIR_ROLL=${WEIR_ROLL:-2s}  # Finish files quickly, so that there is output to see.
  examples/postgres/server.sh start "$place/postgres" "$port"
  printf 'SELECT trade() \\watch 0.2\n' | examples/postgres/server.sh sql "$place/postgres" \
    > "$place/writer.out" 2>&1 &
  pids+=($!)
fi
"$weir" run examples/postgres &
pids+=($!)
set +m
echo "writing changes to the topics shop.public.* and to $WEIR_CHANGES; press Ctrl-C to stop"
wait -n "${pids[@]}" || true
echo "run.sh: a process exited unexpectedly" >&2
exit 1
