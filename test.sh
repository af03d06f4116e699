#!/usr/bin/env bash
# Builds, lints and tests the repository. No test is run twice. See --help.
set -uo pipefail
cd "$(dirname "$0")" || exit 2

usage() {
  cat <<'TEXT'
Usage: ./test.sh [--quick] [AREA]

Builds with the analyzers and with warnings as errors, runs ./lint.sh and runs every test once.
It needs Linux, the .NET 10 SDK, curl and openssl. A test that lacks an optional program is skipped,
and the report says how to install that program.

tests/install.sh installs the missing servers and tools first. It installs system packages only as root,
or through sudo with CI=true, and it starts no system service.

  --quick  Leave out the analyzers, the linters, e2e/, external servers and tests marked
           [Trait("Category", "Slow")]. Installs no servers or tools.
  AREA     Run one project (Gateway, Core, e2e), or the tests of all projects whose folder, class or
           method name starts with AREA or its singular (Locks, MembersTests). Does not lint.
  --help   Print this text.

Environment:
  QUORATE_HISTORIES   Directory of recorded histories for the linearizability checker.
  QUORATE_TEST_CACHE  Absolute path for tools and builds of earlier releases (default ~/.cache/quorate-tests).
  QUORATE_TEST_HANG   How long a project may go without finishing a test (default 15m).

The last line is "N passed, N failed, N skipped". Results are in artifacts/test-results.
Exit code: 0 if nothing failed; 1 after a failure, crash, hang or missing result; 2 for a usage error.
TEXT
}

export DOTNET_CLI_UI_LANGUAGE=en DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1
# Most processes here are too short-lived to gain from profiling or early recompilation, and no core is free to spin on.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=800 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
# shellcheck source=tests/cache.sh
source tests/cache.sh
configuration=Release
results=artifacts/test-results
quick='' area='' filter='' projects=() runs=()
passed=0 failed=0 skipped=0

say() { printf '\n== %s\n' "$*"; }

progress() { printf '%3d:%02d  %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }

note() { echo "$*" >>"$results/notes"; }

give_up() { # message, exit code
  wait
  printf '%s\n' "$1" >&2
  printf '0 passed, 1 failed, 0 skipped\n'
  exit "${2:-1}"
}

stop_descendants() { # process id
  local child children
  children=$(pgrep -P "$1")
  [ "$1" = $$ ] || kill "$1" 2>/dev/null
  for child in $children; do stop_descendants "$child"; done
}

# The time limit covers hangs outside of a test.
limited() { # command
  if command -v timeout >/dev/null; then timeout --foreground --kill-after=10 1h "$@"; else "$@"; fi
}

# Records the duration and the exit code of a command.
phase() { # name, command
  local name=$1 began=$SECONDS code
  shift
  "$@"
  code=$?
  echo "$code" >"$results/$name.code"
  printf '%5d s  %s\n' $((SECONDS - began)) "$name" >>"$results/times"
  return "$code"
}

# Selection

parse_arguments() {
  local argument
  for argument in "$@"; do
    case $argument in
      --help | -h) usage && exit 0 ;;
      --quick) quick=true ;;
      -*) give_up "Unknown option '$argument'. See ./test.sh --help." 2 ;;
      '' | *[!A-Za-z0-9_./]*) give_up "'$argument' is not an area: use letters, digits, '_' and '.'. See ./test.sh --help." 2 ;;
      *)
        [ -z "$area" ] || give_up "Name only one area, not both '$area' and '$argument'." 2
        area=${argument%/}
        ;;
    esac
  done
}

is_named() { # project file: whether the area is its name or its directory
  local name
  name=$(basename "$1" .csproj)
  printf '%s\n' "$(dirname "$1")" "$name" "${name#Quorate.}" | sed 'p; s/\.Tests$//' | grep -qixF "$area"
}

