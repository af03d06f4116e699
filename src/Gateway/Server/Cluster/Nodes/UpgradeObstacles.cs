using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Formats;
using Quorate.Logs.Links;
using Quorate.Node.Hosting;
using Quorate.Server.Cluster.Gateways;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>Finds what keeps a cluster from raising its log format. Each obstacle is one sentence.</summary>
internal static class UpgradeObstacles
{
    /// <param name="ownHold">This gateway's <c>Cluster:Format</c>.</param>
    /// <returns>Null while the mirror is not current.</returns>
    public static List<string>? Of(ClusterClient cluster, int? ownHold)
    {
        if (cluster.IsReplaying || cluster.Leader?.Link.Status is not { } leader)
        {
            return null;
        }

        if (cluster.Peek(state => state.Formats.Version) >= FormatTable.Newest)
        {
            return [];
        }

        var obstacles = LogLink.Of(cluster) switch
        {
            null => OfNodes(cluster, leader),
            { HasMembers: true } log => OfMembers(cluster, log),
            var log => OfLogBackend(log, ownHold),
        };
        return [.. obstacles.Distinct()];
    }

    private static IEnumerable<string> OfNodes(ClusterClient cluster, NodeStatus leader)
    {
        var gateways = GatewayRegistry.Records.Read(cluster);
        foreach (var id in leader.Membership.All().Order())
        {
            var progress = leader.Members.FirstOrDefault(member => member.Id == id);
            var status = cluster.Links.FirstOrDefault(link => link.Id == id)?.Status;
            if (id != leader.Id && !progress.RecentlyActive)
            {
                yield return $"Node {id} is absent. Start or remove it.";
            }
            else if (status is null)
            {
                if (id != leader.Id && progress.Report.Format < FormatTable.Newest)
                {
                    yield return $"Node {id} accepts only format {progress.Report.Format}. "
                        + "Check its version, its --format and its clients.";
                }
            }
            else if (status.Formats is not { } report || report.Newest < FormatTable.Newest)
            {
                yield return $"Node {id} runs an earlier version. Upgrade it.";
            }
            else
            {
                if (report.Hold < FormatTable.Newest)
                {
                    yield return HoldOf(cluster, id, report.Hold.Value);
                }

                foreach (var client in report.OldClients)
                {
                    var gateway = gateways.FirstOrDefault(each => each.Value.Value.ClientName == client.Name).Key;
                    var name = gateway is null ? $"Client '{client.Name}' at {client.Address}" : $"Gateway {gateway}";
                    yield return $"{name} runs an earlier version. Upgrade or stop it.";
                }
            }
        }
    }

    private static string HoldOf(ClusterClient cluster, NodeId node, int format)
    {
        if (cluster.Links.Any(link => link.Id == node && link is InProcessNodeLink))
        {
            return OwnHold(format);
        }

        return $"Node {node} holds it with --format {format}.";
    }

    private static string OwnHold(int format) => $"This gateway holds it with --format {format} (Cluster:Format).";

    /// <summary>A writer that has stopped is no obstacle, because the log forgets it within a minute.</summary>
    private static IEnumerable<string> OfLogBackend(LogLink log, int? ownHold)
    {
        foreach (var card in log.Writers.Select(writer => writer.Last.Writer).Where(card => card.Format < FormatTable.Newest))
        {
            if (card.Name == log.Name && ownHold is { } format)
            {
                yield return OwnHold(format);
            }
            else
            {
                yield return $"Gateway {card.Name} runs an earlier version, or holds it with --format {card.Format}.";
            }
        }
    }

    private static IEnumerable<string> OfMembers(ClusterClient cluster, LogLink log)
    {
        var members = cluster.Peek(state => state.Consortium.Roster.Members.Select(member => member.Name).ToList());
        var writers = log.Writers.ToLookup(writer => writer.Member, writer => writer.Last.Writer.Format);
        foreach (var member in members)
        {
            if (!writers.Contains(member))
            {
                yield return $"Member {member} is absent.";
            }
            else if (writers[member].Min() < FormatTable.Newest)
            {
                yield return $"Member {member} runs an earlier version.";
            }
        }

        var agreed = cluster.Peek(state => state.Consortium.Motions().FirstOrDefault(IsPendingRaise)?.Agreed) ?? [];
        yield return $"These members have not voted for the raise: {string.Join(", ", members.Except(agreed))}. "
            + $"Each votes with 'quorate consortium format {FormatTable.Newest}'.";
    }

    private static bool IsPendingRaise(Motion motion) =>
        motion is { Status: MotionStatus.Pending, Command: FormatRaise raise } && raise.Version == FormatTable.Newest;
}
