#!/bin/sh
# Reserves stock and prints what is left. Callers need permission to call "reserve", and none for the counters or the queue.
# It needs the queue "reservations", and the stock in a counter for each item, such as "stock/lamp".
#   reserve.sh install        once, by an account that may manage the procedure and holds its grants
#   reserve.sh 1042 lamp 2    order, item, quantity; repeating an order reserves nothing more
set -eu
if [ "$1" = install ]; then
  exec quorate procedure put reserve --grant counters:write:stock/ --grant queues:write:reservations <<'JS'
function run(tx, { order, item, quantity }) {
  if (!Number.isInteger(quantity) || quantity < 1) throw new Error('The quantity must be a positive integer');
  const left = tx.add(`stock/${item}`, -quantity);
  if (left < 0) throw new Error(`Only ${left + quantity} in stock`);
  tx.enqueue('reservations', { order, item, quantity });
  return left;
}
JS
fi
quorate procedure call reserve "{\"order\": \"$1\", \"item\": \"$2\", \"quantity\": $3}" --idempotency-key "reserve-$1"
