#!/bin/sh
# Pipelines deploy to an environment one after the other, in the order in which they came. A runner that dies frees it within the time to live.
#   QUORATE_URL=… QUORATE_TOKEN=… deploy.sh production ./rollout.sh
set -eu
environment=$1 && shift
exec quorate lock "deploy/$environment" --wait 30m --ttl 30s -- "$@"
