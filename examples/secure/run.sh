#!/usr/bin/env bash
# Makes a certificate and two passwords in a temporary directory, runs pipeline.toml there, and lets
# the user `app` read one topic. Ctrl-C stops it and removes the directory.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
weir=$(realpath "${WEIR_BIN:-build/release/bin/weir}")
pipeline=$PWD/examples/secure/pipeline.toml
address=${WEIR_LISTEN:-127.0.0.1:9092}
place=$(mktemp -d "${TMPDIR:-/tmp}/weir-secure.XXXXXX")
pid=
stop() {
  local code=$?
  trap '' INT TERM
  [ -z "$pid" ] || kill "$pid" 2> /dev/null || true
  wait
  [ $code = 0 ] || cat "$place/log" >&2
  rm -rf "$place"
  exit $code
}
trap stop EXIT
trap 'exit 0' INT TERM
cd "$place"

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 -subj /CN=localhost \
  -addext subjectAltName=DNS:localhost,IP:127.0.0.1 -keyout server.key -out server.pem 2> log
ADMIN_PASSWORD=$(openssl rand -hex 16)
APP_PASSWORD=$(openssl rand -hex 16)
export ADMIN_PASSWORD APP_PASSWORD

client_file() {
  cat > "$1.properties" << END
security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.location=$place/server.pem
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
  username="$1" password="$2";
END
}
client_file admin "$ADMIN_PASSWORD"
client_file app "$APP_PASSWORD"

set -m  # Only this script receives Ctrl-C.
"$weir" run "$pipeline" 2> log &
pid=$!
set +m
until grep -q ' I ready: ' log; do
  kill -0 $pid 2> /dev/null
  sleep 0.1
done

"$weir" tool kafka-acls --bootstrap-server "$address" --command-config admin.properties \
  --add --allow-principal User:app --consumer --topic prices --group app
echo "app reads three prices:"
# The transform may not have created the topic yet. The consumer waits, as app may not create it.
"$weir" tool kafka-console-consumer --bootstrap-server "$address" --command-config app.properties \
  --topic prices --group app --from-beginning --max-messages 3 \
  --command-property allow.auto.create.topics=false
echo "the broker is at $address; its log and the client files are in $place; press Ctrl-C to stop"
wait $pid
