#!/usr/bin/env bash
# Captures a database into topics and files until Ctrl-C. WEIR_DSN names a database that was set up
# with prepare.sql. Without it, the script starts a private Postgres and removes it on exit.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source examples/postgres/demo.sh

set -m  # Only this script receives Ctrl-C.
export WEIR_DATA=${WEIR_DATA:-$place/weir} WEIR_CHANGES=${WEIR_CHANGES:-$place/changes}
if [ -z "${WEIR_DSN:-}" ]; then
  export WEIR_ROLL=${WEIR_ROLL:-2s}  # Finish files quickly, so that there is output to see.
  start_shop
fi
"$weir" run examples/postgres &
pids+=($!)
set +m
echo "writing changes to the topics shop.public.* and to $WEIR_CHANGES; press Ctrl-C to stop"
wait_for_ctrl_c
