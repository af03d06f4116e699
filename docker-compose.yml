# Three nodes, two gateways behind a proxy, PostgreSQL for the history, and a Redis and a Kafka with a sample workload.
#
#   docker compose up
#
# The console is at https://localhost:8443, and gateway1 prints the sign-in link. See docs/operations/deploy.md.
name: quorate

x-peers: &peers n1=n1:7000,n2=n2:7000,n3=n3:7000

# As PID 1, a shell or a program that is still starting ignores its stop signal. An init process forwards the signal.
# Without a grace period, some versions of Podman kill a container immediately.
x-stop: &stop { init: true, stop_grace_period: 30s }

# With "pull_policy: build", an updated clone does not start the images of an older one.
x-node: &node
  <<: *stop
  build: &node-image { context: ., dockerfile: deploy/compose/Dockerfile, target: node }
  pull_policy: build
  restart: unless-stopped
  depends_on: &prepared
    prepare: { condition: service_completed_successfully }

x-gateway: &gateway
  <<: *stop
  build: { context: ., dockerfile: deploy/compose/Dockerfile, target: gateway }
  pull_policy: build
  restart: unless-stopped
  depends_on:
    <<: *prepared
    postgres: { condition: service_healthy }
    # A gateway stops before the nodes, so that it can deregister.
    n1: { condition: service_started }
    n2: { condition: service_started }
    n3: { condition: service_started }
  environment: &gateway-environment
    # The proxy's port, so that the link which a gateway prints is right; and one for the health check.
    urls: https://0.0.0.0:8443;http://127.0.0.1:5080
    Cluster__Members: *peers
    Cluster__DataDirectory: /data
    Cluster__SecretFile: /secrets/secret
    Cluster__Tls: /secrets
    Gateway__Tls: /secrets
    Gateway__AllowedOrigins: https://localhost:8443,https://gateway:8443
    Gateway__BehindProxy: "true"
    Gateway__Proxies: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
    ConnectionStrings__ArchiveFile: /secrets/archive
    ConnectionStrings__Redis: redis:6379
    Alerts__ConsoleUrl: https://localhost:8443
    Systems__redis: "redis://redis:6379?dormant=1d&allow=keys,tail,release-lock,replay,reset-offsets,\
      claim-entries,ack-entries,\
      retry-jobs,run-jobs,rerun-jobs,add-job,edit-job,delete-jobs,pause-queue,resume-queue,quiet-worker,remove-schedule,\
      kill-jobs,remove-queue,\
      create-key,edit-key,rename-key,expire-key,delete-key,publish"
    Systems__kafka: "kafka://kafka:9092?dormant=1d&allow=tail,publish,replay,reset-offsets,delete-offsets,delete-group,\
      create-topic,add-partitions,set-retention,configure-topic,delete-records,delete-topic"

services:
  # Ends when it has made certificates and passwords. Every other server sees its own only.
  # `restart` runs it while the servers read those files, so a container repeats its work only after 30 days.
  prepare:
    <<: *stop
    build: *node-image
    pull_policy: build
    user: root
    healthcheck: { disable: true }
    entrypoint: [sh, -ec]
    command:
      - |
        [ -z "$$(find prepared -mtime -30 2>/dev/null)" ] || exit 0
        sh /prepare.sh /secrets /app/quorate-node postgres:5432
        chown -R 1654 /secrets
        chmod -R a+rX /secrets/postgres
        touch prepared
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
    # A new gateway's id begins with its host name.
    hostname: gateway1
    # A container's output is no terminal. Remove this line if others can read your containers' logs.
    environment: { <<: *gateway-environment, Auth__SignInLink: "true" }
    # The name in the gateways' certificate, for `seed`.
    networks: { default: { aliases: [gateway] } }
    volumes: ["gateway1:/data", "gateway-secrets:/secrets:ro"]
  gateway2:
    <<: *gateway
    hostname: gateway2
    volumes: ["gateway2:/data", "gateway-secrets:/secrets:ro"]
  proxy:
    <<: *stop
    image: haproxy:3.0
    # The image's SIGUSR1 waits for all connections, and those of a console never end.
    stop_signal: SIGTERM
    user: "1654"
    restart: unless-stopped
    depends_on: *prepared
    ports: ["127.0.0.1:8443:8443"]
    environment: { LISTEN: ":8443", SECRETS: /secrets, GATEWAY1: "gateway1:8443", GATEWAY2: "gateway2:8443" }
    volumes: ["./deploy/compose/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro,z", "proxy-secrets:/secrets:ro"]
  postgres:
    <<: *stop
    image: postgres:15
    attach: false
    restart: unless-stopped
    depends_on: *prepared
    environment: { POSTGRES_USER: quorate, POSTGRES_DB: postgres, POSTGRES_PASSWORD_FILE: /secrets/password }
    healthcheck: { test: pg_isready -h 127.0.0.1 -U quorate -d postgres, interval: 5s, start_period: 1m }
    volumes: ["postgres:/var/lib/postgresql/data", "postgres-secrets:/secrets:ro"]
  redis:
    <<: *stop
    image: redis:7
    attach: false
    restart: unless-stopped
    command: [--save, "", --appendonly, "yes"]
    volumes: ["redis:/data"]
  kafka:
    <<: *stop
    image: apache/kafka:4.3.1
    # Its log would push the sign-in link off the screen.
    attach: false
    restart: unless-stopped
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://localhost:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_NUM_PARTITIONS: 3
      # The internal topics need three brokers by default.
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 1
    # The image declares all three. Without a name, each `down` would leave them behind.
    volumes: ["kafka:/var/lib/kafka/data", "kafka-secrets:/etc/kafka/secrets", "kafka-config:/mnt/shared/config"]
  # Applies the configuration through gateway1, and exits. `restart` does not wait for dependencies, so it retries.
  # Exit code 64 means that the file is invalid.
  seed:
    <<: *stop
    build: { context: ., dockerfile: deploy/compose/Dockerfile, target: cli }
    pull_policy: build
    depends_on:
      gateway1: { condition: service_healthy }
    environment: { QUORATE_URL: "https://gateway:8443", SSL_CERT_FILE: /secrets/ca.crt }
    entrypoint: [sh, -c]
    command:
      - |
        for _ in $$(seq 60); do
          QUORATE_TOKEN=$$(cat /gateway/admin-token) dotnet /app/quorate.dll config apply /quorate.yaml
          code=$$?
          case $$code in 0 | 64) break ;; esac
          sleep 2
        done
        exit $$code
    volumes: ["gateway1:/gateway:ro", "proxy-secrets:/secrets:ro", "./deploy/compose/quorate.yaml:/quorate.yaml:ro,z"]
  workload:
    <<: *stop
    build: { context: ., dockerfile: deploy/compose/Dockerfile, target: workload }
    pull_policy: build
    restart: unless-stopped
    depends_on:
      redis: { condition: service_started }
      kafka: { condition: service_started }
      seed: { condition: service_completed_successfully }
    command: ["redis:6379", "kafka:9092"]

volumes:
  n1:
  n2:
  n3:
  gateway1:
  gateway2:
  postgres:
  redis:
  kafka:
  kafka-secrets:
  kafka-config:
  authority:
  n1-secrets:
  n2-secrets:
  n3-secrets:
  gateway-secrets:
  proxy-secrets:
  postgres-secrets:
