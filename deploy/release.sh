#!/usr/bin/env bash
# Makes the packages, and `quorate` as one file for each platform, in artifacts/release.
# On Linux with clang or gcc, the file for this machine's platform runs client commands as native code.
#
#   deploy/release.sh [PLATFORM...]
set -euo pipefail
cd "$(dirname "$0")/.."
[ $# -gt 0 ] || set -- linux-x64 linux-arm64 osx-arm64 osx-x64 win-x64
rm -rf artifacts/release

native=$(dotnet msbuild src/Cli -getProperty:NETCoreSdkPortableRuntimeIdentifier)
[[ $native = linux-* ]] && { command -v clang || command -v gcc; } >/dev/null || native=

dotnet pack -v quiet -o artifacts/release -p:PrecompiledPlatforms="$*"
for platform; do
  case $platform in win-*) ending=.exe ;; *) ending= ;; esac
  dotnet publish src/Cli -v quiet -r "$platform" -o "artifacts/publish/$platform"
  cp "artifacts/publish/$platform/quorate$ending" "artifacts/release/quorate-$platform$ending"
  if [ "$platform" = "$native" ]; then
    dotnet publish deploy/native -v quiet -r "$platform" -o "artifacts/native/$platform"
    deploy/native/bundle.sh "artifacts/native/$platform/quorate" "artifacts/publish/$platform/quorate" >"artifacts/release/quorate-$platform"
  elif [[ $platform = linux-* ]]; then
    echo "quorate-$platform starts more slowly than it could: native code needs a $platform machine with clang or gcc." >&2
  fi
done
cd artifacts/release && openssl dgst -sha256 -r -- * | tee ../SHA256SUMS && mv ../SHA256SUMS .
