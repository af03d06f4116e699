#!/usr/bin/env bash
# A sample shop that uses Redis and Kafka directly, so that the console has data and two problems to repair.
#   workload.sh REDIS_HOST:PORT KAFKA_HOST:PORT
set -euo pipefail
redis=$1 kafka=$2

produce() { # number of orders
  local i
  for ((i = 0; i < $1; i++)); do
    echo "customer-$((RANDOM % 50))|{\"order\":$RANDOM,\"total\":$((RANDOM % 200 + 5))}"
  done | kcat -q -b "$kafka" -P -t orders -K '|'
}

consume() { # group, more options of kcat
  kcat -q -b "$kafka" -G "$1" -X auto.offset.reset=earliest -X auto.commit.interval.ms=1000 "${@:2}" orders >/dev/null
}

use_redis() {
  local script
  script=$(grep -v '^ *--' "$(dirname "$0")/workload.lua" | tr '\n' ' ')
  # BullMQ names the connection of a worker after its queue.
  while true; do
    echo "CLIENT SETNAME bull:$(printf emails | base64)"
    echo "EVAL \"$script\" 0"
    sleep 1
  done | redis-cli -u "redis://$redis" | grep --line-buffered -vx OK
}

use_redis &
until produce 200; do
  ((SECONDS < 300)) || { echo "workload.sh: Kafka at $kafka did not accept records within 5 minutes." >&2 && exit 1; }
  sleep 2
done

# The group shipping keeps up. The group billing stops after 50 orders, so its lag grows.
consume shipping &
consume billing -c 50 &
while sleep 2; do
  produce 5
done
