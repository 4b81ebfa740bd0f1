#!/usr/bin/env bash
# Unpacks Debian's Prometheus below ${WEIR_PEERS:-build/peers} and prints the directory of its
# programs. The package is not installed, because installing it starts a system service.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
peers=${WEIR_PEERS:-$PWD/build/peers}
mkdir -p "$peers/prometheus"
cd "$peers/prometheus"
exec 9> lock
flock 9
if [ ! -e ready ]; then
  sudo=; [ "$(id -u)" = 0 ] || sudo=sudo
  rm -f ./*.deb
  apt-get download -q prometheus || { $sudo apt-get update -q; apt-get download -q prometheus; }
  dpkg-deb --extract prometheus_*.deb .
  rm prometheus_*.deb
  touch ready
fi >&2
echo "$PWD/usr/bin"
