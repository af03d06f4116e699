using System.Runtime.CompilerServices;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>Polls as an unwatched <see cref="SystemWatch"/> does, and shares schedules as a gateway does.</summary>
/// <param name="read">Returns null while the system is unreachable.</param>
/// <param name="schedules">Stands for the replicated record of <see cref="ScheduleStore"/>.</param>
internal sealed class SimulatedPoller(
    string name, Func<IEnumerable<SystemRow>?> read, StrongBox<Dictionary<string, Schedule>> schedules)
{
    private readonly LagJudge _lag = new() { Stored = reader => ScheduleStore.Find(schedules.Value, name, reader) };
    private readonly SystemTrends _trends = new();
    private SystemPicture? _picture;
    private DateTimeOffset _dueAt;
    private int _failures;
    private int _revision;

    /// <summary>Returns the system's option <c>dormant</c>.</summary>
    public Func<TimeSpan?> Dormant { get; init; } = () => null;

    /// <param name="revision">Changes with each edit of the system, which then has no rows for a moment.</param>
    public SystemPicture Read(DateTimeOffset now, int revision = 0)
    {
        if (revision != _revision && _picture is not null)
        {
            var view = _picture.View with { Freshness = SystemFreshness.Connecting, ReadAt = null, Gaps = [] };
            _picture = new(view, Array.Empty<SystemRow>().ToLookup(_ => ""));
            _dueAt = now.AddSeconds(1);
        }

        _revision = revision;
        if (now >= _dueAt)
        {
            var rows = read()?.ToList();
            _picture = PictureOf(rows, now);
            _failures = rows is null ? _failures + 1 : 0;
            _dueAt = now + SystemWatch.Pause(isWatched: false, busy: default, _failures, false, _picture.HasFreshFailures());
            schedules.Value = ScheduleStore.Merge(schedules.Value ?? [], new() { [name] = _lag }, now);
        }

        return _picture!;
    }

    private SystemPicture PictureOf(List<SystemRow>? read, DateTimeOffset now)
    {
        var reading = new Reading(now);
        reading.ServerIds.Add(name);
        reading.Rows.AddRange(read ?? []);
        var rows = (read is null ? [] : _trends.Observe(reading, _lag.Judge(reading)))
            .ToLookup(row => SystemFacets.Of(row.GetType()), row => row with { System = name });
        var troubled = rows.ToDictionary(
            facet => facet.Key, facet => facet.Count(row => RowSeverities.IsTroubled(row.Severity)));
        var view = new SystemView(name, "", name, SystemFreshness.Live, now, [], [], true, troubled, troubled, 0)
        {
            DormantAfterMs = (long?)Dormant()?.TotalMilliseconds,
        };
        var last = _picture ?? new(view with { ReadAt = null }, rows);
        return read is null
            ? last with { View = last.View with { Freshness = SystemFreshness.Down, Gaps = [new("PING", "Refused.")] } }
            : new(view, rows) { FirstReadAt = last.FirstReadAt ?? now };
    }
}
