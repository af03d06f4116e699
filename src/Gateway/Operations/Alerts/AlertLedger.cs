using System.Collections.Concurrent;
using System.Collections.Immutable;
using Quorate.Gateway.Archive;
using Quorate.Gateway.Health;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Records;

namespace Quorate.Gateway.Alerts;

/// <summary>An alert as gateways share it.</summary>
/// <param name="Gateway">Who judges it and tells of it: the one that noticed it, as long as that one lives.</param>
/// <param name="Told">The state that each channel knows of; pending for one that could not be reached.</param>
internal sealed record AlertRecord(AlertView View, string Gateway, ImmutableDictionary<string, string> Told)
{
    /// <summary>In <see cref="Told"/>: a channel that follows incidents has also received the acknowledgement.</summary>
    public const string Acknowledged = "acknowledged";

    /// <summary>In <see cref="Told"/>: people know that the alert has ended, and still await the end of its incident.</summary>
    public const string PartlyResolved = "partly_resolved";

    /// <summary>In <see cref="Told"/>: the alert has become worse since the channel received it.</summary>
    public const string Raised = "raised";
}

/// <summary>
/// The alerts and silences of a region, in the replicated state. Every change is a compare-and-swap, so that one gateway makes it. A change that the
/// cluster cannot store, as without a quorum, applies at this gateway until it can. During a replay, the mirror's records are not read.
/// </summary>
internal sealed class AlertLedger(ClusterClient cluster, PendingAlertChanges pending, AlertFiles files)
{
    public static readonly SharedRecords<AlertRecord> Alerts = new(RecordBudget.Alerts);
    public static readonly SharedRecords<SilenceView> Silences = new(RecordBudget.Silences);

    private readonly ConcurrentDictionary<string, Shared<AlertRecord>> _unsaved = [];
    private readonly LocalCopy<SilenceView[]> _knownSilences = files.Open<SilenceView[]>("silences", []);
    private readonly LocalCopy<string[]> _notified = files.Open<string[]>("notified", []);
    private readonly Func<ClusterClient, Dictionary<string, Shared<SilenceView>>?> _changedSilences = Silences.Watch();
    private readonly Func<ClusterClient, Dictionary<string, Shared<AlertRecord>>?> _changedAlerts = Alerts.Watch();

    public PendingAlertChanges Pending => pending;

    public static string NameOf(string rule, string? subject) => RecordRow.KeyOf($"{rule} {subject}");

    /// <summary>The unsaved alerts are copied first, because an alert leaves them after the mirror has it.</summary>
    public Dictionary<string, Shared<AlertRecord>> Read() => _unsaved.ToArray().UnionBy(Alerts.ReadCurrent(cluster) ?? [], alert => alert.Key)
        .ToDictionary(alert => alert.Key, alert => WithAcknowledgement(alert.Key, alert.Value));

    public bool IsUnsaved(string name) => _unsaved.ContainsKey(name);

    /// <summary>Adds an unsaved alert, unless its rule and subject have a record. The next round stores it.</summary>
    public void AddIfAbsent(AlertRecord alert)
    {
        var name = NameOf(alert.View.Rule, alert.View.Problem.Subject);
        if (!Read().ContainsKey(name))
        {
            _unsaved.TryAdd(name, new Shared<AlertRecord>(alert, 0));
        }
    }

    /// <summary>The names of the alerts that were detected again during a replay, after the channels had received them.</summary>
    public HashSet<string> Repeated() => _unsaved.IsEmpty ? [] :
    [
        .. (Alerts.ReadCurrent(cluster) is { } stored ? Notified(stored) : _notified.Value)
            .Where(name => _unsaved.GetValueOrDefault(name) is { Value.Told.IsEmpty: true }),
    ];

    /// <summary>Whether the alert has an acknowledgement or a silence that only this gateway knows.</summary>
    public bool HasPendingChange(AlertView alert) => NameOf(alert.Rule, alert.Problem.Subject) is var name
        && (pending.Of(name, alert, IsUnsaved(name)) is not null
            || pending.Silences.ContainsKey(name) || pending.Silences.ContainsKey(NameOf(alert.Rule, null)));

