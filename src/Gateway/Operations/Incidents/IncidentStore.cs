using System.Runtime.CompilerServices;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Stored;

namespace Quorate.Gateway.Operations.Incidents;

/// <param name="IsReplicated">Whether the replicated state has this version.</param>
internal sealed record StoredIncident(Incident Incident, bool IsReplicated);

/// <summary>
/// This gateway's copy of the open and the recently resolved incidents. It is kept in <c>incidents.json</c>, so that it needs neither a quorum nor the
/// archive. Each version of a resolved incident is also archived.
/// </summary>
internal sealed partial class IncidentStore : IIncidentLookup, IDisposable
{
    private const int RecentCount = 50;
    private const int RecentBytes = 512 << 10;

    /// <summary>The bound on resolved incidents, including those that are not replicated yet or were only just changed.</summary>
    private const int MaxResolved = 500;

    /// <summary>The time that other gateways and the archive have to receive a change before the incident can be evicted.</summary>
    private static readonly TimeSpan MinStay = TimeSpan.FromMinutes(5);

    /// <summary>Measurements change with every poll, and each write replaces the whole file.</summary>
    private static readonly TimeSpan MaxSaveDelay = TimeSpan.FromMinutes(1);

    /// <summary>Incidents are immutable, so each version is serialized once.</summary>
    private static readonly ConditionalWeakTable<Incident, byte[]> Serialized = new();

    private readonly Lock _gate = new();
    private readonly Lock _saving = new();
    private readonly LocalCopy<List<StoredIncident>> _file;
    private readonly IncidentArchive _archive;
    private readonly TimeProvider _time;
    private volatile List<StoredIncident> _all;
    private volatile IncidentIndex _index;
    private volatile bool _mustSave;
    private long _savedAt;
    private long _version;

    public IncidentStore(RegionSet regions, IncidentArchive archive, TimeProvider time, ILogger<IncidentStore> logger)
    {
        var path = Path.Combine(regions.First.Options.DataDirectory, "incidents.json");
        (_file, _archive, _time) =
            (new(path, [], error => FileFailed(logger, path, error.Message), json: StoredJson.Lenient), archive, time);
        _all = _file.Value.FindAll(stored => Incident.IsIntact(stored?.Incident));
        if (_all.Count < _file.Value.Count)
        {
            FileFailed(logger, path, "Some incidents are corrupt and were skipped.");
            _file.Salvage(_all);
        }

        _index = new(_all.Select(stored => stored.Incident));
        _version = time.GetUtcNow().ToUnixTimeMilliseconds();

        // A crash loses the archive's last batch.
        _all.ForEach(stored => archive.Add(stored.Incident));
    }

    public event Action? Changed;

    public IReadOnlyList<StoredIncident> All => _all;

    public IncidentIndex Index => _index;

    /// <summary>The version of the live topic.</summary>
    public long Version => Interlocked.Read(ref _version);

    public static byte[] JsonOf(Incident incident) => Serialized.GetValue(incident, each => JsonSerializer.SerializeToUtf8Bytes(each, StoredJson.Lenient));

    /// <param name="id">The id of an incident or of one of its alerts.</param>
    public StoredIncident? Find(string id) =>
        _all.Find(stored => stored.Incident.Ids().Contains(id)) ?? _all.FindLast(stored => stored.Incident.Has(id));

    public string? IdOf(AlertView alert) => alert.State == AlertStates.Pending ? null : _index.Of(alert)?.Id;

    public IncidentScope? ScopeOf(string id) =>
        Find(id)?.Incident is { } incident ? new(incident.Id, incident.End(), incident.Views()) : null;

    public IEnumerable<IncidentEntry> RepairsOf(AlertView alert) =>
        (_index.Of(alert)?.RepairsOf([alert]) ?? []).Where(repair => repair.Event.At >= alert.Problem.Since);

    public void Note(string incidentId, IncidentDelivery delivery)
    {
        if (Find(incidentId)?.Incident is { } incident)
        {
            Merge(incident with { Deliveries = [delivery] });
        }
    }

    /// <summary>Records a message to a channel that receives every transition of every alert.</summary>
    public void NoteTransition(string incidentId, IncidentDelivery delivery)
    {
        if (Find(incidentId)?.Incident is not { } incident)
        {
            return;
        }

        // A flapping alert must not evict the messages to people, because their next message depends on those.
        var hasRoom = incident.Deliveries.Count < Incident.MaxDeliveries / 2;
        var last = incident.Deliveries.LastOrDefault(each => each.Channel == delivery.Channel);
        var isRecorded = delivery.State == AlertStates.Resolved
            ? hasRoom && incident.End() is not null
            : hasRoom || last?.State != delivery.State;
        if (isRecorded)
        {
            Note(incidentId, delivery);
        }
    }

