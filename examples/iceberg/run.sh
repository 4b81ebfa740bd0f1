#!/usr/bin/env bash
# Keeps Iceberg tables equal to the sample shop, and lists their versions until Ctrl-C.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source examples/postgres/demo.sh

export WEIR_DATA=$place/weir WEIR_LAKE=${WEIR_LAKE:-$place/lake}
"$weir" check examples/iceberg
set -m  # Only this script receives Ctrl-C.
start_shop
"$weir" run examples/iceberg &
pids+=($!)
while sleep 3; do
  for hint in "$WEIR_LAKE"/public/*/metadata/version-hint.text; do
    [ ! -f "$hint" ] || echo "${hint%/metadata/*}: version $(< "$hint")"
  done
done &
pids+=($!)
set +m
echo "copying the database shop to $WEIR_LAKE; press Ctrl-C to stop"
echo "to read it in DuckDB: SELECT * FROM iceberg_scan('$WEIR_LAKE/public/orders')"
wait_for_ctrl_c
