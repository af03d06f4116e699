using Quorate.Core.Raft;
using Quorate.Node.Access;
using Quorate.Node.Hosting;

namespace Quorate.Gateway.Tests.Health;

/// <summary>When a mirror counts as replaying. The test supplies the leader's reports and entries itself.</summary>
public sealed class ReplayGateTests : IAsyncLifetime, IAsyncDisposable
{
    private ClusterClient _client = null!;

    private FakeLeader Leader => (FakeLeader)_client.Links[0];

    private ILinkEvents Events => _client;

    public Task InitializeAsync()
    {
        _client = new ClusterClient([new FakeLeader()], new ClusterClientOptions());
        return Task.CompletedTask;
    }

    public Task DisposeAsync() => _client.DisposeAsync().AsTask();

    ValueTask IAsyncDisposable.DisposeAsync() => _client.DisposeAsync();

    [Theory]
    [InlineData(10, false)]
    [InlineData(5000, true)]
    public void Reconnect_StartsAReplay_OnlyIfTheBacklogIsLong(int backlog, bool isReplay)
    {
        Connect(1);
        ApplyUpTo(1);

        Connect(1 + backlog);

        Assert.Equal((isReplay, isReplay, false), (_client.IsReplaying, ApplyUpTo(backlog), ApplyUpTo(1 + backlog)));
    }

    /// <summary>The link of a log backend or of a Byzantine member reports a leader only after it has applied the backlog.</summary>
    [Theory]
    [InlineData(10, false)]
    [InlineData(5000, true)]
    public void LongBacklog_ThatArrivesWithoutALeader_IsAReplay(int backlog, bool isReplay)
    {
        Connect(3000);
        ApplyUpTo(3000);
        Events.OnDown(Leader);

        Assert.Equal(isReplay, ApplyUpTo(3000 + backlog));
        Assert.Null(_client.ReplayTarget);
        Connect(3000 + backlog);
        Assert.False(_client.IsReplaying);
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(4000, true)]
    [InlineData(9000, false)]
    public void WritesDuringAReplay_ExtendIt_OnlyWhileTheMirrorGains(int written, bool isExtended)
    {
        Connect(10_000);
        Leader.LastIndex += written;

        Assert.Equal(isExtended, ApplyUpTo(10_000));
        Leader.LastIndex += written;
        Assert.False(ApplyUpTo(10_000 + written));
    }

    [Fact]
    public void Mirror_ThatLagsBehindItsLeader_DoesNotReplay()
    {
        Connect(1);
        ApplyUpTo(1);

        Leader.LastIndex = 50_000;
        Events.OnStatus(Leader, Leader.Status);

        Assert.False(ApplyUpTo(10_000));
    }

    private void Connect(long lastIndex)
    {
        Events.OnDown(Leader);
        Leader.LastIndex = lastIndex;
        Events.OnStatus(Leader, Leader.Status);
    }

    /// <returns>Whether the mirror is replaying afterwards.</returns>
    private bool ApplyUpTo(int index)
    {
        var first = (int)_client.AppliedIndex.Next.Value;
        Events.OnEntries(
            Leader, [.. Enumerable.Range(first, index + 1 - first).Select(each => new Entry(new(1), new(each), default, EntryKind.Clock, default))]);
        return _client.IsReplaying;
    }

    private sealed class FakeLeader : INodeLink
    {
        public long LastIndex { get; set; }

        public NodeId Id { get; } = new("n1");

        public string Address => "";

        public NodeStatus Status => new(
            Id, RaftRole.Leader, new(1), Id, Id, new(LastIndex), new(LastIndex), new(LastIndex), default, Membership.Of([Id]), TimeSpan.Zero, [], [],
            default, default, 0, 0, 0, HasRoom: true, Failure: null, Mark: null);

        public void Attach(ILinkEvents events)
        {
        }

        public void Flush(bool crowded = false)
        {
        }

        public void Propose(Term term, ReadOnlyMemory<byte> command, long number)
        {
        }

        public void ReadIndex(long number)
        {
        }

        public void Follow(LogIndex after)
        {
        }

        public void Unfollow()
        {
        }

        public Task<bool> TransferLeadershipAsync(NodeId target, CancellationToken cancel) => Task.FromResult(false);

        public Task CampaignAsync(CancellationToken cancel) => Task.CompletedTask;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
