#!/usr/bin/env bash
# Runs a private Postgres 15 with the sample shop, in DIR and on a port of 127.0.0.1:
#   server.sh start DIR PORT    creates and starts it; the role `weir` has the password $PGPASSWORD
#   server.sh sql DIR           runs SQL from standard input as the superuser
#   server.sh stop DIR
# The superuser can connect only through the socket in DIR. Postgres does not run as root, so the
# script switches from root to the user `postgres`.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
bin=${POSTGRES_BIN:-/usr/lib/postgresql/15/bin}
word=${1:?start, sql or stop}
dir=${2:?a directory}
as=()
if [ "$(id -u)" = 0 ]; then as=(setpriv --reuid postgres --regid postgres --init-groups --); fi
server() { (cd / && "${as[@]}" "$bin/$1" "${@:2}"); }
sql() { server psql -X -q -v ON_ERROR_STOP=1 -h "$dir" -p "$(cat "$dir/port")" -U postgres "$@"; }

start() {
  mkdir -p "$dir"
  dir=$(cd "$dir" && pwd)
  echo "$1" > "$dir/port"
  chmod 700 "$dir"
  if [ "$(id -u)" = 0 ]; then chown -R postgres "$dir"; fi
  if ! (cd / && "${as[@]}" test -r "$dir/port"); then
    echo "server.sh: the user postgres cannot reach $dir" >&2
    exit 1
  fi
  server initdb -D "$dir/data" -U postgres -E UTF8 --locale C.UTF-8 --no-sync -A scram-sha-256 \
    --auth-local trust > /dev/null
  server pg_ctl start -s -w -t 60 -D "$dir/data" -l "$dir/log" -o "-p $1 -c wal_level=logical \
    -c listen_addresses=127.0.0.1 -c unix_socket_directories=$dir"
  sql -d postgres -c 'CREATE DATABASE shop'
  sql -d shop < "$here/shop.sql"
  sql -d shop -v "password=$PGPASSWORD" < "$here/prepare.sql" 2> /dev/null
}

case $word in
  start) start "${3:?a port}" ;;
  sql) sql -d shop ;;
  stop) server pg_ctl stop -s -w -t 60 -m fast -D "$dir/data" ;;
  *) echo "server.sh: $word is not start, sql or stop" >&2; exit 2 ;;
esac
