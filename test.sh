#!/usr/bin/env bash
# Builds and tests the repository. No test is run twice. See --help.
set -uo pipefail
cd "$(dirname "$0")" || exit 2

usage() {
  cat <<'TEXT'
Usage: ./test.sh [--quick | --slow] [--no-build] [AREA]
       ./test.sh --extended [AREA]
       ./test.sh --dotnet-test [--no-build]
       ./test.sh --analyze

Builds, and runs the fast tests and a few whole scenarios with real servers and a browser.
It needs the .NET 10 SDK. A test that lacks a program is skipped, and the report says how to install that program.
With CI=true on Linux, a skipped test fails the run, except with --quick.
Outside Linux, it installs nothing and runs only the portable tests: those of a plain `dotnet test`.

tests/install.sh installs the missing servers and tools first. It installs system packages only as root,
or through sudo with CI=true, and it starts no system service.

  --quick     Leave out the whole scenarios, e2e/ and external servers. Installs no servers or tools.
  --slow      Run the other tests marked [Trait("Category", "Slow")]. Then check that the tests executed every client
              method, CLI command, HTTP operation and console action. That check needs the records of ./test.sh, so this
              command also runs the fast tests that have not run since the last change of the code.
  --dotnet-test
              Run `dotnet test` without a filter, as CI does. A following --slow runs all other fast and slow tests.
              A theory that has a case for each backend also runs its cases for Redis and PostgreSQL.
  --extended  The release check. Build as --analyze does, and run the tests marked [Trait("Category", "Extended")]:
              packaging, images, the oldest SDK, Kubernetes, upgrades, Wine, load and the longest scenarios.
              Its nodes are native code, so it also repeats the tests marked [Trait("Program", "Node")].
  --analyze   Build everything with the analyzers and with warnings as errors, and run ./lint.sh. Runs no test.
  --no-build  Use the build of the last run that built every test project.
  AREA        Run one project (Gateway, Core, e2e), or the tests of all projects whose folder, class or
              method name starts with AREA or its singular (Locks, MembersTests), or one test by its full
              name. Includes the area's slow and extended tests, unless an option selects a category.
  --help      Print this text.

Environment:
  QUORATE_HISTORIES   Directory of recorded histories for the linearizability checker.
  QUORATE_TEST_CACHE  Absolute path for tools and builds of earlier releases (default ~/.cache/quorate-tests).
  QUORATE_TEST_HANG   How long a project may go without finishing a test (default 15m).

The last line is "N passed, N failed, N skipped". Results are in artifacts/test-results,
or in artifacts/slow-results, artifacts/extended-results and artifacts/analyze-results.
Exit code: 0 if nothing failed; 1 after a failure, crash, hang or missing result; 2 for a usage error.
TEXT
}

export DOTNET_CLI_UI_LANGUAGE=en DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1
# tests/portable.runsettings gives `dotnet test` the same runtime settings.
# Most processes here are too short-lived to gain from profiling or early recompilation, and no core is free to spin on.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=800 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
# Remapping each page of generated code takes about 8% of a gateway's start.
export DOTNET_EnableWriteXorExecute=0
# shellcheck source=tests/cache.sh
source tests/cache.sh
# shellcheck source=tests/report.sh
source tests/report.sh
configuration=Release
results=artifacts/test-results
built=artifacts/built # Contains the options of that build.
reach=artifacts/reach
# The tests that remain for --slow. The second filter complements the one in tests/DotnetTest.targets.
after_fast_tests='Category=Slow&Category!=Smoke'
after_dotnet_test='(Category=Slow|Category=Server)'
# The tests that start a node run again in the release check, where the node is native code.
release_check='(Category=Extended|Program=Node)'
quick='' slow='' extended='' analyze='' no_build='' has_all_servers='' area='' filter='' projects=() runs=()
dotnet_test='' portable=''
# Other builds than that of the analyzers skip the flow analysis for nullable warnings. The compiled code is the same.
build_options=(-p:Nullable=annotations)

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
      --slow) slow=true results=artifacts/slow-results ;;
      --analyze) analyze=true results=artifacts/analyze-results ;;
      --extended) extended=true results=artifacts/extended-results ;;
      --dotnet-test) dotnet_test=true ;;
      --no-build) no_build=true ;;
      -*) give_up "Unknown option '$argument'. See ./test.sh --help." 2 ;;
      '' | *[!A-Za-z0-9_./+]*) give_up "'$argument' is not an area: use letters, digits, '_' and '.'. See ./test.sh --help." 2 ;;
      *)
        [ -z "$area" ] || give_up "Name only one area, not both '$area' and '$argument'." 2
        area=${argument%/}
        ;;
    esac
  done
  [[ $quick$slow$extended$analyze != truetrue* ]] || give_up "Use only one of --quick, --slow, --extended and --analyze." 2
  [ -z "$dotnet_test" ] || [ -z "$area$quick$slow$extended$analyze" ] || give_up "--dotnet-test takes only --no-build." 2
  [ -z "$analyze" ] || [ -z "$area$no_build" ] || give_up "--analyze takes no other argument." 2
  [ -z "$no_build" ] || [ -z "$extended" ] || give_up "--extended must build, because the build runs the analyzers." 2
  [ -z "$no_build" ] || [ -f $built ] || give_up "--no-build needs the build of ./test.sh, --analyze or --extended." 2
  [ -z "$extended$analyze" ] || build_options=(-p:RunAnalyzers=true -p:TreatWarningsAsErrors=true)
  [ -z "$no_build" ] || read -ra build_options <$built
}

