using Quorate.Core.Raft;

namespace Quorate.Node.Tests.Access;

/// <summary>Lets a test cluster have a long election timeout without waiting for it at the start.</summary>
internal static class FirstElection
{
    /// <summary>More than any election timeout. A node without a vote never becomes a candidate.</summary>
    private const int MaxTicks = 10_000;

    /// <summary>A removed node never connects. The election timeout then starts the election.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(3);

    /// <summary>Lets one node's election timeout pass immediately, which starts an ordinary election.</summary>
    public static void Start(IReadOnlyList<QuorateNode> nodes)
    {
        if (!SpinWait.SpinUntil(() => nodes.All(CanVote), MaxWait))
        {
            return;
        }

        // After a restart, only a node with the longest log can win.
        var candidate = nodes.Select(node => node.Host!).MaxBy(host => host.Status.LastIndex.Value)!;
        _ = candidate.AskAsync(raft =>
        {
            for (var tick = 0; tick < MaxTicks && raft.Role == RaftRole.Follower && raft.Leader.IsNone; tick++)
            {
                raft.Tick();
            }

            return raft.Role;
        });
    }

    /// <summary>A new node has no host until it has met its peers. It drops messages until it is connected.</summary>
    private static bool CanVote(QuorateNode node) =>
        node.Host is not null && node.Links.All(link => link.ConnectedSince is not null);
}
