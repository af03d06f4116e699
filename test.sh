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

On Debian and Ubuntu it installs missing servers and tools when it runs as root, or through sudo with
CI=true. It starts no system service. It installs anvil, Bull and BullMQ into its cache with npm. If
micromamba is present, it also installs helm, rclone, Valkey and the oldest supported .NET SDK there.

  --quick  Leave out e2e/, external servers and tests marked [Trait("Category", "Slow")].
           Installs no system packages.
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
cache=${QUORATE_TEST_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/quorate-tests}
PATH=$cache/anvil/bin:$cache/helm/bin:$cache/rclone/bin:$PATH:/usr/sbin:$cache/valkey-server/bin
configuration=Release
results=artifacts/test-results
quick='' area='' filter='' projects=() runs=()
passed=0 failed=0 skipped=0

say() { printf '\n== %s\n' "$*"; }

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

# Records the duration and the exit code of a command. The time limit covers hangs outside of a test.
phase() { # name, command
  local name=$1 began=$SECONDS code
  shift
  command -v timeout >/dev/null && [ "$(type -t "$1")" != function ] && set -- timeout --foreground --kill-after=10 1h "$@"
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

# Installation

need() { # Debian package, commands of which one is enough
  local package=$1 program
  shift
  for program in "$@"; do
    command -v "$program" >/dev/null && return
  done
  missing+=("$package")
}

find_missing() {
  missing=()
  need chromium-headless-shell "${CHROMIUM_PATH:-chromium-headless-shell}" chromium chromium-browser google-chrome
  need curl curl
  need default-jre-headless java
  need etcd-client etcdctl
  need etcd-server etcd
  need build-essential gcc
  need git git
  need haproxy haproxy
  need mypy mypy
  need nginx nginx
  need npm npm
  need openssl openssl
  need pgbouncer pgbouncer
  need postgresql initdb /usr/lib/postgresql/*/bin/initdb
  need prometheus promtool
  need prometheus-alertmanager prometheus-alertmanager
  need python3 python3
  need python3-aiosmtpd aiosmtpd
  [ -d /usr/lib/python3/dist-packages/celery ] || missing+=(python3-celery)
  [ -d /usr/lib/python3/dist-packages/rq ] || missing+=(python3-rq)
  need redis-server redis-server
  need ruby-sidekiq sidekiq
  need systemd systemd-analyze
}

# Tests start their own servers. Debian would start each package's service, unless policy-rc.d forbids it, and would enable it for the next boot.
# shellcheck disable=SC2016 # Expanded by the shell that runs as root.
install_without_services='
  policy=/usr/sbin/policy-rc.d
  if [ ! -e $policy ]; then
    trap "rm -f $policy" EXIT
    trap "exit 1" HUP INT TERM
    printf "#!/bin/sh\nexit 101\n" >$policy && chmod +x $policy
  fi
  apt-get install -y -qq --no-install-recommends "$@" || exit
  for package; do
    systemctl disable "$package" 2>/dev/null || systemctl disable "${package%-server}" 2>/dev/null || true
  done'

install_debian_packages() {
  local package available=() as_root=(env DEBIAN_FRONTEND=noninteractive)
  find_missing
  [ ${#missing[@]} -gt 0 ] && command -v apt-get >/dev/null || return 0
  if [ "$(id -u)" -ne 0 ]; then
    [ "${CI:-}" = true ] && sudo -n true 2>/dev/null || return 0
    as_root=(sudo -n "${as_root[@]}")
  fi
  say "Installing ${missing[*]}"
  "${as_root[@]}" apt-get update -qq || return
  for package in "${missing[@]}"; do
    if apt-get install --simulate "$package" >/dev/null 2>&1; then available+=("$package"); fi
  done
  [ ${#available[@]} -eq 0 ] || "${as_root[@]}" sh -c "$install_without_services" sh "${available[@]}" >/dev/null
}

# For optional tools that Debian lacks, or has in too old a version. Their tests are skipped without them.
install_from_conda_forge() { # directory in the cache, package, command
  command -v "${3:-$1}" >/dev/null && return
  if ! command -v micromamba >/dev/null; then
    note "$2 is missing. Put micromamba on PATH, and ./test.sh installs it from conda-forge."
  elif ! micromamba create -y -q -p "$cache/$1" -c conda-forge "$2" >/dev/null; then
    rm -rf "${cache:?}/$1"
    note "$2 is missing. This command failed: micromamba create -p '$cache/$1' -c conda-forge $2"
  fi
}

# The package's install script is not needed: its dependency for this platform contains the program.
install_anvil() {
  local folder=$cache/anvil
  command -v anvil >/dev/null || {
    command -v npm >/dev/null && mkdir -p "$folder/bin" &&
      npm install --prefix "$folder" --silent --ignore-scripts --no-audit --no-fund @foundry-rs/anvil@1.7.1 &&
      cp "$folder"/node_modules/@foundry-rs/anvil-*/bin/anvil "$folder/bin/"
  } || note "anvil is missing. Install npm, and ./test.sh installs @foundry-rs/anvil with it."
}

install_job_libraries() {
  local folder=$cache/job-libraries
  cmp -s tests/JobDrivers/package.json "$folder/installed.json" || {
    command -v npm >/dev/null && mkdir -p "$folder" && cp tests/JobDrivers/package.json "$folder" &&
      npm install --prefix "$folder" --silent --ignore-scripts --no-audit --no-fund && cp tests/JobDrivers/package.json "$folder/installed.json"
  } || note "Bull and BullMQ are missing. Install npm, and ./test.sh installs tests/JobDrivers/package.json with it."
}

install_programs() {
  local sdk
  sdk=$(sed -n 's/.*"version": "\(.*\)".*/\1/p' global.json)
  install_debian_packages || return
  [[ ${projects[0]} != e2e/* ]] || install_from_conda_forge "dotnet-$sdk" "dotnet=$sdk" "$cache/dotnet-$sdk/lib/dotnet/dotnet"
  install_from_conda_forge helm kubernetes-helm
  install_from_conda_forge rclone rclone
  install_from_conda_forge valkey-server valkey-server
  install_anvil
  install_job_libraries
  find_missing
  if [ ${#missing[@]} -gt 0 ]; then
    note "Tests that need a missing package were skipped or left out. On Debian, run: sudo apt-get install ${missing[*]}"
  elif [ "${CI:-}" = true ]; then
    export QUORATE_TEST_SERVERS=required
  fi
}

# Execution

# The tests of e2e/ run what users deploy. It is precompiled, so each of their many processes also starts sooner.
publish_programs() {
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
    phase "$name" dotnet test "$(dirname "$project")/bin/$configuration/net10.0/$(basename "$project" .csproj).dll" --nologo ${filter:+--filter "$filter"} \
      --blame-hang-timeout "${QUORATE_TEST_HANG:-15m}" --blame-hang-dump-type none \
      --results-directory "$results" --logger "trx;LogFileName=$name.trx" --logger "console;verbosity=minimal" >"$results/$name/output" 2>&1
    printf '\n== %s\n%s\n' "$name" "$(cat "$results/$name/output")"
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
  [ ! -s "$results/failures" ] || { say "Failed" && cat "$results/failures"; }
  if [ "$failed" -gt 0 ] && is_disk_low; then
    say "Less than 10% of the disk of ${TMPDIR:-/tmp} is free, so test clusters report disk_low. Free some space, or set TMPDIR."
  fi
  printf '\n%d passed, %d failed, %d skipped\n' "$passed" "$failed" "$skipped"
}

main() {
  local run build target=Admin.sln
  parse_arguments "$@"
  select_projects
  plan_runs
  command -v dotnet >/dev/null || give_up "The .NET 10 SDK is missing: https://dotnet.microsoft.com/download"
  # The programs' launchers do not search PATH for .NET.
  export DOTNET_ROOT=${DOTNET_ROOT:-$(dotnet --list-runtimes | sed -n '1s|.*\[\(.*\)/shared/.*|\1|p')}
  { rm -rf "$results" && mkdir -p "$results"; } || give_up "Cannot create $results."
  trap 'stop_descendants $$; give_up "Interrupted."' INT TERM

  say "Building"
  [ ${#projects[@]} -gt 1 ] || target=${projects[0]}
  phase build dotnet build "$target" -c $configuration -p:RunAnalyzers=true -p:TreatWarningsAsErrors=true --nologo -v quiet &
  build=$!
  if [ -n "$quick" ]; then
    export QUORATE_TEST_SERVERS=off
    note "--quick leaves out e2e/, external servers and slow tests."
  else
    phase install install_programs || give_up "apt-get could not install: ${missing[*]}"
  fi
  [ -n "$area" ] || phase lint ./lint.sh || fail "./lint.sh"
  wait $build || give_up "The build failed."
  [[ ${projects[0]} != e2e/* ]] || phase publish publish_programs || give_up "The publish failed."

  say "Testing"
  run_lane &
  run_lane &
  wait

  for run in "${runs[@]}"; do
    evaluate_project "${run%% *}"
  done
  [ $((passed + failed + skipped)) -gt 0 ] || no_match
  report
  [ "$failed" -eq 0 ]
}

main "$@"
