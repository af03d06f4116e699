using System.Collections.Immutable;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>
/// Begins the alerts that <see cref="AlertAdmission"/> chooses, and ends those that make room for them.
/// </summary>
internal sealed partial class AlertKeeper
{
    /// <summary>The time that a starting gateway has to find the leader.</summary>
    private const int ConnectRounds = 5;

    /// <summary>After this time, a duplicate is better than an alert that waits for the end of a replay.</summary>
    private const int MaxLoadingRounds = 120;

    /// <summary>The resting problems take turns as candidates for the places that other alerts have freed.</summary>
    private const int RestingPerRound = 100;

    private int _loadingRounds;

    private async Task AdmitAsync(
        Dictionary<string, Shared<AlertRecord>> alerts, Dictionary<(string, string?), Verdict> verdicts,
        DateTimeOffset now, CancellationToken cancel)
    {
        _loadingRounds = Cluster.IsReplaying ? _loadingRounds + 1 : 0;
        var covering = silences.Covering();
        var open = alerts.Values.Select(alert => alert.Value).Where(alert => alert.View.State != AlertStates.Resolved)
            .Select(alert => new OpenAlert(alert, verdicts.GetValueOrDefault(KeyOf(alert.View)), IsHandled(alert.View)))
            .ToList();

        // Another gateway can have seen the end of a problem that this gateway's older reading still has.
        var ended = alerts.Values.Select(alert => alert.Value.View)
            .Where(alert => alert.Ending?.Code is AlertEndings.Cleared or AlertEndings.Removed or AlertEndings.Skipped)
            .ToLookup(ProblemKey.Of, alert => alert.ResolvedAt);
        var resting = _evaluation!.Resting.InTurn(_rounds, RestingPerRound);
        var fresh = verdicts.Values.Concat(resting).ExceptBy(open.Select(alert => KeyOf(alert.Record.View)), KeyOf)
            .Where(verdict => !verdict.IsUnknown && IsOfThisRegion(verdict) && !(verdict.ReadAt < ended[verdict.Key].Max()))
            .Where(verdict => !AwaitsState(verdict))
            .Where(verdict => verdict.Fires || (!verdict.IsDated && now - verdict.Problem.Since >= Verdict.Noteworthy));
        var room = AlertAdmission.MaxOpen - open.Count;
        foreach (var rule in fresh.GroupBy(verdict => verdict.Rule).ToList())
        {
            var ofRule = open.FindAll(alert => alert.Record.View.Rule == rule.Key);
            var admission = AlertAdmission.Of([.. rule], ofRule, routing, !Cluster.IsReplaying, now);
            foreach (var verdict in admission.Covered)
            {
                notebook.Cover(verdict.Key, verdict.Note, verdict.Problem.Since);
            }

            foreach (var verdict in admission.New.Concat(admission.Further.Take(room - admission.New.Count)))
            {
                await BeginAsync(verdict, alerts, cancel);
                room--;
            }
        }

        // Resolving needs a quorum. Until it returns, the further alerts are only in this gateway's memory.
        for (; room < 0 && Cluster.HasLeader && AlertAdmission.NextToDisplace(open) is { } oldest; room++)
        {
            open.Remove(oldest);
            await DisplaceAsync(oldest.Record.View, now, cancel);
        }

        bool IsHandled(AlertView alert) => alert.AcknowledgedBy is not null || covering(alert) is not null;
    }

    /// <summary>
    /// The state that is being loaded may already have the alert, or its silence. The only gateway of a cluster still
    /// reports that cluster's faults, which may be why it cannot load.
    /// </summary>
    private bool AwaitsState(Verdict verdict)
    {
        var limit = Cluster.HasLeader ? MaxLoadingRounds : ConnectRounds;
        return _loadingRounds > 0 && _loadingRounds <= limit && (verdict.Problem.Target.IsAttached || gateways.HasPeer);
    }

    /// <summary>
    /// Only the channels that keep the alert's state receive this end. People would read it as a repair.
    /// </summary>
    private async Task DisplaceAsync(AlertView view, DateTimeOffset now, CancellationToken cancel)
    {
        var name = AlertLedger.NameOf(view.Rule, view.Problem.Subject);
        if (ledger.Read().GetValueOrDefault(name) is not { Value: { View.ResolvedAt: null } alert } stored)
        {
            return;
        }

        var people = routing.Refresh(now).All.Where(channel => channel.IsForPeople && !channel.FollowsIncidents);
        var message = $"The problem remains. At the limit of {AlertAdmission.MaxOpen} alerts, it made room for a new one.";
        var ending = new AlertEnding(AlertEndings.Displaced, message);
        var displaced = alert with
        {
            View = WithPeak(alert.View) with { State = AlertStates.Resolved, ResolvedAt = now, Ending = ending },
            Gateway = gateway.Value,
            Told = alert.Told.RemoveRange(people.Select(channel => channel.View.Name)),
        };
        notebook.Cover(ProblemKey.Of(view), alert.Note ?? new(view.Problem.Since), view.Problem.Since);
        await MoveAsync(name, displaced, stored.Revision, cancel);
    }

    /// <summary>
    /// For a channel that has not received the end of the last alert, that one continues. It keeps its id only for the receivers
    /// that pair the transitions by id. All others would discard the new transitions as duplicates.
    /// </summary>
    private Task BeginAsync(Verdict verdict, Dictionary<string, Shared<AlertRecord>> alerts, CancellationToken cancel)
    {
        var (name, view) = (AlertLedger.NameOf(verdict.Rule, verdict.Problem.Subject), WithPeak(ViewOf(verdict)));
        var last = alerts.GetValueOrDefault(name);
        var told = last?.Value.Told.Where(channel => channel.Value != AlertStates.Resolved).ToImmutableDictionary() ?? [];
        if (!told.IsEmpty && !verdict.Fires)
        {
            return Task.CompletedTask;
        }

        if (routing.Refresh(time.GetUtcNow()).All.Any(channel => !channel.IsForPeople && told.ContainsKey(channel.View.Name)))
        {
            view = view with { Id = last!.Value.View.Id };
        }

        var note = verdict.Note with { At = time.GetUtcNow(), IsCovered = false, IsSettled = false, Since = null };
        var alert = new AlertRecord(view, gateway.Value, told)
        {
            Condition = AlertRecord.ConditionOf(RuleOf(view)),
            Note = note,
        };
        if (last is { Value: var earlier } && !told.IsEmpty)
        {
            alert = alert with
            {
                Told = earlier.IsWorsenedBy(view.Problem) ? Raised(told) : told,
                Sent = earlier.Sent?.Where(channel => told.ContainsKey(channel.Key)).ToImmutableDictionary(),
                EarlierGrades = earlier.Grades(),
            };
        }

        return MoveAsync(name, alert, last?.Revision ?? 0, cancel);
    }
}
