#!/usr/bin/env bash
# Has the SDK make an image as a file for `docker load`, and adds the HEALTHCHECK that the SDK cannot write.
#
#   deploy/image.sh node|gateway amd64|arm64 FILE [more arguments of dotnet publish]
set -euo pipefail
case ${1:-}/${2:-}/${3:+file} in
  node/amd64/file | node/arm64/file)
    project=src/Cluster/Node native=-p:NativeNode=true
    probe='"/app/quorate-node","probe","http://127.0.0.1:7080/healthz/ready"'
    ;;
  gateway/amd64/file | gateway/arm64/file)
    project=src/Gateway native=-p:NativeNode=false
    probe='"bash","/app/probe.sh","127.0.0.1:5080"'
    # Another base image may have no bash.
    if grep -qiE 'Container(BaseImage|Family)' <<<"${*:4}"; then
      probe='"dotnet","/app/quorate-node.dll","probe","http://127.0.0.1:5080/healthz/ready"'
    fi
    ;;
  *) sed -n '2,4s/^# *//p' "$0" >&2 && exit 64 ;;
esac
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT

dotnet publish "$(dirname "$0")/../$project" -t:PublishContainer -r "linux-${2/amd/x}" -p:IsRidAgnostic=true \
  -p:ContainerImageFormat=Docker -p:ContainerArchiveOutputPath="$work/sdk.tar" "$native" "${@:4}"
mkdir "$work/image" && tar xf "$work/sdk.tar" -C "$work/image"
(
  cd "$work/image"
  seconds=000000000
  check='"Test":["CMD",'$probe'],"Interval":5'$seconds',"Timeout":10'$seconds',"StartPeriod":120'$seconds

  # The configuration is named by its hash.
  before=$(sed 's/.*"Config":"\([^"]*\)".*/\1/' manifest.json)
  sed "s|\"config\":{|&\"Healthcheck\":{$check},|" "$before" >../config
  grep -q Healthcheck ../config
  after=$(openssl dgst -sha256 -r ../config | cut -c1-64).json
  sed "s|$before|$after|" manifest.json >../manifest.json
  rm "$before" && mv ../config "$after" && mv ../manifest.json .
  tar cf - -- *
) >"$3"
