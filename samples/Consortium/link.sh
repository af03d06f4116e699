#!/usr/bin/env bash
# Links two Byzantine clusters, trade and port, and sends messages and credit between them through a change of members and an outage.
# Run it in an empty directory. It needs quorate.
set -euo pipefail
trade_port=${TRADE_PORT:-5081}
port_port=${PORT_PORT:-5082}
export QUORATE_HOME=$PWD
trap 'jobs -p | xargs -r kill; wait' EXIT

# Each cluster has four members in one process.
start() {
  quorate dev --context "$1" --data "$1" --urls "http://127.0.0.1:$2" --Deployment:Mode P2P --Consensus:Algorithm Byzantine >>"$1.log" 2>&1 &
  gateway=$!
  local end=$((SECONDS + 300))
  until quorate status --context "$1" >/dev/null 2>&1; do
    { kill -0 "$gateway" && ((SECONDS < end)); } || { tail "$1.log" >&2 && exit 1; }
    sleep 0.5
  done
}
trade() { quorate --context trade "$@"; }
port() { quorate --context port "$@"; }

# Runs a command that opens a motion as m1, and passes the motion with the votes of m2 and m3.
agree() {
  motion=$("$@" 2>&1 | grep -om1 'Motion [0-9]*' | cut -d' ' -f2 || true)
  for member in m2 m3; do "$1" motion approve "$motion" --as "$member" >/dev/null; done
}

start trade "$trade_port"
start port "$port_port"
trade queue create outbox
port queue create inbox
trade ledger put shop
port ledger put harbor
agree trade ledger put bank --issuer
agree trade ledger transfer bank shop 100

agree trade link open orders --genesis port/genesis.json --source outbox
agree port link open orders --genesis trade/genesis.json --target inbox --credit-limit 50
quorate relay orders --context trade --peer port >relay.log 2>&1 &

printf '%s\n' '"first"' '"second"' | trade queue send outbox
echo "Received: $(port queue consume inbox --count 2 --exec cat | xargs)"

# While port is down, trade loses a member and keeps sending.
kill "$gateway" && { wait "$gateway" || true; }
agree trade consortium remove m4
trade queue send outbox '"third"'
trade link transfer orders shop harbor 40
trade link transfer orders shop harbor 30 # This exceeds the credit limit, and is refunded.
start port "$port_port"
echo "Received: $(port queue consume inbox --count 1 --exec cat | xargs)"

# A second relay does no harm. This one exits when everything is acknowledged.
quorate relay orders --context trade --peer port --once
port link transfer orders harbor shop 15
quorate relay orders --context port --peer trade --once
trade ledger show shop
port ledger show harbor
trade link list
port link list
