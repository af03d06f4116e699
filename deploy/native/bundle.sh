#!/usr/bin/env bash
# Prints the released Linux file: the native client, the full program, and the trailer that FullProgram.cs reads.
#
#   deploy/native/bundle.sh NATIVE FULL >FILE
set -euo pipefail
cat "$1" "$2"
printf '%020d%s' "$(wc -c <"$2")" "$(openssl dgst -sha256 -r "$2" | cut -c1-64)"