    public void NoteSilence(string region, SilenceView silence, string? deletedBy = null)
    {
        DateTimeOffset? deletedAt = deletedBy is null ? null : _time.GetUtcNow();
        var copy = new IncidentSilence(silence with { Unreplicated = false }, deletedAt, deletedBy);
        foreach (var incident in _all.Select(stored => stored.Incident))
        {
            var isNew = IncidentSilence.Applies(silence, region, incident, incident.Firing())
                && !IncidentSilence.Merge(incident.Silences, [copy])!.SequenceEqual(incident.Silences ?? []);
            if (isNew)
            {
                Merge(incident with { Silences = [copy] });
            }
        }
    }

    public void Acknowledge(AlertView acknowledged, string? reason)
    {
        if (_index.Of(acknowledged) is { } incident)
        {
            var acknowledgement = new IncidentAcknowledgement(_time.GetUtcNow(), acknowledged.AcknowledgedBy!, reason);
            Merge(incident.WithAcknowledged(acknowledged.Id, acknowledgement));
            Save();
        }
    }

    /// <summary>Merges a version of an incident into this gateway's copy.</summary>
    /// <param name="isReplicated">Whether the version comes from the replicated state.</param>
    public StoredIncident Merge(Incident incident, bool isReplicated = false)
    {
        lock (_gate)
        {
            var same = _all.FindAll(stored => stored.Incident.IsSameAs(incident));
            var merged = same.Aggregate(incident.Merge(incident), (result, stored) => stored.Incident.Merge(result));
            var json = JsonOf(merged);
            var isComplete = isReplicated && json.AsSpan().SequenceEqual(JsonOf(incident));
            if (same is [var only] && json.AsSpan().SequenceEqual(JsonOf(only.Incident)) && (!isReplicated || only.IsReplicated == isComplete))
            {
                return only;
            }

            var result = new StoredIncident(merged, isComplete);
            _archive.Add(merged);
            _all = Evict([.. _all.Except(same), result]);
            _index = new(_all.Select(stored => stored.Incident));
            if (same.Count != 1 || !HasSameEvents(same[0].Incident, merged))
            {
                _mustSave = true;
            }

            Publish();
            return result;
        }
    }

    /// <summary>Notifies the subscribers of the live topic.</summary>
    public void Publish()
    {
        lock (_gate)
        {
            Interlocked.Exchange(ref _version, Math.Max(_version + 1, _time.GetUtcNow().ToUnixTimeMilliseconds()));
        }

        Changed?.Invoke();
    }

    /// <summary>Writes the file if it is out of date. After a failure, the incidents stay in memory and are still replicated.</summary>
    public void Save()
    {
        lock (_saving)
        {
            _mustSave = false;
            _savedAt = _time.GetTimestamp();
            _file.Update(_ => _all);
        }
    }

    /// <summary>Like <see cref="Save"/>, but new measurements alone wait for <see cref="MaxSaveDelay"/>.</summary>
    public void SaveIfDue()
    {
        lock (_saving)
        {
            if (_mustSave || _time.GetElapsedTime(_savedAt) >= MaxSaveDelay)
            {
                Save();
                return;
            }

            // Retries a failed write.
            _file.Update(saved => saved);
        }
    }

    public void Dispose() => Save();

    /// <summary>Whether two versions differ only in measurements, such as peaks, evidence and job errors.</summary>
    private static bool HasSameEvents(Incident before, Incident after) =>
        before.Ids().SequenceEqual(after.Ids())
        && before.Nodes.SequenceEqual(after.Nodes)
        && before.Acknowledgements.SequenceEqual(after.Acknowledgements)
        && before.Notes.SequenceEqual(after.Notes)
        && (before.Silences ?? []).SequenceEqual(after.Silences ?? [])
        && before.Deliveries.SequenceEqual(after.Deliveries)
        && before.Alerts.Select(EventsOf).SequenceEqual(after.Alerts.Select(EventsOf));

    private static object EventsOf(IncidentAlert alert) => (
        alert.View.Id, alert.View.State, alert.View.Problem.Severity, alert.View.ResolvedAt, alert.View.Ending?.Code,
        alert.View.AcknowledgedBy, alert.View.SilencedUntil, alert.RaisedAt, alert.Repairs?.Count);

    private List<StoredIncident> Evict(List<StoredIncident> all)
    {
        var resolved = from stored in all
                       let end = stored.Incident.End()
                       where end is not null
                       let changedAt = stored.Incident.Notes.Select(note => note.At).Concat(stored.Incident.Acknowledgements.Select(each => each.At))
                           .Append(end!.Value).Max()
                       orderby changedAt descending
                       select (Stored: stored, IsSettled: stored.IsReplicated && _time.GetUtcNow() - changedAt > MinStay);
        var (count, bytes) = (0, 0L);
        foreach (var (stored, isSettled) in resolved.ToList())
        {
            (count, bytes) = (count + 1, bytes + JsonOf(stored.Incident).Length);
            if (count > MaxResolved || (isSettled && (count > RecentCount || bytes > RecentBytes)))
            {
                all.Remove(stored);
            }
        }

        return all;
    }

    [LoggerMessage(3385, LogLevel.Warning, "The incidents in {File} cannot be read or written: {Problem} Free disk space, or check the file's owner.")]
    private static partial void FileFailed(ILogger logger, string file, string problem);
}
