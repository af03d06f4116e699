namespace Quorate.Server.Cluster.Nodes;

/// <summary>
/// Detects that a gateway does not finish loading the state from its nodes. Each failed attempt closes the connection
/// to the leader, so the time with a leader adds up across the attempts.
/// </summary>
internal sealed class LoadStall
{
    /// <summary>After the last byte of a large state, the gateway still has to build its indexes.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>A longer interval between two readings is a pause of this process.</summary>
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(1);

    private long? _progress;
    private TimeSpan _observedAt;
    private TimeSpan _waited;

    /// <param name="progress">A number that changes while the load advances; null if the state is loaded.</param>
    /// <param name="now">By a monotonic clock.</param>
    /// <returns>Whether the load has not advanced during <see cref="Limit"/> with a leader.</returns>
    public bool Observe(long? progress, bool hasLeader, TimeSpan now)
    {
        var interval = now - _observedAt;
        if (progress is null || progress != _progress)
        {
            _waited = TimeSpan.Zero;
        }
        else if (hasLeader && interval <= MaxInterval)
        {
            _waited += interval;
        }

        _progress = progress;
        _observedAt = now;
        return _waited >= Limit;
    }
}
