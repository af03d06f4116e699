using Quorate.Gateway.Operations.Health;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>Follows what this gateway sees of each alert's problem: its present values, its peak and its end.</summary>
internal sealed partial class AlertKeeper
{
    /// <summary>Tracks each problem's peak, and since when the condition of an alert has been absent.</summary>
    private void Observe(
        List<AlertRecord> records, Dictionary<(string, string?), Verdict> verdicts, HealthEvaluation evaluation)
    {
        var now = time.GetUtcNow();
        var alerts = records.ConvertAll(alert => alert.View);
        _rounds++;
        _evaluation = evaluation;
        var observed = records.Where(alert => CanSeeEnd(alert, evaluation)).Select(alert => alert.View);
        _absent = observed.Where(IsAbsent).DistinctBy(alert => alert.Id).ToDictionary(
            alert => alert.Id,
            alert => _absent.TryGetValue(alert.Id, out var known)
                ? known with { Rounds = known.Rounds + 1 }
                : ProblemAbsence.Begin(WithPeak(alert), evaluation, now, wasSeen: _peaks.ContainsKey(KeyOf(alert))));
        var peaks = _peaks.IntersectBy(alerts.Where(alert => alert.ResolvedAt is null).Select(KeyOf), each => each.Key)
            .ToDictionary();
        var firing = alerts.Where(alert => alert.State == AlertStates.Firing).Select(KeyOf).ToHashSet();
        foreach (var (key, verdict) in verdicts.Where(each => !each.Value.IsUnknown))
        {
            var problem = verdict.Problem;
            var earlier = _peaks.GetValueOrDefault(key);
            var isSameOccurrence = peaks.ContainsKey(key) || earlier?.At >= problem.Since;
            var measured = AlertOutcome.Measure(problem, verdict.MeasuredAt ?? now);
            var peak = AlertOutcome.Worst(problem, isSameOccurrence ? Dated(earlier) : null, measured);

            // The record has the description with which the alert fired: a stalled group may since have lost its last consumer.
            var isProvisional = peak?.Value == problem.Value && !firing.Contains(key);
            if (isProvisional && peak is not null)
            {
                peak = peak with { Message = problem.Message, Detail = problem.Detail, Evidence = problem.Evidence };
            }

            peaks[key] = peak;
        }

        _peaks = peaks;

        // Without a quorum, a gateway cannot see all problems of its own cluster.
        bool IsAbsent(AlertView alert) => alert.ResolvedAt is not null
            || ((Cluster.HasLeader || alert.Problem.Info.IsAttached)
                && !(verdicts.TryGetValue(KeyOf(alert), out var found) && (found.Fires || alert.State == AlertStates.Pending))
                && (alert.State == AlertStates.Pending || !MayHold(alert)));

        bool MayHold(AlertView alert) => evaluation.IsUnknown(alert.Rule, alert.Problem)
            || (RuleOf(alert) is { Enabled: true } && evaluation.HasWorsened(alert.Problem));
    }

    /// <summary>
    /// A gateway that has never seen a problem learns nothing from its absence while another gateway reports it, or
    /// from a poll that precedes its alert.
    /// </summary>
    private bool CanSeeEnd(AlertRecord alert, HealthEvaluation evaluation)
    {
        var view = alert.View;
        if (view.State != AlertStates.Firing || _peaks.ContainsKey(KeyOf(view)))
        {
            return true;
        }

        var system = evaluation.Answers.GetValueOrDefault(view.Rule)?.Facts?.SystemOf(view.Problem.Target);
        var isPollOlder = system?.View.ReadAt < alert.FiredAt && alert.FiredAt <= time.GetUtcNow();
        return alert.Gateway == gateway.Value && !isPollOlder;
    }

    private AlertView WithPeak(AlertView alert) =>
        alert with
        {
            Peak = AlertOutcome.Worst(alert.Problem, Dated(alert.Peak), _peaks.GetValueOrDefault(KeyOf(alert))),
        };

    /// <summary>A peak that a wrong clock has dated in the future would outrank every later wave.</summary>
    private AlertPeak? Dated(AlertPeak? peak) =>
        peak is not null && WrongClock.IsAhead(peak.At, time.GetUtcNow()) ? null : peak;

    /// <summary>A firing alert whose condition is not measured now shows its peak.</summary>
    private AlertView CurrentOf(AlertView alert, Verdict? verdict)
    {
        if (alert.State != AlertStates.Firing)
        {
            return alert;
        }

        var view = WithPeak(alert);
        var problem = verdict is { Fires: true, IsUnknown: false } ? ProblemOf(verdict)
            : AlertOutcome.Unmeasured(view, isUnknown: verdict is { IsUnknown: true });
        if (verdict is null && problem.Kind == ProblemKinds.NoSpareVoter && !Cluster.HasLeader)
        {
            // No alert ends without a quorum, and this one must not keep counting the voters from before the outage.
            problem = problem.With(new() { Quorum = new() });
        }

        return view with { Problem = problem with { Since = alert.Problem.Since, Severity = alert.Problem.Severity } };
    }
}
