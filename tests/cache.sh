# shellcheck shell=bash
# Sets the directory of the tools that install.sh downloads, and adds those tools to PATH.
cache=${QUORATE_TEST_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/quorate-tests}
PATH=$cache/anvil/bin:$cache/helm/bin:$cache/traefik/bin:$cache/rclone/bin:$PATH:/usr/sbin:$cache/valkey-server/bin:$cache/kubernetes/bin