# The code that runs outside Linux must work with bash 3.2 and BSD tools.
check_platform() {
  local system
  system=$(uname -s)
  [ "$system" != Linux ] && [ -z "$analyze" ] || return 0
  [ -z "$slow$extended" ] || give_up "--slow and --extended need Linux. On $system, ./test.sh runs the portable tests." 2
  portable=true
  quick=true
  say "This is $system, not Linux: running only the portable tests"
}

is_named() { # project file: whether the area is its name or its directory
  local name
  name=$(basename "$1" .csproj)
  printf '%s\n' "$(dirname "$1")" "$name" "${name#Quorate.}" | sed 'p; s/\.Tests$//' | grep -qixF "$area"
}

mentions() { # project file, text
  grep -rqiF --include='*.cs' --include='*.razor' --exclude-dir=bin --exclude-dir=obj "$2" "$(dirname "$1")"
}

has_current_records() {
  [ -f $reach/remaining ] || return
  [ -z "$(find src tests e2e -name obj -prune -o \( -name '*.cs' -o -name '*.razor' \) -newer $reach/started -print -quit)" ]
}

# A slow test that is also marked Smoke runs with the fast tests.
select_categories() {
  filter='Category!=Reach'
  if [ -n "$extended" ]; then
    filter=$release_check
  elif [ -n "$quick" ]; then
    filter+='&Category!=Extended&Category!=Slow'
    [ -z "$portable" ] || filter+='&Category!=Server'
  elif [ -n "$slow" ]; then
    filter+='&Category!=Extended'
    if [ -n "$area" ]; then
      filter+="&$after_fast_tests"
    elif has_current_records; then
      filter+="&$(cat $reach/remaining)"
    fi
  elif [ -z "$area" ]; then
    filter+='&Category!=Extended&(Category!=Slow|Category=Smoke)'
  fi
}

