using System.Text.RegularExpressions;

namespace Quorate.EndToEnd;

[Trait("Category", "Extended")]
public sealed class ByzantineGuideTests
{
    private const string Mistakes = """
        echo "same key: $(quorate consortium init alpha | cmp - alpha.pub && echo yes)"
        echo "overwrite: $(code quorate genesis create alpha/member.key --name other --member "a:A:$(cat alpha.pub)")"
        echo "other cluster: $(code quorate verify order.json --genesis demo/genesis.json)"
        echo "swapped: $(code quorate verify genesis.json --genesis order.json)"
        sed 's/$/\r/' genesis.json | iconv -t UTF-16 >windows.json
        kill -9 $(cat *.pid)
        quorate verify --genesis windows.json -o json <order.json
        """;

    /// <summary>As printed, but for the ports.</summary>
    [TerminalFact]
    public async Task Guide_foundsACluster_changesItsMembers_andProvesAWriteOffline()
    {
        var (script, ports) = (string.Concat(Terminal.Blocks("docs/guides/byzantine.md")), new Dictionary<string, int>());
        script = Regex.Replace(script, @"\b(508|740)\d\b", port => $"{ports[port.Value] = ports.GetValueOrDefault(port.Value, FreePort.Next())}");

        var output = await Terminal.RunAsync(script + Mistakes, gateway: null);

        string[] expected =
        [
            """The receipt is valid.* member +m1 .*"key":"greeting".*"value":"hello".*"KvWritten""",
            """Genesis of the cluster 'trade'.*This gateway acts as delta.*releases/current.* 1\.4\.0 """,
            """The receipt is valid.* member +epsilon .*"value":\{"tons":40}.* of 5\) +member changes +1 """,
            """\{"tons":40} \d of 5 members are healthy.*This gateway acts as delta""",
            """same key: yes overwrite: 65 other cluster: 1 swapped: 64 \{"valid":true,"cluster":"trade".*"member":"epsilon""",
        ];
        Assert.All(expected, pattern => Assert.Matches(pattern, output));
    }
}
