# The service `seed` applies this file at each `docker compose up` and `restart`.
roles:
  orders-team:
    grants:
      - { area: systems, level: manage, prefix: kafka/orders }
views:
  shop:
    systems: [kafka, redis]
rules:
  billing-lag:
    expression: quorate_system_lag{system="kafka",reader="billing"} > 100
    severity: warning
    advice: Skip the group's next record in partition 0, or reset its offsets to latest. The consumer then restarts.
