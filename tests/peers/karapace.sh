#!/usr/bin/env bash
# Installs Karapace below ${WEIR_PEERS:-build/peers} and prints its interpreter. No package registry
# has it, so KARAPACE_GIT must name a clone of Aiven-Open/karapace at the first call. Exits with 77
# (skipped) without that or without micromamba.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
commit=3bbc1f8d30d7b650f49b75128ba9a46fdab61a67
peers=${WEIR_PEERS:-$PWD/build/peers}
karapace=$peers/karapace-${commit:0:8}
mkdir -p "$peers"
exec 9> "$peers/karapace.lock"
flock 9
if [ ! -e "$karapace/ready" ]; then
  command -v micromamba > /dev/null || { echo "SKIPPED: micromamba is not installed" >&2; exit 77; }
  [ -n "${KARAPACE_GIT:-}" ] || { echo "SKIPPED: KARAPACE_GIT is not set" >&2; exit 77; }
  rm -rf "$karapace"
  micromamba create -q -y -p "$karapace" --override-channels -c conda-forge python=3.12 pip >&2
  # Apache's Avro library replaces a fork that pip would download from GitHub.
  git -C "$KARAPACE_GIT" show "$commit:requirements/requirements.txt" |
    sed 's/^avro @.*/avro==1.12.0/' > "$karapace/requirements.txt"
  "$karapace/bin/python" -m pip install -q --disable-pip-version-check --no-compile --no-deps \
    -r "$karapace/requirements.txt" >&2
  package=$karapace/lib/python3.12/site-packages/karapace
  mkdir "$package"
  git -C "$KARAPACE_GIT" archive "$commit:src/karapace" | tar -x -C "$package"
  echo "__version__ = '0+$commit'" > "$package/version.py"
  # The optional Protobuf formatter is a Go library, which the tests do not need.
  echo "check_compatibility = format_proto = IncompatibleError = Proto = object" \
    > "$package/core/protobuf/protopace/protopace.py"
  touch "$karapace/ready"
fi
echo "$karapace/bin/python"
