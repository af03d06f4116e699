# Three nodes and a gateway, each a container of its own. Build the images first, with the SDK alone:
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
  gateway:
    image: quorate/gateway:latest
    network_mode: host
    restart: unless-stopped
    depends_on: [n1, n2, n3]
    environment:
      Cluster__Members: *peers
      Cluster__Secret: ${QUORATE_SECRET:?set it to a long random text}
      Cluster__DataDirectory: /data
      urls: http://localhost:5080
    volumes: [gateway:/data]

volumes:
  n1:
  n2:
  n3:
  gateway:
