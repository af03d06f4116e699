using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>The stage of a round that records the alerts of all regions of the process in incidents.</summary>
internal sealed class IncidentTracker(IncidentStore store, IncidentRepairs repairs, RegionSet regions, TimeProvider time)
{
    /// <summary>An alert that was raised without a quorum is lost when its gateway restarts. Its gateway has this many rounds to replicate it.</summary>
    private const int MissingRounds = 10;

    /// <summary>A gateway has only the recent actions, so it also looks for repairs while an alert fires.</summary>
    private const int RepairRounds = 10;

    private static readonly TimeSpan RepairWindow = TimeSpan.FromSeconds(3 * RepairRounds);

    private static readonly AlertEnding Unobserved = new(AlertEndings.Unobserved, "No gateway observed the end of the problem.");

    private Dictionary<string, AlertView> _seen = [];
    private Dictionary<string, (int Rounds, DateTimeOffset Since)> _missing = [];
    private volatile Dictionary<(string? Region, string Kind, string? Subject), AlertView> _current = [];
    private volatile Dictionary<(string? Region, string Kind, string? Subject), AlertEvidence> _evidence = [];

    /// <summary>For each firing alert: its peak, and its evidence at that time.</summary>
    private Dictionary<string, (AlertPeak? Peak, AlertEvidence Evidence)> _peaks = [];

    /// <summary>For each evaluated region, the nodes that are down now.</summary>
    private volatile Dictionary<string, HashSet<string?>> _down = [];
    private List<SilenceView> _silences = [];
    private long _rounds;

    /// <summary>The alerts that the last round has ended because no gateway has them any more.</summary>
    public IReadOnlyList<AlertView> Lost { get; private set; } = [];

    /// <summary>Gives a firing alert the current values and peak of its problem.</summary>
    public AlertView Refresh(AlertView alert)
    {
        var now = alert.ResolvedAt is null ? _current.GetValueOrDefault(Incident.KeyOf(alert.Problem)) : null;
        return now is null ? alert : alert with
        {
            Problem = now.Problem with { Since = alert.Problem.Since },
            Peak = AlertOutcome.Worst(alert.Problem, alert.Peak, now.Peak),
            Evidence = _evidence.GetValueOrDefault(Incident.KeyOf(alert.Problem)) ?? alert.Evidence,
        };
    }

    /// <summary>
    /// The nodes that are down now. Their alerts do not show that, because no alert ends without a quorum.
    /// </summary>
    /// <returns>Null if this gateway has not evaluated the region.</returns>
    public IReadOnlySet<string?>? DownNodesOf(string region) => _down.GetValueOrDefault(region);

    public IncidentIndex Update(IReadOnlyList<RegionAlerts> updated, IReadOnlyList<AlertCluster> clusters)
    {
        var alerts = updated.SelectMany(region => region.Alerts).DistinctBy(alert => alert.Current.Id).ToList();
        var stored = alerts.ToDictionary(alert => alert.Current.Id, alert => alert.Record.View);

        // Only changes are recorded, so that gateways which see an alert differently do not overwrite each other in turn.
        Record(stored.Values.Where(
            alert => !_seen.TryGetValue(alert.Id, out var seen) || Differs(alert, seen) || alert.Peak != seen.Peak));
        _seen = stored;
        if (updated.SelectMany(region => region.Alerts).Any(alert => alert.Fires && NeedsIncident(alert.Record.View)))
        {
            Assign(clusters);
        }

        RecordEvidence(alerts);
        EndMissingAlerts(updated);
        _rounds++;
        var applied = repairs.TakeApplied();
        if (_rounds % RepairRounds == 0 || applied.Count > 0)
        {
            RecordRepairs(applied);
        }

        var down = updated.ToDictionary(region => region.Region, DownIn);
        var current = alerts.Where(alert => alert.Fires).Select(alert => alert.Current)
            .DistinctBy(alert => Incident.KeyOf(alert.Problem)).ToDictionary(alert => Incident.KeyOf(alert.Problem));
        var evidence = alerts.Where(alert => alert is { Fires: true, Evidence: not null })
            .DistinctBy(alert => Incident.KeyOf(alert.Current.Problem))
            .ToDictionary(alert => Incident.KeyOf(alert.Current.Problem), alert => alert.Evidence!);
        var silences = updated.SelectMany(region => region.Silences.Active()).ToList();
        var hasChanged = current.Count != _current.Count || current.Except(_current).Any() || !silences.SequenceEqual(_silences)
            || evidence.Any(each => !IsSame(each.Value, _evidence.GetValueOrDefault(each.Key)))
            || down.Any(each => !each.Value.SetEquals(_down.GetValueOrDefault(each.Key) ?? []));
        _down = down;
        _current = current;
        _evidence = evidence;
        _silences = silences;
        if (hasChanged)
        {
            store.Publish();
        }

        store.SaveIfDue();
        return store.Index;
    }