select_projects() {
  local project all=() stem=${area%s}
  [ -n "$quick" ] || all=(e2e/*.csproj)
  for project in tests/*.Tests/*.csproj; do
    case $filter in
      "$release_check") mentions "$project" '"Category", "Extended"' || continue ;;
      *'&Category=Slow'*) mentions "$project" '"Category", "Slow"' || continue ;;
      *"$after_dotnet_test") mentions "$project" '"Category", "Slow"' || grep -q Quorate.Testing "$project" || continue ;;
    esac
    all+=("$project")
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
    if mentions "$project" "${stem%%.*}" && mentions "$project" "${stem##*.}"; then projects+=("$project"); fi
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
      browser=$(grep -rl --include='*Tests.cs' 'Chromium browser' e2e | sed -E 's|.*/(\w+)\.cs|FullyQualifiedName~.\1.|' | paste -sd'|' -)
      others="$name $project $filter&$(sed 's/~/!~/g; s/|/\&/g' <<<"$browser")"
      first+=("$name.Browser $project $filter&($browser)")
      if [ -n "$extended" ]; then first+=("$others"); else second+=("$others"); fi
    elif [[ $name =~ \.(Gateway\.|EndToEnd) ]]; then
      first+=("$name $project $filter")
    elif [[ $name =~ \.(Node|Client|Core|ConsoleActions)\. ]]; then
      second+=("$name $project $filter")
    else
      rest+=("$name $project $filter")
    fi
  done
  # Before version 4.4, bash treats an empty array as unset.
  runs=(${first[@]+"${first[@]}"} ${second[@]+"${second[@]}"} ${rest[@]+"${rest[@]}"})
  [ -z "$dotnet_test" ] || runs=(dotnet-test)
}

no_match() {
  [ -z "$portable" ] || give_up "No portable test matches '$area'. Try: dotnet test --filter $area" 2
  give_up "No test matches '$area'${quick:+ with --quick}${slow:+ with --slow}${extended:+ with --extended}. See ./test.sh --help." 2
}

# Execution

install_programs() {
  local options=(--without-sdk) code
  # The upgrade test of CI needs none of the release check's large downloads.
  if [[ ${projects[0]} = e2e/* && -n $extended$area && $area != UpgradeTests* ]]; then options=(); fi
  tests/install.sh "${options[@]}" >>"$results/notes"
  code=$?
  export QUORATE_TEST_SERVERS=${QUORATE_TEST_SERVERS:-on}
  if [ $code -eq 0 ] && [ "${CI:-}" = true ]; then export QUORATE_TEST_SERVERS=required; fi
  [ $code -ne 0 ] || has_all_servers=true
  [ $code -eq 0 ] || [ $code -eq 3 ]
}

# Only the packaging tests need the net8.0 libraries, and only the analyzers check bench/. Other runs build the test
# projects and their references.
build_projects() {
  local line target=artifacts/tests.slnf
  printf '{"solution": {"path": "../Admin.sln", "projects": [%s]}}\n' "$(printf '"%s"\n' "${projects[@]}" | paste -sd, -)" >$target
  if [[ -n $extended$analyze || (-n $area && ${projects[0]} = e2e/*) ]]; then target=Admin.sln; fi
  limited dotnet build "$target" -c $configuration "${build_options[@]}" --nologo -v minimal -tl:off | while IFS= read -r line; do
    case $line in
      *' -> '*) progress "built$(cut -d' ' -f2,3 <<<"$line")" ;;
      '  Restored '* | '') ;;
      *) printf '%s\n' "$line" ;;
    esac
  done
}

# The slow tests that start processes run what users deploy. It is precompiled, so each process also starts sooner.
# The CLI takes the assemblies that the gateway's publish has precompiled, which also speeds up `quorate dev`.
publish_programs() {
  local programs=$QUORATE_TEST_PROGRAMS options=(-v quiet "${build_options[@]}")
  # Only the release check spends the time to compile the node to native code.
  if [ -n "$extended" ]; then
    options+=(-p:NativeNode=true)
  else
    options+=(-p:NativeNode=false -p:PublishCompressionFormats=gzip)
  fi
  progress "publishing the gateway and the CLI"
  rm -rf "$programs" &&
    dotnet publish src/Gateway -o "$programs" "${options[@]}" &&
    dotnet publish src/Cli -o "$programs/cli" "${options[@]}" '-p:PrecompiledAssemblies=quorate|System.CommandLine|Spectre.*' &&
    ln -f "$programs"/{Quorate.*,quorate-node,MudBlazor,OpenTelemetry*}.dll "$programs/cli" &&
    touch "$programs/published"
}

run_tests() { # name, project file, filter
  local selection=(-c "$configuration" --no-build -tl:off)
  [ -n "$dotnet_test" ] || selection=("$(dirname "$2")/bin/$configuration/net10.0/$(basename "$2" .csproj).dll" --filter "$3")
  local logger="trx;LogFileName=$1.trx"
  [ -z "$dotnet_test" ] || logger="trx;LogFilePrefix=$1"
  phase "$1" limited dotnet test "${selection[@]}" \
    --nologo --blame-hang-timeout "${QUORATE_TEST_HANG:-15m}" --blame-hang-dump-type none \
    --results-directory "$results" --logger "$logger" --logger "console;verbosity=normal" >"$results/$1/output" 2>&1
  printf '\n== %s\n%s\n\n' "$1" "$(grep -v -e '^  Passed ' -e '^  Skipped ' -e '^\[xUnit.net ' -e "^$gateway_error" -e '^$' "$results/$1/output")"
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
    [ -z "$slow" ] || note "Without those packages, this run cannot check that the tests execute every method, command, operation and action."
    return
  fi
  if [ -n "$slow" ]; then
    export QUORATE_TEST_REACH=$PWD/$results/reach
    mkdir "$QUORATE_TEST_REACH"
    [[ $filter != *Category=Slow* ]] || cp $reach/* "$QUORATE_TEST_REACH"
  else
    export QUORATE_TEST_REACH=$PWD/$reach
    rm -rf $reach && mkdir $reach && touch $reach/started
  fi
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
    # The tests delete their data, so the report could not see this afterwards.
    if is_disk_low; then was_disk_low=true; fi
    [ $SECONDS -ge $next ] || continue
    next=$((SECONDS + 30))
    for output in "$results"/*/output; do
      name=$(basename "$(dirname "$output")")
      if [ ! -f "$output" ] || [ -f "$results/$name.code" ]; then continue; fi
      progress "$name: $(grep -c '^  Passed ' "$output") passed, $(grep -c '^  Failed ' "$output") failed so far"
    done
  done
}

start_build() {
  rm -f $built
  phase build build_projects &
  build_pid=$!
}

# --no-build accepts only a build of every test project.
await_build() {
  wait "$build_pid" || give_up "The build failed."
  [ -n "$area$quick" ] || echo "${build_options[*]}" >$built
}

# Commands

analyze_only() {
  say "Building with the analyzers, and linting"
  start_build
  if phase lint limited ./lint.sh; then passed=1; else fail "./lint.sh"; fi
  await_build
  passed=$((passed + 1))
}

# Installs while the build runs.
prepare() {
  if [ -z "$no_build" ]; then
    say "Building"
    start_build
  fi
  if [ -n "$portable" ]; then
    export QUORATE_TEST_SERVERS=off
    note "Outside Linux, only the portable tests run. The tests with real servers or a browser need Linux."
  elif [ -n "$quick" ]; then
    export QUORATE_TEST_SERVERS=off
    note "--quick leaves out e2e/, external servers and the whole scenarios."
  else
    phase install install_programs || give_up "$(cat "$results/notes")"
  fi
  [ -n "$area$slow$extended$portable" ] || note "./test.sh --slow runs the slow tests, and ./test.sh --analyze runs the analyzers and linters."
  [ -n "$no_build" ] || await_build

  # The few processes of the fast tests start from the build output in less time than a publish takes.
  [[ -n $extended || (${projects[0]} = e2e/* && -n $area$slow) ]] || return 0
  export QUORATE_TEST_PROGRAMS=$PWD/artifacts/programs
  [[ -n $no_build && $QUORATE_TEST_PROGRAMS/published -nt $built ]] || phase publish publish_programs || give_up "The publish failed."
}

run_all() {
  local run
  prepare
  record_reach

  say "Testing"
  run_lane &
  run_lane &
  watch_lanes
  wait
  [ -z "$slow" ] || [ -z "${QUORATE_TEST_REACH:-}" ] || check_reach

  for run in "${runs[@]}"; do
    evaluate_project "${run%% *}"
  done
  [ $((passed + failed + skipped)) -gt 0 ] || no_match
  if [ "${CI:-}" = true ] && [ -z "$quick" ]; then forbid_skips; fi
  [ "${QUORATE_TEST_REACH:-}" = "$PWD/$reach" ] || return 0
  if [ -n "$dotnet_test" ]; then echo "$after_dotnet_test"; else echo "$after_fast_tests"; fi >$reach/remaining
}

main() {
  parse_arguments "$@"
  check_platform
  select_categories
  select_projects
  plan_runs
  command -v dotnet >/dev/null || give_up "The .NET 10 SDK is missing: https://dotnet.microsoft.com/download"
  # The programs' launchers do not search PATH for .NET.
  export DOTNET_ROOT=${DOTNET_ROOT:-$(dotnet --list-runtimes | sed -n '1s|.*\[\(.*\)/shared/.*|\1|p')}
  { rm -rf "$results" && mkdir -p "$results"; } || give_up "Cannot create $results."
  trap 'stop_descendants $$; give_up "Interrupted."' INT TERM

  if [ -n "$analyze" ]; then analyze_only; else run_all; fi
  report
  [ "$failed" -eq 0 ]
}

main "$@"
