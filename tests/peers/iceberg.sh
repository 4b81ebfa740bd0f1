#!/usr/bin/env bash
# Installs the jars of iceberg.xml, compiles IcebergPeer.java once for its content, and prints the
# class path. Exits with 77 (skipped) if Java or Maven is not installed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
jars=$(tests/peers/jars.sh iceberg)
command -v javac > /dev/null || { echo "SKIPPED: javac is not installed" >&2; exit 77; }
classes=$jars/classes-$(sha256sum tests/peers/IcebergPeer.java | cut -c1-16)
exec 9> "$jars/classes.lock"
flock 9
if [ ! -e "$classes/ready" ]; then
  rm -rf "$classes"
  javac -proc:none -nowarn -cp "$jars/*" -d "$classes" tests/peers/IcebergPeer.java >&2
  touch "$classes/ready"
fi
echo "$classes:$jars/*"
