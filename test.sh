#!/usr/bin/env bash
# Builds, lints and tests the repository. No test is run twice. See --help.
set -uo pipefail
cd "$(dirname "$0")" || exit 2

usage() {
  cat <<'TEXT'
Usage: ./test.sh [--quick] [--no-build] [AREA]
       ./test.sh --extended [AREA]

Builds, runs ./lint.sh, and runs every test that is not marked [Trait("Category", "Extended")].
It then checks that the tests executed every client method, CLI command and HTTP operation.
It needs Linux, the .NET 10 SDK, curl and openssl. A test that lacks an optional program is skipped,
and the report says how to install that program.

tests/install.sh installs the missing servers and tools first. It installs system packages only as root,
or through sudo with CI=true, and it starts no system service.

  --quick     Leave out the linters, e2e/, external servers and tests marked [Trait("Category", "Slow")].
              Installs no servers or tools.
  --extended  Build everything with the analyzers and with warnings as errors, and run the other tests:
              packaging, the oldest SDK, rolling upgrades, load, and the long browser and multi-process scenarios.
  --no-build  Use the build of the last run that had neither --quick nor AREA.
  AREA        Run one project (Gateway, Core, e2e), or the tests of all projects whose folder, class or
              method name starts with AREA or its singular (Locks, MembersTests), or one test by its full
              name. Includes the area's extended tests. Does not lint.
  --help      Print this text.

Environment:
  QUORATE_HISTORIES   Directory of recorded histories for the linearizability checker.
  QUORATE_TEST_CACHE  Absolute path for tools and builds of earlier releases (default ~/.cache/quorate-tests).
  QUORATE_TEST_HANG   How long a project may go without finishing a test (default 15m).

The last line is "N passed, N failed, N skipped". Results are in artifacts/test-results,
or with --extended in artifacts/extended-results.
Exit code: 0 if nothing failed; 1 after a failure, crash, hang or missing result; 2 for a usage error.
TEXT
}

export DOTNET_CLI_UI_LANGUAGE=en DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1
# Most processes here are too short-lived to gain from profiling or early recompilation, and no core is free to spin on.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=800 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
# Remapping each page of generated code takes about 8% of a gateway's start.
export DOTNET_EnableWriteXorExecute=0
# shellcheck source=tests/cache.sh
source tests/cache.sh
configuration=Release
results=artifacts/test-results
built=artifacts/built
gateway_error='gateway error | ' # See tests/Support/GatewayErrors.cs.
quick='' extended='' no_build='' has_all_servers='' area='' filter='' projects=() runs=()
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

# Records the elapsed time, the CPU time and the exit code of a command.
phase() { # name, command
  local name=$1 TIMEFORMAT="%0R %0U %0S $1" code
  shift
  { time "$@" 2>&3 3>&-; } 3>&2 2>>"$results/times"
  code=$?
  echo "$code" >"$results/$name.code"
  return "$code"
}

# Selection

parse_arguments() {
  local argument
  for argument in "$@"; do
    case $argument in
      --help | -h) usage && exit 0 ;;
      --quick) quick=true ;;
      --extended) extended=true results=artifacts/extended-results ;;
      --no-build) no_build=true ;;
      -*) give_up "Unknown option '$argument'. See ./test.sh --help." 2 ;;
      '' | *[!A-Za-z0-9_./+]*) give_up "'$argument' is not an area: use letters, digits, '_' and '.'. See ./test.sh --help." 2 ;;
      *)
        [ -z "$area" ] || give_up "Name only one area, not both '$area' and '$argument'." 2
        area=${argument%/}
        ;;
    esac
  done
  [ -z "$quick" ] || [ -z "$extended" ] || give_up "Use either --quick or --extended." 2
  [ -z "$no_build" ] || [ -z "$extended" ] || give_up "--extended must build, because the build runs the analyzers." 2
  [ -z "$no_build" ] || [ -f $built ] || give_up "--no-build needs the build of a run without --quick or AREA." 2
}

is_named() { # project file: whether the area is its name or its directory
  local name
  name=$(basename "$1" .csproj)
  printf '%s\n' "$(dirname "$1")" "$name" "${name#Quorate.}" | sed 'p; s/\.Tests$//' | grep -qixF "$area"
}

mentions() { # project file, text
  grep -rqiF --include='*.cs' --include='*.razor' --exclude-dir=bin --exclude-dir=obj "$2" "$(dirname "$1")"
}

