using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Archive;
using Quorate.Node.Storage;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Cluster.Settings;
using Quorate.Server.Cluster.Timeline;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Records;
using Quorate.Server.Primitives.Events;

namespace Quorate.Gateway.Operations.History;

/// <summary>Hands to the archive, once a second, what a region measured and what happened there. What is heard again after a restart has the same natural keys.</summary>
internal sealed class HistoryRecorder(
    Region region, ArchiveIntake archive, SeriesSampler sampler, TimelineStore timeline, ITopologySource topology, SystemSet systems,
    ChangeFeed feed, IConfiguration configuration, GatewayId gateway, MonitoringFaults faults, TimeProvider time) : BackgroundService
{
    private readonly ChangeCollector _changes = new();
    private readonly LogCoverage _coverage = new(region.Id, gateway.Value);
    private readonly SeriesRecorder _series = new(region.Id, systems, archive, time);
    private readonly Pictures _pictures = new(region.Id, gateway.Value);
    private Dictionary<string, string?>? _settings;
    private DateTimeOffset _pictureAt;
    private string? _cluster;
    private long _notice;
    private long _term;
    private long _event;

    /// <summary>Whether an entry of the timeline is a copy of an alert or an action, which have records of their own.</summary>
    public static bool IsCopy(EventView entry) => entry.Kind is "alert" or "audit";

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        archive.Changed += AddToTimeline;
        if (!archive.Options.Enabled)
        {
            return;
        }

        sampler.Sampling += _series.Begin;
        sampler.Sampled += _series.Add;
        region.Cluster.Peek(state =>
        {
            // What the mirror has applied already was not observed, like the entries in a snapshot.
            _coverage.Note(new MirrorChange(state, [], Restored: true));
            region.Cluster.Changed += _coverage.Note;
            region.Cluster.Changed += _changes.Note;
            return true;
        });
        await foreach (var _ in time.EachSecondAsync(stoppingToken))
        {
            faults.Guard("history", Record);
        }
    }

    /// <returns>Null if the file is missing or corrupt. The caller then replaces it.</returns>
    private static Dictionary<string, string?>? ReadSettings(string file)
    {
        try
        {
            return JsonSerializer.Deserialize<Dictionary<string, string?>>(File.ReadAllBytes(file));
        }
        catch (Exception error) when (error is FileNotFoundException or JsonException)
        {
            return null;
        }
    }

    /// <summary>The timeline has the cluster's own events already. It lacks repairs.</summary>
    private void AddToTimeline(string regionId, EventView change)
    {
        var isRepair = AuditedAction.Of(change) is { TookEffect: true, Operation: "actOnSystem" or "forceReleaseLock" };
        if (regionId == region.Id && isRepair)
        {
            feed.Report(change);
        }
    }

    private void Record()
    {
        var now = time.GetUtcNow();
        RecordNotices();
        if (region.Cluster.IsReplaying)
        {
            // The mirror does not have the present state yet.
            return;
        }

        // A period is taken before its changes and archived after them, so that it never claims too much.
        var isDue = (now - _pictureAt).Duration() >= archive.Options.SnapshotInterval;
        var observed = region.Cluster.Peek(_ => _coverage.Take(isDue));
        RecordState(now);
        archive.Add(observed);
        archive.NotePass(region.Id);
        if (isDue)
        {
            archive.Add(_pictures.Take(region.Cluster, systems.Others, topology.Current, _pictureAt = now));
            RecordSettings(now);
        }
    }

    private void RecordNotices()
    {
        foreach (var notice in timeline.After(_notice))
        {
            if (!IsCopy(notice))
            {
                archive.Add(region.Id, notice, isMark: notice.Kind is "leader" or "node" or "region" or "membership" or "annotation");
            }

            _notice = notice.Id;
        }
    }

    private void RecordState(DateTimeOffset now)
    {
        // A cluster that was restored counts from where its backup did.
        if (region.Cluster.Peek(state => state.Nodes.Cluster.Value) is var cluster && cluster != _cluster)
        {
            (_cluster, _term, _event) = (cluster, 0, 0);
        }

        var (changes, terms, events, expected) = region.Cluster.Peek(state => (
            _changes.Take(state), state.Terms.All().Where(term => term.Index > _term).ToList(), state.Events.After(_event).ToList(),
            state.Events.NextAfter(_event)));
        changes.ForEach(change => archive.Add(region.Id, change));
        archive.Add(terms.Select(term => RecordRow.Of(RecordKinds.Term, region.Id, Times.Of(term.From), RecordRow.KeyOf(term.Term.Value), LeadersTopic.Of(term, null))));
        archive.Add(events.Select(item => RecordRow.Of(RecordKinds.Event, region.Id, Times.Of(item.At), RecordRow.KeyOf(item.Sequence), EventViews.Of(item))));
        if (_event > 0 && events is [var first, ..] && first.Sequence > expected)
        {
            archive.Add(ArchiveIntake.Gap(
                region.Id, now, CodedMessage.Of("archive.events_missed", ("first", expected), ("last", first.Sequence - 1), ("gateway", gateway.Value))));
        }

        (_term, _event) = (terms.LastOrDefault()?.Index ?? _term, events.LastOrDefault()?.Sequence ?? _event);
    }

    /// <summary>Those of a gateway change with a restart, so they are compared with a file.</summary>
    private void RecordSettings(DateTimeOffset now)
    {
        var file = Path.Combine(region.Options.DataDirectory, "last-settings.json");
        var settings = SettingsFeature.All(configuration, region.Cluster).ToDictionary(setting => setting.Key, setting => setting.Value);
        try
        {
            var before = _settings ?? ReadSettings(file);
            var changed = settings.Where(setting => before?.TryGetValue(setting.Key, out var was) == true && was != setting.Value).ToList();
            changed.ForEach(setting => archive.Add(region.Id, new EventView(
                0, now, "system.setting.changed", ProblemSeverities.Info, setting.Key, $"{setting.Key}: {before![setting.Key] ?? "–"} → {setting.Value ?? "–"}", gateway.Value)));
            if (_settings is null || changed.Count > 0)
            {
                DurableFile.Replace(file, JsonSerializer.SerializeToUtf8Bytes(settings));
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // What changes from now on is noticed all the same.
        }

        _settings = settings;
    }
}
