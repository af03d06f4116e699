# For `quorate config apply`, which reads each variable from the environment. See docs/operations/console-recipe.md.
# With dormant=1d, old failed jobs and abandoned queues and groups raise no alert.
systems:
  jobs:
    # rediss://quorate:PASSWORD@redis.example.org:6379?ca=/trust/ca.crt&dormant=1d&allow=retry-jobs
    connectionString: ${REDIS_URL}
  events:
    # kafkas://quorate:PASSWORD@kafka.example.org:9093?sasl=scram-sha-512&ca=/trust/ca.crt&dormant=1d&allow=reset-offsets
    connectionString: ${KAFKA_URL}
channels:
  on-call:
    kind: pagerduty
    # https://events.pagerduty.com/v2/enqueue#routingKey=KEY
    address: ${PAGERDUTY_URL}
    severity: critical
