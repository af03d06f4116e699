using System.Security.Cryptography;
using System.Text;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Systems;

/// <summary>
/// Keeps the long pauses of scheduled readers in the replicated state. Learning one takes two cycles, which a new gateway would
/// otherwise report as outages.
/// </summary>
internal sealed class ScheduleStore(ClusterClient cluster, TimeProvider time)
{
    private const string Name = "all";

    /// <summary>For all systems together, about 50 KiB. The longest pauses are kept.</summary>
    private const int MaxReaders = 500;

    /// <summary>A schedule is forgotten when its reader has not confirmed it for this many cycles.</summary>
    private const int MaxCycles = 3;

    /// <summary>A new gateway waits for two such pauses anyway.</summary>
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(150);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly SharedRecords<Dictionary<string, Schedule>> Records = new(RecordBudget.Schedules);

    private TimeSpan _dueAt;

    /// <summary>Merges the stored schedules with the observed ones, unless it did so recently.</summary>
    /// <param name="judges">By system.</param>
    public async Task SyncAsync(Dictionary<string, LagJudge> judges, CancellationToken cancel)
    {
        if (time.GetUptime() < _dueAt || Records.ReadCurrent(cluster) is not { } records)
        {
            return;
        }

        _dueAt = time.GetUptime() + Interval;
        var record = records.GetValueOrDefault(Name);
        var stored = record?.Value ?? [];
        var all = stored.ToList();
        foreach (var (system, judge) in judges)
        {
            judge.Stored = reader => stored.Count > 0 && stored.TryGetValue(KeyOf(system, reader), out var found) ? found : null;
            all.AddRange(judge.Observed.Where(each => each.Value.Length > Shortest)
                .Select(each => KeyValuePair.Create(KeyOf(system, each.Key), each.Value)));
        }

        var latest = all.Where(each => time.GetUtcNow() - each.Value.At < MaxCycles * each.Value.Length)
            .OrderByDescending(each => each.Value.At).DistinctBy(each => each.Key);
        var merged = latest.OrderByDescending(each => each.Value.Length).ThenBy(each => each.Key, StringComparer.Ordinal)
            .Take(MaxReaders).ToDictionary();
        if (merged.Count != stored.Count || merged.Except(stored).Any())
        {
            await Records.TryPutAsync(cluster, Name, merged.Count == 0 ? null : merged, record?.Revision ?? 0, cancel);
        }
    }

    private static string KeyOf(string system, string reader) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{system}/{reader}")), 0, 8);
}
