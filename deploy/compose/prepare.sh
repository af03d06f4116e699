#!/bin/sh
# Makes what the services keep secret, a directory for each. Authority and passwords are made once; certificates are renewed with every run.
#   prepare.sh DIRECTORY QUORATE_NODE POSTGRES_HOST:PORT
set -eu
umask 077
"$2" certs --out "$1" --nodes n1,n2,n3 --gateways gateway,localhost
cd "$1"
mkdir -p postgres
for file in secret postgres/password; do
  [ -s $file ] || od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >$file
done
for service in n1 n2 n3 gateway; do
  cp secret $service/secret
done
echo "Host=$3;Username=quorate;Password=$(cat postgres/password);Database=postgres;GSS Encryption Mode=Disable" >gateway/archive
cat localhost/tls.crt localhost/tls.key >localhost/tls.pem
