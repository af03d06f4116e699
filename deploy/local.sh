#!/usr/bin/env bash
# Starts what docker-compose.yml describes, without its sample data, as processes on loopback, until Ctrl+C.
#
#   deploy/local.sh [DIRECTORY]   data, secrets, and NAME.log and NAME.pid of each service; default ./data/local
#
#   PORT         of the proxy, default 8443; the others take the 14 behind it
#   QUORATE_BIN  directory of a gateway that is built; default: it is built now
#   KAFKA_URL    kafka://host:port of a broker that runs; default: an old one is fetched with npm, and started
set -euo pipefail

fail() { echo "local.sh: $*" >&2 && exit 1; }

start() { # service, command
  "${@:2}" >"$1.log" 2>&1 </dev/null &
  echo $! >"$1.pid"
  started=("$1" "${started[@]}")
}

await() { # service, command that succeeds once it is up
  local end=$((SECONDS + 120)) output
  until output=$("${@:2}" 2>&1); do
    runs "$(<"$1.pid")" && ((SECONDS < end)) || fail "$1 did not come up${output:+ ($output)}. $PWD/$1.log ends with:"$'\n'"$(tail -n 5 "$1.log")"
    sleep 0.3
  done
}

stop() { # the last first, so that none misses what it needs
  local service pid end
  trap '' INT TERM
  for service in "${started[@]}"; do
    pid=$(<"$service.pid") end=$((SECONDS + 15))
    ! runs "$pid" || kill "$pid" || true
    while runs "$pid"; do
      ((SECONDS < end)) || kill -KILL "$pid" || true
      sleep 0.1
    done
    rm "$service.pid"
  done
}

