#!/bin/sh
# Put the same line into the crontab of every machine; one of them does the job:
#   0 3 * * * /usr/local/bin/cron.sh nightly-report ./report.sh
set -eu
PATH=$PATH:/usr/local/bin:$HOME/.dotnet/tools # Cron gives little more than /usr/bin.
name=$1 && shift

# The lock keeps runs apart. The key keeps a machine whose clock is late from repeating a short job that is over.
if [ "${QUORATE_LOCK:-}" != "cron/$name" ]; then
  quorate lock "cron/$name" --try -- "$0" "$name" "$@" || { code=$?; [ $code -eq 75 ] || exit $code; }
elif quorate kv put "cron/$name/${PERIOD:-$(date -u +%FT%H:%M)}" --string "$(uname -n)" --if-revision 0 --ttl 1h >/dev/null; then
  exec "$@"
else
  [ $? -eq 65 ]
fi
