#!/usr/bin/env bash
# Builds the released `quorate` for one platform: a single file that needs no .NET. THIRD-PARTY-NOTICES.txt is written beside it.
# On Linux with clang or gcc, the file for this machine's platform runs client commands as native code.
#
#   deploy/single-file.sh PLATFORM FILE
set -euo pipefail
[ $# -eq 2 ] || { sed -n '2,5s/^# *//p' "$0" >&2 && exit 64; }
platform=$1 file=$2 deploy=$(dirname "$0") work=$(mktemp -d)
trap 'rm -r "$work"' EXIT

native=$(dotnet msbuild "$deploy/native" -getProperty:NETCoreSdkPortableRuntimeIdentifier)
[[ $native = linux-* ]] && { command -v clang || command -v gcc; } >/dev/null || native=

full=$work/full/quorate
[[ $platform != win-* ]] || full+=.exe
# Only client commands are precompiled, and the native program takes those over.
[ "$platform" != "$native" ] || export Precompile=false
# IsRidAgnostic compiles the referenced projects once for all platforms.
dotnet publish "$deploy/../src/Cli" -p:IsRidAgnostic=true -v quiet -r "$platform" -o "$work/full"
cp "$full" "$file"
cp "$work/full/THIRD-PARTY-NOTICES.txt" "$(dirname "$file")"
if [ "$platform" = "$native" ]; then
  dotnet publish "$deploy/native" -v quiet -r "$platform" -o "$work/native"
  # The native client, the full program, and the trailer that native/FullProgram.cs reads.
  cat "$work/native/quorate" "$full" >"$file"
  printf '%020d%s' "$(wc -c <"$full")" "$(openssl dgst -sha256 -r "$full" | cut -c1-64)" >>"$file"
elif [[ $platform = linux-* ]]; then
  echo "$file starts more slowly than it could: native code needs a $platform machine with clang or gcc." >&2
fi
