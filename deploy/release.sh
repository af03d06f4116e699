#!/usr/bin/env bash
# Makes the packages, `quorate` as one file for each platform, and the notices of its libraries, in artifacts/release.
# On Linux with clang or gcc, the file for this machine's platform runs client commands as native code.
#
#   deploy/release.sh [PLATFORM...]
set -euo pipefail
cd "$(dirname "$0")/.."
[ $# -gt 0 ] || set -- linux-x64 linux-arm64 osx-arm64 osx-x64 win-x64
rm -rf artifacts/release

# Adds the commit and links to the sources.
export ContinuousIntegrationBuild=true

# The tool has one package for each platform, and a portable one for all others.
ToolPackageRuntimeIdentifiers="$(printf '%s;' "$@")any" dotnet pack -p:IsRidAgnostic=true -v quiet -o artifacts/release
for platform; do
  case $platform in win-*) ending=.exe ;; *) ending= ;; esac
  deploy/single-file.sh "$platform" "artifacts/release/quorate-$platform$ending"
done
cd artifacts/release && openssl dgst -sha256 -r -- * | tee ../SHA256SUMS && mv ../SHA256SUMS .
