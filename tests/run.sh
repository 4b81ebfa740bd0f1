#!/usr/bin/env bash
# Installs packages, builds and runs one tier of tests. tests/README.md describes the tiers.
#   tests/run.sh                  every feature, on the release build, and the lint
#   tests/run.sh --sanitize       the tests of C++ code under ASan and UBSan
#   tests/run.sh --sanitize-build only builds those
#   tests/run.sh --full [LABEL]   all tests, or those with the label, at their full length
# The output ends with the slowest parts and ctest's summary. CTEST_ARGS is passed to ctest, for
# example "-R log".
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

case "$#:$*" in
  0:) presets=(release) ;;
  1:--sanitize | 1:--sanitize-build | "2:--full sanitize") presets=(debug) ;;
  "2:--full tsan") presets=(tsan) ;;
  1:--full) presets=(release debug tsan) ;;
  "2:--full "*) presets=(release) ;;
  *) echo "usage: tests/run.sh [--sanitize | --sanitize-build | --full [LABEL]]" >&2; exit 2 ;;
esac
label=${2:-}
if [ -n "$label" ] && ! grep -qF "| \`$label\` |" <(sed -n '/^## Labels/,/^## /p' tests/README.md)
then
  echo "there is no label '$label'; tests/README.md lists the labels" >&2
  exit 2
fi

# The folders of each build, in the order in which their tests start: the long ones first.
code=(tests/{unit,property,golden,conformance,fuzz} examples/embedded)
declare -A folders=([release]="tests/clients tests/sim tests/differential tests/integration"
                    [debug]="tests/differential ${code[*]}" [tsan]=tests/integration)
if [ "${1:-}" = --full ]; then
  export WEIR_FULL=1
  selection=(${label:+--label-regex "^$label\$"})
  [[ $label != @(|bench) ]] || folders[release]="tests/bench ${folders[release]}"
else
  unset WEIR_FULL
  selection=(--label-exclude full_only)
fi
folders[release]+=" ${code[*]} tests/tidy"

steps=()
timed() {
  local began=$SECONDS
  "${@:2}"
  steps+=("$((SECONDS - began)):$1")
}
tier=${1:---tests}
timed "package installation" ./tests/setup.sh "${tier%-build}"
subdirs=()
for preset in "${presets[@]}"; do
  targets=()
  [ "$preset" != release ] || targets=(cli/all weir_lint_inputs)
  for folder in ${folders[$preset]}; do
    targets+=("$folder/all")
    subdirs+=("../$preset/$folder")
  done
  cmake --preset "$preset" > /dev/null
  timed "$preset build" cmake --build --preset "$preset" --target "${targets[@]}"
done
[ "$tier" != --sanitize-build ] || exit 0

# One ctest run covers all builds.
tests=build/tests
mkdir -p $tests
printf 'subdirs("%s")\n' "${subdirs[@]}" > $tests/CTestTestfile.cmake

if [[ ${presets[0]} = release && -z $label${CTEST_ARGS:-} ]]; then
  # Uses the CPU time that the tests leave. The test "lint" then repeats only what has failed.
  nice -n 19 tests/lint.py > /dev/null 2>&1 &
  trap 'kill $! 2> /dev/null || true' EXIT
fi
# Three at a time on two cores, because most tests wait half of the time. Those that keep both
# cores busy count as two (PROCESSORS).
# shellcheck disable=SC2086
ctest --test-dir $tests --output-on-failure --no-tests=error -j 3 "${selection[@]}" \
  ${CTEST_ARGS:-} 2>&1 | python3 tests/slowest.py "${steps[@]}"
