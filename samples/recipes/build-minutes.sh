#!/bin/sh
# Runs a build on a team's budget: reserves 30 minutes, and charges the minutes that the build used. Without enough credit, the build does not start.
# If this machine dies, the reservation expires and the team pays nothing.
# It needs the ledger account "ci/used", and an account with credits for the team.
#   build-minutes.sh teams/web make test
set -eu
team=$1
shift
transfer=$(quorate ledger transfer "$team" ci/used 30 --pending --ttl 35m --memo build)
started=$(date +%s)
status=0
timeout 29m "$@" || status=$?
quorate ledger post "$transfer" $((($(date +%s) - started) / 60 + 1)) >/dev/null
exit "$status"
