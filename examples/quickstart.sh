#!/usr/bin/env bash
# Installs packages, builds Weir and runs four pipelines in one process. examples/logs sends this
# machine's logs to files and a small HTTP server. examples/postgres captures a shop database on a
# private Postgres server, examples/sync copies it into a second database, and quickstart.toml keeps
# a view of it. The script prints the results on at most 48 lines and runs until Ctrl-C, then cleans
# up. The output of the installation and the build is in build/installation.log.
# QUICKSTART_ONCE=1 exits after the results. WEIR_LOGS names a log directory other than /var/log.
# --with NAME also builds an optional connector.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
with=("$@") targets=(weir)
while [ $# -gt 0 ]; do
  case $1:${2:-} in
    --with:all) targets+=(weir_with_all_connectors) ;;
    --with:?*) targets+=("weir_plugin_$2") ;;
    *) echo "usage: examples/quickstart.sh [--with CONNECTOR]..." >&2; exit 2 ;;
  esac
  shift 2
done
data=$(mktemp -d "${TMPDIR:-/tmp}/weir-quickstart.XXXXXX")
chmod 711 "$data"  # as root, Postgres runs as another user
pids=()  # receiver, trader and `weir run`, each in a process group of its own: Ctrl-C is ours
stop() {
  local code=$? ended=0
  trap '' INT TERM
  if [ ${#pids[@]} = 3 ]; then
    kill "${pids[2]}" 2> /dev/null || true
    wait "${pids[2]}" 2> /dev/null || ended=$?
    [ $code != 0 ] || echo "weir run exited with $ended; $data is removed"
  fi
  for pid in "${pids[@]:0:2}"; do
    kill -- "-$pid" 2> /dev/null || true
    wait "$pid" 2> /dev/null || true
  done
  [ ! -e "$data/postgres/data/postmaster.pid" ] ||
    examples/postgres/server.sh stop "$data/postgres" || true
  rm -rf "$data"
  [ $code != 0 ] || exit $ended
}
trap stop EXIT
trap 'exit 0' INT TERM

[ -x build/release/bin/weir ] || cat <<END
This script installs the missing Debian packages that tests/setup.sh lists: clang 19, CMake,
libraries, kcat and PostgreSQL 15 (up to 1.5 GB on disk; no service is started). Then it builds
Weir in ./build, with GCC 16 if it is installed. That takes 12 to 25 CPU minutes with clang, and
about twice as many with GCC, shared among the $(nproc) cores of this machine.

END
build() {
  ./tests/setup.sh "${with[@]}" && cmake --preset release &&
    cmake --build --preset release --target "${targets[@]}"
}
# On a terminal, shows the latest line of its input in place of the previous one.
show_progress() {
  [ -t 1 ] || { cat > /dev/null; return; }
  local line width
  read -r _ width < <(stty -F /dev/tty size 2> /dev/null) && [ "$width" -gt 0 ] || width=80
  while IFS= read -r line; do
    case $line in
      # sudo may now ask for a password, and its prompt must not be overwritten.
      "setup: installing"*) echo "installing packages" ;;
      *) line=${line//[[:cntrl:]]/ } && printf '\r\033[K%s' "${line:0:width-1}" ;;
    esac
  done
  printf '\r\033[K'
}
build_log=build/installation.log
mkdir -p build
echo "building Weir; the output is in $build_log"
if ! build 2>&1 | tee "$build_log" | show_progress; then
  tail -n 30 "$build_log" >&2
  echo "the installation or the build failed; the whole output is in $build_log" >&2
  exit 1
fi
weir=build/release/bin/weir

logs=${WEIR_LOGS:-/var/log}
readable=()
for log in "$logs"/*.log "$logs"/apt/history.log*; do
  if [ -s "$log" ] && [ -r "$log" ]; then readable+=("$log"); fi
done
if [ ${#readable[@]} = 0 ]; then
  echo "no log in $logs can be read; taking installation.log instead"
  logs=$data/logs
  mkdir "$logs"
  cp "$build_log" "$logs"
  readable=("$logs/installation.log")
fi

# Waits up to a minute for the condition $2.
within_a_minute() {
  local end=$((SECONDS + 60))
  until eval "$2"; do
    if [ $SECONDS -gt $end ] || ! kill -0 "${pids[@]}" 2> /dev/null; then
      echo "timed out waiting for $1" >&2
      tail -n 40 "$data"/*.out >&2
      exit 1
    fi
    sleep 0.1
  done
}

set -m
python3 examples/logs/receiver.py 0 > "$data/receiver.out" 2>&1 &
pids+=($!)
within_a_minute "the receiver" 'grep -qs listens "$data/receiver.out"'
endpoint=$(sed -n 's/^receiver listens on //p' "$data/receiver.out")
read -r broker http shop < <(python3 -c 'import socket
sockets = [socket.socket() for _ in range(3)]
for each in sockets: each.bind(("127.0.0.1", 0))
print(*("127.0.0.1:%d" % each.getsockname()[1] for each in sockets))')
PGPASSWORD=$(openssl rand -hex 12)
export PGPASSWORD
examples/postgres/server.sh start "$data/postgres" "${shop##*:}"
examples/postgres/server.sh sql "$data/postgres" < examples/sync/prepare.sql
export WEIR_DSN="postgresql://weir:$PGPASSWORD@$shop/shop"
export WEIR_COPY_DSN="postgresql://weir:$PGPASSWORD@$shop/shop_copy"
printf 'SELECT trade() \\watch 0.2\n' | examples/postgres/server.sh sql "$data/postgres" \
  > "$data/trader.out" 2>&1 &
pids+=($!)
mkdir "$data/pipelines"
cp examples/logs/pipeline.toml "$data/pipelines/logs.toml"
cp examples/postgres/pipeline.toml "$data/pipelines/shop.toml"
cp examples/sync/pipeline.toml "$data/pipelines/sync.toml"
cp examples/quickstart.toml "$data/pipelines/view.toml"
env WEIR_LOGS="$logs" WEIR_DATA="$data/data" WEIR_OUT="$data/files" WEIR_LISTEN="$broker" \
  WEIR_HTTP="$http" WEIR_ENDPOINT="http://$endpoint" WEIR_CHANGES="$data/changes" WEIR_ROLL=2s \
  "$weir" run "$data/pipelines" > "$data/weir.out" 2>&1 &
pids+=($!)
set +m
within_a_minute "weir run" 'grep -q " I ready: " "$data/weir.out"'

in_metrics() {  # the sum of a counter over the tasks of the logs' sources
  curl -s "http://$http/metrics" | awk -v name="$1" 'index($0, name "{") == 1 &&
    /connector="(system|packages)"/ {n += $NF} END {print n + 0}'
}
at_endpoint() {
  curl -s "http://$endpoint/" | python3 -c 'import json, sys
print(sum(json.load(sys.stdin).values()))'
}
in_files() { find "$data/files" -name '[!.]*.jsonl' -exec cat {} + 2> /dev/null | wc -l; }
changes() { find "$data/changes" -name '[!.]*.jsonl' -exec cat {} + 2> /dev/null; }
changes_of() { changes | grep -c "\"op\":\"$1\"" || true; }
in_topics() {
  "$weir" tap 'logs.*' --bootstrap "$broker" --from-beginning --to-end --json 2> /dev/null | wc -l
}
# The subquery makes `weir sql` read the latest row of each key, and not the topic's history.
best_customers() {
  "$weir" sql --bootstrap "$broker" -q 'SELECT * FROM (SELECT name, orders, total FROM spent
    ORDER BY total DESC LIMIT 3) AS best ORDER BY total DESC'
}
# Also cuts lines at 100 columns.
indented() { sed -E 's/^/  /; s/^(.{97}).{4,}/\1.../'; }

# The minimum number of records in a log: its lines, or its multiline events.
records_of() {
  case $1 in
    */history.log*) zcat -f "$1" | awk 'NR == 1 || /^Start-Date/ {++n} END {print n + 0}' ;;
    *) wc -l < "$1" ;;
  esac
}
echo "capturing the database shop and the logs in $logs"
expected=0
for log in "${readable[@]}"; do expected=$((expected + $(records_of "$log"))); done
written=kafka_connect_source_task_source_record_write_total
within_a_minute "all lines in the topics" '[ "$(in_metrics $written)" -ge "$expected" ]'
within_a_minute "all records at the endpoint" '[ "$(at_endpoint)" -ge "$(in_metrics $written)" ]'
within_a_minute "all records in files" '[ "$(in_files)" -ge "$(in_metrics $written)" ]'

