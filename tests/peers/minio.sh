#!/usr/bin/env bash
# Installs MinIO from conda-forge below ${WEIR_PEERS:-build/peers} and prints the path of its
# program. Exits with 77 (skipped) if micromamba is not installed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
peers=${WEIR_PEERS:-$PWD/build/peers}
mkdir -p "$peers"
exec 9> "$peers/minio.lock"
flock 9
if [ ! -e "$peers/minio/ready" ]; then
  command -v micromamba > /dev/null || { echo "SKIPPED: micromamba is not installed" >&2; exit 77; }
  rm -rf "$peers/minio"
  micromamba create -q -y -p "$peers/minio" --override-channels -c conda-forge \
    minio-server=2025.01.20.14.49.07 >&2
  touch "$peers/minio/ready"
fi
echo "$peers/minio/bin/minio"
