using Quorate.Gateway.Operations.Health;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>The alerts of one region after a round has updated them.</summary>
/// <param name="IsCurrent">Whether the mirror follows a leader. Only then does a missing alert prove anything.</param>
/// <param name="Alerts">The firing and the recently resolved alerts.</param>
/// <param name="Unalerted">The firing problems that have no alert, because they are old or part of a burst.</param>
internal sealed record RegionAlerts(
    string Region, AlertLedger Ledger, AlertSilences Silences, bool IsCurrent, HealthEvaluation Evaluation,
    IReadOnlyList<TrackedAlert> Alerts, IReadOnlyList<Verdict> Unalerted);

/// <summary>An alert in one round.</summary>
/// <param name="Current">The record's view with the latest values and peak.</param>
internal sealed record TrackedAlert(AlertRecord Record, AlertView Current)
{
    /// <summary>Whether the alert still fires although its condition has ended.</summary>
    public bool IsEnding { get; init; }

    /// <inheritdoc cref="Verdict.IsOld"/>
    public bool IsOld { get; init; }

    /// <summary>Whether this gateway owns it or, in the notification queue, sends its messages.</summary>
    public bool IsOwn { get; init; }

    /// <summary>The present measurements of its object; null unless its condition holds.</summary>
    public AlertEvidence? Evidence { get; init; }

    public bool Fires => Current.State == AlertStates.Firing;
}

/// <summary>Firing problems that have a real relation: a root cause with its effects, or the problems of one object.</summary>
/// <param name="Alerts">The alerts of those problems that have one, cause first.</param>
internal sealed record AlertCluster(ProblemGroup Group, IReadOnlyList<TrackedAlert> Alerts)
{
    /// <summary>The verdict of its cause, if that has no alert.</summary>
    public Verdict? Unalerted { get; private init; }

    /// <summary>The problems are related only when the result is read: for a new alert, or for a notification.</summary>
    public static IReadOnlyList<AlertCluster> Of(IReadOnlyList<RegionAlerts> regions) =>
        new DeferredList<AlertCluster>(() => Relate(regions));

    private static List<AlertCluster> Relate(IReadOnlyList<RegionAlerts> regions)
    {
        var firing = regions.SelectMany(region => region.Alerts).Where(alert => alert.Fires).ToList();
        var byProblem = firing.ToLookup(alert => alert.Current.Problem);

        // A cause that has ended explains nothing that begins now.
        var ended = firing.Where(alert => alert.IsEnding).Select(alert => alert.Current.Problem)
            .Where(problem => ProblemGrouping.IsRoot(problem) || ProblemGrouping.EndangersQuorum(problem)).ToList();
        var unalerted = regions.SelectMany(region => region.Unalerted)
            .ToDictionary<Verdict, HealthProblem>(verdict => verdict.Problem, ReferenceEqualityComparer.Instance);
        var problems = byProblem.Select(same => same.Key).Except(ended).Concat(unalerted.Keys);
        return
        [
            .. ProblemGrouping.Relate(problems).Concat(ended.Select(cause => ProblemGrouping.OfIncident([cause])))
                .Select(group => new AlertCluster(group, [.. group.All.SelectMany(problem => byProblem[problem])])
                {
                    Unalerted = unalerted.GetValueOrDefault(group.Cause),
                }),
        ];
    }
}
