using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Logs.Links;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>Shows that the nodes hold the same state: an entry asks each for its state hash right there, so all speak of the same moment.</summary>
internal sealed class ConsistencyCheck(ClusterClient cluster, TimeProvider time)
{
    /// <summary>Hashing a large state takes seconds.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    /// <summary>A node that said nothing new for this long is not waited for.</summary>
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);

    /// <summary>One at a time: each makes every node hash its whole state, and a node tells of its newest hash alone.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    /// <exception cref="NoQuorumException">The entry could not be written.</exception>
    /// <exception cref="OverloadedException">Other checks took too long.</exception>
    public async Task<ConsistencyReport> RunAsync(WriteOptions write, CancellationToken cancel)
    {
        if (!await _turn.WaitAsync(Limit, cancel))
        {
            throw new OverloadedException();
        }

        try
        {
            // The nodes go on hashing when the caller hangs up.
            return await CompareAsync(write);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<ConsistencyReport> CompareAsync(WriteOptions write)
    {
        // A member that has used up its budget of work is rejected.
        var marked = await cluster.ExecuteAsync(new StateMark(), write, CancellationToken.None) as CommandResult.StateMarked ?? throw new OverloadedException();
        var started = time.GetTimestamp();
        while (Array.FindAll(Copies(marked.Index), copy => copy.Hash is null) is [_, ..] missing)
        {
            var waited = time.GetElapsedTime(started);
            var isSilent = waited > cluster.Deadlines.Of(SilenceLimit);
            if (waited > Limit || (isSilent && missing.All(copy => copy.Applied < marked.Index)))
            {
                break;
            }

            await Task.Delay(Poll);
        }

        NodeHash[] hashes = [.. Copies(marked.Index).OrderBy(copy => copy.Id, StringComparer.Ordinal).Select(copy => new NodeHash(copy.Id, copy.Hash))];
        var known = hashes.Where(node => node.Hash is not null).Select(node => node.Hash).ToArray();
        return new ConsistencyReport(marked.Index, known.Length < 2 ? null : known.Distinct().Count() == 1, hashes);
    }

    /// <summary>The members report their hashes through the log. They get the same time as a node that has not reached the mark.</summary>
    private static (string, long, string?)[]? OfMembers(ConsortiumTable table, long index) => !table.IsFounded ? null :
    [
        .. from member in table.Roster.Members
           let report = table.Checkpoints.FirstOrDefault(each => each.Mark == index)?.Reports.FirstOrDefault(each => each.Member == member.Name)
           select (member.Name, 0L, report is null ? null : Convert.ToHexStringLower(report.Hash.Span)),
    ];

    /// <summary>The replicas of the state: the nodes, the members, or the gateways on a log backend.</summary>
    private (string Id, long Applied, string? Hash)[] Copies(long index) => cluster.Peek(state => OfMembers(state.Consortium, index)) is { } members ? members
        : LogLink.Of(cluster) is { } log
        ? [.. from writer in log.Writers let card = writer.Last.Writer select (card.Name, writer.Last.Seen.Value, card.MarkIndex == index ? card.MarkHash : null)]
        : [.. from link in cluster.Links let status = link.Status select (link.Id.Value, status?.AppliedIndex.Value ?? 0, status?.Mark is { } mark && mark.Index.Value == index ? mark.Hash : null)];
}
