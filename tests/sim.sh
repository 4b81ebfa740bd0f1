#!/usr/bin/env bash
# tests/sim.sh HOURS: simulates clusters with new seeds for that long (0.5 is half an hour), or
# until a seed fails. See tests/sim/README.md.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
if [[ $# -ne 1 || ! $1 =~ ^[0-9]*\.?[0-9]+$ ]]; then
  echo "usage: tests/sim.sh HOURS" >&2
  exit 2
fi
program=${WEIR_SIM:-build/release/tests/weir_sim}
if [ -z "${WEIR_SIM:-}" ]; then
  cmake --preset release > /dev/null
  cmake --build --preset release --target weir_sim
fi
end=$((SECONDS + $(awk -v hours="$1" 'BEGIN { printf "%d", hours * 3600 }')))
round=$((20 * $(nproc)))
first=${WEIR_SIM_SEED:-$(($(date +%s) * 1000))}
while "$program" "$first" "$round" "$(nproc)"; do
  ((SECONDS < end)) || exit 0
  first=$((first + round))
done
exit 1
