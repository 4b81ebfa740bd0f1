#!/usr/bin/env bash
# Captures the sample shop as Avro, and prints the decoded orders until Ctrl-C.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source examples/postgres/demo.sh

set -m  # Only this script receives Ctrl-C.
start_shop
export WEIR_DATA=$place/weir WEIR_OUT=$place/out
mkdir "$WEIR_OUT"
"$weir" run examples/avro &
pids+=($!)
tail -n +1 -F "$WEIR_OUT/orders.jsonl" 2> /dev/null &
pids+=($!)
set +m
echo "the schemas are at http://${WEIR_REGISTRY:-127.0.0.1:8081}/subjects; press Ctrl-C to stop"
echo "to run SQL in the shop: examples/postgres/server.sh sql $place/postgres"
wait_for_ctrl_c
