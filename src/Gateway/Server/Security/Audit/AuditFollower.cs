using Quorate.Core.Clocks;
using Quorate.Core.StateMachine.Audit;

namespace Quorate.Gateway.Audit;

/// <summary>Something in the log of a cluster that belongs into the audit.</summary>
/// <param name="Region">Null where there are no regions.</param>
/// <param name="Event">Null: entries before <paramref name="Index"/> were not heard.</param>
/// <param name="MissingFrom">The first of them.</param>
internal readonly record struct Seen(string Cluster, long Index, string? Region, HlcTimestamp At, LeaseCalendar Calendar, AuditEvent? Event, long MissingFrom = 0)
{
    /// <summary>See <see cref="AuditParts.Of"/>.</summary>
    public IReadOnlyList<string>? Parts { get; init; }

    /// <summary>Whether another member of a Byzantine cluster signed it.</summary>
    public bool IsForeign { get; init; }

    public long? PreviousRevision { get; init; }

    /// <summary>See <see cref="AuditParts.Authorizes"/>.</summary>
    public bool Authorizes { get; init; }
}

/// <summary>Hears what a cluster's log says of who did what, and notices what it did not hear.</summary>
internal sealed class AuditFollower : IDisposable
{
    private readonly ClusterClient _cluster;
    private readonly string? _region;
    private readonly IReadOnlyDictionary<string, long> _before;
    private readonly Func<Seen, bool> _take;
    private long? _missingFrom;
    private volatile Position _heard = new("", 0);

    /// <param name="before">For each cluster, up to which index of its log this gateway heard it when it last ran.</param>
    /// <param name="take">Says no when there is no room.</param>
    public AuditFollower(ClusterClient cluster, string? region, IReadOnlyDictionary<string, long> before, Func<Seen, bool> take)
    {
        (_cluster, _region, _before, _take) = (cluster, region, before, take);
        cluster.Changed += OnChanged;
    }

    /// <summary>Up to where the log was heard, and what belongs into the audit was passed on.</summary>
    public Position Heard => _heard;

    public void Dispose() => _cluster.Changed -= OnChanged;

    private void OnChanged(MirrorChange change)
    {
        var (cluster, index) = (change.State.Nodes.Cluster.ToString(), change.Index.Value);
        if (change.Restored && (_heard.Cluster == cluster ? _heard.Index : _before.GetValueOrDefault(cluster)) is > 0 and var last && last < index)
        {
            _missingFrom ??= last + 1;
        }

        for (var i = 0; i < change.Events.Count; i++)
        {
            if (change.Events[i] is AuditEvent heard)
            {
                var seen = new Seen(cluster, heard.Index, _region, change.Times[i], change.State.Calendar, heard)
                {
                    IsForeign = heard.Member != change.State.LocalMember,
                };
                Pass(heard is CommandAudited ? seen with { Parts = AuditParts.Of(change, i), PreviousRevision = AuditParts.PreviousRevisionOf(change, i), Authorizes = AuditParts.Authorizes(change, i) } : seen);
            }
        }

        // The position stays before a gap until its note is passed on, so that a restart finds the gap again.
        _heard = new Position(cluster, _missingFrom is { } gap ? Math.Min(index, gap - 1) : index);
    }

    private void Pass(Seen seen)
    {
        if (_missingFrom is { } from && _take(new Seen(seen.Cluster, seen.Index, seen.Region, seen.At, seen.Calendar, null, from)))
        {
            _missingFrom = null;
        }

        if (_missingFrom is not null || !_take(seen))
        {
            _missingFrom ??= seen.Index;
        }
    }

    public sealed record Position(string Cluster, long Index);
}
