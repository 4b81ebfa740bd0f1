#!/usr/bin/env bash
# Installs the Debian 12 packages that build Weir and run the examples. With --tests, --sanitize or
# --full, also those of that tier of tests. With --with NAME, also those of an optional connector;
# --with lake also unpacks Apache Arrow into build/arrow. The tiers and --with all include every
# connector. Packages that are already installed are not
# requested again, so apt upgrades one only if a missing package depends on its newer version.
set -euo pipefail
packages=(
  clang-19 lld-19 libjemalloc2 cmake ninja-build pkg-config python3 dpkg-dev file
  libboost1.81-dev libtomlplusplus-dev prometheus-cpp-dev libgtest-dev libgmock-dev
  libbenchmark-dev librdkafka-dev libre2-dev libsimdjson-dev zlib1g-dev libpg-query-dev tzdata
  libsnappy-dev liblz4-dev libzstd-dev liblzma-dev libbz2-dev libisal-dev libsodium-dev liblmdb-dev
  libssl-dev libcurl4-openssl-dev libfmt-dev libspdlog-dev libcli11-dev libpq-dev libpqxx-dev
  nlohmann-json3-dev openssl kcat curl postgresql-15 postgresql-client-15
)
tests=(
  clang-format-19 clang-tidy-19 libclang-19-dev llvm-19-dev git groff-base zsh iproute2
  ccache python3-venv chromium chromium-driver
)
# The runtime needs the current libc, and an upgrade of its headers means a complete rebuild.
sanitizers=(libclang-rt-19-dev llvm-19 python3-venv)
full=(debootstrap systemd percona-toolkit)
# The packages of each optional connector: [NAME]="PACKAGE...".
declare -A optional=([lake]="python3-pip" [iceberg]="python3-pip libroaring-dev libxxhash-dev"
                     # The other libraries are for the private MariaDB of tests and examples.
                     [mysql]="libmariadb-dev libaio1 liburing2 libnuma1 libedit2 libncurses6")
# Apache Arrow, from the wheel of its makers, by the machine's architecture.
arrow_version=27.0.0
declare -A arrow_hashes=(
  [x86_64]=0502f77ea3847a587be5733d53be2e6ddc5ebebea47e75bd0803b62fc2c0df94
  [aarch64]=f31c4913cc787c483612727d6464d8925271902d5d54f508f05f04cb30d0b4a4)
arrow=$(dirname "${BASH_SOURCE[0]}")/../build/arrow
wants_arrow=

add_connector() {
  local names=("$1") name more
  [ "$1" != all ] || names=("${!optional[@]}")
  for name in "${names[@]}"; do
    if [ -z "${optional[$name]+known}" ]; then
      echo "there is no optional connector '$name'; available: all" "${!optional[@]}" >&2
      exit 2
    fi
    read -ra more <<< "${optional[$name]}"
    packages+=("${more[@]}")
    case $name in lake | iceberg) wants_arrow=1 ;; esac
  done
}
while [ $# -gt 0 ]; do
  case $1:${2:+value} in
    --with:value) add_connector "$2"; shift ;;
    --tests:*) packages+=("${tests[@]}"); add_connector all ;;
    --sanitize:*) packages+=("${sanitizers[@]}"); add_connector all ;;
    --full:*) packages+=("${tests[@]}" "${sanitizers[@]}" "${full[@]}"); add_connector all ;;
    *) echo "usage: tests/setup.sh [--tests | --sanitize | --full] [--with NAME]..." >&2; exit 2 ;;
  esac
  shift
done
missing=()
for package in "${packages[@]}"; do
  [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] ||
    missing+=("$package")
done

install_packages() {
  sudo=; [ "$(id -u)" = 0 ] || sudo=sudo
  echo "setup: installing ${missing[*]}"
  # The examples and tests start private Postgres servers, so the package must not create a
  # system-wide one. The setting is removed after the installation.
  setting=/etc/postgresql-common/createcluster.d/weir.conf
  if [[ " ${missing[*]} " == *" postgresql-15 "* ]]; then
    trap '$sudo rm -f "$setting"' EXIT
    $sudo mkdir -p "${setting%/*}"
    echo 'create_main_cluster = false' | $sudo tee "$setting" > /dev/null
  fi
  $sudo apt-get update -q
  $sudo env DEBIAN_FRONTEND=noninteractive \
    apt-get install -y -q --no-install-recommends --no-upgrade "${missing[@]}"
}

unpack_arrow() {
  local hash=${arrow_hashes[$(uname -m)]:?Apache Arrow has no wheel for this architecture}
  [ "$(cat "$arrow/ready" 2> /dev/null)" != "$hash" ] || return 0
  echo "setup: downloading Apache Arrow $arrow_version"
  rm -rf "$arrow"
  mkdir -p "$arrow/wheel"
  echo "pyarrow==$arrow_version --hash=sha256:$hash" > "$arrow/wheel/requirements.txt"
  /usr/bin/python3 -m pip download -q --disable-pip-version-check --only-binary :all: --no-deps \
    --require-hashes -r "$arrow/wheel/requirements.txt" -d "$arrow/wheel"
  /usr/bin/python3 -m zipfile -e "$arrow"/wheel/*.whl "$arrow/wheel"
  mv "$arrow"/wheel/pyarrow/{include,libarrow.so.*,libparquet.so.*} \
    "$arrow"/wheel/*.dist-info/licenses/* "$arrow"
  rm -r "$arrow/wheel"
  echo "$hash" > "$arrow/ready"
}

[ ${#missing[@]} = 0 ] || install_packages
[ -z "$wants_arrow" ] || unpack_arrow
