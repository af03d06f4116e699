using System.Text.RegularExpressions;

namespace Quorate.EndToEnd.Deployment;

public sealed class SystemdTests
{
    private static readonly string Folder = Path.Combine(Paths.Repository, "deploy/systemd");

    [ServerFact("systemd-analyze")]
    public async Task Units_areUnderstoodWithoutAWarning()
    {
        // It wants the programs to be there.
        using var units = new TempDirectory();
        foreach (var unit in Directory.GetFiles(Folder, "quorate-*"))
        {
            File.WriteAllText(Path.Combine(units.Path, Path.GetFileName(unit)), Regex.Replace(File.ReadAllText(unit), @"/opt/quorate/\S+", "/bin/true"));
        }

        Assert.DoesNotContain("quorate-", await LocalServer.RunAsync("sh", "-c", "systemd-analyze verify \"$0\"/* 2>&1", units.Path));
    }

    /// <summary>With the certificates of docs/operations/deploy.md, on one machine.</summary>
    [TerminalFact]
    [Trait("Category", "Extended")]
    public async Task CommandsOfTheUnits_withTheirFiles_runAClusterAndBackItUp() => Assert.Matches(@"tls.crt: OK quorate-\w+\.tar$", await Terminal.RunAsync(gateway: null, script: $$"""
        mkdir artifacts; ln -s '{{Path.GetDirectoryName(Paths.GatewayAssembly)}}' artifacts/quorate
        {{Regex.Replace(Terminal.Blocks("docs/operations/deploy.md").Single(block => block.Contains(" certs ")), "dotnet publish.*", "").Replace("console.example.org", "localhost")}}
        openssl verify -x509_strict -CAfile artifacts/certs/{ca.crt,localhost/tls.crt}
        cp '{{Folder}}'/* .
        sed -i 's/,n2=.*//; s/console.example.org/localhost/; s/n1.example.org\|0\.0\.0\.0/127.0.0.1/; s/:7000$/:{{FreePort.Next()}}/; s/:7080$/:{{FreePort.Next()}}/; s/:8443$/:{{FreePort.Next()}}/' *.env
        sed -i "s|/opt/quorate/cli/||; s|/opt/|$PWD/artifacts/|; s|/etc/quorate|$PWD/artifacts/certs|g; s|/var/lib/quorate|$PWD|" *.env *.service
        unit() { set -au; . ./$1.env; eval "exec $(sed -z 's/\\\n//g' quorate-$1.service | sed -n 's/^ExecStart=//p')"; }
        unit node >&2 & unit gateway >&2 &
        await test -s gateway/admin-token
        sed -i "s/TOKEN=/&$(cat gateway/admin-token)/" backup.env
        (unit backup)
        """));
}
