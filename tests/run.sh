#!/usr/bin/env bash
# Installs packages, builds the release program and the debug tests (ASan, UBSan), and runs all
# tests and the lint. The output ends with the slowest parts and ctest's summary.
# CTEST_ARGS is passed to ctest, for example "-R log".
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
steps=()
timed() {
  local began=$SECONDS
  "${@:2}"
  steps+=("$((SECONDS - began)):$1")
}
build() {
  cmake --preset "$1" > /dev/null
  timed "$1 build" cmake --build --preset "$1" --target "${@:2}"
}
timed "package installation" ./tests/setup.sh --tests
# The release build has the tests that run Weir as a process; the debug build has the unit tests.
build release {cli,examples/embedded}/all \
  tests/{integration,differential,clients,sim,bench}/all weir_lint_inputs
build debug weir examples/embedded/all tests/{unit,property,golden,fuzz,conformance}/all
build tsan weir_broker_only
# One ctest run covers all three builds.
mkdir -p build/tests
for folder in ../debug ../release/tests/{integration,differential,clients,chaos,sim,bench} \
              ../tsan/tests/integration; do
  [ ! -e "build/tests/$folder/CTestTestfile.cmake" ] || echo "subdirs(\"$folder\")"
done > build/tests/CTestTestfile.cmake
export WEIR_BIN="$PWD/build/release/bin/weir"
if [ -z "${CTEST_ARGS:-}" ]; then
  # Uses the CPU time that the tests leave. The test "lint" then repeats only what has failed.
  nice -n 19 tests/lint.py > /dev/null 2>&1 &
  trap 'kill $! 2> /dev/null || true' EXIT
fi
# Three at a time on two cores, because most tests wait half of the time. Those that keep both
# cores busy, or that measure time, count as two (PROCESSORS).
# shellcheck disable=SC2086
ctest --test-dir build/tests --output-on-failure -j 3 ${CTEST_ARGS:-} 2>&1 |
  python3 tests/slowest.py "${steps[@]}"
