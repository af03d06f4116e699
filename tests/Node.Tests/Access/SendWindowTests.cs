using Quorate.Core.Clocks;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Kv;
using Quorate.Node.Access;

namespace Quorate.Node.Tests.Access;

/// <summary>More large writes than the cluster commits within the timeout.</summary>
public sealed class SendWindowTests
{
    private const int Large = 1_000_000;
    private const int Window = 9;

    private readonly ScriptedLink _leader = new("n1");
    private long _index = 1;

    [Fact]
    public async Task LargeWrites_BeyondTheWindow_AreSentInOrder_AndSmallOnesPassThem()
    {
        await using var client = Connect(2 * Eventually.Deadline);
        var writes = Flood(client, 20);
        Assert.Equal(Window, _leader.Proposals.Count);

        _ = Write(client, 1);
        Assert.Equal(Window + 1, _leader.Proposals.Count);
        for (var proposal = 0; proposal <= writes.Count; proposal++)
        {
            Commit(proposal);
        }

        var revisions = (await Task.WhenAll(writes)).Select(result => Assert.IsType<CommandResult.KvWritten>(result).Revision).ToList();
        Assert.Equal(revisions.Order(), revisions);
        Assert.Equal(0, client.PendingWrites);
    }

    [Fact]
    public async Task HeldWrite_ThatIsCancelled_IsNeverSent()
    {
        await using var client = Connect(2 * Eventually.Deadline);
        using var cancel = new CancellationTokenSource();
        Flood(client, Window);
        var cancelled = Write(client, Large, cancel.Token);

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Commit(0);
        Assert.Equal(Window, _leader.Proposals.Count);

        Flood(client, 2);
        Assert.Equal(Window + 1, _leader.Proposals.Count);
    }

    [Theory]
    [InlineData(true, typeof(OverloadedException))]
    [InlineData(false, typeof(NoQuorumException))]
    [Trait("Category", "Slow")]
    public async Task HeldWrite_ThatTimesOut_IsOverload_OnlyIfTheClusterCommits(bool commits, Type error)
    {
        await using var client = Connect(TimeSpan.FromSeconds(3));
        var last = Flood(client, (2 * Window) + 1)[^1];

        // The writes that these commits release get new deadlines, so they fill the window until the last write expires.
        for (var proposal = 0; commits && proposal < Window; proposal++)
        {
            Commit(proposal);
        }

        await Assert.ThrowsAsync(error, () => last);
    }

    private static List<Task<CommandResult>> Flood(ClusterClient client, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => Write(client, Large))];

    private static Task<CommandResult> Write(ClusterClient client, int bytes, CancellationToken cancel = default) =>
        client.ExecuteAsync(new KvPut("key", null, null, new byte[bytes]), WriteOptions.None, cancel);

    private ClusterClient Connect(TimeSpan timeout)
    {
        var client = new ClusterClient([_leader], ScriptedLink.Options with { Timeout = timeout });
        _leader.Lead(term: 1);
        Deliver(EntryKind.TermStart, RaftDataCodec.Encode(new TermStart(_leader.Id, ElectionCause.Timeout, [], 0)));
        return client;
    }

    private void Commit(int proposal) => Deliver(EntryKind.Command, _leader.Proposals[proposal].Command);

    private void Deliver(EntryKind kind, ReadOnlyMemory<byte> data)
    {
        _leader.Deliver(new Entry(new Term(1), new LogIndex(_index), HlcTimestamp.FromUnixMs(_index), kind, data));
        _index++;
    }
}