    /// <summary>The silences by id, including expired ones that are not deleted yet.</summary>
    public Dictionary<string, SilenceView> ReadSilences()
    {
        // Pending changes are read first, because replication removes them after the mirror has them.
        var changes = pending.Silences;
        var stored = Silences.ReadCurrent(cluster)?.Values.Select(silence => silence.Value) ?? _knownSilences.Value;
        return stored.Where(silence => !changes.ContainsKey(silence.Id))
            .Concat(changes.Values.Select(change => change.Silence).OfType<SilenceView>().Select(silence => silence with { Unreplicated = true }))
            .ToDictionary(silence => silence.Id);
    }

    /// <param name="alert">Null deletes it.</param>
    /// <returns>False when somebody else changed it first.</returns>
    public async Task<bool> SaveAsync(string name, AlertRecord? alert, long revision, CancellationToken cancel)
    {
        var saved = await Alerts.TryPutAsync(cluster, name, alert, revision, cancel);
        if (saved == false && IsUnsaved(name) && Alerts.Read(cluster).GetValueOrDefault(name) is { } stored
            && stored.Value.View.ResolvedAt < alert?.View.Problem.Since)
        {
            // The alert began during a replay, when the record of its previous occurrence was unknown.
            saved = await Alerts.TryPutAsync(cluster, name, alert, stored.Revision, cancel);
        }

        if (saved is null && alert is not null)
        {
            _unsaved[name] = new(alert, revision);
        }
        else
        {
            _unsaved.TryRemove(name, out _);
        }

        return saved != false;
    }

    /// <summary>Replicates the pending changes, and stores what the next replay needs.</summary>
    public async Task SynchronizeAsync(CancellationToken cancel)
    {
        foreach (var (id, change) in pending.Silences)
        {
            if (cluster.IsCurrent() && await ReplicateAsync(id, change, cancel))
            {
                Cache();
                pending.Remove(id, change);
            }
        }

        foreach (var (name, change) in pending.Acknowledgements)
        {
            if (cluster.IsCurrent() && !IsUnsaved(name) && await ReplicateAsync(name, change, cancel))
            {
                pending.Remove(name, change);
            }
        }

        Cache();
    }

    /// <summary>A lost quorum is always notified again, because the stored alert cannot be of the present outage.</summary>
    private static string[] Notified(Dictionary<string, Shared<AlertRecord>> alerts) =>
    [
        .. from each in alerts
           let alert = each.Value.Value
           where alert.View is { State: AlertStates.Firing, Rule: not ProblemKinds.NoQuorum }
           where alert.Told.Values.Any(state => state is AlertStates.Firing or AlertRecord.Acknowledged)
           select each.Key,
    ];

    private static AlertRecord Acknowledged(AlertRecord alert, string by) => alert with { View = alert.View with { AcknowledgedBy = by } };

    private Shared<AlertRecord> WithAcknowledgement(string name, Shared<AlertRecord> alert) =>
        pending.Of(name, alert.Value.View, IsUnsaved(name)) is { } change ? alert with { Value = Acknowledged(alert.Value, change.By) } : alert;

    private void Cache()
    {
        _knownSilences.Update(known => _changedSilences(cluster) is { } silences ? [.. silences.Values.Select(silence => silence.Value)] : known);
        _notified.Update(known => _changedAlerts(cluster) is { } alerts ? Notified(alerts) : known);
    }

    /// <returns>True if the change is stored or obsolete.</returns>
    private async Task<bool> ReplicateAsync(string id, PendingSilence change, CancellationToken cancel)
    {
        var stored = Silences.Read(cluster).GetValueOrDefault(id);
        return stored?.Value.Until > change.ReplacesUntil || await Silences.TryPutAsync(cluster, id, change.Silence, stored?.Revision ?? 0, cancel) == true;
    }

    /// <returns>True if the change is stored or obsolete.</returns>
    private async Task<bool> ReplicateAsync(string name, PendingAcknowledgement change, CancellationToken cancel) =>
        Alerts.Read(cluster).GetValueOrDefault(name) is not { } stored || pending.Of(name, stored.Value.View, isUnsaved: false) is null
        || stored.Value.View.AcknowledgedBy == change.By
        || await Alerts.TryPutAsync(cluster, name, Acknowledged(stored.Value, change.By), stored.Revision, cancel) == true;
}
