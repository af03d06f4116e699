#!/bin/sh
# Proof of stake with four members in one process: bonding, the cap, unbonding, fees and slashing.
# It needs quorate and curl, and writes its data to the current directory.
#   stake.sh [PORT]
set -eu
url=http://127.0.0.1:${1:-5080}
quorate dev --context stake --data stake-data --urls "$url" --Deployment:Mode P2P --Consensus:Algorithm PoS >stake.log 2>&1 &
gateway=$!
trap 'kill "$gateway"; wait' EXIT
q() { quorate --context stake "$@"; }

# Repeats a command until it succeeds, for as long as the gateway runs, and at most 300 times.
await() {
  for _ in $(seq 300); do
    output=$("$@" 2>&1) && return
    kill -0 "$gateway" || break
    sleep 0.5
  done
  echo "Gave up on '$*': $output" >&2
  exit 1
}
await q status

echo '# A large bond is capped below a third of the weight. Unbonded credit stays locked.'
q stake bond 5000
q stake unbond 200 --as m4

echo '# A meter without a payee pays the members. Creating it needs over two thirds of the weight.'
q ledger put customer >/dev/null
q ledger transfer _member.m1 customer 1000 >/dev/null
motion=$(q ledger meter put paid/ customer 2>&1 | sed -n 's/.*Motion \([0-9]*\) has the vote.*/\1/p')
q motion approve "$motion" --as m2 >/dev/null
q motion approve "$motion" --as m3 >/dev/null
q kv put paid/order "$(printf '%088d' 0 | tr 0 x)" >/dev/null
q stake

echo '# m4 signs conflicting votes. The members submit them, which burns its bonded and unbonding credit.'
curl -fsS -K stake-data/curlrc "$url/api/v1/lab/nodes/m4/misbehave" --json '{"behavior": "equivocate"}' -o /dev/null
slashed() { q stake | grep 'm4 was slashed'; }
await slashed
q stake
