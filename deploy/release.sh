#!/usr/bin/env bash
# Makes the packages, and `quorate` as one file for each platform, in artifacts/release.
#
#   deploy/release.sh [PLATFORM...]
set -euo pipefail
cd "$(dirname "$0")/.."
[ $# -gt 0 ] || set -- linux-x64 linux-arm64 osx-arm64 osx-x64 win-x64
rm -rf artifacts/release

dotnet pack -v quiet -o artifacts/release
for platform; do
  case $platform in win-*) ending=.exe ;; *) ending= ;; esac
  dotnet publish src/Cli -v quiet -r "$platform" -o "artifacts/publish/$platform"
  cp "artifacts/publish/$platform/quorate$ending" "artifacts/release/quorate-$platform$ending"
done
cd artifacts/release && openssl dgst -sha256 -r -- * | tee ../SHA256SUMS && mv ../SHA256SUMS .
