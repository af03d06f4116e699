using Quorate.Client;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>At log format 11, an election does not exclude the lock through which a program of 0.9.0 leads.</summary>
public sealed class HeldFormatLeaderTests
{
    [Fact]
    public async Task Elector_WithTheDefaultPrimitive_DoesNotLead_ButOneThatChoseTheElectionDoes()
    {
        await using var gateway = await FirstReleaseGateway.StartAsync("--Cluster:Format=11");
        await Eventually.HoldsAsync(() => gateway.Cluster.Peek(state => state.Formats.Version) == 11);
        await using var backend = ClusterSyncBackend.Connect($"{gateway.Address};token={gateway.Token}");
        var refusal = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var usual = new LeaderElector(backend, "billing", new() { OnError = e => refusal.TrySetResult(e) });
        await using var chosen = new LeaderElector(backend, "billing", new() { Primitive = LeaderPrimitive.Election });

        usual.Start();
        var error = await refusal.Task.WaitAsync(Eventually.Deadline);
        chosen.Start();

        Assert.Equal(ErrorCodes.ClusterUpgrading, Assert.IsType<QuorateException>(error).Code);
        Assert.Contains("choose a LeaderPrimitive", error.Message);
        await chosen.WaitAsync().WaitAsync(Eventually.Deadline);
        Assert.False(usual.IsLeader);
    }
}
