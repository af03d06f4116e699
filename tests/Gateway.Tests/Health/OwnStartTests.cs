using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Gateway.Tests.Incidents;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Health;

/// <summary>The gateway's start notifies nobody, and a leader's failure sends one message.</summary>
public sealed class OwnStartTests
{
    private static readonly DateTimeOffset Start = new(2026, 3, 4, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(0, false, 40, true, false)]
    [InlineData(5, false, 4, true, false)]
    [InlineData(60, true, 20, true, false)]
    [InlineData(95, true, 4, false, false)]
    [InlineData(10, false, 4, false, false)]
    [InlineData(10, false, 12, true, true)]
    [InlineData(300, true, 12, true, true)]
    public void Pause_IsReported_OnlyAfterTheStart(int rounds, bool isLoading, int pause, bool delays, bool isReported)
    {
        var clock = new Clock();
        var watch = new StallWatch(clock) { MonotonicClock = clock };
        watch.NoteRound(isLoading);
        foreach (var seconds in Enumerable.Repeat(1, rounds).Append(pause))
        {
            clock.Seconds += seconds;
            watch.NoteRound(isLoading);
        }

        var facts = new GatewayFacts(TopologyOf(NodeConditions.Healthy, NodeConditions.Healthy)) { Stall = watch.Last };

        Assert.Equal(delays, watch.Last is not null);
        Assert.Equal(isReported, GatewayRules.Stalled(facts).Any());
    }

    [Theory]
    [InlineData(SystemFreshness.Down, false, false, 90)]
    [InlineData(SystemFreshness.Down, false, true, 90)]
    [InlineData(SystemFreshness.Denied, false, false, 30)]
    [InlineData(SystemFreshness.Down, true, false, 10)]
    public void System_ThatANewGatewayCannotRead_Fires(string freshness, bool wasRead, bool isReadByOthers, int after)
    {
        var none = new Dictionary<string, int>();
        DateTimeOffset? readAt = wasRead ? Start : null;
        var view = new SystemView("jobs", "redis", "", freshness, readAt, [new("INFO", "")], [], true, none, none, 0);
        var systems = new SystemFacts(new SystemPicture(view, Array.Empty<SystemRow>().ToLookup(_ => "")))
        {
            StartedAt = Start,
            ReadByOthers = isReadByOthers ? ["jobs"] : [],
        };
        var judge = new HealthJudge();
        judge.Judge(new(Start, systems));

        Assert.Empty(judge.Judge(new(Start.AddSeconds(after - 1), systems)).View.Items);
        Assert.Single(ProblemWords.Checked(judge.Judge(new(Start.AddSeconds(after), systems)).View.Items));
    }

    [Fact]
    public async Task SlowConnection_SendsNothing_AndAKilledLeaderOneMessage()
    {
        await using var round = new RoundHarness();
        var hasConnected = false;
        var source = new Source { Current = TopologyOf(NodeConditions.Down, NodeConditions.Down, hasConnected) };
        await round.StartAsync(() =>
        {
            var rules = new ClusterRules(round.Cluster.Cluster, source, round.Cluster.Service<GatewayId>());
            return StagedFaults.AreasOf(now => (ClusterFacts)rules.Read(now) with { BackedUpAt = null });
        });
        await PlayAsync(NodeConditions.Down, NodeConditions.Down, 15);
        await PlayAsync(NodeConditions.Down, NodeConditions.Healthy, 10);
        await PlayAsync(NodeConditions.Healthy, NodeConditions.Healthy, 10);
        Assert.Empty(round.Incidents);

        hasConnected = true;
        await PlayAsync(NodeConditions.Down, NodeConditions.Partitioned, 4);
        await PlayAsync(NodeConditions.Down, NodeConditions.Healthy, 4);
        Assert.Contains("One more failure can stop writes", Assert.Single(round.Chat));

        await round.RunAsync(40);
        Assert.Single(round.Chat);

        Task PlayAsync(string first, string others, int seconds)
        {
            source.Current = TopologyOf(first, others, hasConnected);
            return round.RunAsync(seconds);
        }
    }

    private static Topology TopologyOf(string first, string others, bool hasConnected = true)
    {
        var topology = StagedFaults.TopologyOf(Start, id => (id == "n1" ? first : others, false));
        return topology with { Nodes = [.. topology.Nodes.Select(Observed)] };

        NodeView Observed(NodeView node) => node.Condition switch
        {
            NodeConditions.Partitioned => node with { Condition = NodeConditions.NoQuorum },
            NodeConditions.Down => node with { IsStatusUnknown = !hasConnected },
            _ => node,
        };
    }

    private sealed class Source : ITopologySource
    {
        public required Topology Current { get; set; }

        public IReadOnlyList<NodeBelief> Beliefs() => [];
    }

    private sealed class Clock : TimeProvider
    {
        public int Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;

        public override DateTimeOffset GetUtcNow() => Start.AddSeconds(Seconds);
    }
}
