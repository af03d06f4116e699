# Three nodes, two gateways behind a proxy, PostgreSQL for the history, Redis behind the cache, and a Kafka that the console shows.
#
#   docker compose up
#
# The console is at https://localhost:8443; gateway1 prints the link that signs in. docs/operations/deploy.md says more, and deploy/local.sh starts the same without containers.
name: quorate

x-peers: &peers n1=n1:7000,n2=n2:7000,n3=n3:7000

x-node: &node
  build: &node-image { context: ., dockerfile: deploy/compose/Dockerfile, target: node }
  restart: unless-stopped
  depends_on: &prepared
    prepare: { condition: service_completed_successfully }

x-gateway: &gateway
  build: { context: ., dockerfile: deploy/compose/Dockerfile, target: gateway }
  restart: unless-stopped
  depends_on:
    <<: *prepared
    postgres: { condition: service_healthy }
  environment:
    # The proxy's port, so that the link which a gateway prints is right; and one for the health check.
    urls: https://0.0.0.0:8443;http://127.0.0.1:5080
    Cluster__Members: *peers
    Cluster__DataDirectory: /data
    Cluster__SecretFile: /secrets/secret
    Cluster__Tls: /secrets
    Gateway__Tls: /secrets
    Gateway__BehindProxy: "true"
    Gateway__Proxies: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
    ConnectionStrings__ArchiveFile: /secrets/archive
    ConnectionStrings__Redis: redis:6379
    Systems__redis: redis://redis:6379
    Systems__kafka: kafka://kafka:9092

services:
  # Ends when it has made certificates and passwords. Every other service sees its own only.
  prepare:
    build: *node-image
    user: root
    healthcheck: { disable: true }
    entrypoint: [sh, -ec]
    command:
      - |
        sh /prepare.sh /secrets /app/quorate-node.dll postgres:5432
        chown -R 1654 /secrets
        chmod -R a+rX /secrets/postgres
    volumes:
      - ./deploy/compose/prepare.sh:/prepare.sh:ro,z
      - authority:/secrets
      - n1-secrets:/secrets/n1
      - n2-secrets:/secrets/n2
      - n3-secrets:/secrets/n3
      - gateway-secrets:/secrets/gateway
      - proxy-secrets:/secrets/localhost
      - postgres-secrets:/secrets/postgres
  n1:
    <<: *node
    command: [--id, n1, --peers, *peers, --listen, "0.0.0.0:7000", --probes, "127.0.0.1:7080", --data, /data, --tls, /secrets, --secret-file, /secrets/secret]
    volumes: ["n1:/data", "n1-secrets:/secrets:ro"]
  n2:
    <<: *node
    command: [--id, n2, --peers, *peers, --listen, "0.0.0.0:7000", --probes, "127.0.0.1:7080", --data, /data, --tls, /secrets, --secret-file, /secrets/secret]
    volumes: ["n2:/data", "n2-secrets:/secrets:ro"]
  n3:
    <<: *node
    command: [--id, n3, --peers, *peers, --listen, "0.0.0.0:7000", --probes, "127.0.0.1:7080", --data, /data, --tls, /secrets, --secret-file, /secrets/secret]
    volumes: ["n3:/data", "n3-secrets:/secrets:ro"]
  gateway1:
    <<: *gateway
    volumes: ["gateway1:/data", "gateway-secrets:/secrets:ro"]
  gateway2:
    <<: *gateway
    volumes: ["gateway2:/data", "gateway-secrets:/secrets:ro"]
  proxy:
    image: haproxy:3.0
    user: "1654"
    restart: unless-stopped
    depends_on: *prepared
    ports: ["127.0.0.1:8443:8443"]
    environment: { LISTEN: ":8443", SECRETS: /secrets, GATEWAY1: "gateway1:8443", GATEWAY2: "gateway2:8443" }
    volumes: ["./deploy/compose/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro,z", "proxy-secrets:/secrets:ro"]
  postgres:
    image: postgres:15
    restart: unless-stopped
    depends_on: *prepared
    environment: { POSTGRES_USER: quorate, POSTGRES_DB: postgres, POSTGRES_PASSWORD_FILE: /secrets/password }
    healthcheck: { test: pg_isready -h 127.0.0.1 -U quorate -d postgres, interval: 5s, start_period: 1m }
    volumes: ["postgres:/var/lib/postgresql/data", "postgres-secrets:/secrets:ro"]
  redis:
    image: redis:7
    restart: unless-stopped
    command: [--save, ""]
  kafka:
    image: apache/kafka:3.9.0
    restart: unless-stopped
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://localhost:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1

volumes:
  n1:
  n2:
  n3:
  gateway1:
  gateway2:
  postgres:
  authority:
  n1-secrets:
  n2-secrets:
  n3-secrets:
  gateway-secrets:
  proxy-secrets:
  postgres-secrets:
