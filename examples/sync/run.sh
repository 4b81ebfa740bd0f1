#!/usr/bin/env bash
# Copies the sample shop into a second database of a private Postgres, and shows both until Ctrl-C.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source examples/postgres/demo.sh

set -m  # Only this script receives Ctrl-C.
start_shop
examples/postgres/server.sh sql "$place/postgres" < examples/sync/prepare.sql
export WEIR_DATA=$place/weir WEIR_COPY_DSN="postgresql://weir:$PGPASSWORD@127.0.0.1:$port/shop_copy"
"$weir" run examples/sync &
pids+=($!)
while sleep 2; do
  examples/sync/compare.sh 2> /dev/null || echo "the copy has no orders yet"
done &
pids+=($!)
set +m
echo "copying the database shop to shop_copy; press Ctrl-C to stop"
echo "to run SQL in the shop: examples/postgres/server.sh sql $place/postgres"
wait_for_ctrl_c
