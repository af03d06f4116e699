#!/usr/bin/env bash
# Runs coverage-guided fuzzing (SharpFuzz and AFL++) on Quorate's own parsers. See docs/internals/fuzzing.md.
# Usage: ./fuzz.sh [SECONDS_PER_TARGET] [log|snapshot|wire|json|text ...]
# Exit code: 0 without findings, 1 with findings, 2 if the fuzzer could not run.
set -euo pipefail
cd "$(dirname "$0")"
fail() { echo "$1" >&2; exit 2; }

seconds=${1:-120}
targets=("${@:2}")
[ ${#targets[@]} -gt 0 ] || targets=(log snapshot wire json text)
[[ $seconds =~ ^[1-9][0-9]*$ ]] || fail "Usage: ./fuzz.sh [SECONDS_PER_TARGET] [log|snapshot|wire|json|text ...]"
command -v afl-fuzz >/dev/null || fail "afl-fuzz is missing. On Debian and Ubuntu, install the package afl++."

work=$PWD/artifacts/fuzz
built=tests/Fuzz/bin/Release/net10.0
dotnet build tests/Fuzz -c Release --nologo -v quiet >&2 || fail "The build failed."
[ -x "$work/tools/sharpfuzz" ] || dotnet tool install SharpFuzz.CommandLine --version 2.3.0 --tool-path "$work/tools" >&2 || fail "SharpFuzz is missing."

rm -rf "${work:?}/bin" "$work/seeds"
dotnet $built/Quorate.Fuzz.dll seeds "$work/seeds"
for target in "${targets[@]}"; do
  [ -d "$work/seeds/$target" ] || fail "There is no target '$target'."
done

cp -r $built "$work/bin"
for assembly in Quorate.Core quorate-node Quorate.Logs Quorate.Client Quorate.Server; do
  "$work/tools/sharpfuzz" "$work/bin/$assembly.dll" || fail "$assembly could not be instrumented."
done

# SharpFuzz reports exceptions itself, so AFL++ needs neither its own instrumentation nor core dumps.
export AFL_SKIP_BIN_CHECK=1 AFL_I_DONT_CARE_ABOUT_MISSING_CRASHES=1 AFL_SKIP_CPUFREQ=1 AFL_NO_AFFINITY=1 AFL_NO_UI=1 AFL_MAP_SIZE=65536 AFL_FAST_CAL=1
for target in "${targets[@]}"; do
  rm -rf "${work:?}/$target"
  while [ "$(jobs -pr | wc -l)" -ge "$(nproc)" ]; do wait -n || true; done
  afl-fuzz -i "$work/seeds/$target" -o "$work/$target" -V "$seconds" -t 10000 -m none -- \
    dotnet "$work/bin/Quorate.Fuzz.dll" fuzz "$target" >"$work/$target.log" 2>&1 &
done
wait

status=0
shopt -s nullglob
for target in "${targets[@]}"; do
  results=$work/$target/default
  grep -q 'Time limit was reached' "$work/$target.log" || fail "The fuzzer stopped early on $target. See $work/$target.log."
  awk -v target="$target" '{ stat[$1] = $3 } END { printf "%s: %d executions in %d s, %d edges, %d crashes, %d hangs\n",
    target, stat["execs_done"], stat["run_time"], stat["edges_found"], stat["saved_crashes"], stat["saved_hangs"] }' "$results/fuzzer_stats"
  crashes=("$results"/crashes/id*)
  hangs=("$results"/hangs/id*)
  [ ${#crashes[@]} -eq 0 ] || dotnet $built/Quorate.Fuzz.dll replay "$target" "${crashes[@]}" >"$work/$target.findings" || echo "  See $work/$target.findings"
  [ $((${#crashes[@]} + ${#hangs[@]})) -eq 0 ] || status=1
done
exit $status
