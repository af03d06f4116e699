using System.Globalization;
using Xunit.Abstractions;

namespace Quorate.Tendermint.Tests.ClusterLinks;

[Trait("Category", "Slow")]
public sealed class LinkSimulationTests(ITestOutputHelper output)
{
    private const int MaxSeeds = 100;

    private static readonly int Seeds = int.Parse(Environment.GetEnvironmentVariable("LINK_SEEDS") ?? "20", CultureInfo.InvariantCulture);

    [Fact]
    public void HostileRelay_BreaksNoInvariant_AndExercisesEveryPath()
    {
        var totals = new SortedDictionary<string, long>(StringComparer.Ordinal);
        for (var seed = 1; seed <= Seeds; seed++)
        {
            using var world = new LinkWorld(seed);
            var failure = world.Run();
            Assert.True(failure is null, $"seed {seed}: {failure?.Message}");
            world.Counts.ToList().ForEach(each => totals[each.Key] = totals.GetValueOrDefault(each.Key) + each.Value);
        }

        output.WriteLine(string.Join('\n', totals.Select(each => $"{each.Value,10} {each.Key}")));
        string[] paths =
        [
            "changes of members", "hostile commands rejected", "messages delivered", "messages returned", "proofs rejected as InvalidProof",
            "proofs rejected as Untrusted", "proofs rejected as WrongLink", "proofs without news", "restarts", "transfers paid", "transfers refunded",
        ];
        Assert.All(paths, path => Assert.True(totals.GetValueOrDefault(path) > 0, path));
    }

    [Theory]
    [InlineData(LinkMutation.NumberAcceptedAgain, LinkInvariant.DeliveredOnceInOrder)]
    [InlineData(LinkMutation.SenderDecidesTimeout, LinkInvariant.NeverBoth)]
    [InlineData(LinkMutation.BlockedPacketSkipped, LinkInvariant.NeverLost)]
    [InlineData(LinkMutation.SignaturesNotChecked, LinkInvariant.OnlyAuthentic)]
    [InlineData(LinkMutation.AnyMembersTrusted, LinkInvariant.OnlyAuthentic)]
    [InlineData(LinkMutation.LinkNameNotChecked, LinkInvariant.OnlyAuthentic)]
    [InlineData(LinkMutation.EscrowSkipped, LinkInvariant.CreditIsConserved)]
    [InlineData(LinkMutation.CreditLimitIgnored, LinkInvariant.CreditIsLimited)]
    [InlineData(LinkMutation.ConflictIgnored, LinkInvariant.ConflictFreezes)]
    [InlineData(LinkMutation.HeadersLostInRestart, LinkInvariant.SameState)]
    [InlineData(LinkMutation.ChangesNotFollowed, LinkInvariant.Progress)]
    public void InjectedBug_IsDetected_OnASeedThatPassesWithoutIt(LinkMutation mutation, LinkInvariant expected)
    {
        var seed = Enumerable.Range(1, MaxSeeds).FirstOrDefault(each => LinkWorld.Run(each, mutation)?.Invariant == expected);

        output.WriteLine($"seed {seed}");
        Assert.NotEqual(0, seed);
        Assert.Null(LinkWorld.Run(seed));
    }
}
