#!/usr/bin/env bash
# A sample shop that uses Redis and Kafka directly, so that the console has data and two problems to repair.
#   workload.sh REDIS_HOST:PORT KAFKA_HOST:PORT
set -euo pipefail
redis=$1 kafka=$2
malformed='{"order":0,"total":"not a number"}'

produce() { # number of orders
  local i
  for ((i = 0; i < $1; i++)); do
    echo "customer-$((RANDOM % 50))|{\"order\":$RANDOM,\"total\":$((RANDOM % 200 + 5))}"
  done | kcat -q -b "$kafka" -P -t orders -K '|'
}

consume() { # group, more options of kcat
  # After a restart, the group waits for the session of its previous member to expire.
  kcat -q -b "$kafka" -G "$1" -X auto.offset.reset=earliest -X auto.commit.interval.ms=1000 \
    -X session.timeout.ms=10000 "${@:2}" orders >/dev/null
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

is_kafka_ready() { # sets end to the end offset of partition 0
  # The request for metadata creates the topic. Its partitions are unknown for a moment after that.
  kcat -b "$kafka" -L -t orders >/dev/null && end=$(kcat -b "$kafka" -Q -t orders:0:-1 2>/dev/null | grep -oE ' [0-9]+$')
}

# Reads billing's next record in partition 0 without joining the group, because a member would prevent a reset.
can_billing_continue() {
  local record=''
  exec 3< <(exec kcat -q -u -b "$kafka" -C -t orders -p 0 -o stored -X group.id=billing -X auto.offset.reset=earliest)
  read -r -t 20 record <&3 || true
  # In an orderly exit, kcat would commit what it has read.
  kill -KILL $! 2>/dev/null || true
  exec 3<&-
  [ -n "$record" ] && [ "$record" != "$malformed" ]
}

# kcat exits when it loses the broker.
run_shipping() {
  while true; do
    consume shipping || true
    sleep 2
  done
}

run_billing() {
  while true; do
    if can_billing_continue; then consume billing || true; fi
    sleep 5
  done
}

use_redis &
until is_kafka_ready; do
  ((SECONDS < 300)) || { echo "workload.sh: Kafka at $kafka was not ready within 5 minutes." >&2 && exit 1; }
  sleep 2
done

# The group shipping keeps up. The group billing stops at a malformed order until an operator moves its offset.
# Only a new topic gets that order, so a repair survives a restart.
if ((end == 0)); then
  produce 50
  consume billing -e
  echo "customer-0|$malformed" | kcat -q -b "$kafka" -P -t orders -K '|' -p 0
  produce 200
fi
run_shipping &
run_billing &
while sleep 2; do
  produce 5 || true
done
