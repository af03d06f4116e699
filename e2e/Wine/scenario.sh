#!/usr/bin/env bash
# Uses the Windows programs in an empty directory. WineTests runs this script after prepare.sh.
#   scenario.sh GATEWAY_PORT REDIS_PORT NODE_PORT NODE_PORT NODE_PORT
# It writes the sign-in link to the file `link`, and continues when the file `browsed` exists.
set -Eeuo pipefail
export QUORATE_URL=http://localhost:$1 QUORATE_HOME=home QUORATE_TOKEN
redis_port=$2
node_ports=('' "$3" "$4" "$5")
peers=n1=localhost:$3,n2=localhost:$4,n3=localhost:$5
data='my 数据'

trap 'echo "Line $LINENO failed: $BASH_COMMAND" >&2; tail -n 15 ./*.log >&2' ERR
trap 'jobs -rp | xargs -r kill -9 || true' EXIT

await() { # command
  local end=$((SECONDS + 180))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || { echo "Timed out: $*" >&2 && return 1; }
    sleep 0.2
  done
}

expect() { # expected output, command
  diff <(printf '%s\n' "$1") <("${@:2}" | tr -d '\r') >&2
}

quorate() { wine64 "$PROGRAMS/quorate.exe" "$@"; }

api() { curl -sS --fail-with-body --oauth2-bearer "$QUORATE_TOKEN" "$QUORATE_URL/api/v1/$1" "${@:2}"; }

shows() { [[ $(api "$1") = *"$2"* ]]; }

start_gateway() { # data directory, options
  : >gateway.log
  wine64 "$PROGRAMS/Quorate.Gateway.exe" --urls "$QUORATE_URL" --Auth:SignInLink=true --data "$@" >>gateway.log 2>&1 &
  gateway=$!
  await grep 'console  ' gateway.log
  await test -s "$1/admin-token"
  QUORATE_TOKEN=$(cat "$1/admin-token")
  await api kv
}

crash_gateway() {
  kill -9 "$gateway"
  wait "$gateway" || true
}

echo 'The first start, and the console'
start_gateway "$data"
grep -F "curl.exe -K \"" gateway.log | grep -qF "$data\\curlrc\""
grep -oP 'console +\K\S+' gateway.log >link.partial
mv link.partial link
await test -f browsed

echo 'A lock, a key and a blob'
api locks/printer/acquire --json '{"owner": "me", "ttlMs": 3600000}'
printf 'a\nb\n' | quorate kv put lines
shows kv/lines '"a\nb"'
api blobs/file -X PUT -H 'Content-Type: application/octet-stream' --data-binary $'content\n'
[[ $(api cluster/members --json '{"id": "N1"}' || true) = *'directory of another node'* ]]

echo 'A Redis that listens only on IPv4'
redis-server --bind 127.0.0.1 --port "$redis_port" --save '' >redis.log &
await redis-cli -e -p "$redis_port" sadd queues mail
redis-cli -p "$redis_port" zadd dead "$(date +%s)" '{"jid":"a1","class":"Welcome","queue":"mail","args":[7]}'
api systems/jobs -X PUT --json "{\"connectionString\": \"redis://localhost:$redis_port?allow=retry-jobs\"}"
await shows systems:queues sidekiq:mail
quorate system act jobs retry-jobs sidekiq:mail --all --state failed --yes --reason test
expect 1 redis-cli -p "$redis_port" llen queue:mail

echo 'Commands under a lock'
mkdir tools
printf '@echo %%QUORATE_LOCK%% %%*\r\n' >tools/tool.cmd
WINEPATH="Z:$PWD/tools" expect 'job plain "two words" "a&b"' quorate lock job -- tool plain 'two words' 'a&b'
code=0
quorate lock job -- cmd /c exit 7 || code=$?
[ $code = 7 ]
# The child inherits the pipe, so cat ends only when the child has ended.
printf '@start /b Z:%s/quorate.exe kv watch never\r\n' "$PROGRAMS" | sed 's|/|\\|2g' >leave.cmd
quorate lock job -- leave | timeout 120 cat
api queues/mail -X PUT --json '{}'
api queues/mail/messages --json '{"messages": [{"body": 1}]}'
expect '"two words"' quorate queue consume mail --count 1 --exec 'echo "two words"'

echo 'A watch ends when its reader has left'
{ quorate kv watch tick && touch ended; } | true &
tick() { api kv/tick -X PUT --json '{"value": 1}' && test -f ended; }
await tick

echo 'A kill and a restart'
crash_gateway
start_gateway "$data"
shows locks/printer '"me"'
await shows systems:queues sidekiq:mail

echo 'A backup and a restore'
quorate backup backups --keep 1
quorate backup backups --keep 1
crash_gateway
wine64 "$PROGRAMS/quorate-node.exe" restore --from backups/*.tar --data 'restored\n1'

echo 'Empty followers receive the snapshot'
for number in 1 2 3; do
  wine64 "$PROGRAMS/quorate-node.exe" --id "n$number" --listen "127.0.0.1:${node_ports[number]}" --peers "$peers" \
    --data "restored\\n$number" --election-ms 2000-4000 >"n$number.log" 2>&1 &
done
await grep 'restored the snapshot .* from the leader' n2.log
await grep 'restored the snapshot .* from the leader' n3.log
start_gateway second --members "$peers"
expect $'a\nb' quorate kv get lines
expect content api blobs/file
echo 'Passed'