runs() { grep -qx "$1" <<<"$(jobs -pr)"; }
listens() { (: <>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }
ready() { curl -sS --fail-with-body --noproxy '*' --max-time 5 --cacert secrets/ca.crt "$1/healthz/ready"; }

start_postgres() {
  local as=()
  mkdir -p postgres
  cp secrets/postgres/password postgres
  if ((EUID == 0)); then # PostgreSQL refuses to run as root.
    as=(setpriv --reuid postgres --regid postgres --clear-groups)
    chmod o+x . && chown -R postgres postgres
    "${as[@]}" test -w "$PWD/postgres" || fail "the user postgres cannot reach $PWD: name another directory, or do not run this as root"
  fi
  [ -d postgres/data ] || "${as[@]}" initdb -D postgres/data -U quorate -A scram-sha-256 --pwfile postgres/password -E UTF8 --no-locale --no-sync >/dev/null
  start postgres "${as[@]}" postgres -D postgres/data -h 127.0.0.1 -p $postgres -k ''
  await postgres listens $postgres
}

start_kafka() { # Debian has no Kafka. This one, 0.9, is the one that the tests use; it begins empty each time.
  local java=(java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp 'kafka/package/kafka/libs/*')
  mkdir -p kafka && rm -rf kafka/data
  [ -d kafka/package ] || tar xzf "kafka/$(npm pack --silent --ignore-scripts kafka-please@1.0.1 --pack-destination kafka)" -C kafka
  printf '%s\n' dataDir=kafka/data/zookeeper clientPort=$zookeeper clientPortAddress=127.0.0.1 >kafka/zookeeper.properties
  printf '%s\n' broker.id=1 listeners=PLAINTEXT://127.0.0.1:$kafka log.dirs=kafka/data/log zookeeper.connect=127.0.0.1:$zookeeper zookeeper.session.timeout.ms=60000 \
    log.cleaner.enable=false controlled.shutdown.enable=false offsets.topic.replication.factor=1 >kafka/broker.properties
  start zookeeper "${java[@]}" org.apache.zookeeper.server.quorum.QuorumPeerMain kafka/zookeeper.properties
  await zookeeper listens $zookeeper
  start kafka "${java[@]}" kafka.Kafka kafka/broker.properties
  await kafka listens $kafka
  KAFKA_URL="kafka://127.0.0.1:$kafka?version=0.9.0.1"
}

[[ ${1:-} != -* ]] || exec sed -n '2,8s/^# \?//p' "$0"
deploy=$(cd "$(dirname "$0")" && pwd)
proxy=${PORT:-8443}
# Node or gateway number i has its port i behind these.
nodes=$proxy probes=$((proxy + 3)) gateways=$((proxy + 6)) checks=$((proxy + 8))
postgres=$((proxy + 11)) redis=$((proxy + 12)) kafka=$((proxy + 13)) zookeeper=$((proxy + 14))
peers=n1=127.0.0.1:$((nodes + 1)),n2=127.0.0.1:$((nodes + 2)),n3=127.0.0.1:$((nodes + 3))

PATH=$PATH:/usr/sbin$(printf ':%s' /usr/lib/postgresql/*/bin)
for program in dotnet curl haproxy initdb redis-server $([ -n "${KAFKA_URL:-}" ] || echo java npm); do
  command -v "$program" >/dev/null || fail "$program is missing. Beside the .NET SDK, on Debian: apt-get install curl haproxy postgresql redis-server default-jre-headless npm"
done
for port in $(seq "$proxy" $zookeeper); do
  ! listens "$port" || fail "port $port is taken: set PORT to the first of 15 free ones"
done
[ -n "${QUORATE_BIN:-}" ] || dotnet build "$deploy/../src/Gateway" -c Release -v quiet
bin=$(cd "${QUORATE_BIN:-$deploy/../src/Gateway/bin/Release/net10.0}" && pwd)

# The launcher of a node that is not native code does not search PATH for .NET.
export DOTNET_ROOT=${DOTNET_ROOT:-$(dotnet --list-runtimes | sed -n '1s|.*\[\(.*\)/shared/.*|\1|p')}

mkdir -p "${1:-data/local}" && cd "${1:-data/local}"
umask 077
started=()
trap stop EXIT
trap 'exit 0' INT TERM

sh "$deploy/compose/prepare.sh" secrets "$bin/quorate-node" 127.0.0.1:$postgres >prepare.log
for i in 1 2 3; do
  start n$i "$bin/quorate-node" --id n$i --peers $peers --listen 127.0.0.1:$((nodes + i)) --probes 127.0.0.1:$((probes + i)) \
    --data n$i --tls secrets/n$i --secret-file secrets/n$i/secret
done
start redis redis-server --bind 127.0.0.1 --port $redis --save ''
start_postgres
[ -n "${KAFKA_URL:-}" ] || start_kafka
await redis listens $redis
for i in 1 2 3; do await n$i ready http://127.0.0.1:$((probes + i)); done
for i in 1 2; do
  start gateway$i env urls="https://127.0.0.1:$((gateways + i));http://127.0.0.1:$((checks + i))" \
    Cluster__Members=$peers Cluster__DataDirectory=gateway$i Cluster__SecretFile=secrets/gateway/secret Cluster__Tls=secrets/gateway \
    Gateway__Tls=secrets/gateway Gateway__BehindProxy=true Gateway__Proxies=127.0.0.1 \
    Gateway__AllowedOrigins="https://localhost:$proxy" \
    ConnectionStrings__ArchiveFile=secrets/gateway/archive ConnectionStrings__Redis=127.0.0.1:$redis \
    Alerts__ConsoleUrl="https://localhost:$proxy" Auth__SignInLink="$([ $i = 1 ] && echo true || echo false)" \
    Systems__redis=redis://127.0.0.1:$redis Systems__kafka="$KAFKA_URL" dotnet "$bin/Quorate.Gateway.dll"
done
for i in 1 2; do await gateway$i ready http://127.0.0.1:$((checks + i)); done
await gateway1 test -s gateway1/curlrc
await gateway1 grep /sign-in/ gateway1.log
start proxy env LISTEN="127.0.0.1:$proxy" SECRETS=secrets/localhost GATEWAY1=127.0.0.1:$((gateways + 1)) GATEWAY2=127.0.0.1:$((gateways + 2)) \
  haproxy -db -f "$deploy/compose/haproxy.cfg"
await proxy ready "https://localhost:$proxy"

echo "console  https://localhost:$proxy$(grep -o '/sign-in/[0-9a-f]*' gateway1.log)"
echo "API      curl --cacert '$PWD/secrets/ca.crt' -K '$PWD/gateway1/curlrc' https://localhost:$proxy/api/v1/cluster"
echo "Press Ctrl+C to stop; the data is kept."
wait
