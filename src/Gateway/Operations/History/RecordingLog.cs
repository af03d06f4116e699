using Quorate.Gateway.Operations.Archive;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.History;

/// <summary>
/// Finds the snapshot that describes a point in time. A snapshot is valid until the next one, but only while its gateway kept running. This service
/// archives the time at which the gateway stopped or was suspended. A killed gateway cannot do that, so its last snapshot is valid only for its own time.
/// </summary>
internal sealed class RecordingLog(ArchiveIntake intake, ArchiveStore archive, RegionSet regions, GatewayId gateway, TimeProvider time) : BackgroundService
{
    public static readonly TimeSpan MaxSnapshotAge = TimeSpan.FromMinutes(2);

    /// <summary>The newest snapshots that are examined. Gateways that share an archive each write their own.</summary>
    private const int MaxCandidates = 8;

    /// <summary>A longer time between two heartbeats means that the process was suspended.</summary>
    private const long MaxSilenceMs = 8000;

    /// <summary>Addresses carry whole seconds, and round the time of a snapshot up.</summary>
    private const long RoundingMs = 1000;

    private const int MaxRemembered = 256;

    private readonly Lock _gate = new();

    /// <summary>The times of this process's snapshots since it was last suspended, oldest first.</summary>
    private readonly List<long> _snapshots = [];
    private long _beatAt;

    /// <summary>Whether the present has a snapshot. False after a start and after a suspension.</summary>
    public bool IsRecording(DateTimeOffset now)
    {
        lock (_gate)
        {
            Beat(now.ToUnixTimeMilliseconds());
            return _snapshots.Count > 0;
        }
    }

    public void AddSnapshot(DateTimeOffset at)
    {
        lock (_gate)
        {
            _snapshots.Add(at.ToUnixTimeMilliseconds());
            _snapshots.RemoveRange(0, Math.Max(0, _snapshots.Count - MaxRemembered));
        }
    }

    /// <returns>The snapshot's time and gateway; null if that time was not recorded.</returns>
    /// <exception cref="RefusedRequestException">The archive is unavailable.</exception>
    public Task<SnapshotId?> FindAsync(DateTimeOffset at, CancellationToken cancel) => archive.ReadAsync<SnapshotId?>(
        async (database, limit) =>
        {
            var moment = at.ToUnixTimeMilliseconds();
            var earlier = new RecordQuery(RecordKinds.OverviewSamples, regions.First.Id, moment - (long)MaxSnapshotAge.TotalMilliseconds, moment);
            var candidates = await database.RecordsAsync(earlier with { NewestFirst = true, Limit = MaxCandidates }, limit);
            foreach (var snapshot in candidates.DistinctBy(row => row.Key))
            {
                if (moment <= snapshot.At + RoundingMs || moment <= await ValidUntilAsync(database, snapshot, limit))
                {
                    return new SnapshotId(DateTimeOffset.FromUnixTimeMilliseconds(snapshot.At), snapshot.Key);
                }
            }

            return null;
        },
        cancel);

    public override Task StopAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            Beat(time.GetUtcNow().ToUnixTimeMilliseconds());
            End();
        }

        return base.StopAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (intake.Options.Enabled)
        {
            await foreach (var _ in time.EachSecondAsync(stoppingToken))
            {
                IsRecording(time.GetUtcNow());
            }
        }
    }

    private void Beat(long now)
    {
        if (Math.Abs(now - _beatAt) > MaxSilenceMs)
        {
            End();
        }

        _beatAt = now;
    }

    private void End()
    {
        if (_snapshots is [.., var last])
        {
            intake.Add(new RecordRow(RecordKinds.RecordingEnd, regions.First.Id, Math.Max(last, _beatAt), gateway.Value, "{}"));
            _snapshots.Clear();
        }
    }

    private async Task<long> ValidUntilAsync(ArchiveDatabase database, RecordRow snapshot, CancellationToken cancel)
    {
        var remembered = snapshot.Key == gateway.Value ? RememberedUntil(snapshot.At) : null;
        var later = new RecordQuery(RecordKinds.RecordingEnd, snapshot.Region, snapshot.At, snapshot.At + (long)MaxSnapshotAge.TotalMilliseconds)
        {
            Keys = [snapshot.Key],
            Limit = 1,
        };
        var next = (await database.RecordsAsync(later with { Kind = RecordKinds.OverviewSamples, From = snapshot.At + 1 }, cancel)).FirstOrDefault();
        var end = (await database.RecordsAsync(later with { To = next?.At ?? later.To }, cancel)).FirstOrDefault();
        return end?.At ?? (next is null ? remembered : next.Read<List<Sample>>().TrueForAll(sample => sample.IsContinuous) ? next.At : null) ?? snapshot.At;
    }

    /// <summary>The next snapshot needs some time to reach the database. If it takes longer, the older one does not stand in for it.</summary>
    private long? RememberedUntil(long snapshot)
    {
        lock (_gate)
        {
            var now = time.GetUtcNow().ToUnixTimeMilliseconds();
            Beat(now);
            var index = _snapshots.IndexOf(snapshot);
            return index < 0 ? null
                : index == _snapshots.Count - 1 ? now + RoundingMs
                : Math.Min(now + RoundingMs, _snapshots[index + 1] + (long)intake.Options.Interval.TotalMilliseconds + MaxSilenceMs);
        }
    }

    /// <param name="IsContinuous">Whether the gateway observed the time since its previous sample.</param>
    private sealed record Sample(bool IsContinuous);
}

/// <summary>Identifies the records that one gateway archived of one reading.</summary>
internal sealed record SnapshotId(DateTimeOffset At, string Gateway)
{
    public RecordQuery Query(string kind, string region, string? key = null) =>
        new(kind, region, At.ToUnixTimeMilliseconds(), At.ToUnixTimeMilliseconds()) { Keys = [key ?? Gateway] };
}
