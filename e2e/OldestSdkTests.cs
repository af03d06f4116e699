using System.Text.Json;

namespace Quorate.EndToEnd;

/// <summary>The README's first command with the SDK that global.json names, in a copy of the sources whose path has a space.</summary>
[Trait("Category", "Extended")]
public sealed class OldestSdkTests
{
    private static readonly string Version =
        JsonElement.Parse(File.ReadAllText(Paths.Repository + "global.json")).GetProperty("sdk").GetProperty("version").GetString()!;

    private static readonly string Root = Path.Combine(Paths.Cache, $"dotnet-{Version}", "lib", "dotnet");

    [OldestSdkFact]
    public async Task FirstCommand_buildsWithoutAWarning_andServesTheConsole()
    {
        var command = Terminal.Blocks("README.md", "")[0].Split('#')[0];
        var output = await Terminal.RunAsync(gateway: null, script: $$"""
            mkdir 'a clone'; cd 'a clone'
            (cd '{{Paths.Repository}}'; tar cf - --exclude bin --exclude obj src deploy docs *.props global.json LICENSE README.md .editorconfig) | tar xf -

            # The test runner's variables point to its own SDK.
            unset CI QUORATE_HOME ${!MSBuild*} ${!MSBUILD*} ${!DOTNET_ROOT*} DOTNET_HOST_PATH
            export DOTNET_ROOT='{{Root}}' PATH='{{Root}}':$PATH
            dotnet --version

            url=http://127.0.0.1:{{FreePort.Next()}}

            # A compiler server of its own, which ends with the process group.
            set -m
            SharedCompilationId=quorate-$$ {{command}} -- --demo --urls $url > log 2>&1 &
            trap "cat log; kill -9 -- -$!; wait" EXIT
            until grep -qs admin-token log && [ -s data/curlrc ]; do kill -0 $!; sleep 0.2; done

            curl -sSf --retry 5 -K data/curlrc $url/api/v1/locks/first/acquire --json '{"owner": "newcomer", "ttlMs": 600000}'
            curl -sSf --retry 5 -c cookies $url{{Routes.SignIn}} -d token=$(cat data/admin-token)
            curl -sSf --retry 5 -b cookies $url/locks | grep -o 'data-testid="frame"'
            for file in _framework/blazor.web.js _content/MudBlazor/MudBlazor.min.css; do [ $(curl -sSf $url/$file | wc -c) -gt 1000 ]; done
            """);

        Assert.Matches($"^{Version} .*fencingToken.*data-testid=\"frame\"", output);
        Assert.DoesNotMatch(@": warning (?!NU19)\w+", output);
    }

    private sealed class OldestSdkFactAttribute : FactAttribute
    {
        public OldestSdkFactAttribute() =>
            Skip = File.Exists(Path.Combine(Root, "dotnet"))
                ? null
                : $"SDK {Version} is not installed; with micromamba on PATH, ./test.sh --extended installs it";
    }
}
