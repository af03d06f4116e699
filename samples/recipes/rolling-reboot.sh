#!/bin/sh
# Reboots machines, at most N at a time however many people run this. The command returns once its machine is well again; after one has failed no other begins.
#   rolling-reboot.sh 2 ./reboot-and-wait.sh web-1 web-2 web-3
set -eu
most=$1 reboot=$2 && shift 2
printf '%s\n' "$@" | xargs -P "$most" -n 1 sh -c 'quorate lock reboot --permits "$0" -- "$1" "$2" || exit 255' "$most" "$reboot"
