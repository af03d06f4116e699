using System.Collections.Concurrent;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Alerts;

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
    public HashSet<string> Repeated()
    {
        if (_unsaved.IsEmpty)
        {
            return [];
        }

        var lines = Alerts.ReadCurrent(cluster) is { } stored ? Notified(stored) : _notified.Value;
        var notified = lines.Select(line => line.Split(' ')).ToLookup(words => words[0], words => words[1..]);
        return [.. _unsaved.Where(each => IsRepeated(each.Key, each.Value.Value)).Select(each => each.Key)];

        bool IsRepeated(string name, AlertRecord alert)
        {
            var sent = notified[name].SelectMany(grades => grades).ToList();
            var hasWorsened = sent.Count > 0 && !AlertGrades.Cover(sent, alert.View.Problem);
            return alert.Told.IsEmpty && notified.Contains(name) && !hasWorsened;
        }
    }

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
    /// <returns>
    /// For each alert, its name, and its name with each grade that was sent.
    /// </returns>
    private static string[] Notified(Dictionary<string, Shared<AlertRecord>> alerts) =>
    [
        .. from each in alerts
           let alert = each.Value.Value
           where alert.View is { State: AlertStates.Firing, Rule: not ProblemKinds.NoQuorum }
           from line in NotifiedLines(each.Key, alert)
           select line,
    ];

    private static IEnumerable<string> NotifiedLines(string name, AlertRecord alert)
    {
        var sent = (alert.Sent?.Values ?? []).SelectMany(grades => grades).Distinct().ToList();
        if (sent.Count == 0 && !alert.Told.Values.Any(state => state is AlertStates.Firing or AlertRecord.Acknowledged))
        {
            return [];
        }

        return sent.Select(grade => $"{name} {grade}").Prepend(name);
    }

    private static AlertRecord Acknowledged(AlertRecord alert, string by) => alert with { View = alert.View with { AcknowledgedBy = by } };

    private Shared<AlertRecord> WithAcknowledgement(string name, Shared<AlertRecord> alert) =>
        PendingOf(name, alert.Value, IsUnsaved(name)) is { } change
            ? alert with { Value = Acknowledged(alert.Value, change.By) }
            : alert;

    /// <summary>An acknowledgement does not apply to an alert that has since become worse.</summary>
    private PendingAcknowledgement? PendingOf(string name, AlertRecord alert, bool isUnsaved)
    {
        var change = pending.Of(name, alert.View, isUnsaved);
        return change?.At < alert.RaisedAt ? null : change;
    }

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
        Alerts.Read(cluster).GetValueOrDefault(name) is not { } stored
            || PendingOf(name, stored.Value, isUnsaved: false) is null
        || stored.Value.View.AcknowledgedBy == change.By
        || await Alerts.TryPutAsync(cluster, name, Acknowledged(stored.Value, change.By), stored.Revision, cancel) == true;
}
