#!/usr/bin/env bash
# Keeps views of the sample shop in a second database, and shows them until Ctrl-C.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source examples/postgres/demo.sh

set -m  # Only this script receives Ctrl-C.
start_shop
examples/postgres/server.sh sql "$place/postgres" <<< 'CREATE DATABASE reports OWNER weir'
export WEIR_DATA=$place/weir WEIR_REPORTS_DSN=${WEIR_DSN%/shop}/reports
"$weir" run examples/views &
pids+=($!)
while sleep 2; do
  "${POSTGRES_BIN:-/usr/lib/postgresql/15/bin}/psql" -X -P footer=off -d "$WEIR_REPORTS_DSN" \
    -c 'SELECT name, total FROM report_spent ORDER BY total DESC LIMIT 3' \
    -c 'SELECT order_id, name, state, product FROM report_lines ORDER BY 1 DESC, line LIMIT 3' \
    -c "SELECT product, place, price FROM report_top_three WHERE product = 'tea' ORDER BY place" \
    2> /dev/null || echo "the views have no rows yet"
done &
pids+=($!)
set +m
echo "keeping views of the database shop in the database reports; press Ctrl-C to stop"
echo "to run SQL in the shop: examples/postgres/server.sh sql $place/postgres"
wait_for_ctrl_c
