#!/usr/bin/env bash
# venv.sh NAME REQUIREMENTS...: installs those files' libraries into a virtual environment below
# ${WEIR_PEERS:-build/peers}, and prints its interpreter. It has the version of .python-version; a
# bare Debian 12 lacks that, and uses its own Python.
set -euo pipefail
cd -P "$(dirname "${BASH_SOURCE[0]}")/../.."
peers=${WEIR_PEERS:-$PWD/build/peers}
home=$peers/$1
shift
mkdir -p "$peers"
exec 9> "$home.lock"
flock 9
wanted=$(cat .python-version "$@" | sha256sum)
if [ "$(cat "$home/ready" 2> /dev/null)" != "$wanted" ]; then
  python=$(command -v "python$(cat .python-version)") || python=python3
  rm -rf "$home"
  "$python" -m venv "$home"
  "$home/bin/pip" install -q --disable-pip-version-check --only-binary :all: "${@/#/-r}" >&2
  echo "$wanted" > "$home/ready"
fi
echo "$home/bin/python"
