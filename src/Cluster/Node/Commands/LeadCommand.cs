using Quorate.Node.Access;

namespace Quorate.Node.Commands;

/// <summary>Moves leadership to the node that is going to be restarted last. It speaks to the nodes themselves, and so needs neither a gateway nor an account.</summary>
internal static class LeadCommand
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>Writes wait during an attempt, so attempts that fail must leave time between them.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    public static async Task<int> RunAsync(NodeId target, string peers, TcpNodeLinkOptions link)
    {
        await using var cluster = ClusterClient.Connect(peers, link: link);
        return await RunAsync(target, cluster);
    }

    public static async Task<int> RunAsync(NodeId target, ClusterClient cluster)
    {
        using var deadline = new CancellationTokenSource(Limit);
        while (cluster.Leader?.Link is var leader && leader?.Id != target)
        {
            if (deadline.IsCancellationRequested)
            {
                return NodeCommandLine.Complain(
                    ExitCode.Fault, leader is null
                        ? "no leader was found: check the quorum, --peers, the secret and the certificates"
                        : $"{leader.Id} is still the leader: {target} is down, lagging or not a voter");
            }

            // Whatever the answer: only who leads afterwards counts.
            await (leader?.TransferLeadershipAsync(target, deadline.Token) ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            SpinWait.SpinUntil(() => cluster.Leader?.Link != leader, Pause);
        }

        Console.WriteLine($"{target} is the leader");
        return ExitCode.Fine;
    }
}
