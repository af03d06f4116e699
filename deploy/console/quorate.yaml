# For `quorate config apply`, which reads each variable from the environment. See docs/operations/console-recipe.md.
systems:
  jobs:
    # rediss://quorate:PASSWORD@redis.example.org:6379?ca=/trust/ca.crt&allow=retry-jobs
    connectionString: ${REDIS_URL}
  events:
    # kafkas://quorate:PASSWORD@kafka.example.org:9093?sasl=scram-sha-512&ca=/trust/ca.crt&allow=reset-offsets
    connectionString: ${KAFKA_URL}
channels:
  on-call:
    kind: pagerduty
    # https://events.pagerduty.com/v2/enqueue#routingKey=KEY
    address: ${PAGERDUTY_URL}
    severity: critical
