#!/usr/bin/env bash
# Anchors a receipt on a local EVM chain. Then all four members roll their history back, and the anchor exposes that.
# Run it in an empty directory. It needs quorate, anvil, curl and openssl.
set -euo pipefail
chain_port=${CHAIN_PORT:-8545}
api=http://127.0.0.1:${API_PORT:-5080}
chain=http://127.0.0.1:$chain_port
export QUORATE_HOME=$PWD
trap 'jobs -p | xargs -r kill; wait' EXIT

# Repeats a command until it succeeds, for as long as the gateway runs, and at most 5 minutes.
await() {
  local end=$((SECONDS + 300)) output
  until output=$("$@" 2>&1); do
    { kill -0 "$gateway" && ((SECONDS < end)); } || { echo "Gave up on '$*': $output" >&2 && exit 1; }
    sleep 0.5
  done
}
start() {
  quorate dev --context anchor --data data --urls "$api" --Deployment:Mode P2P --Consensus:Algorithm Byzantine "$@" >>gateway.log 2>&1 &
  gateway=$!
  await quorate status --context anchor
}
stop() { kill "$gateway" && { wait "$gateway" || true; }; }
get() { curl -sS --fail-with-body -K data/curlrc "$api/api/v1/$1"; }
verify() { quorate verify "$@" --genesis data/genesis.json --context anchor --anchor-url "$chain" --anchor-account "$account"; }

anvil --host 127.0.0.1 --port "$chain_port" --cache-path anvil-cache --quiet &
(umask 077 && openssl rand -hex 32 >anchor.key)
anchoring=(--Anchoring:Url "$chain" --Anchoring:ChainId 31337 --Anchoring:KeyFile anchor.key --Anchoring:Interval 1s)

# The members keep a copy of their state from before the order.
start
stop
cp -Rp data before

start "${anchoring[@]}"
account=$(get consortium | grep -o '"account": *"0x[0-9a-fA-F]*' | grep -o '0x.*')
curl -fsS --retry 10 --retry-connrefused "$chain" -o /dev/null -H 'Content-Type: application/json' \
  -d "{\"jsonrpc\": \"2.0\", \"id\": 1, \"method\": \"anvil_setBalance\", \"params\": [\"$account\", \"0xDE0B6B3A7640000\"]}"
quorate kv put orders/17 '{"tons": 40}' --context anchor --receipt order.json

# Exit code 75: no mined anchor covers the receipt yet.
end=$((SECONDS + 300))
until verify order.json --save anchored.json; do [ $? -eq 75 ] && ((SECONDS < end)) && sleep 1 || exit; done

stop
rm -r data
mv before data
start "${anchoring[@]}"
quorate kv put orders/17 '{"tons": 4}' --context anchor --receipt forged.json
quorate verify forged.json --genesis data/genesis.json >/dev/null
echo "The forged receipt has valid signatures."
if verify forged.json; then exit 1; fi
echo "The anchor does not confirm it."
has_conflict() { [[ $(get problems) = *anchor_conflict* ]]; }
await has_conflict
echo "The gateway reports anchor_conflict."

stop
verify anchored.json >/dev/null
echo "The original receipt still verifies, without a gateway."