select_projects() {
  local project all=() stem=${area%s}
  [ -n "$quick" ] || all=(e2e/*.csproj)
  all+=(tests/*.Tests/*.csproj)
  [ -z "$quick" ] || filter='Category!=Slow'
  for project in "${all[@]}"; do
    if [ -z "$area" ] || is_named "$project"; then projects+=("$project"); fi
  done
  [ ${#projects[@]} -eq 0 ] || return 0

  filter="${filter:+$filter&}FullyQualifiedName~.$stem"
  for project in "${all[@]}"; do
    if grep -rqiF --include='*.cs' --include='*.razor' --exclude-dir=bin --exclude-dir=obj "${stem##*.}" "$(dirname "$project")"; then
      projects+=("$project")
    fi
  done
  if [ -z "$stem" ] || [ ${#projects[@]} -eq 0 ]; then no_match; fi
}

# Each run is "name project filter". e2e/ is too long for one lane, so the classes with a browser run apart from all others.
# The longest runs come first, so that the lanes finish together.
plan_runs() {
  local project name browser first=() rest=()
  for project in "${projects[@]}"; do
    name=$(basename "$project" .csproj)
    if [[ $project = e2e/* && -z $filter ]]; then
      browser=$(grep -rh --include='*Tests.cs' 'class .*Chromium browser' e2e | sed -E 's/.*class (\w+).*/FullyQualifiedName~.\1./' | paste -sd'|')
      first+=("$name $project $(sed 's/~/!~/g; s/|/\&/g' <<<"$browser")")
      rest+=("$name.Browser $project $browser")
    elif [[ $name =~ \.(Gateway|Node)\. ]]; then
      first+=("$name $project $filter")
    else
      rest+=("$name $project $filter")
    fi
  done
  runs=("${first[@]}" "${rest[@]}")
}

no_match() { give_up "No test matches '$area'${quick:+ with --quick}. See ./test.sh --help." 2; }

# Execution

install_programs() {
  local options=() code
  [[ ${projects[0]} = e2e/* ]] || options=(--without-sdk)
  tests/install.sh "${options[@]}" >>"$results/notes"
  code=$?
  if [ $code -eq 0 ] && [ "${CI:-}" = true ]; then export QUORATE_TEST_SERVERS=required; fi
  [ $code -eq 0 ] || [ $code -eq 3 ]
}

# --quick builds only the test projects and their references. That leaves out the samples, bench/ and the net8.0 libraries.
build_projects() {
  local line target=Admin.sln options=(-p:RunAnalyzers=true -p:TreatWarningsAsErrors=true)
  if [ -n "$quick" ]; then
    options=(-p:Nullable=annotations)
    target=artifacts/quick.slnf
    printf '{"solution": {"path": "../Admin.sln", "projects": [%s]}}\n' "$(printf '"%s"\n' "${projects[@]}" | paste -sd,)" >$target
  fi
  [ ${#projects[@]} -gt 1 ] || target=${projects[0]}
  limited dotnet build "$target" -c $configuration "${options[@]}" --nologo -v minimal -tl:off | while IFS= read -r line; do
    case $line in
      *' -> '*) progress "built$(cut -d' ' -f2,3 <<<"$line")" ;;
      '  Restored '* | '') ;;
      *) printf '%s\n' "$line" ;;
    esac
  done
}

# Tests that start processes run what users deploy. It is precompiled, so each process also starts sooner.
publish_programs() {
  progress "publishing the gateway and the CLI"
  export QUORATE_TEST_PROGRAMS=$PWD/artifacts/programs
  rm -rf "$QUORATE_TEST_PROGRAMS" &&
    dotnet publish src/Gateway -o "$QUORATE_TEST_PROGRAMS" -v quiet &&
    dotnet publish src/Cli -o "$QUORATE_TEST_PROGRAMS/cli" -v quiet
}

# Most tests wait more than they compute, so two lanes share the runs: each takes the next one that is unclaimed.
run_lane() {
  local run name project filter
  for run in "${runs[@]}"; do
    read -r name project filter <<<"$run"
    mkdir "$results/$name" 2>/dev/null || continue
    phase "$name" limited dotnet test "$(dirname "$project")/bin/$configuration/net10.0/$(basename "$project" .csproj).dll" \
      --nologo ${filter:+--filter "$filter"} --blame-hang-timeout "${QUORATE_TEST_HANG:-15m}" --blame-hang-dump-type none \
      --results-directory "$results" --logger "trx;LogFileName=$name.trx" --logger "console;verbosity=normal" >"$results/$name/output" 2>&1
    printf '\n== %s\n%s\n\n' "$name" "$(grep -v '^  Passed \|^  Skipped \|^\[xUnit.net \|^$' "$results/$name/output")"
  done
}

# Prints the counts of the running projects twice a minute, until the lanes have ended.
watch_lanes() { # process ids
  local output name next=$((SECONDS + 30))
  while kill -0 "$1" 2>/dev/null || kill -0 "$2" 2>/dev/null; do
    sleep 1
    [ $SECONDS -ge $next ] || continue
    next=$((SECONDS + 30))
    for output in "$results"/*/output; do
      name=$(basename "$(dirname "$output")")
      if [ ! -f "$output" ] || [ -f "$results/$name.code" ]; then continue; fi
      progress "$name: $(grep -c '^  Passed ' "$output") passed, $(grep -c '^  Failed ' "$output") failed so far"
    done
  done
}

# Results

fail() { # what failed
  failed=$((failed + 1))
  echo "$1" >>"$results/failures"
}

unescape() { sed "s/&quot;/\"/g; s/&lt;/</g; s/&gt;/>/g; s/&amp;/\\&/g"; }

counter() { # attribute, trx file
  sed -n "s/.*<Counters.* $1=\"\([0-9]*\)\".*/\1/p" "$2" | head -n 1
}

evaluate_project() { # project name
  local trx=$results/$1.trx code total executed succeeded
  code=$(cat "$results/$1.code" 2>/dev/null)
  [ -f "$trx" ] && total=$(counter total "$trx") executed=$(counter executed "$trx") succeeded=$(counter passed "$trx")
  if [ -z "${total:-}" ] || [ -z "${executed:-}" ] || [ -z "${succeeded:-}" ]; then
    fail "$1 left no result (exit code ${code:-unknown})"
    return
  fi
  passed=$((passed + succeeded)) failed=$((failed + executed - succeeded)) skipped=$((skipped + total - executed))
  sed -n '/<UnitTestResult .* outcome="Failed"/s/.* testName="\([^"]*\)".*/\1/p' "$trx" | unescape >>"$results/failures"
  awk '/<UnitTestResult / { skip = /outcome="NotExecuted"/ } skip && sub(/.*<Message>/, "") { sub(/<\/Message>.*/, ""); print; skip = 0 }' "$trx" |
    unescape >>"$results/skips"
  if grep -q 'Test Run Aborted\|test run was aborted' "$results/$1/output"; then
    fail "$1 crashed or hung: see $results/$1/output"
  elif [ "$executed" -eq "$succeeded" ] && { [ "$code" != 0 ] || grep -q '<RunInfo [^>]*outcome="Error"' "$trx"; }; then
    fail "$1 failed outside of a test (exit code ${code:-unknown}): see $results/$1/output"
  elif [ "$total" -eq 0 ] && [[ $filter != *FullyQualifiedName* ]]; then
    fail "$1 ran no test"
  fi
}

slowest_classes() {
  cat "$results"/*.trx 2>/dev/null | LC_ALL=C awk '
    /<UnitTestResult / && match($0, / duration="[^"]*/) {
      split(substr($0, RSTART + 11, RLENGTH - 11), time, ":")
      match($0, / testName="[^"(]*/)
      class = substr($0, RSTART + 11, RLENGTH - 11)
      sub(/\.[^.]*$/, "", class)
      seconds[class] += time[1] * 3600 + time[2] * 60 + time[3]
    }
    END { for (class in seconds) printf "%5.0f s  %s\n", seconds[class], class }' | sort -rn | sed -n 1,20p
}

# A CI service may keep only the end of its log, so the report repeats the start of each message.
failure_messages() {
  awk '/^  Failed / { left = 16 } /^  (Passed|Skipped) / { left = 0 } left-- > 0 && NF' "$results"/*/output |
    cut -c1-400 | sed -n 1,160p
}

# A node on such a disk reports disk_low, which fails the tests that expect a healthy cluster.
is_disk_low() { df -Pk "${TMPDIR:-/tmp}" | awk 'NR == 2 { exit !($4 * 10 < $2) }'; }

report() {
  say "The 20 slowest classes (the sum of their tests, without fixtures)"
  slowest_classes
  say "Time (projects run two at a time)"
  cat "$results/times"
  printf '%5d s  in total\n' "$SECONDS"
  [ ! -s "$results/skips" ] || { say "Skipped tests, by reason" && sort "$results/skips" | uniq -c; }
  [ ! -s "$results/notes" ] || { say "Not checked" && cat "$results/notes"; }
  [ -z "$(failure_messages)" ] || { say "Messages of the first failed tests" && failure_messages; }
  [ ! -s "$results/failures" ] || { say "Failed" && cat "$results/failures"; }
  if [ "$failed" -gt 0 ] && is_disk_low; then
    say "Less than 10% of the disk of ${TMPDIR:-/tmp} is free, so test clusters report disk_low. Free some space, or set TMPDIR."
  fi
  printf '\n%d passed, %d failed, %d skipped\n' "$passed" "$failed" "$skipped"
}

main() {
  local run build lane
  parse_arguments "$@"
  select_projects
  plan_runs
  command -v dotnet >/dev/null || give_up "The .NET 10 SDK is missing: https://dotnet.microsoft.com/download"
  # The programs' launchers do not search PATH for .NET.
  export DOTNET_ROOT=${DOTNET_ROOT:-$(dotnet --list-runtimes | sed -n '1s|.*\[\(.*\)/shared/.*|\1|p')}
  { rm -rf "$results" && mkdir -p "$results"; } || give_up "Cannot create $results."
  trap 'stop_descendants $$; give_up "Interrupted."' INT TERM

  say "Building"
  phase build build_projects &
  build=$!
  if [ -n "$quick" ]; then
    export QUORATE_TEST_SERVERS=off
    note "--quick leaves out the analyzers, the linters, e2e/, external servers and slow tests."
  else
    phase install install_programs || give_up "$(cat "$results/notes")"
  fi
  [ -n "$area$quick" ] || phase lint limited ./lint.sh || fail "./lint.sh"
  wait $build || give_up "The build failed."
  [[ ${projects[0]} != e2e/* ]] || phase publish publish_programs || give_up "The publish failed."

  say "Testing"
  run_lane &
  lane=$!
  run_lane &
  watch_lanes $lane $!
  wait

  for run in "${runs[@]}"; do
    evaluate_project "${run%% *}"
  done
  [ $((passed + failed + skipped)) -gt 0 ] || no_match
  report
  [ "$failed" -eq 0 ]
}

main "$@"
