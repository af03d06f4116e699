using System.Collections.Immutable;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Cluster.Gateways;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>
/// Moves the alerts of a region from pending to firing to resolved. Gateways see some things differently, so one gateway owns
/// each alert. Owners write heartbeats, and another gateway takes over when those stop. See ADR 22.
/// </summary>
internal sealed partial class AlertKeeper(
    Region region, RegionSet regions, AlertLedger ledger, ProblemNotebook notebook, AlertSilences silences,
    IIncidentLookup incidents, ChannelRouting routing, ArchiveIntake archive, GatewayId gateway, MonitoringFaults faults,
    GatewayRegistry gateways, AlertTimeline timeline, TimeProvider time)
{
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(3);

    private static readonly SharedRecords<Stamp> Heartbeats = new(RecordBudget.Heartbeats);

    /// <summary>Written whenever an alert ends. Ids are made of its revision, so that gateways without a quorum give the same alert the same id, and the next another.</summary>
    private static readonly SharedRecords<Stamp> LastResolved = new(RecordBudget.LastResolved);

    /// <summary>A write blocks while the quorum is being lost. The round then continues, and the writes finish later.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(500);

    private const long UnstableTermMs = 10_000;

    // In rounds, which a gateway that is paused does not count.
    private const int TakeOverRounds = 12;
    private const int ResolveRounds = 5;

    /// <summary>A resolved alert stays longer than sending takes, because its firing notification may be in flight.</summary>
    private const int KeepRounds = 35;

    /// <summary>Limits the writes for a value that keeps rising.</summary>
    private const int PeakRounds = 10;

    private Dictionary<(string Gateway, long Heartbeat), int> _silent = [];
    private Dictionary<string, ProblemAbsence> _absent = [];
    private HealthEvaluation? _evaluation;
    private Dictionary<(string Rule, string? Subject), AlertPeak?> _peaks = [];
    private Task _writing = Task.CompletedTask;
    private long _rounds;

    private ClusterClient Cluster => region.Cluster;

    /// <summary>An alert that begins.</summary>
    public AlertView ViewOf(Verdict verdict)
    {
        // A term from a replay would repeat the id of an earlier alert.
        var term = Cluster.Peek(state => Cluster.IsReplaying ? null
            : Cluster.HasLeader ? state.Terms.All().LastOrDefault()?.From.UnixMs
            : CommonTerm([.. state.Terms.All().Select(each => each.From.UnixMs)], verdict.Problem.Since));
        var epoch = (term ?? verdict.Problem.Since.UtcTicks, LastResolved.ReadCurrent(Cluster)?.Values.FirstOrDefault()?.Revision);
        return new AlertView(
            RecordRow.KeyOf($"{region.Id} {KeyOf(verdict)} {epoch}"),
            verdict.Rule,
            verdict.Fires ? AlertStates.Firing : AlertStates.Pending,
            ProblemOf(verdict),
            verdict.Problem.Chart);
    }

    /// <summary>The start of the last term that all gateways know. A leader that was elected as the nodes failed may have reached only some of them.</summary>
    /// <param name="starts">In Unix milliseconds, oldest first.</param>
    public static long? CommonTerm(long[] starts, DateTimeOffset since) => starts.Length == 0
        ? null
        : starts.LastOrDefault(start => Math.Abs(start - since.ToUnixTimeMilliseconds()) > UnstableTermMs, starts[0]);

    /// <summary>The pending and the firing alerts, as earlier rounds have stored them.</summary>
    public List<AlertView> Open() =>
        [.. OpenOf(ledger.Read()).Select(alert => alert with { IncidentId = incidents.IdOf(alert) })];

    /// <inheritdoc cref="HealthFacts.NoteOf"/>
    public Func<ProblemKey, ProblemNote?> Notes()
    {
        var own = notebook.Read();
        var ofAlerts = ledger.Read().Values.Select(alert => alert.Value).Where(alert => alert.View.ResolvedAt is null)
            .ToDictionary(alert => ProblemKey.Of(alert.View), alert => alert.Note);
        return key => ofAlerts.TryGetValue(key, out var note) ? note : own.GetValueOrDefault(key);
    }

    /// <summary>Applies an evaluation to the alerts.</summary>
    public async Task<RegionAlerts> UpdateAsync(HealthEvaluation evaluation, CancellationToken cancel)
    {
        var verdicts = evaluation.Judged.DistinctBy(KeyOf).ToDictionary(KeyOf);
        var alerts = ledger.Read();
        Observe([.. alerts.Values.Select(alert => alert.Value)], verdicts, evaluation);
        if (_writing.IsCompleted)
        {
            var owns = alerts.Values.Select(alert => alert.Value).Where(alert => alert.View.State == AlertStates.Firing)
                .ToDictionary(alert => ProblemKey.Of(alert.View), alert => alert.Gateway == gateway.Value);
            notebook.Update(evaluation, owns);
            _writing = faults.GuardAsync($"alerts {region.Id}", stop => WriteAsync(alerts, verdicts, stop), cancel);
            await _writing.WaitAsync(MaxWait, time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // A replay that ends after the alerts are read must not make them look complete.
        var isCurrent = Cluster.IsCurrent();
        var records = ledger.Read();
        var repeated = ledger.Repeated();
        var tracked = records.Where(each => each.Value.Value.View.State != AlertStates.Pending).Select(each =>
        {
            var alert = each.Value.Value;
            return new TrackedAlert(alert, CurrentOf(alert.View, verdicts.GetValueOrDefault(KeyOf(alert.View))))
            {
                IsEnding = _absent.ContainsKey(alert.View.Id),
                Evidence = _absent.ContainsKey(alert.View.Id) ? null : evaluation.EvidenceOf(alert.View),
                IsOld = verdicts.GetValueOrDefault(KeyOf(alert.View))?.IsOld == true,
                IsOwn = alert.Gateway == gateway.Value && !repeated.Contains(each.Key),
            };
        }).ToList();
        var unalerted = new DeferredList<Verdict>(() => evaluation.Verdicts.DistinctBy(KeyOf)
            .Where(verdict => verdict.Fires && IsOfThisRegion(verdict))
            .ExceptBy(tracked.Where(alert => alert.Fires).Select(alert => KeyOf(alert.Current)), KeyOf)
            .Select(verdict => verdict with { Problem = ProblemOf(verdict) }));
        return new RegionAlerts(region.Id, ledger, silences, isCurrent, evaluation, tracked, unalerted);
    }

    /// <summary>
    /// Recreates the record of a lost alert that has ended, for the channels that keep its incident open until it is resolved.
    /// They ignore the resolution if they never received the alert.
    /// </summary>
    public void Restore(AlertView resolved)
    {
        var told = routing.Refresh(time.GetUtcNow()).All
            .Where(channel => channel.FollowsIncidents && channel.Accepts(resolved.Problem))
            .Select(channel => channel.View.Name).Distinct().ToImmutableDictionary(name => name, _ => AlertStates.Pending);
        if (!told.IsEmpty)
        {
            ledger.AddIfAbsent(new AlertRecord(resolved, gateway.Value, told));
        }
    }

    /// <summary>Writes this gateway's heartbeat while it owns alerts, and deletes obsolete heartbeats and silences.</summary>
    public async Task BeatAsync(CancellationToken cancel)
    {
        if (Cluster.IsReplaying)
        {
            return;
        }

        var (owners, now) = (ledger.Read().Values.Select(alert => alert.Value.Gateway).ToHashSet(), time.GetUtcNow());
        if (owners.Contains(gateway.Value))
        {
            await Heartbeats.TryPutAsync(Cluster, gateway.Value, new Stamp(now), expected: -1, cancel);
        }

        foreach (var (name, heartbeat) in Heartbeats.Read(Cluster).Where(heartbeat => !owners.Contains(heartbeat.Key)))
        {
            await Heartbeats.TryPutAsync(Cluster, name, null, heartbeat.Revision, cancel);
        }

        foreach (var (id, silence) in AlertLedger.Silences.Read(Cluster)
            .Where(silence => silences.CanDelete(silence.Value.Value)))
        {
            await AlertLedger.Silences.TryPutAsync(Cluster, id, null, silence.Revision, cancel);
        }
    }

    private static IEnumerable<AlertView> OpenOf(Dictionary<string, Shared<AlertRecord>> alerts) =>
        alerts.Values.Select(alert => alert.Value.View).Where(alert => alert.State != AlertStates.Resolved);

    private static (string Rule, string? Subject) KeyOf(Verdict verdict) => (verdict.Rule, verdict.Problem.Subject);

    private static (string Rule, string? Subject) KeyOf(AlertView alert) => (alert.Rule, alert.Problem.Subject);

    /// <summary>All regions of a process detect some problems. The first region raises their alerts.</summary>
    private bool IsOfThisRegion(Verdict verdict) => region.Id == regions.First.Id || !verdict.Problem.Info.IsOfProcess;

    private HealthProblem ProblemOf(Verdict verdict) => verdict.Problem with { Region = region.Id, IncidentId = null };

    private async Task WriteAsync(
        Dictionary<string, Shared<AlertRecord>> alerts, Dictionary<(string, string?), Verdict> verdicts, CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        await TakeOverAsync(alerts, cancel);
        foreach (var (name, (alert, revision)) in alerts)
        {
            var verdict = verdicts.GetValueOrDefault(KeyOf(alert.View));
            if (alert.Gateway != gateway.Value && !MustEscalate(alert, verdict))
            {
                // This gateway has sent a message of the alert, but could not record that.
                if (ledger.IsUnsaved(name) && Cluster.HasLeader)
                {
                    await ledger.SaveAsync(name, alert, revision, cancel);
                }

                continue;
            }

            var next = Next(alert with { Gateway = gateway.Value }, verdict, now);
            if (next != alert || (ledger.IsUnsaved(name) && Cluster.HasLeader))
            {
                await MoveAsync(name, next, revision, cancel);
            }
        }

        await AdmitAsync(alerts, verdicts, now, cancel);
        await notebook.SaveAsync(cancel);
    }

    /// <returns>Null if the record can be deleted.</returns>
    private AlertRecord? Next(AlertRecord alert, Verdict? verdict, DateTimeOffset now)
    {
        var view = alert.View;
        if (verdict is { IsUnknown: false } && view.State != AlertStates.Resolved && MustStore(alert, verdict))
        {
            alert = alert with { Note = verdict.Note };
        }

        if (verdict is { Fires: true, IsUnknown: false, Problem: var current } && view.State != AlertStates.Resolved)
        {
            alert = alert with { Condition = AlertRecord.ConditionOf(RuleOf(view)) };
            var isRegraded = current.Severity != view.Problem.Severity || alert.IsWorsenedBy(current);
            if (view.State == AlertStates.Firing && isRegraded)
            {
                return Regraded(alert, current);
            }
        }

        var absence = Cluster.HasLeader ? _absent.GetValueOrDefault(view.Id) : default;
        var isDelivered = alert.Told.Values.All(state => state == AlertStates.Resolved);
        var next = (view.State, absence.Rounds) switch
        {
            (AlertStates.Pending, _) when verdict is { Fires: true, IsUnknown: false } =>
                WithPeak(view with { Peak = null }) with { State = AlertStates.Firing, Problem = ProblemOf(verdict) },
            (AlertStates.Pending, >= ResolveRounds) => null,
            (AlertStates.Firing, >= ResolveRounds) => WithPeak(view) with
            {
                State = AlertStates.Resolved,
                // A gateway that takes over an alert may never have seen its problem, so it does not know the end.
                ResolvedAt = absence.Ending.Code == AlertEndings.Unobserved ? now : absence.Since,
                Ending = absence.EndingOf(alert, RuleOf(view), incidents.RepairsOf(view)),
            },
            (AlertStates.Firing, _) when _rounds % PeakRounds == 0 => WithPeak(view),
            (AlertStates.Resolved, >= KeepRounds) when isDelivered || now - view.ResolvedAt > TimeSpan.FromDays(1) => null,
            _ => view,
        };
        return next is null ? null : alert with { View = next };
    }

    /// <summary>A wave changes with every failure, so it is stored only as often as a peak.</summary>
    private bool MustStore(AlertRecord alert, Verdict verdict)
    {
        var isReported = alert.View.State == AlertStates.Pending ? verdict.Fires : verdict.Note.At != alert.Note?.At;
        var hasAdvanced = _rounds % PeakRounds == 0 && verdict.Note.Wave != alert.Note?.Wave;
        return isReported || hasAdvanced || !verdict.Note.IsLike(alert.Note);
    }

    /// <summary>A problem that reaches a new grade is sent again, and needs a new acknowledgement.</summary>
    private AlertRecord Regraded(AlertRecord alert, HealthProblem current)
    {
        var before = alert.View.Problem;
        var view = alert.View with { Problem = AlertGrades.Regraded(before, current) };
        var regraded = alert with { View = view, EarlierGrades = alert.Grades() };
        if (!alert.IsWorsenedBy(current))
        {
            return regraded;
        }

        view = WithPeak(view) with { AcknowledgedBy = null };
        return regraded with { View = view, Told = Raised(alert.Told), RaisedAt = time.GetUtcNow() };
    }

    /// <summary>Without a quorum, the owner may be down unnoticed. Claims decide which gateway sends.</summary>
    private bool MustEscalate(AlertRecord alert, Verdict? verdict) =>
        !Cluster.HasLeader && alert.View.State == AlertStates.Firing
        && verdict is { Fires: true, IsUnknown: false } && alert.IsWorsenedBy(verdict.Problem);

    private HealthRule? RuleOf(AlertView alert) => _evaluation?.RuleOf(alert.Rule, alert.Problem);

    /// <summary>Alertmanager is left out, because it receives each firing alert again every minute.</summary>
    private ImmutableDictionary<string, string> Raised(ImmutableDictionary<string, string> told) => told.SetItems(
        routing.Refresh(time.GetUtcNow()).All.Select(channel => channel.View)
            .Where(channel => channel.Kind != AlertChannelKinds.Alertmanager && told.ContainsKey(channel.Name))
            .Select(channel => KeyValuePair.Create(channel.Name, AlertRecord.Raised)));

    /// <summary>Whoever gets a new state into the cluster hands it to the archive.</summary>
    private async Task MoveAsync(string name, AlertRecord? after, long revision, CancellationToken cancel)
    {
        var moved = after?.View.State == AlertLedger.Alerts.Read(Cluster).GetValueOrDefault(name)?.Value.View.State ? null : after?.View;
        if (moved?.State == AlertStates.Firing && after!.FiredAt is null)
        {
            // The order of these times chooses the sender, so it must hold although the gateways' clocks differ.
            var earlier = ledger.Read().Values.Select(alert => alert.Value.FiredAt?.AddTicks(1));
            after = after with { FiredAt = earlier.Append(time.GetUtcNow()).Max() };
        }

        if (moved?.ResolvedAt is { } end)
        {
            await LastResolved.TryPutAsync(Cluster, "", new Stamp(end), expected: -1, cancel);
        }

        var isAccepted = await ledger.SaveAsync(name, after, revision, cancel);
        if (!isAccepted || moved is not { State: not AlertStates.Pending })
        {
            return;
        }

        // The timeline needs no quorum, so it shows an outage while that lasts.
        timeline.Add(moved, after!.FiredAt);
        if (!ledger.IsUnsaved(name))
        {
            var fires = moved.ResolvedAt is null;
            var outcome = AlertOutcome.Of(moved);
            archive.Add(fires ? [] : [RecordRow.Of(RecordKinds.Alert, region.Id, time.GetUtcNow(), moved.Id, outcome)]);
            archive.Add(region.Id, AlertEntries.Of(moved, after.FiredAt), isMark: fires);
        }
    }

    private async Task TakeOverAsync(Dictionary<string, Shared<AlertRecord>> alerts, CancellationToken cancel)
    {
        var heartbeats = Heartbeats.Read(Cluster);
        var others = alerts.Where(alert => Cluster.Leader is not null && alert.Value.Value.Gateway != gateway.Value)
            .ToLookup(alert => (alert.Value.Value.Gateway, heartbeats.GetValueOrDefault(alert.Value.Value.Gateway)?.Revision ?? 0));
        _silent = others.ToDictionary(owner => owner.Key, owner => _silent.GetValueOrDefault(owner.Key) + 1);
        foreach (var (name, (alert, revision)) in others.Where(owner => _silent[owner.Key] >= TakeOverRounds).SelectMany(owned => owned))
        {
            await AlertLedger.Alerts.TryPutAsync(Cluster, name, alert with { Gateway = gateway.Value }, revision, cancel);
        }
    }
}
