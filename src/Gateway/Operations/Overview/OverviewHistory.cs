using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Gateway.Operations.History;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>Keeps the last hour of samples in memory, and archives a snapshot with all rows every minute and when the health changes.</summary>
internal sealed class OverviewHistory(ArchiveIntake intake, ArchiveStore archive, RecordingLog recording, RowHistory rows, RegionSet regions, GatewayId gateway)
{
    private const int MaxSamples = 2000;

    /// <summary>The objects that have a problem can change all the time, so such a change waits longer than others for its snapshot.</summary>
    private const int ArchiveIntervalsPerObjectChange = 3;

    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(5);

    /// <summary>A longer time between two readings means that the process was suspended.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly List<OverviewSample> _unarchived = [];
    private ImmutableList<OverviewSample> _samples = [];
    private DateTimeOffset _readAt;
    private DateTimeOffset _archivedAt;
    private HashSet<string> _archivedHealth = [];
    private HashSet<(string?, string, string?)> _archivedObjects = [];
    private Task _archiving = Task.CompletedTask;

    /// <summary>How long another gateway's samples take to reach the archive; null unless that is shared.</summary>
    public TimeSpan? PeerDelay =>
        intake.Options.Connection is null ? null : intake.Options.SnapshotInterval + LongestPause;

