#!/bin/sh
# Sign in once on every machine, as the user who runs the job. The token needs write access to locks and keys under cron/:
#   quorate login https://quorate.example.org < token-file
# Put the same line into every crontab, and one machine runs the job:
#   0 3 * * * AT_LEAST=10m /usr/local/bin/cron.sh nightly-report ./report.sh
# AT_LEAST must be shorter than the job's interval. The default suits a job that runs every minute.
set -eu
PATH=$PATH:/usr/local/bin:$HOME/.dotnet/tools # Cron gives little more than /usr/bin.
name=$1 && shift

# The lock stops a machine that starts up to AT_LEAST late. The key stops one whose clock is further behind. It names the run: PERIOD, or the current minute.
[ -n "${PERIOD:-}" ] || AT_LEAST=${AT_LEAST:-30s}
if [ "${QUORATE_LOCK:-}" != "cron/$name" ]; then
  quorate lock "cron/$name" --try --at-least "${AT_LEAST:-0}" -- "$0" "$name" "$@" || { code=$?; [ $code -eq 75 ] || exit $code; }
elif quorate kv put "cron/$name/${PERIOD:-$(date -u +%FT%H:%M)}" --string "$(uname -n)" --if-revision 0 --ttl 1h >/dev/null; then
  exec "$@"
else
  [ $? -eq 65 ]
fi
