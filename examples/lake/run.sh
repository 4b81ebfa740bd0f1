#!/usr/bin/env bash
# Writes the changes of the sample shop as Parquet files, and lists them until Ctrl-C.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source examples/postgres/demo.sh

export WEIR_DATA=$place/weir WEIR_LAKE=${WEIR_LAKE:-$place/lake}
"$weir" check examples/lake
set -m  # Only this script receives Ctrl-C.
start_shop
"$weir" run examples/lake &
pids+=($!)
while sleep 3; do
  [ ! -d "$WEIR_LAKE" ] || find "$WEIR_LAKE" -name '*.parquet' -mmin -0.05 -printf '%8s %P\n'
done &
pids+=($!)
set +m
echo "writing the database shop to $WEIR_LAKE; press Ctrl-C to stop"
echo "to read it in DuckDB: SELECT * FROM '$WEIR_LAKE/shop.public.orders/*/*.parquet'"
wait_for_ctrl_c
