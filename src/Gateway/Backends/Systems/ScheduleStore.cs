using System.Security.Cryptography;
using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>
/// Keeps the long pauses of scheduled readers in the replicated state. Learning one takes two cycles, which a new gateway would
/// otherwise report as outages.
/// </summary>
internal sealed class ScheduleStore(ClusterClient cluster, TimeProvider time)
{
    private const string Name = "all";

    /// <summary>For all systems together, at most 84 KiB. The longest pauses are kept.</summary>
    private const int MaxReaders = 500;

    /// <summary>A schedule is forgotten when its reader has not confirmed it for this many cycles.</summary>
    private const int MaxCycles = 3;

    /// <summary>Intervals up to this length recur too often to store each confirmation.</summary>
    public static readonly TimeSpan Short = TimeSpan.FromSeconds(150);

    /// <summary>Counts as the cycle of a short interval.</summary>
    private static readonly TimeSpan ShortCycle = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly SharedRecords<Dictionary<string, Schedule>> Records = new(RecordBudget.Schedules);

    private volatile Dictionary<string, Schedule>? _stored;
    private TimeSpan _dueAt;

    /// <summary>Returns the schedules to store: the latest of each reader, within the limits.</summary>
    /// <param name="trackers">By system.</param>
    public static Dictionary<string, Schedule> Merge(
        Dictionary<string, Schedule> stored, Dictionary<string, SystemTracker> trackers, DateTimeOffset now)
    {
        var all = stored.ToDictionary();
        foreach (var (system, tracker) in trackers)
        {
            foreach (var (reader, observed) in tracker.Observed.Where(each => each.Value.Length > Pace.MinPatience))
            {
                var key = KeyOf(system, reader);
                var known = all.GetValueOrDefault(key);
                var hasNewIds = observed.At == known.At && ServerIdentity.AreDifferent(observed.Server, known.Server);
                var isFresh = observed.Length <= Short && observed.Length <= known.Length
                    && observed.At - known.At < ShortCycle;
                if ((observed.At > known.At && !isFresh) || hasNewIds)
                {
                    all[key] = observed;
                }
            }
        }

        return all.Where(each => now - each.Value.At < MaxCycles * CycleOf(each.Value))
            .OrderByDescending(each => each.Value.Length).ThenBy(each => each.Key, StringComparer.Ordinal)
            .Take(MaxReaders).ToDictionary();
    }

    public static Schedule? Find(Dictionary<string, Schedule>? stored, string system, string reader) =>
        stored is { Count: > 0 } && stored.TryGetValue(KeyOf(system, reader), out var found) ? found : null;

    /// <summary>Gives a tracker the stored schedules. Call it before the first poll, which already needs them.</summary>
    public void Connect(string system, SystemTracker tracker)
    {
        _stored ??= Records.ReadCurrent(cluster)?.GetValueOrDefault(Name)?.Value;
        tracker.Stored = reader => Find(_stored, system, reader);
    }

    /// <summary>Merges the stored schedules with the observed ones, unless it did so recently.</summary>
    /// <param name="trackers">By system.</param>
    public async Task SyncAsync(Dictionary<string, SystemTracker> trackers, CancellationToken cancel)
    {
        if (time.GetUptime() < _dueAt || Records.ReadCurrent(cluster) is not { } records)
        {
            return;
        }

        _dueAt = time.GetUptime() + Interval;
        var record = records.GetValueOrDefault(Name);
        var stored = record?.Value ?? [];
        _stored = stored;
        var merged = Merge(stored, trackers, time.GetUtcNow());
        if (merged.Count != stored.Count || merged.Except(stored).Any())
        {
            await Records.TryPutAsync(cluster, Name, merged.Count == 0 ? null : merged, record?.Revision ?? 0, cancel);
        }
    }

    private static TimeSpan CycleOf(Schedule schedule) => schedule.Length <= Short ? ShortCycle : schedule.Length;

    private static string KeyOf(string system, string reader) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{system}/{reader}")), 0, 8);
}
