using Quorate.Core.StateMachine.Formats;

namespace Quorate.Node.Hosting;

/// <summary>
/// A gateway or an embedded client. It applies the log to its own mirror, so it must support the format.
/// </summary>
/// <param name="Format">The newest log format that it supports.</param>
internal sealed record ClientFormat(string Name, string Address, int Format);

/// <summary>What limits the log format at one node, as the node reports it to its clients.</summary>
/// <param name="Newest">The newest format that the node's program supports.</param>
/// <param name="Hold">The value of <c>--format</c>.</param>
/// <param name="OldClients">
/// Up to <see cref="FormatLimits.MaxReportedClients"/> clients that lack the newest format.
/// </param>
internal sealed record FormatReport(int Newest, int? Hold, IReadOnlyList<ClientFormat> OldClients);

/// <summary>
/// Decides the newest log format that a node accepts: the lowest of its program, its <c>--format</c> and its clients.
/// Each member reports that to the leader, so a client of any node blocks the raise, whichever node leads.
/// </summary>
/// <param name="clientGrace">
/// How long a client may need to connect again, after the node's start or the loss of its connection.
/// </param>
/// <param name="isFounding">Whether this process founds the cluster.</param>
internal sealed class FormatLimits(int? hold, TimeSpan clientGrace, bool isFounding, TimeProvider time)
{
    public const int MaxReportedClients = 8;

    private readonly Lock _gate = new();
    private readonly long _startedAt = time.GetTimestamp();
    private readonly List<ClientFormat> _connected = [];

    // Of the old clients that left within the grace, the one with the lowest format.
    private ClientFormat? _left;
    private long _leftAt;

    private ClientFormat? RecentlyLeft => time.GetElapsedTime(_leftAt) < clientGrace ? _left : null;

    public bool IsFounding(int current) => isFounding && current == 1;

    /// <param name="current">The format of the node's state. The result is never lower.</param>
    public int Accepted(int current)
    {
        // A new cluster has no earlier version to go back to.
        if (current >= FormatTable.Newest || IsFounding(current))
        {
            return FormatTable.Newest;
        }

        if (time.GetElapsedTime(_startedAt) < clientGrace)
        {
            return current;
        }

        var accepted = hold ?? FormatTable.Newest;
        foreach (var client in OldClients())
        {
            accepted = Math.Min(accepted, client.Format);
        }

        return Math.Max(accepted, current);
    }

    public FormatReport Report() =>
        new(FormatTable.Newest, hold, [.. OldClients().Distinct().Take(MaxReportedClients)]);

    public void Add(ClientFormat client)
    {
        if (client.Format >= FormatTable.Newest)
        {
            return;
        }

        lock (_gate)
        {
            _connected.Add(client);
        }
    }

    public void Remove(ClientFormat client)
    {
        lock (_gate)
        {
            var wasOld = _connected.Remove(client);
            if (wasOld && (RecentlyLeft is not { } earlier || client.Format <= earlier.Format))
            {
                _left = client;
                _leftAt = time.GetTimestamp();
            }
        }
    }

    private ClientFormat[] OldClients()
    {
        lock (_gate)
        {
            if (RecentlyLeft is { } left)
            {
                return [.. _connected, left];
            }

            return [.. _connected];
        }
    }
}
