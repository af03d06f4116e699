namespace Quorate.EndToEnd;

/// <summary>The released Linux file: native client commands, with the server appended.</summary>
[Trait("Category", "Extended")]
public sealed class NativeCommandLineTests
{
    [ServerFact("gcc")]
    public async Task ReleasedFile_startsACluster_andRunsTheManual_withoutDotNet()
    {
        var output = await Terminal.RunAsync(gateway: null, script: $"""
            mkdir released
            '{Paths.Repository}deploy/single-file.sh' linux-{Paths.Architecture} released/quorate >&2
            for work in Microsoft.NETCore.App.Runtime librdkafka.redist AWSSDK.S3; do grep -q "^$work [0-9]" released/THIRD-PARTY-NOTICES.txt; done
            export PATH=$PWD/released:$PATH DOTNET_ROOT=$PWD/released QUORATE_URL=http://127.0.0.1:{FreePort.Next()}
            export DOTNET_BUNDLE_EXTRACT_BASE_DIR=$PWD/server
            quorate dev --urls $QUORATE_URL {string.Join(' ', Gateway.WithDefaults([]))} > banner & server=$!
            until grep -qs admin-token banner && [ -s dev/curlrc ]; do kill -0 $server; sleep 0.1; done
            export QUORATE_TOKEN=$(cat dev/admin-token)
            await sh -c 'quorate status | grep "3 of 3 voters"'
            [ $(curl -sSf $QUORATE_URL/_framework/blazor.web.js | wc -c) -gt 1000 ]
            [ -z "$(find server -name '*.dylib')" ]

            # A native command unpacks nothing.
            DOTNET_BUNDLE_EXTRACT_BASE_DIR=$PWD/client quorate lock native -- quorate kv put native 1 -o json
            printf 'views:\n  native:\n    prefixes: [native]\n' > config.yaml
            (export DOTNET_BUNDLE_EXTRACT_BASE_DIR=$PWD/client
             quorate config apply config.yaml; quorate config export | quorate config diff - -o json) >&2
            [ ! -e client ]

            ({string.Concat(Terminal.Blocks("docs/guides/cli.md"))})
            kill $server; wait $server

            head -c -1 released/quorate > truncated; chmod +x truncated
            code ./truncated dev 2>&1
            """);

        Assert.Matches("""^\{"key":"native".*consistency +ok.* \{"limit":100} Deleted.*mail 1 mail 2 quorate-.*incomplete or corrupt.* 1$""", output);
    }
}
