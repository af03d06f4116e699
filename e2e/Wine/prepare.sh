#!/usr/bin/env bash
# Prepares the portable build of src/Cli for Microsoft's Windows runtime under Wine. Nothing is compiled again.
#   e2e/Wine/prepare.sh BUILD_OUTPUT NEW_FOLDER
# After `source NEW_FOLDER/env`, a program runs as `wine64 "$PROGRAMS/quorate.exe"`.
set -euo pipefail
mkdir -p "$2/packs"
cp -r "$1" "$2/programs"
cd "$2"

version=$(dotnet --list-runtimes | awk '/^Microsoft.NETCore.App 10\./ { found = $2 } END { print found }')
cat >packs/packs.csproj <<PROJECT
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><TargetFramework>net10.0</TargetFramework></PropertyGroup>
  <ItemGroup>
    <PackageDownload Include="Microsoft.NETCore.App.Runtime.win-x64" Version="[$version]" />
    <PackageDownload Include="Microsoft.AspNetCore.App.Runtime.win-x64" Version="[$version]" />
    <PackageDownload Include="Microsoft.NETCore.App.Host.win-x64" Version="[$version]" />
  </ItemGroup>
</Project>
PROJECT
dotnet restore packs -v quiet
packages=$(dotnet msbuild packs -getProperty:NuGetPackageRoot)

for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
  mkdir -p "dotnet/shared/$framework/$version"
  find "$packages/${framework,,}.runtime.win-x64/$version/runtimes" -type f \
    -exec cp -t "dotnet/shared/$framework/$version" {} +
done
mkdir -p "dotnet/host/fxr/$version"
cp "dotnet/shared/Microsoft.NETCore.App/$version/hostfxr.dll" "dotnet/host/fxr/$version"

# The packs have no dotnet.exe. As the SDK does, this puts each assembly's name in place of a launcher's placeholder.
launcher=$packages/microsoft.netcore.app.host.win-x64/$version/runtimes/win-x64/native/apphost.exe
placeholder=$(printf foobar | sha256sum | cut -c1-64)
offset=$(grep -aboF "$placeholder" "$launcher" | cut -d: -f1)
for program in quorate quorate-node Quorate.Gateway; do
  cp "$launcher" "programs/$program.exe"
  printf '%s\0' "$program.dll" | dd of="programs/$program.exe" bs=1 seek="$offset" conv=notrunc status=none
done

cat >./env <<VARIABLES
export PROGRAMS='$PWD/programs' WINEPREFIX='$PWD/prefix' DOTNET_ROOT='Z:$PWD/dotnet' PATH=\$PATH:/usr/lib/wine
export WINEDEBUG=-all WINEDLLOVERRIDES=mshtml,winedbg.exe= LC_ALL=C.UTF-8
# Otherwise the runtime crashes under Wine 8 when it frees the code of a reflection call, also without Quorate.
export DOTNET_EnableWriteXorExecute=0
unset DOTNET_ROOT_X64 DOTNET_STARTUP_HOOKS
VARIABLES
# shellcheck disable=SC1091 # Written above.
source ./env
# Without these overrides, Wine offers to download Mono and Gecko.
WINEDLLOVERRIDES=mscoree,mshtml='' wine64 wineboot -i
