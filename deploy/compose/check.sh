#!/usr/bin/env bash
# Checks docker-compose.yml in containers: up, both sample repairs, restart, a changed setting, stop and down.
# It uses its own project, and removes it at the end. It needs curl, Docker or Podman, and Compose 2.24.4 or later.
#
#   deploy/compose/check.sh
#
#   ENGINE  docker or podman; default: docker if it responds, which can be Podman through DOCKER_HOST
#   PORT    a free port on loopback; default 18443
#   IMAGES  use the existing images $IMAGES-node, -gateway, -cli and -workload, and build and pull nothing
set -euo pipefail
[ $# -eq 0 ] || exec sed -n '2,9s/^# *//p' "$0"
cd "$(dirname "$0")/../.."
engine=${ENGINE:-$(if docker info >/dev/null 2>&1; then echo docker; else echo podman; fi)}
program=("$engine" compose)
"${program[@]}" version >/dev/null 2>&1 || program=(docker-compose)
"${program[@]}" version
port=${PORT:-18443} project=quorate-check-$$ work=$(mktemp -d) token=''
up=(up -d) remove=(down -v --rmi local)
[ -z "${IMAGES:-}" ] || up=(up -d --no-build --pull never) remove=(down -v)

compose() { "${program[@]}" -p "$project" -f docker-compose.yml -f "$work/override.yml" "$@"; }
states() { compose ps -a --format '{{.Service}} {{.State}} {{.ExitCode}}'; }
step() { echo "== $* (${SECONDS} s)"; }
fail() { echo "check.sh: $*" >&2 && exit 1; }

clean_up() {
  local code=$?
  if ((code != 0)); then states && compose logs --tail 15; fi >&2 || true
  compose "${remove[@]}" || code=1
  rm -r "$work"
  exit "$code"
}

configure() { # name of the environment, which is a setting of the gateways
  local each setting
  echo "services:"
  echo "  proxy: { ports: !override ['127.0.0.1:$port:8443'] }"
  for each in prepare:node n1:node n2:node n3:node gateway1:gateway gateway2:gateway seed:cli workload:workload; do
    setting=''
    [[ $each != gateway* ]] || setting="environment: { Environment__Name: $1 },"
    echo "  ${each%:*}: { $setting ${IMAGES:+image: \"$IMAGES-${each#*:}\"} }"
  done
} >"$work/override.yml"

await() { # command
  local end=$((SECONDS + 600))
  until "$@" >"$work/output" 2>&1; do
    ((SECONDS < end)) || fail "'$*' did not succeed within 10 minutes: $(tail -c 1000 "$work/output")"
    sleep 3
  done
}

call() { # path, options of curl
  curl -sS --fail-with-body --noproxy '*' --max-time 60 --cacert "$work/ca.crt" -H "Authorization: Bearer $token" \
    -H 'Content-Type: application/json' -H 'X-Reason: check' "${@:2}" "https://localhost:$port$1"
}

shows() { call "$1" | grep -E "$2"; }
has_problem() { shows /metrics "^quorate_problems\{.*kind=\"$1\".*\} [1-9]"; }
has_no_problem() { shows /metrics "^quorate_problems\{.*kind=\"$1\".*\} 0"; }

is_up() {
  ! states | grep -vE '^(prepare|seed) | running ' &&
    [ "$(states | grep -cE '^(prepare|seed) exited 0$')" = 2 ] &&
    compose exec -T proxy cat /secrets/ca.crt >"$work/ca.crt" &&
    token=$(compose exec -T gateway1 cat /data/admin-token) &&
    shows /api/v1/cluster/gateways '"gateway1-.*"gateway2-' && shows /api/v1/alerts/rules billing-lag
}

repair() { # system, action/target, members of the request
  local id
  id=$(call "/api/v1/systems/$1/previews/$2" -d "{$3}" | grep -oE '"id":"[^"]+"' | sed -n '1s/"id"://p') &&
    call "/api/v1/systems/$1/actions/$2" -d "{$3,\"preview\":$id}"
}

# A custom rule that does not fire has no series.
is_repaired() {
  shows '/api/v1/systems/redis/jobs/bull:emails?state=failed' '"items":\[\]' &&
    shows /metrics '^quorate_system_lag\{.*reader="billing".*\} [0-9]{1,2}( |$)' &&
    has_no_problem jobs_failed && has_no_problem reader_stuck && ! has_problem custom &&
    has_no_problem gateway_missing && shows /api/v1/kv/check kept
}

configure first
trap clean_up EXIT
trap 'exit 130' INT TERM

step up
compose "${up[@]}"
await is_up
await call /api/v1/kv/check -X PUT -d '{"value":"kept"}'
compose logs gateway1 >"$work/log"
grep -q /sign-in/ "$work/log" || fail "gateway1 printed no sign-in link."
! grep -E 'curl |Ctrl\+C' "$work/log" || fail "gateway1 printed a command that does not work outside its container."
compose ps -aq | xargs "$engine" inspect -f '{{range .Mounts}}{{println .Name}}{{end}}' >"$work/volumes"
! grep -vE "^(${project}_|$)" "$work/volumes" || fail "A container has an anonymous volume."

step repairs
# The sample rule reports the lag first. reader_stuck waits 5 minutes.
await has_problem jobs_failed
await has_problem custom
await repair redis retry-jobs/bull:emails '"all":true,"state":"failed"'
await repair kafka reset-offsets/billing '"topic":"orders","to":"latest"'
await is_repaired

# Without -t, Podman kills the containers of a restart immediately.
step restart
compose restart -t 30
await is_up
await is_repaired

step up after a changed setting
configure second
compose "${up[@]}"
await is_up
await shows /api/v1/cluster '"second"'

step stop, with an open connection
call /api/v1/kv:watch --max-time 300 -N -D "$work/watch" >/dev/null 2>&1 &
await grep ' 200' "$work/watch"
compose stop
states >"$work/states"
! grep -vE ' exited (0|143)$' "$work/states" || fail "A container failed or was killed."

step down and up
compose down
compose "${up[@]}"
await is_up
await is_repaired
# A group without a consumer would be more than 100 records behind after this time.
sleep 90
is_repaired >/dev/null || fail "A repaired fault has returned."
step passed
