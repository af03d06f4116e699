using System.Net;
using Quorate.Server.Cluster.Nodes;

namespace Quorate.Gateway.Tests.Cluster;

public sealed class ApplyStallTests
{
    [Fact]
    public void Mirror_IsStalled_OnlyWhileItWaitsForOneCommittedEntry()
    {
        var stall = new ApplyStall();

        Assert.False(Observe(applied: 1, committed: 1, second: 0));
        Assert.False(Observe(applied: 1, committed: 2, second: 60));
        Assert.False(Observe(applied: 2, committed: 9, second: 64));
        Assert.False(Observe(applied: 2, committed: 9, second: 68));
        Assert.True(Observe(applied: 2, committed: 9, second: 69));
        Assert.False(Observe(applied: 2, committed: null, second: 70));

        bool Observe(long applied, long? committed, int second) =>
            stall.Observe(applied, committed, TimeSpan.FromSeconds(second));
    }

    [Fact]
    public void Load_IsStalled_AfterItsLimitWithALeader_UntilItAdvances()
    {
        var stall = new LoadStall();
        var second = 0;

        Assert.DoesNotContain(true, Observe(seconds: 100, progress: 0, hasLeader: false));
        Assert.DoesNotContain(true, Observe(seconds: 20, progress: 0, hasLeader: true));
        Assert.DoesNotContain(true, Observe(seconds: 5, progress: 0, hasLeader: false));
        Assert.Equal(9, Observe(seconds: 10, progress: 0, hasLeader: true).IndexOf(true));
        Assert.DoesNotContain(false, Observe(seconds: 5, progress: 0, hasLeader: false));
        Assert.DoesNotContain(true, Observe(seconds: 20, progress: 1, hasLeader: true));
        Assert.DoesNotContain(true, Observe(seconds: 100, progress: null, hasLeader: true));

        List<bool> Observe(int seconds, long? progress, bool hasLeader) =>
        [
            .. Enumerable.Range(0, seconds)
                .Select(_ => stall.Observe(progress, hasLeader, TimeSpan.FromSeconds(++second))),
        ];
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Cluster_WhoseStateIsLocked_IsNotShownAsHealthy(bool isMirror)
    {
        await using var gateway = await ClusterFixture.StartAsync("--nodes=1");
        using var release = new ManualResetEventSlim();
        var holder = new Thread(Hold);
        holder.Start();
        try
        {
            await Eventually.HoldsAsync(
                async () => !(await gateway.Api.GetAsync(Routes.Cluster))["hasQuorum"].GetBoolean());

            var status = (await gateway.Api.GetAsync(Routes.Cluster)).Ok();
            Assert.True(status["isStalled"].GetBoolean());
            Assert.Equal(0, status["healthyVoters"].GetInt32());
            Assert.Equal(NodeConditions.Behind, status["nodes"][0].GetProperty("condition").GetString());
            var problem = (await gateway.Api.GetAsync(Routes.Problems)).Ok()["items"][0];
            Assert.Equal(NodeCauses.NotApplying, problem.GetProperty("cause").GetString());
            (await gateway.Api.GetAsync(Routes.Ready)).Ok(HttpStatusCode.ServiceUnavailable);
        }
        finally
        {
            release.Set();
            holder.Join();
        }

        await Eventually.HoldsAsync(async () => (await gateway.Api.GetAsync(Routes.Cluster))["hasQuorum"].GetBoolean());

        void Hold()
        {
            if (isMirror)
            {
                gateway.Cluster.Peek(_ => release.Wait(Timeout.Infinite));
            }
            else
            {
                gateway.Nodes[0].Host!.ReadState(_ => release.Wait(Timeout.Infinite));
            }
        }
    }
}
