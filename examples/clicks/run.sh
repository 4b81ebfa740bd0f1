#!/usr/bin/env bash
# Runs the pipeline on generated events, and shows its results until Ctrl-C.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source examples/postgres/demo.sh

query() { "$weir" sql --file examples/clicks "$1" 2> /dev/null || echo "no results yet"; }

set -m  # Only this script receives Ctrl-C.
export WEIR_DATA=$place/weir WEIR_EVENTS=$place/events
examples/clicks/visitors.py "$WEIR_EVENTS" &
pids+=($!)
"$weir" run examples/clicks &
pids+=($!)
while sleep 2; do
  query 'SELECT window_start, page, clicks FROM clicks.per_minute ORDER BY 1 DESC, 2 LIMIT 3'
  query 'SELECT _topic AS topic, count(*) AS records FROM "clicks.*" GROUP BY 1 ORDER BY 1'
done &
pids+=($!)
set +m
echo "writing results to the topics clicks.*; press Ctrl-C to stop"
wait_for_ctrl_c
