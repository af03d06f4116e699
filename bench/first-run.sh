#!/usr/bin/env bash
# Measures `dotnet run --project src/Gateway` in a clean checkout of each given commit: the time until the gateway is ready, on the first and second start.
# Usage: bench/first-run.sh f9340098 HEAD
# Packages must be in the NuGet cache already. Each commit gets a new compiler server, as on a newcomer's machine.
set -euo pipefail
repository=$(cd "$(dirname "$0")/.." && pwd)
[ $# -gt 0 ] || { echo "Usage: $0 COMMIT..." >&2; exit 2; }

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 MSBUILDDISABLENODEREUSE=1 TIMEFORMAT=%1R
unset DOTNET_TieredPGO DOTNET_TC_CallCountThreshold DOTNET_ThreadPool_UnfairSemaphoreSpinLimit DOTNET_EnableWriteXorExecute
compiler=$(dotnet msbuild "$repository/src/Gateway" -getProperty:RoslynTargetsPath)/bincore/VBCSCompiler.dll
work=$(mktemp -d)
gateway=

stop() {
  [ -z "$gateway" ] || kill -- "-$gateway" 2>/dev/null || true
  wait
  gateway=
}
trap 'stop; rm -rf "$work"' EXIT

ready() {
  local address
  address=$(grep -oEm1 'http://127\.0\.0\.1:[0-9]+' "$work/output") && curl -fsS --noproxy '*' -o /dev/null "${address%%$'\n'*}/healthz/ready"
}

start() {
  : >"$work/output"
  set -m
  dotnet run --project src/Gateway -- --urls http://127.0.0.1:0 </dev/null >"$work/output" 2>&1 &
  gateway=$!
  set +m
  local end=$((SECONDS + 1800))
  until ready; do
    { kill -0 "$gateway" 2>/dev/null && ((SECONDS < end)); } || { cat "$work/output"; exit 1; }
    sleep 0.2
  done
}

for commit in "$@"; do
  checkout=$(mktemp -d "$work/XXXXXX")
  git -C "$repository" archive "$commit" | tar -x -C "$checkout"
  cd "$checkout"
  export SharedCompilationId=quorate-first-run-$$-${checkout##*/}
  for round in first second; do
    printf '%s, %s start, seconds: ' "$commit" "$round"
    { time start; } 2>&1
    stop
  done
  dotnet "$compiler" "-pipename:$SharedCompilationId" -shutdown >/dev/null
  printf '%s, output size: %s\n' "$commit" "$(du -sh src/Gateway/bin | cut -f1)"
done