    private static HashSet<string?> DownIn(RegionAlerts region)
    {
        // Without a quorum, a rule still finds a node that is not running. It cannot confirm any other failure.
        var found = region.Evaluation.Firing();
        var unconfirmed = region.Alerts.Where(alert => alert is { Fires: true, IsEnding: false })
            .Select(alert => alert.Record.View.Problem)
            .Where(problem => problem.Evidence.Node?.Condition is not (NodeConditions.Down or NodeConditions.NotReachable));
        return [.. found.Concat(unconfirmed).Where(ProblemGrouping.IsFailedNode).Select(problem => problem.Subject)];
    }

    private static bool Differs(AlertView alert, AlertView other) =>
        alert.State != other.State || alert.Problem.Severity != other.Problem.Severity
        || AlertGrades.HasWorsened(other.Problem, alert.Problem)
        || (alert.AcknowledgedBy is not null && alert.AcknowledgedBy != other.AcknowledgedBy);

    private static IncidentAlert WithEvidence(IncidentAlert alert, AlertEvidence evidence)
    {
        var merged = alert.Merge(alert with { Evidence = evidence });
        return IsSame(merged.Evidence!, alert.Evidence) ? alert : merged;
    }

    private static bool IsSame(AlertEvidence evidence, AlertEvidence? other) =>
        other is not null && evidence.Figures.SequenceEqual(other.Figures) && evidence.Documents.SequenceEqual(other.Documents);

    private List<Incident> Open() => [.. store.All.Select(stored => stored.Incident).Where(incident => incident.End() is null)];

    /// <summary>The previous round has the cause that the problem had before an action.</summary>
    private IncidentAlert WithRepairs(IncidentAlert alert, Func<AlertView, List<IncidentEntry>> read)
    {
        var found = read(Refresh(alert.View) with { Evidence = alert.Evidence });
        return found.Count > 0 ? alert.Merge(alert with { Repairs = found }) : alert;
    }

    private void Record(IEnumerable<AlertView> changed)
    {
        var byId = changed.ToDictionary(alert => alert.Id);
        foreach (var incident in byId.Count == 0 ? [] : store.All.Select(stored => stored.Incident))
        {
            // A later occurrence with the same id is assigned like a new alert.
            Change(incident, known => byId.TryGetValue(known.View.Id, out var alert)
                && !(known.View.ResolvedAt < alert.Problem.Since)
                ? Apply(known, alert)
                : known);
        }
    }

    private IncidentAlert Apply(IncidentAlert known, AlertView alert)
    {
        known = _peaks.TryGetValue(alert.Id, out var peak) ? WithEvidence(known, peak.Evidence) : known;
        var view = known.View with { Peak = AlertOutcome.Worst(alert.Problem, known.View.Peak, alert.Peak) };
        if (!Differs(alert, view))
        {
            return known with { View = view };
        }

        // An alert that returns to a grade that it has had keeps its acknowledgement.
        if (AlertGrades.HasWorsened(view.Problem, alert.Problem) && alert.AcknowledgedBy is null)
        {
            known = known with { RaisedAt = time.GetUtcNow() };
            view = view with { AcknowledgedBy = null };
        }

        view = view with
        {
            Problem = AlertGrades.Regraded(view.Problem, alert.Problem),
            State = alert.State,
            ResolvedAt = alert.ResolvedAt,
            Ending = alert.Ending,
            AcknowledgedBy = alert.AcknowledgedBy ?? view.AcknowledgedBy,
        };
        return WithRepairs(
            known with { View = view, Version = known.Version + 1 }, repairs.Read(view.Problem.Since, time.GetUtcNow()));
    }

    /// <summary>
    /// Remembers the evidence of each new peak, which is stored together with the peak. The first evidence and further documents
    /// are stored immediately.
    /// </summary>
    private void RecordEvidence(List<TrackedAlert> alerts)
    {
        _peaks = _peaks.IntersectBy(alerts.Where(alert => alert.Fires).Select(alert => alert.Current.Id), each => each.Key)
            .ToDictionary();
        foreach (var alert in alerts.Where(alert => alert is { Fires: true, IsOwn: true }))
        {
            var view = alert.Current;
            if (alert.Evidence is not { } evidence || store.Index.Of(view) is not { } incident)
            {
                continue;
            }

            var stored = incident.EvidenceOf(view);
            var isNewPeak = view.Peak is { } peak && peak.Value == view.Problem.Value
                && peak != _peaks.GetValueOrDefault(view.Id).Peak;
            if (isNewPeak)
            {
                _peaks[view.Id] = (view.Peak, evidence);
            }

            var first = stored is null ? evidence : stored with { Documents = evidence.Documents };
            Change(incident, known => known.View.Id == view.Id ? WithEvidence(known, first) : known);
        }
    }

