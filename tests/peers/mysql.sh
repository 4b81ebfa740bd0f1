#!/usr/bin/env bash
# mysql.sh VERSION installs a server below ${WEIR_PEERS:-build/peers}, and prints a directory that
# has bin/mysqld and the new data directory `fresh`. No system service is installed or started.
#   mariadb       unpacks Debian's MariaDB and Galera
#   8.0, 8.4, 9   MySQL from conda-forge; exits with 77 (skipped) if micromamba is not installed
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
version=${1:?mariadb or a version of MySQL}
peers=${WEIR_PEERS:-$PWD/build/peers}
home=$peers/mysql-$version
base=$home
[ "$version" != mariadb ] || base=$home/usr
options=(--no-defaults --basedir="$base" --datadir="$base/fresh" --innodb-use-native-aio=0)

install_mariadb() {
  local sudo='' packages=(mariadb-server-core mariadb-client-core galera-4) file
  [ "$(id -u)" = 0 ] || sudo=sudo
  mkdir "$home"
  cd "$home"
  apt-get download -q "${packages[@]}" ||
    { $sudo apt-get update -q; apt-get download -q "${packages[@]}"; }
  for file in ./*.deb; do dpkg-deb --extract "$file" .; done
  rm ./*.deb
  ln -s ../sbin/mariadbd "$base/bin/mysqld"
  "$base/bin/mariadb-install-db" "${options[@]}" --innodb-log-file-size=16M --skip-test-db \
    --skip-name-resolve --auth-root-authentication-method=normal > install.log
}

install_mysql() {
  command -v micromamba > /dev/null || { echo "SKIPPED: micromamba is not installed"; exit 77; }
  micromamba create -q -y -p "$home" --override-channels -c conda-forge "mysql-server=$version"
  "$base/bin/mysqld" "${options[@]}" --innodb-redo-log-capacity=16M --initialize-insecure
  rm "$base/fresh/auto.cnf"  # Each copy must generate its own server_uuid.
}

mkdir -p "$peers"
exec 9> "$home.lock"
flock 9
if [ ! -e "$home/ready" ]; then
  rm -rf "$home"
  if [ "$version" = mariadb ]; then install_mariadb; else install_mysql; fi
  touch "$home/ready"
fi >&2
echo "$base"
