using System.Text.Json;
using Quorate.Client;
using Quorate.Dashboard.Model;

namespace Quorate.Gateway.Tests.FaultInjection;

/// <summary>What a dialog predicts about the quorum is compared with a real write after its action.</summary>
[Trait("Category", "Slow")]
public sealed class QuorumPredictionTests : IAsyncLifetime
{
    private static readonly JsonElement One = JsonElement.Parse("1");

    /// <summary>It spans several elections.</summary>
    private static readonly TimeSpan FailedWrite = TimeSpan.FromSeconds(2);

    private readonly HttpClient _http = new();
    private ClusterFixture? _cluster;

    private QuorateClient Client => field ??= new QuorateClient(_http);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _http.Dispose();
        if (_cluster is not null)
        {
            await _cluster.DisposeAsync();
        }
    }

    [Theory]
    [InlineData(3, "isolate n1, stop n2, heal n1")]
    [InlineData(3, "isolate n1, stop n2, isolate n3, heal n1, start n2, heal n3")]
    [InlineData(3, "stop n1, stop n2, stop n3, start n1, isolate n1, start n2, stop n1, start n1")]
    [InlineData(5, "isolate n1, isolate n2, stop n3, stop n1, heal n2, start n1")]
    [InlineData(2, "isolate n1, heal n1")]
    [InlineData(1, "isolate n1, heal n1, stop n1, start n1")]
    public async Task Fault_HasThePredictedEffect(int nodes, string steps)
    {
        await StartAsync(nodes);
        foreach (var step in steps.Split(", "))
        {
            var action = step.Split(' ')[0];
            var id = step.Split(' ')[1];
            var before = await SettledAsync();
            var node = before.Nodes.Single(each => each.Id == id);
            Assert.True(NodeActions.Applies(node, action), step);
            var predicted = QuorumPreflight.Of(before, node, action);
            Assert.False(predicted.IsUnproven, step);

            await Client.ActOnNodeAsync(id, action);

            await AssertWritesAsync(predicted.WritesGoOn, step);
            var after = await SettledAsync();
            Assert.Equal(
                (step, predicted.HealthyAfter, predicted.Survives),
                (step, VoterGroups.Counting(after).Count, after.FaultTolerance));
        }
    }

    [Theory]
    [InlineData(FaultActions.Stop)]
    [InlineData(FaultActions.Isolate)]
    public async Task Removal_HasThePredictedEffect(string fault)
    {
        await StartAsync(3);
        await Client.ActOnNodeAsync("n3", fault);
        await SettledAsync();

        // Without n2, the majority would need n3. The gateway rejects what its preview calls unsafe.
        Assert.True((await Client.RemoveMemberAsync("n2", dryRun: true)).After.FaultTolerance < 0);
        await Assert.ThrowsAsync<QuorateException>(() => Client.RemoveMemberAsync("n2"));
        await AssertWritesAsync(true, "remove n2");

        Assert.Equal(0, (await Client.RemoveMemberAsync("n3", dryRun: true)).After.FaultTolerance);
        await Client.RemoveMemberAsync("n3");
        await AssertWritesAsync(true, "remove n3");
        await Client.ActOnNodeAsync("n2", FaultActions.Stop);
        await AssertWritesAsync(false, "stop n2");
    }

    [Fact]
    public async Task Transfer_HasThePredictedEffect()
    {
        await StartAsync(3);
        await Client.ActOnNodeAsync("n3", FaultActions.Stop);
        var topology = await SettledAsync();
        Assert.Null(QuorumOutlook.Successor(topology, "n3"));
        await Assert.ThrowsAsync<QuorateException>(() => Client.TransferLeadershipAsync("n3"));
        await AssertWritesAsync(true, "transfer to n3");

        var successor = QuorumOutlook.Successor(await SettledAsync(), target: null)!.Id;

        Assert.Equal(successor, (await Client.TransferLeadershipAsync(successor)).Leader);
        await AssertWritesAsync(true, "transfer");
    }

    private async Task StartAsync(int nodes)
    {
        _cluster = await ClusterFixture.StartAsync(
            $"--Cluster:Embedded:Nodes={nodes}", "--Cluster:ElectionTimeoutMs=500-1000");
        _http.BaseAddress = _cluster.Address;
        await SettledAsync();
    }

    private async Task AssertWritesAsync(bool succeed, string step)
    {
        using var limit = new CancellationTokenSource(succeed ? Eventually.Deadline : FailedWrite);
        Exception? error;
        do
        {
            error = await Record.ExceptionAsync(() => Client.PutKeyAsync("probe", One, cancellation: limit.Token));
        }
        while (error is QuorateException && !limit.IsCancellationRequested);

        Assert.True(succeed == (error is null), $"After '{step}', the write ended with: {error?.Message ?? "success"}");
    }

    /// <summary>Waits until the topology shows the faults that the nodes really have.</summary>
    private async Task<Topology> SettledAsync()
    {
        var nodes = _cluster!.Nodes;
        var running = nodes.Where(node => node.IsRunning).Select(node => node.Id.Value).ToHashSet();
        var connected = nodes.Where(node => node.IsRunning && (!node.IsIsolated || nodes.Count == 1))
            .Select(node => node.Id.Value).ToHashSet();
        var hasQuorum = connected.Count > nodes.Count / 2;
        Topology topology = null!;
        await Eventually.HoldsAsync(async () =>
        {
            topology = await Client.GetClusterAsync();
            return topology.HasQuorum == hasQuorum
                && topology.UnreachableLeader is null
                && topology.Links.All(link => link.State != LinkStates.Unmeasured)
                && topology.Nodes.All(IsCurrent)
                && topology.Links.All(link =>
                    link.IsBroken != (connected.Contains(link.From) && connected.Contains(link.To)));
        });
        return topology;

        bool IsCurrent(NodeView node) =>
            (node.IsStopped || !node.IsSilent)
            && running.Contains(node.Id) != node.IsStopped
            && node.IsIsolated == nodes.Single(each => each.Id.Value == node.Id).IsIsolated
            && (!hasQuorum || node.CanTakeOver == connected.Contains(node.Id));
    }
}
