#!/bin/sh
# Rolls a configuration out to everybody who watches its key, and back when the check fails.
#   rollout.sh config/shop ./smoke-test.sh < shop.json
set -eu
key=$1 && shift
revision=$(quorate kv put "$key" --reason "rollout")
if ! "$@"; then
  # What somebody has written since stays. 66: there was no value before.
  set -- "$key" --if-revision "$revision" --reason "the check failed"
  quorate kv rollback "$@" || { [ $? -eq 66 ] && quorate kv delete "$@"; }
  exit 1
fi