select_categories() {
  filter='Category!=Reach'
  if [ -n "$extended" ]; then
    filter='Category=Extended'
  elif [ -n "$quick" ]; then
    filter+='&Category!=Extended&Category!=Slow'
  elif [ -z "$area" ]; then
    filter+='&Category!=Extended'
  fi
}

select_projects() {
  local project all=() stem=${area%s}
  [ -n "$quick" ] || all=(e2e/*.csproj)
  for project in tests/*.Tests/*.csproj; do
    if [ -z "$extended" ] || mentions "$project" '"Category", "Extended"'; then all+=("$project"); fi
  done
  for project in "${all[@]}"; do
    if [ -z "$area" ] || is_named "$project"; then projects+=("$project"); fi
  done
  [ ${#projects[@]} -eq 0 ] || return 0

  # A full name begins with the name of its project.
  for project in "${all[@]}"; do
    if [[ $area = "$(basename "$project" .csproj)".* ]]; then
      projects=("$project")
      filter+="&(FullyQualifiedName=$area|FullyQualifiedName~$area.)"
      return
    fi
  done

  filter+="&FullyQualifiedName~.$stem"
  for project in "${all[@]}"; do
    if mentions "$project" "${stem##*.}"; then projects+=("$project"); fi
  done
  if [ -z "$stem" ] || [ ${#projects[@]} -eq 0 ]; then no_match; fi
}

# Each run is "name project filter". e2e/ is too long for one lane, so the classes with a browser run apart from all others.
# The longest runs come first, so that the lanes finish together.
plan_runs() {
  local project name browser others first=() second=() rest=()
  for project in "${projects[@]}"; do
    name=$(basename "$project" .csproj)
    if [[ $project = e2e/* && $filter != *FullyQualifiedName* ]]; then
      browser=$(grep -rl --include='*Tests.cs' 'Chromium browser' e2e | sed -E 's|.*/(\w+)\.cs|FullyQualifiedName~.\1.|' | paste -sd'|')
      others="$name $project $filter&$(sed 's/~/!~/g; s/|/\&/g' <<<"$browser")"
      first+=("$name.Browser $project $filter&($browser)")
      if [ -n "$extended" ]; then first+=("$others"); else second+=("$others"); fi
    elif [[ $name =~ \.(Gateway\.|EndToEnd) ]]; then
      first+=("$name $project $filter")
    elif [[ $name =~ \.(Node|Client|Core)\. ]]; then
      second+=("$name $project $filter")
    else
      rest+=("$name $project $filter")
    fi
  done
  runs=("${first[@]}" "${second[@]}" "${rest[@]}")
}

no_match() { give_up "No test matches '$area'${quick:+ with --quick}${extended:+ with --extended}. See ./test.sh --help." 2; }

# Execution

install_programs() {
  local options=(--without-sdk) code
  if [[ ${projects[0]} = e2e/* && -n $extended$area ]]; then options=(); fi
  tests/install.sh "${options[@]}" >>"$results/notes"
  code=$?
  if [ $code -eq 0 ] && [ "${CI:-}" = true ]; then export QUORATE_TEST_SERVERS=required; fi
  [ $code -ne 0 ] || has_all_servers=true
  [ $code -eq 0 ] || [ $code -eq 3 ]
}

# Only the packaging tests need the net8.0 libraries, and only --extended checks bench/. Other runs build the test projects
# and their references, and skip the flow analysis for nullable warnings. The compiled code is the same.
build_projects() {
  local line target=artifacts/tests.slnf options=(-p:Nullable=annotations)
  printf '{"solution": {"path": "../Admin.sln", "projects": [%s]}}\n' "$(printf '"%s"\n' "${projects[@]}" | paste -sd,)" >$target
  if [ -n "$extended" ]; then
    target=Admin.sln
    options=(-p:RunAnalyzers=true -p:TreatWarningsAsErrors=true)
  elif [[ -n $area && ${projects[0]} = e2e/* ]]; then
    target=Admin.sln
  fi
  limited dotnet build "$target" -c $configuration "${options[@]}" --nologo -v minimal -tl:off | while IFS= read -r line; do
    case $line in
      *' -> '*) progress "built$(cut -d' ' -f2,3 <<<"$line")" ;;
      '  Restored '* | '') ;;
      *) printf '%s\n' "$line" ;;
    esac
  done
}

# Tests that start processes run what users deploy. It is precompiled, so each process also starts sooner.
# The CLI takes the assemblies that the gateway's publish has precompiled, which also speeds up `quorate dev`.
publish_programs() {
  local programs=$QUORATE_TEST_PROGRAMS options=(-v quiet -p:Nullable=annotations -p:PublishCompressionFormats=gzip)
  [ -z "$extended" ] || options=(-v quiet)
  progress "publishing the gateway and the CLI"
  rm -rf "$programs" &&
    dotnet publish src/Gateway -o "$programs" "${options[@]}" &&
    dotnet publish src/Cli -o "$programs/cli" "${options[@]}" '-p:PrecompiledAssemblies=quorate|System.CommandLine|Spectre.*' &&
    ln -f "$programs"/{Quorate.*,quorate-node,MudBlazor,OpenTelemetry*}.dll "$programs/cli"
}

run_tests() { # name, project file, filter
  phase "$1" limited dotnet test "$(dirname "$2")/bin/$configuration/net10.0/$(basename "$2" .csproj).dll" \
    --nologo --filter "$3" --blame-hang-timeout "${QUORATE_TEST_HANG:-15m}" --blame-hang-dump-type none \
    --results-directory "$results" --logger "trx;LogFileName=$1.trx" --logger "console;verbosity=normal" >"$results/$1/output" 2>&1
  printf '\n== %s\n%s\n\n' "$1" "$(grep -v "^  Passed \|^  Skipped \|^\[xUnit.net \|^$gateway_error\|^$" "$results/$1/output")"
}

# Many tests wait more than they compute, so two lanes share the runs: each takes the next one that is unclaimed.
# A third lane costs more than it gains, because running clusters use CPU time for as long as their tests last.
run_lane() {
  local run name project filter
  for run in "${runs[@]}"; do
    read -r name project filter <<<"$run"
    mkdir "$results/$name" 2>/dev/null || continue
    run_tests "$name" "$project" "$filter"
  done
}

# The guards compare the product with what the tests have recorded. A skipped test would leave a false gap.
record_reach() {
  unset QUORATE_TEST_REACH
  [ -z "$area$quick$extended" ] || return 0
  if [ -z "$has_all_servers" ]; then
    note "Without those packages, this run cannot check that the tests execute every method, command and operation."
    return
  fi
  export QUORATE_TEST_REACH=$PWD/$results/reach
  mkdir "$QUORATE_TEST_REACH"
}

check_reach() {
  local project name
  for project in "${projects[@]}"; do
    mentions "$project" '"Category", "Reach"' || continue
    name=$(basename "$project" .csproj).Reach
    runs+=("$name")
    mkdir "$results/$name"
    run_tests "$name" "$project" Category=Reach &
  done
  wait
}

# Prints the counts of the running projects twice a minute, until the lanes have ended.
watch_lanes() {
  local output name next=$((SECONDS + 30))
  while [ -n "$(jobs -rp)" ]; do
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
  sed -n '/<UnitTestResult .* outcome="Failed"/s/.* testName="\([^"]*\)".*/\1/p' "$trx" | unescape >"$results/$1/failed"
  cat "$results/$1/failed" >>"$results/failures"
  awk '/<UnitTestResult / { skip = /outcome="NotExecuted"/ } skip && sub(/.*<Message>/, "") { sub(/<\/Message>.*/, ""); print; skip = 0 }' "$trx" |
    unescape >>"$results/skips"
  if grep -q 'Test Run Aborted\|test run was aborted' "$results/$1/output"; then
    fail "$1 crashed or hung: see $results/$1/output"
  elif [ "$executed" -eq "$succeeded" ] && { [ "$code" != 0 ] || grep -q '<RunInfo [^>]*outcome="Error"' "$trx"; }; then
    fail "$1 failed outside of a test (exit code ${code:-unknown}): see $results/$1/output"
  elif [ "$total" -eq 0 ] && [ -z "$area" ]; then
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
  awk '/^  Failed |^The active test run was aborted|^The test running when/ { left = 16 }
    /^  (Passed|Skipped) / { left = 0 } left-- > 0 && NF' "$results"/*/output |
    cut -c1-400 | sed -n 1,160p
}

# The trace id in a test's message identifies its exception. Projects without a failed test are left out, because
# some tests provoke errors.
gateway_errors() {
  local failures
  for failures in "$results"/*/failed; do
    [ ! -s "$failures" ] || sed -n "s/^$gateway_error//p" "$(dirname "$failures")/output"
  done | awk '/^   at / { if (frames++ >= 8) next } !/^   at / { frames = 0 } { print }' | cut -c1-400 | tail -n 200
}

# A guard of the category Reach needs the records of a complete run.
commands_of_failed_tests() {
  local failures
  for failures in "$results"/*/failed; do
    case $failures in
      *.Reach/failed) [ ! -s "$failures" ] || echo ./test.sh ;;
      *) sed 's/(.*//; s|^|./test.sh |' "$failures" 2>/dev/null ;;
    esac
  done | sort -u
}

# A node on such a disk reports disk_low, which fails the tests that expect a healthy cluster.
is_disk_low() { df -Pk "${TMPDIR:-/tmp}" | awk 'NR == 2 { exit !($4 * 10 < $2) }'; }

report() {
  say "The 20 slowest classes (the sum of their tests, without fixtures)"
  slowest_classes
  say "Elapsed and CPU time (projects run concurrently; the build's CPU time excludes the compiler server)"
  awk '{ printf "%5d s  %5d s  %s\n", $1, $2 + $3, $4 }' "$results/times"
  printf '%5d s  in total\n' "$SECONDS"
  [ ! -s "$results/skips" ] || { say "Skipped tests, by reason" && sort "$results/skips" | uniq -c; }
  [ ! -s "$results/notes" ] || { say "Not checked" && cat "$results/notes"; }
  [ -z "$(failure_messages)" ] || { say "Messages of the first failed tests" && failure_messages; }
  [ -z "$(gateway_errors)" ] || { say "Exceptions that gateways logged" && gateway_errors; }
  [ ! -s "$results/failures" ] || { say "Failed" && cat "$results/failures"; }
  [ -z "$(commands_of_failed_tests)" ] || { say "To run a failed test again" && commands_of_failed_tests; }
  if [ "$failed" -gt 0 ] && is_disk_low; then
    say "Less than 10% of the disk of ${TMPDIR:-/tmp} is free, so test clusters report disk_low. Free some space, or set TMPDIR."
  fi
  printf '\n%d passed, %d failed, %d skipped\n' "$passed" "$failed" "$skipped"
}

# Installs and lints while the build runs.
prepare() {
  local build
  if [ -z "$no_build" ]; then
    say "Building"
    rm -f $built
    phase build build_projects &
    build=$!
  fi
  if [ -n "$quick" ]; then
    export QUORATE_TEST_SERVERS=off
    note "--quick leaves out the linters, e2e/, external servers and slow tests."
  else
    phase install install_programs || give_up "$(cat "$results/notes")"
  fi
  [ -n "$extended" ] || note "./test.sh --extended runs the analyzers, and tests packaging, the oldest SDK, upgrades, load and long scenarios."
  [ -n "$area$quick$extended" ] || phase lint limited ./lint.sh || fail "./lint.sh"
  [[ ${projects[0]} != e2e/* ]] || export QUORATE_TEST_PROGRAMS=$PWD/artifacts/programs
  [ -z "$no_build" ] || return 0

  wait "$build" || give_up "The build failed."
  [[ ${projects[0]} != e2e/* ]] || phase publish publish_programs || give_up "The publish failed."
  [ -n "$area$quick" ] || touch $built
}

main() {
  local run
  parse_arguments "$@"
  select_categories
  select_projects
  plan_runs
  command -v dotnet >/dev/null || give_up "The .NET 10 SDK is missing: https://dotnet.microsoft.com/download"
  # The programs' launchers do not search PATH for .NET.
  export DOTNET_ROOT=${DOTNET_ROOT:-$(dotnet --list-runtimes | sed -n '1s|.*\[\(.*\)/shared/.*|\1|p')}
  { rm -rf "$results" && mkdir -p "$results"; } || give_up "Cannot create $results."
  trap 'stop_descendants $$; give_up "Interrupted."' INT TERM

  prepare
  record_reach

  say "Testing"
  run_lane &
  run_lane &
  watch_lanes
  wait
  [ -z "${QUORATE_TEST_REACH:-}" ] || check_reach

  for run in "${runs[@]}"; do
    evaluate_project "${run%% *}"
  done
  [ $((passed + failed + skipped)) -gt 0 ] || no_match
  report
  [ "$failed" -eq 0 ]
}

main "$@"
