using System.Collections.Immutable;
using Quorate.Gateway.Archive;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Records;

namespace Quorate.Gateway.Overview;

/// <summary>Keeps the last hour of samples in memory, and archives a snapshot every minute for the point-in-time view.</summary>
internal sealed class OverviewHistory(ArchiveIntake intake, RecordReader archive, RegionSet regions, GatewayId gateway)
{
    private const string SamplesKind = "overview-samples";
    private const int MaxSamples = 2000;

    /// <summary>As for the history snapshots of locks and queues: one minute by default, and never more.</summary>
    private const int ArchiveIntervalsPerSnapshot = 12;

    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(5);

    /// <summary>A longer time between two readings means that the process was suspended.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MaxSnapshotAge = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private readonly List<OverviewSample> _unarchived = [];
    private ImmutableList<OverviewSample> _samples = [];
    private DateTimeOffset _readAt;
    private DateTimeOffset _archivedAt;

    /// <returns>The samples of the last hour, ending with this snapshot's.</returns>
    public IReadOnlyList<OverviewSample> Add(OverviewSnapshot snapshot)
    {
        lock (_gate)
        {
            var sample = OverviewSample.Of(snapshot, isContinuous: (snapshot.At - _readAt).Duration() <= LongestPause);
            _readAt = snapshot.At;

            // Samples from the future remain after the wall clock was set back.
            var kept = _samples.RemoveAll(each => each.At > sample.At || sample.At - each.At > OverviewTrends.Longest + MaxSnapshotAge);
            var (last, all) = (kept.LastOrDefault(), kept.Add(sample));
            var isChange = sample.IsChangeFrom(last);
            if (isChange || sample.At - last!.At >= SampleInterval)
            {
                _samples = all.RemoveRange(0, Math.Max(0, all.Count - MaxSamples));
            }

            Archive(snapshot, sample, isChange);
            return all;
        }
    }

    /// <summary>Loads the samples from before this process started.</summary>
    /// <exception cref="RefusedRequestException">The archive is unavailable.</exception>
    public async Task RestoreAsync(DateTimeOffset startedAt, CancellationToken cancel)
    {
        var restored = archive.IsEnabled ? await ReadSamplesAsync(startedAt, cancel) : [];
        lock (_gate)
        {
            _samples = _samples.InsertRange(0, restored);
        }
    }

    /// <returns>Null if no gateway archived a snapshot in the 2 minutes before that time.</returns>
    /// <exception cref="RefusedRequestException">The archive is unavailable.</exception>
    public async Task<(OverviewSnapshot Snapshot, List<OverviewSample> Samples)?> ReadAsync(DateTimeOffset at, CancellationToken cancel)
    {
        var range = new RecordRange(RecordKinds.Overview, regions.First.Id, at - MaxSnapshotAge, at.AddMilliseconds(1));
        return (await archive.ScanAsync(range, null, cancel).FirstOrDefaultAsync(cancel))?.Read<OverviewSnapshot>() is { } snapshot
            ? (snapshot, await ReadSamplesAsync(snapshot.At.AddMilliseconds(1), cancel))
            : null;
    }

    private async Task<List<OverviewSample>> ReadSamplesAsync(DateTimeOffset before, CancellationToken cancel)
    {
        var range = new RecordRange(SamplesKind, regions.First.Id, before - OverviewTrends.Longest - MaxSnapshotAge, before);
        var records = await archive.ScanAsync(range, null, cancel).Take(MaxSamples).ToListAsync(cancel);
        return [.. records.SelectMany(record => record.Read<List<OverviewSample>>()).OrderBy(sample => sample.At).TakeLast(MaxSamples)];
    }

    /// <summary>The archive gets one sample with each snapshot, and every change of leadership in between.</summary>
    private void Archive(OverviewSnapshot snapshot, OverviewSample sample, bool isChange)
    {
        var interval = Math.Min(60, intake.Options.Interval.TotalSeconds * ArchiveIntervalsPerSnapshot);
        var isDue = (snapshot.At - _archivedAt).Duration().TotalSeconds >= interval;
        if (!intake.Options.Enabled || !(isChange || isDue))
        {
            return;
        }

        _unarchived.Add(sample);
        if (isDue)
        {
            intake.Add(
                RecordRow.Of(RecordKinds.Overview, regions.First.Id, snapshot.At, gateway.Value, snapshot.Compact()),
                RecordRow.Of(SamplesKind, regions.First.Id, snapshot.At, gateway.Value, _unarchived));
            _unarchived.Clear();

            // A starting gateway knows nothing yet, so it archives its next reading too.
            var isStarting = !sample.IsContinuous;
            _archivedAt = isStarting ? default : snapshot.At;
        }
    }
}