for op in r c u d; do
  within_a_minute "changes ($op) of the shop in files" '[ "$(changes_of $op)" -gt 0 ]'
done
within_a_minute "the copy of the shop" 'examples/sync/compare.sh > "$data/compare.out" 2>&1'
within_a_minute "the view" 'best_customers > "$data/view.out" 2>&1 &&
  grep -q "(3 rows)" "$data/view.out"'

echo
echo "records in topics: $(in_topics)"
echo "lines in files: $(in_files)"
echo "records at http://$endpoint: $(at_endpoint)"
sed -n 's/^POST //p' "$data/receiver.out" | tac | awk '!seen[$1]++' | indented
echo "changes of the shop in files: $(changes_of r) snapshot rows," \
  "$(changes_of c) inserts, $(changes_of u) updates, $(changes_of d) deletes"
changes | grep '"after_email"' | sed -n 1p | indented
echo "the latest changes in the topic shop.public.orders:"
"$weir" sql --bootstrap "$broker" -q 'SELECT _offset, _op, id, customer_id, state
  FROM "shop.public.orders" ORDER BY _offset DESC LIMIT 3' | sed -n 1,5p | indented
echo "the latest orders in the database shop and in its copy, shop_copy:"
head -n 4 "$data/compare.out" | indented
echo "the best customers in the view spent, which joins and totals three tables:"
head -n 5 "$data/view.out" | indented
echo "Kafka clients work unchanged. kcat writes three orders and reads them back:"
printf '%s\n' 'customer-101:{"order_id": 1, "amount": 29.99}' \
  'customer-102:{"order_id": 2, "amount": 5.00}' \
  'customer-101:{"order_id": 3, "amount": 12.50}' | kcat -q -b "$broker" -t orders -P -K:
kcat -q -b "$broker" -t orders -C -o beginning -e -f '  partition %p offset %o key %k: %s\n'

cat <<END

Commands to try (everything is below $data):
  $weir top --http $http
  $weir tap spent --bootstrap $broker
  $weir tap 'shop.*' --bootstrap $broker --format pretty
  kcat -b $broker -t logs.system -C
  echo "UPDATE customers SET email = 'me@shop.example' WHERE id = 1;" |
    examples/postgres/server.sh sql $data/postgres
  printf %s '\c shop_copy \\\\ TABLE customers' |
    examples/postgres/server.sh sql $data/postgres
  curl http://$http/metrics
  less examples/{logs,postgres,sync}/pipeline.toml examples/quickstart.toml docs/TUTORIAL.md

END
[ -z "${QUICKSTART_ONCE:-}" ] || exit 0
echo "The pipelines run until Ctrl-C, which also removes their data."
echo "First, open the console in a browser: http://$http/console/"
wait -n "${pids[@]}" || true
echo "a process exited unexpectedly:" >&2
tail -n 20 "$data/weir.out" >&2
exit 1
