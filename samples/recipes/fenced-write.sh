#!/bin/sh
# A whole machine can stand still, and write when its lock is long gone. The database then refuses its token.
#   psql -f src/Client/Quorate.Client.PostgreSql/fence.sql
#   quorate lock prices -- fenced-write.sh "update prices set cents = 120"
set -eu
psql --quiet --set ON_ERROR_STOP=1 --set lock="$QUORATE_LOCK" --set token="$QUORATE_FENCING_TOKEN" <<SQL
begin;
select quorate_check_fence(:'lock', :token);
$1;
commit;
SQL