    /// <returns>The samples of the last hour, ending with this snapshot's.</returns>
    public IReadOnlyList<OverviewSample> Add(OverviewSnapshot snapshot)
    {
        lock (_gate)
        {
            var sample = OverviewSample.Of(snapshot, isContinuous: (snapshot.At - _readAt).Duration() <= LongestPause);
            _readAt = snapshot.At;

            // Samples from the future remain after the wall clock was set back.
            var kept = _samples.RemoveAll(each => each.At > sample.At || sample.At - each.At > OverviewTrends.Longest + RecordingLog.MaxSnapshotAge);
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

    /// <summary>Loads the samples of the time that this process has not observed.</summary>
    /// <exception cref="RefusedRequestException">The archive is unavailable.</exception>
    public async Task RestoreAsync(DateTimeOffset before, CancellationToken cancel)
    {
        var restored = archive.IsEnabled ? await ReadRecordingsAsync(before, cancel) : [];
        lock (_gate)
        {
            _samples = [.. Recordings.Join([_samples, .. restored])];
        }
    }

    /// <returns>Null if that time was not recorded.</returns>
    /// <exception cref="RefusedRequestException">The archive is unavailable.</exception>
    public async Task<(OverviewSnapshot Snapshot, List<OverviewSample> Samples)?> ReadAsync(DateTimeOffset at, CancellationToken cancel)
    {
        if (await recording.FindAsync(at, cancel) is not { } id
            || await archive.ReadAsync((database, limit) => database.RecordsAsync(id.Query(RecordKinds.Overview, regions.First.Id), limit), cancel)
                is not [var record])
        {
            return null;
        }

        var json = record.Read<JsonObject>();
        var stored = ArchivedOverview.Unpack(json);
        if (!ArchivedOverview.HasWholeRows(json))
        {
            stored = await WithWholeRowsAsync(stored, at, cancel);
        }

        var sources = stored.Sources.Select(each => rows.HidesHolders(each.System, each.Region) ? each.WithoutHolders() : each);
        var snapshot = stored with { Sources = [.. sources] };
        var recordings = await ReadRecordingsAsync(snapshot.At.AddMilliseconds(1), cancel);
        return (snapshot, [.. Recordings.Join(recordings).TakeLast(MaxSamples)]);
    }

    /// <summary>The facts whose change is archived early, so that an outage between two regular snapshots is not missed.</summary>
    private static HashSet<string> HealthOf(OverviewSnapshot snapshot) =>
    [
        .. snapshot.Problems.Select(each => (each.Problem.Region, each.Problem.Kind, each.Problem.Severity)).Distinct().Select(each => each.ToString()),
        .. from source in snapshot.Sources
           let members = source.Facets[SystemFacets.Members]
           select (source.System, source.Region, members.Unknown?.Reason, members.Amount, source.Facets[SystemFacets.Leaders].Amount).ToString(),
    ];

    private static IEnumerable<(string?, string, string?)> ObjectsOf(OverviewSnapshot snapshot) =>
        snapshot.Problems.Select(each => (each.Problem.Region, each.Problem.Kind, each.Problem.Subject));

    /// <summary>Takes the rows from the lists that were archived with the snapshot, as far as those are retained.</summary>
    private async Task<OverviewSnapshot> WithWholeRowsAsync(
        OverviewSnapshot snapshot, DateTimeOffset at, CancellationToken cancel)
    {
        List<SystemRow> archived = [];
        foreach (var facet in SystemFacets.All)
        {
            try
            {
                archived.AddRange((await rows.ReadAsync(facet, region: null, at, cancel)).Rows);
            }
            catch (RefusedRequestException)
            {
                // The snapshot keeps the figures that it has.
            }
        }

        var whole = archived.ToLookup(KeyOf);
        var sources = snapshot.Sources.Select(
            source => source.WithRows((_, listed) => listed.Select(row => whole[KeyOf(row)].FirstOrDefault() ?? row)));
        return snapshot with { Sources = [.. sources] };

        static (Type, string, string?, string) KeyOf(SystemRow row) => (row.GetType(), row.Id, row.Region, row.State);
    }

    /// <returns>The samples of each gateway.</returns>
    private async Task<List<IEnumerable<OverviewSample>>> ReadRecordingsAsync(
        DateTimeOffset before, CancellationToken cancel)
    {
        var range = new RecordRange(RecordKinds.OverviewSamples, regions.First.Id, before - OverviewTrends.Longest - RecordingLog.MaxSnapshotAge, before);
        var records = await archive.ScanAsync(range, null, cancel).Take(MaxSamples).ToListAsync(cancel);
        var byGateway = records.GroupBy(record => record.Key, record => record.Read<List<OverviewSample>>());
        return [.. byGateway.Select(batches => batches.SelectMany(samples => samples))];
    }

    /// <summary>The archive gets one sample with each snapshot, and every change of leadership in between.</summary>
    private void Archive(OverviewSnapshot snapshot, OverviewSample sample, bool isChange)
    {
        if (!intake.Options.Enabled)
        {
            return;
        }

        var (health, age) = (HealthOf(snapshot), (snapshot.At - _archivedAt).Duration());
        var isDue = !recording.IsRecording(snapshot.At) || !sample.IsContinuous
            || age >= intake.Options.SnapshotInterval
            || (age >= intake.Options.Interval && !health.SetEquals(_archivedHealth))
            || (age >= intake.Options.Interval * ArchiveIntervalsPerObjectChange && !_archivedObjects.SetEquals(ObjectsOf(snapshot)));
        if (isChange || isDue)
        {
            _unarchived.Add(sample);
        }

        if (isDue && _archiving.IsCompleted)
        {
            recording.AddSnapshot(snapshot.At);
            _archiving = ArchiveAsync(snapshot, [.. _unarchived]);
            _unarchived.Clear();

            // A starting gateway knows nothing yet, so it archives its next reading too.
            var isStarting = !sample.IsContinuous;
            (_archivedAt, _archivedHealth, _archivedObjects) = (isStarting ? default : snapshot.At, health, [.. ObjectsOf(snapshot)]);
        }
    }

    /// <summary>Readers find a snapshot by its samples, so these come last. The overview is archived even if the rows cannot be read.</summary>
    private async Task ArchiveAsync(OverviewSnapshot snapshot, List<OverviewSample> samples)
    {
        try
        {
            intake.Add(await rows.TakeAsync(new SnapshotId(snapshot.At, gateway.Value)));
        }
        finally
        {
            intake.Add(
                RecordRow.Of(RecordKinds.Overview, regions.First.Id, snapshot.At, gateway.Value,
                    ArchivedOverview.Pack(snapshot)),
                RecordRow.Of(RecordKinds.OverviewSamples, regions.First.Id, snapshot.At, gateway.Value, samples));
        }
    }
}
