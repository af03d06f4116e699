using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Operations.Health.Recency;

/// <summary>
/// Remembers when each unhealthy member and leader of an attached system failed. They share one alert, under which an
/// old failure would hide a new one.
/// </summary>
internal sealed class FaultStarts
{
    private Dictionary<string, Faults> _systems = [];

    /// <returns>For each system with such a fault: the start of the newest that has outlasted a restart.</returns>
    public IReadOnlyDictionary<string, DateTimeOffset> Observe(IEnumerable<SystemPicture> systems)
    {
        var earlier = _systems;
        _systems = [];
        var newest = new Dictionary<string, DateTimeOffset>();
        foreach (var system in systems)
        {
            var name = system.View.Name;
            var faults = Advance(earlier.GetValueOrDefault(name), system);
            if (faults is null)
            {
                continue;
            }

            _systems[name] = faults;
            var lasting = faults.Starts.Values.Where(start => faults.ReadAt - start >= Restarts.Grace).ToList();
            if (lasting.Count > 0)
            {
                newest[name] = lasting.Max();
            }
        }

        return newest;
    }

    private static Faults? Advance(Faults? last, SystemPicture system)
    {
        if (system.View.ReadAt is not { } readAt || readAt == last?.ReadAt)
        {
            return last;
        }

        // What has failed before the first reading has an unknown start, and is never news.
        var isFirst = last is null or { IsSettling: true };
        var firstSeen = isFirst ? DateTimeOffset.MinValue : readAt;
        var starts = new Dictionary<(string, string), DateTimeOffset>();
        foreach (var row in system.Rows[SystemFacets.Members].Concat(system.Rows[SystemFacets.Leaders]))
        {
            var key = (row.Type, row.Name);
            var isKept = row.State == SystemStates.Unknown && last?.Starts.ContainsKey(key) == true;
            if (isKept || RowSeverities.IsTroubled(row.Severity))
            {
                starts[key] = last?.Starts.GetValueOrDefault(key, firstSeen) ?? firstSeen;
            }
        }

        return new(readAt, starts) { IsSettling = isFirst && system.Rows[SystemFacets.Members].Any(IsSuspect) };
    }

    private static bool IsSuspect(SystemRow member) =>
        member.State == SystemStates.Unknown && member.Caveats?.Contains(SystemCaveats.NoResponse) == true;

    private sealed record Faults(DateTimeOffset ReadAt, Dictionary<(string Type, string Name), DateTimeOffset> Starts)
    {
        /// <summary>Whether a broker has been silent since the first reading, but is not yet unreachable.</summary>
        public bool IsSettling { get; init; }
    }
}
