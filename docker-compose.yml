# Three nodes and a gateway, with a Redis and a Kafka that its console shows, each a container of its own. Build the images first, with the SDK alone:
#
#   dotnet publish src/Cluster/Node -t:PublishContainer -p:ContainerRepository=quorate/node
#   dotnet publish src/Gateway -t:PublishContainer -p:ContainerRepository=quorate/gateway
#   export QUORATE_SECRET=$(openssl rand -hex 32)
#   docker-compose up
#
# The containers share the host's network and keep to its loopback address, as long as there are no certificates. The console is on http://localhost:5080;
# `docker-compose logs gateway` has the link that signs in.

x-node: &node
  image: quorate/node:latest
  network_mode: host
  restart: unless-stopped
  environment:
    QUORATE_SECRET: ${QUORATE_SECRET:?set it to a long random text}

x-peers: &peers n1=127.0.0.1:7001,n2=127.0.0.1:7002,n3=127.0.0.1:7003

services:
  n1:
    <<: *node
    command: [--id, n1, --listen, "127.0.0.1:7001", --peers, *peers, --data, /data]
    volumes: [n1:/data]
  n2:
    <<: *node
    command: [--id, n2, --listen, "127.0.0.1:7002", --peers, *peers, --data, /data]
    volumes: [n2:/data]
  n3:
    <<: *node
    command: [--id, n3, --listen, "127.0.0.1:7003", --peers, *peers, --data, /data]
    volumes: [n3:/data]
  redis:
    image: redis:7
    network_mode: host
    restart: unless-stopped
    command: [--bind, 127.0.0.1]
  kafka:
    image: apache/kafka:3.9.0
    network_mode: host
    restart: unless-stopped
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://127.0.0.1:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@127.0.0.1:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
  gateway:
    image: quorate/gateway:latest
    network_mode: host
    restart: unless-stopped
    depends_on: [n1, n2, n3, redis, kafka]
    environment:
      Cluster__Members: *peers
      Cluster__Secret: ${QUORATE_SECRET:?set it to a long random text}
      Cluster__DataDirectory: /data
      Systems__redis: redis://127.0.0.1:6379
      Systems__kafka: kafka://127.0.0.1:9092
      urls: http://localhost:5080
    volumes: [gateway:/data]

volumes:
  n1:
  n2:
  n3:
  gateway:
