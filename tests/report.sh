# shellcheck shell=bash
# shellcheck disable=SC2154 # test.sh sets the variables.
# Counts the results of test.sh, and prints its report.
gateway_error='gateway error | ' # See tests/Support/GatewayErrors.cs.
passed=0 failed=0 skipped=0 was_disk_low=''

fail() { # what failed
  failed=$((failed + 1))
  echo "$1" >>"$results/failures"
}

unescape() { sed "s/&quot;/\"/g; s/&lt;/</g; s/&gt;/>/g; s/&amp;/\\&/g"; }

counter() { # attribute, trx files
  sed -n "s/.*<Counters.* $1=\"\([0-9]*\)\".*/\1/p" "${@:2}" | awk '{ sum += $1 } END { print sum }'
}

evaluate_project() { # project name
  local trx=("$results/$1.trx") code total executed succeeded
  [ -z "$dotnet_test" ] || trx=("$results"/*.trx)
  code=$(cat "$results/$1.code" 2>/dev/null)
  [ -f "${trx[0]}" ] && total=$(counter total "${trx[@]}") executed=$(counter executed "${trx[@]}") succeeded=$(counter passed "${trx[@]}")
  if [ -z "${total:-}" ] || [ -z "${executed:-}" ] || [ -z "${succeeded:-}" ]; then
    fail "$1 left no result (exit code ${code:-unknown})"
    return
  fi
  passed=$((passed + succeeded)) failed=$((failed + executed - succeeded)) skipped=$((skipped + total - executed))
  sed -n '/<UnitTestResult .* outcome="Failed"/s/.* testName="\([^"]*\)".*/\1/p' "${trx[@]}" | unescape >"$results/$1/failed"
  cat "$results/$1/failed" >>"$results/failures"
  awk '/<UnitTestResult / { skip = /outcome="NotExecuted"/ } skip && sub(/.*<Message>/, "") { sub(/<\/Message>.*/, ""); print; skip = 0 }' "${trx[@]}" |
    unescape >>"$results/skips"
  if grep -qE 'Test Run Aborted|test run was aborted' "$results/$1/output"; then
    fail "$1 crashed or hung: see $results/$1/output"
  elif [ "$executed" -eq "$succeeded" ] && { [ "$code" != 0 ] || grep -q '<RunInfo [^>]*outcome="Error"' "${trx[@]}"; }; then
    fail "$1 failed outside of a test (exit code ${code:-unknown}): see $results/$1/output"
  elif [ "$total" -eq 0 ] && [ -z "$area" ]; then
    fail "$1 ran no test"
  fi
}

# A measurement runs only on request, so it is not a missing check.
forbid_skips() {
  if grep -qsv QUORATE_MEASURE "$results/skips"; then
    fail "With CI=true, no test may be skipped: $(sort -u "$results/skips" | paste -sd';' -)"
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
    /^  (Passed|Skipped) / { left = 0 } left-- > 0 && NF' "$results"/*/output 2>/dev/null |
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

# A guard of the category Reach needs the records of all fast and slow tests.
commands_of_failed_tests() {
  local failures
  for failures in "$results"/*/failed; do
    case $failures in
      *.Reach/failed) [ ! -s "$failures" ] || echo ./test.sh --slow ;;
      *) sed 's/(.*//; s|^|./test.sh |' "$failures" 2>/dev/null ;;
    esac
  done | sort -u
}

# A node on such a disk reports disk_low, which fails the tests that expect a healthy cluster.
is_disk_low() { df -Pk "${TMPDIR:-/tmp}" | awk 'NR == 2 { exit !($4 * 10 < $2) }'; }

report() {
  [ -n "$analyze" ] || { say "The 20 slowest classes (the sum of their tests, without fixtures)" && slowest_classes; }
  say "Elapsed and CPU time (projects run concurrently; the build's CPU time excludes the compiler server)"
  awk '{ printf "%5d s  %5d s  %s\n", $1, $2 + $3, $4 }' "$results/times"
  printf '%5d s  in total\n' "$SECONDS"
  [ ! -s "$results/skips" ] || { say "Skipped tests, by reason" && sort "$results/skips" | uniq -c; }
  [ ! -s "$results/notes" ] || { say "Not checked" && cat "$results/notes"; }
  [ -z "$(failure_messages)" ] || { say "Messages of the first failed tests" && failure_messages; }
  [ -z "$(gateway_errors)" ] || { say "Exceptions that gateways logged" && gateway_errors; }
  [ ! -s "$results/failures" ] || { say "Failed" && cat "$results/failures"; }
  [ -z "$(commands_of_failed_tests)" ] || { say "To run a failed test again" && commands_of_failed_tests; }
  if [ "$failed" -gt 0 ] && { [ -n "$was_disk_low" ] || is_disk_low; }; then
    say "Less than 10% of the disk of ${TMPDIR:-/tmp} was free, so test clusters reported disk_low. Free some space, or set TMPDIR."
  fi
  printf '\n%d passed, %d failed, %d skipped\n' "$passed" "$failed" "$skipped"
}
