using Quorate.Core.Clocks;
using Quorate.Core.StateMachine.Audit;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Security.Audit;

/// <summary>Something in the log of a cluster that belongs into the audit.</summary>
/// <param name="Region">Null where there are no regions.</param>
/// <param name="Event">Null: entries up to and including <paramref name="Index"/> were not received.</param>
/// <param name="MissingFrom">The first of them.</param>
internal readonly record struct Seen(string Cluster, long Index, string? Region, HlcTimestamp At, LeaseCalendar Calendar, AuditEvent? Event, long MissingFrom = 0)
{
    /// <summary>See <see cref="AuditParts.Of"/>.</summary>
    public IReadOnlyList<string>? Parts { get; init; }

    /// <summary>See <see cref="AuditParts.DeletedBy"/>.</summary>
    public IReadOnlyList<string>? Deleted { get; init; }

    /// <summary>Whether another member of a Byzantine cluster signed it.</summary>
    public bool IsForeign { get; init; }

    public long? PreviousRevision { get; init; }

    /// <summary>See <see cref="AuditParts.Authorizes"/>.</summary>
    public bool Authorizes { get; init; }
}

/// <summary>The follower of each region. They exist before the <see cref="AuditRecorder"/>, which needs the regions.</summary>
internal sealed class AuditFollowers(RegionsOptions regions) : IMirrorObserver
{
    public List<AuditFollower> All { get; } = [];

    public void Observe(string region, ClusterClient cluster) => All.Add(new(cluster, regions.AreOff ? null : region));
}

/// <summary>Passes on the audit events of a cluster's log, and the ranges of entries that it did not receive.</summary>
internal sealed class AuditFollower : IDisposable
{
    /// <summary>The most events that wait for <see cref="Start"/>. Later ones become a gap.</summary>
    private const int MaxEarly = 1 << 15;

    private readonly ClusterClient _cluster;
    private readonly string? _region;
    private List<Seen> _early = [];
    private Func<Seen, bool> _take;
    private long? _missingFrom;
    private volatile Position _heard = new("", 0);

    public AuditFollower(ClusterClient cluster, string? region)
    {
        _cluster = cluster;
        _region = region;
        _take = TryBuffer;
        cluster.Peek(state =>
        {
            // What the mirror has applied already is a gap, like the entries in a snapshot.
            cluster.Changed += OnChanged;
            OnChanged(new MirrorChange(state, [], Restored: true));
            return true;
        });
    }

    /// <summary>Up to where the log was heard, and what belongs into the audit was passed on.</summary>
    public Position Heard => _heard;

    public void Dispose() => _cluster.Changed -= OnChanged;

    /// <summary>Passes on the buffered events, and then each new one.</summary>
    /// <param name="take">Returns false if it is full.</param>
    public void Start(Func<Seen, bool> take) => _cluster.Peek(_ =>
    {
        var overflow = _missingFrom;
        _missingFrom = null;
        _take = take;
        _early.ForEach(Pass);
        _early = [];
        _missingFrom ??= overflow;
        Advance(_heard.Cluster, _heard.Index);
        return true;
    });

    private bool TryBuffer(Seen seen)
    {
        if (_early.Count == MaxEarly)
        {
            return false;
        }

        _early.Add(seen);
        return true;
    }

    private void OnChanged(MirrorChange change)
    {
        var (cluster, index) = (change.State.Nodes.Cluster.ToString(), change.Index.Value);

        // A discarded mirror is empty. The position must outlast it, or the next snapshot would look like the first.
        if (index == 0)
        {
            return;
        }

        var last = _heard.Cluster == cluster ? _heard.Index : 0;
        if (change.Restored && last < index)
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
                if (heard is CommandAudited)
                {
                    seen = seen with
                    {
                        Parts = AuditParts.Of(change, i),
                        Deleted = AuditParts.DeletedBy(change, i),
                        PreviousRevision = AuditParts.PreviousRevisionOf(change, i),
                        Authorizes = AuditParts.Authorizes(change, i),
                    };
                }

                Pass(seen);
            }
        }

        PassGap(cluster, index, change.Time, change.State.Calendar);
        Advance(cluster, index);
    }

    /// <summary>The position stays before a gap until its note is passed on, so that a restart finds the gap again.</summary>
    private void Advance(string cluster, long index) =>
        _heard = new Position(cluster, _missingFrom is { } gap ? Math.Min(index, gap - 1) : index);

    private void Pass(Seen seen)
    {
        PassGap(seen.Cluster, seen.Index - 1, seen.At, seen.Calendar);
        if (_missingFrom is not null || !_take(seen))
        {
            _missingFrom ??= seen.Event is null ? seen.MissingFrom : seen.Index;
        }
    }

    private void PassGap(string cluster, long last, HlcTimestamp at, LeaseCalendar calendar)
    {
        if (_missingFrom is { } from && _take(new Seen(cluster, Math.Max(from, last), _region, at, calendar, null, from)))
        {
            _missingFrom = null;
        }
    }

    public sealed record Position(string Cluster, long Index);
}
