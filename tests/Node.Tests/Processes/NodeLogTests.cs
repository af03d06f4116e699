using Quorate.Node.Tests.Access;

namespace Quorate.Node.Tests.Processes;

/// <summary>What an operator reads.</summary>
[Trait("Category", "Slow")]
[Trait("Program", "Node")]
public sealed class NodeLogTests
{
    private static readonly string[] Faults = [" warn: ", " fail: ", " crit: "];

    [Fact]
    public async Task Start_OfThreeNodesAndAClient_WarnsOfNothing()
    {
        using var cluster = new ProcessCluster();
        await using var client = cluster.Client();
        await client.PutAsync("k", "v");

        Assert.All(cluster.Ids, id => Assert.DoesNotContain(cluster[id].Output.Split('\n'), IsFault));
    }

    [Fact]
    public void Secret_ThatOthersDoNotHave_IsNamedOnceByEachSide()
    {
        using var data = new TempDirectory();
        var (first, second) = (FreePort.Next(), FreePort.Next());
        using var one = Start("n1", "the first secret", first);
        using var other = Start("n2", "the second secret", second);

        Eventually.True(() => Faulty(one).Any(IsAboutTheSecret) && Faulty(other).Any(IsAboutTheSecret), "both name it");
        foreach (var node in (NodeProcess[])[one, other])
        {
            Assert.Single(Faulty(node), line => line.Contains("Use the same secret", StringComparison.Ordinal));
            Assert.InRange(Faulty(node).Count(), 1, 2);
        }

        NodeProcess Start(string id, string secret, int port) => NodeProcess.Start(
            new Dictionary<string, string?> { ["QUORATE_SECRET"] = secret },
            "--id", id, "--listen", $"127.0.0.1:{port}", "--peers", $"n1=127.0.0.1:{first},n2=127.0.0.1:{second}", "--data", data.Sub(id));
    }

    private static IEnumerable<string> Faulty(NodeProcess node) => node.Output.Split('\n').Where(IsFault);

    private static bool IsFault(string line) => Faults.Any(fault => line.Contains(fault, StringComparison.Ordinal));

    private static bool IsAboutTheSecret(string line) => line.Contains("Use the same secret", StringComparison.Ordinal);
}
