#!/bin/sh
# Rolls a configuration out to everybody who watches its key, and back when the check fails.
#   rollout.sh config/shop ./smoke-test.sh < shop.json
set -eu
key=$1 && shift
quorate kv put "$key" --reason "rollout"
if ! "$@"; then
  quorate kv rollback "$key" --reason "the check failed"
  exit 1
fi
