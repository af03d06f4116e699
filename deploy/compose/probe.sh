#!/usr/bin/env bash
# Exits with 0 if a gateway is ready. The runtime image has no curl, so this uses a socket of bash.
#   probe.sh HOST:PORT
set -eu
exec 3<>"/dev/tcp/${1%:*}/${1##*:}"
printf 'GET /healthz/ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
read -r _ status _ <&3
cat <&3
[ "$status" = 200 ]
