#!/bin/sh
# Takes one from the counter "stock" and tells the queue "shipping", or does neither. The same order again sells nothing more.
#   sell.sh 1042
set -eu
curl --silent --show-error --fail-with-body "$QUORATE_URL/api/v1/txn" --oauth2-bearer "$QUORATE_TOKEN" -H "Idempotency-Key: sell-$1" --json @- <<JSON
{ "then": [
  { "op": "add", "counter": "stock", "delta": -1, "min": 0 },
  { "op": "enqueue", "queue": "shipping", "messages": [{ "body": { "order": $1 } }] }
] }
JSON
