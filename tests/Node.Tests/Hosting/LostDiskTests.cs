using Quorate.Core.Raft;
using Quorate.Node.Storage;
using Quorate.Node.Tests.Access;

namespace Quorate.Node.Tests.Hosting;

/// <summary>An empty data directory proves nothing: neither that there is no cluster, nor that its node never promised anything.</summary>
public sealed class LostDiskTests : IDisposable
{
    private readonly TestCluster _cluster = new();

    private QuorateNode N1 => _cluster.Nodes[0];

    private QuorateNode N2 => _cluster.Nodes[1];

    private QuorateNode N3 => _cluster.Nodes[2];

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Start_DiskLostWhileAnotherWasAway_ElectsNobodyWithoutTheWrite()
    {
        _cluster.AwaitLeader();
        N3.Stop();
        await using (var client = _cluster.Client())
        {
            await client.PutAsync("k", "acknowledged by n1 and n2");
        }

        N1.Stop();
        N3.Start();
        _cluster.ReplaceDisk(N2);

        // The two are a majority by name. Long enough for several elections.
        Eventually.True(() => _cluster.Logger.Lines.Any(line => line.Text.Contains("n3 to elect a leader", StringComparison.Ordinal)),
            "n2 has found the cluster, and says what it waits for");
        Assert.False(SpinWait.SpinUntil(() => N2.Host is not null || N3.Host!.Status.Role == RaftRole.Leader, TimeSpan.FromSeconds(3)));

        N1.Start();
        await using var reader = _cluster.Client();
        Assert.Equal("acknowledged by n1 and n2", await reader.GetAsync("k"));
        Eventually.True(() => VotesAnew(N2), "n2 votes again, as somebody else");
        N1.Stop();
        Assert.Equal("acknowledged by n1 and n2", await reader.GetAsync("k"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Start_FormerDiskReturns_IsRefusedForGood()
    {
        _cluster.AwaitLeader();
        var kept = _cluster.DataOf(N2) + "-kept";
        N2.Stop();
        Directory.Move(_cluster.DataOf(N2), kept);
        N2.Start();
        Eventually.True(() => VotesAnew(N2), "the new disk has taken the place of the old one");
        N2.Stop();
        Directory.Delete(_cluster.DataOf(N2), recursive: true);
        Directory.Move(kept, _cluster.DataOf(N2));
        string? reason = null;
        N2.Failed += failure => reason = failure;

        N2.Start();

        Eventually.True(() => reason is not null, "n2 gives up");
        Assert.Contains("with another data directory", reason);
        await using var client = _cluster.Client();
        await client.PutAsync("k", "goes on");
    }

    [Fact]
    public void Start_CopyThatRanOn_OriginalIsRefused() => StartOldCopy(() => { });

    [Fact]
    [Trait("Category", "Slow")]
    public void Start_CopyThatRanOn_OriginalIsRefusedAlsoWhileNobodyLeads() => StartOldCopy(() =>
    {
        N1.Stop();
        Eventually.True(() => N3.Host!.Status.Leader.IsNone, "n3 hears nobody");
    });

    private void StartOldCopy(Action before)
    {
        _cluster.AwaitLeader();
        N2.Stop();
        var original = _cluster.DataOf(N2) + "-original";
        TempDirectory.Copy(_cluster.DataOf(N2), original);
        N2.Start();
        Eventually.True(() => N1.Host!.Wanted.Concat(N3.Host!.Wanted).Count(node => node.Id == "n2" && node.Run.Count == 2) == 2, "the second start is known");
        N2.Stop();
        Directory.Delete(_cluster.DataOf(N2), recursive: true);
        Directory.Move(original, _cluster.DataOf(N2));
        string? reason = null;
        N2.Failed += failure => reason = failure;
        before();

        N2.Start();

        Eventually.True(() => reason is not null, "n2 gives up");
        Assert.Contains("outdated copy", reason);
    }

    [Fact]
    public void Start_LogDeleted_IsRefused()
    {
        _cluster.AwaitLeader();
        N2.Stop();
        Directory.Delete(Path.Combine(_cluster.DataOf(N2), "log"), recursive: true);

        var refused = Assert.Throws<StorageException>(N2.Start);

        Assert.Contains("the log is missing", refused.Message);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Start_AllDisksLost_FoundsAnew()
    {
        _cluster.AwaitLeader();
        foreach (var node in _cluster.Nodes)
        {
            node.Stop();
            Directory.Delete(_cluster.DataOf(node), recursive: true);
        }

        foreach (var node in _cluster.Nodes)
        {
            node.Start();
        }

        await using var client = _cluster.Client();
        await client.PutAsync("k", "new");
    }

    public void Dispose() => _cluster.Dispose();

    private bool VotesAnew(QuorateNode node) => _cluster.Nodes.Any(other =>
        other.Host is { Status.Role: RaftRole.Leader } leader
        && leader.Membership is { IsJoint: false } membership
        && membership.Voters.Count == 3
        && membership.Voters.Any(voter => voter.Name == node.Id && voter != node.Id));
}
