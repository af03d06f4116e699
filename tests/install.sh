#!/usr/bin/env bash
# Installs the servers and tools that the tests use. ./test.sh calls this script.
#   tests/install.sh [--without-sdk]
# On Debian and Ubuntu it installs packages when it runs as root, or through sudo with CI=true. It starts no system service.
# It installs anvil, Bull and BullMQ into the cache with npm.
# With micromamba, it also installs helm, Kubernetes, rclone, Traefik, Valkey and the oldest supported .NET SDK there.
# --without-sdk leaves out that SDK, Kubernetes and Wine, which only the release check needs.
# Standard output lists what is still missing.
# Exit code: 0 if every Debian package is present; 1 if apt-get failed; 2 for a usage error; 3 if a package is missing.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 2
# shellcheck source=cache.sh
source tests/cache.sh

need() { # Debian package, commands of which one is enough
  local package=$1 program
  shift
  for program in "$@"; do
    command -v "$program" >/dev/null && return
  done
  missing+=("$package")
}

find_missing() {
  missing=()
  need chromium-headless-shell "${CHROMIUM_PATH:-chromium-headless-shell}" chromium chromium-browser google-chrome
  need curl curl
  need default-jre-headless java
  need etcd-client etcdctl
  need etcd-server etcd
  need build-essential gcc
  need git git
  need haproxy haproxy
  need iproute2 ip /usr/sbin/ip
  need kcat kcat
  need mypy mypy
  need nginx nginx
  need npm npm
  need openssl openssl
  need pgbouncer pgbouncer
  need postgresql initdb /usr/lib/postgresql/*/bin/initdb
  need procps pgrep
  need prometheus promtool
  need prometheus-alertmanager prometheus-alertmanager
  need python3 python3
  need python3-aiosmtpd aiosmtpd
  [ -d /usr/lib/python3/dist-packages/celery ] || missing+=(python3-celery)
  [ -d /usr/lib/python3/dist-packages/rq ] || missing+=(python3-rq)
  need redis-server redis-server
  need ruby-sidekiq sidekiq
  need systemd systemd-analyze
  if [ -n "$for_release" ] && [ "$(uname -m)" = x86_64 ]; then need wine64 /usr/lib/wine/wine64; fi
  if [ -n "$for_release" ]; then
    # The node's image for the other architecture needs a cross-linker.
    need crossbuild-essential-amd64 x86_64-linux-gnu-gcc
    need crossbuild-essential-arm64 aarch64-linux-gnu-gcc
  fi
}

# Tests start their own servers. Debian would start each package's service, unless policy-rc.d forbids it, and would enable it for the next boot.
# shellcheck disable=SC2016 # Expanded by the shell that runs as root.
install_without_services='
  policy=/usr/sbin/policy-rc.d
  if [ ! -e $policy ]; then
    trap "rm -f $policy" EXIT
    trap "exit 1" HUP INT TERM
    printf "#!/bin/sh\nexit 101\n" >$policy && chmod +x $policy
  fi
  apt-get install -y -qq --no-install-recommends "$@" || exit
  for package; do
    systemctl disable "$package" 2>/dev/null || systemctl disable "${package%-server}" 2>/dev/null || true
  done'

install_debian_packages() {
  local package available=() as_root=(env DEBIAN_FRONTEND=noninteractive)
  find_missing
  [ ${#missing[@]} -gt 0 ] && command -v apt-get >/dev/null || return 0
  if [ "$(id -u)" -ne 0 ]; then
    [ "${CI:-}" = true ] && sudo -n true 2>/dev/null || return 0
    as_root=(sudo -n "${as_root[@]}")
  fi
  echo "Installing ${missing[*]}" >&2
  "${as_root[@]}" apt-get update -qq >&2 || return
  for package in "${missing[@]}"; do
    if apt-get install --simulate "$package" >/dev/null 2>&1; then available+=("$package"); fi
  done
  [ ${#available[@]} -eq 0 ] || "${as_root[@]}" sh -c "$install_without_services" sh "${available[@]}" >/dev/null
}

# For optional tools that Debian lacks, or has in too old a version. Their tests are skipped without them.
install_from_conda_forge() { # directory in the cache, package, command
  command -v "${3:-$1}" >/dev/null && return
  if ! command -v micromamba >/dev/null; then
    echo "$2 is missing. Put micromamba on PATH, and ./test.sh installs it from conda-forge."
  elif ! micromamba create -y -q -p "$cache/$1" -c conda-forge "$2" >/dev/null; then
    rm -rf "${cache:?}/$1"
    echo "$2 is missing. This command failed: micromamba create -p '$cache/$1' -c conda-forge $2"
  fi
}

# The package's install script is not needed: its dependency for this platform contains the program.
install_anvil() {
  local folder=$cache/anvil
  command -v anvil >/dev/null || {
    command -v npm >/dev/null && mkdir -p "$folder/bin" &&
      npm install --prefix "$folder" --silent --ignore-scripts --no-audit --no-fund @foundry-rs/anvil@1.7.1 >&2 &&
      cp "$folder"/node_modules/@foundry-rs/anvil-*/bin/anvil "$folder/bin/"
  } || echo "anvil is missing. Install npm, and ./test.sh installs @foundry-rs/anvil with it."
}

install_job_libraries() {
  local folder=$cache/job-libraries
  cmp -s tests/JobDrivers/package.json "$folder/installed.json" || {
    command -v npm >/dev/null && mkdir -p "$folder" && cp tests/JobDrivers/package.json "$folder" &&
      npm install --prefix "$folder" --silent --ignore-scripts --no-audit --no-fund >&2 &&
      cp tests/JobDrivers/package.json "$folder/installed.json"
  } || echo "Bull and BullMQ are missing. Install npm, and ./test.sh installs tests/JobDrivers/package.json with it."
}

case "$*" in
  "") for_release=true ;;
  --without-sdk) for_release='' ;;
  *) echo "Usage: tests/install.sh [--without-sdk]" >&2; exit 2 ;;
esac

install_debian_packages || { echo "apt-get could not install: ${missing[*]}"; exit 1; }
sdk=$(sed -n 's/.*"version": "\(.*\)".*/\1/p' global.json)
[ $# -gt 0 ] || install_from_conda_forge "dotnet-$sdk" "dotnet=$sdk" "$cache/dotnet-$sdk/lib/dotnet/dotnet"
install_from_conda_forge helm kubernetes-helm
[ $# -gt 0 ] || install_from_conda_forge kubernetes kubernetes kube-apiserver
install_from_conda_forge rclone rclone
install_from_conda_forge traefik traefik
install_from_conda_forge valkey-server valkey-server
install_anvil
install_job_libraries
find_missing
if [ ${#missing[@]} -gt 0 ]; then
  echo "Tests that need a missing package are skipped. On Debian, run: sudo apt-get install ${missing[*]}"
  exit 3
fi