    private bool NeedsIncident(AlertView alert) =>
        store.Index.Of(alert) is not { } known || known.Views().First(each => each.Id == alert.Id).ResolvedAt < alert.Problem.Since;

    private void Assign(IReadOnlyList<AlertCluster> clusters)
    {
        foreach (var cluster in clusters)
        {
            foreach (var alert in cluster.Alerts.Select(alert => alert.Record.View))
            {
                var known = store.Index.Of(alert);
                if (NeedsIncident(alert))
                {
                    var (recent, since) =
                        IncidentAssignment.RecentOf(alert.Problem, store.All.Select(stored => stored.Incident), time.GetUtcNow());
                    since = IncidentAssignment.StartWithin(cluster.Group, alert.Problem, since);
                    var dated = alert with { Problem = alert.Problem with { Since = since } };
                    store.Merge(IncidentAssignment.Assign(dated, cluster.Group, Open(), isReturning: known is not null, recent));
                }
            }
        }
    }

    /// <summary>
    /// Ends the alerts that no gateway has any more, unless their condition may still hold and has no other alert.
    /// </summary>
    private void EndMissingAlerts(IReadOnlyList<RegionAlerts> updated)
    {
        var missing = Open().SelectMany(incident => incident.Firing()).DistinctBy(alert => alert.Id)
            .Where(alert => _seen.GetValueOrDefault(alert.Id)?.State != AlertStates.Firing && CanEnd(alert)).ToList();
        _missing = missing.ToDictionary(
            alert => alert.Id,
            alert => _missing.TryGetValue(alert.Id, out var known) ? (known.Rounds + 1, known.Since) : (1, time.GetUtcNow()));
        Lost = missing.Where(alert => _missing[alert.Id].Rounds >= MissingRounds).Select(alert => alert with
        {
            State = AlertStates.Resolved,
            ResolvedAt = SeenAs(alert)?.ResolvedAt ?? _missing[alert.Id].Since,
            Ending = SeenAs(alert)?.Ending ?? Unobserved,
        }).ToList();
        Record(Lost);

        // This gateway cannot tell for a region that only other gateways serve. A region that no longer exists has no problems.
        bool CanEnd(AlertView alert)
        {
            var region = updated.FirstOrDefault(each => each.Region == alert.Problem.Region);
            if (region is null)
            {
                return regions.Find(alert.Problem.Region!) is null && !regions.Options.All.Contains(alert.Problem.Region)
                    && regions.First.Cluster.IsCurrent();
            }

            var mayHold = region.Evaluation.IsUnknown(alert.Rule, alert.Problem)
                || region.Evaluation.Resting.Holds(ProblemKey.Of(alert))
                || region.Evaluation.Judged.Any(
                    verdict => verdict.Rule == alert.Rule && verdict.Problem.Subject == alert.Problem.Subject);
            var hasSuccessor =
                region.Alerts.Any(other => other.Fires && Incident.KeyOf(other.Current.Problem) == Incident.KeyOf(alert.Problem));
            return region.IsCurrent && (hasSuccessor || !mayHold);
        }
    }

    /// <summary>Without a quorum, two gateways can have one occurrence of a problem under different ids.</summary>
    private AlertView? SeenAs(AlertView lost) => _seen.GetValueOrDefault(lost.Id) ?? _seen.Values.FirstOrDefault(
        other => Incident.KeyOf(other.Problem) == Incident.KeyOf(lost.Problem) && other.ResolvedAt > lost.Problem.Since);

    /// <summary>An action on many jobs can end just after the alert that it has resolved.</summary>
    private void RecordRepairs(ILookup<string?, AppliedAction> applied)
    {
        var from = time.GetUtcNow() - RepairWindow;
        var read = repairs.Read(from, time.GetUtcNow(), applied);
        foreach (var incident in store.All.Select(stored => stored.Incident))
        {
            Change(incident, alert => alert.View.ResolvedAt < from ? alert : WithRepairs(alert, read));
        }
    }

    private void Change(Incident incident, Func<IncidentAlert, IncidentAlert> change)
    {
        var changed = incident.Alerts.Select(change).ToList();
        if (!changed.SequenceEqual(incident.Alerts))
        {
            store.Merge(incident with { Alerts = changed });
        }
    }
}
