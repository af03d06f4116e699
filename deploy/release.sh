#!/usr/bin/env bash
# Makes the packages, `quorate` as one file for each platform, and the notices of its libraries, in artifacts/release.
# Each Linux platform also gets the native `quorate-node`, which needs gcc for that architecture.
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
  if [[ $platform = linux-* ]]; then
    dotnet publish src/Cluster/Node -p:IsRidAgnostic=true -v quiet -r "$platform" -o artifacts/release/node
    mv artifacts/release/node/quorate-node "artifacts/release/quorate-node-$platform"
    mv artifacts/release/node/THIRD-PARTY-NOTICES.txt artifacts/release/quorate-node.THIRD-PARTY-NOTICES.txt
    rmdir artifacts/release/node
  fi
done
cd artifacts/release && openssl dgst -sha256 -r -- * | tee ../SHA256SUMS && mv ../SHA256SUMS .
